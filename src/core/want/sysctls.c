/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/sysctls.h"

#include <stdio.h>

#include "core/want/names.h"

static void add(struct netstate *ret, struct arena *a, const char *path, const char *value)
{
	struct sysctl *s = netstate_append(ret, OBJECT_SYSCTL, 1, a);

	text_copy(s->path, sizeof(s->path), path);
	text_copy(s->value, sizeof(s->value), value);
}

/* Adds a sysctl of one link. `family` is "ipv4" or "ipv6". */
static void add_link(struct netstate *ret, struct arena *a, const char *family, const char *link,
		     const char *name, const char *value)
{
	char path[sizeof(((struct sysctl *)0)->path)];

	snprintf(path, sizeof(path), "net/%s/conf/%s/%s", family, link, name);
	add(ret, a, path, value);
}

/* Turns on forwarding and loose reverse path filtering (rp_filter = 2) for an interface. Strict
 * filtering (1) drops packets whose replies would leave through another interface. That happens if
 * a node sends from its uplink's address, or if two nodes briefly disagree about using the overlay.
 * The value 0 would have no effect: the kernel uses the maximum of this value and that of conf/all,
 * which is often 1. If filtering is off everywhere, the value is not changed
 * (model/object/sysctl.c). */
static void accept_from(const char *link, struct arena *a, struct netstate *ret)
{
	add_link(ret, a, "ipv4", link, "forwarding", "1");
	add_link(ret, a, "ipv4", link, "rp_filter", "2");
}

static void want_link6(const char *link, struct arena *a, struct netstate *ret)
{
	if (!link[0])
		return;
	add_link(ret, a, "ipv6", link, "accept_ra", "0");
	/* New links have no IPv6 if the host has set conf/default/disable_ipv6. */
	add_link(ret, a, "ipv6", link, "disable_ipv6", "0");
}

static void want_transport(const struct want_input *in, const struct netconf *net, struct arena *a,
			   struct netstate *ret)
{
	const struct transport t = backend_transport(net);

	if (net->enabled[IPV4] && t.link[IPV4][0]) {
		accept_from(t.link[IPV4], a, ret);
		/* Else a pod of another node could advertise itself as our IPv6 router. */
		add_link(ret, a, "ipv6", t.link[IPV4], "accept_ra", "0");
	}
	if (net->enabled[IPV4] && t.by_routes)
		accept_from(in->uplink->name, a, ret);
	if (net->enabled[IPV6] && dev_is_ipv6(t.dev[IPV6]))
		want_link6(t.link[IPV6], a, ret);
}

static void want4(const struct want_input *in, const char *bridge, struct arena *a,
		  struct netstate *ret)
{
	add(ret, a, "net/ipv4/ip_forward", "1");
	/* New links do not forward if the host has set conf/default/forwarding to 0. */
	if (bridge[0])
		add_link(ret, a, "ipv4", bridge, "forwarding", "1");
	if (in->hostports && in->hostports->localnet)
		add_link(ret, a, "ipv4", bridge, "route_localnet", "1");
}

static void want6(const struct want_input *in, const char *bridge, struct arena *a,
		  struct netstate *ret)
{
	const struct uplink *u = in->uplink;

	/* Once the host forwards IPv6, the kernel removes routes that routers have advertised,
	 * except on links with accept_ra = 2. An existing value of 0 is kept, because a daemon then
	 * handles the advertisements (model/object/sysctl.c). */
	for (size_t i = 0; i < UPLINK_ADVERTISED_MAX && u->advertised[i][0]; i++)
		add_link(ret, a, "ipv6", u->advertised[i], "accept_ra", "2");
	/* IPv6 forwarding can be turned on only for all interfaces together. */
	add(ret, a, SYSCTLS_FORWARDING6, "1");
	want_link6(bridge, a, ret);
}

void sysctls_want(const struct want_input *in, struct arena *a, struct netstate *ret)
{
	char bridge[LINK_NAME_SIZE];

	names_link(in->conf, in->net, DEV_BRIDGE, bridge);
	if (in->net->enabled[IPV4])
		want4(in, bridge, a, ret);
	if (in->net->enabled[IPV6])
		want6(in, bridge, a, ret);
	want_transport(in, in->net, a, ret);
	if (in->second)
		want_transport(in, in->second, a, ret);
}
