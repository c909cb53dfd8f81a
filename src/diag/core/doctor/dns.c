/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether pods resolve names. Tenants control their pods, so a pod's failure alone proves no
 * fault. In addition, the node's own lookup must fail, or a policy of the DNS pods must deny the
 * query. A single pod that succeeds disproves the fault. */
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"
#include "diag/core/why/remedies.h"

#define INSIDE "dns/inside/"

/* ---- lookups of a name inside the cluster ---- */

enum inside {
	INSIDE_NO_FINDING,
	INSIDE_DENIED, /* the ingress policy of the DNS pods denies the queries */
	/* Lookups fail in pods, but the node's own lookup does not confirm the failure. */
	INSIDE_ONLY_PODS,
	INSIDE_SILENT,
	INSIDE_REFUSED,
	INSIDE_NO_RECORD,
};

static enum inside failure_of(const struct fact *lookup)
{
	if (fact_has(lookup, "rcode"))
		return fact_number(lookup, "rcode") ? INSIDE_NO_RECORD : INSIDE_NO_FINDING;
	return fact_has(lookup, "refused") ? INSIDE_REFUSED : INSIDE_SILENT;
}

/* Judges the lookups of all clients. A lookup that a policy denies is no evidence against the
 * server. */
static enum inside judge_inside(struct ask *a)
{
	enum inside of_node = INSIDE_NO_FINDING;
	bool pod_fails = false, any_denied = false, server_denies = false;
	struct fact f, denial;

	if (!cluster_joined(a) || !ask_fact(a, "service/dns", &f))
		return INSIDE_NO_FINDING;
	ask_prove(a, &f);
	ask_fill(a, "dns", f.value);
	for (const char *at = a->facts; facts_next(&at, INSIDE, &f);) {
		const char *client = f.name + strlen(INSIDE);
		const bool is_pod = strcmp(client, "node") != 0;
		const enum inside failure = failure_of(&f);

		ask_prove(a, &f);
		if (failure == INSIDE_NO_FINDING && is_pod)
			return INSIDE_NO_FINDING;
		if (facts_find(a->facts, FACT_NAME("dns/denied/%s", client), &denial)) {
			ask_prove(a, &denial);
			any_denied = true;
			server_denies |= is_pod && text_begins(denial.value, "ingress ");
		} else if (is_pod) {
			pod_fails = true;
		} else {
			of_node = failure;
		}
	}
	if (server_denies && !pod_fails)
		return INSIDE_DENIED;
	if (!ask_fact(a, INSIDE "node", &f))
		return INSIDE_NO_FINDING;
	if (of_node != INSIDE_NO_FINDING)
		return of_node;
	if (any_denied)
		ask_miss(a, INSIDE, "policies may deny the queries of the clients that were tried");
	return pod_fails ? INSIDE_ONLY_PODS : INSIDE_NO_FINDING;
}

static bool is_unanswered(struct ask *a)
{
	const enum inside verdict = judge_inside(a);

	return verdict == INSIDE_SILENT || verdict == INSIDE_REFUSED;
}

static bool has_cache(const struct ask *a)
{
	return facts_find(a->facts, "dns/cache", &(struct fact){0});
}

static bool cache_is_dead(struct ask *a)
{
	return has_cache(a) && is_unanswered(a);
}

static bool address_is_wrong(struct ask *a)
{
	struct fact service;

	if (has_cache(a) || !facts_find(a->facts, "dns/other-service", &service) ||
	    judge_inside(a) < INSIDE_SILENT)
		return false;
	ask_prove(a, &service);
	ask_fill(a, "right", service.value);
	return true;
}

/* Returns whether a DNS query ends in a chain where kube-proxy rejects packets to a Service without
 * endpoints. All rules that drop the query become proofs. */
static bool proxy_rejects_dns(struct ask *a)
{
	bool found = false;
	struct fact f;

	for (const char *at = a->facts; facts_next(&at, "firewall/dns/", &f);) {
		if (!text_begins(f.value, "drops"))
			continue;
		ask_prove(a, &f);
		found |= fact_says(&f, "chain", "KUBE-SERVICES") ||
			 (strstr(f.name, "/kube-proxy/") && fact_says(&f, "chain", "reject-chain"));
	}
	return found;
}

static bool has_no_pods(struct ask *a)
{
	return is_unanswered(a) && proxy_rejects_dns(a);
}

static bool is_refused(struct ask *a)
{
	return judge_inside(a) == INSIDE_REFUSED && !proxy_rejects_dns(a);
}

static bool is_silent(struct ask *a)
{
	return judge_inside(a) == INSIDE_SILENT && !proxy_rejects_dns(a);
}

static bool policy_denies(struct ask *a)
{
	return judge_inside(a) == INSIDE_DENIED;
}

static bool lacks_record(struct ask *a)
{
	return judge_inside(a) == INSIDE_NO_RECORD;
}

static bool only_pods_fail(struct ask *a)
{
	return judge_inside(a) == INSIDE_ONLY_PODS;
}

/* ---- lookups of a name outside the cluster ---- */

/* Returns whether the DNS server gave no answer or returned SERVFAIL. NXDOMAIN and REFUSED are
 * deliberate answers, and so no failures. */
static bool has_failed(const struct fact *lookup)
{
	return !fact_has(lookup, "rcode") || fact_says(lookup, "rcode", "2" /* SERVFAIL */);
}

static bool is_hijacked(const struct fact *lookup)
{
	return fact_has(lookup, "address") && fact_has(lookup, "search");
}

/* Returns whether `holds` is true for every client's lookup of the external name (--probe-name),
 * including the node's own lookup. */
static bool all_outside(struct ask *a, bool (*holds)(const struct fact *), struct fact *ret_of_node)
{
	bool found = false;
	struct fact f;

	if (!cluster_joined(a) || !ask_fact(a, "service/dns", &f))
		return false;
	for (const char *at = a->facts; facts_next(&at, "dns/outside/", &f); found = true) {
		if (!holds(&f))
			return false;
		ask_prove(a, &f);
	}
	return found && ask_fact(a, "dns/outside/node", ret_of_node);
}

/* Returns whether external names fail, and reads the answer of the node's own nameserver. */
static bool outside_fails(struct ask *a, struct fact *ret_upstream)
{
	struct fact f;

	if (!all_outside(a, has_failed, &f) || !ask_fact(a, "dns/upstream", ret_upstream) ||
	    !ask_fact(a, "kubelet/nameserver/1", &f))
		return false;
	ask_prove(a, ret_upstream);
	ask_fill(a, "server", f.value);
	return true;
}

static bool forwarding_fails(struct ask *a)
{
	struct fact upstream;

	return outside_fails(a, &upstream) && !has_failed(&upstream);
}

static bool upstream_is_dead(struct ask *a)
{
	struct fact upstream;

	return outside_fails(a, &upstream) && has_failed(&upstream);
}

static bool has_wildcard(struct ask *a)
{
	char domain[FACT_VALUE_SIZE];
	struct fact f;

	if (!all_outside(a, is_hijacked, &f))
		return false;
	ask_fill(a, "domain", fact_after(&f, "search", domain));
	return true;
}

/* Returns whether the node's local resolver fails, although its upstream server answers. */
static bool stub_is_dead(struct ask *a)
{
	struct fact f;

	if (!facts_find(a->facts, "dns/stub", &f) || fact_has(&f, "rcode"))
		return false;
	ask_prove(a, &f);
	return cluster_begins(a, "dns/upstream", "rcode");
}

static const struct check checks[] = {
	{FAULT_CLUSTER_DNS_WRONG_ADDRESS, address_is_wrong},
	{FAULT_DNS_CACHE_DEAD, cache_is_dead},
	{FAULT_DNS_DENIED, policy_denies},
	{FAULT_CLUSTER_DNS_WITHOUT_PODS, has_no_pods},
	{FAULT_CLUSTER_DNS_REFUSED, is_refused},
	{FAULT_CLUSTER_DNS_SILENT, is_silent},
	{FAULT_CLUSTER_DNS_NO_RECORD, lacks_record},
	{FAULT_CLUSTER_DNS_UPSTREAM, forwarding_fails},
	{FAULT_DNS_SEARCH_WILDCARD, has_wildcard},
	{FAULT_NODE_RESOLVER_DEAD, stub_is_dead},
	{FAULT_DNS_UPSTREAM_DEAD, upstream_is_dead, .hint = true},
	{FAULT_POD_DNS_FAILS, only_pods_fail, .hint = true},
};

const struct check_group doctor_dns_checks = {checks, ARRAY_SIZE(checks)};
