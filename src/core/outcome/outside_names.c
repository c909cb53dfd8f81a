/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/outside_names.h"

#include <string.h>

#define SECOND_NAME "a.root-servers.net"

const char *outside_names_choose(const struct outside_names *n, const char *setting)
{
	const bool is_default = strcmp(setting, SERVICE_DNS_OUTSIDE) == 0;

	return is_default && n->is_second_names_turn ? SECOND_NAME : setting;
}

/* Returns whether outside names have never worked, and enough queries have confirmed that. */
static bool is_never_resolved(const struct outside_names *n, const struct worked *worked)
{
	return n->n_failed >= OBSERVATION_FAILURES && !worked->has[WORKED_OUTSIDE_NAMES];
}

bool outside_names_is_due(const struct outside_names *n, const struct worked *worked,
			  uint64_t now_ms)
{
	return !is_never_resolved(n, worked) || now_ms >= n->queried_ms + OBSERVATION_BACKOFF_MS;
}

bool outside_names_is_failing(const struct outside_names *n, const struct worked *worked)
{
	return n->n_wildcard || (n->n_failed && !is_never_resolved(n, worked));
}

static bool is_resolved(const struct observation *o)
{
	return o->by != OUTCOME_BY_NOBODY && round_is_expected(ROUND_OUTSIDE_NAME, o->probe.reply);
}

/* Returns whether a query has failed. NXDOMAIN counts only if an outside name has had a record
 * before. */
static bool has_failed(const struct observation *o, const struct worked *worked)
{
	if (o->probe.reply == SERVICE_REPLY_NO_NAME)
		return worked->has[WORKED_OUTSIDE_RECORD];
	return observation_has_failed(ROUND_OUTSIDE_NAME, o);
}

static void mark_working(const struct observation *o, bool works[WORKED__COUNT])
{
	works[WORKED_OUTSIDE_NAMES] |= is_resolved(o);
	works[WORKED_OUTSIDE_RECORD] |= o->probe.reply == SERVICE_REPLY_ARRIVED;
}

/* Counts the rounds in a row with a wildcard answer. After a round without one, moves on to the
 * next search domain. */
static void take_search(struct outside_names *n, const struct observation *search)
{
	if (observation_has_failed(ROUND_SEARCH_DOMAIN, search)) {
		n->wildcard = *search;
		n->n_wildcard++;
	} else {
		n->n_wildcard = 0;
		n->search_turn++;
	}
}

void outside_names_take(struct outside_names *n, const struct round *canary,
			const struct round *node, uint64_t now_ms, const struct worked *worked,
			bool works[WORKED__COUNT])
{
	const struct observation inside = observation_choose(ROUND_INSIDE_NAME, canary, node);
	const struct observation own = observation_choose(ROUND_OUTSIDE_NAME, canary, node);
	const struct observation at_pod = observation_choose(ROUND_DNS_POD, canary, node);
	const struct observation search = observation_choose(ROUND_SEARCH_DOMAIN, canary, node);
	/* If cluster names fail, too, core/outcome/service_check.h reports that instead. */
	const bool has_own_failed =
		inside.probe.reply == SERVICE_REPLY_ARRIVED && has_failed(&own, worked);
	const bool has_pod_failed = has_failed(&at_pod, worked);

	take_search(n, &search);
	if (own.by == OUTCOME_BY_NOBODY && at_pod.by == OUTCOME_BY_NOBODY)
		return;
	n->queried_ms = now_ms;
	n->pod_turn += !has_pod_failed;
	n->n_failed = has_own_failed || has_pod_failed ? n->n_failed + 1 : 0;
	n->failed = has_pod_failed && !has_own_failed ? at_pod : own;
	text_copy(n->dns_pod, sizeof(n->dns_pod), has_pod_failed ? n->queried_pod : "");
	n->is_second_names_turn ^= own.probe.reply == SERVICE_REPLY_NO_NAME ||
				   at_pod.probe.reply == SERVICE_REPLY_NO_NAME;
	mark_working(&own, works);
	mark_working(&at_pod, works);
}

static void add_failure(const struct outside_names *n, const struct worked *worked,
			struct conditions *ret)
{
	const bool is_nxdomain = n->failed.probe.reply == SERVICE_REPLY_NO_NAME;
	char server[NODE_POD_NAME_SIZE * 4 + 20], ip[IP_STRLEN];
	struct condition *c;
	struct text more;

	if (n->dns_pod[0])
		text_add(&TEXT(server), "the DNS pod %s", TEXT_ESCAPED(n->dns_pod));
	else
		text_add(&TEXT(server), "cluster DNS at %s", ip_format(&n->failed.probe.to.ip, ip));
	if (worked->has[WORKED_OUTSIDE_NAMES]) {
		c = conditions_add(ret, FAULT_DNS_OUTSIDE_FAILING,
				   "%s no longer resolves names outside the cluster", server);
		more = TEXT_MORE(c->text);
		if (is_nxdomain)
			text_add(&more, ": it returns NXDOMAIN for %s", n->failed.probe.name);
		condition_advise(
			c,
			"If the cluster is meant to have no internet access, set "
			"FLANNELD_PROBE_NAME=off, or delete %s/%s",
			TEXT_ESCAPED(worked->run_dir),
			worked_file(is_nxdomain ? WORKED_OUTSIDE_RECORD : WORKED_OUTSIDE_NAMES));
	} else {
		c = conditions_add(ret, FAULT_DNS_INSIDE_ONLY,
				   "cluster DNS does not resolve the outside name %s",
				   n->failed.probe.name);
	}
	text_add(&TEXT(c->diagnose), "loden doctor");
}

static void add_wildcard(const struct round_probe *p, const char *outside, struct conditions *ret)
{
	const bool has_domain = text_begins(p->name, outside) && p->name[strlen(outside)] == '.';
	const char *domain = has_domain ? p->name + strlen(outside) + 1 : p->name;
	struct condition *c = conditions_add(
		ret, FAULT_DNS_SEARCH_WILDCARD,
		"the search domain %s has a wildcard record, so pods get wrong addresses", domain);

	condition_set_fix(c, TEMPLATE_OF("domain", domain));
}

void outside_names_status(const struct outside_names *n, const struct worked *worked,
			  struct status *s)
{
	struct outcome *dns = &s->outcomes[OUTCOME_DNS];

	if (conditions_find(&s->conditions, FAULT_DNS_UNANSWERED))
		return;
	if (n->n_failed && worked->has[WORKED_OUTSIDE_NAMES]) {
		observation_make_unknown(dns, "the last query for an outside name failed");
		dns->observer = n->failed.by;
		dns->probe = observation_probe(&n->failed);
	}
	if (n->n_wildcard)
		observation_make_unknown(dns, "a search domain may have a wildcard record");
	if (n->n_failed >= OBSERVATION_FAILURES)
		add_failure(n, worked, &s->conditions);
	if (n->n_wildcard >= OBSERVATION_FAILURES)
		add_wildcard(&n->wildcard.probe, n->failed.probe.name, &s->conditions);
}
