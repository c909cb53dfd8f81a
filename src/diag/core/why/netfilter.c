/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/netfilter.h"

#include <inttypes.h>
#include <string.h>

#include "diag/core/why/obstacle.h"
#include "model/firewall/fw_fix.h"
#include "model/kube.h"

/* ---- which program owns a rule ---- */

static bool is_legacy(const struct rule_hit *r)
{
	return text_begins(r->in.family, "legacy");
}

static bool is_kube_proxy(const struct rule_hit *r)
{
	return text_begins(r->in.chain, "KUBE-") || SAME(r->in.table, "kube-proxy");
}

/* Returns the program whose NetworkPolicy the rule implements, or NULL if it implements none. */
static const char *policy_engine(const struct rule_hit *r)
{
	if (text_begins(r->in.chain, "KUBE-POD-FW-"))
		return "kube-router (built into k3s)";
	if (text_begins(r->in.chain, "cali-tw-") || text_begins(r->in.chain, "cali-fw-"))
		return "Calico";
	return text_ends(r->in.table, "network-policies") ? "kube-network-policies" : NULL;
}

/* The chains in which kube-proxy drops packets on purpose. Their fix is advice instead of an
 * exception rule, because kube-proxy would overwrite an exception. */
static const struct purpose {
	const char *chain, *text, *fix;
} purposes[] = {
	{"", "The Service's traffic policy is Local, and that node has no endpoint",
	 "# use a node with an endpoint, or set externalTrafficPolicy and internalTrafficPolicy to "
	 "Cluster.\n"
	 "# If an endpoint does run there, check kube-proxy's --hostname-override"},
	{"KUBE-PROXY-FIREWALL", "The client is not in loadBalancerSourceRanges",
	 "# add the client's network to loadBalancerSourceRanges, or use the cluster IP"},
	{"KUBE-FORWARD", "kube-proxy drops packets that conntrack marks INVALID",
	 "# route the replies through this node, for example by masquerading"},
	{"KUBE-FIREWALL", "kubelet drops packets to 127.0.0.0/8, and those with its drop mark",
	 "# look for a rule that translates to 127.0.0.1, or sets the mark 0x8000"},
	{"cluster-ips-check", "No Service has this IP and port", "kubectl get services -A"},
};

static const struct purpose *purpose_of(const struct rule_hit *r)
{
	const bool nft_source_ranges = is_kube_proxy(r) && text_begins(r->chain, "firewall-");

	if (r->action != RULE_DROP)
		return NULL;
	if (r->no_local_endpoints)
		return &purposes[0];
	for (size_t i = 0; i < ARRAY_SIZE(purposes); i++)
		if (SAME(purposes[i].chain, nft_source_ranges ? "KUBE-PROXY-FIREWALL" : r->chain))
			return &purposes[i];
	return NULL;
}

const char *netfilter_purpose(const struct rule_hit *r)
{
	return purpose_of(r) ? purpose_of(r)->text : "";
}

/* ---- naming a rule ---- */

static bool is_policy(const struct rule_hit *r)
{
	return !r->handle && !r->line;
}

static const char *nft_chain(struct walk *w, const struct chain_place *c)
{
	return FMT(w, "%s %s %s", c->family, c->table, c->chain);
}

/* Returns the rule's number and chain. iptables numbers by position, and nft by handle. */
static const char *identify(struct walk *w, const struct rule_hit *r)
{
	const char *chain = nft_chain(w, &r->in);

	if (r->line)
		return FMT(w, "rule %" PRIu64 " in chain %s", r->line, chain);
	return r->handle ? FMT(w, "rule handle %" PRIu64 " in chain %s", r->handle, chain)
			 : FMT(w, "chain %s", chain);
}

/* Returns a name for the headline: the program that owns the rule, or else the rule itself. */
static const char *owner_of(struct walk *w, const struct rule_hit *r)
{
	if (policy_engine(r))
		return "a NetworkPolicy";
	if (r->no_local_endpoints)
		return "the Service's traffic policy Local";
	if (SAME(r->in.table, "firewalld"))
		return "firewalld";
	return r->ufw ? "ufw" : identify(w, r);
}

const char *netfilter_name(struct walk *w, const struct rule_hit *r)
{
	const char *name = identify(w, r), *details = r->uses;
	char comment[FACT_VALUE_SIZE];

	if (*fact_unescape(r->comment, strlen(r->comment), comment))
		details = phrase_join(w, details, ", ", FMT(w, "%.100s", TEXT_VALUE(comment)));
	if (details[0])
		name = FMT(w, "%s (%s)", name, details);
	if (r->node == w && r->netns == NETNS_NODE)
		return name;
	return FMT(w, "%s %s", name, phrase_where(w, r->node, r->netns));
}

const char *netfilter_drops(struct walk *w, const struct rule_hit *r, const char *packets)
{
	return phrase_join(w, FMT(w, "%s drops %s", netfilter_name(w, r), packets), ": ",
			   is_policy(r) ? "no rule accepts them" : r->text);
}

const char *netfilter_show(struct walk *w, const struct rule_hit *r)
{
	const struct chain_place *c = &r->in;
	const char *what = is_policy(r) ? "# to see the rules:" : "# to see the rule:";

	if (c->iptables && c->plain && (r->line || !r->handle))
		return FMT(w, "%s\n%s -t %s --line-numbers -vnL %s", what, c->iptables, c->table,
			   c->chain);
	if (is_legacy(r))
		return FMT(w, "%s\nip%stables-legacy -t %s --line-numbers -vnL%s", what,
			   c->family + strlen("legacy"), phrase_shell(w, c->table),
			   c->plain ? FMT(w, " %s", c->chain) : "");
	return FMT(w, "%s\nnft -a list %s", what,
		   c->plain ? FMT(w, "chain %s", nft_chain(w, c)) : "ruleset");
}

/* ---- fixes ---- */

/* Returns the network that a firewall exception for `ip` should cover, or else `ip` itself. For a
 * pod this is the pod network, because pod addresses change and other pods have the same problem.
 * For overlay packets it is the subnet that the nodes share. */
static const char *scope_of(struct walk *w, const struct rule_hit *r, const struct ip *ip)
{
	const struct network_info *pods = evidence_network(&w->e, ip);
	const struct route_lookup *nodes = &r->node->e.route.peer;
	const bool on_link = cidr_is_set(&nodes->dst) && !ip_is_set(&nodes->via);

	if (r->encapsulated && on_link && cidr_contains(&nodes->dst, ip))
		return CIDR(w, nodes->dst);
	return pods->known ? pods->name : ADDR(w, *ip);
}

static enum fw_hook hook_of(const struct rule_hit *r)
{
	if (r->hook == AT_INPUT)
		return FW_HOOK_INPUT;
	if (r->hook == AT_OUTPUT)
		return FW_HOOK_OUTPUT;
	return r->hook == AT_FORWARD ? FW_HOOK_FORWARD : FW_HOOK_OTHER;
}

/* Returns the traffic that an exception to the rule must allow. */
static struct fw_fix_traffic exception_for(struct walk *w, const struct rule_hit *r)
{
	struct fw_fix_traffic x = {.hook = hook_of(r),
				   .from = scope_of(w, r, &r->from),
				   .to = scope_of(w, r, &r->to),
				   .v6 = !ip_is_v4(&r->to)};
	const bool pod_to_pod = evidence_network(&w->e, &r->to)->known && SAME(x.from, x.to);
	const bool transit = r->netns == NETNS_NODE && !(r->hook & (AT_INPUT | AT_OUTPUT));
	const bool has_port = r->port && (w->q.port || w->e.reverse_port);

	if (r->encapsulated) {
		x.port = w->q.overlay_port;
		x.protocol = x.port ? "udp" : FMT(w, "%u", w->q.overlay_protocol);
		return x;
	}
	/* Allow all protocols, because Kubernetes requires that nodes forward all pod traffic. A
	 * rule about one port is deliberate, and gets a narrow exception. */
	if (transit && (pod_to_pod || r->action == RULE_NOTRACK) && !(r->selective && has_port))
		return x;
	x.reply = r->reply;
	if (r->reply && r->hook & (AT_INPUT | AT_FORWARD))
		x.state = FW_FIX_ESTABLISHED;
	x.protocol = x.v6 ? "ipv6-icmp" : "icmp";
	if (has_port) {
		x.port = r->port;
		x.protocol = w->q.udp || w->e.reverse_udp ? "udp" : "tcp";
	}
	return x;
}

/* Reads the zone or policy from a firewalld input chain: filter_IN_ZONE or filter_IN_policy_POLICY.
 * Rich rules are in chains with a suffix (src/firewall/core/nftables.py). */
static void read_firewalld_chain(struct walk *w, const char *chain, struct fw_fix *fix)
{
	const char *name = chain + strlen("filter_IN_");
	size_t len = strlen(name);

	fix->before_denies = text_ends(name, "_pre") || text_ends(name, "_deny");
	if (fix->before_denies || text_ends(name, "_post"))
		len -= strlen(strrchr(name, '_'));
	name = FMT(w, "%.*s", (int)len, name);
	if (text_begins(name, "policy_"))
		fix->policy = name + strlen("policy_");
	else
		fix->zone = name;
}

/* Returns whether the rule was added with the command ufw. */
static bool is_ufw_user_rule(const struct rule_hit *r)
{
	return text_begins(r->chain, "ufw-user-") || text_begins(r->chain, "ufw6-user-");
}

/* Returns whether the rule drops everything that no earlier rule accepts. A rule without a
 * condition may still be a deliberate drop, if the jump to its chain has a condition. */
static bool is_blanket_drop(const struct rule_hit *r)
{
	if (r->action != RULE_DROP || r->selective || r->netns != NETNS_NODE ||
	    hook_of(r) == FW_HOOK_OTHER)
		return false;
	return SAME(r->in.chain, r->base.chain) || r->ufw || SAME(r->in.table, "firewalld");
}

/* Returns the nodes that a fix on the rule's node must name. Without the agent's list, a fix for a
 * protocol without ports names the sender of the dropped packet. */
static struct fw_fix_senders senders_of(struct walk *w, const struct rule_hit *r)
{
	const struct cidr sender = cidr_host(&r->from);
	struct fw_fix_senders senders = {0};

	text_add(&TEXT(senders.direct), "%s", r->node->e.direct_senders);
	text_add(&TEXT(senders.overlay), "%s", r->node->e.overlay_senders);
	if (!senders.overlay[0] && !w->q.overlay_port)
		text_add(&TEXT(senders.overlay), "%s", CIDR(w, sender));
	return senders;
}

/* Writes the commands that allow the traffic. A blanket drop gets the same fix as in `status` and
 * `doctor`. A deliberate drop gets a narrow exception. */
static void add_commands(struct walk *w, const struct rule_hit *r, struct text *t)
{
	const struct chain_place *c = &r->in;
	const bool firewalld = SAME(c->table, "firewalld");
	struct fw_fix_traffic x = exception_for(w, r);
	char zone[FACT_VALUE_SIZE];
	const struct fw_fix_senders senders = senders_of(w, r);
	struct fw_fix fix = {.family = c->family,
			     .senders = &senders,
			     .table = c->table,
			     .chain = c->chain,
			     .iptables = c->iptables,
			     .ufw = r->ufw,
			     .zone = r->zone[0] ? fact_unescape(r->zone, strlen(r->zone), zone)
						: NULL,
			     .before_denies = is_ufw_user_rule(r)};
	struct cidr pods;
	bool blanket;

	if (firewalld && text_begins(c->chain, "filter_IN_"))
		read_firewalld_chain(w, c->chain, &fix);
	blanket = is_blanket_drop(r) && !fix.before_denies;
	if (x.hook == FW_HOOK_FORWARD && evidence_network(&w->e, &r->from)->known) {
		if ((firewalld || (blanket && !x.protocol)) && cidr_parse(x.from, &pods)) {
			fw_fix_forward(&fix, &pods, 1, t);
			return;
		}
	}
	if (!blanket || !r->encapsulated || (firewalld && !fix.zone)) {
		fw_fix_allow(&fix, &x, t);
		return;
	}
	x.from = x.to = NULL;
	if (x.hook == FW_HOOK_INPUT)
		fw_fix_overlay(&fix, &x, t);
	else
		fw_fix_allow(&fix, &x, t);
}

/* Returns commands that add an exception before the rule, because the rule itself may be needed.
 * Returns "" if no exception is safe. */
static const char *allow(struct walk *w, const struct rule_hit *r)
{
	const struct chain_place *c = &r->in;
	char commands[FW_FIX_SIZE] = "";

	if (!c->plain || !ip_is_set(&r->from) || !ip_is_set(&r->to))
		return "";
	/* Add no exception to the tables of kube-proxy and Loden, because they rewrite their rules.
	 * Add none to the bridge family, because ebtables cannot read rules that nft has added. */
	if (is_kube_proxy(r) || text_begins(c->table, "loden") || SAME(c->family, "bridge"))
		return "";
	/* Never bypass a sidecar, or a proxy that works. */
	if (r->action != RULE_DROP && (r->netns != NETNS_NODE || !w->r.lossy))
		return "";
	if (is_legacy(r) && !c->iptables)
		return "";
	add_commands(w, r, &TEXT(commands));
	return FMT(w, "%s", commands);
}

const char *netfilter_fix(struct walk *w, const struct rule_hit *r)
{
	const char *exception = allow(w, r);

	if (policy_engine(r))
		return FMT(w,
			   "# check the NetworkPolicies, which %s enforces:\n"
			   "kubectl get networkpolicies -A",
			   policy_engine(r));
	if (purpose_of(r))
		return purpose_of(r)->fix;
	if (!exception[0])
		return netfilter_show(w, r);
	if (is_policy(r)) /* the chain's policy dropped the packet, so there is no rule to show */
		return FMT(w, "# unless the drop is intended, allow this traffic:\n%.*s",
			   (int)strlen(exception) - 1, exception);
	return FMT(w, "# unless the rule is intended, allow this traffic:\n%s%s", exception,
		   netfilter_show(w, r));
}

/* ---- the special cases that doctor knows ---- */

/* Returns doctor's fault for a firewall that drops all packets of this kind. */
static enum fault special_case(const struct rule_hit *r)
{
	const bool is_portless = !r->node->q.overlay_port;

	if (SAME(r->base.family, "bridge"))
		return FAULT_BRIDGE_RULES_DROP;
	/* All of doctor's findings about forward chains concern pod traffic. */
	if (r->hook == AT_FORWARD)
		return FAULT_FIREWALL_DROP;
	if (r->hook == AT_OUTPUT && r->encapsulated)
		return is_portless ? FAULT_IPIP_SENDING_CLOSED : FAULT_VXLAN_SENDING_CLOSED;
	if (r->hook == AT_OUTPUT)
		return walk_place(r->node, &r->to) == PLACE_POD ? FAULT_NODE_TO_PODS_CLOSED
								: FAULT_NONE;
	if (r->encapsulated)
		return is_portless ? FAULT_IPIP_CLOSED : FAULT_VXLAN_PORT_CLOSED;
	if (r->reply)
		return FAULT_OPEN_CONNECTIONS_DROPPED;
	if (walk_place(r->node, &r->from) == PLACE_POD)
		return FAULT_PODS_TO_NODE_CLOSED;
	if (r->port == KUBE_PORT_KUBELET)
		return FAULT_KUBELET_PORT_CLOSED;
	return r->port == KUBE_PORT_API ? FAULT_API_PORT_CLOSED : FAULT_NONE;
}

/* Returns whether the hop must keep its own fix, because doctor's exception would come after the
 * rule, or would open more than the tested port. */
static bool needs_own_fix(const struct walk *w, const struct rule_hit *r, enum fault fault)
{
	const bool opens_node =
		fault == FAULT_PODS_TO_NODE_CLOSED || fault == FAULT_NODE_TO_PODS_CLOSED;

	return is_ufw_user_rule(r) || (opens_node && w->q.port);
}

/* Besides adding the hop, this may request doctor's finding for the chain. Doctor proves whether
 * the rule drops more than the probes. Doctor's fix covers firewalld's zones, and the files that
 * restore a ruleset at boot. */
enum hop_flow netfilter_blame(struct walk *w, const struct rule_hit *r, const char *fix,
			      const char *text)
{
	const enum fault fault = special_case(r);

	w->r.subject = owner_of(w, r);
	w->r.overlay_blocked = r->encapsulated;
	hop_add_loss(w, FAULT_FIREWALL_DROP, hop_at(w, r->node, r->netns, fix), text);
	if (fault && r->netns == NETNS_NODE && !w->r.later)
		hop_last(w)->doctor = (struct hop_query){
			.fault = fault,
			.chain = FMT(w, "/%s/%s/%s", r->base.family, r->base.table, r->base.chain),
			.keeps_fix = needs_own_fix(w, r, fault),
		};
	return STOP;
}

/* ---- rules that matched ---- */

struct rule_hit *netfilter_on(struct walk *node, const struct rule_hit *r)
{
	struct rule_hit *copy = arena_new(node->a, struct rule_hit);

	*copy = *r;
	copy->node = node;
	return copy;
}

/* Returns whether the increase of the rule's counter fits the lost probes. Other traffic can raise
 * the counter, so it proves a drop only at the point where the packet disappeared. */
static bool counter_fits(const struct walk *w, const struct walk *node, const struct rule_hit *r)
{
	const struct sighting *s = &w->r.last;

	if (r->counted < w->r.n_lost)
		return false;
	if (r->action != RULE_DROP)
		return true;
	if (s->node != node || s->netns != r->netns || s->reply != r->reply)
		return false;
	if (r->encapsulated && (!w->r.all_lost || w->r.later))
		return true;
	return s->encapsulated == r->encapsulated && s->point == r->hook;
}

static bool matched_tracked(const struct walk *w, const struct walk *node, const struct rule_hit *r)
{
	if (r->probe || r->traffic == TRAFFIC_REACTION || r->traffic == TRAFFIC_NDP)
		return false;
	if (r->reply && w->r.reset)
		return false;
	if (r->counted)
		return counter_fits(w, node, r);
	return r->encapsulated || track_covers(w, r->numbered, r->which);
}

const struct rule_hit *netfilter_find(struct walk *w, enum rule_action action)
{
	for (struct walk *node = w; node; node = node->far)
		FOR_EACH(r, node->e.hits)
			if (r->action == action && matched_tracked(w, node, r))
				return netfilter_on(node, r);
	return NULL;
}

struct why_rule netfilter_rule(struct walk *w, enum rule_action action)
{
	const bool skips_nat = action == RULE_SKIP_DNAT || action == RULE_SKIP_SNAT;
	const struct rule_hit *r = netfilter_find(w, action);
	const struct why_rule none = {NULL, ""};
	const char *fix;

	if (!r)
		return action == RULE_SNAT ? (struct why_rule){"NAT", "", .foreign = true} : none;
	if (skips_nat ? r->netns != NETNS_NODE : action == RULE_NOTRACK && r->encapsulated)
		return none;
	if (skips_nat || action == RULE_SNAT)
		fix = phrase_run_at(w, r->node, r->netns,
				    FMT(w, "# %s that rule\n%s",
					skips_nat ? "put kube-proxy's chain before"
						  : "exclude the pod network from",
					netfilter_show(w, r)));
	else
		fix = phrase_run_at(w, r->node, r->netns, netfilter_fix(w, r));
	return (struct why_rule){
		.name = netfilter_name(w, r),
		.remedy = fix,
		.foreign = !is_kube_proxy(r),
		.by_cni = text_begins(r->in.chain, "CNI-") || SAME(r->in.table, "cni_plugins_"
										"masquerade"),
		.legacy = is_legacy(r),
		.far = r->node != w,
		.for_api = r->for_api_server,
	};
}

/* ---- rules that were evaluated without a trace ---- */

static const char *predicted_packets(struct walk *w, const struct rule_hit *r)
{
	if (r->traffic == TRAFFIC_INBOUND)
		return FMT(w, "new connections from %s to %s",
			   ip_is_set(&r->from) ? ADDR(w, r->from) : w->to, w->from);
	if (r->traffic == TRAFFIC_TUNNEL)
		return "its outer packets";
	return phrase_packets(w, r->reply, r->encapsulated);
}

/* Returns whether the trace shows that no reply has reached this node's rule. Even if the rule
 * would drop replies, something else then drops them first. */
static bool is_unreached(const struct walk *w, const struct rule_hit *r)
{
	const bool traced = w->e.traced[NETNS_NODE].known && w->q.overlay_visible;

	return traced && r->node == w && r->encapsulated && !w->e.probe.overlay.outer_only;
}

struct netfilter_prediction netfilter_predict(struct walk *w)
{
	struct netfilter_prediction p = {0};

	for (struct walk *node = w; node; node = node->far) {
		FOR_EACH(read, node->e.predicted) {
			struct rule_hit *r = netfilter_on(node, read);

			/* Skip Loden's policy table, because NetworkPolicies are evaluated from
			 * their API objects (outcome.h). */
			if (text_begins(r->in.table, "loden") && text_ends(r->in.table, "_policy"))
				continue;
			r->reply ^= node != w;
			if (r->action == RULE_DROP)
				return (struct netfilter_prediction){
					netfilter_drops(w, r, predicted_packets(w, r)),
					netfilter_fix(w, r), r};
			if (p.text || r->action != RULE_UNCERTAIN || is_policy(r) ||
			    is_unreached(w, r))
				continue;
			p.fix = netfilter_show(w, r);
			p.text = FMT(w, "whether %s %ss %s (it uses %s)", netfilter_name(w, r),
				     r->may_divert ? "divert" : "drop", predicted_packets(w, r),
				     r->of);
		}
	}
	return p;
}

enum hop_flow hop_open(struct walk *w, enum fault cause, const char *fix, const char *seen,
		       const char *unknown)
{
	const char *xdp = w->r.left ? obstacle_xdp(w, w) : "";
	struct netfilter_prediction rule = {0};

	if (w->r.lossy && !w->r.reset)
		rule = netfilter_predict(w);
	if (rule.certain) {
		w->r.unsure |= w->e.reversed && !rule.certain->encapsulated;
		if (is_unreached(w, rule.certain))
			rule.fix = FMT(
				w, "%s\n# no reply arrived, so also check the firewall of node %s",
				rule.fix, phrase_peer(w));
		return netfilter_blame(w, rule.certain, rule.fix,
				       FMT(w, "%s. According to the ruleset, %s", seen, rule.text));
	}
	if (rule.text) {
		fix = rule.fix;
		unknown = FMT(w, "%s; %s", rule.text, unknown);
	}
	if (xdp[0])
		unknown = FMT(w, "whether %s drops the replies; %s", xdp, unknown);
	if (hop_lacks_handshake(w))
		fix = phrase_join(w, fix ?: fault_fix_row(cause)->fix, "\n",
				  "# nodes behind different NATs need Backend.Relay");
	hop_add_loss(w, cause, fix, seen);
	return hop_leave_open(w, unknown);
}
