/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/netpol_mode.h"

#include <errno.h>
#include <string.h>

#include "base/encoding.h"
#include "wire/kube/netpol.h"

#define SHOWN_MAX 40

/* Takes the next word off `rest`. Returns false at the end. */
static bool next_word(struct pb_bytes *rest, struct pb_bytes *ret)
{
	static const char between[] = " \t\r\n,\"'";

	for (; rest->n && memchr(between, *rest->p, sizeof(between) - 1); rest->n--)
		rest->p++;
	for (*ret = (struct pb_bytes){rest->p};
	     rest->n && !memchr(between, *rest->p, sizeof(between) - 1); rest->n--) {
		rest->p++;
		ret->n++;
	}
	return ret->n;
}

static int refuse(const char *key, const char *what, const char *text, size_t n, struct err *err)
{
	char shown[4 * SHOWN_MAX + 1] = "";

	while (n && text[n - 1] == '\n')
		n--;
	text_add_escaped(&TEXT(shown), text, MIN(n, (size_t)SHOWN_MAX));
	return err_set(err, -EINVAL, "%s: %s: \"%s\"", key, what, shown);
}

struct choice {
	const char *word; /* NULL ends a list */
	int value;
};

/* Finds the choice whose word equals the only word in `text`, ignoring case. Returns false if no
 * choice matches. An empty text leaves *ret unchanged. */
static bool find_choice(const struct choice *choices, const char *text, size_t n, int *ret)
{
	struct pb_bytes rest = {(const uint8_t *)text, n}, word, more;

	if (!next_word(&rest, &word))
		return true;
	if (next_word(&rest, &more))
		return false;
	for (const struct choice *c = choices; c->word; c++) {
		if (word.n == strlen(c->word) &&
		    strncasecmp((const char *)word.p, c->word, word.n) == 0) {
			*ret = c->value;
			return true;
		}
	}
	return false;
}

static int decode(const char *key, const char *text, size_t n, enum netpol_mode *ret,
		  struct err *err)
{
	static const struct choice modes[] = {
		{"off", NETPOL_OFF}, {"false", NETPOL_OFF}, {"audit", NETPOL_AUDIT},
		{"on", NETPOL_ON},   {"true", NETPOL_ON},   {0},
	};
	int mode = (int)*ret;

	if (encoding_utf8(&text, &n, err) < 0)
		return err_wrap(err, -EINVAL, "%s", key);
	if (!find_choice(modes, text, n, &mode))
		return refuse(key, "it must be off, audit or on", text, n, err);
	*ret = (enum netpol_mode)mode;
	return 0;
}

int netpol_mode_decode(const char *text, size_t n, enum netpol_mode *ret, struct err *err)
{
	return decode(NETPOL_MODE_KEY, text, n, ret, err);
}

int netpol_mode_cluster(const char *text, size_t n, enum netpol_mode *ret, struct err *err)
{
	return decode(NETPOL_CLUSTER_MODE_KEY, text, n, ret, err);
}

int netpol_mode_switch(const char *key, const char *text, size_t n, bool *ret, struct err *err)
{
	enum netpol_mode mode = *ret ? NETPOL_ON : NETPOL_OFF;

	if (decode(key, text, n, &mode, NULL) < 0 || mode == NETPOL_AUDIT)
		return refuse(key, "it must be off or on", text, n, err);
	*ret = mode == NETPOL_ON;
	return 0;
}

int netpol_mode_acceleration(const char *text, size_t n, enum fast_level *ret, struct err *err)
{
	static const struct choice levels[] = {
		{"off", FAST_LEVEL_OFF},
		{"false", FAST_LEVEL_OFF},
		{"shortcut", FAST_LEVEL_SHORTCUT},
		{"flow-cache", FAST_LEVEL_FLOW_CACHE},
		{0},
	};
	int level = (int)*ret;

	if (encoding_utf8(&text, &n, err) < 0)
		return err_wrap(err, -EINVAL, ACCELERATION_KEY);
	if (!find_choice(levels, text, n, &level))
		return refuse(ACCELERATION_KEY, "it must be off, shortcut or flow-cache", text, n,
			      err);
	*ret = (enum fast_level)level;
	return 0;
}

int netpol_mode_routers(const char *text, size_t n, struct text *ret, struct err *err)
{
	const struct text before = *ret;
	struct pb_bytes rest, word;
	int r = encoding_utf8(&text, &n, err);

	if (r < 0)
		return err_wrap(err, r, NETPOL_ROUTERS_KEY);
	for (rest = (struct pb_bytes){(const uint8_t *)text, n};
	     r == 0 && next_word(&rest, &word);) {
		text_add(ret, "%.*s\n", (int)word.n, (const char *)word.p);
		if (!kube_netpol_is_word(word))
			r = refuse(NETPOL_ROUTERS_KEY, "this is not the name of a namespace",
				   (const char *)word.p, word.n, err);
		else if (ret->cut)
			r = err_set(err, -EINVAL,
				    NETPOL_ROUTERS_KEY ": the list is longer than %zu characters",
				    ret->size_bytes - 1);
	}
	if (r < 0) {
		*ret = before;
		ret->buf[ret->len] = '\0';
	}
	return r;
}
