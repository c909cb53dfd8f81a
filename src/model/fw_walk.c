/* SPDX-License-Identifier: Apache-2.0 */
#include "model/fw_walk.h"

#include <string.h>

const char *const fw_effect_names[] = {"none", "accept", "drop", "return", "jump", "goto"};
static_assert(ARRAY_SIZE(fw_effect_names) == FW_EFFECT__COUNT, "an effect without a name");

const char *const fw_scope_names[] = {"all", "place", "some"};
static_assert(ARRAY_SIZE(fw_scope_names) == FW_SCOPE__COUNT, "a scope without a name");

static void start_chain(struct fw_walk *w, size_t i)
{
	w->reading = i;
	w->chains[i].first_jump = w->n_jumps;
}

void fw_walk_begin(struct fw_walk *w, bool policy_drop, const struct cidr networks[2])
{
	/* The chains' names are 32 kB; each is written before it is read. */
	memset(w, 0, offsetof(struct fw_walk, chains));
	memset(&w->chains[0], 0, sizeof(w->chains[0]));
	memcpy(w->networks, networks, sizeof(w->networks));
	w->policy_drop = policy_drop;
	w->n_chains = 1;
	start_chain(w, 0);
}

void fw_walk_begin_input(struct fw_walk *w, bool policy_drop, const struct fw_arrival *arrival)
{
	static const struct cidr none[2];

	assert(arrival->port);
	fw_walk_begin(w, policy_drop, none);
	w->arrival = *arrival;
}

void fw_walk_begin_packet(struct fw_walk *w, bool policy_drop)
{
	static const struct cidr none[2];

	fw_walk_begin(w, policy_drop, none);
	w->by_packet = true;
}

/* ---- reading ---- */

static bool leaves_in(const struct cidr *match, bool negated, const struct cidr *network)
{
	if (!cidr_is_set(match))
		return true;
	if (ip_is_v4(&match->ip) != ip_is_v4(&network->ip))
		return false;
	return negated ? !cidr_overlaps(match, network) : cidr_covers(match, network);
}

/* Do the rule's addresses include a whole network of the cluster? */
static bool is_wide(const struct fw_walk *w, const struct fw_rule *r)
{
	if (!cidr_is_set(&r->saddr) && !cidr_is_set(&r->daddr))
		return true;
	for (size_t i = 0; i < ARRAY_SIZE(w->networks); i++) {
		const struct cidr *network = &w->networks[i];

		if (cidr_is_set(network) && leaves_in(&r->saddr, r->saddr_not, network) &&
		    leaves_in(&r->daddr, r->daddr_not, network))
			return true;
	}
	return false;
}

static bool matches(const struct fw_arrival *a, const struct cidr *net, bool negated)
{
	if (!cidr_is_set(net))
		return true;
	for (size_t i = 0; i < ARRAY_SIZE(a->local); i++) {
		if (ip_is_set(&a->local[i]) && ip_is_v4(&a->local[i]) == ip_is_v4(&net->ip))
			return cidr_contains(net, &a->local[i]) != negated;
	}
	return false;
}

static bool catches_arrival(const struct fw_arrival *a, const struct fw_walk_rule *r)
{
	const struct fw_rule *rule = r->rule;
	bool from_some = cidr_is_set(&rule->saddr);

	if (!r->step->exact || (r->step->port && r->step->port != a->port) || rule->oif[0] ||
	    (rule->iif[0] && strcmp(rule->iif, a->iif) != 0) ||
	    !matches(a, &rule->daddr, rule->daddr_not))
		return false;
	if (r->step->effect == FW_EFFECT_DROP)
		return !from_some;
	return r->step->port || matches(a, &rule->saddr, rule->saddr_not);
}

static bool catches(const struct fw_walk *w, const struct fw_walk_rule *r)
{
	bool blanket = w->reading == 0 && r->step->effect == FW_EFFECT_DROP;

	if (w->by_packet)
		return r->meets == FW_MEETS_YES;
	if (w->arrival.port && catches_arrival(&w->arrival, r))
		return true;
	return r->step->scope == FW_SCOPE_ALL ||
	       (!w->arrival.port && blanket && r->step->scope == FW_SCOPE_PLACE &&
		is_wide(w, r->rule));
}

/* The index of a chain, which is added if it is new; 0 = there is no room. (Nothing jumps to the
 * base chain, which is number 0.) */
static size_t chain_index(struct fw_walk *w, const char *name)
{
	size_t i;

	for (i = 1; i < w->n_chains; i++) {
		if (strcmp(w->chains[i].name, name) == 0)
			return i;
	}
	if (i == LIMIT_FW_WALK_CHAINS)
		return 0;
	memset(&w->chains[i], 0, sizeof(w->chains[i]));
	if (!text_copy(w->chains[i].name, sizeof(w->chains[i].name), name))
		return 0;
	w->n_chains++;
	return i;
}

static void keep_dropper(struct fw_walk *w, const struct fw_walk_rule *r)
{
	struct fw_dropper *d = &w->chains[w->reading].dropper;

	*d = (struct fw_dropper){.handle = r->handle, .rule = *r->rule, .port = r->step->port};
	d->rule.opaque = !r->step->exact;
	d->rule.verdict = FW_DROP;
}

static void end_chain(struct fw_walk *w, enum fw_fate fate, struct fw_walk_point at)
{
	w->chains[w->reading].ended = true;
	w->chains[w->reading].fate = fate;
	w->chains[w->reading].end = at;
	w->chains[w->reading].by = (uint8_t)w->reading;
}

#define DOUBT(fate) (1U << FW_FATE_##fate)

/* kube-proxy and the makers of network policies drop on purpose, and often by an ipset. */
static bool drops_on_purpose(const struct fw_walk *w)
{
	const char *name = w->chains[w->reading].name;

	return strncmp(name, "KUBE-", 5) == 0 || strncmp(name, "cali-", 5) == 0;
}

static void add_jump(struct fw_walk *w, const char *name, struct fw_walk_point at,
		     enum fw_meets meets)
{
	size_t to = w->n_jumps == LIMIT_FW_WALK_JUMPS ? 0 : chain_index(w, name);

	if (to == 0) {
		if (!w->by_packet)
			return;
		end_chain(w, FW_FATE_UNSURE, at);
		if (!drops_on_purpose(w))
			w->chains[w->reading].doubts |= DOUBT(DROPPED);
		return;
	}
	w->jumps[w->n_jumps].to = (uint8_t)to;
	w->jumps[w->n_jumps].meets = (uint8_t)meets;
	w->jumps[w->n_jumps].doubts = w->chains[w->reading].doubts;
	w->jumps[w->n_jumps].at = at;
	w->n_jumps++;
	w->chains[w->reading].n_jumps++;
}

/* A rule that perhaps matches. It ends the chain if it may save the packet. */
static void add_maybe(struct fw_walk *w, const struct fw_step *step, struct fw_walk_point here)
{
	if (step->effect == FW_EFFECT_ACCEPT || step->effect == FW_EFFECT_RETURN)
		end_chain(w, FW_FATE_UNSURE, here);
	else if (step->effect == FW_EFFECT_JUMP || step->effect == FW_EFFECT_GOTO)
		add_jump(w, step->chain, here, FW_MEETS_MAYBE);
}

/* The walk goes on as if the rule did not match, and remembers what else could happen. */
static void add_unread(struct fw_walk *w, const struct fw_step *step, struct fw_walk_point here)
{
	static const uint8_t doubts[FW_EFFECT__COUNT] = {
		[FW_EFFECT_ACCEPT] = DOUBT(ACCEPTED),
		[FW_EFFECT_DROP] = DOUBT(DROPPED),
		[FW_EFFECT_RETURN] = DOUBT(PASSES),
		[FW_EFFECT_GOTO] = DOUBT(PASSES),
	};

	w->chains[w->reading].doubts |= doubts[step->effect];
	if (step->effect == FW_EFFECT_JUMP || step->effect == FW_EFFECT_GOTO)
		add_jump(w, step->chain, here, FW_MEETS_UNREAD);
}

void fw_walk_rule(struct fw_walk *w, const struct fw_walk_rule *r)
{
	struct fw_walk_point here = {.handle = r->handle, .n_ours = w->n_ours};

	if (w->reading == 0 && r->ours) {
		w->n_ours += w->n_ours < UINT16_MAX;
		return;
	}
	if (w->reading == 0 && w->n_ours == 0 && w->n_before < UINT16_MAX)
		w->n_before++;
	if (w->chains[w->reading].ended)
		return;
	if (w->by_packet && r->meets == FW_MEETS_UNREAD && !drops_on_purpose(w))
		add_unread(w, r->step, here);
	else if (w->by_packet && (r->meets == FW_MEETS_MAYBE || r->meets == FW_MEETS_UNREAD))
		add_maybe(w, r->step, here);
	if (!catches(w, r))
		return;

	switch (r->step->effect) {
	case FW_EFFECT_NONE:
		return;
	case FW_EFFECT_ACCEPT:
		end_chain(w, FW_FATE_ACCEPTED, here);
		return;
	case FW_EFFECT_DROP:
		end_chain(w, FW_FATE_DROPPED, here);
		keep_dropper(w, r);
		return;
	case FW_EFFECT_RETURN:
		end_chain(w, FW_FATE_PASSES, here);
		return;
	case FW_EFFECT_JUMP:
		add_jump(w, r->step->chain, here, FW_MEETS_YES);
		return;
	case FW_EFFECT_GOTO:
		add_jump(w, r->step->chain, here, FW_MEETS_YES);
		if (!w->chains[w->reading].ended)
			end_chain(w, FW_FATE_PASSES, here); /* goto does not return here */
		return;
	case FW_EFFECT__COUNT:
		break;
	}
	assert(!"effect");
}

/* ---- the answer ---- */

/* The fate of a packet that meets jump number `i`, to a chain with this fate. Adds to `doubts`. */
static enum fw_fate after_jump(const struct fw_walk *w, size_t i, enum fw_fate fate,
			       unsigned *doubts)
{
	unsigned there = w->chains[w->jumps[i].to].doubts;

	/* If it may come back after all, nobody knows what follows. */
	if (there & DOUBT(PASSES) && fate != FW_FATE_PASSES)
		there |= DOUBT(ACCEPTED) | DOUBT(DROPPED);
	there &= ~DOUBT(PASSES);
	if (w->jumps[i].meets == FW_MEETS_MAYBE) {
		if (fate == FW_FATE_ACCEPTED || fate == FW_FATE_UNSURE || there & DOUBT(ACCEPTED))
			return FW_FATE_UNSURE;
		return FW_FATE_PASSES;
	}
	*doubts |= there;
	if (w->jumps[i].meets == FW_MEETS_YES || fate == FW_FATE_UNSURE)
		return fate;
	*doubts |= 1U << fate & ~DOUBT(PASSES);
	return FW_FATE_PASSES;
}

/* Each chain is judged once, so the recursion is at most LIMIT_FW_WALK_CHAINS deep. The kernel
 * refuses loops, so nobody asks for the fate of a chain that is being judged. */
static enum fw_fate judge(struct fw_walk *w, size_t chain)
{
	size_t first = w->chains[chain].first_jump, n = w->chains[chain].n_jumps;
	unsigned below = 0;

	if (w->chains[chain].judged)
		return w->chains[chain].fate;
	w->chains[chain].judged = true;
	for (size_t i = first; i < first + n; i++) {
		enum fw_fate fate = judge(w, w->jumps[i].to);

		fate = after_jump(w, i, fate, &below);
		if (fate == FW_FATE_PASSES)
			continue;
		w->chains[chain].doubts = w->jumps[i].doubts;
		w->chains[chain].fate = fate;
		w->chains[chain].by = w->chains[w->jumps[i].to].by;
		w->chains[chain].end = w->jumps[i].at;
		break;
	}
	w->chains[chain].doubts |= (uint8_t)below;
	return w->chains[chain].fate;
}

/* firewalld chooses a zone by the packet's source, else by its link, else the default, and jumps to
 * filter_IN_ZONE. Version 1 drops packets in that chain, version 2 behind the jump. Policies have
 * such chains, too. `seen`: a chain that leads to no zone is searched once. */
static const char *find_zone(const struct fw_walk *w, size_t chain, bool seen[LIMIT_FW_WALK_CHAINS])
{
	static const char zone[] = "filter_IN_", policy[] = "filter_IN_policy_";
	const size_t first = w->chains[chain].first_jump;
	const char *name = w->chains[chain].name, *found = NULL;

	if (seen[chain] || strncmp(name, policy, strlen(policy)) == 0)
		return NULL;
	if (strncmp(name, zone, strlen(zone)) == 0)
		return name + strlen(zone);
	seen[chain] = true;
	for (size_t i = first; i < first + w->chains[chain].n_jumps && !found; i++)
		found = w->jumps[i].meets != FW_MEETS_YES ? NULL
							  : find_zone(w, w->jumps[i].to, seen);
	return found;
}

static const struct fw_dropper *name_dropper(struct fw_walk *w)
{
	struct fw_dropper *d = &w->chains[w->chains[0].by].dropper;
	const char *zone = find_zone(w, 0, (bool[LIMIT_FW_WALK_CHAINS]){false});

	text_copy(d->zone, sizeof(d->zone), zone ? zone : "");
	return d;
}

const char *fw_walk_next(struct fw_walk *w)
{
	struct fw_walk_point end = {.handle = 0, .n_ours = w->n_ours};
	enum fw_fate fate;
	unsigned turning;

	if (!w->chains[w->reading].ended)
		end_chain(w, FW_FATE_PASSES, end);
	if (w->reading + 1 < w->n_chains) {
		start_chain(w, w->reading + 1);
		return w->chains[w->reading].name;
	}
	fate = judge(w, 0);
	end = w->chains[0].end;
	w->drops = fate == FW_FATE_DROPPED || (fate == FW_FATE_PASSES && w->policy_drop);
	/* The doubts that would turn the result round. */
	turning = w->drops ? DOUBT(ACCEPTED) : DOUBT(DROPPED);
	turning |= w->drops != w->policy_drop ? DOUBT(PASSES) : 0;
	w->unknown = w->chains[0].doubts & turning;
	w->drops &= !w->unknown;
	w->drops_before_ours = w->drops && end.n_ours < w->n_ours;
	w->drop_handle = w->drops ? end.handle : 0;
	w->dropper = w->drops && fate == FW_FATE_DROPPED ? name_dropper(w) : NULL;
	w->drop_chain = w->chains[0].by ? w->chains[w->chains[0].by].name : "";
	return NULL;
}
