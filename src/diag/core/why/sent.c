/* SPDX-License-Identifier: Apache-2.0 */
/* What was sent, and what came of it. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/walk.h"

unsigned walk_port(const struct walk *w)
{
	struct fact f;

	return walk_fact(w, "way/port", &f) ? (unsigned)text_number(f.value) : 0;
}

bool walk_is_udp(const struct walk *w)
{
	return walk_has(w, "way/port", "udp");
}

bool walk_asked(const struct walk *w, struct fact *ret)
{
	return walk_fact(w, walk_port(w) ? "connect/to" : "probe/to", ret);
}

bool walk_was_probed(const struct walk *w)
{
	return walk_asked(w, &(struct fact){0});
}

bool walk_answers(const struct walk *w, const char *probe)
{
	return walk_has(w, probe, "answer");
}

bool walk_connects(const struct walk *w)
{
	return walk_answers(w, "connect/whole");
}

bool walk_takes_path(const struct walk *w)
{
	return w->from_place != PLACE_POD || walk_is(w, "probe/from", "pod") ||
	       walk_is(w, "probe/from", "link");
}

bool walk_arrived(const struct walk *w)
{
	struct fact f;

	return walk_asked(w, &f) && (fact_has(&f, "answer") || walk_connects(w)) &&
	       walk_takes_path(w);
}

bool walk_pod_reacts(const struct walk *w)
{
	return walk_port(w) ? walk_has(w, "connect/to", "reactions") : walk_answers(w, "probe/own");
}

bool walk_has_loss(const struct walk *w)
{
	struct fact f;

	if (!walk_asked(w, &f) || (walk_connects(w) && !w->later))
		return false;
	return !fact_has(&f, "answer") || w->n_lost > 1 || w->dropped;
}

bool walk_sees_wrapped(const struct walk *w)
{
	return w->protocol && w->overhead_bytes && !w->encrypted;
}

bool walk_sender(struct walk *w)
{
	struct fact f;

	if (!walk_was_probed(w))
		return true;
	if (facts_find(w->facts, "traced/node", &f) && text_begins(f.value, "? "))
		walk_add(w, HOP_UNKNOWN, "trace", "",
			 "Not known: which rules the packets meet (%s)", f.value + 2);
	if (walk_is(w, "probe/from", "link")) {
		w->ret->blind = "sent with its address from a link on its bridge, not from inside "
				"the pod. Not known: the routes and rules in the pod";
		return walk_add(w, HOP_UNKNOWN, "pod", "", "%s", w->ret->blind);
	}
	if (walk_takes_path(w))
		return true;
	w->unsure = true;
	w->ret->caveat = WALK_TEXT(
		w, "These packets come from this node, and do not take the way of the pod %s: %s",
		w->from,
		facts_find(w->facts, "probe/link", &f)
			? WALK_TEXT(w, "no link can be put on its bridge (%s)", f.value + 2)
		: walk_is(w, "pod/unseen", "yes") ? "it cannot be entered"
						  : "no pod with this address was found");
	return true;
}

const char *walk_packets(struct walk *w, bool back, bool wrapped)
{
	const char *the = wrapped ? "the wrapped" : "the";

	if (w->later && w->followed == PROBE_PING_FULL)
		return WALK_TEXT(w, "%s %s of %u bytes", the, back ? "answers to pings" : "pings",
				 w->large_bytes);
	if (w->later)
		return WALK_TEXT(w, "%s %spackets%s after the handshake with TCP port %u", the,
				 back ? "answers to " : "",
				 w->large_bytes ? WALK_TEXT(w, " of %u bytes", w->large_bytes) : "",
				 walk_port(w));
	if (wrapped && w->node[0])
		return WALK_TEXT(w, "the overlay's packets %s %s", back ? "from" : "to", w->node);
	if (back)
		return WALK_TEXT(w, "the answers of %s", w->to);
	if (!walk_port(w))
		return WALK_TEXT(w, "the pings to %s", w->to);
	return WALK_TEXT(w, "the packets to %s port %u", walk_is_udp(w) ? "UDP" : "TCP",
			 walk_port(w));
}

const char *walk_time(struct walk *w, const struct fact *f)
{
	const unsigned us = (unsigned)fact_number(f, "answer");

	return WALK_TEXT(w, "%u.%u ms", us / 1000, us / 100 % 10);
}

const char *walk_error(struct walk *w, const struct fact *f)
{
	switch (fact_number(f, "error")) {
	case ECONNREFUSED:
		return "port unreachable";
	case EHOSTUNREACH:
		return "host unreachable";
	case ENETUNREACH:
		return "network unreachable";
	case EACCES:
		return "prohibited";
	case ELOOP:
		return "too many hops, as in a loop of routes";
	}
	return WALK_TEXT(w, "error %u", (unsigned)fact_number(f, "error"));
}

const char *walk_asked_for(struct walk *w)
{
	if (!walk_port(w))
		return "pings";
	if (!walk_is_udp(w))
		return WALK_TEXT(w, "connections to port %u", walk_port(w));
	return walk_port(w) == 53 ? "DNS queries" : WALK_TEXT(w, "UDP to port %u", walk_port(w));
}
