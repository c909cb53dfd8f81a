/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/netpol_file.h"

#include <string.h>

#include "wire/kube/netpol.h"

#define VERSION	    1
#define FIXED_BYTES 200 /* upper bound for an item's numbers, addresses, tags and lengths */

enum {
	FIELD_VERSION = 1,
	FIELD_ITEM,
	FIELD_KINDS,
	FIELD_CLUSTER_ITEM,
};

static struct pb_out new_out(size_t bytes, struct arena *a)
{
	return (struct pb_out){arena_calloc(a, 1, bytes), bytes};
}

static struct pb_bytes number_field(uint32_t number, unsigned value, struct arena *a)
{
	struct pb_out o = new_out(PB_HEAD_MAX, a);

	pb_put_int(&o, number, value);
	return (struct pb_bytes){o.buf, o.n};
}

struct pb_bytes netpol_file_head(struct arena *a)
{
	return number_field(FIELD_VERSION, VERSION, a);
}

struct pb_bytes netpol_file_tail(unsigned kinds, struct arena *a)
{
	return number_field(FIELD_KINDS, kinds, a);
}

struct pb_bytes netpol_file_item(const struct netpol_item *item, struct arena *a)
{
	const struct netpol_profile *p = item->profile;
	const struct pb_bytes spec =
		item->policy ? (struct pb_bytes){item->policy->spec, item->policy->spec_bytes}
			     : (struct pb_bytes){0};
	struct pb_out o = new_out(FIXED_BYTES + strlen(p->namespace) + strlen(item->name) +
					  strlen(p->labels) + strlen(p->ports) + spec.n,
				  a);
	const size_t begin =
		pb_begin(&o, NETPOL_BIT(item->kind) & NETPOL_CLUSTER_KINDS ? FIELD_CLUSTER_ITEM
									   : FIELD_ITEM);

	pb_put_int(&o, 1, (int64_t)item->id);
	pb_put_int(&o, 2, item->kind);
	pb_put_text(&o, 3, p->namespace);
	pb_put_text(&o, 4, NETPOL_NAME(item));
	pb_put_text(&o, 5, p->labels);
	pb_put_text(&o, 6, p->ports);
	pb_put_bytes(&o, 7, (struct pb_bytes){item->ip->b, sizeof(item->ip)});
	pb_put_int(&o, 8, item->created_s);
	pb_put_int(&o, 9, item->routes);
	if (spec.n)
		pb_put_bytes(&o, 10, spec);
	pb_end(&o, begin);
	assert(!o.cut);
	return (struct pb_bytes){o.buf, o.n};
}

/* ---- reading ---- */

struct raw {
	uint64_t id, kind, created_s, routes;
	struct pb_bytes namespace, name, labels, ports, ip, spec;
};

/* Returns whether each line consists of a key, a blank and a value. */
static bool is_lines(struct pb_bytes text)
{
	for (bool key = true; text.n; key = !key) {
		const uint8_t *end = memchr(text.p, key ? ' ' : '\n', text.n);
		const size_t n = end ? (size_t)(end - text.p) : 0;

		if (!end || !kube_netpol_is_word((struct pb_bytes){text.p, n}) ||
		    (key && n + 1 == text.n))
			return false;
		text = (struct pb_bytes){end + 1, text.n - n - 1};
	}
	return true;
}

static bool read_raw(struct pb_bytes message, struct raw *ret)
{
	static const struct pb_want wants[] = {
		PB_WANT_INT(1, struct raw, id),
		PB_WANT_INT(2, struct raw, kind),
		PB_WANT_BYTES(3, struct raw, namespace),
		PB_WANT_BYTES(4, struct raw, name),
		PB_WANT_BYTES(5, struct raw, labels),
		PB_WANT_BYTES(6, struct raw, ports),
		PB_WANT_BYTES(7, struct raw, ip),
		PB_WANT_INT(8, struct raw, created_s),
		PB_WANT_INT(9, struct raw, routes),
		PB_WANT_BYTES(10, struct raw, spec),
		PB_WANT_END,
	};

	*ret = (struct raw){0};
	return pb_decode(wants, message, ret) == 0 && ret->id && ret->kind < NETPOL_KIND__COUNT &&
	       ret->ip.n == IPV__COUNT * sizeof(struct ip) && kube_netpol_is_word(ret->namespace) &&
	       kube_netpol_is_word(ret->name) && is_lines(ret->labels) && is_lines(ret->ports);
}

static const char *text_of(struct pb_bytes bytes, struct arena *a)
{
	return bytes.n ? memcpy(arena_calloc(a, 1, bytes.n + 1), bytes.p, bytes.n) : "";
}

static void give(const struct raw *raw, netpol_file_fn *fn, void *arg)
{
	struct arena a = {0};
	const struct netpol_profile profile = {text_of(raw->namespace, &a),
					       text_of(raw->labels, &a), text_of(raw->ports, &a)};
	struct netpol_item item = {
		.id = raw->id,
		.name = text_of(raw->name, &a),
		.profile = &profile,
		.policy = kube_netpol_policy((enum netpol_kind)raw->kind, raw->spec, &a),
		.created_s = (uint32_t)raw->created_s,
		.kind = (enum netpol_kind)raw->kind,
		.routes = raw->routes,
	};

	memcpy(item.ip, raw->ip.p, sizeof(item.ip));
	fn(arg, &item);
	arena_fini(&a);
}

static unsigned walk(struct pb_bytes file, netpol_file_fn *fn, void *arg)
{
	struct pb_field f;
	struct raw raw;

	if (pb_next(&file, &f) <= 0 || f.number != FIELD_VERSION || f.value != VERSION)
		return 0;
	while (pb_next(&file, &f) > 0) {
		if (f.number == FIELD_KINDS)
			return f.value & (NETPOL_BIT(NETPOL_KIND__COUNT) - 1);
		if (f.number != FIELD_ITEM && f.number != FIELD_CLUSTER_ITEM)
			continue;
		if (!read_raw(f.bytes, &raw))
			break;
		if (fn)
			give(&raw, fn, arg);
	}
	return 0;
}

unsigned netpol_file_read(struct pb_bytes file, netpol_file_fn *fn, void *arg)
{
	return walk(file, NULL, NULL) ? walk(file, fn, arg) : 0;
}
