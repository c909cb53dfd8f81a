/* SPDX-License-Identifier: Apache-2.0 */
/* What comparing shows: the two ends with the Kubernetes API, and with each other; the packets that
 * got lost with the others. */
#include <string.h>

#include "diag/core/why/walk.h"

/* ---- the API ---- */

/* A pod that was given by its name. */
struct named {
	char pod[FACT_VALUE_SIZE], node[FACT_VALUE_SIZE], cidr[FACT_VALUE_SIZE];
	struct cidr subnet; /* of its Node; unset = it has none */
	struct fact fact;
};

static bool find(const struct walk *w, const char *name, const char *address, struct named *ret)
{
	*ret = (struct named){0};
	if (!walk_fact(w, name, &ret->fact) || fact_has(&ret->fact, "host") ||
	    fact_has(&ret->fact, address))
		return false;
	text_add(&TEXT(ret->pod), "%.*s", (int)strcspn(ret->fact.value, " "), ret->fact.value);
	fact_after(&ret->fact, "on", ret->node);
	cidr_parse(fact_after(&ret->fact, strchr(address, ':') ? "cidr6" : "cidr4", ret->cidr),
		   &ret->subnet);
	return true;
}

#define OWN_CIDRS                                                                            \
	"# each Node needs a podCIDR of its own, and only a new Node can get another one:\n" \
	"kubectl get nodes -o custom-columns=NAME:.metadata.name,CIDR:.spec.podCIDR"

/* Of two Nodes with one podCIDR, the older one gets the packets. */
static bool has_its_subnet(struct walk *w, const struct named *n, const struct fact *holder)
{
	const char *node = walk_after(w, holder, "node");

	return !fact_has(&n->fact, "published") || !node[0] || fact_has(&n->fact, node) ||
	       walk_add(w, HOP_ENDS, "address", OWN_CIDRS,
			"%s runs on the Node %s with the podCIDR %s. But %s belongs to the node %s "
			"here, which is no address of %s",
			n->pod, n->node, n->cidr, walk_after(w, holder, "subnet"), node, n->node);
}

static bool is_on_this_node(const struct walk *w, const struct named *n)
{
	struct fact net;

	for (const char *at = w->facts; facts_next(&at, "network/", &net);) {
		if (fact_has(&net, "node") && fact_has(&n->fact, walk_after(w, &net, "node")))
			return true;
	}
	return false;
}

/* Only doctor on the pod's node can tell where the address is from. */
static bool has_wrong_address(struct walk *w, const struct named *n, const char *address,
			      bool foreign)
{
	const bool here = is_on_this_node(w, n);
	const char *remedy = WALK_TEXT(
		w, "# mend the cause, and delete the pod, so that a new one starts\n%s%s",
		WHY_UNEXPLAINED,
		foreign ? "whether the first file in /etc/cni/net.d is Loden's, and the runtime "
			  "uses CNI"
			: "whether the address is of an earlier subnet, or from another file in "
			  "/etc/cni/net.d");

	if (!here)
		remedy = WALK_TEXT(w, "# on the Node %s:\n%s", n->node, remedy);
	if (!here && w->from[0] && !w->far)
		remedy = WALK_TEXT(w, "%s\n" WALK_BOTH, remedy, w->from, walk_shell(w, n->pod));
	walk_add(w, HOP_ENDS, "address", remedy,
		 "%s has the address %s, which is not in the subnet %s of its Node %s. %s", n->pod,
		 address, n->cidr, n->node,
		 foreign ? "It is not even in the pods' network, so Loden has not given it"
			 : "No route leads there");
	if (here)
		walk_ask_doctor(w, "cni-conf-of-others crio-uses-other-network cni-conf-elsewhere "
				   "bridge-of-other-subnet subnet-on-two-bridges");
	return false;
}

static bool is_in_place(struct walk *w, const char *name, const char *address)
{
	struct fact holder;
	const enum place place = walk_place(w->facts, address, &holder);
	struct named n;
	struct ip ip;

	if (!find(w, name, address, &n) || !ip_parse(address, &ip) || !cidr_is_set(&n.subnet))
		return true;
	if (!cidr_contains(&n.subnet, &ip))
		return has_wrong_address(w, &n, address, place == PLACE_ELSEWHERE);
	if (place == PLACE_ELSEWHERE)
		return walk_add(
			w, HOP_ENDS, "address",
			"# make Network in net-conf.json the same as the cluster's "
			"--cluster-cidr:\n"
			"kubectl -n kube-flannel edit configmap kube-flannel-cfg",
			"the subnet %s of the Node %s, where %s runs, is not in Loden's Network",
			n.cidr, n.node, n.pod);
	if (place == PLACE_PEER_POD)
		return has_its_subnet(w, &n, &holder);
	return place != PLACE_NOBODY || fact_has(&n.fact, "published") ||
	       walk_add(
		       w, HOP_ENDS, "agent",
		       WALK_TEXT(
			       w,
			       "kubectl -n kube-flannel get pods --field-selector spec.nodeName=%s",
			       walk_shell(w, n.node)),
		       "%s runs on the Node %s, where no agent has published the subnet %s", n.pod,
		       n.node, n.cidr);
}

static bool has_own_subnets(struct walk *w)
{
	struct named a, b;

	if (!find(w, "named/from", w->from, &a) || !find(w, "named/to", w->to, &b) ||
	    strcmp(a.node, b.node) == 0 || !cidr_is_set(&a.subnet) || !cidr_is_set(&b.subnet) ||
	    (!cidr_covers(&a.subnet, &b.subnet) && !cidr_covers(&b.subnet, &a.subnet)))
		return true;
	return walk_add(w, HOP_ENDS, "address", OWN_CIDRS,
			"the podCIDRs of the Nodes %s (%s) and %s (%s) overlap, so each takes the "
			"other's pods for its own",
			a.node, a.cidr, b.node, b.cidr);
}

/* As with Vagrant, where all machines have 10.0.2.15 on the link of their default route. */
static bool has_own_address(struct walk *w)
{
	struct fact net;

	for (const char *at = w->facts; w->subnet[0] && facts_next(&at, "network/", &net);) {
		if (fact_says(&net, "node", w->node) && fact_has(&net, "subnet") &&
		    !fact_says(&net, "subnet", w->subnet) && strcmp(w->node, w->to) != 0)
			return walk_add(
				w, HOP_ENDS, "address",
				"# give each agent --iface with the link between the nodes. "
				"Which is it?\n"
				"ip -brief address",
				"two nodes publish the address %s: this node, and the one with "
				"the subnet %s",
				w->node, w->subnet);
	}
	return true;
}

static bool is_beside(struct walk *w)
{
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "inside/to/", &f);) {
		if (fact_has(&f, "address") &&
		    (text_begins(f.value, "macvlan") || text_begins(f.value, "ipvlan")))
			return walk_add(
				w, HOP_ENDS, "link",
				"# use the pod's address in the pods' network, or give this "
				"node such a link, too",
				"%s is on the %s link %s of a pod on this node. Such a link "
				"and its parent do not reach each other",
				w->to, walk_nth(w, &f, 0), f.name + strlen("inside/to/"));
	}
	return true;
}

bool walk_names(struct walk *w)
{
	struct fact f;

	if (!has_own_subnets(w) || !has_own_address(w)) {
		w->ret->head = WALK_TEXT(w, "this node cannot tell where %s is", w->to);
		return false;
	}
	if (w->to_place == PLACE_PEER_POD && walk_fact(w, "route/node", &f) &&
	    text_begins(f.value, "local "))
		return walk_add(
			w, HOP_ENDS, "address",
			WALK_TEXT(w,
				  "# if it is on kube-ipvs0, a Service has it as an external IP:\n"
				  "ip -brief address show to %s",
				  w->node),
			"the address %s of the other node is a local one on this node, too, so the "
			"overlay's packets stay here",
			w->node);
	if (walk_is(w, "way/service", "yes") && w->to_place == PLACE_POD &&
	    w->from_place == PLACE_POD)
		return walk_add(
			w, HOP_ENDS, "address",
			"# the cluster needs a --service-cluster-ip-range outside of the pods' "
			"Network",
			"the networks of Services and of pods overlap: %s is in this node's "
			"subnet %s, so "
			"pods look for it on their bridge",
			w->to, w->subnet);
	if (walk_has_loss(w) && w->from_place == PLACE_NODE && !is_beside(w))
		return false;
	if (walk_has_loss(w) && w->to_place == PLACE_ELSEWHERE && walk_fact(w, "named/to", &f) &&
	    fact_has(&f, "host") && !fact_has(&f, w->to))
		w->ret->caveat = WALK_TEXT(
			w,
			"%s has hostNetwork, but its address %s is none of those of its Node %s. "
			"If that node's address has changed, delete the pod",
			walk_nth(w, &f, 0), w->to, walk_after(w, &f, "on"));
	/* Others than Loden can have made a way to such a pod. */
	return (!walk_has_loss(w) && (w->to_place != PLACE_NOBODY || walk_was_probed(w))) ||
	       is_in_place(w, "named/to", w->to);
}

bool why_is_misplaced(const char *facts, const char *from, struct arena *a, struct why *ret)
{
	struct walk w = {.facts = facts, .a = a, .ret = ret};

	*ret = (struct why){.head = arena_printf(a, "no packet can be sent for %s", from)};
	return !is_in_place(&w, "named/from", from);
}

/* ---- the other node ---- */

static const char *overlay_of(struct walk *w, const struct walk *node)
{
	if (!node->overlay[0])
		return "no overlay";
	return node->port ? WALK_TEXT(w, "%s with UDP port %u", node->overlay, node->port)
			  : arena_strdup(w->a, node->overlay);
}

static const char *uplink_of(const struct walk *node)
{
	return walk_get(node, node->overlay[0] ? "route/node" : "route/to", "dev");
}

bool walk_compare(struct walk *w)
{
	unsigned mtu, far_mtu;

	if (!w->far || w->to_place != PLACE_PEER_POD)
		return true;
	if (walk_has_loss(w) && walk_has_left(w) && w->far->bridge[0] &&
	    strcmp(overlay_of(w, w), overlay_of(w, w->far)) != 0)
		return walk_end(
			w, "overlay",
			"# an agent reads the configuration at its start:\n"
			"kubectl -n kube-flannel rollout restart daemonset kube-flannel-ds",
			"the two nodes have different configurations: this node uses %s, and "
			"node %s uses %s",
			overlay_of(w, w), w->node, overlay_of(w, w->far));
	mtu = walk_mtu_of(w, uplink_of(w)), far_mtu = walk_mtu_of(w->far, uplink_of(w->far));
	if (!mtu || !far_mtu || mtu == far_mtu ||
	    !(w->later ? w->large_bytes && walk_has_left(w)
		       : walk_answers(w, "probe/overlay") && walk_has(w, "probe/full", "silent") &&
				 !walk_has_loss(w)))
		return true;
	return walk_end(w, "size",
			WALK_TEXT(w,
				  "# give both links the same MTU, or set MTU to %u in the "
				  "configuration's Backend",
				  MIN(mtu, far_mtu)),
			"large packets get lost, and the uplinks differ: %s has the MTU %u on this "
			"node, and %s has %u on node %s",
			uplink_of(w), mtu, uplink_of(w->far), far_mtu, w->node);
}

/* ---- the packets that got lost, and the others ---- */

static bool ports_pass(struct walk *w)
{
	unsigned least[2] = {UINT16_MAX, UINT16_MAX},
		 most[2] = {0}; /* of the others; of the lost */

	struct fact f;

	if (!walk_fact(w, "probe/ports", &f) || w->n_lost < 2 || w->n_lost + 2 > w->n_sent ||
	    !walk_has_left(w) || !(w->source[0] || w->last.wrapped) ||
	    (w->last.wrapped && w->last.back))
		return true;
	for (unsigned i = 0; i < w->n_sent; i++) {
		const bool lost = w->lost >> i & 1;
		const unsigned port = (unsigned)text_number(walk_nth(w, &f, i));

		least[lost] = MIN(least[lost], port);
		most[lost] = MAX(most[lost], port);
	}
	/* Ports that follow each other only show when a limit began. */
	if ((most[1] > least[0] && least[1] < most[0]) || !least[1] ||
	    MAX(most[0], most[1]) - MIN(least[0], least[1]) < PROBE_PACKETS_MAX)
		return true;
	/* A few packets can be lost so by chance. */
	if (w->last.wrapped && MIN(w->n_lost, w->n_sent - w->n_lost) < 4)
		return true;
	if (w->last.wrapped)
		return walk_end(
			w, "network",
			WALK_TEXT(w,
				  "# let UDP port %u pass between the nodes, from all source ports",
				  w->port),
			"the overlay's packets with the source ports from %u to %u leave this "
			"node and get no answer, and all from %u to %u get one",
			least[1], most[1], least[0], most[0]);
	return walk_end(
		w, "NAT",
		"# let answers to all ports from 1024 on pass the firewall before this node",
		"NAT chooses their source ports. Those from %u to %u leave this node and get "
		"no answer, and all from %u to %u get one",
		least[1], most[1], least[0], most[0]);
}

bool walk_pattern(struct walk *w)
{
	const uint32_t by_card = PROBE_BY_CARD & (uint32_t)((1ull << w->n_sent) - 1);

	if (w->later || w->n_lost < 2)
		return true;
	if (!walk_is(w, "probe/card", "yes") || w->lost != by_card)
		return ports_pass(w);
	return walk_end(
		w, "checksum", walk_no_offload(w),
		"exactly those whose checksum is left to the network card, as that of programs is. "
		"Checksum offload damages them when they leave this node");
}
