/* SPDX-License-Identifier: Apache-2.0 */
#include "model/link.h"

#include <stdio.h>
#include <string.h>

const char *const dev_names[DEV__COUNT] = {
	[DEV_NONE] = "none",	     [DEV_UPLINK] = "uplink", [DEV_OVERLAY] = "overlay",
	[DEV_OVERLAY6] = "overlay6", [DEV_SECOND] = "second", [DEV_SECOND6] = "second6",
	[DEV_BRIDGE] = "bridge",     [DEV_SPARE] = "spare",   [DEV_LOOP] = "loop",
};
static_assert(DEV__COUNT == 9, "name the new role");

const char *const link_kind_names[LINK__COUNT] = {
	[LINK_OTHER] = "other",		[LINK_VXLAN] = "vxlan", [LINK_BRIDGE] = "bridge",
	[LINK_WIREGUARD] = "wireguard", [LINK_IPIP] = "ipip",	[LINK_TUN] = "tun",
};
static_assert(LINK__COUNT == 6, "name the new kind");

enum dev devmap_find(const struct devmap *m, uint32_t ifindex)
{
	if (ifindex == 0)
		return DEV_NONE;
	for (enum dev dev = DEV_NONE + 1; dev < DEV__COUNT; dev++)
		if (m->dev[dev].ifindex == ifindex)
			return dev;
	return DEV_NONE;
}

const char *devmap_name(const struct devmap *m, enum dev dev)
{
	return m && m->dev[dev].name[0] ? m->dev[dev].name : dev_names[dev];
}

struct comparison {
	enum link_change change;
	struct text *why; /* receives the differences; may be NULL */
};

static void differs(struct comparison *c, enum link_change change, const char *what,
		    const char *have, const char *want)
{
	if (c->why)
		text_add(c->why, "%s%s %s -> %s", c->change == LINK_SAME ? "" : ", ", what, have,
			 want);
	c->change = MAX(c->change, change);
}

static void compare_number(struct comparison *c, enum link_change change, const char *what,
			   uint32_t have, uint32_t want)
{
	char a[16], b[16];

	if (have == want)
		return;
	snprintf(a, sizeof(a), "%u", have);
	snprintf(b, sizeof(b), "%u", want);
	differs(c, change, what, a, b);
}

static void compare_flag(struct comparison *c, enum link_change change, const char *what, bool have,
			 bool want)
{
	if (have != want)
		differs(c, change, what, have ? "on" : "off", want ? "on" : "off");
}

static void compare_ip(struct comparison *c, const char *what, const struct ip *have,
		       const struct ip *want)
{
	char a[IP_STRLEN], b[IP_STRLEN];

	if (!ip_eq(have, want))
		differs(c, LINK_RECREATE, what, ip_is_set(have) ? ip_format(have, a) : "any",
			ip_is_set(want) ? ip_format(want, b) : "any");
}

static void compare_ipip(struct comparison *c, const struct link_ipip *want,
			 const struct link_ipip *have)
{
	compare_ip(c, "local", &have->local, &want->local);
	compare_ip(c, "remote", &have->remote, &want->remote);
	compare_flag(c, LINK_RECREATE, "external", have->external, want->external);
}

static void compare_vxlan(struct comparison *c, const struct link_vxlan *want,
			  const struct link_vxlan *have)
{
	compare_number(c, LINK_RECREATE, "vni", have->vni, want->vni);
	compare_number(c, LINK_RECREATE, "port", have->port, want->port);
	compare_ip(c, "local", &have->local, &want->local);
	if (have->lower != want->lower)
		differs(c, LINK_RECREATE, "lower", dev_names[have->lower], dev_names[want->lower]);
	compare_flag(c, LINK_RECREATE, "gbp", have->gbp, want->gbp);
	compare_flag(c, LINK_RECREATE, "l2miss", have->l2miss, want->l2miss);
	compare_flag(c, LINK_RECREATE, "l3miss", have->l3miss, want->l3miss);
	compare_flag(c, LINK_RECREATE, "proxy", have->proxy, want->proxy);
	compare_flag(c, LINK_RECREATE, "rsc", have->rsc, want->rsc);
	compare_flag(c, LINK_RECREATE, "external", have->external, want->external);
	compare_flag(c, LINK_RECREATE, "group", have->group, want->group);
	compare_flag(c, LINK_SET, "learning", have->learning, want->learning);
}

static void compare_tunnel(struct comparison *c, const struct link_tunnel *want,
			   const struct link_tunnel *have)
{
	char a[IP_STRLEN], b[IP_STRLEN];

	compare_number(c, LINK_RECREATE, "port", have->port, want->port);
	if (!ip_eq(&have->local, &want->local))
		differs(c, LINK_RECREATE, "local", ip_format(&have->local, a),
			ip_format(&want->local, b));
}

static void compare_wireguard(struct comparison *c, const struct link_wireguard *want,
			      const struct link_wireguard *have)
{
	compare_number(c, LINK_SET, "port", have->port, want->port);
	if (want->keyed && !have->keyed)
		differs(c, LINK_SET, "key", wg_key_is_set(&have->public_key) ? "another" : "none",
			"this node's");
}

static void compare_text(struct comparison *c, const char *what, const char *have, const char *want)
{
	char escaped[4 * LINK_ALIAS_SIZE] = "";
	struct text t = TEXT(escaped);

	if (strcmp(have, want) == 0)
		return;
	text_add_escaped(&t, have, strlen(have));
	differs(c, LINK_SET, what, have[0] ? escaped : "none", want[0] ? want : "none");
}

#define FIRST_DYNAMIC_PORT 49152 /* RFC 6335 */

struct link_ports link_source_ports(uint16_t n, struct link_ports ephemeral)
{
	const int preferred = MAX(FIRST_DYNAMIC_PORT, (int)ephemeral.first);

	if (n == 1)
		n = 2; /* the kernel treats a range of one port as no range */
	if (!n || n >= ephemeral.n)
		return (struct link_ports){0};
	return (struct link_ports){(uint16_t)MIN(preferred, ephemeral.first + ephemeral.n - n), n};
}

enum link_change link_compare(const struct link *want, const struct link *have, struct text *why)
{
	struct comparison c = {.change = LINK_SAME, .why = why};
	char a[MAC_STRLEN], b[MAC_STRLEN];

	if (have->kind != want->kind)
		differs(&c, LINK_RECREATE, "kind", link_kind_names[have->kind],
			link_kind_names[want->kind]);
	else if (want->kind == LINK_VXLAN)
		compare_vxlan(&c, &want->vxlan, &have->vxlan);
	else if (want->kind == LINK_IPIP)
		compare_ipip(&c, &want->ipip, &have->ipip);
	else if (want->kind == LINK_TUN)
		compare_tunnel(&c, &want->tunnel, &have->tunnel);
	else if (want->kind == LINK_WIREGUARD)
		compare_wireguard(&c, &want->wireguard, &have->wireguard);
	compare_text(&c, "name", have->name, want->name);
	if (want->mtu_bytes > 0)
		compare_number(&c, LINK_SET, "mtu", have->mtu_bytes, want->mtu_bytes);
	if (mac_is_set(&want->mac) && !mac_eq(&have->mac, &want->mac))
		differs(&c, LINK_SET, "mac", mac_format(&have->mac, a), mac_format(&want->mac, b));
	if (have->up != want->up)
		differs(&c, LINK_SET, "state", have->up ? "up" : "down", want->up ? "up" : "down");
	if (want->sums == LINK_SUMS_SOFTWARE && have->sums != LINK_SUMS_SOFTWARE)
		differs(&c, LINK_SET, "checksums", "offloaded", "in software");
	if (want->sums == LINK_SUMS_CARD && have->sums == LINK_SUMS_SOFTWARE)
		differs(&c, LINK_SET, "checksums", "in software", "offloaded");
	compare_text(&c, "alias", have->alias, want->alias);
	return c.change;
}
