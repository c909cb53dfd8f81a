/* SPDX-License-Identifier: Apache-2.0 */
/* Rules of firewalls: those that the packets have met, and, where they could not be watched, those
 * that would drop them. */
#include <string.h>

#include "diag/core/doctor/chain.h"
#include "diag/core/why/between.h"
#include "model/hostport.h"

/* ---- a rule, and what to do about it ---- */

struct rule {
	const struct fact *fact;
	struct walk *node;
	struct chain_place base, in; /* `in` has the rule */
	char place[WALK_WORD_SIZE];
	unsigned long long number; /* as show() numbers it; 0 = the policy */
	bool back, wrapped;
};

static struct rule rule_of(struct walk *node, const struct fact *f)
{
	const char *group = strchr(f->name, '/') + 1;
	struct rule r = {f, node, chain_of(f), chain_of(f), "node"};
	char in[FACT_VALUE_SIZE];

	if (fact_after(f, "chain", in)[0])
		r.in.plain &= text_copy(r.in.chain, sizeof(r.in.chain), in) && fw_name_is_plain(in);
	r.number = fact_number(f, fact_has(f, "handle") ? "handle" : "rule");
	r.back = text_begins(group, "back/") || text_begins(group, "answer/") ||
		 text_begins(group, "overlay-in/");
	r.wrapped = text_begins(group, "overlay-");
	if (text_begins(f->name, "met/")) {
		r.wrapped = fact_has(f, "wrapped");
		walk_word(f, "place", r.place);
	}
	return r;
}

/* "ip filter FORWARD", for people and for nft. */
static const char *name_of(struct walk *w, const struct chain_place *c)
{
	return WALK_TEXT(w, "%s %s %s", c->family, c->table, c->chain);
}

static const char *show(struct walk *w, const struct rule *r)
{
	const struct chain_place *c = &r->in;
	const char *what = r->number ? "# to see the rule:" : "# to see the rules:";

	if (text_begins(c->family, "legacy"))
		return WALK_TEXT(w, "%s\nip%stables-legacy -t %s --line-numbers -vnL%s%s", what,
				 c->family + strlen("legacy"), walk_shell(w, c->table),
				 c->plain ? " " : "", c->plain ? c->chain : "");
	return WALK_TEXT(w, "%s\nnft -a list %s%s", what, c->plain ? "chain " : "ruleset",
			 c->plain ? name_of(w, c) : "");
}

/* Somebody may need the rule, so it stays. The remedy makes an exception for these packets. */
static const char *let_pass(struct walk *w, const struct rule *r)
{
	const struct chain_place *c = &r->in;
	const bool in = r->back == (r->node == w);
	const char *from = walk_after(w, r->fact, "from"), *to = walk_after(w, r->fact, "to");
	const char *ip = strchr(to, ':') ? "ip6" : "ip", *node = in ? from : to;

	if (!c->plain || !from[0] || !to[0])
		return "";
	if (c->iptables && r->wrapped)
		return WALK_TEXT(w, "%s -t %s -I %s -%c %s -p %s%u -j ACCEPT", c->iptables,
				 c->table, c->chain, in ? 's' : 'd', node,
				 w->port ? "udp --dport " : "", w->port ? w->port : w->protocol);
	if (c->iptables)
		return WALK_TEXT(w, "%s -t %s -I %s -s %s -d %s -j ACCEPT", c->iptables, c->table,
				 c->chain, from, to);
	if (text_begins(c->family, "legacy") || strcmp(c->family, "bridge") == 0)
		return ""; /* ebtables could no longer read its table */
	if (r->wrapped)
		return WALK_TEXT(w, "nft insert rule %s %s %caddr %s %s %u accept", name_of(w, c),
				 ip, in ? 's' : 'd', node, w->port ? "udp dport" : "meta l4proto",
				 w->port ? w->port : w->protocol);
	return WALK_TEXT(w, "nft insert rule %s %s saddr %s %s daddr %s accept", name_of(w, c), ip,
			 from, ip, to);
}

static bool is_of_proxy(const struct rule *r)
{
	return text_begins(r->in.chain, "KUBE-") || strcmp(r->in.table, "kube-proxy") == 0;
}

static bool is_of_policy(const struct rule *r)
{
	return text_begins(r->in.chain, "KUBE-POD-FW-") || text_begins(r->in.chain, "cali-tw-") ||
	       text_begins(r->in.chain, "cali-fw-") || strstr(r->in.table, "network-policies");
}

/* kube-proxy writes its chains anew, and means what they do. Its rules by their chain or comment:
 * pkg/proxy/iptables and pkg/proxy/nftables. */
static const struct meaning {
	const char *words, *text, *remedy;
} meanings[] = {
	{"has\\x20no\\x20local\\x20endpoints",
	 "The Service's traffic policy is Local, and kube-proxy knows of no endpoint on that node",
	 "# ask a node that runs one of its pods,\n"
	 "# or set externalTrafficPolicy and internalTrafficPolicy to Cluster.\n"
	 "# If one does run there, kube-proxy has another name for the Node: --hostname-override"},
	{" chain KUBE-PROXY-FIREWALL \n chain firewall-",
	 "The Service's loadBalancerSourceRanges do not have the sender's address",
	 "# add the sender's network to loadBalancerSourceRanges, or ask the cluster IP"},
	{" chain KUBE-FORWARD ",
	 "kube-proxy drops what conntrack finds invalid, such as an answer that matches no "
	 "request",
	 "# let the answers return through this node, for example by masquerading"},
	{" chain KUBE-FIREWALL ",
	 "It is kubelet's rule against packets for 127.0.0.0/8, and those with its drop mark",
	 "# look for a rule that translates to 127.0.0.1, or sets the mark 0x8000"},
	{" chain cluster-ips-check ", "No Service has this address with this port",
	 "kubectl get services -A"},
};

static const struct meaning *meaning_of(const struct rule *r)
{
	for (const struct meaning *m = meanings; m < meanings + ARRAY_SIZE(meanings); m++) {
		for (const char *at = m->words; *at; at += *at == '\n') {
			const size_t n = strcspn(at, "\n");

			if (text_begins(r->fact->value, "drops") &&
			    strstr(r->fact->value, FACT_NAME("%.*s", (int)n, at)))
				return m;
			at += n;
		}
	}
	return NULL;
}

static const char *remedy_of(struct walk *w, const struct rule *r)
{
	const char *pass = let_pass(w, r), *remedy = show(w, r);

	if (is_of_policy(r))
		return WALK_TEXT(
			w,
			"# %s makes this chain of NetworkPolicies:\nkubectl get networkpolicies -A",
			text_begins(r->in.chain, "KUBE-")   ? "kube-router, which k3s has built in,"
			: text_begins(r->in.chain, "cali-") ? "Calico"
							    : "kube-network-policies");
	if (meaning_of(r))
		return meaning_of(r)->remedy;
	if (pass[0] && !is_of_proxy(r))
		remedy = WALK_TEXT(w,
				   "%s\n# unless it is meant for these packets, let them pass:\n%s",
				   remedy, pass);
	return walk_there(w, r->node, r->place, remedy);
}

/* "rule 12 in chain ip filter FORWARD (set,REJECT) on node 192.168.0.2" */
static const char *subject_of(struct walk *w, const struct rule *r)
{
	char uses[FACT_VALUE_SIZE] = "", word[FACT_VALUE_SIZE], whole[FACT_VALUE_SIZE];
	const bool here = r->node == w && strcmp(r->place, "node") == 0;
	struct text t = TEXT(uses);

	if (text_begins(r->fact->name, "met/")) {
		text_add(&t, "%s", fact_after(r->fact, "uses", word));
		fact_unescape(word, strlen(fact_after(r->fact, "comment", word)), whole);
		if (whole[0])
			text_add(&t, "%s%.100s", t.len ? ", " : "", TEXT_VALUE(whole));
	}
	return WALK_TEXT(w, "%schain %s%s%s%s%s%s",
			 r->number ? WALK_TEXT(w, "rule %llu in ", r->number) : "",
			 name_of(w, &r->in), t.len ? " (" : "", uses, t.len ? ")" : "",
			 here ? "" : " ", here ? "" : walk_where(w, r->node, r->place));
}

static const char *drops(struct walk *w, const struct rule *r, const char *packets)
{
	const char *text = fact_rest(r->fact, "text");

	return WALK_TEXT(w, "%s drops %s%s%s", subject_of(w, r), packets,
			 !r->number ? ": no rule accepts them"
			 : text[0]  ? ": "
				    : "",
			 text);
}

/* ---- rules that the packets have met ---- */

/* A counter of iptables-legacy proves something only in the hook where the packet got lost. */
static bool counts(const struct walk *w, const struct rule *r, bool lost)
{
	const struct sighting *s = &w->last;

	if (fact_number(r->fact, "probe") || text_begins(r->fact->name, "met/reaction/") ||
	    text_begins(r->fact->name, "met/neighbour/"))
		return false;
	if (!fact_has(r->fact, "counted"))
		return r->wrapped || walk_is_followed(w, r->fact);
	return fact_number(r->fact, "counted") >= MAX(w->n_lost, 1u) &&
	       (!lost ||
		(s->node == r->node && strcmp(s->place, r->place) == 0 && s->back == r->back &&
		 ((r->wrapped && (w->n_lost < w->n_sent || w->later)) ||
		  (s->wrapped == r->wrapped && fact_says(r->fact, "hook", s->point)))));
}

/* "translates" is about the source in these hooks, and about the destination in the others. */
static bool does(const struct rule *r, const char *verb)
{
	const bool source =
		fact_says(r->fact, "hook", "postrouting") || fact_says(r->fact, "hook", "input");

	if (text_begins(r->fact->value, "spares"))
		return !r->wrapped && strcmp(verb, source ? "unmasks" : "spares") == 0;
	if (text_begins(r->fact->value, "translates"))
		return strcmp(verb, source ? "masks" : r->wrapped ? "steals" : "translates") == 0;
	return text_begins(r->fact->value, verb);
}

/* The first rule that has done this to the packet that is followed, or to its answer. */
static bool find(struct walk *w, const char *verb, struct fact *f, struct rule *ret)
{
	for (struct walk *node = w; node; node = node->far) {
		for (const char *at = node->facts; facts_next(&at, "met/", f);) {
			*ret = rule_of(node, f);
			if (does(ret, verb) && !(ret->back && w->reset) &&
			    counts(w, ret, strcmp(verb, "drops") == 0))
				return true;
		}
	}
	return false;
}

struct why_rule walk_rule(struct walk *w, const char *verb)
{
	const bool spares = strcmp(verb, "spares") == 0 || strcmp(verb, "unmasks") == 0;
	const char *advice = spares			  ? "put kube-proxy's chain before"
			     : strcmp(verb, "masks") == 0 ? "leave the pods' network out of"
							  : NULL;
	struct fact f;
	struct rule r;

	if (!find(w, verb, &f, &r) || (spares && strcmp(r.place, "node") != 0) ||
	    (r.wrapped && strcmp(verb, "untracks") == 0))
		return (struct why_rule){NULL, ""};
	return (struct why_rule){
		subject_of(w, &r),
		advice ? walk_there(w, r.node, r.place,
				    WALK_TEXT(w, "# %s that rule\n%s", advice, show(w, &r)))
		       : remedy_of(w, &r),
		.foreign = !is_of_proxy(&r),
		.by_cni = text_begins(r.in.chain, "CNI-") ||
			  strcmp(r.in.table, "cni_plugins_masquerade") == 0,
		.legacy = text_begins(r.in.family, "legacy"),
		.far = r.node != w,
		.for_api = strstr(f.value, "default/kubernetes"),
	};
}

struct why_rule walk_masker(struct walk *w)
{
	const struct why_rule r = walk_rule(w, "masks");

	return r.name ? r : (struct why_rule){"NAT", "", true};
}

/* Loden's own tables say why they drop. */
static bool blame_own(struct walk *w, const struct rule *r, const char *packets)
{
	const char *where = walk_where(w, r->node, r->place);
	const char *from = walk_after(w, r->fact, "from");

	if (text_ends(r->in.table, "_seal") && r->back && r->node == w &&
	    w->to_place == PLACE_PEER_POD && w->from_place == PLACE_POD)
		return walk_end(
			w, "seal",
			WALK_TEXT(w,
				  "# on node %s, see which link takes them. If it is left from "
				  "another backend, as flannel.1, delete it:\nip route get %s",
				  w->node, w->from),
			"Loden drops %s %s, because they come in clear: node %s does not send "
			"them through the encrypted overlay",
			packets, where, w->node);
	if (text_ends(r->in.table, "_seal"))
		return walk_end(w, "seal", walk_masquerade(w),
				"Loden drops %s %s, because they would travel in clear: with "
				"encryption, addresses of pods and of other nodes reach each other "
				"only through masquerade",
				packets, where);
	if (text_ends(r->in.table, "_policy") && strcmp(r->in.chain, "other_address") == 0)
		return walk_end(
			w, "policy", "# if the pod routes for others, exempt it: docs/policies.md",
			"Loden drops %s %s: while NetworkPolicies exist, a pod must use its "
			"own address",
			packets, where);
	w->ret->by_policy = text_ends(r->in.table, "_policy");
	if (w->ret->by_policy && !r->back)
		w->ret->judged =
			(struct why_packet){fact_ip(r->fact, "from"), fact_ip(r->fact, "to"),
					    (uint16_t)fact_number(r->fact, "port")};
	if (w->ret->by_policy)
		return walk_end(
			w, "policy", "", "NetworkPolicies drop %s%s %s, as %s%s", packets,
			!r->back && w->ret->judged.port != walk_port(w)
				? WALK_TEXT(w, " (after NAT, port %u)", w->ret->judged.port)
				: "",
			where,
			strcmp(r->in.chain, "in_denied") == 0	 ? "ingress"
			: strcmp(r->in.chain, "out_denied") == 0 ? "egress"
								 : "those of an ended connection",
			!r->back && walk_is_dns_cache(w)
				? ". They are for NodeLocal DNSCache on this node, which is no "
				  "pod. So a rule for the DNS pods does not allow them"
				: "");
	return walk_end(
		w, "guard",
		WALK_TEXT(w,
			  "# if the sender's node is behind NAT, publish that address: annotate "
			  "its Node with\n# flannel.alpha.coreos.com/public-ip-overwrite=%s. If it "
			  "has it on a link: --iface=%s",
			  from, from),
		"Loden's guard %s drops %s: they come from %s, which no node publishes", where,
		packets, from);
}

/* Some machine beyond this node has translated the packets, and their answers have not passed
 * it. */
static const char *other_source(struct walk *w, const struct rule *r)
{
	const char *from = walk_after(w, r->fact, "from");

	if (!r->back || r->wrapped || r->node != w || !from[0] || strcmp(from, w->to) == 0 ||
	    (w->diverted.node == w))
		return "";
	return WALK_TEXT(
		w,
		". They come straight from %s: NAT beyond this node has sent the packets there, "
		"and the way back does not pass it",
		from);
}

static const char *passed_sets(struct walk *w, const struct rule *r)
{
	char chain[FACT_VALUE_SIZE], sets[FACT_VALUE_SIZE];

	if (!*fact_after(r->fact, "passed", chain))
		return "";
	return WALK_TEXT(w,
			 ". Before that, no rule of the chain %s has matched them. It allows by "
			 "kube-router's ipsets %s",
			 chain, fact_after(r->fact, "sets", sets));
}

static bool blame_rule(struct walk *w, const struct rule *r)
{
	const char *packets = walk_packets(w, r->back, r->wrapped);

	if (text_begins(r->in.table, "loden") &&
	    (text_ends(r->in.table, "_seal") || text_ends(r->in.table, "_policy") ||
	     (text_ends(r->in.table, "_peers") && r->wrapped)))
		return blame_own(w, r, packets);
	walk_end(w, "firewall", remedy_of(w, r), "%s%s%s%s%s", drops(w, r, packets),
		 passed_sets(w, r), meaning_of(r) ? ". " : "",
		 meaning_of(r) ? meaning_of(r)->text : "", other_source(w, r));
	/* Doctor knows UFW, firewalld, and the files that bring a policy back. */
	if (r->node == w && strcmp(r->place, "node") == 0 && !w->later &&
	    (!fact_has(r->fact, "selective") || text_begins(r->in.chain, "ufw")) &&
	    (r->wrapped || !walk_port(w) || fact_says(r->fact, "hook", "forward")))
		walk_ask_doctor(
			w, WALK_TEXT(w, "/%s/%s/%s", r->base.family, r->base.table, r->base.chain));
	return false;
}

/* No NAT should be between pods, or within a node. But the rule has judged another source. */
static bool blame_masked(struct walk *w, const struct rule *r)
{
	const struct why_rule masker = walk_masker(w);
	const bool masked =
		(w->from_place == PLACE_POD ? w->diverted.node || w->to_place == PLACE_POD ||
						      w->to_place == PLACE_PEER_POD
					    : w->to_place == PLACE_NODE && !w->diverted.node) &&
		!r->back && w->source[0] && fact_says(r->fact, "from", w->source);

	if (masked)
		w->nat = WALK_TEXT(w, "%s gives the packets the source %s, in place of their own",
				   masker.name, w->source);
	blame_rule(w, r);
	if (masked && text_ends(r->in.table, "_policy")) {
		w->ret->hops[w->ret->n - 1].remedy =
			masker.foreign ? masker.remedy
			: walk_frontend(w)
				? "# kube-proxy masquerades packets to such an address: ask the "
				  "cluster IP"
				: "# turn kube-proxy's masqueradeAll off, and give it the right "
				  "clusterCIDR";
		w->ret->masked = WALK_TEXT(w, "%s. Then: ", w->nat);
		ip_parse(w->from, &w->ret->judged.from);
	}
	return false;
}

/* kube-proxy puts the addresses of all Services on kube-ipvs0. */
static bool node_listens(struct walk *w, struct walk *node)
{
	static const char list[] = "listens/node/";
	struct fact f;

	if (!walk_fact(node, FACT_NAME("local/%s", w->to), &f) || !text_begins(f.value, "yes") ||
	    fact_says(&f, "dev", "kube-ipvs0"))
		return false;
	for (const char *at = node->facts; facts_next(&at, list, &f);) {
		if (text_number(f.name + strlen(list)) == walk_port(w) &&
		    (strcmp(f.value, w->to) == 0 || strcmp(f.value, "::") == 0 ||
		     (strcmp(f.value, "0.0.0.0") == 0 && !strchr(w->to, ':'))))
			return true;
	}
	return false;
}

/* It is the work of Services and host ports. But what is sent to a pod should get there. */
static bool follow_nat(struct walk *w)
{
	const struct sighting *s = &w->diverted;
	const bool to_pod = (w->to_place == PLACE_POD || w->to_place == PLACE_PEER_POD) &&
			    !walk_is(w, "way/service", "yes");
	const unsigned port = (unsigned)fact_number(&s->fact, "port");
	const char *who, *text;
	struct fact f;
	struct rule r;

	if (!s->node || (strcmp(s->place, "target") == 0 && !walk_has_loss(w)))
		return true;
	w->ret->nat_rule = walk_rule(w, "translates");
	who = !find(w, "translates", &f, &r)	     ? "NAT"
	      : hostport_is_table(FW_IP, r.in.table) ? "a host port"
	      : w->ret->nat_rule.by_cni
		      ? WALK_TEXT(w, "a pod's hostPort, %s,", w->ret->nat_rule.name)
		      : w->ret->nat_rule.name;
	w->passed_by = walk_is_on(s, "node") && node_listens(w, s->node);
	text = WALK_TEXT(
		w, "%s sends the packets to %s%s%s", who, walk_nat_address(w),
		port ? WALK_TEXT(w, " port %u", port) : "",
		w->passed_by ? WALK_TEXT(w, ", and not to the program that listens on port %u %s",
					 walk_port(w), walk_where(w, s->node, "node"))
			     : "");
	if (!to_pod) {
		w->nat = w->ret->nat_rule.name && !w->ret->nat_rule.foreign &&
					 walk_is(w, "way/service", "yes")
				 ? WALK_TEXT(w, "kube-proxy sends the packets to %s port %u",
					     walk_nat_address(w), port)
				 : text;
		return walk_add(w, HOP_OK, "NAT", "", "%s", text);
	}
	if (walk_has_loss(w) && !w->later)
		return walk_end(w, "NAT", w->ret->nat_rule.remedy, "%s", text);
	return walk_doubt(w, "NAT", w->ret->nat_rule.remedy,
			  "%s. Not known: whether they get to %s from there", text, w->to);
}

/* Other nodes know this one by the address that it publishes. */
static void note_source(struct walk *w)
{
	const char *source = w->source[0] ? w->source : w->from, *own = w->own;

	if (!walk_has_loss(w) || w->reset || !walk_has_left(w) || !own[0] ||
	    !strchr(own, ':') != !strchr(source, ':') || strcmp(source, own) == 0 ||
	    walk_is_of_cluster(w, source) || (!w->source[0] && w->from_place != PLACE_NODE) ||
	    (w->diverted.node ? w->diverted.node != w : w->to_place != PLACE_PEER))
		return;
	w->nat = WALK_TEXT(
		w, "%s%s%s %s, and not this node's address %s", w->nat ? w->nat : "",
		w->nat ? ", and " : "",
		w->source[0] ? WALK_TEXT(w, "%s gives the packets the source", walk_masker(w).name)
			     : "no rule masquerades them, so they have the route's source",
		source, own);
	w->first_remedy =
		w->source[0] ? "# masquerading takes the first address of the link:\nip address"
			     : "# give kube-proxy the clusterCIDR, or the route another src";
}

bool walk_rules(struct walk *w)
{
	struct fact f;
	struct rule r;

	if (walk_has_loss(w) && find(w, "drops", &f, &r))
		return blame_masked(w, &r);
	if (!follow_nat(w))
		return false;
	if (walk_has_loss(w) && find(w, "steals", &f, &r))
		return walk_end(w, "NAT", remedy_of(w, &r), "%s sends %s to another address",
				subject_of(w, &r), walk_packets(w, r.back, true));
	if (w->to_place == PLACE_PEER_POD && w->source[0] && !walk_is_of_cluster(w, w->source))
		w->nat = WALK_TEXT(w, "%s gives the packets the source %s", walk_masker(w).name,
				   w->source);
	note_source(w);
	if (!walk_has_loss(w) || !w->last.point || strchr(w->last.point, '-') ||
	    !(find(w, "queues", &f, &r) || find(w, "takes", &f, &r)) ||
	    !fact_says(&f, "hook", w->last.point))
		return true;
	return walk_end(w, "firewall", remedy_of(w, &r),
			"%s hands %s to a program, and they do not come back", subject_of(w, &r),
			walk_packets(w, r.back, r.wrapped));
}

bool walk_reaction_dropped(struct walk *w)
{
	struct fact f;
	struct rule r;

	if (!facts_next(&(const char *){w->facts}, "met/reaction/", &f))
		return false;
	r = rule_of(w, &f);
	walk_end(w, "firewall", remedy_of(w, &r), "%s",
		 drops(w, &r, WALK_TEXT(w, "the packets of the pod %s", w->from)));
	return true;
}

/* Packets wait behind the firewall for their next hop. A pod does not even send its own. */
bool walk_discovery(struct walk *w)
{

	struct fact f;

	if (walk_has_loss(w)
		    ? w->reset || w->later ||
			      !(walk_is_at(&w->last, "postrouting-end") || walk_is_handed_over(w))
		    : walk_takes_path(w) &&
			      (!walk_is(w, "probe/from", "link") || walk_pod_reacts(w)))
		return true;
	for (struct walk *node = w; node; node = node->far) {
		struct rule r;

		if ((walk_has_loss(w) ? w->last.node : w) != node ||
		    !facts_next(&(const char *){node->facts}, "met/neighbour/", &f))
			continue;
		r = rule_of(node, &f);

		return walk_end(
			w, "neighbour",
			walk_there(w, node, r.place,
				   WALK_TEXT(w, "# let the types 135 and 136 of ICMPv6 pass\n%s",
					     show(w, &r))),
			"%s",
			drops(w, &r,
			      WALK_TEXT(w, "the packets of neighbour discovery from %s to %s",
					walk_after(w, &f, "from"), walk_after(w, &f, "to"))));
	}
	return true;
}

bool walk_large_dropped(struct walk *w, unsigned size_bytes)
{
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "met/", &f);) {
		const struct rule r = rule_of(w, &f);

		if (!text_begins(f.value, "drops") || fact_number(&f, "probe") != WALK_PROBE_FULL)
			continue;
		walk_end(w, "size", show(w, &r), "%s",
			 drops(w, &r, WALK_TEXT(w, "pings of %u bytes", size_bytes)));
		return true;
	}
	return false;
}

/* ---- rules that were only read ---- */

static const char *predict(struct walk *w, struct walk *node, bool *ret_sure,
			   const char **ret_remedy)
{
	const char *text = NULL;
	char cause[FACT_VALUE_SIZE];
	struct fact f;

	for (const char *at = node->facts; !*ret_sure && facts_next(&at, "firewall/", &f);) {
		struct rule r = rule_of(node, &f);
		const char *packets;

		r.back ^= node != w;
		packets = text_begins(f.name, "firewall/inbound/")
				  ? WALK_TEXT(w, "new connections from %s to %s", w->to, w->from)
			  : text_begins(f.name, "firewall/tunnel/")
				  ? "its outer packets"
				  : walk_packets(w, r.back, r.wrapped);

		if (text_begins(f.value, "drops")) {
			*ret_sure = true;
			*ret_remedy = remedy_of(w, &r);
			text = drops(w, &r, packets);
		} else if (!text && text_begins(f.value, "? ") && r.number) {
			*ret_remedy = show(w, &r);
			text = WALK_TEXT(w, "whether %s %ss %s (it uses %s)", subject_of(w, &r),
					 fact_says(&f, "may", "divert") ? "divert" : "drop",
					 packets, fact_after(&f, "of", cause));
		}
	}
	return text;
}

const char *walk_predict(struct walk *w, bool *ret_sure, const char **ret_remedy)
{
	const char *here = predict(w, w, ret_sure, ret_remedy);
	const char *there = w->far ? predict(w, w->far, ret_sure, ret_remedy) : NULL;

	return there ? there : here;
}

/* Rules that were read only explain what was seen. */
bool walk_blame(struct walk *w, const char *what, const char *remedy, const char *seen,
		const char *open)
{
	const char *xdp = walk_has_left(w) ? between_before_links(w, w) : "", *rule;
	bool sure = false;

	rule = walk_has_loss(w) && !w->reset ? walk_predict(w, &sure, &remedy) : NULL;
	if (sure)
		return walk_end(w, what, remedy, "%s: by the rules, %s", seen, rule);
	if (walk_no_handshake(w)[0])
		remedy = WALK_TEXT(w, "%s%s# nodes behind different NATs need Backend.Relay",
				   remedy, remedy[0] ? "\n" : "");
	walk_end(w, what, remedy, "%s", seen);
	return walk_leave_open(
		w, WALK_TEXT(w, "%s%s%s%s",
			     xdp[0] ? WALK_TEXT(w, "whether %s drops the answers; ", xdp) : "",
			     rule ? rule : "", rule ? "; " : "", open));
}

/* The sender is on another node, so this was the way back. */
bool walk_inbound(struct walk *w)
{
	const char *remedy = "", *text;
	bool sure = false;
	struct fact path;

	if (!walk_fact(w, "way/turned", &path) || !walk_arrived(w))
		return true;
	if (walk_has(w, "probe/own", "reset"))
		return walk_blame(w, "port", WALK_LISTEN,
				  WALK_TEXT(w,
					    "%s refuses connections to port %u from its own node",
					    w->from, (unsigned)fact_number(&path, "port")),
				  WALK_WHO_REFUSES);
	text = walk_predict(w, &sure, &remedy);
	if (!text)
		return true;
	walk_add(w, HOP_UNKNOWN, "firewall", remedy, sure ? "by the rules, %s" : "Not known: %s",
		 text);
	w->ret->one_way = sure ? w->ret->hops[w->ret->n - 1].text : NULL;
	return true;
}
