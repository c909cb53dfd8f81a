/* SPDX-License-Identifier: Apache-2.0 */
/* ARP and neighbour discovery on the pods' bridge: who has an address, and where a question or its
 * answer gets lost. */
#include <string.h>

#include "backend/node_of.h"
#include "diag/core/why/between.h"

/* ---- who has an address ---- */

static bool has_one_owner(struct walk *w, struct walk *node, const char *name, const char *address)
{
	const char *word[6], *own = walk_get(node, FACT_NAME("local/%s", address), "dev");
	const char *where = walk_where(w, node, "node");
	struct fact f;

	if (!walk_fact(node, name, &f) || fact_has(&f, "silent"))
		return true;
	for (unsigned i = 0; i < ARRAY_SIZE(word); i++)
		word[i] = walk_nth(w, &f, i);
	if (own[0])
		return walk_add(
			w, HOP_ENDS, "address",
			walk_there(w, node, "node",
				   WALK_TEXT(w,
					     "# take the address from the one that should not "
					     "have it:\nip -brief address show to %s",
					     address)),
			"the address %s of the pod behind %s is on the link %s %s, too, so the "
			"node keeps the pod's packets",
			address, word[2], own, where);
	return !word[3][0] ||
	       walk_add(w, HOP_ENDS, "address",
			WALK_TEXT(w,
				  "# delete the pod, so that a new one gets another address:\n"
				  "kubectl get pods -A -o wide | grep -wF %s",
				  address),
			"two pods have the address %s %s: %s answers for it through %s, and %s "
			"through %s",
			address, where, word[0], word[2], word[3], word[5]);
}

/* As when a new pod has got the address of an old one. */
static bool was_known(struct walk *w, struct walk *node)
{
	struct fact known, f;

	if (!walk_fact(node, "arp/pod/known", &known) || !walk_fact(node, "arp/pod", &f) ||
	    fact_has(&f, "silent") || fact_has(&f, known.value) || walk_has_loss(w))
		return true;
	return walk_doubt(
		w, "neighbour", "",
		"the neighbour entry for %s %s had an old MAC address, %s. The pod's answer to "
		"this "
		"run has corrected it, and packets arrive now. Not known: whether that was all",
		w->to, walk_where(w, node, "node"), known.value);
}

/* The kernel sends to the one that has answered last, so packets may arrive for a while. */
bool walk_machines(struct walk *w)
{
	const char *address = w->node[0] && w->from_place != PLACE_ELSEWHERE  ? w->node
			      : w->from_place != PLACE_ELSEWHERE && w->via[0] ? w->via
									      : w->to;
	const bool own =
		w->to_place == PLACE_NODE &&
		strcmp(walk_get(w, FACT_NAME("local/%s", address), "dev"), "kube-ipvs0") != 0;
	const bool lost = walk_has_loss(w) && walk_has_left(w) && !walk_answers(w, "probe/overlay");
	struct fact f;

	if (!walk_fact(w, "arp/node", &f) || fact_has(&f, "silent") ||
	    (!own && !walk_nth(w, &f, 3)[0]) || (walk_has_loss(w) && !lost))
		return true;
	walk_add(w, lost ? HOP_ENDS : HOP_UNKNOWN, "address",
		 "# find both in the output of ip link, and take the address from one.\n# For a "
		 "load balancer's address and IPVS, set kube-proxy's strictARP",
		 "two machines have the address %s: %s and %s answer for it%s", address,
		 walk_nth(w, &f, 0), own ? "this node" : walk_nth(w, &f, 3),
		 lost ? ""
		      : ". Not known: whether both are cards of one machine, and which of them "
			"others believe");
	w->ret->hops[w->ret->n - 1].judged = !lost;
	return false;
}

bool walk_owners(struct walk *w)
{
	return has_one_owner(w, w, "arp/sender", w->from) &&
	       has_one_owner(w, w, "arp/pod", w->to) &&
	       (!w->far || has_one_owner(w, w->far, "arp/pod", w->to)) &&
	       was_known(w, w->far ? w->far : w);
}

/* ---- a question without an answer ---- */

/* In the order of a question and its answer. The node's own question begins at the first. */
enum step {
	ASKS,
	ASKS_FROM_PORT,
	ASKS_NODE,
	ASKS_TO_PORT,
	ASKS_POD,
	TELLS,
	TELLS_FROM_PORT,
	TELLS_BY_NODE,
	TELLS_TO_PORT,
	TOLD,
};

static enum step step_of(const struct sighting *s)
{
	const bool leaves = fact_has(&s->fact, "out"), port = fact_has(&s->fact, "on");

	if (!walk_is_on(s, "node"))
		return s->back ? (leaves ? TELLS : TOLD) : leaves ? ASKS : ASKS_POD;
	if (port)
		return s->back	? (leaves ? TELLS_TO_PORT : TELLS_FROM_PORT)
		       : leaves ? ASKS_TO_PORT
				: ASKS_FROM_PORT;
	return s->back ? (leaves ? TELLS_BY_NODE : TOLD) : leaves ? ASKS : ASKS_NODE;
}

/* The last sighting of the questions about an address, and of their answers. `asker` NULL = any. */
static bool follow(struct walk *node, const char *asker, const char *about, struct sighting *ret)
{
	static const char *const places[] = {"pod", "node", "target"};
	const char *port = between_port_of(node, node, about);
	struct sighting s = {node};

	*ret = (struct sighting){0};
	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		const char *list = FACT_NAME("heard/%s/", places[i]);

		s.place = places[i];
		for (const char *at = node->facts; facts_next(&at, list, &s.fact);) {
			s.back = fact_has(&s.fact, "answer");
			walk_word(&s.fact, fact_has(&s.fact, "out") ? "out" : "in", s.link);
			/* A broadcast also gets to those that it is not for. */
			if (!fact_says(&s.fact, "for", about) ||
			    (walk_is_on(&s, "node") && strcmp(s.link, node->bridge) != 0 &&
			     !fact_says(&s.fact, "on", node->bridge)) ||
			    (asker && !fact_says(&s.fact, "by", asker)) ||
			    (step_of(&s) == ASKS_POD && !fact_has(&s.fact, "local")) ||
			    (step_of(&s) == ASKS_TO_PORT && (!port || strcmp(port, s.link) != 0)))
				continue;
			if (!ret->node || step_of(&s) > step_of(ret))
				*ret = s;
		}
	}
	return ret->node && step_of(ret) != TOLD &&
	       (step_of(ret) != TELLS_TO_PORT || strstr(node->facts, "\nheard/pod/") ||
		strstr(node->facts, "\nheard/target/"));
}

/* Does the way need this neighbour? A pod may also ask for others that are gone. */
static bool is_needed(const struct walk *node, const char *address)
{
	char word[FACT_VALUE_SIZE];
	struct cidr subnet;
	struct fact net;

	for (const char *at = node->facts; facts_next(&at, "network/", &net);) {
		struct ip gateway;

		if (!cidr_parse(fact_after(&net, "subnet", word), &subnet))
			continue;
		gateway = node_of_gateway(&subnet, false);
		if (strcmp(ip_format(&gateway, word), address) == 0)
			return true;
	}
	return strcmp(address, node->from) == 0 || strcmp(address, node->to) == 0;
}

/* An address for which this pod asks in vain. */
static bool follow_pod(struct walk *node, const char *pod, bool any, struct sighting *ret)
{
	struct fact f;

	for (const char *at = node->facts; facts_next(&at, "heard/", &f);) {
		const char *about = walk_after(node, &f, "for");

		if (fact_says(&f, "by", pod) && strcmp(about, pod) != 0 &&
		    (any || is_needed(node, about)) && follow(node, pod, about, ret))
			return true;
	}
	return false;
}

static const char *look_behind(struct walk *w, const struct sighting *s, const char *port,
			       struct kube_objects *ret)
{
	const struct sighting node = {s->node, "node"};
	const char *what = s->back ? "the answer" : "the question";

	if (step_of(s) == ASKS_NODE || step_of(s) == ASKS_POD) {
		if (!fact_has(&s->fact, "local"))
			return WALK_TEXT(w,
					 "the question comes in through %s, and nobody "
					 "there has this address",
					 s->link);
		between_add_obstacles(w, s, "answers", s->link, ret);
		between_add_obstacles(w, s, "arp", NULL, ret);
		between_add_obstacles(w, s, "in", s->link, ret);
		return WALK_TEXT(w, "the question comes in through %s %s, and is not answered",
				 s->link, walk_where(w, s->node, s->place));
	}
	if (fact_has(&s->fact, "in")) {
		between_add_bridge(w, s->node, s->link, ret);
		between_add_obstacles(w, s, "in", s->link, ret);
		return WALK_TEXT(w, "%s comes in through %s, and the bridge does not pass it on",
				 what, s->link);
	}
	if (!walk_is_on(s, "node")) {
		between_add_obstacles(w, &node, "before", port, ret);
	} else if (!fact_has(&s->fact, "on")) {
		between_add_bridge(w, s->node, port, ret);
		between_add_obstacles(w, s, "out", port, ret);
	}
	return WALK_TEXT(w, "%s is last seen as it leaves through %s", what, s->link);
}

/* A bridge whose ports are all held does not even send the question. Returns whether the way goes
 * on. */
static bool blame_nobody(struct walk *w, struct walk *node, const char *pod, bool lost)
{
	const char *port = between_port_of(w, node, pod);
	const char *seen = WALK_TEXT(w, "nobody answers for %s on %s %s", pod, node->bridge,
				     walk_where(w, node, "node"));
	struct kube_objects found = {0};
	struct fact named;

	if (lost && node == w && walk_answers(w, "probe/beside"))
		return walk_end(
			w, "address",
			"# give that machine another address, or the pods another Network",
			"two networks overlap: no pod has %s, and a machine behind the default "
			"route answers for it. But the route of this node's subnet %s leads to %s",
			pod, w->subnet, w->bridge);
	between_add_bridge(w, node, port, &found);
	if (!found.said[0] && !port && lost && walk_fact(w, "named/to", &named) &&
	    text_begins(named.value, "pod/"))
		return walk_end(
			w, "address", "# delete the pod, so that a new one starts",
			"%s: the API gives this address to %s, but no pod on that bridge has it "
			"on a link",
			seen, walk_nth(w, &named, 0));
	if (!found.said[0])
		return port || !lost ||
		       walk_blame(w, "neighbour", walk_find_pod(w, pod),
				  WALK_TEXT(w, "%s, and no pod there has it on a link", seen),
				  "whether its pod is gone, or a machine outside is meant whose "
				  "network overlaps with that of the pods");
	w->unsure = false;
	return between_end(w, "neighbour", &(struct sighting){node, "node"}, seen, &found);
}

/* `pod` asks, or is asked for. Returns whether that is the cause. */
static bool blame(struct walk *w, const struct sighting *s, const char *pod, bool asks)
{
	const char *seen, *by = strchr(pod, ':') ? "neighbour discovery" : "ARP";
	const char *about = walk_after(w, &s->fact, "for");
	struct kube_objects found = {0};
	struct fact f;

	if (facts_find(s->node->facts, "heard/", &f))
		return false;

	if (step_of(s) == ASKS_NODE && w->to_place == PLACE_POD && strcmp(about, w->to) == 0)
		return !blame_nobody(w, w, about, true);
	seen = look_behind(w, s, between_port_of(w, s->node, pod), &found);
	seen = asks ? WALK_TEXT(w, "the pod %s asks for %s by %s, and gets no answer: %s", pod,
				about, by, seen)
		    : WALK_TEXT(w, "the pod %s does not answer %s: %s", pod, by, seen);
	if (found.said[0])
		between_end(w, "neighbour", s, seen, &found);
	else if (step_of(s) == ASKS_NODE && !fact_has(&s->fact, "local"))
		walk_end(w, "neighbour",
			 walk_there(w, s->node, "node",
				    WALK_TEXT(w,
					      "# compare the pod's routes with this:\n"
					      "ip address show dev %s",
					      walk_shell(w, s->link))),
			 "%s", seen);
	else if (asks || step_of(s) > ASKS_TO_PORT || between_port_of(w, s->node, pod))
		walk_blame(w, "neighbour", "", seen, "what drops it there");
	else
		return false; /* there may be no such pod */
	return true;
}

/* A pod that cannot be watched has got packets, and sends none. */
static bool blame_pod(struct walk *w, struct walk *node, const char *pod)
{
	struct sighting last;

	if (!follow_pod(node, pod, false, &last)) {
		if (!follow_pod(node, pod, true, &last))
			return false;
		w->unsure = true;
	}
	return blame(w, &last, pod, true);
}

bool walk_unanswered(struct walk *w)
{
	const struct sighting *s = &w->last;
	const char *from = walk_after(w, &s->fact, "from"), *to = walk_after(w, &s->fact, "to");
	bool at_bridge;
	struct kube_objects others = {0};
	struct sighting last;

	if (!walk_takes_path(w) && walk_is(w, "arp/sender", "silent"))
		return blame_nobody(w, w, w->from, false);
	if (walk_is(w, "probe/from", "link") && walk_arrived(w) && !walk_pod_reacts(w))
		return !blame_pod(w, w, w->from);
	if (!s->node || s->wrapped || w->n_lost < w->n_sent || w->reset || w->later)
		return true;
	at_bridge = walk_is_handed_over(w) || strcmp(s->link, s->node->bridge) == 0 ||
		    fact_says(&s->fact, "out", s->node->bridge);
	if (!s->back && walk_is(s->node, FACT_NAME("gone/%s", to), "yes") && at_bridge)
		return walk_end(
			w, "address",
			"# if the rule is that of a pod that is gone, remove it where it is made",
			"no pod on %s %s has the address %s, so the rule is a stale one",
			s->node->bridge, walk_where(w, s->node, "node"), to);
	between_find_obstacles(w, &others);
	if (!walk_is_on(s, "node"))
		return !(walk_is_at(s, "postrouting-end") &&
			 follow_pod(s->node, from, !others.said[0], &last) &&
			 blame(w, &last, from, true));
	if (walk_is_handed_over(w) && blame_pod(w, s->node, to))
		return false;
	if (walk_is_at(s, "postrouting-end") && fact_says(&s->fact, "out", s->node->bridge) &&
	    follow(s->node, NULL, to, &last) && blame(w, &last, to, false))
		return false;
	return s->back || !walk_is_at(s, "postrouting-end\nout") || w->diverted.node ||
	       !at_bridge || !walk_is(s->node, "arp/pod", "silent") ||
	       blame_nobody(w, s->node, w->to, true);
}
