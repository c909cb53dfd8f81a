/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/lookup.h"

#include <string.h>

#include "diag/core/why/outcome.h"
#include "diag/core/why/remedies.h"
#include "diag/model/kube_ref.h"
#include "diag/model/record.h"

#define NXDOMAIN    3
#define REFUSED	    5
#define SAY(l, ...) arena_printf((l)->a, __VA_ARGS__)

struct query {
	const struct query *next;
	const char *name;
	bool answered, tcp;
	unsigned rcode;
	struct ip ip;
	const char *address; /* `ip` as text; "" = none */
};

struct lookup {
	struct arena *a;
	struct ip server_ip;
	const char *server, *domain, *search;
	const struct query *queries;
	/* The query at which a program would stop searching. It may point to `hosts`. NULL = all
	 * queries were answered without an address. */
	const struct query *last;
	struct query hosts, spare, other;
};

static const struct record_field query_fields[] = {
	RECORD_KEY(query, name, NULL),
	RECORD_KEY(query, answered, "rcode"),
	RECORD_KEY(query, ip, "address"),
	RECORD_FIELD(query, rcode),
	RECORD_FIELD(query, address),
	RECORD_FIELD(query, tcp),
	{0},
};

static const struct record_field conf_fields[] = {
	RECORD_KEY(lookup, server_ip, "server"),
	RECORD_FIELD(lookup, server),
	RECORD_FIELD(lookup, domain),
	{0},
};

static bool has_failed(const struct query *q)
{
	return !q->address[0] && (!q->answered || (q->rcode && q->rcode != NXDOMAIN));
}

const struct lookup *lookup_parse(const char *facts, struct arena *a)
{
	struct lookup *l = arena_new(a, struct lookup);
	const struct query **tail = &l->queries;
	struct fact f;

	l->a = a;
	l->search = facts_find(facts, "lookup/search", &f) ? arena_strdup(a, f.value) : "none";
	record_find(facts, "lookup/conf", conf_fields, a, l);
	record_find(facts, "lookup/spare", query_fields, a, &l->spare);
	record_find(facts, "lookup/other", query_fields, a, &l->other);
	if (record_find(facts, "lookup/hosts", query_fields + 1 /* skips the name */, a, &l->hosts))
		l->last = &l->hosts;
	while (facts_next(&facts, "lookup/asked/", &f)) {
		struct query *q = arena_new(a, struct query);

		record_parse(f.value, query_fields, a, q);
		*tail = q;
		tail = &q->next;
		if (!l->last && (q->address[0] || has_failed(q)))
			l->last = q;
	}
	return l;
}

bool lookup_is_unknown(const struct lookup *l)
{
	return l->queries && !l->last;
}

static bool is_resolved(const struct lookup *l)
{
	return l->last && ip_is_set(&l->last->ip);
}

static bool is_unexpected(const struct lookup *l, const struct ip *meant)
{
	return is_resolved(l) && ip_is_set(meant) && !ip_eq(&l->last->ip, meant);
}

struct ip lookup_stranger(const struct lookup *l, const struct ip *meant)
{
	if (!is_unexpected(l, meant) || ip_is_loopback(&l->last->ip))
		return (struct ip){{0}};
	return l->last->ip;
}

struct ip lookup_suspect(const struct lookup *l, bool in_pod, bool *ret_udp)
{
	if (!l->last || !has_failed(l->last) || (in_pod && ip_is_loopback(&l->server_ip)))
		return (struct ip){{0}};
	*ret_udp = !l->last->tcp;
	return l->server_ip;
}

struct hop lookup_broken(enum fault cause, const char *headline, const char *evidence,
			 const char *fix)
{
	return why_hop(HOP_ENDS, "DNS", cause, headline, evidence, fix);
}

static struct hop unsure(enum fault cause, const char *headline, const char *evidence,
			 const char *fix)
{
	return why_hop(HOP_UNKNOWN, "DNS", cause, headline, evidence, fix);
}

/* Returns a query in a search domain outside the cluster that succeeds before the name itself is
 * tried, or NULL. */
static const struct query *find_shadow(const struct lookup *l, const struct lookup_name *n)
{
	const struct query *q = l->queries, *shadow = NULL;

	for (; q && strcmp(q->name, n->name) != 0; q = q->next) {
		if (!shadow && !text_ends(q->name, l->domain) && q->answered && !q->rcode)
			shadow = q;
	}
	if (!q || !shadow || n->kind == LOOKUP_NODE)
		return NULL;
	/* A short external name is meant to be found in a search domain. */
	if (n->kind == LOOKUP_OUTSIDE && (!q->address[0] || ip_eq(&q->ip, &shadow->ip)))
		return NULL;
	return shadow;
}

static struct hop shadowed(const struct lookup *l, const char *name, const struct query *q)
{
	const char *domain = q->name + strlen(name) + 1;

	if (q->address[0])
		return lookup_broken(
			FAULT_DNS_SEARCH_WILDCARD,
			SAY(l, "the search domain %s hijacks %s", domain, name),
			SAY(l, "the pod tries %s first, which resolves to %s", q->name, q->address),
			WHY_FIX(l->a, FAULT_DNS_SEARCH_WILDCARD, "domain", domain));
	return unsure(
		FAULT_DNS_SEARCH_NODATA,
		SAY(l, "the search domain %s hides %s from musl (Alpine) clients", domain, name),
		SAY(l, "%s gets an empty answer instead of NXDOMAIN", q->name), FIX_OF_FAULT);
}

/* ---- the name does not resolve: functions that return the reason ---- */

static const char *describe_failure(const struct lookup *l)
{
	const struct query *q = l->last;

	if (q->answered)
		return SAY(l, "nameserver %s returns %s for %s", l->server,
			   q->rcode == REFUSED ? "REFUSED" : "SERVFAIL", q->name);
	return SAY(l, "nameserver %s does not answer for %s%s", l->server, q->name,
		   q->tcp ? " over TCP, after a truncated UDP reply" : "");
}

static struct hop server_fails(const struct lookup *l, const struct lookup_name *n)
{
	const char *seen = describe_failure(l);
	const struct why *path = n->path;
	struct hop h;

	if (!path && !l->last->answered)
		return lookup_broken(
			FAULT_DNS_ASKS_ITSELF, "the nameserver is a loopback address",
			SAY(l, "%s. In a pod, that address is the pod itself", seen),
			"# set kubelet's clusterDNS, and its resolvConf to a file such as "
			"/run/systemd/resolve/resolv.conf");
	if (!path || path->result == HOP_OK || path->lacks_upstream) {
		h = lookup_broken(
			FAULT_DNS_SERVER_FAILS, "the nameserver fails to answer this query",
			SAY(l, "%s. Not known: whether it reaches its upstream servers", seen),
			FIX_OF_FAULT);
		if (path && path->lacks_upstream)
			h.headline = "cluster DNS resolves cluster names, but not external ones";
		h.open = true;
		return h;
	}
	if (path->lacks_port)
		return lookup_broken(
			FAULT_CLUSTER_DNS_WRONG_ADDRESS, "the nameserver is not a DNS Service",
			SAY(l, "%s. That is %s, which has no DNS port", seen, path->head),
			"# set kubelet's clusterDNS to this address:\n" WALK_DNS_SERVICE);
	if (path->unheld && l->domain[0] && !n->policy[0])
		return lookup_broken(
			FAULT_CLUSTER_DNS_WRONG_ADDRESS,
			"no Service has kubelet's clusterDNS address", seen,
			"# set kubelet's clusterDNS to the address of this Service. If it is "
			"missing, install CoreDNS:\n" WALK_DNS_SERVICE);
	h = *why_verdict(path);
	h.text = SAY(l, "%s%s%s", seen, h.text[0] ? "; " : "", h.text);
	if (path->unheld && strcmp(n->policy, "Default") == 0)
		h.remedy = SAY(l,
			       "# check that the node still uses %s. A pod keeps its "
			       "nameservers until it is recreated",
			       l->server);
	h.open |= h.result != HOP_ENDS;
	h.result = HOP_ENDS;
	return h;
}

/* Returns a hop with the reason why the cluster DNS cannot have this name. The hop's text is NULL
 * if no reason is known. */
static struct hop misnamed(const struct lookup *l, const struct lookup_name *n)
{
	const char *typed = kube_ref_domain(n->name) ?: "";
	const bool matches =
		strcmp(typed, l->domain) == 0 || strcmp(typed, FACT_NAME("%s.", l->domain)) == 0;

	if (n->kind == LOOKUP_NODE || !l->domain[0] || l->last)
		return (struct hop){0};
	if (n->kind != LOOKUP_SERVICE || !typed[0] || matches)
		return n->member;
	return lookup_broken(FAULT_DNS_WRONG_DOMAIN, SAY(l, "the cluster domain is %s", l->domain),
			     SAY(l, "the name ends with %s", typed),
			     SAY(l, "# use %.*s", (int)(typed - 1 - n->name), n->name));
}

static bool lacks_namespace(const struct lookup_name *n)
{
	return n->space && !strchr(n->name, '.');
}

static struct hop unknown_name(const struct lookup *l, const struct lookup_name *n)
{
	const char *tried = "", *fix = "# check the spelling, and the upstream servers";

	for (const struct query *q = l->queries; q; q = q->next)
		tried = SAY(l, "%s%s%s", tried, tried[0] ? ", " : "", q->name);
	if (n->kind == LOOKUP_NODE)
		fix = "# cluster DNS has no records for Nodes. Use the address, for example with "
		      "--kubelet-preferred-address-types=InternalIP";
	else if (lacks_namespace(n))
		fix = SAY(l, "# the Service is in another namespace, so use %s.%s", n->name,
			  n->space);
	else if (n->kind == LOOKUP_SERVICE)
		fix = "# compare kubelet's clusterDomain with the zone "
		      "in the Corefile:\n" FIX_READ_COREFILE " | grep -wF kubernetes";
	return lookup_broken(FAULT_DNS_NO_RECORD,
			     SAY(l, "nameserver %s has no such record", l->server),
			     SAY(l, "tried %s", tried), fix);
}

static struct hop lacks_search(const struct lookup *l, const struct lookup_name *n)
{
	const char *seen = SAY(l, "its nameserver is %s; search domains: %s", l->server, l->search);

	if (strcmp(n->policy, "ClusterFirst") == 0)
		return lookup_broken(FAULT_DNS_POD_POLICY,
				     "the hostNetwork pod does not use cluster DNS", seen,
				     "# set the pod's dnsPolicy to ClusterFirstWithHostNet");
	if (n->policy[0])
		return lookup_broken(FAULT_DNS_POD_POLICY,
				     SAY(l, "the pod's dnsPolicy is %s", n->policy), seen,
				     "# set the pod's dnsPolicy to ClusterFirst");
	return lookup_broken(FAULT_DNS_NO_SEARCH_DOMAINS,
			     "the pod lacks the cluster's search domains", seen, FIX_OF_FAULT);
}

static struct hop unresolved(const struct lookup *l, const struct lookup_name *n)
{
	struct hop h = misnamed(l, n);
	const char *cause;

	if (n->kind == LOOKUP_SERVICE && !l->domain[0])
		h = lacks_search(l, n);
	else if (l->last)
		h = server_fails(l, n);
	else if (!h.text)
		h = unknown_name(l, n);
	cause = h.headline ?: "DNS fails";
	h.headline = SAY(l, "%s does not resolve: %s", n->name, cause);
	/* If the headline is too long, leave out the name and keep the cause. The evidence has the
	 * name. */
	if (strlen(h.headline) > WHY_HEADLINE_MAX)
		h.headline = SAY(l, "DNS fails: %s", cause);
	return h;
}

/* ---- the name resolves ---- */

static struct hop leads_elsewhere(const struct lookup *l, const struct lookup_name *n,
				  const char *found)
{
	const bool hosts = l->last == &l->hosts;
	char ip[IP_STRLEN];
	struct hop h = unsure(FAULT_DNS_WRONG_ADDRESS,
			      SAY(l, "%s, and not to %s", found, ip_format(&n->meant, ip)),
			      hosts ? "that file overrides DNS"
				    : SAY(l, "the record is %s", l->last->name),
			      hosts ? "# correct that file; in a pod, its hostAliases"
				    : "# correct that record, or the search domains");

	if (n->path && n->path->result == HOP_ENDS) {
		h.result = HOP_ENDS;
		h.open = why_verdict(n->path)->open;
		h.text = SAY(l, "%s; %s", h.text, outcome_describe(why_verdict(n->path), l->a));
	}
	return h;
}

static struct hop resolved(const struct lookup *l, const struct lookup_name *n)
{
	const char *found = SAY(l, "%s resolves to %s%s", n->name, l->last->address,
				l->last == &l->hosts ? " in the client's /etc/hosts" : "");

	if (is_unexpected(l, &n->meant))
		return leads_elsewhere(l, n, found);
	if (l->spare.name[0])
		return unsure(FAULT_DNS_SECONDARY_SILENT,
			      SAY(l, "the secondary nameserver %s does not answer", l->spare.name),
			      SAY(l, "%s, but CoreDNS picks a nameserver at random", found),
			      FIX_OF_FAULT);
	if (l->other.name[0])
		return unsure(
			FAULT_DNS_ONE_FAMILY_FAILS,
			SAY(l, "the %s query for %s %s", ip_is_v4(&l->last->ip) ? "AAAA" : "A",
			    n->name, l->other.answered ? "fails" : "times out"),
			SAY(l, "%s, but clients wait for both answers, and musl fails", found),
			FIX_OF_FAULT);
	return (struct hop){HOP_OK, "DNS", found};
}

/* Returns whether the client needs the name, so that a failed lookup is a fault. The name of a
 * Node, or a short name from another namespace, may be meant only for kubectl. But a Service's name
 * is needed if the client's nameserver fails or is the node's nameserver by mistake, because
 * programs then find no Service at all. */
static bool is_name_needed(const struct lookup *l, const struct lookup_name *n, const struct hop *h)
{
	if (n->kind == LOOKUP_OUTSIDE || h->cause == FAULT_DNS_WRONG_ADDRESS || misnamed(l, n).text)
		return true;
	if (n->kind != LOOKUP_SERVICE || is_resolved(l))
		return false;
	return l->last || strcmp(n->policy, "ClusterFirst") == 0 ||
	       (n->typed && !lacks_namespace(n));
}

struct ip lookup_judge(const struct lookup *l, const struct lookup_name *n, struct why *why)
{
	const bool looked_up = l->last || l->queries;
	const struct query *shadow = find_shadow(l, n);
	struct hop h;

	if (!looked_up && (!n->name || !is_name_needed(l, n, &(struct hop){0})))
		return (struct ip){{0}};
	if (!why->head)
		why->head = SAY(l, "DNS lookup of %s", n->name);
	if (!looked_up)
		h = unsure(FAULT_DNS_NOT_TESTED,
			   SAY(l, "cannot look up %s as the pod does", n->name),
			   "the pod's network namespace or its resolv.conf is not accessible", "");
	else if (shadow)
		h = shadowed(l, n->name, shadow);
	else
		h = is_resolved(l) ? resolved(l, n) : unresolved(l, n);
	if (h.result != HOP_OK && !is_name_needed(l, n, &h)) {
		h.result = HOP_UNKNOWN;
		h.text = SAY(l, "it is reachable by IP address; %s", h.text);
	}
	h.what = "DNS";
	h.judged = true;
	why_add_hop(why, h);
	return h.result == HOP_OK && l->last ? l->last->ip : (struct ip){{0}};
}
