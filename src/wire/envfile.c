/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/envfile.h"

#include <string.h>

#include "base/encoding.h"
#include "model/cni.h"
#include "model/netpol/netpol.h"

/* A part of the text, not terminated. */
struct slice {
	const char *s;
	size_t n;
};

static size_t slice_find(struct slice a, char c)
{
	const char *p = a.n > 0 ? memchr(a.s, c, a.n) : NULL;

	return p ? (size_t)(p - a.s) : a.n;
}

/* Removes the part before the next `c` from *rest. Returns false at the end. */
static bool slice_next(struct slice *rest, char c, struct slice *ret)
{
	if (!rest->s)
		return false;
	*ret = (struct slice){rest->s, slice_find(*rest, c)};
	if (ret->n == rest->n)
		rest->s = NULL; /* the last part, which may be empty */
	else
		*rest = (struct slice){rest->s + ret->n + 1, rest->n - ret->n - 1};
	return true;
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r';
}

static struct slice slice_trim(struct slice a)
{
	while (a.n > 0 && is_blank(a.s[0]))
		a = (struct slice){a.s + 1, a.n - 1};
	while (a.n > 0 && is_blank(a.s[a.n - 1]))
		a.n--;
	return a;
}

static bool parse_cidr(struct slice text, struct cidr *ret_masked)
{
	char buf[CIDR_STRLEN];
	struct cidr c;

	if (text.n >= sizeof(buf) || slice_find(text, '\0') < text.n)
		return false;
	memcpy(buf, text.s, text.n);
	buf[text.n] = '\0';
	if (!cidr_parse(buf, &c))
		return false;
	*ret_masked = cidr_masked(&c);
	return true;
}

/* Removes blanks, quotes and a trailing comment. `value` is all that follows the '='. */
static struct slice unquote(struct slice value)
{
	value = slice_trim(value);
	if (value.n > 0 && (value.s[0] == '"' || value.s[0] == '\'')) {
		struct slice inner = {value.s + 1, value.n - 1};

		inner.n = slice_find(inner, value.s[0]);
		return inner;
	}
	for (size_t i = 1; i < value.n; i++)
		if (value.s[i] == '#' && is_blank(value.s[i - 1]))
			value.n = i;
	return slice_trim(value);
}

/* Returns the only network of this family in the list; unset if there is none or more than one. */
static struct cidr single_network(struct slice list, bool v4)
{
	struct cidr one = {0}, c;
	struct slice part;
	size_t n = 0;

	while (slice_next(&list, ',', &part))
		if (parse_cidr(slice_trim(part), &c) && cidr_is_set(&c) && ip_is_v4(&c.ip) == v4) {
			one = c;
			n++;
		}
	return n == 1 ? one : (struct cidr){0};
}

bool envfile_next(const char **text, size_t *n, struct envfile_item *ret)
{
	struct slice rest = {*n > 0 ? *text : NULL, *n}, line;
	bool found = false;

	while (!found && slice_next(&rest, '\n', &line)) {
		size_t eq = slice_find(line, '=');
		struct slice key = slice_trim((struct slice){line.s, eq}), value = {0};

		if (key.n == 0 || key.s[0] == '#')
			continue;
		if (key.n > 7 && memcmp(key.s, "export ", 7) == 0)
			key = slice_trim((struct slice){key.s + 7, key.n - 7});
		if (eq < line.n)
			value = unquote((struct slice){line.s + eq + 1, line.n - eq - 1});
		*ret = (struct envfile_item){key.s, value.s, key.n, value.n};
		found = true;
	}
	*text = rest.s;
	*n = rest.s ? rest.n : 0;
	return found;
}

bool envfile_key_is(const struct envfile_item *item, const char *key)
{
	return strlen(key) == item->key_len && memcmp(item->key, key, item->key_len) == 0;
}

static bool is_our_key(const struct envfile_item *item)
{
	static const char *const keys[] = {
		"FLANNEL_NETWORK",     "FLANNEL_SUBNET", "FLANNEL_IPV6_NETWORK",
		"FLANNEL_IPV6_SUBNET", "FLANNEL_MTU",	 "FLANNEL_IPMASQ",
		NETPOL_ENV_ON,	       NETPOL_ENV_AUDIT, FLANNEL_ENV_ROUTE_MTU,
	};

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		if (envfile_key_is(item, keys[i]))
			return true;
	}
	return false;
}

static bool is_assignment(const struct envfile_item *item)
{
	for (size_t i = 0; i < item->key_len; i++) {
		const char c = item->key[i];

		if (c != '_' && !(c >= '0' && c <= '9') &&
		    !((c | 0x20) >= 'a' && (c | 0x20) <= 'z'))
			return false;
	}
	return item->value != NULL;
}

void envfile_pick(const char *text, size_t n, enum envfile_part part, struct text *t)
{
	struct slice rest = {n > 0 ? text : NULL, n}, line;
	bool others_write = false;

	while (slice_next(&rest, '\n', &line)) {
		struct slice left = line, words = slice_trim(line);
		struct envfile_item item;
		const bool has_item = envfile_next(&left.s, &left.n, &item);
		const bool is_ours =
			slice_find(line, '\0') < line.n || (has_item && is_our_key(&item));

		if (!is_ours && (has_item ? is_assignment(&item) : words.n && words.s[0] == '#'))
			others_write = true;
		if ((others_write && !is_ours) == (part == ENVFILE_THEIRS))
			text_add(t, "%.*s%s", (int)line.n, line.s, rest.s ? "\n" : "");
	}
}

static uint32_t mtu_of(struct slice value)
{
	char text[16] = "";
	const char *end = text;
	uint32_t bytes;

	text_add(&TEXT(text), "%.*s", (int)value.n, value.s);
	return text_take_number(&end, UINT16_MAX, &bytes) && !*end ? bytes : 0;
}

void envfile_decode_previous(const char *text, size_t n, struct envfile_previous *ret)
{
	struct envfile_previous previous = {0};
	struct envfile_item item;

	(void)encoding_utf8(&text, &n, NULL);

	while (envfile_next(&text, &n, &item)) {
		const struct slice value = {item.value, item.value_len};

		if (!item.value)
			continue;
		if (envfile_key_is(&item, "FLANNEL_NETWORK"))
			previous.network = single_network(value, true);
		else if (envfile_key_is(&item, "FLANNEL_SUBNET"))
			previous.subnet = single_network(value, true);
		else if (envfile_key_is(&item, "FLANNEL_IPV6_NETWORK"))
			previous.network6 = single_network(value, false);
		else if (envfile_key_is(&item, "FLANNEL_IPV6_SUBNET"))
			previous.subnet6 = single_network(value, false);
		else if (envfile_key_is(&item, "FLANNEL_MTU"))
			previous.mtu_bytes = mtu_of(value);
	}
	*ret = previous;
}
