/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/model/kube_facts.h"

#include <string.h>

#include "diag/model/record.h"

static const struct record_field object_fields[] = {
	RECORD_KEY(kube_object, state, NULL),
	RECORD_KEY(kube_object, ip[IPV4], "ip4"),
	RECORD_KEY(kube_object, ip[IPV6], "ip6"),
	RECORD_KEY(kube_object, host_network, "network"),
	RECORD_KEY(kube_object, local_traffic, "traffic"),
	RECORD_KEY(kube_object, waiting, "why"),
	RECORD_KEY(kube_object, dns_policy, "dns"),
	RECORD_FIELD(kube_object, internal),
	RECORD_FIELD(kube_object, ready),
	RECORD_FIELD(kube_object, node),
	RECORD_FIELD(kube_object, ended),
	RECORD_FIELD(kube_object, hostname),
	RECORD_FIELD(kube_object, subdomain),
	RECORD_FIELD(kube_object, deployment),
	RECORD_FIELD(kube_object, terminating),
	RECORD_FIELD(kube_object, sidecar),
	RECORD_FIELD(kube_object, zone),
	RECORD_FIELD(kube_object, selector),
	RECORD_FIELD(kube_object, alias),
	RECORD_FIELD(kube_object, proxy),
	RECORD_SKIP("external"),
	{0},
};

static const struct record_field port_fields[] = {
	RECORD_KEY(kube_port, number, NULL),
	RECORD_KEY(kube_port, protocol, NULL),
	RECORD_FIELD(kube_port, name),
	RECORD_FIELD(kube_port, target),
	{0},
};

static const char *const endpoint_states[] = {"unready", "ready", "ending"};
static const struct record_field endpoint_fields[] = {
	RECORD_KEY(kube_slice_entry, port_name, NULL),
	RECORD_KEY(kube_slice_entry, ip, NULL),
	RECORD_ENUM(kube_slice_entry, state, NULL, endpoint_states),
	RECORD_KEY(kube_slice_entry, for_nodes, "for-nodes"),
	RECORD_KEY(kube_slice_entry, for_zones, "for-zones"),
	RECORD_FIELD(kube_slice_entry, port),
	RECORD_FIELD(kube_slice_entry, protocol),
	RECORD_FIELD(kube_slice_entry, pod),
	RECORD_FIELD(kube_slice_entry, node),
	RECORD_FIELD(kube_slice_entry, hostname),
	{0},
};

static const struct record_field frontend_fields[] = {
	RECORD_KEY(kube_frontend, place, NULL),
	RECORD_KEY(kube_frontend, port, NULL),
	RECORD_KEY(kube_frontend, protocol, NULL),
	RECORD_KEY(kube_frontend, owner, NULL),
	RECORD_KEY(kube_frontend, node_port, "NodePort"),
	RECORD_KEY(kube_frontend, service_port, "port"),
	{0},
};

static const struct record_field here_fields[] = {
	RECORD_FIELD(kube_facts, node), RECORD_FIELD(kube_facts, zone), {0}};

/* Parses a member of a list. The parts of its name become the first fields, so "port/80/TCP name
 * http" is parsed as "80 TCP name http". */
static void *parse_entry(const struct fact *f, const struct record_field *fields, size_t size_bytes,
			 struct arena *a)
{
	void *record = arena_calloc(a, 1, size_bytes);
	char line[sizeof(*f)];
	struct text t = TEXT(line);

	for (const char *c = strchr(f->name, '/') + 1; *c; c++)
		text_add(&t, "%c", *c == '/' ? ' ' : *c);
	text_add(&t, " %s", f->value);
	record_parse(line, fields, a, record);
	return record;
}

static const char *error_of(const struct fact *f, struct arena *a)
{
	return text_begins(f->value, "? ") ? arena_strdup(a, f->value + strlen("? ")) : NULL;
}

static struct kube_object *parse_object(const struct fact *f, struct arena *a)
{
	struct kube_object *o = arena_new(a, struct kube_object);

	o->id = arena_strdup(a, f->name);
	o->fact = arena_strdup(a, f->value);
	o->error = error_of(f, a);
	o->missing = strcmp(f->value, "none") == 0;
	o->exists = record_parse(f->value, object_fields, a, o) && !o->missing;
	return o;
}

const struct kube_facts *kube_facts_parse(const char *facts, struct arena *a)
{
	struct kube_facts *k = arena_new(a, struct kube_facts);
	const struct kube_object **objects = &k->objects;
	const struct kube_port **ports = &k->ports;
	const struct kube_slice_entry **endpoints = &k->endpoints;
	const struct kube_frontend **frontends = &k->frontends;
	size_t room = 0;

	record_find(facts, "here", here_fields, a, k);
	for (struct fact f; facts_next(&facts, "", &f);) {
		if (strcmp(f.name, "endpoint/") == 0) {
			k->endpoints_error = error_of(&f, a);
		} else if (strcmp(f.name, "selected") == 0) {
			k->pods_error = error_of(&f, a);
		} else if (strcmp(f.name, "unselected") == 0) {
			k->unselected = true;
		} else if (text_begins(f.name, "port/")) {
			struct kube_port *p = parse_entry(&f, port_fields, sizeof(*p), a);

			*ports = p;
			ports = &p->next;
		} else if (text_begins(f.name, "endpoint/")) {
			struct kube_slice_entry *e =
				parse_entry(&f, endpoint_fields, sizeof(*e), a);

			*endpoints = e;
			endpoints = &e->next;
		} else if (text_begins(f.name, "door/")) {
			struct kube_frontend *e = parse_entry(&f, frontend_fields, sizeof(*e), a);

			e->fact = arena_strdup(a, f.value);
			*frontends = e;
			frontends = &e->next;
		} else if (strcmp(f.value, "listed") == 0) {
			k->listed = arena_room(a, k->listed, k->n_listed, &room, sizeof(char *));
			k->listed[k->n_listed++] = arena_strdup(a, f.name);
		} else {
			struct kube_object *o = parse_object(&f, a);

			*objects = o;
			objects = &o->next;
		}
	}
	return k;
}

const struct kube_object *kube_facts_find(const struct kube_facts *k, const struct kube_ref *ref)
{
	static const struct kube_object unknown;
	const struct kube_object *o = k->objects;
	char id[KUBE_REF_SIZE];

	kube_ref_format(ref, id);
	while (o && strcmp(o->id, id) != 0)
		o = o->next;
	return o ?: &unknown;
}

bool kube_object_has_ip(const struct kube_object *o)
{
	return ip_is_set(&o->ip[IPV4]) || ip_is_set(&o->ip[IPV6]);
}
