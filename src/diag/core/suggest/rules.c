/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/rules.h"

#include <string.h>

#include "base/hash.h"
#include "diag/core/suggest/backends.h"
#include "diag/core/suggest/permits.h"

/* Bytes of the workload's name in a policy name: 253, minus the prefix and a hash. */
#define NAME_BYTES	     230
/* A target's ports count as varying if one client uses this many undeclared ports. */
#define VARYING_PORTS	     3
#define FIRST_EPHEMERAL_PORT 32768 /* the default of net.ipv4.ip_local_port_range */

static const char *const evidence_words[] = {
	[DRAFT_IMPLIED] = ": not seen, but needed when pods move",
	[DRAFT_SAME_SERVICE] = ": not seen, but the Service has several workloads",
	[DRAFT_SEEN] = "",
};

static bool has_ports(const struct suggestion_rule *r, const struct draft_permit *p, size_t n)
{
	for (size_t i = 0; i < n && r->n_ports == n; i++) {
		if (r->ports[i].protocol != p[i].protocol || r->ports[i].first != p[i].port)
			return false;
	}
	return r->n_ports == n;
}

/* Lists the target for a warning if its ports seem to vary. `p` are the `n` permits of one peer. */
static void note_varying_ports(struct draft *d, const struct draft_permit *p, size_t n)
{
	struct draft_workload *target = p->direction == NETPOL_IN ? p->subject : p->workload;
	size_t n_undeclared = 0;
	bool is_ephemeral = false;

	for (size_t i = 0; target && i < n; i++) {
		if (backends_declares(d, target, p[i].protocol, p[i].port))
			continue;
		n_undeclared++;
		is_ephemeral |= p[i].port >= FIRST_EPHEMERAL_PORT;
	}
	if (n_undeclared >= VARYING_PORTS || is_ephemeral)
		draft_list(d, DRAFT_VARYING_PORTS, "%s/%s", target->of->namespace,
			   target->of->name);
}

/* Adds the `n` permits of one peer to the rule with the same ports, or to a new rule. A rule allows
 * each of its ports to each of its peers, so only peers with the same ports can share a rule. */
static void add_peer(struct draft *d, struct suggestion_policy *policy,
		     const struct draft_permit *p, size_t n)
{
	struct suggestion_rule *rule = policy->rules[p->direction];
	const struct suggestion_rule *end = rule + policy->n_rules[p->direction];
	enum draft_evidence evidence = p->peer > DRAFT_ALL_PODS ? DRAFT_IMPLIED : DRAFT_SEEN;

	/* A ping has no port; only the advice of `why` allows pings. */
	if (!netpol_protocol_name(p->protocol))
		n = 0;
	while (rule < end && !has_ports(rule, p, n))
		rule++;
	if (rule == end) {
		*rule = (struct suggestion_rule){"", .n_ports = n};
		rule->ports = arena_array(d->a, struct netpol_port, n);
	}
	for (size_t i = 0; i < n; i++) {
		rule->ports[i] = (struct netpol_port){p[i].protocol, p[i].port, p[i].port};
		evidence = MAX(evidence, p[i].evidence);
	}
	note_varying_ports(d, p, n);
	rule->comment = arena_printf(d->a, "%s%s%s\n", rule->comment, permits_add_peer(d, p, rule),
				     evidence_words[evidence]);
	/* Count a new rule only if it has peers, because a rule without peers would allow all. */
	policy->n_rules[p->direction] += rule == end && rule->n_peers;
}

void rules_add(struct draft *d, struct suggestion_policy *policy, const struct draft_permit *p,
	       size_t n)
{
	for (size_t first = 0, i = 1; i <= n; i++) {
		struct suggestion_rule **rules = &policy->rules[p[first].direction];

		if (i < n && permits_share_peer(&p[first], &p[i]))
			continue;
		if (!*rules)
			*rules = arena_array(d->a, struct suggestion_rule, n);
		add_peer(d, policy, &p[first], i - first);
		first = i;
	}
}

const char *rules_policy_name(const struct draft *d, const struct draft_workload *w)
{
	const char *name = w->of->name;
	const bool is_taken =
		w > d->workloads && draft_covers(d, w - 1) && strcmp(w[-1].of->name, name) == 0;
	size_t n = MIN(strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-."), (size_t)NAME_BYTES);

	if (!name[n] && !is_taken)
		return arena_printf(d->a, "allow-%s", name);
	while (n && strchr("-.", name[n - 1]))
		n--;
	return arena_printf(d->a, "allow-%.*s-%08x", (int)n, name,
			    (uint32_t)hash_text(hash_text(HASH_SEED, w->of->kind), name));
}
