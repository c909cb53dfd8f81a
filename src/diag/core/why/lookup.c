/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/lookup.h"

#include <string.h>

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
	const char *address; /* the same as text; "" = none */
};

struct lookup {
	struct arena *a;
	struct ip server_ip;
	const char *server, *domain, *search;
	const struct query *queries;
	/* Where a program stops, which may be `hosts`. NULL: no name has an address. */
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
	if (record_find(facts, "lookup/hosts", query_fields + 1 /* no name */, a, &l->hosts))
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

struct ip lookup_suspect(const struct lookup *l, bool *ret_udp)
{
	if (!l->last || !has_failed(l->last) || ip_is_loopback(&l->server_ip))
		return (struct ip){{0}};
	*ret_udp = !l->last->tcp;
	return l->server_ip;
}

static struct hop broken(enum why_cause cause, const char *evidence, const char *fix)
{
	return (struct hop){HOP_ENDS, "DNS", evidence, fix, .cause = cause};
}

static struct hop unsure(enum why_cause cause, const char *evidence, const char *fix)
{
	return (struct hop){HOP_UNKNOWN, "DNS", evidence, fix, .cause = cause};
}

/* A query in a foreign search domain that succeeds before the name itself is tried; NULL = none. */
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
	const char *fix =
		"# take that domain out of the resolv.conf that kubelet reads, or give the pod ndots: 1";
	const char *seen = SAY(
		l, "the pod first tries names in its search domain %s, which has an answer for %s",
		domain, q->name);

	if (q->address[0])
		return broken(
			CAUSE_DNS_SEARCH_WILDCARD,
			SAY(l,
			    "%s, %s, as from a wildcard. So names outside lead there, and not to their own addresses",
			    seen, q->address),
			fix);
	return unsure(
		CAUSE_DNS_SEARCH_NODATA,
		SAY(l,
		    "%s: no address, but not NXDOMAIN. Not known: whether the pod's programs stop there, as those with musl do",
		    seen),
		fix);
}

/* ---- the name does not resolve: these return only the reason ---- */

static const char *describe_failure(const struct lookup *l)
{
	const struct query *q = l->last;

	if (q->answered)
		return SAY(l, "%s, the first server in the sender's resolv.conf, says %s for %s",
			   l->server, q->rcode == REFUSED ? "REFUSED" : "SERVFAIL", q->name);
	return SAY(l, "%s, the first server in the sender's resolv.conf, gives no answer for %s%s",
		   l->server, q->name, q->tcp ? " over TCP, which so large an answer needs" : "");
}

static struct hop server_fails(const struct lookup *l, const struct lookup_name *n)
{
	const char *seen = describe_failure(l);
	const struct why *path = n->path;
	struct hop h;

	if (!path && !l->last->answered)
		return broken(
			CAUSE_DNS_SERVER_LOOPBACK,
			SAY(l, "%s. That address is the sender itself, and in a pod not its node",
			    seen),
			"# give kubelet a clusterDNS, and a resolvConf without such a server, as /run/systemd/resolve/resolv.conf");
	if (!path || path->result == HOP_OK) {
		h = broken(CAUSE_DNS_SERVER_FAILS,
			   SAY(l, "%s. Not known: whether that server reaches those that it asks",
			       seen),
			   WALK_UPSTREAM);
		h.open = true;
		return h;
	}
	if (path->lacks_port)
		return broken(CAUSE_DNS_WRONG_SERVER,
			      SAY(l, "%s. That is the address of the %s, which has no port for DNS",
				  seen, path->head),
			      "# set kubelet's clusterDNS to this address:\n" WALK_DNS_SERVICE);
	if (path->unheld && l->domain[0])
		return broken(
			CAUSE_DNS_WRONG_SERVER,
			SAY(l,
			    "%s. kubelet gives pods that address as the cluster's DNS. But no Service has it, and nothing else answers for it",
			    seen),
			"# set kubelet's clusterDNS to the address of this Service. If it is missing, install CoreDNS:\n" WALK_DNS_SERVICE);
	h = *why_verdict(path);
	h.text =
		SAY(l, "%s. %s: %s", seen,
		    n->by_service ? SAY(l, "That is the %s", path->head) : "The way there", h.text);
	h.open |= h.result != HOP_ENDS;
	h.result = HOP_ENDS;
	return h;
}

/* Why cluster DNS cannot have that name. The text is NULL if no reason is known. */
static struct hop misnamed(const struct lookup *l, const struct lookup_name *n)
{
	const char *typed = kube_ref_domain(n->name) ?: "";
	const bool matches =
		strcmp(typed, l->domain) == 0 || strcmp(typed, FACT_NAME("%s.", l->domain)) == 0;

	if (n->kind == LOOKUP_NODE || !l->domain[0] || l->last)
		return (struct hop){0};
	if (n->kind != LOOKUP_SERVICE || !typed[0] || matches)
		return n->member;
	return broken(CAUSE_DNS_WRONG_DOMAIN,
		      SAY(l, "it ends with %s, but kubelet gives the pod the domain %s", typed,
			  l->domain),
		      SAY(l, "# ask for %.*s", (int)(typed - 1 - n->name), n->name));
}

static bool lacks_namespace(const struct lookup_name *n)
{
	return n->space && !strchr(n->name, '.');
}

static struct hop unknown_name(const struct lookup *l, const struct lookup_name *n)
{
	const char *tried = "",
		   *fix = "# is the name right? Else look at the servers that this one asks";

	for (const struct query *q = l->queries; q; q = q->next)
		tried = SAY(l, "%s%s%s", tried, tried[0] ? ", " : "", q->name);
	if (n->kind == LOOKUP_NODE)
		fix = "# DNS does not know Nodes by itself. Use the address, as by "
		      "--kubelet-preferred-address-types=InternalIP";
	else if (lacks_namespace(n))
		fix = SAY(l, "# the Service is in another namespace, so ask for %s.%s", n->name,
			  n->space);
	else if (n->kind == LOOKUP_SERVICE)
		fix = "# compare kubelet's clusterDomain with the zone in the Corefile:\n"
		      "kubectl -n kube-system get configmap coredns -o yaml | grep -wF kubernetes";
	return broken(CAUSE_DNS_NO_RECORD,
		      SAY(l,
			  "%s, the first server in the sender's resolv.conf, has no address for %s",
			  l->server, tried),
		      fix);
}

static struct hop lacks_search(const struct lookup *l, const struct lookup_name *n)
{
	const char *seen = SAY(
		l, "the pod asks %s, and lacks the search domains of the cluster's DNS", l->server);

	if (strcmp(n->policy, "ClusterFirst") == 0)
		return broken(
			CAUSE_DNS_POD_POLICY,
			SAY(l, "%s, as it has hostNetwork and the dnsPolicy ClusterFirst", seen),
			"# the pod has hostNetwork, so set its dnsPolicy to ClusterFirstWithHostNet");
	if (n->policy[0])
		return broken(CAUSE_DNS_POD_POLICY,
			      SAY(l, "%s, as its dnsPolicy is %s", seen, n->policy),
			      "# set the pod's dnsPolicy to ClusterFirst");
	return broken(CAUSE_DNS_NO_SEARCH_DOMAINS,
		      SAY(l, "%s, NAMESPACE.svc.DOMAIN and svc.DOMAIN. Its resolv.conf has %s",
			  seen, l->search),
		      "# kubelet writes that file: give it a clusterDNS and a clusterDomain");
}

static struct hop unresolved(const struct lookup *l, const struct lookup_name *n)
{
	struct hop h = misnamed(l, n);

	if (n->kind == LOOKUP_SERVICE && !l->domain[0])
		h = lacks_search(l, n);
	else if (l->last)
		h = server_fails(l, n);
	else if (!h.text)
		h = unknown_name(l, n);
	h.text = SAY(l, "the name %s does not resolve: %s", n->name, h.text);
	return h;
}

/* ---- the name resolves ---- */

static struct hop leads_elsewhere(const struct lookup *l, const struct lookup_name *n,
				  const char *found)
{
	const bool hosts = l->last == &l->hosts;
	char ip[IP_STRLEN];
	struct hop h =
		unsure(CAUSE_DNS_WRONG_ADDRESS,
		       SAY(l, "%s, and not to %s%s", found, ip_format(&n->meant, ip),
			   hosts ? "" : SAY(l, ": that is the address of %s", l->last->name)),
		       hosts ? "# correct that file; in a pod, its hostAliases"
			     : "# correct that record, or the search domains");

	if (n->path && n->path->result == HOP_ENDS) {
		h.result = HOP_ENDS;
		h.open = why_verdict(n->path)->open;
		h.text = SAY(l, "%s. The way to the address that is found: %s", h.text,
			     why_verdict(n->path)->text);
	}
	return h;
}

static struct hop resolved(const struct lookup *l, const struct lookup_name *n)
{
	const char *found = SAY(l, "%s resolves to %s%s", n->name, l->last->address,
				l->last == &l->hosts ? " by the sender's /etc/hosts" : "");

	if (is_unexpected(l, &n->meant))
		return leads_elsewhere(l, n, found);
	if (l->spare.name[0])
		return unsure(
			CAUSE_DNS_SECONDARY_SILENT,
			SAY(l,
			    "%s. But %s, a further server in the sender's resolv.conf, gives no answer. Not known: whether the program asks it, too, as CoreDNS does at random",
			    found, l->spare.name),
			"# take that server out of the resolv.conf that kubelet reads, and delete the pod");
	if (l->other.name[0])
		return unsure(
			CAUSE_DNS_ONE_FAMILY_FAILS,
			SAY(l,
			    "%s. But programs ask for both A and AAAA, and the other query gets %s. Not known: whether they wait, or fail as those with musl do",
			    found, l->other.answered ? "an error" : "no answer"),
			"# mend the server behind the cluster's DNS, or let CoreDNS answer: template ANY AAAA");
	return (struct hop){HOP_OK, "DNS", found};
}

/* Only kubectl may need the name of a Node, or a short one from another namespace. But programs
 * find no Service if their nameserver fails, or is the node's by mistake. */
static bool is_name_needed(const struct lookup *l, const struct lookup_name *n, const struct hop *h)
{
	if (n->kind == LOOKUP_OUTSIDE ||
	    (h->cause == CAUSE_DNS_WRONG_ADDRESS && h->result == HOP_ENDS) || misnamed(l, n).text)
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

	if (!looked_up && n->kind != LOOKUP_OUTSIDE)
		return (struct ip){{0}};
	if (!why->head)
		why->head = SAY(l, "%s is looked up in DNS", n->name);
	if (!looked_up)
		h = unsure(
			CAUSE_DNS_NOT_TESTED,
			"the pod cannot be entered. Not known: which address it finds for that name",
			"");
	else if (shadow)
		h = shadowed(l, n->name, shadow);
	else
		h = is_resolved(l) ? resolved(l, n) : unresolved(l, n);
	if (h.result != HOP_OK && !is_name_needed(l, n, &h)) {
		h.result = HOP_UNKNOWN;
		h.text = SAY(l, "packets to its address arrive. But %s", h.text);
	}
	h.what = "DNS";
	h.judged = true;
	why_add_hop(why, h);
	return h.result == HOP_OK && l->last ? l->last->ip : (struct ip){{0}};
}
