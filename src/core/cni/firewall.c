/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/firewall.h"

#include <string.h>

#include "core/cni/owner.h"

#define FORWARD "FORWARD"
#define PODS	"CNI-FORWARD"
#define STAGE_1 "CNI-ISOLATION-STAGE-1"
#define STAGE_2 "CNI-ISOLATION-STAGE-2"

/* The reference plugin finds the rules by these comments, too. */
#define COMMENT	       "CNI firewall plugin rules"
#define COMMENT_ADMIN  "CNI firewall plugin admin overrides"
#define COMMENT_POLICY COMMENT " (ingressPolicy: same-bridge|isolated)"

#define SHARED_MAX 6

const char *const firewall_chains[] = {PODS, FORWARD, STAGE_1, STAGE_2};
static_assert(ARRAY_SIZE(firewall_chains) == FIREWALL_CHAINS, "all chains");

const char *const firewall_policy_names[] = {"open", "same-bridge", "isolated"};
static_assert(ARRAY_SIZE(firewall_policy_names) == FIREWALL_POLICY__COUNT, "a name for each");

bool firewall_policy_parse(const char *name, enum firewall_policy *ret)
{
	for (unsigned i = 0; i < FIREWALL_POLICY__COUNT; i++) {
		if (strcmp(name, firewall_policy_names[i]) == 0) {
			*ret = (enum firewall_policy)i;
			return true;
		}
	}
	return false;
}

/* ---- what is wanted ---- */

static struct filter_rule jump(const char *chain, const char *to, const char *comment)
{
	return (struct filter_rule){.chain = chain, .jump = to, .comment = comment, .first = true};
}

static struct filter_rule drop(const char *chain, const char *iif, const char *oif,
			       const char *comment)
{
	struct filter_rule r = {.chain = chain, .comment = comment, .first = true};

	r.match.verdict = FW_DROP;
	text_copy(r.match.iif, sizeof(r.match.iif), iif);
	text_copy(r.match.oif, sizeof(r.match.oif), oif);
	return r;
}

/* The rules that all pods need, or all of a bridge. Each is put in front of the earlier ones. */
static size_t list_shared(const struct firewall_pod *pod, struct filter_rule ret[SHARED_MAX])
{
	static const char *const comments[] = {
		[FIREWALL_OPEN] = "",
		[FIREWALL_SAME_BRIDGE] = COMMENT " (ingressPolicy: same-bridge)",
		[FIREWALL_ISOLATED] = COMMENT " (ingressPolicy: isolated)",
	};
	const char *comment = comments[pod->policy];
	struct filter_rule *r = ret;

	*r++ = jump(FORWARD, PODS, COMMENT);
	*r++ = jump(PODS, pod->admin_chain, COMMENT_ADMIN);
	if (pod->policy == FIREWALL_OPEN)
		return (size_t)(r - ret);
	*r++ = jump(FORWARD, STAGE_1, COMMENT_POLICY);
	*r = jump(STAGE_1, STAGE_2, comment);
	text_copy(r->match.iif, sizeof(r->match.iif), pod->bridge);
	text_copy(r->match.oif, sizeof(r->match.oif), pod->bridge);
	r++->oif_not = true;
	if (pod->policy == FIREWALL_ISOLATED)
		*r++ = drop(STAGE_1, pod->bridge, pod->bridge, comment);
	*r++ = drop(STAGE_2, "", pod->bridge, COMMENT_POLICY);
	return (size_t)(r - ret);
}

/* The two accepts of an address. */
static void fill_accepts(const struct firewall_pod *pod, const struct cidr *addr,
			 struct filter_rule ret[2])
{
	for (size_t i = 0; i < 2; i++) {
		ret[i] = (struct filter_rule){.chain = PODS, .comment = pod->comment};
		ret[i].match.verdict = FW_ACCEPT;
	}
	ret[0].match.daddr = cidr_host(&addr->ip);
	ret[0].established = true;
	ret[1].match.saddr = cidr_host(&addr->ip);
}

/* ---- what is there ---- */

static bool same_shared(const struct filter_rule *want, const struct filter_rule *have)
{
	return strcmp(want->chain, have->chain) == 0 && strcmp(want->comment, have->comment) == 0 &&
	       strcmp(want->jump ? want->jump : "", have->jump ? have->jump : "") == 0 &&
	       strcmp(want->match.iif, have->match.iif) == 0 &&
	       strcmp(want->oif_not ? "" : want->match.oif, have->match.oif) == 0;
}

static bool same_accept(const struct filter_rule *want, const struct filter_rule *have)
{
	return strcmp(want->chain, have->chain) == 0 && have->match.verdict == FW_ACCEPT &&
	       cidr_eq(&want->match.saddr, &have->match.saddr) &&
	       cidr_eq(&want->match.daddr, &have->match.daddr);
}

static bool find(const struct firewall_rules *have, const struct filter_rule *want,
		 bool (*same)(const struct filter_rule *want, const struct filter_rule *have))
{
	for (size_t i = 0; i < have->n; i++) {
		if (same(want, &have->v[i]))
			return true;
	}
	return false;
}

/* Is it about one of these addresses? */
static bool is_about(const struct filter_rule *have, const struct cidr *addrs, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct cidr host = cidr_host(&addrs[i].ip);

		if (cidr_eq(&host, &have->match.saddr) || cidr_eq(&host, &have->match.daddr))
			return true;
	}
	return false;
}

static bool is_accept(const struct filter_rule *have)
{
	return strcmp(have->chain, PODS) == 0 && !have->jump && have->match.verdict == FW_ACCEPT;
}

static bool has_key(const struct filter_rule *have, const char *key)
{
	return cni_owner_has(key, have->comment);
}

/* ---- plans ---- */

static void begin(const struct firewall_rules *have, size_t n_new, size_t n_addrs, struct arena *a,
		  struct firewall_change *ret)
{
	*ret = (struct firewall_change){
		.add = {.v = arena_array(a, struct filter_rule, n_new)},
		.gone = arena_array(a, uint64_t, have->n),
		.addrs = arena_array(a, struct cidr, have->n + n_addrs),
	};
}

static void add_gone(struct firewall_change *ret, const struct filter_rule *r)
{
	ret->gone[ret->n_gone++] = r->handle;
	if (cidr_is_set(&r->match.saddr)) /* the other rule of the pair has it, too */
		ret->addrs[ret->n_addrs++] = r->match.saddr;
}

void firewall_plan_add(const struct firewall_pod *pod, const struct firewall_rules *have,
		       struct arena *a, struct firewall_change *ret)
{
	struct filter_rule shared[SHARED_MAX];
	const size_t n = list_shared(pod, shared);

	begin(have, SHARED_MAX + 2 * pod->n_addrs, 0, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct filter_rule *r = &have->v[i];

		if (is_accept(r) && (has_key(r, pod->key) || is_about(r, pod->addrs, pod->n_addrs)))
			add_gone(ret, r);
	}
	for (size_t i = 0; i < n; i++) {
		if (!find(have, &shared[i], same_shared))
			ret->add.v[ret->add.n++] = shared[i];
	}
	ret->shared = ret->add.n > 0;
	for (size_t i = 0; i < pod->n_addrs; i++, ret->add.n += 2)
		fill_accepts(pod, &pod->addrs[i], &ret->add.v[ret->add.n]);
}

/* Has another attachment got the address since? */
static bool is_taken(const struct firewall_rules *have, const char *key, const struct cidr *addr)
{
	for (size_t i = 0; i < have->n; i++) {
		const struct filter_rule *r = &have->v[i];

		if (is_accept(r) && *r->comment && !has_key(r, key) && is_about(r, addr, 1))
			return true;
	}
	return false;
}

void firewall_plan_del(const struct firewall_pod *pod, const struct firewall_rules *have,
		       struct arena *a, struct firewall_change *ret)
{
	begin(have, 0, pod->n_addrs, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct filter_rule *r = &have->v[i];
		/* The reference plugin's rules have no comment. A rule with one may belong to
		 * another pod that has the address now. */
		const bool theirs = !*r->comment && is_about(r, pod->addrs, pod->n_addrs);

		if (is_accept(r) && (has_key(r, pod->key) || theirs))
			add_gone(ret, r);
	}
	for (size_t i = 0; i < pod->n_addrs; i++) {
		if (!is_taken(have, pod->key, &pod->addrs[i]))
			ret->addrs[ret->n_addrs++] = cidr_host(&pod->addrs[i].ip);
	}
}

static bool is_listed(const struct filter_rule *have, const char *const *keys, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (has_key(have, keys[i]))
			return true;
	}
	return false;
}

void firewall_plan_gc(const char *network, const char *const *keys, size_t n_keys,
		      const struct firewall_rules *have, struct arena *a,
		      struct firewall_change *ret)
{
	char key[CNI_OWNER_KEY_SIZE];

	cni_owner_network_key(network, key);
	begin(have, 0, 0, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct filter_rule *r = &have->v[i];

		if (is_accept(r) && has_key(r, key) && !is_listed(r, keys, n_keys))
			add_gone(ret, r);
	}
}

const struct filter_rule *firewall_missing(const struct firewall_pod *pod,
					   const struct firewall_rules *have, struct arena *a)
{
	const size_t n_max = SHARED_MAX + 2 * pod->n_addrs;
	struct filter_rule *want = arena_array(a, struct filter_rule, n_max);
	size_t n = list_shared(pod, want);

	for (size_t i = 0; i < n; i++) {
		if (!find(have, &want[i], same_shared))
			return &want[i];
	}
	for (size_t i = 0; i < pod->n_addrs; i++) {
		fill_accepts(pod, &pod->addrs[i], want);
		for (size_t k = 0; k < 2; k++) {
			if (!find(have, &want[k], same_accept))
				return &want[k];
		}
	}
	return NULL;
}

void firewall_format(const struct filter_rule *r, struct text *t)
{
	const struct fw_rule *m = &r->match;
	char buf[CIDR_STRLEN];

	if (cidr_is_set(&m->saddr))
		text_add(t, "-s %s ", cidr_format(&m->saddr, buf));
	if (cidr_is_set(&m->daddr))
		text_add(t, "-d %s ", cidr_format(&m->daddr, buf));
	if (m->iif[0])
		text_add(t, "-i %s ", m->iif);
	if (m->oif[0])
		text_add(t, "%s-o %s ", r->oif_not ? "! " : "", m->oif);
	if (r->established)
		text_add(t, "-m conntrack --ctstate RELATED,ESTABLISHED ");
	if (r->jump)
		text_add(t, "-j %s", r->jump);
	else
		text_add(t, "-j %s", m->verdict == FW_DROP ? "DROP" : "ACCEPT");
}
