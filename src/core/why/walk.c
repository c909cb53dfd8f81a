/* SPDX-License-Identifier: Apache-2.0 */
#include "core/why/walk.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool walk_add(struct walk *w, enum hop_result result, const char *what, const char *remedy,
	      const char *fmt, ...)
{
	char text[1200];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	assert(w->ret->n < WHY_HOPS_MAX);
	w->ret->hops[w->ret->n++] = (struct hop){result, what, arena_strdup(w->a, text), remedy,
						 text_ends(remedy, "loden doctor") ? "" : NULL};
	w->ret->result = MAX(w->ret->result, result);
	return result != HOP_ENDS;
}

bool walk_end(struct walk *w, const char *what, const char *remedy, const char *fmt, ...)
{
	const bool partly = w->n_lost > 1 && w->n_lost < w->n_sent;
	char text[1000];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	walk_add(w, w->unsure ? HOP_UNKNOWN : HOP_ENDS, what, remedy, "%s%s%s%s%s",
		 partly ? WALK_TEXT(w, "%u of %u packets get no answer: ", w->n_lost, w->n_sent)
			: "",
		 walk_no_handshake(w), w->nat ? w->nat : "", w->nat ? ". Then: " : "", text);
	return false;
}

/* Rules that were read only explain what was seen. */
bool walk_blame(struct walk *w, const char *what, const char *remedy, const char *seen,
		const char *open)
{
	const char *xdp = walk_has_left(w) ? walk_before_links(w, w) : "", *rule;
	bool sure = false;

	rule = walk_has_loss(w) && !w->reset ? walk_predict(w, &sure, &remedy) : NULL;
	if (sure)
		return walk_end(w, what, remedy, "%s: by the rules, %s", seen, rule);
	return walk_end(w, what, remedy, "%s. Not known: %s%s%s%s", seen,
			xdp[0] ? WALK_TEXT(w, "whether %s drops the answers; ", xdp) : "",
			rule ? rule : "", rule ? "; " : "", open);
}

void walk_ask_doctor(struct walk *w, const char *proof)
{
	w->ret->hops[w->ret->n - 1].doctor = proof;
}

const char *walk_ask_there(struct walk *w)
{
	const char *to = w->to;

	if (w->far)
		return "# both nodes were watched";
	if (walk_port(w))
		to = WALK_TEXT(w, strchr(to, ':') ? "'[%s]:%u%s'" : "%s:%u%s", to, walk_port(w),
			       walk_is_udp(w) ? "/udp" : "");
	return WALK_TEXT(w,
			 "# this watches both nodes:\nkubectl loden why %s %s\n"
			 "# or on node %s: loden why %s %s",
			 w->from, to, w->node, w->from, to);
}

const char *walk_there(struct walk *w, const struct walk *node, const char *place,
		       const char *remedy)
{
	if (!remedy[0] || (node == w && strcmp(place, "node") == 0))
		return arena_strdup(w->a, remedy);
	return WALK_TEXT(w, "# %s:\n%s", walk_where(w, node, place), remedy);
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
