/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/outcome.h"

#include "diag/core/why/remedies.h"

const char *outcome_describe(const struct hop *h, struct arena *a)
{
	if (!h->headline)
		return h->text;
	return arena_printf(a, "%s%s%s", h->headline, h->text[0] ? "; " : "", h->text);
}

void outcome_restate(struct hop *h, enum fault cause, const char *headline, const char *fix,
		     struct arena *a)
{
	const struct hop was = *h;

	*h = why_hop(was.result, was.what, cause, headline, outcome_describe(&was, a), fix);
	h->open = was.open;
	h->refused = was.refused;
}

bool outcome_can_probe(const struct outcome_ends *e, struct arena *a, struct why *w)
{
	struct hop h;

	if (!ip_is_set(&e->to))
		h = why_hop(HOP_ENDS, "address", FAULT_NO_COMMON_FAMILY,
			    arena_printf(a, "%s and %s share no IP family", e->client, e->server),
			    ip_is_v4(&e->from) ? "the client has only IPv4"
					       : "the client has only IPv6",
			    FIX_OF_FAULT);
	else if (!ip_is_set(&e->from))
		h = why_hop(HOP_ENDS, "address", FAULT_NO_SOURCE_ADDRESS,
			    arena_printf(a, "this node has no route to %s", e->server),
			    "the kernel finds no source address for it", WALK_ROUTES);
	else if (e->twin)
		h = why_hop(HOP_ENDS, "address", FAULT_NODE_ADDRESS_SHARED,
			    arena_printf(a, "node %s has the same address as this node", e->twin),
			    "packets for that address are delivered locally", FIX_OF_FAULT);
	else
		return true;
	why_add_hop(w, h);
	return false;
}

struct hop outcome_elsewhere(const char *client, const char *node, const char *fix, struct arena *a)
{
	const char *place = node ? arena_printf(a, "node %s", node) : "no known node";

	return why_hop(HOP_UNKNOWN, "client", FAULT_CLIENT_ELSEWHERE,
		       arena_printf(a, "not tested, because %s is on %s", client, place),
		       "only the client's node can send its probes", fix);
}

bool outcome_fails_all_clients(const struct why *local, struct why *ret)
{
	const bool is_at_server = why_verdict(local)->refused || ip_is_set(&local->nat);

	if (local->result != HOP_ENDS || !is_at_server || local->by_policy)
		return false;
	*ret = *local;
	ret->caveat = "The client is on another node, so the server's node sent the probes";
	return true;
}

void outcome_on_server(struct why *w, const struct why *local, struct hop elsewhere)
{
	if (outcome_fails_all_clients(local, w))
		return;
	w->caveat = "The client is on another node, so this is the return path, probed with pings";
	elsewhere.text = "the server's node shows no cause, but cannot send the client's packets";
	/* Lost pings to the client prove no fault. Policies and stateful firewalls can drop them,
	 * and still let the server's replies pass. */
	if (w->result == HOP_ENDS && (w->by_policy || why_verdict(w)->open)) {
		w->hops[why_verdict(w) - w->hops] =
			(struct hop){HOP_UNKNOWN, "ping", "the client does not reply", ""};
		w->result = HOP_UNKNOWN;
	}
	if (w->result != HOP_ENDS && !w->one_way && why_verdict(w)->cause != FAULT_FIREWALL_DROP)
		why_add_hop(w, elsewhere);
}

void outcome_blame_policy(struct why *w, const char *headline, const char *reason, struct arena *a)
{
	struct hop *h = &w->hops[why_verdict(w) - w->hops];
	const bool seen = h->cause == FAULT_POLICY_DENIED;
	const bool avoids_policies = h->cause == FAULT_POD_ROUTE_CONFLICT;
	const bool lost = h->result == HOP_ENDS && h->open && !h->refused && !avoids_policies;

	if (!seen && !lost && h->cause != FAULT_CLIENT_ELSEWHERE)
		return;
	if (seen)
		h->text = arena_printf(a, "%s; %s", reason, h->text);
	else
		*h = why_hop(HOP_ENDS, "policy", FAULT_POLICY_DENIED, headline, reason, "");
	h->headline = headline;
	if (!h->remedy[0])
		h->remedy = "# if this connection should work, allow it as shown below";
	w->result = HOP_ENDS;
}
