/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/lookup.h"

#include <string.h>

#include "diag/core/why/walk.h"

#define NXDOMAIN 3

/* The question at which a program stops. False: all get "no such name", or no address. */
static bool find_end(const char *facts, struct fact *ret)
{
	while (facts_next(&facts, "lookup/asked/", ret)) {
		if (fact_has(ret, "address") || !fact_has(ret, "rcode") ||
		    (fact_number(ret, "rcode") && fact_number(ret, "rcode") != NXDOMAIN))
			return true;
	}
	*ret = (struct fact){0};
	return false;
}

bool lookup_is_unknown(const char *facts)
{
	struct fact f;

	return facts_find(facts, "lookup/asked/1", &f) && !find_end(facts, &f);
}

struct ip lookup_stranger(const char *facts, const struct ip *meant)
{
	struct fact f;
	struct ip ip;

	if (!facts_find(facts, "lookup/hosts", &f))
		find_end(facts, &f);
	ip = fact_ip(&f, "address");
	return !ip_is_set(meant) || ip_eq(&ip, meant) || ip_is_loopback(&ip) ? (struct ip){{0}}
									     : ip;
}

struct ip lookup_suspect(const char *facts, bool *ret_udp)
{
	struct fact f;
	struct ip server;
	const bool fails = find_end(facts, &f) && !fact_has(&f, "address");

	*ret_udp = !fact_has(&f, "tcp");
	if (!fails || !facts_find(facts, "lookup/conf", &f))
		return (struct ip){{0}};
	server = fact_ip(&f, "server");
	return ip_is_loopback(&server) ? (struct ip){{0}} : server;
}

/* A search domain that is not the cluster's, and does not say "no such name" before the name
 * itself is asked. */
static bool is_caught(struct walk *w, const struct lookup_name *n, struct fact *ret)
{
	const char *domain = walk_get(w, "lookup/conf", "domain");
	bool found = false;
	struct fact f;

	for (const char *at = w->facts;
	     domain[0] && n->kind != LOOKUP_NODE && facts_next(&at, "lookup/asked/", &f);) {
		/* A short name is meant to be found in a search domain. */
		if (strcmp(walk_nth(w, &f, 0), n->name) == 0)
			return found &&
			       (n->kind == LOOKUP_SERVICE ||
				(fact_has(&f, "address") &&
				 !fact_says(ret, "address", walk_after(w, &f, "address"))));
		if (!found && !text_ends(walk_nth(w, &f, 0), domain) && fact_says(&f, "rcode", "0"))
			found = true, *ret = f;
	}
	return false;
}

static struct hop caught(struct walk *w, const struct lookup_name *n, const struct fact *f)
{
	const char *seen = WALK_TEXT(
		w, "the pod first tries names in its search domain %s, which has an answer for %s",
		walk_nth(w, f, 0) + strlen(n->name) + 1, walk_nth(w, f, 0));

	return (struct hop){
		fact_has(f, "address") ? HOP_ENDS : HOP_UNKNOWN, "DNS",
		fact_has(f, "address")
			? WALK_TEXT(w,
				    "%s, %s, as from a wildcard. So names outside lead there, and "
				    "not to their own addresses",
				    seen, walk_after(w, f, "address"))
			: WALK_TEXT(w,
				    "%s: no address, but not NXDOMAIN. Not known: whether the "
				    "pod's programs stop there, as those with musl do",
				    seen),
		"# take that domain out of the resolv.conf that kubelet reads, or give the pod "
		"ndots: 1"};
}

static struct hop fails(struct walk *w, const struct lookup_name *n, const struct fact *f)
{
	const char *server = walk_get(w, "lookup/conf", "server");
	const struct hop *cause =
		n->path && n->path->result != HOP_OK ? why_verdict(n->path) : NULL;
	const char *seen = WALK_TEXT(
		w,
		"the name %s does not resolve: %s, the first server in the sender's resolv.conf, "
		"%s",
		n->name, server,
		fact_has(f, "rcode")
			? WALK_TEXT(w, "says %s for %s",
				    fact_number(f, "rcode") == 5 ? "REFUSED" : "SERVFAIL",
				    walk_nth(w, f, 0))
			: WALK_TEXT(w, "gives no answer for %s%s", walk_nth(w, f, 0),
				    fact_has(f, "tcp") ? " over TCP, which so large an answer needs"
						       : ""));

	if (cause && n->path->lacks_port)
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(w, "%s. That is the address of the %s, which has no port for DNS",
				  seen, n->path->head),
			"# set kubelet's clusterDNS to this address:\n" WALK_DNS_SERVICE};
	if (cause && n->path->unheld && *walk_get(w, "lookup/conf", "domain"))
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(w,
				  "%s. kubelet gives pods that address as the cluster's DNS. But "
				  "no Service has it, and nothing else answers for it",
				  seen),
			"# set kubelet's clusterDNS to the address of this Service. If it is "
			"missing, install CoreDNS:\n" WALK_DNS_SERVICE};
	if (cause)
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(w, "%s. %s: %s", seen,
				  n->by_service ? WALK_TEXT(w, "That is the %s", n->path->head)
						: "The way there",
				  cause->text),
			cause->remedy, .open = cause->open || cause->result != HOP_ENDS};
	if (!n->path && !fact_has(f, "rcode"))
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(
				w,
				"%s. That address is the sender itself, and in a pod not its node",
				seen),
			"# give kubelet a clusterDNS, and a resolvConf without such a server, as "
			"/run/systemd/resolve/resolv.conf"};
	return (struct hop){
		HOP_ENDS, "DNS",
		WALK_TEXT(w, "%s. Not known: whether that server reaches those that it asks", seen),
		WALK_UPSTREAM, .open = true};
}

/* Why the cluster's DNS cannot have that name. The text is NULL if no reason is known. */
static struct hop misnamed(struct walk *w, const struct lookup_name *n)
{
	const char *domain = walk_get(w, "lookup/conf", "domain"), *svc = strstr(n->name, ".svc.");
	const char *typed = svc ? svc + strlen(".svc.") : "";

	if (n->kind == LOOKUP_NODE || !domain[0])
		return (struct hop){0};
	if (n->kind == LOOKUP_SERVICE && typed[0] && strcmp(typed, domain) != 0 &&
	    strcmp(typed, FACT_NAME("%s.", domain)) != 0)
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(w, "it ends with %s, but kubelet gives the pod the domain %s",
				  typed, domain),
			WALK_TEXT(w, "# ask for %.*s.svc", (int)(svc - n->name), n->name)};
	return n->member;
}

static struct hop unknown_name(struct walk *w, const struct lookup_name *n)
{
	const char *server = walk_get(w, "lookup/conf", "server");
	const char *tried = "",
		   *remedy = "# is the name right? Else look at the servers that this one asks";
	struct fact f;

	for (const char *at = w->facts; facts_next(&at, "lookup/asked/", &f);)
		tried = WALK_TEXT(w, "%s%s%s", tried, tried[0] ? ", " : "", walk_nth(w, &f, 0));
	if (n->kind == LOOKUP_NODE)
		remedy = "# DNS does not know Nodes by itself. Use the address, as by "
			 "--kubelet-preferred-address-types=InternalIP";
	else if (n->space && !strchr(n->name, '.'))
		remedy = WALK_TEXT(w, "# the Service is in another namespace, so ask for %s.%s",
				   n->name, n->space);
	else if (n->kind == LOOKUP_SERVICE)
		remedy = "# compare kubelet's clusterDomain with the zone in the Corefile:\n"
			 "kubectl -n kube-system get configmap coredns -o yaml | "
			 "grep -wF kubernetes";
	return (struct hop){
		HOP_ENDS, "DNS",
		WALK_TEXT(w,
			  "the name %s does not resolve: %s, the first server in the sender's "
			  "resolv.conf, has no address for %s",
			  n->name, server, tried),
		remedy};
}

static struct hop lacks_search(struct walk *w, const struct lookup_name *n)
{
	const char *seen = WALK_TEXT(
		w,
		"the name %s does not resolve: the pod asks %s, and lacks the search domains of "
		"the cluster's DNS",
		n->name, walk_get(w, "lookup/conf", "server"));
	struct fact search;

	if (strcmp(n->policy, "ClusterFirst") == 0)
		return (struct hop){
			HOP_ENDS, "DNS",
			WALK_TEXT(w, "%s, as it has hostNetwork and the dnsPolicy ClusterFirst",
				  seen),
			"# the pod has hostNetwork, so set its dnsPolicy to "
			"ClusterFirstWithHostNet"};
	if (n->policy[0])
		return (struct hop){HOP_ENDS, "DNS",
				    WALK_TEXT(w, "%s, as its dnsPolicy is %s", seen, n->policy),
				    "# set the pod's dnsPolicy to ClusterFirst"};
	return (struct hop){
		HOP_ENDS, "DNS",
		WALK_TEXT(w, "%s, NAMESPACE.svc.DOMAIN and svc.DOMAIN. Its resolv.conf has %s",
			  seen, walk_fact(w, "lookup/search", &search) ? search.value : "none"),
		"# kubelet writes that file: give it a clusterDNS and a clusterDomain"};
}

/* `asked`: the question that has got the address; NULL = it is from /etc/hosts. */
static struct hop leads_elsewhere(struct walk *w, const struct lookup_name *n, const char *found,
				  const struct fact *asked)
{
	const struct hop *cause =
		n->path && n->path->result == HOP_ENDS ? why_verdict(n->path) : NULL;
	const char *seen = WALK_TEXT(
		w, "%s, and not to %s%s", found, ip_format(&n->meant, (char[IP_STRLEN]){""}),
		asked ? WALK_TEXT(w, ": that is the address of %s", walk_nth(w, asked, 0)) : "");
	const char *remedy = asked ? "# correct that record, or the search domains"
				   : "# correct that file; in a pod, its hostAliases";

	if (!cause)
		return (struct hop){HOP_UNKNOWN, "DNS", seen, remedy};
	return (struct hop){
		HOP_ENDS, "DNS",
		WALK_TEXT(w, "%s. The way to the address that is found: %s", seen, cause->text),
		remedy, .open = cause->open};
}

struct ip lookup_judge(const char *facts, const struct lookup_name *n, struct arena *a,
		       struct why *why)
{
	struct walk w = {.facts = facts, .a = a, .ret = why};
	struct fact f = {0}, first;
	const bool hosts = walk_fact(&w, "lookup/hosts", &f), ended = hosts || find_end(facts, &f);
	const struct ip ip = fact_ip(&f, "address");
	const char *found =
		WALK_TEXT(&w, "%s resolves to %s%s", n->name, walk_after(&w, &f, "address"),
			  hosts ? " by the sender's /etc/hosts" : "");
	struct hop h = {HOP_OK, "DNS", found, ""};
	bool needed = n->kind == LOOKUP_OUTSIDE;

	if (!hosts && !walk_has(&w, "lookup/asked/1", NULL) && n->kind != LOOKUP_OUTSIDE)
		return ip;
	if (!why->head)
		why->head = WALK_TEXT(&w, "%s is looked up in DNS", n->name);
	if (!hosts && !walk_has(&w, "lookup/asked/1", NULL))
		h = (struct hop){
			HOP_UNKNOWN, "DNS",
			"the pod cannot be entered. Not known: which address it finds for that "
			"name",
			""};
	else if (is_caught(&w, n, &first))
		h = caught(&w, n, &first);
	else if (!ip_is_set(&ip) && n->kind == LOOKUP_SERVICE &&
		 !*walk_get(&w, "lookup/conf", "domain"))
		h = lacks_search(&w, n);
	else if (!ended && (h = misnamed(&w, n)).text)
		needed = true,
		h.text = WALK_TEXT(&w, "the name %s does not resolve: %s", n->name, h.text);
	else if (!ip_is_set(&ip))
		h = ended ? fails(&w, n, &f) : unknown_name(&w, n);
	else if (ip_is_set(&n->meant) && !ip_eq(&ip, &n->meant))
		h = leads_elsewhere(&w, n, found, hosts ? NULL : &f),
		needed |= h.result == HOP_ENDS;
	else if (walk_fact(&w, "lookup/spare", &first))
		h = (struct hop){
			HOP_UNKNOWN, "DNS",
			WALK_TEXT(&w,
				  "%s. But %s, a further server in the sender's resolv.conf, gives "
				  "no answer. Not known: whether the program asks it, too, as "
				  "CoreDNS does at random",
				  found, walk_nth(&w, &first, 0)),
			"# take that server out of the resolv.conf that kubelet reads, and "
			"delete the pod"};
	else if (walk_fact(&w, "lookup/other", &first))
		h = (struct hop){
			HOP_UNKNOWN, "DNS",
			WALK_TEXT(&w,
				  "%s. But programs ask for both A and AAAA, and the other query "
				  "gets %s. Not known: whether they wait, or fail as those with "
				  "musl do",
				  found, fact_has(&first, "rcode") ? "an error" : "no answer"),
			"# mend the server behind the cluster's DNS, or let CoreDNS answer: "
			"template ANY AAAA"};
	/* Only kubectl may need the name of a Node, or a short one from another namespace. But
	 * programs find no Service if their DNS server fails, or is the node's by mistake. */
	needed |= n->kind == LOOKUP_SERVICE && !ip_is_set(&ip) &&
		  (ended || strcmp(n->policy, "ClusterFirst") == 0 ||
		   (n->typed && (!n->space || strchr(n->name, '.'))));
	if (!needed && h.result != HOP_OK)
		h.result = HOP_UNKNOWN,
		h.text = WALK_TEXT(&w, "packets to its address arrive. But %s", h.text);
	walk_add(&w, h.result, h.what, h.remedy, "%s", h.text);
	why->hops[why->n - 1].open = h.open;
	why->hops[why->n - 1].judged = true;
	return h.result == HOP_OK ? ip : (struct ip){{0}};
}
