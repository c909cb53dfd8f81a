/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/netfilter.h"

#include <inttypes.h>
#include <string.h>

#include "diag/core/why/obstacle.h"

/* ---- whose rule it is ---- */

static bool is_legacy(const struct rule_hit *r)
{
	return text_begins(r->in.family, "legacy");
}

static bool is_kube_proxy(const struct rule_hit *r)
{
	return text_begins(r->in.chain, "KUBE-") || SAME(r->in.table, "kube-proxy");
}

/* NULL = the rule does not implement a NetworkPolicy. */
static const char *policy_engine(const struct rule_hit *r)
{
	if (text_begins(r->in.chain, "KUBE-POD-FW-"))
		return "kube-router, which k3s has built in,";
	if (text_begins(r->in.chain, "cali-tw-") || text_begins(r->in.chain, "cali-fw-"))
		return "Calico";
	return text_ends(r->in.table, "network-policies") ? "kube-network-policies" : NULL;
}

/* kube-proxy drops on purpose, and rewrites its chains. */
static const struct purpose {
	const char *chain, *text, *fix;
} purposes[] = {
	{"",
	 "The Service's traffic policy is Local, and kube-proxy knows of no endpoint on that node",
	 "# ask a node that runs one of its pods,\n"
	 "# or set externalTrafficPolicy and internalTrafficPolicy to Cluster.\n"
	 "# If one does run there, kube-proxy has another name for the Node: --hostname-override"},
	{"KUBE-PROXY-FIREWALL",
	 "The Service's loadBalancerSourceRanges do not have the sender's address",
	 "# add the sender's network to loadBalancerSourceRanges, or ask the cluster IP"},
	{"KUBE-FORWARD",
	 "kube-proxy drops what conntrack finds invalid, such as an answer that matches no request",
	 "# let the answers return through this node, for example by masquerading"},
	{"KUBE-FIREWALL",
	 "It is kubelet's rule against packets for 127.0.0.0/8, and those with its drop mark",
	 "# look for a rule that translates to 127.0.0.1, or sets the mark 0x8000"},
	{"cluster-ips-check", "No Service has this address with this port",
	 "kubectl get services -A"},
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

/* ---- naming it ---- */

static bool is_policy(const struct rule_hit *r)
{
	return !r->handle && !r->line;
}

static const char *nft_chain(struct walk *w, const struct chain_place *c)
{
	return FMT(w, "%s %s %s", c->family, c->table, c->chain);
}

const char *netfilter_name(struct walk *w, const struct rule_hit *r)
{
	const char *name = FMT(w, "chain %s", nft_chain(w, &r->in)), *details = r->uses;
	char comment[FACT_VALUE_SIZE];

	if (!is_policy(r))
		name = FMT(w, "rule %" PRIu64 " in %s", r->handle ? r->handle : r->line, name);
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

	if (is_legacy(r))
		return FMT(w, "%s\nip%stables-legacy -t %s --line-numbers -vnL%s", what,
			   c->family + strlen("legacy"), phrase_shell(w, c->table),
			   c->plain ? FMT(w, " %s", c->chain) : "");
	return FMT(w, "%s\nnft -a list %s", what,
		   c->plain ? FMT(w, "chain %s", nft_chain(w, c)) : "ruleset");
}

/* ---- fixes ---- */

/* The rule may be needed, so the fix adds an exception before it. */
static const char *allow(struct walk *w, const struct rule_hit *r)
{
	const struct chain_place *c = &r->in;
	const bool in = r->reply == (r->node == w);
	const char *from = ADDR(w, r->from), *to = ADDR(w, r->to);
	const char *ip = ip_is_v4(&r->to) ? "ip" : "ip6", *node = in ? from : to;
	const unsigned number = w->q.overlay_port ? w->q.overlay_port : w->q.overlay_protocol;

	if (!c->plain || !ip_is_set(&r->from) || !ip_is_set(&r->to))
		return "";
	if (c->iptables && r->encapsulated)
		return FMT(w, "%s -t %s -I %s -%c %s -p %s%u -j ACCEPT", c->iptables, c->table,
			   c->chain, in ? 's' : 'd', node, w->q.overlay_port ? "udp --dport " : "",
			   number);
	if (c->iptables)
		return FMT(w, "%s -t %s -I %s -s %s -d %s -j ACCEPT", c->iptables, c->table,
			   c->chain, from, to);
	if (is_legacy(r) || SAME(c->family, "bridge"))
		return ""; /* ebtables could no longer read its table */
	if (r->encapsulated)
		return FMT(w, "nft insert rule %s %s %caddr %s %s %u accept", nft_chain(w, c), ip,
			   in ? 's' : 'd', node, w->q.overlay_port ? "udp dport" : "meta l4proto",
			   number);
	return FMT(w, "nft insert rule %s %s saddr %s %s daddr %s accept", nft_chain(w, c), ip,
		   from, ip, to);
}

const char *netfilter_fix(struct walk *w, const struct rule_hit *r)
{
	const char *exception = allow(w, r), *fix = netfilter_show(w, r);

	if (policy_engine(r))
		return FMT(w,
			   "# %s makes this chain of NetworkPolicies:\n"
			   "kubectl get networkpolicies -A",
			   policy_engine(r));
	if (purpose_of(r))
		return purpose_of(r)->fix;
	if (exception[0] && !is_kube_proxy(r))
		fix = FMT(w, "%s\n# unless it is meant for these packets, let them pass:\n%s", fix,
			  exception);
	return phrase_run_at(w, r->node, r->netns, fix);
}

/* ---- rules that matched ---- */

struct rule_hit *netfilter_on(struct walk *node, const struct rule_hit *r)
{
	struct rule_hit *copy = arena_new(node->a, struct rule_hit);

	*copy = *r;
	copy->node = node;
	return copy;
}

/* Other traffic raises counters, too. So one proves a drop only where the packet disappeared. */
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
						  : "leave the pods' network out of",
					netfilter_show(w, r)));
	else
		fix = netfilter_fix(w, r);
	return (struct why_rule){
		netfilter_name(w, r),
		fix,
		.foreign = !is_kube_proxy(r),
		.by_cni = text_begins(r->in.chain, "CNI-") ||
			  SAME(r->in.table, "cni_plugins_masquerade"),
		.legacy = is_legacy(r),
		.far = r->node != w,
		.for_api = r->for_api_server,
	};
}

/* ---- rules that were only read ---- */

static const char *predicted_packets(struct walk *w, const struct rule_hit *r)
{
	if (r->traffic == TRAFFIC_INBOUND)
		return FMT(w, "new connections from %s to %s", w->to, w->from);
	if (r->traffic == TRAFFIC_TUNNEL)
		return "its outer packets";
	return phrase_packets(w, r->reply, r->encapsulated);
}

struct netfilter_prediction netfilter_predict(struct walk *w)
{
	struct netfilter_prediction p = {0};

	for (struct walk *node = w; node; node = node->far) {
		FOR_EACH(read, node->e.predicted) {
			struct rule_hit *r = netfilter_on(node, read);

			/* NetworkPolicies are evaluated from their objects (outcome.h). */
			if (text_begins(r->in.table, "loden") && text_ends(r->in.table, "_policy"))
				continue;
			r->reply ^= node != w;
			if (r->action == RULE_DROP)
				return (struct netfilter_prediction){
					netfilter_drops(w, r, predicted_packets(w, r)),
					netfilter_fix(w, r), true};
			if (p.text || r->action != RULE_UNCERTAIN || is_policy(r))
				continue;
			p.fix = netfilter_show(w, r);
			p.text = FMT(w, "whether %s %ss %s (it uses %s)", netfilter_name(w, r),
				     r->may_divert ? "divert" : "drop", predicted_packets(w, r),
				     r->unread_match);
		}
	}
	return p;
}

enum hop_flow hop_open(struct walk *w, enum why_cause cause, const char *fix, const char *seen,
		       const char *unknown)
{
	const char *xdp = w->r.left ? obstacle_xdp(w, w) : "";
	struct netfilter_prediction rule = {0};

	if (w->r.lossy && !w->r.reset)
		rule = netfilter_predict(w);
	if (rule.certain)
		return hop_loss(w, cause, rule.fix, "%s: by the rules, %s", seen, rule.text);
	if (rule.text) {
		fix = rule.fix;
		unknown = FMT(w, "%s; %s", rule.text, unknown);
	}
	if (xdp[0])
		unknown = FMT(w, "whether %s drops the answers; %s", xdp, unknown);
	if (hop_lacks_handshake(w))
		fix = phrase_join(w, fix, "\n", "# nodes behind different NATs need Backend.Relay");
	hop_add_loss(w, cause, fix, seen);
	return hop_leave_open(w, unknown);
}
