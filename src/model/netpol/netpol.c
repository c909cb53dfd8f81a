/* SPDX-License-Identifier: Apache-2.0 */
#include "model/netpol/netpol.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/byte_order.h"
#include "base/sha512.h"
#include "model/netpol/netpol_status.h"

const char *const netpol_mode_names[NETPOL_MODE__COUNT] = {"off", "audit", "on"};
const char *const netpol_direction_names[NETPOL_DIRECTION__COUNT] = {"ingress", "egress"};
const char *const netpol_tier_names[NETPOL_TIER__COUNT] = {"NetworkPolicy", "Admin", "Baseline"};
const char *const netpol_action_names[NETPOL_ACTION__COUNT] = {"Accept", "Deny", "Pass"};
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

uint64_t netpol_remote_id(uint64_t id, const char *node)
{
	return netpol_hash(id, node, strlen(node)) | 1;
}

/* ---- selectors ---- */

static const char *next_line(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line != '\0');
}

/* Compares the key of `line` with `key`. A key ends at a blank or NUL, which both sort first. */
static int key_cmp(const char *line, const char *key)
{
	const size_t n = strcspn(key, " ");

	return strncmp(line, key, n) ?: line[n] != ' ';
}

static int by_key_and_place(const void *a, const void *b)
{
	const char *x = *(const char *const *)a, *y = *(const char *const *)b;

	return key_cmp(x, y) ?: (x > y) - (x < y);
}

const char *netpol_sorted(const char *lines, struct arena *a)
{
	const char **all;
	bool sorted = true;
	char *copy, *end;
	size_t n = 0;

	for (const char *line = lines, *next; *line; line = next, n++) {
		next = next_line(line);
		sorted &= !*next || key_cmp(line, next) < 0;
	}
	if (sorted)
		return lines;
	all = arena_array(a, const char *, n);
	copy = end = arena_calloc(a, 1, strlen(lines) + 1);
	for (size_t i = 0; i < n; i++)
		all[i] = i ? next_line(all[i - 1]) : lines;
	qsort(all, n, sizeof(*all), by_key_and_place);
	for (size_t i = 0; i < n; i++) {
		const size_t bytes = (size_t)(next_line(all[i]) - all[i]);

		if (i && key_cmp(all[i - 1], all[i]) == 0)
			continue;
		memcpy(end, all[i], bytes);
		end += bytes;
	}
	return copy;
}

/* Returns what follows the key in its line; NULL = no line has the key. The search is binary: the
 * cost of one tenant's rule must not depend on how many labels another tenant's pod has. */
static const char *value_of(const char *first, const char *end, const char *key)
{

	while (first < end) {
		const char *before = memrchr(first, '\n', (size_t)(end - first) / 2);
		const char *line = before ? before + 1 : first;
		const int order = key_cmp(line, key);

		if (order == 0)
			return line + strcspn(line, " ") + 1;
		if (order < 0)
			first = next_line(line);
		else
			end = line;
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

static bool holds(const char *line, const char *value)
{
	const char *rest = line + strcspn(line, " ");

	if (text_begins(rest, " In "))
		return value && is_among(value, rest + strlen(" In "));
	if (text_begins(rest, " NotIn "))
		return !value || !is_among(value, rest + strlen(" NotIn "));
	return text_begins(rest, value ? " Exists\n" : " DoesNotExist\n");
}

bool netpol_selects(const char *selector, const char *labels)
{
	const char *end;

	if (!selector[0] || strcmp(labels, NETPOL_LABELS_UNKNOWN) == 0)
		return !selector[0];
	end = labels + strlen(labels);
	for (const char *line = selector; *line; line = next_line(line)) {
		if (!holds(line, value_of(labels, end, line)))
			return false;
	}
	return true;
}

bool netpol_next_term(const char **selector, const char *labels, struct netpol_term *ret)
{
	const char *line = *selector, *verb, *rest, *value;

	if (!*line)
		return false;
	verb = line + strcspn(line, " ") + 1;
	rest = verb + strcspn(verb, " \n");
	value = value_of(labels, labels + strlen(labels), line);
	*ret = (struct netpol_term){
		.key = line,
		.values = *rest == ' ' ? rest + 1 : NULL,
		.has = value,
		.excludes = text_begins(verb, "NotIn") || text_begins(verb, "DoesNot"),
		.holds = holds(line, value),
	};
	*selector = next_line(line);
	return true;
}

uint16_t netpol_resolve(const char *ports, const char *name)
{
	const char *number = value_of(ports, ports + strlen(ports), name);

	return number ? (uint16_t)text_number(number) : 0;
}

/* ---- new pods ---- */

uint16_t netpol_ending(const struct ip ip[IPV__COUNT])
{
	const struct ip *first = &ip[!ip_is_set(&ip[IPV4])];

	return get_be16(first->b + 14);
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
	if (before == '=')
		text_add(t, "=::"); /* the pod has lost its addresses */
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
