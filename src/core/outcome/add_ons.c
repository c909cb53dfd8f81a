/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/add_ons.h"

static bool has_proxy_failed(const struct add_ons_round *r)
{
	/* Without either sign, the node may have no kube-proxy, or one with another health port. */
	const bool is_known = r->has_proxy_worked || r->is_proxy_pod_unready;

	if (r->proxy == SERVICE_REPLY_NONE || r->proxy == SERVICE_REPLY_NO_LISTENER)
		return is_known;
	return r->proxy == SERVICE_REPLY_ERROR;
}

uint64_t add_ons_take(struct add_ons *a, const struct add_ons_round *round)
{
	a->last = *round;
	a->n_proxy_failed = has_proxy_failed(round) ? a->n_proxy_failed + 1 : 0;
	a->n_denied = round->deniers[0] ? a->n_denied + 1 : 0;
	return a->n_proxy_failed || a->n_denied ? OBSERVATION_RETRY_MS : OBSERVATION_EVERY_MS;
}

static void add_proxy(const struct add_ons_round *r, const char *run_dir, struct conditions *ret)
{
	struct condition *c = conditions_add(ret, FAULT_KUBE_PROXY_DOWN,
					     "kube-proxy does not update the rules for Services: ");
	struct text cause = TEXT_MORE(c->text);

	if (r->proxy == SERVICE_REPLY_ERROR) {
		text_add(&cause, "it reports no recent sync");
	} else if (r->proxy == SERVICE_REPLY_NONE) {
		text_add(&cause, "it does not answer its health check");
	} else if (r->is_proxy_pod_unready) {
		text_add(&cause, "its pod is not ready, and its health port is closed");
	} else {
		text_add(&cause, "its health port has closed");
		condition_advise(c,
				 "If you have replaced kube-proxy or moved its ports, delete %s/%s",
				 TEXT_ESCAPED(run_dir), worked_file(WORKED_KUBE_PROXY));
	}
	text_add(&TEXT(c->diagnose), "loden doctor");
}

static void add_denial(const struct add_ons_round *r, struct conditions *ret)
{
	struct condition *c = conditions_add(ret, FAULT_DNS_DENIED,
					     "policies deny cluster DNS to all pods outside %s: %s",
					     SERVICE_DNS_NAMESPACE, r->deniers);

	text_add(&TEXT(c->diagnose), "loden doctor");
}

void add_ons_status(const struct add_ons *a, const char *run_dir, struct status *s)
{
	if (a->last.proxy == SERVICE_REPLY_BLOCKED)
		observation_make_unknown(&s->outcomes[OUTCOME_SERVICES],
					 "kube-proxy cannot be asked on 127.0.0.1");
	if (a->n_proxy_failed)
		observation_make_unknown(&s->outcomes[OUTCOME_SERVICES],
					 "the last health check of kube-proxy failed");
	if (a->n_proxy_failed >= OBSERVATION_FAILURES)
		add_proxy(&a->last, run_dir, &s->conditions);
	if (a->n_denied >= OBSERVATION_FAILURES)
		add_denial(&a->last, &s->conditions);
}
