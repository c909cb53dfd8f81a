/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_walk.h"

#include <string.h>

#include "base/arena.h"

/* What happens to the packet in a chain, and by which rule. */
struct end {
	enum fw_effect effect; /* accept or drop; any other = the packet leaves the chain */
	uint64_t handle;       /* the deciding rule; 0 = the packet reached the chain's end */
	size_t n_ours;	       /* the number of Loden's accept rules before the deciding rule */
	unsigned open_paths;   /* the value of state.open_paths at the deciding rule */
};

struct state {
	const struct fw_walk *walk;
	struct fw_chain *c;
	struct fw_place *place;
	size_t n_ours, n_chains, n_jumps;
	size_t n_in_front;   /* the number of our rules up to the last one without `at_end` */
	size_t n_before_end; /* the number of our rules before the first one with `at_end` */
	bool has_end;
	unsigned open_paths; /* the paths between pods that foreign rules accept: see paths_of() */
	bool in_base, ended; /* both describe the chain that is being read */
	struct end end;
	struct arena arena;

	struct chain {
		const char *name;
		bool judged;
		enum fw_effect effect;
	} chains[LIMIT_FW_WALK_CHAINS];

	struct jump {
		struct chain *to;
		struct end at;
	} *jumps;

	size_t room;
};

static bool leaves_in(const struct cidr *match, bool negated, const struct cidr *network)
{
	if (!cidr_is_set(match))
		return true;
	if (ip_is_v4(&match->ip) != ip_is_v4(&network->ip))
		return false;
	return negated ? !cidr_overlaps(match, network) : cidr_covers(match, network);
}

/* Returns whether the rule's addresses include a whole pod network. */
static bool is_wide(const struct fw_walk *w, const struct fw_rule *r)
{
	if (!cidr_is_set(&r->saddr) && !cidr_is_set(&r->daddr))
		return true;
	for (size_t i = 0; i < IPV__COUNT; i++) {
		const struct cidr *network = &w->networks[i];

		if (cidr_is_set(network) && leaves_in(&r->saddr, r->saddr_not, network) &&
		    leaves_in(&r->daddr, r->daddr_not, network))
			return true;
	}
	return false;
}

static bool meets_link(const char *match, const char *link)
{
	return !match[0] || strcmp(match, link) == 0;
}

/* Returns the paths between pods whose interfaces the rule matches. There are two bits for each
 * interface of the walk: one for packets from local pods, and one for packets to them. */
static unsigned paths_of(const struct fw_walk_links *links, const struct fw_rule *r)
{
	unsigned paths = 0;

	for (size_t i = 0; i < links->n; i++) {
		if (meets_link(r->iif, links->local) && meets_link(r->oif, links->names[i]))
			paths |= 1u << 2 * i;
		if (meets_link(r->iif, links->names[i]) && meets_link(r->oif, links->local))
			paths |= 2u << 2 * i;
	}
	return paths;
}

/* Returns whether a drop with the interfaces of this rule would cut pods off from each other. */
static bool cuts_pods_off(const struct state *s, const struct fw_rule *r)
{
	return !s->walk->links || (paths_of(s->walk->links, r) & ~s->open_paths);
}

/* Returns whether one of our rules has the form of flannel's rules, or follows such a rule. */
static bool belongs_at_end(const struct state *s, const struct fw_rule *r)
{
	const struct cidr *net = cidr_is_set(&r->saddr) ? &r->saddr : &r->daddr;

	if (r->iif[0] || r->established_or_dnat || cidr_is_set(&r->saddr) == cidr_is_set(&r->daddr))
		return false;
	return s->has_end || cidr_eq(net, &s->walk->networks[!ip_is_v4(&net->ip)]);
}

static void add_handle(struct fw_place *place, uint64_t handle)
{
	if (place->n_handles < LIMIT_FW_HANDLES)
		place->handles[place->n_handles++] = handle;
}

static bool looks_like_ours(const struct state *s, const struct fw_rule *rule,
			    const struct fw_step *step)
{
	const char *comment = s->walk->comment;

	if (comment)
		return comment[0] && strcmp(rule->comment, comment) == 0;
	return !s->ended && step->effect == FW_EFFECT_ACCEPT && !rule->opaque &&
	       step->scope == FW_SCOPE_PLACE;
}

/* Returns whether the rule is one of our accept rules, and records it if so. */
static bool is_ours(struct state *s, const struct fw_rule *rule, const struct fw_step *step)
{
	struct fw_chain *c = s->c;
	struct fw_rule ours = *rule;

	if (!looks_like_ours(s, rule, step))
		return false;
	ours.at_end = s->walk->links && belongs_at_end(s, rule);
	s->has_end |= ours.at_end;
	s->n_ours++;
	s->n_before_end += !s->has_end;
	if (!ours.at_end)
		s->n_in_front = s->n_ours;
	add_handle(s->place, step->handle);
	if (c->n_ours < FW_RULES_MAX)
		c->ours[c->n_ours++] = ours;
	else
		c->ours_extra = true;
	return true;
}

static void add_jump(struct state *s, const char *name, struct end at)
{
	struct chain *to = s->chains;

	while (to < s->chains + s->n_chains && strcmp(to->name, name) != 0)
		to++;
	if (to == s->chains + LIMIT_FW_WALK_CHAINS || s->n_jumps == LIMIT_FW_WALK_JUMPS)
		return;
	if (to == s->chains + s->n_chains)
		s->chains[s->n_chains++].name = arena_strdup(&s->arena, name);
	s->jumps = arena_room(&s->arena, s->jumps, s->n_jumps, &s->room, sizeof(*s->jumps));
	s->jumps[s->n_jumps++] = (struct jump){to, at};
}

static void on_rule(void *arg, const struct fw_rule *rule, const struct fw_step *step)
{
	struct state *s = arg;
	const struct end here = {step->effect, step->handle, s->n_ours, s->open_paths};
	const bool is_general =
		s->in_base && step->scope != FW_SCOPE_SOME && is_wide(s->walk, rule);
	const bool is_drop = is_general && step->effect == FW_EFFECT_DROP;
	const bool blanket = is_drop && cuts_pods_off(s, rule);

	if (s->in_base && is_ours(s, rule, step))
		return;
	if (s->in_base && s->n_ours == 0 && s->c->n_before < UINT16_MAX)
		s->c->n_before++;
	s->c->overrides_drop |= is_drop && s->has_end;
	if (s->walk->links && is_general && step->effect == FW_EFFECT_ACCEPT && !rule->opaque &&
	    !s->ended)
		s->open_paths |= paths_of(s->walk->links, rule);
	if (s->ended || step->effect == FW_EFFECT_NONE || (step->scope != FW_SCOPE_ALL && !blanket))
		return;
	if (step->effect == FW_EFFECT_JUMP || step->effect == FW_EFFECT_GOTO)
		add_jump(s, step->chain, here);
	s->ended = step->effect != FW_EFFECT_JUMP;
	if (s->ended)
		s->end = here;
}

/* Returns what happens to the packet in a chain. Each chain is evaluated once, so the recursion is
 * at most LIMIT_FW_WALK_CHAINS deep. */
static struct end judge(struct state *s, const char *name, bool base)
{
	size_t i = s->n_jumps;
	struct end end;

	s->in_base = base;
	s->ended = false;
	s->walk->table.each(s->walk->table.arg, name, on_rule, s);
	end = s->ended ? s->end : (struct end){.n_ours = s->n_ours};
	for (const size_t behind = s->n_jumps; i < behind; i++) {
		struct jump j = s->jumps[i];

		if (!j.to->judged) {
			j.to->judged = true;
			j.to->effect = judge(s, j.to->name, false).effect;
		}
		j.at.effect = j.to->effect;
		if (j.at.effect == FW_EFFECT_ACCEPT || j.at.effect == FW_EFFECT_DROP)
			return j.at;
	}
	return end;
}

void fw_walk(const struct fw_walk *walk, struct fw_chain *c, struct fw_place *ret)
{
	struct state s = {walk, c, ret};
	struct end end;
	bool by_rule;

	*ret = (struct fw_place){0};
	end = judge(&s, walk->base, true);
	c->drops =
		end.effect == FW_EFFECT_DROP || (end.effect != FW_EFFECT_ACCEPT && c->policy_drop);
	s.open_paths = end.open_paths;
	/* A rule that leaves the chain for a dropping policy counts as a drop, too. */
	by_rule = c->drops && end.handle;
	c->has_blanket_drop = by_rule && cuts_pods_off(&s, &(struct fw_rule){0});
	c->drops_before_ours = c->drops && end.n_ours < s.n_in_front;
	c->overrides_drop |= by_rule && s.n_before_end < end.n_ours;
	ret->before = c->has_blanket_drop ? end.handle : 0;
	ret->policy_drop = c->drops && c->policy_drop;
	arena_fini(&s.arena);
}

struct jumps_to {
	const char *chain;
	struct fw_place *place;
};

static void on_jump(void *arg, const struct fw_rule *rule, const struct fw_step *step)
{
	const struct jumps_to *to = arg;

	(void)rule;
	if (strcmp(step->chain, to->chain) == 0)
		add_handle(to->place, step->handle);
}

void fw_walk_jumps(const struct fw_table *table, const char *base, const char *to,
		   struct fw_place *ret)
{
	*ret = (struct fw_place){0};
	table->each(table->arg, base, on_jump, &(struct jumps_to){to, ret});
}
