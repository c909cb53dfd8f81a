/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

int wg_peer_cmp(const void *a, const void *b)
{
	const struct wg_peer *x = a, *y = b;
	int d = row_cmp_number(x->dev, y->dev);

	return d ? d : wg_key_cmp(&x->key, &y->key);
}

struct cidr wg_peer_relay_network(const struct cidr *network)
{
	return (struct cidr){ip_from_v4(WG_RELAY_BYTE << 24 | (ip_to_v4(&network->ip) & 0xffffff)),
			     network->len};
}

struct ip wg_peer_relay_address(const struct cidr *subnet)
{
	const struct cidr all = wg_peer_relay_network(subnet);

	return ip_from_v4(ip_to_v4(&all.ip) + 1);
}

bool wg_peer_has_path(const struct wg_peer *p, enum wg_path path)
{
	return path == WG_PATH_PUBLISHED || (path == WG_PATH_HOUSE ? p->house : p->relay);
}

struct ip wg_peer_endpoint(const struct wg_peer *p)
{
	if (p->path == WG_PATH_PUBLISHED || !wg_peer_has_path(p, p->path))
		return p->endpoint;
	return ip_from_v4(p->path == WG_PATH_HOUSE ? p->house : p->relay);
}

bool wg_peer_same_endpoint(const struct wg_peer *a, const struct wg_peer *b)
{
	const struct ip x = wg_peer_endpoint(a), y = wg_peer_endpoint(b);

	return ip_eq(&x, &y) && a->port == b->port;
}

int64_t wg_peer_age_s(const struct wg_peer *p, int64_t now_s)
{
	return p->handshake_s ? MAX(now_s - p->handshake_s, 0) : INT64_MAX;
}

bool wg_peer_is_astray(const struct wg_peer *want, const struct wg_peer *have)
{
	return !have->rx_bytes && !want->was_heard && !wg_peer_same_endpoint(want, have);
}

static bool same_settings(const struct wg_peer *a, const struct wg_peer *b)
{
	return a->keepalive_s == b->keepalive_s && a->psk == b->psk &&
	       cidr_eq(&a->allowed[IPV4], &b->allowed[IPV4]) &&
	       cidr_eq(&a->allowed[IPV6], &b->allowed[IPV6]) && cidr_eq(&a->relays, &b->relays) &&
	       a->more_allowed == b->more_allowed;
}

static bool value_eq(const void *a, const void *b)
{
	return same_settings(a, b) && wg_peer_same_endpoint(a, b);
}

static bool satisfied(const void *want, const void *have)
{
	return same_settings(want, have) && !wg_peer_is_astray(want, have) &&
	       ((const struct wg_peer *)want)->need == WG_NEED_NOTHING;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct wg_peer *p = o;
	char key[WG_KEY_STRLEN];

	text_add(t, "%s dev %s", wg_key_format(&p->key, key), TEXT_ESCAPED(devmap_name(m, p->dev)));
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct wg_peer *p = o;
	const struct cidr *allowed[] = {&p->allowed[IPV4], &p->allowed[IPV6], &p->relays};
	const struct ip endpoint = wg_peer_endpoint(p);
	bool any = p->more_allowed;

	(void)m;
	text_add(t, "allowed");
	for (size_t i = 0; i < ARRAY_SIZE(allowed); i++) {
		if (!cidr_is_set(allowed[i]))
			continue;
		text_add(t, " ");
		row_format_cidr(allowed[i], t);
		any = true;
	}
	text_add(t, "%s", p->more_allowed ? " others" : any ? "" : " none");
	if (ip_is_set(&endpoint)) {
		row_format_ip(" endpoint ", &endpoint, t);
		text_add(t, " port %u", p->port);
	}
	if (p->keepalive_s)
		text_add(t, " keepalive %u", p->keepalive_s);
	if (p->psk != WG_PSK_NONE)
		text_add(t, " psk%s", p->psk == WG_PSK_OTHER ? " other" : "");
}

static void change_format(const void *want, const void *have, struct text *t)
{
	const enum wg_need need = ((const struct wg_peer *)want)->need;

	if (need == WG_NEED_HANDSHAKE && same_settings(want, have)) {
		text_add(t, "a handshake: the interface was down");
		return;
	}
	if (need == WG_NEED_ALL && ((const struct wg_peer *)want)->seeks_direct) {
		text_add(t, "recreated: the direct path is tried again");
		return;
	}
	if (need == WG_NEED_RESET || need == WG_NEED_ALL) {
		text_add(t, "recreated: it %s",
			 need == WG_NEED_ALL ? "does not answer" : "is idle; its endpoint stays");
		return;
	}
	text_add(t, "was ");
	value_format(have, NULL, t);
}

static struct object_place place(const void *o)
{
	const struct wg_peer *p = o;

	return (struct object_place){row_dev_family(p->dev), p->dev};
}

const struct object_row object_wg_peer_row = {
	.name = "wg_peer",
	.size = sizeof(struct wg_peer),
	.key_cmp = wg_peer_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.change_format = change_format,
	.satisfied = satisfied,
	.place = place,
};
