/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/doctor_dns.h"

#include <string.h>

#include "diag/cmd/policies.h"
#include "diag/model/kube_facts.h"
#include "diag/os/why/tables.h"
#include "model/service.h"

#define INSIDE "dns/inside/"

static void add_service(const struct ip *server, const struct opts *o, struct arena *a,
			struct text *more)
{
	static const struct kube_ref ref = {KUBE_REF_SERVICE, SERVICE_DNS_NAMESPACE,
					    SERVICE_DNS_APP};
	char answer[4 * FACT_VALUE_SIZE] = "";
	struct kube_ask *ask = NULL;
	const struct ip *ip;
	struct err err;

	if (kube_ask_new(o, &ask, &err) == 0)
		kube_ask_facts(ask, KUBE_OBJECTS_ITSELF, &ref, "", &TEXT(answer), &err);
	kube_ask_free(ask);
	ip = &kube_facts_find(kube_facts_parse(answer, a), &ref)->ip[!ip_is_v4(server)];
	if (ip_is_set(ip) && !ip_eq(ip, server))
		facts_add(more, "dns/other-service", "%s", ip_format(ip, (char[IP_STRLEN]){""}));
}

/* Returns whether a policy denies the client's queries to `to`, and if so, writes the fact. */
static bool add_denial(struct review *r, const char *client, const struct ip *to, uint16_t port,
		       bool is_enforced, struct text *more)
{
	const struct ip node = tables_source(to);
	struct review_flow f = policies_flow(&node, to, port, true);
	char headline[FACT_VALUE_SIZE] = "", reason[FACT_VALUE_SIZE];
	struct review_verdict v;
	const char *side;

	/* Fails for the client "node", which so keeps the node's address. */
	ip_parse(client, &f.flow.from);
	v = review_judge(r, &f);
	side = judge_denies(&v.reason[NETPOL_OUT]) ? "egress" : "ingress";
	review_summarize(r, &f, &TEXT(headline), &TEXT(reason));
	if (headline[0])
		facts_add(more, FACT_NAME("dns/denied/%s", client), "%s (%s)",
			  is_enforced ? side : "possibly", headline);
	return headline[0];
}

/* Adds a fact for each DNS client that got no answer because a policy denies its queries. The
 * policies are judged even if a program other than Loden may enforce them. */
static void add_denials(const char *facts, const struct ip *server, bool has_api,
			const struct opts *o, struct text *more)
{
	const bool is_enforced = policies_mode(o, true) == NETPOL_ON;
	const bool leads_to_dns_pods =
		!facts_find(facts, "dns/cache", &(struct fact){0}) &&
		!facts_find(more->buf, "dns/other-service", &(struct fact){0});
	struct policies p = {.profiles = true};
	struct err err = {"the API server does not answer"};
	struct review review;
	struct mistakes m;
	bool is_loaded;

	policies_begin(&p, o);
	is_loaded = has_api && policies_load(&p, o, &err) == 0;
	review = policies_review(&p);
	m = policies_mistakes(&p, &review);
	if (leads_to_dns_pods)
		mistakes_prepare(&m);
	for (struct fact f; facts_next(&facts, INSIDE, &f);) {
		const char *client = f.name + strlen(INSIDE);

		/* Loden drops denied packets, so its policies cause no refusal. Other policy
		 * engines may reject packets. */
		if (fact_has(&f, "rcode") || (is_enforced && fact_has(&f, "refused")))
			continue;
		if (!is_loaded && is_enforced)
			facts_unknown(more, FACT_NAME("dns/denied/%s", client), err.text);
		else if (!m.n_dns)
			add_denial(&review, client, server, SERVICE_DNS_PORT, is_enforced, more);
		for (size_t i = 0; i < m.n_dns; i++) {
			const struct ip *to = &m.dns[i].pod->ip[!ip_is_v4(server)];

			if (add_denial(&review, client, to, m.dns[i].port, is_enforced, more))
				break;
		}
	}
	policies_fini(&p);
}

const char *doctor_dns_explain(const char *facts, const struct opts *o, struct arena *a)
{
	char buf[8 * FACT_VALUE_SIZE] = "";
	struct text more = TEXT(buf);
	bool has_failure = false, has_api;
	struct ip server;
	struct fact f;

	for (const char *at = facts; facts_next(&at, INSIDE, &f);)
		has_failure |= !fact_says(&f, "rcode", "0");
	if (!has_failure || !facts_find(facts, "service/dns", &f) || !ip_parse(f.value, &server))
		return facts;
	has_api = facts_find(facts, "api/tls", &f) && fact_has(&f, "answered");
	if (has_api)
		add_service(&server, o, a, &more);
	add_denials(facts, &server, has_api, o, &more);
	return arena_printf(a, "%s%s", facts, buf);
}
