/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/netpol/mistakes.h"

#include <netinet/in.h>
#include <string.h>

#include "diag/core/netpol/port_mistakes.h"

#define PODS	   NETPOL_BIT(NETPOL_POD)
#define DNS_PORT   53
#define HTTPS_PORT 443

static const struct netpol_item *first_match(const struct inspection *p, const struct store *pods,
					     const struct netpol_peer *peer)
{
	const struct netpol_item *pod;

	for (size_t at = 0;
	     (pod = store_next(pods, PODS, &at)) && !inspection_matches(p, peer, pod);)
		;
	return pod;
}

/* ---- peers ---- */

/* Returns the name of an existing namespace that is a value in the selector, or NULL. */
static const char *named_in(const struct store *s, const char *selector, struct arena *a)
{
	for (const char *at = selector; (at = strstr(at, " In ")); at++) {
		const char *name = arena_printf(a, "%.*s", (int)strcspn(at + 4, ",\n"), at + 4);

		if (store_namespace(s, name))
			return name;
	}
	return NULL;
}

/* Returns a denied packet that the rule would allow if `peer` selected the namespace of the
 * packet's remote pod. If the peer's podSelector is empty, only pods in the namespace `named`
 * count. `named` may be NULL. */
static const struct policy_evidence *
drop_from_elsewhere(const struct inspection *p, const struct netpol_peer *peer, const char *named)
{
	for (const struct policy_evidence *e = NULL; (e = inspection_next_drop(p, p->d, e));) {
		const struct netpol_item *pod = e->verdict.pod[!p->d];

		if (!pod || !inspection_has_port_of(p, e) ||
		    !netpol_selects(peer->pods, pod->profile->labels))
			continue;
		if (peer->pods[0] || (named && strcmp(pod->profile->namespace, named) == 0))
			return e;
	}
	return NULL;
}

/* Returns whether each term of the selector matches, or nearly matches. A term nearly matches if
 * its value is a part of any label's value, as "proxy" is of "shop-proxy". */
static bool nearly_selects(const char *selector, const char *labels, struct arena *a)
{
	for (struct netpol_term term; netpol_next_term(&selector, labels, &term);) {
		const int n = term.values && !term.excludes ? (int)strcspn(term.values, ",\n") : 0;
		const char *value = arena_printf(a, "%.*s", n, n ? term.values : "");
		bool is_near = term.holds;

		for (const char *at = labels; n && !is_near && (at = strstr(at, value)); at++) {
			const char *rest = at + n;

			is_near = at > labels && strchr(" -", at[-1]) && strchr("-\n", *rest) &&
				  rest[strcspn(rest, " \n")] == '\n';
		}
		if (!is_near)
			return false;
	}
	return true;
}

/* Returns a denied packet that the rule would allow if the labels of the packet's remote pod were
 * slightly different. */
static const struct policy_evidence *drop_of_similar(const struct inspection *p,
						     const struct netpol_peer *peer)
{
	const struct netpol_peer namespaces = {.namespaces = peer->namespaces, .pods = ""};

	for (const struct policy_evidence *e = NULL; (e = inspection_next_drop(p, p->d, e));) {
		const struct netpol_item *pod = e->verdict.pod[!p->d];

		if (pod && inspection_has_port_of(p, e) &&
		    inspection_matches(p, &namespaces, pod) &&
		    nearly_selects(peer->pods, pod->profile->labels, p->a))
			return e;
	}
	return NULL;
}

/* Returns a fix if a client that is not a pod was denied on one of the rule's ports. Otherwise
 * returns NULL. */
static const char *fix_for_nodes(const struct inspection *p)
{
	char ip[IP_STRLEN];

	if (p->d != NETPOL_IN || !p->rule->n_ports)
		return NULL;
	for (const struct policy_evidence *e = NULL; (e = inspection_next_drop(p, p->d, e));) {
		if (!e->verdict.pod[NETPOL_OUT] && inspection_has_port_of(p, e))
			return arena_printf(p->a,
					    "This port was denied to %s, which is no pod. If that "
					    "client is meant, such as the API server that calls a "
					    "webhook, allow it with an ipBlock",
					    ip_format(&e->flow.from, ip));
	}
	return NULL;
}

/* Returns words such as "peer 2 of ingress rule 1 (pods app=web)". */
static const char *name_peer(const struct inspection *p, const struct netpol_peer *peer)
{
	return arena_printf(p->a, "peer %td of %s (%s)", peer - p->rule->peers + 1, p->name,
			    policy_evidence_selectors(peer, p->a));
}

static bool check_namespaces(struct inspection *p, const struct netpol_peer *peer)
{
	const struct store *s = p->m->review->store;
	const struct netpol_item *item;
	const char *name, *fix = "Compare its labels with: kubectl get namespaces --show-labels";

	if (!peer->namespaces || !peer->namespaces[0])
		return true;
	for (size_t at = 0; (item = store_next(s, NETPOL_BIT(NETPOL_NAMESPACE), &at));) {
		if (netpol_selects(peer->namespaces, item->profile->labels))
			return true;
	}
	name = named_in(s, peer->namespaces, p->a);
	if (name)
		fix = arena_printf(
			p->a,
			"If namespace %s is meant, use the label kubernetes.io/metadata.name: %s",
			name, name);
	else
		fix = fix_for_nodes(p) ?: fix;
	inspection_note(p,
			inspection_shown_by(p, drop_from_elsewhere(p, peer, name),
					    name ? WEIGHT_LIKELY : WEIGHT_HINT),
			FAULT_POLICY_PEER_UNMATCHED,
			arena_printf(p->a, "%s matches no namespace", name_peer(p, peer)),
			"that peer allows nothing, until such a namespace exists", fix);
	return false;
}

static bool report_similar(struct inspection *p, const struct netpol_peer *peer)
{
	const struct policy_evidence *drop = drop_of_similar(p, peer);
	const struct netpol_item *pod = drop ? drop->verdict.pod[!p->d] : NULL;

	if (pod)
		inspection_note(
			p, inspection_shown_by(p, drop, WEIGHT_HINT), FAULT_POLICY_PEER_UNMATCHED,
			arena_printf(p->a, "%s matches no pod", name_peer(p, peer)), NULL,
			arena_printf(p->a,
				     "Pod %s/%s has similar labels. If it is meant, use its labels",
				     pod->profile->namespace, NETPOL_NAME(pod)));
	return pod;
}

/* Reports a policy peer that matches no pod. A packet from another namespace counts as evidence
 * only if the peer has no namespaceSelector, because a namespaceSelector may exclude a pod on
 * purpose. */
static void report_unmatched(struct inspection *p, const struct netpol_peer *peer)
{
	const struct policy_evidence *drop =
		peer->namespaces ? NULL : drop_from_elsewhere(p, peer, NULL);
	const struct netpol_item *elsewhere = NULL;
	const char *fix = NULL;

	if (!drop && report_similar(p, peer))
		return;
	if (drop)
		elsewhere = drop->verdict.pod[!p->d];
	else if (peer->pods[0])
		elsewhere =
			first_match(p, p->m->review->store, &(struct netpol_peer){"", peer->pods});
	if (elsewhere)
		fix = arena_printf(p->a,
				   peer->namespaces
					   ? "Pod %s/%s has these labels. If it is meant, let the "
					     "namespaceSelector match %s"
					   : "Pod %s/%s has these labels. If it is meant, add a "
					     "namespaceSelector for %s to the same peer",
				   elsewhere->profile->namespace, NETPOL_NAME(elsewhere),
				   elsewhere->profile->namespace);
	else
		fix = fix_for_nodes(p);
	inspection_note(p, inspection_shown_by(p, drop, elsewhere ? WEIGHT_LIKELY : WEIGHT_HINT),
			FAULT_POLICY_PEER_UNMATCHED,
			arena_printf(p->a, "%s matches no pod", name_peer(p, peer)), NULL, fix);
}

static void check_peer(struct inspection *p, const struct netpol_peer *peer)
{
	const struct netpol_item *host;

	if (!peer->pods || first_match(p, p->m->review->store, peer) || !check_namespaces(p, peer))
		return;
	host = first_match(p, p->m->host_pods, peer);
	if (!host) {
		report_unmatched(p, peer);
		return;
	}
	inspection_note(
		p, WEIGHT_LIKELY, FAULT_POLICY_HOST_NETWORK,
		arena_printf(p->a, "%s matches only pods with hostNetwork, such as %s/%s",
			     name_peer(p, peer), host->profile->namespace, NETPOL_NAME(host)),
		"that peer allows nothing: such a pod counts as its node",
		p->d == NETPOL_OUT
			? "Use an ipBlock with the addresses of the nodes"
			: "Use an ipBlock for the nodes. They send from the first address of "
			  "their subnet, or with host-gw from their own");
}

/* ---- addresses ---- */

/* Returns whether the peer's ipBlock is the Service network. That network is recognized by its
 * first address, which the Service "kubernetes" has. */
static bool is_service_network(const struct inspection *p, const struct netpol_peer *peer,
			       const struct netpol_service *s)
{
	struct ip first = peer->block.ip;

	if (strcmp(s->name, "kubernetes") != 0 || !s->n_cluster_ips || peer->n_except)
		return false;
	first.b[sizeof(first.b) - 1] |= 1;
	return ip_eq(&first, &s->ips[0]) && !ip_eq(&first, &peer->block.ip) &&
	       !first_match(p, p->m->review->store, peer);
}

/* Returns the Service whose address or network equals the peer's ipBlock, or NULL. An address other
 * than a ClusterIP may belong to a node, so such an address counts only if the rule names the
 * Service's port. */
static const struct netpol_service *service_at(const struct inspection *p,
					       const struct netpol_peer *peer)
{
	for (size_t i = 0; peer->is_block && i < p->m->n_services; i++) {
		const struct netpol_service *s = &p->m->services[i];
		const bool named = p->rule->n_ports &&
				   inspection_has_port(p->rule, s->target.protocol, s->port, NULL);

		if (is_service_network(p, peer, s))
			return s;
		for (size_t k = 0; k < (named ? s->n_ips : s->n_cluster_ips); k++) {
			if (cidr_eq(&peer->block, &(struct cidr[]){cidr_host(&s->ips[k])}[0]))
				return s;
		}
	}
	return NULL;
}

/* Ignores a rule for DNS if the node has a DNS cache, because the cache itself answers at the
 * ClusterIP. */
const struct netpol_service *mistakes_service_at(struct mistakes *m,
						 const struct netpol_item *policy,
						 const struct netpol_rule *rule,
						 const struct netpol_peer *peer)
{
	if (m->dns_cache && inspection_has_port(rule, IPPROTO_UDP, DNS_PORT, NULL))
		return NULL;
	return service_at(&(struct inspection){m, policy, .rule = rule}, peer);
}

/* Reports a rule whose peers are all Service addresses. A rule with further peers is not reported,
 * because those peers may include the Service's pods. */
static void check_addresses(struct inspection *p)
{
	const struct netpol_service *s = NULL;
	struct arena *a = p->a;

	for (size_t i = 0; i < p->rule->n_peers; i++) {
		s = mistakes_service_at(p->m, p->policy, p->rule, &p->rule->peers[i]);
		if (!s)
			return;
	}
	if (s && is_service_network(p, &p->rule->peers[p->rule->n_peers - 1], s))
		inspection_note(
			p, WEIGHT_RISK, FAULT_POLICY_SERVICE_ADDRESS,
			arena_printf(a, "%s has an ipBlock for the Service network", p->name), NULL,
			NULL);
	else if (s)
		inspection_note(
			p, WEIGHT_RISK, FAULT_POLICY_SERVICE_ADDRESS,
			arena_printf(a, "%s has an address of Service %s/%s", p->name, s->namespace,
				     s->name),
			"this rule does not allow connections to the Service: policies see "
			"the address "
			"and the port of its endpoint",
			s->selector[0]
				? "Select the Service's pods instead"
				: arena_printf(
					  a,
					  "Use the addresses and ports from: kubectl -n %s get "
					  "endpointslices",
					  s->namespace));
}

/* Returns whether the rule allows the whole block on all ports. */
static bool allows_all_of(const struct netpol_rule *r, const struct cidr *block)
{
	bool all = !r->n_peers;

	for (const struct netpol_peer *peer = r->peers; !all && peer < r->peers + r->n_peers;
	     peer++)
		all = peer->is_block && !peer->n_except &&
		      ip_is_v4(&peer->block.ip) == ip_is_v4(&block->ip) &&
		      (!peer->block.len || cidr_covers(&peer->block, block));
	return all && !r->n_ports;
}

static const struct netpol_item *wider_policy(const struct inspection *p,
					      const struct judge_pod *pod, const struct cidr *block)
{
	for (size_t i = 0; i < pod->n_policies; i++) {
		const struct netpol_side *side = &pod->policies[i]->policy->of[p->d];

		for (size_t k = 0; side->isolates && k < side->n; k++) {
			if (allows_all_of(&side->rules[k], block))
				return pod->policies[i];
		}
	}
	return NULL;
}

/* Reports an ipBlock's exceptions if another rule allows those addresses for all pods of the
 * policy. A wider rule for only some of the pods is intended. */
static void check_except(struct inspection *p, const struct netpol_peer *peer)
{
	const struct netpol_item *pod, *wider = NULL;
	struct arena *a = p->a;

	for (size_t at = 0; peer->n_except && (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!inspection_selects(p, pod))
			continue;
		wider = wider_policy(p, review_pod(p->m->review, pod), &peer->block);
		if (!wider)
			return;
	}
	if (wider)
		inspection_note(
			p, WEIGHT_RISK, FAULT_POLICY_EXCEPT_ALLOWED,
			arena_printf(a,
				     "%s has exceptions, but a rule of %s allows these addresses",
				     p->name, wider->name),
			NULL,
			arena_printf(a, "Add the exceptions to the rule of %s, or delete that rule",
				     wider->name));
}

static void check_rule(struct inspection *p)
{
	if (p->d == NETPOL_OUT)
		check_addresses(p);
	for (size_t i = 0; i < p->rule->n_peers; i++) {
		check_peer(p, &p->rule->peers[i]);
		check_except(p, &p->rule->peers[i]);
	}
	port_mistakes_find(p);
}

/* ---- access to DNS and the API server ---- */

static bool is_dns(const struct netpol_rule *r, const struct mistakes *m)
{
	static const struct netpol_profile server = {.ports = "dns/17 53\n"};
	bool is = inspection_has_port(r, IPPROTO_UDP, DNS_PORT, &server);

	for (size_t i = 0; !is && i < m->n_services; i++) {
		const struct netpol_service *s = &m->services[i];

		is = s->port == DNS_PORT && s->target.protocol == IPPROTO_UDP &&
		     inspection_has_port(r, IPPROTO_UDP, s->target.first, &server);
	}
	return is;
}

void mistakes_prepare(struct mistakes *m)
{
	const struct netpol_item *pod;
	struct netpol_port port;

	if (m->drops)
		return;
	m->n_drops =
		policy_evidence_judge(m->review, m->denied, m->n_denied, m->namespace, &m->drops);
	for (size_t i = 0; i < m->n_services; i++) {
		const struct netpol_service *s = &m->services[i];

		if (s->port != DNS_PORT || s->target.protocol != IPPROTO_UDP || !s->selector[0] ||
		    strcmp(s->namespace, "kube-system") != 0)
			continue;
		for (size_t at = 0; m->n_dns < LIMIT_MISTAKES_DNS &&
				    (pod = store_next(m->review->store, PODS, &at));) {
			if (strcmp(pod->profile->namespace, s->namespace) == 0 &&
			    netpol_selects(s->selector, pod->profile->labels) &&
			    judge_port(&s->target, pod->profile, &port))
				m->dns[m->n_dns++] = (struct mistakes_dns){pod, port.first};
		}
	}
}

/* Returns whether NetworkPolicies in this direction block the client from every DNS server. */
static bool lacks_dns(const struct mistakes *m, const struct netpol_item *client,
		      enum netpol_direction d)
{
	bool denied = false;

	for (size_t i = 0; i < m->n_dns * IPV__COUNT; i++) {
		const struct mistakes_dns *dns = &m->dns[i / IPV__COUNT];
		const struct review_flow f = {{client->ip[i % IPV__COUNT],
					       dns->pod->ip[i % IPV__COUNT], IPPROTO_UDP,
					       dns->port}};
		struct review_verdict v;

		if (!ip_is_set(&f.flow.from) || !ip_is_set(&f.flow.to))
			continue;
		v = review_judge(m->review, &f);
		if (dns->pod == client || !judge_denies(&v.reason[d]) ||
		    /* A ClusterNetworkPolicy denies the query. */
		    v.reason[d].verdict == JUDGE_DENIED)
			return false;
		denied = true;
	}
	return denied;
}

/* Returns a query to this port that was denied at a pod of the policy, or NULL. */
static const struct policy_evidence *denied_query(const struct inspection *p,
						  enum netpol_direction d, uint16_t port)
{
	const struct policy_evidence *e = NULL;

	while ((e = inspection_next_drop(p, d, e)) && e->flow.port != port)
		;
	return e;
}

/* Reports a policy that blocks queries to a DNS pod. It does nothing if the node has a DNS cache:
 * the queries then come from nodes, so the verdict for pods proves nothing. */
static void check_dns_server(struct inspection *p, const struct mistakes_dns *dns)
{
	const struct netpol_item *server = dns->pod;
	const struct netpol_item *pod;

	if (p->m->dns_cache || !p->policy->policy->of[NETPOL_IN].isolates ||
	    !inspection_selects(p, server))
		return;
	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!inspection_is_wanted(p->m, p->policy) && !inspection_is_wanted(p->m, pod))
			continue;
		if (!lacks_dns(p->m, pod, NETPOL_IN) || lacks_dns(p->m, pod, NETPOL_OUT))
			continue;
		inspection_note(
			p,
			inspection_shown_by(p, denied_query(p, NETPOL_IN, dns->port), WEIGHT_RISK),
			FAULT_POLICY_BLOCKS_DNS,
			arena_printf(
				p->a,
				"it isolates the cluster DNS pod %s, and no policy allows queries "
				"from pods such as %s/%s",
				NETPOL_NAME(server), pod->profile->namespace, NETPOL_NAME(pod)),
			NULL, NULL);
		return;
	}
}

/* Returns the weight of a missing DNS rule. Without a denied query it is only a hint, because some
 * pods need no DNS, such as controllers that connect only to the API server. */
static enum inspection_weight dns_weight(struct inspection *p)
{
	return inspection_shown_by(p, denied_query(p, NETPOL_OUT, DNS_PORT), WEIGHT_HINT);
}

/* Reports a pod whose DNS queries no egress rule allows. The mistake is reported only for the first
 * policy that isolates the pod. */
static void check_dns(struct inspection *p, const struct netpol_item *item)
{
	const struct judge_pod *pod = review_pod(p->m->review, item);
	const struct netpol_item *first = NULL;
	bool has_rule = false, only_to_pods = true;

	for (size_t i = 0; i < pod->n_policies; i++) {
		const struct netpol_side *out = &pod->policies[i]->policy->of[NETPOL_OUT];

		for (size_t k = 0; k < out->n && judge_uses(pod, pod->policies[i], NETPOL_OUT);
		     k++) {
			if (out->rules[k].action != NETPOL_ACCEPT || !is_dns(&out->rules[k], p->m))
				continue;
			has_rule = true;
			only_to_pods &= inspection_is_only_for_pods(&out->rules[k]);
		}
		if (!first && out->isolates)
			first = pod->policies[i];
	}
	if (first != p->policy)
		return;
	if (has_rule && only_to_pods && p->m->dns_cache)
		inspection_note(
			p, dns_weight(p), FAULT_POLICY_WITHOUT_DNS,
			arena_printf(p->a,
				     "pod %s may use port 53 only on pods. The NodeLocal DNSCache "
				     "(interface nodelocaldns) matches no selector",
				     NETPOL_NAME(item)),
			"the pod cannot resolve names through that cache",
			"Add an egress rule for port 53, UDP and TCP, with an ipBlock for "
			"each address in: "
			"ip address show nodelocaldns");
	else if (!has_rule || (!p->m->dns_cache && lacks_dns(p->m, item, NETPOL_OUT)))
		inspection_note(
			p, dns_weight(p), FAULT_POLICY_WITHOUT_DNS,
			arena_printf(
				p->a,
				"it limits the egress of pod %s, and no policy allows that pod UDP "
				"port 53%s",
				NETPOL_NAME(item), has_rule ? " of the cluster DNS" : ""),
			NULL, NULL);
}

static bool is_to_api_server(const struct mistakes *m, const struct netpol_flow *f)
{
	for (const struct netpol_flow *s = m->api_servers; s < m->api_servers + m->n_api_servers;
	     s++) {
		if (ip_eq(&s->to, &f->to) && s->protocol == f->protocol && s->port == f->port)
			return true;
	}
	return false;
}

/* Reports a denied packet to the API server. Without a denied packet nothing is reported, because
 * most pods need no API server. The denial may be intended, unless a rule of the pod has the port
 * of the API server or of its Service. The mistake is reported for the first policy with such a
 * rule, or else for the first policy that isolates the pod. */
static void check_api_server(struct inspection *p, const struct policy_evidence *e)
{
	const struct judge_pod *pod = review_pod(p->m->review, e->verdict.pod[NETPOL_OUT]);
	const struct netpol_item *first = NULL, *with_port = NULL;
	char ip[IP_STRLEN];

	for (size_t i = 0; i < pod->n_policies && pod->policies[i]->kind == NETPOL_POLICY; i++) {
		const struct netpol_side *out = &pod->policies[i]->policy->of[NETPOL_OUT];

		if (!first && out->isolates)
			first = pod->policies[i];
		for (size_t k = 0; !with_port && k < out->n; k++) {
			const struct netpol_rule *r = &out->rules[k];

			if (r->n_ports && (inspection_has_port(r, IPPROTO_TCP, HTTPS_PORT, NULL) ||
					   inspection_has_port(r, IPPROTO_TCP, e->flow.port, NULL)))
				with_port = pod->policies[i];
		}
	}
	if ((with_port ?: first) != p->policy)
		return;
	inspection_note(
		p, inspection_shown_by(p, with_port ? e : NULL, WEIGHT_LIKELY),
		FAULT_POLICY_BLOCKS_API_SERVER,
		arena_printf(
			p->a,
			"it limits the egress of pod %s, and no policy allows that pod the API "
			"server at %s port %u",
			NETPOL_NAME(pod->item), ip_format(&e->flow.to, ip), e->flow.port),
		NULL, NULL);
}

/* ---- a whole policy ---- */

/* Returns whether one of the policy's rules would allow a denied packet, if the policy selected the
 * pod at which the packet was denied. */
static bool would_allow_a_drop(struct inspection p)
{
	for (const struct policy_evidence *e = p.m->drops; e < p.m->drops + p.m->n_drops; e++) {
		for (p.d = 0; p.d < NETPOL_DIRECTION__COUNT; p.d++) {
			const struct netpol_side *side = &p.policy->policy->of[p.d];
			const bool is_here =
				inspection_is_denied(e, p.d) &&
				inspection_matches(&p, &(struct netpol_peer){.pods = ""},
						   e->verdict.pod[p.d]);

			for (size_t i = 0; is_here && i < side->n; i++) {
				p.rule = &side->rules[i];
				if (inspection_has_port_of(&p, e) && inspection_has_peer_of(&p, e))
					return true;
			}
		}
	}
	return false;
}

static void check_without_pods(struct inspection *p)
{
	const struct netpol_item *host = first_match(
		p, p->m->host_pods, &(struct netpol_peer){.pods = p->policy->policy->pods});

	p->has_drops = would_allow_a_drop(*p);
	if (host)
		inspection_note(p, WEIGHT_HINT, FAULT_POLICY_HOST_NETWORK,
				arena_printf(p->a,
					     "it selects only pods with hostNetwork, such as %s",
					     NETPOL_NAME(host)),
				"it protects nothing: such a pod counts as its node",
				"Protect their ports with the firewall of the nodes");
	else if (p->policy->policy->pods[0])
		inspection_note(
			p, WEIGHT_HINT, FAULT_POLICY_SELECTS_NOTHING,
			"its podSelector matches no pod of its namespace", NULL,
			arena_printf(
				p->a,
				"Compare its labels with: kubectl -n %s get pods --show-labels",
				p->policy->profile->namespace));
}

static void check_direction(struct inspection *p)
{
	const struct netpol_side *side = &p->policy->policy->of[p->d];
	const char *name = netpol_direction_names[p->d];

	p->has_drops = inspection_next_drop(p, p->d, NULL);
	if (side->ignored)
		inspection_note(
			p, WEIGHT_RISK, FAULT_POLICY_RULES_IGNORED,
			arena_printf(p->a, "it has %s rules, but policyTypes lacks %s", name,
				     p->d == NETPOL_IN ? "Ingress" : "Egress"),
			arena_printf(
				p->a,
				"these rules are ignored: this policy neither limits nor allows %s",
				name),
			NULL);
	for (size_t i = 0; i < side->n; i++) {
		p->rule = &side->rules[i];
		p->name = arena_printf(p->a, "%s rule %zu", name, i + 1);
		check_rule(p);
	}
	for (const struct policy_evidence *e = NULL;
	     p->d == NETPOL_OUT && (e = inspection_next_drop(p, p->d, e));) {
		if (is_to_api_server(p->m, &e->flow))
			check_api_server(p, e);
	}
}

void mistakes_find(struct mistakes *m, const struct netpol_item *policy)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	struct inspection p = {m, policy, &scratch};
	const struct netpol_item *pod;

	mistakes_prepare(m);
	for (size_t i = 0; i < m->n_dns; i++)
		check_dns_server(&p, &m->dns[i]);
	for (size_t at = 0; (pod = store_next(m->review->store, PODS, &at));) {
		if (!inspection_selects(&p, pod))
			continue;
		p.first_pod = p.first_pod ?: pod;
		if (policy->policy->of[NETPOL_OUT].isolates)
			check_dns(&p, pod);
	}
	if (!p.first_pod)
		check_without_pods(&p);
	for (p.d = 0; p.first_pod && p.d < NETPOL_DIRECTION__COUNT; p.d++)
		check_direction(&p);
	inspection_report(&p);
}

void mistakes_find_foreign(struct mistakes *m)
{
	struct arena *a = m->review->a;
	char from[IP_STRLEN], to[IP_STRLEN];
	const char *found = "";

	mistakes_prepare(m);
	for (size_t i = 0; i < m->n_drops; i++) {
		const struct netpol_flow *flow = &m->drops[i].flow;
		const struct review_verdict v = m->drops[i].verdict;
		/* Only a hint for link-local or multicast addresses, as in service discovery. */
		const bool hint = !ip_is_global_unicast(&v.foreign);
		const char *cause;
		struct finding *f;

		if (!v.port_of)
			continue;
		cause = arena_printf(a, "Pod %s/%s sends or receives packets with %s",
				     v.port_of->profile->namespace, NETPOL_NAME(v.port_of),
				     hint ? "a link-local or multicast address"
					  : "an address that is not its own");
		if (text_has_line(found, cause, strlen(cause)))
			continue;
		f = ranking_add(&m->found, FAULT_SOURCE_SPOOFED,
				hint ? RANKING_HINT_WITH_DROPS : RANKING_DROPPING, a);
		if (!f)
			continue;
		found = arena_printf(a, "%s%s\n", found, cause);
		f->cause = cause;
		f->proof = arena_printf(
			a, "a packet from %s to %s on its interface, in the last ten minutes\n",
			ip_format(&flow->from, from), ip_format(&flow->to, to));
	}
}
