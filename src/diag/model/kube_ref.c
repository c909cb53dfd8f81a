/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/model/kube_ref.h"

#include <errno.h>
#include <string.h>

#define DEFAULT_SPACE NULL
#define LABELS_MAX    4 /* at most the first four labels of a DNS name decide its meaning */

const char *const kube_ref_kind_names[] = {"pod", "node", "Service"};
static_assert(ARRAY_SIZE(kube_ref_kind_names) == KUBE_REF__COUNT, "a kind without a name");

/* The prefixes that kubectl accepts for each kind. kube_ref_format() writes the first prefix. */
static const char *const prefixes[KUBE_REF__COUNT][4] = {
	[KUBE_REF_POD] = {"pod", "pods", "po"},
	[KUBE_REF_NODE] = {"node", "nodes", "no"},
	[KUBE_REF_SERVICE] = {"svc", "service", "services"},
};

const char *kube_ref_format(const struct kube_ref *t, char ret[KUBE_REF_SIZE])
{
	struct text out = {.buf = ret, .size_bytes = KUBE_REF_SIZE};

	text_add(&out, "%s/%s%s%s", prefixes[t->kind][0], t->space, t->space[0] ? "/" : "",
		 t->name);
	return ret;
}

/* Returns whether `s` has only the characters of RFC 1123: lowercase letters, digits, '-' and
 * '.'. */
static bool is_name(const char *s)
{
	return *s && !s[strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789-.")];
}

static bool add(struct kube_ref_word *w, enum kube_ref_kind kind, const char *space,
		const char *name)
{
	struct kube_ref *t = &w->of[w->n];

	t->kind = kind;
	w->spaceless[w->n] = !space && kind != KUBE_REF_NODE;
	space = space ? space : "default";
	if (!is_name(name) || (*space && !is_name(space)))
		return false;
	if (!text_copy(t->space, sizeof(t->space), kind == KUBE_REF_NODE ? "" : space) ||
	    !text_copy(t->name, sizeof(t->name), name))
		return false;
	w->n++;
	return true;
}

static enum kube_ref_kind kind_of(const char *prefix)
{
	for (size_t kind = 0; kind < KUBE_REF__COUNT; kind++) {
		for (const char *const *p = prefixes[kind]; *p; p++) {
			if (strcmp(*p, prefix) == 0)
				return (enum kube_ref_kind)kind;
		}
	}
	return KUBE_REF__COUNT;
}

/* Cuts the text at the first `c`; returns what follows, or NULL. */
static char *cut(char *text, char c)
{
	char *at = strchr(text, c);

	if (at)
		*at++ = '\0';
	return at;
}

/* Splits a DNS name into at most LABELS_MAX labels, and returns their number. The cluster domain
 * may follow the last label. */
static size_t split(const char *name, char copy[KUBE_REF_NAME_SIZE], char *ret[LABELS_MAX])
{
	size_t n = 0;

	if (!text_copy(copy, KUBE_REF_NAME_SIZE, name))
		return 0;
	for (char *at = copy; at && n < LABELS_MAX; at = cut(at, '.'))
		ret[n++] = at;
	return n;
}

const char *kube_ref_domain(const char *name)
{
	for (size_t i = 0; *name && i < LABELS_MAX; i++) {
		const bool is_svc = strcmp(name, "svc") == 0 || text_begins(name, "svc.");

		name += strcspn(name, ".");
		name += *name == '.';
		if (i >= 2 && is_svc)
			return name;
	}
	return NULL;
}

bool kube_ref_member(const char *name, const char *space, struct kube_ref *ret_pod,
		     struct kube_ref *ret_service)
{
	char copy[KUBE_REF_NAME_SIZE], *label[LABELS_MAX];
	const size_t n = split(name, copy, label);
	struct kube_ref_word w = {.n = 0};

	space = n > 2 ? label[2] : space;
	if (n < 2 || !*space || (n > 3 && strcmp(label[3], "svc") != 0))
		return false;
	/* "NAME.NAMESPACE.svc" names a Service, not a pod. */
	if (n == 3 && strcmp(space, "svc") == 0)
		return false;
	if (!add(&w, KUBE_REF_POD, space, label[0]) || !add(&w, KUBE_REF_SERVICE, space, label[1]))
		return false;
	*ret_pod = w.of[0];
	*ret_service = w.of[1];
	return true;
}

/* Adds the objects that a name with dots can mean, such as "cart.shop",
 * "cart.shop.svc.cluster.local" or "db-0.db.shop.svc". Such a name can mean a Node as well, because
 * Node names often have dots. */
static bool read_dns(struct kube_ref_word *w, const char *name, bool only_service)
{
	char copy[KUBE_REF_NAME_SIZE], *label[LABELS_MAX];
	const size_t n = split(name, copy, label);

	if (n > 2 && strcmp(label[2], "svc") == 0)
		return add(w, KUBE_REF_SERVICE, label[1], label[0]);
	if (n > 3 && strcmp(label[3], "svc") == 0)
		return add(w, KUBE_REF_POD, label[2], label[0]);
	if (!only_service &&
	    !(add(w, KUBE_REF_POD, DEFAULT_SPACE, name) && add(w, KUBE_REF_NODE, "", name)))
		return false;
	return n == 2 ? add(w, KUBE_REF_SERVICE, label[1], label[0]) : w->n > 0;
}

static bool read_plain(struct kube_ref_word *w, enum kube_ref_kind kind, const char *name)
{
	const bool dotted = strchr(name, '.') != NULL;

	if (dotted && (kind == KUBE_REF__COUNT || kind == KUBE_REF_SERVICE))
		return read_dns(w, name, kind == KUBE_REF_SERVICE);
	if (kind != KUBE_REF__COUNT)
		return add(w, kind, DEFAULT_SPACE, name);
	return add(w, KUBE_REF_POD, DEFAULT_SPACE, name) && add(w, KUBE_REF_NODE, "", name) &&
	       add(w, KUBE_REF_SERVICE, DEFAULT_SPACE, name);
}

static bool read_name(struct kube_ref_word *w, char *text)
{
	char *second = cut(text, '/'), *third = second ? cut(second, '/') : NULL;
	const enum kube_ref_kind kind = second ? kind_of(text) : KUBE_REF__COUNT;

	if (third)
		return kind != KUBE_REF__COUNT && kind != KUBE_REF_NODE &&
		       add(w, kind, second, third);
	if (!second)
		return read_plain(w, kind, text);
	if (kind != KUBE_REF__COUNT)
		return read_plain(w, kind, second);
	return *text && add(w, KUBE_REF_POD, text, second) &&
	       add(w, KUBE_REF_SERVICE, text, second);
}

bool kube_ref_parse(const char *text, struct kube_ref *ret)
{
	char copy[KUBE_REF_SIZE];
	struct kube_ref_word w = {.n = 0};

	if (!text_copy(copy, sizeof(copy), text) || !read_name(&w, copy) || w.n != 1)
		return false;
	*ret = w.of[0];
	return true;
}

/* Parses an address with an optional port: "10.0.0.1", "10.0.0.1:80", "fd00::1" or
 * "[fd00::1]:80". */
static bool read_ip(struct kube_ref_word *w, char *text)
{
	char *port;

	if (ip_parse(text, &w->ip))
		return true;
	port = strrchr(text, ':');
	if (!port || (*text == '[' && port[-1] != ']'))
		return false;
	*port = '\0';
	if (*text == '[') {
		port[-1] = '\0';
		text++;
	}
	if (ip_parse(text, &w->ip) && text_copy(w->port, sizeof(w->port), port + 1))
		return true;
	*port = ':';
	return false;
}

int kube_ref_read(const char *word, struct kube_ref_word *ret, struct err *err)
{
	char text[KUBE_REF_SIZE + KUBE_REF_PORT_SIZE], address[sizeof(text)], *port;
	struct kube_ref_word w = {.n = 0};

	if (!text_copy(text, sizeof(text), word))
		return err_set(err, -EINVAL, "too long for a name: %s", TEXT_VALUE(word));
	if (strchr(text, ':') && (text_ends(text, "/udp") || text_ends(text, "/tcp")))
		*strrchr(text, '/') = '\0';
	if (text_begins(text, "localhost:"))
		text_add(&TEXT(address), "127.0.0.1%s", strchr(text, ':'));
	else
		memcpy(address, text, sizeof(address));
	if (!read_ip(&w, address)) {
		w = (struct kube_ref_word){.n = 0};
		port = cut(text, ':');
		/* A fully qualified DNS name ends with a dot. */
		if (text[0] && text[strlen(text) - 1] == '.')
			text[strlen(text) - 1] = '\0';
		if (!read_name(&w, text) || (port && !text_copy(w.port, sizeof(w.port), port)))
			return err_set(err, -EINVAL,
				       "neither an address nor the name of a pod, a node or a "
				       "Service: %s",
				       TEXT_VALUE(word));
	}
	if (strchr(word, ':') && !ip_parse(word, &(struct ip){0}) && !is_name(w.port))
		return err_set(err, -EINVAL, "no port follows the colon: %s", TEXT_VALUE(word));
	w.udp = w.port[0] && text_ends(word, "/udp");
	*ret = w;
	return 0;
}
