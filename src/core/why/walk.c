/* SPDX-License-Identifier: Apache-2.0 */
#include "core/why/walk.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool walk_add(struct walk *w, enum hop_result result, const char *what, const char *remedy,
	      const char *fmt, ...)
{
	char text[600];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	assert(w->ret->n < WHY_HOPS_MAX);
	w->ret->hops[w->ret->n++] = (struct hop){result, what, arena_strdup(w->a, text), remedy};
	w->ret->result = MAX(w->ret->result, result);
	return result != HOP_ENDS;
}

const char *walk_shell(struct walk *w, const char *name)
{
	char whole[FACT_VALUE_SIZE];

	return arena_strdup(w->a, TEXT_SHELL(fact_unescape(name, strlen(name), whole)));
}

bool walk_is(const struct walk *w, const char *name, const char *value)
{
	struct fact f;

	return walk_fact(w, name, &f) && strcmp(f.value, value) == 0;
}

/* The kernel uses the greater one of the link's setting and that of all. */
const char *walk_loosen(struct walk *w, const char *link)
{
	const char *setting = WALK_TEXT(w, "net/ipv4/conf/%s/rp_filter=2", walk_shell(w, link));

	if (walk_is(w, "/proc/sys/net/ipv4/conf/all/rp_filter", "2") ||
	    walk_is(w, WALK_TEXT(w, "/proc/sys/net/ipv4/conf/%s/rp_filter", link), "2"))
		return "# rp_filter is loose already. Has the sender a route, or an address of "
		       "this "
		       "node?\nip -brief address; ip route";
	return WALK_TEXT(w,
			 "sysctl -w %s\n"
			 "# to keep it: echo %s >>/etc/sysctl.d/99-zz-loden-rp-filter.conf",
			 setting, setting);
}

const char *walk_ask_agent(const struct walk *w)
{
	return w->agent_away
		       ? "systemctl restart loden\n"
			 "# or where it runs as a pod: kubectl -n kube-flannel get pods -o wide"
		       : "loden doctor";
}

bool walk_fact(const struct walk *w, const char *name, struct fact *ret)
{
	if (facts_find(w->facts, name, ret) && !text_begins(ret->value, "? "))
		return true;
	*ret = (struct fact){0};
	return false;
}

void walk_word(const struct fact *f, const char *word, char ret[WALK_WORD_SIZE])
{
	char value[FACT_VALUE_SIZE];

	if (!text_copy(ret, WALK_WORD_SIZE, fact_after(f, word, value)))
		ret[0] = '\0';
}

void walk_nth(const struct fact *f, unsigned n, char ret[WALK_WORD_SIZE])
{
	const char *at = f->value;

	for (; n > 0; n--) {
		at += strcspn(at, " ");
		at += strspn(at, " ");
	}
	snprintf(ret, WALK_WORD_SIZE, "%.*s", (int)strcspn(at, " "), at);
}

unsigned walk_mtu_of(const struct walk *w, const char *link)
{
	struct fact f;

	walk_fact(w, FACT_NAME("link/%s", link), &f);
	return (unsigned)fact_number(&f, "mtu");
}
