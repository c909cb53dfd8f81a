/* SPDX-License-Identifier: Apache-2.0 */
#include "model/netpol.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "base/sha512.h"

const char *const netpol_mode_names[NETPOL_MODE__COUNT] = {"off", "audit", "on"};
const char *const netpol_direction_names[NETPOL_DIRECTION__COUNT] = {"ingress", "egress"};
const char *const netpol_drop_names[NETPOL_DROP__COUNT] = {"ingress", "egress", "address", "ended",
							   "multicast"};

uint64_t netpol_hash(uint64_t before, const void *bytes, size_t n)
{
	uint8_t sum[SHA512_BYTES], both[100];
	uint64_t h = 0;

	if (n > sizeof(both) - sizeof(before)) {
		sha512(bytes, n, sum);
		bytes = sum;
		n = sizeof(sum);
	}
	memcpy(both, &before, sizeof(before));
	memcpy(both + sizeof(before), bytes, n);
	sha512(both, sizeof(before) + n, sum);
	memcpy(&h, sum, sizeof(h));
	return h;
}

uint64_t netpol_id(const char *namespace, const char *uid)
{
	char both[400];
	struct text t = TEXT(both);

	text_add(&t, "%s %s", namespace, uid);
	return netpol_hash(0, both, t.len) | 1;
}

/* ---- selectors ---- */

static const char *next_line(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line != '\0');
}

/* What follows the key in its line; NULL = no line has it. */
static const char *value_of(const char *lines, const char *key, size_t n)
{
	for (const char *line = lines; *line; line = next_line(line)) {
		if (strncmp(line, key, n) == 0 && line[n] == ' ')
			return line + n + 1;
	}
	return NULL;
}

static bool is_among(const char *value, const char *list)
{
	const size_t n = strcspn(value, "\n");

	for (;;) {
		const size_t k = strcspn(list, ",\n");

		if (k == n && memcmp(list, value, n) == 0)
			return true;
		if (list[k] != ',')
			return false;
		list += k + 1;
	}
}

static bool holds(const char *line, const char *labels)
{
	const size_t n = strcspn(line, " ");
	const char *value = value_of(labels, line, n), *rest = line + n;

	if (text_begins(rest, " In "))
		return value && is_among(value, rest + strlen(" In "));
	if (text_begins(rest, " NotIn "))
		return !value || !is_among(value, rest + strlen(" NotIn "));
	return text_begins(rest, value ? " Exists\n" : " DoesNotExist\n");
}

bool netpol_selects(const char *selector, const char *labels)
{
	for (const char *line = selector; *line; line = next_line(line)) {
		if (!holds(line, labels))
			return false;
	}
	return true;
}

bool netpol_next_term(const char **selector, const char *labels, struct netpol_term *ret)
{
	const char *line = *selector, *verb, *rest;

	if (!*line)
		return false;
	verb = line + strcspn(line, " ") + 1;
	rest = verb + strcspn(verb, " \n");
	*ret = (struct netpol_term){
		line, *rest == ' ' ? rest + 1 : NULL, value_of(labels, line, strcspn(line, " ")),
		text_begins(verb, "NotIn") || text_begins(verb, "DoesNot"), holds(line, labels)};
	*selector = next_line(line);
	return true;
}

uint16_t netpol_resolve(const char *ports, const char *name)
{
	const char *number = value_of(ports, name, strlen(name));

	return number ? (uint16_t)text_number(number) : 0;
}

/* ---- copies ---- */

static void *copy_array(const void *items, size_t n, size_t size, struct arena *a)
{
	return n ? memcpy(arena_calloc(a, n, size), items, n * size) : NULL;
}

static const char *copy_text(const char *s, struct arena *a)
{
	return !s ? NULL : s[0] ? arena_strdup(a, s) : "";
}

static uint64_t hash_peer(const struct netpol_peer *p, const char *namespace)
{
	const char *where = p->namespaces ? p->namespaces : namespace;

	if (p->is_block)
		return netpol_hash(netpol_hash(1, &p->block, sizeof(p->block)),
				   p->n_except ? (const void *)p->except : "",
				   p->n_except * sizeof(*p->except));
	if (!p->pods)
		return 0;
	return netpol_hash(netpol_hash(p->namespaces ? 2 : 3, where, strlen(where)), p->pods,
			   strlen(p->pods));
}

static void copy_rule(struct netpol_rule *r, const char *namespace, struct arena *a)
{
	struct netpol_peer *peers = copy_array(r->peers, r->n_peers, sizeof(*peers), a);
	struct netpol_port *ports = copy_array(r->ports, r->n_ports, sizeof(*ports), a);

	for (size_t i = 0; i < r->n_peers; i++) {
		struct netpol_peer *p = &peers[i];

		p->hash = hash_peer(p, namespace);
		p->namespaces = copy_text(p->namespaces, a);
		p->pods = copy_text(p->pods, a);
		p->except = copy_array(p->except, p->n_except, sizeof(*p->except), a);
	}
	for (size_t i = 0; i < r->n_ports; i++)
		ports[i].name = copy_text(ports[i].name, a);
	r->peers = peers;
	r->ports = ports;
}

const struct netpol_policy *netpol_policy_copy(const struct netpol_policy *p, const char *namespace,
					       struct arena *a)
{
	struct netpol_policy *copy = arena_new(a, struct netpol_policy);

	*copy = *p;
	copy->pods = copy_text(p->pods, a);
	copy->flaw = copy_text(p->flaw, a);
	copy->spec = copy_array(p->spec, p->spec_bytes, 1, a);
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		struct netpol_rule *rules =
			copy_array(p->of[d].rules, p->of[d].n, sizeof(*rules), a);

		for (size_t i = 0; i < p->of[d].n; i++)
			copy_rule(&rules[i], namespace, a);
		copy->of[d].rules = rules;
	}
	return copy;
}

/* ---- new pods ---- */

uint16_t netpol_ending(const struct ip ip[IPV__COUNT])
{
	const struct ip *first = &ip[!ip_is_set(&ip[IPV4])];

	return (uint16_t)(first->b[14] << 8 | first->b[15]);
}

void netpol_early_add(const struct netpol_item *pod, struct text *t)
{
	char ip[IP_STRLEN], before = '=';

	text_add(t, "%s%016llx", t->len ? " " : "", (unsigned long long)pod->id);
	if (pod->status)
		text_add(t, "/%x", pod->status);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!ip_is_set(&pod->ip[v6]))
			continue;
		text_add(t, "%c%s", before, ip_format(&pod->ip[v6], ip));
		before = ',';
	}
}

bool netpol_early_next(const char **text, struct netpol_item *ret)
{
	const char *s = *text + strspn(*text, " ");
	struct netpol_item pod = {.kind = NETPOL_POD};
	char word[IP_STRLEN + 1];
	struct ip ip;

	for (; text_hex_digit(*s) >= 0; s++)
		pod.id = pod.id << 4 | (unsigned)text_hex_digit(*s);
	for (s += *s == '/'; text_hex_digit(*s) >= 0; s++)
		pod.status = (uint16_t)(pod.status << 4 | text_hex_digit(*s));
	if (*s != '=')
		return false;
	do {
		const size_t n = strcspn(++s, ", ");

		text_add(&TEXT(word), "%.*s", (int)n, s);
		if (!ip_parse(word, &ip))
			return false;
		pod.ip[!ip_is_v4(&ip)] = ip;
		s += n;
	} while (*s == ',');
	*text = s;
	*ret = pod;
	return true;
}

/* ---- words ---- */

const char *netpol_name(const struct netpol_item *item, char buf[NETPOL_NAME_SIZE])
{
	if (!item->tail[0])
		return item->name;
	snprintf(buf, NETPOL_NAME_SIZE, "%.*s%s", (int)(strlen(item->name) - strlen(item->tail)),
		 item->name, item->tail);
	return buf;
}

bool netpol_flow_eq(const struct netpol_flow *a, const struct netpol_flow *b)
{
	return ip_eq(&a->from, &b->from) && ip_eq(&a->to, &b->to) && a->protocol == b->protocol &&
	       a->port == b->port;
}

const char *netpol_protocol_name(uint8_t protocol)
{
	return protocol == IPPROTO_TCP	  ? "TCP"
	       : protocol == IPPROTO_UDP  ? "UDP"
	       : protocol == IPPROTO_SCTP ? "SCTP"
					  : NULL;
}

void netpol_format_port(const struct netpol_flow *f, struct text *t)
{
	if (netpol_protocol_name(f->protocol))
		text_add(t, "%u/%s", f->port,
			 f->protocol == IPPROTO_TCP   ? "tcp"
			 : f->protocol == IPPROTO_UDP ? "udp"
						      : "sctp");
	else if (f->protocol == IPPROTO_ICMP || f->protocol == IPPROTO_ICMPV6)
		text_add(t, "icmp");
	else
		text_add(t, "proto-%u", f->protocol);
}
