/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/netconf.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backend/backend.h"
#include "wire/gojson.h"

static const char *const type_wants[NETCONF__COUNT] = {
	[NETCONF_BOOL] = "true or false",
	[NETCONF_UINT32] = "a whole number from 0 to 4294967295",
	[NETCONF_UINT16] = "a whole number from 0 to 65535",
	[NETCONF_NETWORK] = "an IPv4 network such as \"10.244.0.0/16\"",
	[NETCONF_NETWORK6] = "an IPv6 network such as \"fd00:10:244::/56\"",
	[NETCONF_IP] = "an IPv4 address such as \"10.244.16.0\"",
	[NETCONF_IP6] = "an IPv6 address such as \"fd00:10:244:16::\"",
	[NETCONF_TEXT] = "a string of at most 511 bytes",
	[NETCONF_SECRET] = "32 bytes in base64, as `wg genpsk` prints them",
};
static_assert(NETCONF__COUNT == 9 && NETCONF_TEXT_SIZE == 512, "say what the new type wants");

static const struct netconf_key keys[] = {
	{"EnableIPv4", NETCONF_BOOL, offsetof(struct netconf, enabled[IPV4]), "true",
	 "Pods have IPv4 addresses. Only with Kubernetes (--kube-subnet-mgr) can you set it "
	 "to false, for IPv6 alone"},
	{"EnableIPv6", NETCONF_BOOL, offsetof(struct netconf, enabled[IPV6]), "false",
	 "Pods have IPv6 addresses"},
	{"EnableNFTables", NETCONF_BOOL, offsetof(struct netconf, nftables), "false",
	 "Ignored: Loden always uses nftables"},
	{"Network", NETCONF_NETWORK, offsetof(struct netconf, network[IPV4]), NULL,
	 "IPv4 network of the pods. Each node gets a part of it, its subnet. Required with "
	 "IPv4"},
	{"IPv6Network", NETCONF_NETWORK6, offsetof(struct netconf, network[IPV6]), NULL,
	 "IPv6 network of the pods. Required with IPv6"},
	{"SubnetLen", NETCONF_UINT32, offsetof(struct netconf, subnet_len[IPV4]), NULL,
	 "Size of each node's subnet, as a prefix length. At most 30, and Network must have "
	 "room for four subnets. Default: 24, or two more than Network's prefix length if "
	 "Network is smaller than a /22. Ignored with Kubernetes, as are the next five keys"},
	{"SubnetMin", NETCONF_IP, offsetof(struct netconf, subnet_min[IPV4]), NULL,
	 "The first subnet that a node can get. Default: the second one of Network"},
	{"SubnetMax", NETCONF_IP, offsetof(struct netconf, subnet_max[IPV4]), NULL,
	 "The last subnet that a node can get. Default: the last one of Network"},
	{"IPv6SubnetLen", NETCONF_UINT32, offsetof(struct netconf, subnet_len[IPV6]), NULL,
	 "Like SubnetLen, for IPv6Network. At most 126. Default: 64, or two more than "
	 "IPv6Network's prefix length if IPv6Network is smaller than a /62"},
	{"IPv6SubnetMin", NETCONF_IP6, offsetof(struct netconf, subnet_min[IPV6]), NULL,
	 "Like SubnetMin, for IPv6Network"},
	{"IPv6SubnetMax", NETCONF_IP6, offsetof(struct netconf, subnet_max[IPV6]), NULL,
	 "Like SubnetMax, for IPv6Network"},
	{NETCONF_FROM_IPV4, NETCONF_BOOL, offsetof(struct netconf, ipv6_from_ipv4), "false",
	 "Adds IPv6 to a cluster whose Nodes have only an IPv4 podCIDR. Each node's IPv6 subnet is "
	 "IPv6Network followed by the last bits of that podCIDR's prefix, up to /64, and IPv6 "
	 "podCIDRs are ignored. It needs EnableIPv6, and Loden on all Linux nodes. Ignored with "
	 "etcd, which leases IPv6 subnets to running nodes without it"},
};

const struct netconf_key *netconf_keys(size_t *ret_n)
{
	*ret_n = ARRAY_SIZE(keys);
	return keys;
}

const char *netconf_type_wants(enum netconf_type type)
{
	return type_wants[type];
}

#define SHOWN_MAX 60 /* the most bytes of an invalid value that an error message quotes */

static bool mentions_psk(const char *text)
{
	while (*text && strncasecmp(text, "psk", 3) != 0)
		text++;
	return *text;
}

/* Reports an invalid value, and returns 1. The caller passes NULL as `v` for a secret. The message
 * also omits objects and values that mention a PSK, because they may contain a pre-shared key. */
static int complain(struct text *t, const char *prefix, const char *key, const char *wanted,
		    const json_t *v)
{
	char *value =
		v ? MUST(json_dumps(v, JSON_COMPACT | JSON_ENCODE_ANY | JSON_ENSURE_ASCII)) : NULL;
	const char *shown =
		value && !mentions_psk(value) && !strchr(value, '{') ? value : "(not shown)";

	for (char *del = value; del && (del = strchr(del, 0x7f));)
		*del = '?'; /* the only control character that jansson does not escape */
	text_add(t, "%s%s: must be %s: %.*s%s\n", prefix, key, wanted, SHOWN_MAX, shown,
		 strlen(shown) > SHOWN_MAX ? "..." : "");
	free(value);
	return 1;
}

static bool decode_number(const json_t *v, uint32_t max, uint32_t *ret)
{
	json_int_t i = json_integer_value(v);

	if (!json_is_integer(v) || i < 0 || i > max)
		return false;
	*ret = (uint32_t)i;
	return true;
}

/* Returns the string in `v`, or NULL if `v` is no string or contains a zero byte. */
static const char *decode_text(const json_t *v)
{
	const char *s = json_string_value(v);

	return s && strlen(s) == json_string_length(v) ? s : NULL;
}

static bool decode_network(const json_t *v, bool v4, struct cidr *ret)
{
	const char *text = decode_text(v);
	struct cidr c;

	/* "::/0" decodes to an unset network. netconf_derive() refuses an unset network if its IP
	 * family is enabled. */
	if (!text || !cidr_parse(text, &c) || (cidr_is_set(&c) && ip_is_v4(&c.ip) != v4))
		return false;
	*ret = c;
	return true;
}

static bool decode_ip(const json_t *v, bool v4, struct ip *ret)
{
	const char *text = decode_text(v);
	struct ip ip;

	if (!text || !ip_parse(text, &ip) || (ip_is_set(&ip) && ip_is_v4(&ip) != v4))
		return false;
	*ret = ip;
	return true;
}

/* Stores the value at key->offset in the struct `base`. Returns false if it is not valid. */
static bool decode_value(const json_t *v, const struct netconf_key *key, void *base)
{
	void *p = (char *)base + key->offset;
	const char *text = decode_text(v);
	uint32_t number;

	switch (key->type) {
	case NETCONF_BOOL:
		*(bool *)p = json_is_true(v);
		return json_is_boolean(v);
	case NETCONF_UINT32:
		return decode_number(v, UINT32_MAX, p);
	case NETCONF_UINT16:
		if (!decode_number(v, UINT16_MAX, &number))
			return false;
		*(uint16_t *)p = (uint16_t)number;
		return true;
	case NETCONF_NETWORK:
	case NETCONF_NETWORK6:
		return decode_network(v, key->type == NETCONF_NETWORK, p);
	case NETCONF_IP:
	case NETCONF_IP6:
		return decode_ip(v, key->type == NETCONF_IP, p);
	case NETCONF_TEXT:
		if (!text || strlen(text) >= NETCONF_TEXT_SIZE)
			return false;
		memcpy(memset(p, 0, NETCONF_TEXT_SIZE), text, strlen(text));
		return true;
	case NETCONF_SECRET:
		return text && (!text[0] || wg_key_parse(text, strlen(text), p));
	case NETCONF__COUNT:
		break;
	}
	abort(); /* no key has such a type */
}

/* Describes what the key accepts. A network with a comma gets a special hint, because Kubernetes
 * and k3s write dual-stack networks that way. */
static const char *key_wants(const struct netconf_key *key, const json_t *v)
{
	if (key->type == NETCONF_NETWORK && json_is_string(v) && strchr(json_string_value(v), ','))
		return "one IPv4 network (an IPv6 network belongs in IPv6Network, with EnableIPv6 "
		       "true)";
	return type_wants[key->type];
}

static int decode_keys(const json_t *o, const struct netconf_key *list, size_t n,
		       const char *prefix, void *base, struct text *complaints)
{
	int bad = 0;

	for (size_t i = 0; i < n; i++) {
		const json_t *v = gojson_get(o, list[i].key);

		if (v && !decode_value(v, &list[i], base))
			bad += complain(complaints, prefix, list[i].key, key_wants(&list[i], v),
					list[i].type == NETCONF_SECRET ? NULL : v);
	}
	return bad;
}

/* Lists the backends as "a, b or c". */
static void list_backends(struct text *t)
{
	for (uint8_t i = BACKEND_NONE + 1; i < BACKEND__COUNT; i++)
		text_add(t, "%s%s",
			 i == BACKEND_NONE + 1	  ? ""
			 : i + 1 < BACKEND__COUNT ? ", "
						  : " or ",
			 backend_name(i));
}

/* Returns whether a message can show the text without quotes. Non-ASCII text needs quotes and
 * escapes, because letters of other alphabets can look like Latin letters. */
static bool is_word(const char *s)
{
	return *s && !strchr(s, ' ') && !strcmp(s, TEXT_ESCAPED(s));
}

static int check_backend(const struct netconf *c, struct text *complaints)
{
	if (backend_find(c->backend))
		return backend_check_conf(c, complaints);
	if (backend_instead(c->backend_text)) {
		text_add(complaints, "Backend.Type: Loden does not have %s; %s\n", c->backend_text,
			 backend_instead(c->backend_text));
		return 1;
	}
	text_add(complaints, "Backend.Type: must be ");
	list_backends(complaints);
	text_add(complaints, ": ");
	text_add(complaints, is_word(c->backend_text) ? "%s\n" : "\"%s\"\n",
		 TEXT_ESCAPED(c->backend_text));
	return 1;
}

static int decode_backend(const json_t *root, struct netconf *c, struct text *complaints)
{
	const json_t *backend = gojson_get(root, "Backend"), *type;
	const struct backend *b;
	const char *text;

	if (!backend) {
		backend_choose(c, BACKEND_USUAL);
		c->backend_unnamed = true;
		return 0;
	}
	if (!json_is_object(backend))
		return complain(complaints, "", "Backend", "an object such as {\"Type\":\"vxlan\"}",
				json_is_array(backend) ? NULL : backend);
	type = gojson_get(backend, "Type");
	text = type ? decode_text(type) : "";
	if (!text)
		return complain(complaints, "Backend.", "Type", "a string such as \"vxlan\"", type);
	/* Keep the name for messages. Only an invalid name can be long enough to be truncated. */
	memset(c->backend_text, 0, sizeof(c->backend_text));
	memcpy(c->backend_text, text, MIN(strlen(text), sizeof(c->backend_text) - 1));
	backend_choose(c, backend_named(text, true));
	b = backend_find(c->backend);
	if (!b)
		return 0;
	return decode_keys(backend, b->keys, b->n_keys, "Backend.", c->backend_conf, complaints);
}

/* Returns the start of the next line. A truncated text has no newline at its end. */
static const char *next_line(const char *line)
{
	line += strcspn(line, "\n");
	return *line ? line + 1 : line;
}

/* Returns the index in keys[] of the key that a complaint begins with; -1 = a key of Backend. */
static int field_of(const char *line, size_t n)
{
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		if (strlen(keys[i].key) == n && !memcmp(keys[i].key, line, n))
			return (int)i;
	}
	return -1;
}

static bool is_v6(int field)
{
	return strstr(keys[field].key, "IPv6") != NULL;
}

/* Returns whether `field` is checked against `other`. In each family a field is checked against the
 * earlier fields in keys[]. For example, SubnetMin is checked against SubnetLen. */
static bool depends_on(int field, int other)
{
	if (field < 0 || other < 0)
		return false;
	return (is_v6(field) == is_v6(other) && other < field) ||
	       keys[field].type == NETCONF_BOOL; /* for "neither IPv4 nor IPv6 is enabled" */
}

/* Returns whether there is already a complaint about the field that `line` begins with, or about a
 * field that this field is checked against. A complaint about Backend covers all its keys. */
static bool is_reported(const char *reported, const char *line)
{
	size_t n = strcspn(line, ":");

	for (; *reported; reported = next_line(reported)) {
		size_t m = strcspn(reported, ":");

		if ((m == n || (m < n && line[m] == '.')) && memcmp(reported, line, m) == 0)
			return true;
		if (depends_on(field_of(line, n), field_of(reported, m)))
			return true;
	}
	return false;
}

/* Derives and checks the configuration. A field that could not be decoded still has its default, so
 * complaints about that field, and about fields that are checked against it, would mislead. These
 * complaints are omitted. */
static int derive(struct netconf *c, const char *reported, struct text *complaints)
{
	char buf[2048] = "";
	struct text derived = TEXT(buf);
	int bad = 0;

	netconf_derive(c, &derived);
	check_backend(c, &derived);
	for (const char *line = buf; *line; line = next_line(line))
		if (!is_reported(reported, line)) {
			text_add(complaints, "%.*s\n", (int)strcspn(line, "\n"), line);
			bad++;
		}
	return bad;
}

static bool is_blank(const char *json, size_t n)
{
	while (n > 0 && strchr(" \t\r\n", json[n - 1]) && json[n - 1])
		n--;
	return n == 0;
}

static int decode(const char *json, size_t n, bool given, struct netconf *ret,
		  struct text *complaints)
{
	struct netconf c = netconf_defaults();
	const char *reported = complaints->buf + complaints->len;
	struct err err = {0};
	json_t *root;
	int bad;

	c.given = given;
	if (n > LIMIT_NETCONF_BYTES) {
		text_add(complaints, "JSON: longer than %d bytes: %zu\n", LIMIT_NETCONF_BYTES, n);
		return 1;
	}
	if (is_blank(json, n)) {
		text_add(complaints, "JSON: the text is empty\n");
		return 1;
	}
	if (gojson_parse(json, n, &root, &err) < 0) {
		text_add(complaints, "JSON: ");
		text_add_escaped(complaints, err.text, strlen(err.text));
		text_add(complaints, "\n");
		return 1;
	}
	if (!json_is_object(root)) {
		bad = complain(complaints, "", "JSON", "an object", root);
	} else {
		bad = decode_keys(root, keys, ARRAY_SIZE(keys), "", &c, complaints);
		bad += decode_backend(root, &c, complaints);
		bad += derive(&c, reported, complaints);
	}
	json_decref(root);
	if (bad == 0)
		*ret = c;
	return bad;
}

int netconf_decode(const char *json, size_t n, struct netconf *ret, struct text *complaints)
{
	return decode(json, n, false, ret, complaints);
}

int netconf_decode_given(const char *json, size_t n, struct netconf *ret, struct text *complaints)
{
	return decode(json, n, true, ret, complaints);
}

static void encode_text(const char *s, struct text *t)
{
	text_add(t, "\"");
	for (; *s; s++) {
		if ((unsigned char)*s < ' ')
			text_add(t, "\\u%04x", (unsigned)*s);
		else
			text_add(t, "%s%c", *s == '"' || *s == '\\' ? "\\" : "", *s);
	}
	text_add(t, "\"");
}

static void encode_value(const struct netconf_key *key, const void *base, struct text *t)
{
	const void *p = (const char *)base + key->offset;
	const char *comma = t->len && t->buf[t->len - 1] != '{' ? "," : "";
	char buf[CIDR_STRLEN], secret[WG_KEY_STRLEN];

	switch (key->type) {
	case NETCONF_BOOL:
		text_add(t, "%s\"%s\":%s", comma, key->key, *(const bool *)p ? "true" : "false");
		break;
	case NETCONF_UINT32:
		text_add(t, "%s\"%s\":%u", comma, key->key, *(const uint32_t *)p);
		break;
	case NETCONF_UINT16:
		text_add(t, "%s\"%s\":%u", comma, key->key, *(const uint16_t *)p);
		break;
	case NETCONF_NETWORK:
	case NETCONF_NETWORK6:
		if (cidr_is_set(p))
			text_add(t, "%s\"%s\":\"%s\"", comma, key->key, cidr_format(p, buf));
		break;
	case NETCONF_IP:
	case NETCONF_IP6:
		if (ip_is_set(p))
			text_add(t, "%s\"%s\":\"%s\"", comma, key->key, ip_format(p, buf));
		break;
	case NETCONF_TEXT:
		text_add(t, "%s\"%s\":", comma, key->key);
		encode_text(p, t);
		break;
	case NETCONF_SECRET:
		if (wg_key_is_set(p))
			text_add(t, "%s\"%s\":\"%s\"", comma, key->key, wg_key_format(p, secret));
		break;
	case NETCONF__COUNT:
		break;
	}
}

void netconf_encode(const struct netconf *c, struct text *ret)
{
	const struct backend *b = backend_find(c->backend);

	text_add(ret, "{");
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		encode_value(&keys[i], c, ret);
	/* backend_text is the name of a known backend, so it needs no escaping. */
	text_add(ret, ",\"Backend\":{\"Type\":\"%s\"", c->backend_text);
	for (size_t i = 0; i < b->n_keys; i++)
		encode_value(&b->keys[i], c->backend_conf, ret);
	text_add(ret, "}}");
}
