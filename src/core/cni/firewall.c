/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/firewall.h"

#include <string.h>

#include "core/cni/owner.h"

#define FORWARD "FORWARD"
#define PODS	"CNI-FORWARD"
#define STAGE_1 "CNI-ISOLATION-STAGE-1"
#define STAGE_2 "CNI-ISOLATION-STAGE-2"

/* The comments of the shared rules. The reference plugin finds its rules by the same texts. */
#define COMMENT	       "CNI firewall plugin rules"
#define COMMENT_ADMIN  "CNI firewall plugin admin overrides"
#define COMMENT_POLICY COMMENT " (ingressPolicy: same-bridge|isolated)"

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

/* Adds a rule with a packet counter, because iptables gives each of its rules a counter. */
static void add(struct nft_rules *to, const char *chain, struct nft_rule rule, struct arena *a)
{
	rule.counter = true;
	to->v = arena_room(a, to->v, to->n, &to->room, sizeof(*to->v));
	to->v[to->n++] = (struct nft_listed){chain, nft_rule_copy(&rule, a)};
}

#define JUMP(to, why) .action = NFT_DO_JUMP, .chain = (to), .comment = (why)
#define DROP(why)     .action = NFT_DO_DROP, .comment = (why)

/* Lists the rules that all pods share, or all pods of a bridge. Each rule is inserted before the
 * rules listed earlier. */
static struct nft_rules list_shared(const struct firewall_pod *pod, struct arena *a)
{
	const char *why = pod->policy == FIREWALL_ISOLATED ? COMMENT " (ingressPolicy: isolated)"
							   : COMMENT
				  " (ingressPolicy: same-bridge)";
	struct nft_rules l = {0};
	struct nft_match from, to;

	add(&l, FORWARD, (struct nft_rule){JUMP(PODS, COMMENT)}, a);
	add(&l, PODS, (struct nft_rule){JUMP(pod->admin_chain, COMMENT_ADMIN)}, a);
	if (pod->policy == FIREWALL_OPEN)
		return l;
	from = nft_match_is(NFT_FIELD_IIF, nft_value_name(pod->bridge));
	to = nft_match_is(NFT_FIELD_OIF, nft_value_name(pod->bridge));
	add(&l, FORWARD, (struct nft_rule){JUMP(STAGE_1, COMMENT_POLICY)}, a);
	add(&l, STAGE_1,
	    (struct nft_rule){NFT_MATCHES(from, nft_match_not(to)), JUMP(STAGE_2, why)}, a);
	if (pod->policy == FIREWALL_ISOLATED)
		add(&l, STAGE_1, (struct nft_rule){NFT_MATCHES(from, to), DROP(why)}, a);
	add(&l, STAGE_2, (struct nft_rule){NFT_MATCHES(to), DROP(COMMENT_POLICY)}, a);
	return l;
}

/* Adds two accept rules for each of the pod's addresses. */
static void add_accepts(const struct firewall_pod *pod, struct nft_rules *to, struct arena *a)
{
	const struct nft_match established = {.test = NFT_TEST_XT_ESTABLISHED};

	for (size_t i = 0; i < pod->n_addrs; i++) {
		const struct cidr host = cidr_host(&pod->addrs[i].ip);

		add(to, PODS,
		    (struct nft_rule){NFT_MATCHES(nft_match_daddr(&host), established),
				      .action = NFT_DO_ACCEPT, .comment = pod->comment},
		    a);
		add(to, PODS,
		    (struct nft_rule){NFT_MATCHES(nft_match_saddr(&host)), .action = NFT_DO_ACCEPT,
				      .comment = pod->comment},
		    a);
	}
}

/* ---- what is there ---- */

/* Returns the single host that the rule matches as source, or as destination; unset = none. */
static struct cidr host_of(const struct nft_rule *r, bool source)
{
	for (size_t i = 0; i < r->n_matches * 2; i++) {
		const bool v6 = i % 2;
		const struct nft_match *m = &r->matches[i / 2];
		const struct ip ip = ip_from_bytes(m->value.b, v6 ? 16 : 4);
		const enum nft_field field = source ? NFT_FIELD_SADDR(v6) : NFT_FIELD_DADDR(v6);
		const bool is_host = !m->other.b[v6 ? 15 : 3];

		if (m->key[0] == field && m->test == NFT_TEST_EQUAL && !m->negated && is_host)
			return cidr_host(&ip);
	}
	return (struct cidr){0};
}

static bool is_accept(const struct nft_listed *have)
{
	return strcmp(have->chain, PODS) == 0 && have->rule.action == NFT_DO_ACCEPT;
}

/* Returns whether `have` is the wanted rule. Accept rules are compared only by their address: the
 * reference plugin's rules have no comment, and nft may have translated their other matches. */
static bool is_same(const struct nft_listed *want, const struct nft_listed *have)
{
	const bool source = want->rule.n_matches == 1;
	const struct cidr a = host_of(&want->rule, source), b = host_of(&have->rule, source);

	if (is_accept(want))
		return is_accept(have) && cidr_eq(&a, &b);
	return strcmp(want->chain, have->chain) == 0 && nft_rule_eq(&want->rule, &have->rule);
}

static bool find(const struct nft_rules *have, const struct nft_listed *want)
{
	for (size_t i = 0; i < have->n; i++) {
		if (is_same(want, &have->v[i]))
			return true;
	}
	return false;
}

/* Returns whether the rule's source or destination is one of these addresses. */
static bool is_about(const struct nft_listed *have, const struct cidr *addrs, size_t n)
{
	const struct cidr from = host_of(&have->rule, true), to = host_of(&have->rule, false);

	for (size_t i = 0; i < n; i++) {
		if (ip_eq(&addrs[i].ip, &from.ip) || ip_eq(&addrs[i].ip, &to.ip))
			return true;
	}
	return false;
}

static bool has_key(const struct nft_listed *have, const char *key)
{
	return cni_owner_ends(key, NULL, 0, have->rule.comment);
}

/* ---- plans ---- */

static void begin(const struct nft_rules *have, size_t n_addrs, struct arena *a,
		  struct firewall_change *ret)
{
	*ret = (struct firewall_change){
		.gone = arena_array(a, uint64_t, have->n),
		.addrs = arena_array(a, struct cidr, have->n + n_addrs),
	};
}

static void add_gone(struct firewall_change *ret, const struct nft_listed *r)
{
	const struct cidr from = host_of(&r->rule, true);

	ret->gone[ret->n_gone++] = r->rule.handle;
	if (cidr_is_set(&from)) /* count each address once, although it has two rules */
		ret->addrs[ret->n_addrs++] = from;
}

void firewall_plan_add(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret)
{
	const struct nft_rules shared = list_shared(pod, a);

	begin(have, 0, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct nft_listed *r = &have->v[i];

		if (is_accept(r) && (has_key(r, pod->key) || is_about(r, pod->addrs, pod->n_addrs)))
			add_gone(ret, r);
	}
	for (size_t i = 0; i < shared.n; i++) {
		if (!find(have, &shared.v[i]))
			add(&ret->add, shared.v[i].chain, shared.v[i].rule, a);
	}
	ret->shared = ret->add.n > 0;
	add_accepts(pod, &ret->add, a);
}

/* Returns whether another attachment has this address now. */
static bool is_taken(const struct nft_rules *have, const char *key, const struct cidr *addr)
{
	for (size_t i = 0; i < have->n; i++) {
		const struct nft_listed *r = &have->v[i];

		if (is_accept(r) && r->rule.comment && !has_key(r, key) && is_about(r, addr, 1))
			return true;
	}
	return false;
}

void firewall_plan_del(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret)
{
	begin(have, pod->n_addrs, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct nft_listed *r = &have->v[i];
		/* The reference plugin's rules have no comment. A rule with a comment may belong to
		 * another pod that has the address now. */
		const bool theirs = !r->rule.comment && is_about(r, pod->addrs, pod->n_addrs);

		if (is_accept(r) && (has_key(r, pod->key) || theirs))
			add_gone(ret, r);
	}
	for (size_t i = 0; i < pod->n_addrs; i++) {
		if (!is_taken(have, pod->key, &pod->addrs[i]))
			ret->addrs[ret->n_addrs++] = cidr_host(&pod->addrs[i].ip);
	}
}

void firewall_plan_gc(const char *network, const char *const *keys, size_t n_keys,
		      const struct nft_rules *have, struct arena *a, struct firewall_change *ret)
{
	char key[CNI_OWNER_KEY_SIZE];

	cni_owner_network_key(network, key);
	begin(have, 0, a, ret);
	for (size_t i = 0; i < have->n; i++) {
		const struct nft_listed *r = &have->v[i];

		if (is_accept(r) && cni_owner_ends(key, keys, n_keys, r->rule.comment))
			add_gone(ret, r);
	}
}

const struct nft_listed *firewall_missing(const struct firewall_pod *pod,
					  const struct nft_rules *have, struct arena *a)
{
	struct nft_rules want = list_shared(pod, a);

	add_accepts(pod, &want, a);
	for (size_t i = 0; i < want.n; i++) {
		if (!find(have, &want.v[i]))
			return &want.v[i];
	}
	return NULL;
}

void firewall_format(const struct nft_rule *r, struct text *t)
{
	char buf[CIDR_STRLEN];

	for (const struct nft_match *m = r->matches; m < r->matches + r->n_matches; m++) {
		const bool source = r->n_matches == 1;
		const struct cidr host = host_of(r, source);

		if (m->test == NFT_TEST_XT_ESTABLISHED)
			text_add(t, "-m conntrack --ctstate RELATED,ESTABLISHED ");
		else if (cidr_is_set(&host))
			text_add(t, "-%c %s ", source ? 's' : 'd', cidr_format(&host, buf));
		else
			text_add(t, "%s-%c %s ", m->negated ? "! " : "",
				 m->key[0] == NFT_FIELD_IIF ? 'i' : 'o', (const char *)m->value.b);
	}
	text_add(t, "-j %s", r->chain ? r->chain : r->action == NFT_DO_DROP ? "DROP" : "ACCEPT");
}
