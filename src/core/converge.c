/* SPDX-License-Identifier: Apache-2.0 */
/* The circle that makes the kernel equal the wanted state, and keeps it so.
 *
 *	      something is due          the dump is complete
 *	IDLE ─────────────────▶ DUMP ─────────────────────────▶ survey of all differences
 *	 ▲                        ▲                              │                │
 *	 │                        │ all slices are applied:      │ some may run   │ none may run
 *	 │                        │ look again                   ▼                │
 *	 │                      APPLY ◀──── a slice ──────────  plan              │
 *	 └────────────────────────────────── settle ◀─────────────────────────────┘
 *
 * Only a dump shows the kernel's state. The kernel may accept a plan, and another process may undo
 * it at once. So another dump follows, and the state is verified only when that shows no
 * difference. A crash in the middle costs nothing for the same reason: the next agent dumps, and
 * continues from what is there.
 *
 * CIRCLE_IDLE: notices, timers and leases only say which kinds of objects to look at, and when.
 * Only the plan for a new peer comes before its dump, while the state is verified (plan_new_peers).
 *
 * CIRCLE_DUMP: objects arrive one by one and are compared at once; the kernel's state is never kept
 * as a whole. If the wanted state changes meanwhile, this dump is still compared with the old one,
 * and another dump follows.
 *
 * CIRCLE_APPLY: the kernel works on a slice of the plan. Its failures return before the next slice
 * is sent.
 *
 * Each difference gets a verdict, once per dump:
 *
 *	RUN	ordinary convergence: something new is wanted
 *	REPAIR	nothing new is wanted of this kind, so another process changed the object. The
 *		repair is counted, logged with that process, and watched (core/contest.h)
 *	WAIT	the kernel refused it lately (core/retry.h), another process keeps changing it back,
 *		or its link cannot be used yet. It is tried again later; nothing else waits for it
 *	SKIP	like WAIT, but the difference is not essential; or it is a rule of flannel's
 *		firewall, and our firewall is not in force yet; or it is a host port that the
 *		plugin portmap may just have changed
 *
 * Three masks of kinds say how far the state is known. `changed`: no dump has confirmed the new
 * wanted state yet. `bad`: the last dump showed differences that wait. pass.repair_kinds: a
 * difference is a repair. The state is verified if `changed` is empty, and `bad` is empty for the
 * leading family.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "core/brain.h"
#include "core/want/sysctls.h"

#define FIREWALL_KINDS \
	(OBJECT_BIT(OBJECT_NFT_TABLE) | OBJECT_BIT(OBJECT_NFT_CHAIN) | OBJECT_BIT(OBJECT_FW_CHAIN))
#define FLANNELD_MS 5000 /* how often to check whether a flanneld still runs here */

/* ---- dump ---- */

static const struct adopt *sweep_of(const struct brain *b)
{
	if (brain_sweep(b) || brain_phase(b) != PHASE_RUN || !b->wanted.urgent.only_urgent)
		return brain_sweep(b);
	return &b->wanted.urgent;
}

void converge_dump_begin(struct brain *b, unsigned kinds)
{
	struct pass *p = &b->pass;

	if (b->circle != CIRCLE_DUMP)
		return;
	arena_reset(&p->arena);
	p->kinds = kinds & brain_kinds(b);
	p->verifying = p->touched && p->applied_generation == b->wanted.generation;
	p->touched = 0;
	p->ports = (struct port_summary){0};
	b->succession.seen = 0;
	b->silence.n_resets = 0;
	netpol_dump_begin(&b->learnt.netpol, p->kinds);
	diff_begin(&p->diff, &b->wanted.state, p->kinds, sweep_of(b), &p->arena);
	if (p->kinds & OBJECT_BIT(OBJECT_FW_CHAIN)) {
		b->learnt.change.firewall[0] = '\0';
		conditions_clear(&b->chain_conditions);
		conditions_clear(&b->input_doubt.conditions);
		conditions_clear(&b->forward_doubt.conditions);
	}
	if (p->kinds & OBJECT_BIT(OBJECT_NFT_TABLE))
		conditions_clear(&b->table_conditions);
	if (p->kinds & OBJECT_BIT(OBJECT_ADDR))
		conditions_clear(&b->addr_conditions);
}

void converge_object(struct brain *b, const struct object *have)
{
	if (b->circle != CIRCLE_DUMP)
		return;
	seen_object(b, have);
	diff_feed(&b->pass.diff, have);
}

/* ---- plan ---- */

/* Kinds in which a difference is a repair. Either nothing new is wanted of the kind, or a plan has
 * just been applied, and the kernel has named another process that changed the kind since. */
static unsigned repair_kinds(const struct brain *b)
{
	unsigned kinds = ~b->changed;

	if ((b->sealed & SEAL_KINDS) != SEAL_KINDS) /* subnet.env may have waited for that */
		kinds &= ~OBJECT_BIT(OBJECT_ENVFILE);
	for (size_t i = 0; b->pass.verifying && i < OBJECT__COUNT; i++) {
		if (b->look.who_ms[i])
			kinds |= OBJECT_BIT(i);
	}
	return kinds;
}

/* During a change either transport may be broken, and the other one still carries packets. */
static bool is_spare(const struct brain *b, enum dev dev)
{
	return dev_is_second(dev) || dev == DEV_LOOP ||
	       (dev_is_overlay(dev) && b->learnt.change.moves && !b->learnt.change.drained);
}

/* Where the kernel's refusals of this op are kept. Beside optional chains, policies and the
 * overlays during a change (core/change.h), two sorts of ops are optional. Packets get through
 * without some sysctls, and /proc/sys is read-only in many containers. And flannel's firewall may
 * stay: the kernel refuses to delete a chain that a rule of an administrator jumps to. */
static struct retry *retry_of(struct brain *b, const struct op *op)
{
	const struct object *o = &op->object;
	bool optional = o->kind == OBJECT_SYSCTL
				? !strstr(o->sysctl->path, "forward") && !sysctl_guards(o->sysctl)
				: adopt_is_flannel_firewall(o);

	if (optional || is_spare(b, object_dev(o)) || netpol_has(o) ||
	    (o->kind == OBJECT_NFT_CHAIN && o->nft_chain->optional))
		return &b->tolerated;
	return object_family(o) == FAMILY_V6 && brain_leader(b) == FAMILY_V4 ? &b->retry6
									     : &b->retry;
}

static bool is_repair(struct brain *b, const struct op *op)
{
	if (op->object.kind == OBJECT_WG_PEER && op->object.wg_peer->need != WG_NEED_NOTHING)
		return false; /* nobody has changed it */
	return (b->pass.repair_kinds & OBJECT_BIT(op->object.kind)) &&
	       !retry_until(retry_of(b, op), &op->object);
}

/* Is the link unusable until this op is done? */
static bool is_vital(const struct op *op)
{
	return op->object.kind == OBJECT_LINK && (op->verb != OP_SET || !op->old.link->up);
}

/* Would this op make the host an IPv6 router too early? Links then lose the routes that routers
 * have advertised, unless other sysctls are set first. The next dump shows whether they are. */
static bool is_unguarded(const struct pass *p, const struct op *op)
{
	return p->unguarded && op->object.kind == OBJECT_SYSCTL &&
	       strcmp(op->object.sysctl->path, SYSCTLS_FORWARDING6) == 0;
}

/* Pods start once there is a subnet.env. The next dump shows whether the seal is there by then. */
static bool is_unsealed(const struct pass *p, const struct op *op)
{
	return p->unsealed && op->object.kind == OBJECT_ENVFILE;
}

/* May this op run now? If it must wait until some time, the next look is planned for then. */
static bool may_run(struct brain *b, const struct op *op)
{
	struct pass *p = &b->pass;
	uint64_t until;

	if ((p->blocked_devs & 1u << object_dev(&op->object)) || is_unguarded(p, op) ||
	    is_unsealed(p, op))
		return false;
	until = retry_until(retry_of(b, op), &op->object);
	if (p->verifying || is_repair(b, op))
		until = MAX(until, contest_held(&b->contest, &op->object, b->now_ms));
	if (until <= b->now_ms)
		return true;
	look_later(&b->look, OBJECT_BIT(op->object.kind), until);
	if (is_vital(op))
		p->blocked_devs |= 1u << op->object.link->dev;
	return false;
}

/* flannel's firewall stays while a flannel runs here, or others need it (core/succession.h). */
static bool is_in_use(const struct brain *b, const struct op *op)
{
	return op->verb == OP_DEL && adopt_is_flannel_firewall(&op->object) &&
	       (b->learnt.flanneld.pid || succession_holds(&b->succession, &op->object, b->now_ms));
}

/* It is deleted only after a dump has shown that ours is in force. A connection that begins without
 * a masquerade rule keeps the pod's address until it ends. */
static bool is_too_early(const struct brain *b, const struct op *op)
{
	const struct diff *d = &b->pass.diff;

	return op->verb == OP_DEL && adopt_is_flannel_firewall(&op->object) &&
	       (!diff_stands(d, OBJECT_NFT_TABLE) || !diff_stands(d, OBJECT_NFT_CHAIN) ||
		!diff_stands(d, OBJECT_FW_CHAIN));
}

/* Requests a dump of all kinds of firewall objects: only that shows whether ours are in force. */
static void wait_for_ours(struct brain *b)
{
	if ((b->pass.kinds & FIREWALL_KINDS) == FIREWALL_KINDS)
		b->changed |= FIREWALL_KINDS;
	else
		look_now(&b->look, FIREWALL_KINDS, b->now_ms);
}

static bool is_carried(struct brain *b, const struct op *op)
{
	const enum carry_state was = b->carry.state;
	const bool holds = carry_holds(&b->carry, op, b->now_ms);

	if (b->carry.state != was)
		brain_change_now(b, OBJECT_NFT_KINDS);
	return holds;
}

struct survey {
	unsigned run[FAMILY__COUNT], wait[FAMILY__COUNT]; /* kinds */
	size_t n_repairs;
	unsigned repaired, labels; /* their kinds, and their bits for core/repairs.h */
	struct op first_repair;
};

static void survey_begin(struct brain *b, struct survey *ret)
{
	struct pass *p = &b->pass;

	*ret = (struct survey){0};
	contest_begin(&b->contest);
	memset(p->n_run, 0, sizeof(p->n_run));
	p->verdicts = NULL;
	p->n_verdicts = p->room_verdicts = p->next_verdict = 0;
	p->blocked_devs = p->put_off = p->unsealed = p->unenforced = 0;
	p->unguarded = false;
	b->main_lacks &= ~p->kinds;
	p->repair_kinds = repair_kinds(b);
	for (size_t i = 0; i < OBJECT__COUNT; i++) {
		for (size_t f = 0; f < FAMILY__COUNT && p->kinds & OBJECT_BIT(i); f++)
			b->n_bad_peers[f][i] = 0;
	}
}

/* The only place that decides about a difference. Call it in the order of the plan: a link that has
 * to wait blocks later ops on this link. */
static enum verdict judge_op(struct brain *b, const struct op *op)
{
	bool optional = retry_of(b, op) == &b->tolerated;

	retry_still(retry_of(b, op), &op->object);
	if (is_in_use(b, op) || is_carried(b, op))
		return VERDICT_SKIP;
	if (op->object.kind <= OBJECT_ADDR && op->verb != OP_DEL &&
	    (object_dev(&op->object) == DEV_OVERLAY || object_dev(&op->object) == DEV_OVERLAY6))
		b->main_lacks |= OBJECT_BIT(op->object.kind);
	if (b->pass.ports_unsure &&
	    (hostports_has(&op->object) || (op->object.kind == OBJECT_SYSCTL &&
					    text_ends(op->object.sysctl->path, "localnet")))) {
		b->pass.put_off |= OBJECT_NFT_KINDS | OBJECT_BIT(op->object.kind);
		return VERDICT_SKIP;
	}
	if (is_too_early(b, op)) {
		wait_for_ours(b);
		return VERDICT_SKIP;
	}
	b->pass.unguarded |= op->object.kind == OBJECT_SYSCTL && sysctl_guards(op->object.sysctl);
	if (seal_needs(&op->object) && netstate_find(&b->wanted.state, &op->object) >= 0)
		b->pass.unsealed |= OBJECT_BIT(op->object.kind);
	if (netpol_depends_on(op))
		b->pass.unenforced |= OBJECT_BIT(op->object.kind);
	if (!may_run(b, op))
		return optional ? VERDICT_SKIP : VERDICT_WAIT;
	return is_repair(b, op) ? VERDICT_REPAIR : VERDICT_RUN;
}

/* A foreign object in the place of a wanted one makes a peer unreachable, too. */
static void count_peer(struct brain *b, const struct op *op)
{
	if (object_is_for_peer(&op->object) &&
	    (op->verb != OP_DEL || netstate_find(&b->wanted.state, &op->object) >= 0))
		b->n_bad_peers[object_family(&op->object)][op->object.kind]++;
}

static void count_op(struct brain *b, const struct op *op, enum verdict verdict, struct survey *s)
{
	enum ip_family family = object_family(&op->object);
	enum object_kind kind = op->object.kind;

	if (verdict == VERDICT_WAIT) {
		s->wait[family] |= OBJECT_BIT(kind);
		return;
	}
	s->run[family] |= OBJECT_BIT(kind);
	b->pass.n_run[kind]++;
	if (verdict != VERDICT_REPAIR)
		return;
	if (!s->n_repairs++)
		s->first_repair = *op;
	s->repaired |= OBJECT_BIT(kind);
	s->labels |= 1u << object_label(&op->object);
	b->fault[family] = true;
}

/* Judges all ops of the dump that has just ended. next_slice() returns them later. */
static void survey(struct brain *b, struct survey *ret)
{
	struct pass *p = &b->pass;
	struct text t = TEXT(b->difference);
	bool first = true;
	struct op op;

	survey_begin(b, ret);
	while (diff_next(&p->diff, &op, 1)) {
		enum verdict verdict = judge_op(b, &op);

		p->verdicts = arena_room(&p->arena, p->verdicts, p->n_verdicts, &p->room_verdicts,
					 sizeof(*p->verdicts));
		p->verdicts[p->n_verdicts++] = verdict;
		if (verdict != VERDICT_SKIP || is_spare(b, object_dev(&op.object)))
			count_peer(b, &op);
		if (verdict == VERDICT_SKIP)
			continue;
		if (first)
			op_format(&op, &p->devs, &t);
		first = false;
		count_op(b, &op, verdict, ret);
	}
	for (size_t f = 0; f < FAMILY__COUNT; f++)
		b->fault[f] |= ret->wait[f] || (p->verifying && ret->run[f]);
	diff_rewind(&p->diff);
}

/* Remembers the repair for the status and the log. */
static void record(struct brain *b, const struct survey *s, struct culprit who)
{
	struct repair *r = &b->pass.repair;
	struct text t = TEXT(r->what);

	*r = (struct repair){.at_ms = b->now_ms, .n_ops = (uint32_t)s->n_repairs};
	op_format(&s->first_repair, &b->pass.devs, &t);
	r->who = who;
	b->recent[b->n_recent++ % STATUS_REPAIRS_MAX] = *r;
	b->n_repairs++;
	repairs_add(&b->repairs, s->labels, &r->who);
}

const struct repair *converge_policy_repair(struct brain *b, const struct op *first, size_t n)
{
	const struct survey s = {.n_repairs = n,
				 .labels = 1u << object_label(&first->object),
				 .first_repair = *first};
	struct pass *p = &b->pass;

	record(b, &s, p->policy_who);
	contest_repaired(&b->contest, first, false, &p->devs, &p->policy_who, b->now_ms);
	contest_begin(&b->contest);
	b->learnt.netpol.sync.check_ms = contest_held(&b->contest, &first->object, b->now_ms);
	return &p->repair;
}

/* More than CONTEST_CROWD repairs of one kind count as one (core/contest.h): the first op clears
 * n_run, and the others are not counted. */
static void note_repair(struct brain *b, const struct op *op)
{
	struct pass *p = &b->pass;
	size_t *n_run = &p->n_run[op->object.kind];

	if (*n_run)
		contest_repaired(&b->contest, op, *n_run > CONTEST_CROWD, &p->devs, &p->repair.who,
				 b->now_ms);
	if (*n_run > CONTEST_CROWD)
		*n_run = 0;
}

/* Puts the next ops that may run into `ret`. False = there are none left. */
static bool next_slice(struct brain *b, struct update *ret)
{
	struct pass *p = &b->pass;
	size_t n;

	p->n_ops = 0;
	do {
		n = diff_next(&p->diff, p->ops, SLICE_OPS);
		for (size_t i = 0; i < n; i++) {
			struct op *op = &p->ops[i];
			enum verdict verdict = p->verdicts[p->next_verdict++];

			if (verdict == VERDICT_SKIP || verdict == VERDICT_WAIT)
				continue;
			b->n_sweeps += op->verb == OP_DEL && verdict == VERDICT_RUN;
			p->touched |= OBJECT_BIT(op->object.kind);
			if (verdict == VERDICT_REPAIR || p->verifying)
				note_repair(b, op);
			p->ops[p->n_ops++] = *op;
		}
	} while (!p->n_ops && n == SLICE_OPS);
	if (!p->n_ops)
		return false;
	b->circle = CIRCLE_APPLY;
	ret->flags |= UPDATE_PLAN;
	ret->plan = (struct plan){.ops = p->ops, .n = p->n_ops};
	return true;
}

/* No op may run now, so the state stays as the dump showed it. */
static void settle(struct brain *b, const unsigned waiting[FAMILY__COUNT])
{
	unsigned kinds = b->pass.kinds, bad = 0;

	b->circle = CIRCLE_IDLE;
	arena_reset(&b->pass.arena);
	if (!b->wanted.stale) /* else the next dump has to show what is wanted now */
		b->changed &= ~kinds;
	b->swept = b->swept || ((kinds & OBJECT_BIT(OBJECT_LINK)) && brain_sweep(b) &&
				!b->wanted.stale && !carry_is_busy(&b->carry));
	for (size_t f = 0; f < FAMILY__COUNT; f++) {
		b->bad[f] = (b->bad[f] & ~kinds) | waiting[f];
		bad |= b->bad[f];
		b->fault[f] = b->fault[f] && (b->changed || b->bad[f]);
	}
	for (size_t i = 0; i < b->wanted.state.of[OBJECT_LINK].n; i++) {
		const enum dev dev = netstate_at(&b->wanted.state, OBJECT_LINK, i).link->dev;

		if (kinds & OBJECT_BIT(OBJECT_LINK))
			b->wanted.mac_decided[brain_mac_role(dev)] = true;
	}
	if (!b->changed && !b->bad[FAMILY_BOTH] && !b->bad[FAMILY_V6])
		b->stood6 = true;
	if (b->changed || b->bad[FAMILY_BOTH] || b->bad[brain_leader(b)])
		return;
	if (!bad)
		b->difference[0] = '\0';
	b->verified_generation = b->wanted.generation;
	b->verified_ms = b->now_ms;
}

/* The bridge's MTU, its name and whether it yields to another link depend on its ports. */
static void learn_ports(struct brain *b)
{
	struct bridge_use *use = &b->learnt.bridge;

	if (!(b->pass.kinds & OBJECT_BIT(OBJECT_PORT)))
		return;
	use->looked = true;
	if (b->learnt.net.enabled[IPV6] && use->ports.any_isolated != b->pass.ports.any_isolated)
		brain_change_now(b, OBJECT_BIT(OBJECT_NFT_TABLE) | OBJECT_BIT(OBJECT_NFT_CHAIN));
	use->ports = b->pass.ports;
	if (!use->ports.n_stranded && !b->addr_conditions.first)
		b->foreign_subnet = (struct cidr){0};
	if (bridge_choose_mtu(b))
		brain_change_now(b, OBJECT_BIT(OBJECT_ENVFILE));
	if (use->ports.mtu_bytes && use->mtu_bytes != use->ports.mtu_bytes) {
		b->changed |= OBJECT_BIT(OBJECT_LINK);
		look_now(&b->look, OBJECT_BIT(OBJECT_LINK), b->now_ms);
	}
	bridge_choose(b);
}

/* The end of flanneld is not announced, so we look again and again while it runs. */
static void learn_flanneld(struct brain *b, const struct culprit *who)
{
	struct culprit *known = &b->learnt.flanneld;

	if (!who && known->pid)
		look_now(&b->look, FIREWALL_KINDS, b->now_ms); /* its rules can be replaced now */
	*known = who ? *who : (struct culprit){0};
	if (who) {
		look_later(&b->look, FIREWALL_KINDS & brain_kinds(b), b->now_ms + FLANNELD_MS);
		/* It is known who makes the rules, and when that ends. */
		b->succession.absent = 0;
		b->succession.back_ms = b->succession.hold_ms = 0;
	}
	wanted_succession(b);
}

/* What is new may be a pod that is gone, or a table of an earlier release: the node's links
 * tell. */
static void learn_hostports(struct brain *b, bool ahead)
{
	struct learnt *l = &b->learnt;

	b->pass.ports_unsure = ahead || b->wanted.stale;
	if (!hostports_learn_dump(&l->hostports, b->pass.kinds))
		return;
	b->pass.ports_unsure = true;
	brain_change_now(b, OBJECT_NFT_KINDS);
	l->facts_ms = b->now_ms;
}

/* Ignores the dump. Another one follows after a back-off. */
static void dump_failed(struct brain *b, const char *problem)
{
	struct text t = TEXT(b->dump_problem);

	text_add(&t, "%s", problem);
	b->circle = CIRCLE_IDLE;
	look_later(&b->look, b->pass.kinds,
		   b->now_ms + backoff_next_ms(&b->dump_backoff, brain_random(b)));
}

/* Is a wanted link missing, although this dump did not include links? When a link disappears, the
 * kernel first announces the loss of the objects on it. */
static bool misses_link(const struct brain *b)
{
	const struct netstate *want = &b->wanted.state;

	if (b->pass.kinds & OBJECT_BIT(OBJECT_LINK))
		return false;
	for (size_t i = 0; i < want->of[OBJECT_LINK].n; i++) {
		if (!b->pass.devs.dev[netstate_at(want, OBJECT_LINK, i).link->dev].ifindex)
			return true;
	}
	return false;
}

void converge_dump_end(struct brain *b, const struct event *ev, struct update *ret)
{
	struct pass *p = &b->pass;
	struct survey s;
	unsigned run;

	if (b->circle != CIRCLE_DUMP)
		return;
	if (!(p->kinds & brain_kinds(b))) {
		b->circle = CIRCLE_IDLE; /* the uplink is gone: nothing is changed */
		return;
	}
	if (ev->dump_end.code) {
		dump_failed(b, ev->dump_end.problem ? ev->dump_end.problem : "no reason given");
		return;
	}
	learn_flanneld(b, ev->dump_end.flanneld);
	succession_dumped(&b->succession, p->kinds, b->now_ms);
	if (ev->dump_end.exemptions)
		succession_exemptions(&b->succession, ev->dump_end.exemptions, &b->conf);
	if (p->kinds & OBJECT_BIT(OBJECT_FW_CHAIN))
		b->enforcers = ev->dump_end.enforcers;
	p->devs = *ev->dump_end.devs;
	if (!p->devs.dev[DEV_UPLINK].ifindex) {
		/* The overlay's link refers to the uplink, so it would look wrong. */
		dump_failed(b, "the uplink is not there");
		ret->flags |= UPDATE_UPLINK;
		return;
	}
	b->dump_problem[0] = '\0';
	backoff_reset(&b->dump_backoff);
	if (misses_link(b)) {
		converge_start(b, OBJECT_ALL, ret);
		return;
	}
	learn_hostports(b, ev->dump_end.hostports_ahead);
	survey(b, &s);
	b->sealed = (b->sealed | p->kinds) & ~p->unsealed;
	netpol_dump_end(&b->learnt.netpol, p->kinds, p->unenforced, b->now_ms);
	if (b->learnt.netpol.engine && (p->kinds & OBJECT_BIT(OBJECT_NFT_ELEMENT)))
		sync_doubt(&b->learnt.netpol.sync, ev->dump_end.policy_doubt);
	if (ev->dump_end.policy_doubt)
		p->policy_who = look_who(&b->look, OBJECT_NFT_KINDS);
	retry_settle(&b->retry, p->kinds);
	retry_settle(&b->retry6, p->kinds);
	retry_settle(&b->tolerated, p->kinds);
	p->repair = (struct repair){0};
	if (s.n_repairs) {
		/* What a link takes with it has no author of its own. Notices of nf_tables are
		 * exact. */
		record(b, &s,
		       look_who(&b->look, s.repaired & ~OBJECT_NFT_KINDS ? p->kinds : s.repaired));
		ret->repair = &p->repair;
	}
	look_forget_who(&b->look, p->kinds & ~p->put_off);
	if (p->put_off) {
		brain_changed(b, 0); /* so this dump verifies nothing */
		look_later(&b->look, p->put_off, b->now_ms + LOOK_BURST_MS);
	}
	run = s.run[FAMILY_BOTH] | s.run[FAMILY_V4] | s.run[FAMILY_V6];
	p->ops = arena_array(&p->arena, struct op, run ? SLICE_OPS : 0);
	if (run && next_slice(b, ret))
		return;
	settle(b, s.wait);
	learn_ports(b);
}

/* ---- apply ---- */

/* Was the object that we delete already gone? */
static bool is_gone(const struct op *op, int code)
{
	return op->verb == OP_DEL && (code == -ENOENT || code == -ESRCH || code == -ENODEV ||
				      code == -EADDRNOTAVAIL || code == -ENXIO);
}

/* Did the op fail because the kernel's state changed while the plan ran? The next dump shows the
 * new state, so there is no back-off. */
static bool is_outdated(const struct op *op, int code)
{
	if (is_vital(op))
		return false;
	return code == -ENODEV || code == -ENETDOWN || code == -ENETUNREACH || code == -EINTR ||
	       code == -EAGAIN || code == -ESRCH || code == -ENOENT;
}

/* Returns whether the rest of the plan can still succeed. */
static bool learn_failures(struct brain *b, const struct op_failure *failures, size_t n)
{
	unsigned dead_devs = 0;
	char number[32];

	for (size_t i = 0; i < n; i++) {
		const struct op_failure *f = &failures[i];
		const struct op *op = &b->pass.ops[f->op];

		if (is_gone(op, f->code) || (dead_devs & 1u << object_dev(&op->object)))
			continue;
		if (is_outdated(op, f->code)) {
			b->pass.touched |= LINK_FALLOUT; /* look at these again */
			continue;
		}
		if (is_vital(op)) /* other failures on this link are consequences */
			dead_devs |= 1u << op->object.link->dev;
		snprintf(number, sizeof(number), "errno %d", -f->code);
		retry_refused(retry_of(b, op), op, &b->pass.devs, f->text[0] ? f->text : number,
			      b->now_ms, brain_random(b));
		if (netpol_has(&op->object))
			support_refused(&b->learnt.netpol.support, op,
					f->text[0] ? f->text : number);
		b->fault[object_family(&op->object)] |= retry_of(b, op) != &b->tolerated;
	}
	return !dead_devs;
}

void converge_applied(struct brain *b, const struct op_failure *failures, size_t n_failures,
		      struct update *ret)
{
	struct pass *p = &b->pass;
	unsigned kinds;

	if (b->circle != CIRCLE_APPLY)
		return;

	if (learn_failures(b, failures, n_failures) && next_slice(b, ret))
		return;
	kinds = p->touched;
	if (kinds & (OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_ADDR)))
		kinds |= LINK_FALLOUT;
	b->changed |= kinds & brain_kinds(b);
	p->applied_generation = b->wanted.stale ? 0 : b->wanted.generation;
	converge_start(b, kinds, ret);
}

/* ---- start ---- */

/* Plans the objects of new peers before any dump: in a large cluster a new node would have to wait
 * for it. The dump after the plan shows all other differences. Only if the last dump showed that
 * links and all else is right, and if no object of an earlier peer can be in the way. */
static bool plan_new_peers(struct brain *b, struct update *ret)
{
	struct pass *p = &b->pass;
	struct netstate *new = arena_new(&p->arena, struct netstate);
	bool stands = brain_sweep(b) && !(b->changed & ~OBJECT_PEER_KINDS) && !b->main_lacks;
	struct survey s;

	for (size_t f = 0; f < FAMILY__COUNT; f++)
		stands = stands && !b->bad[f];
	wanted_new_peers(b, &p->arena, new);
	if (!stands)
		return false;
	p->kinds = OBJECT_PEER_KINDS;
	p->verifying = false;
	p->touched = 0;
	diff_begin(&p->diff, new, OBJECT_PEER_KINDS, NULL, &p->arena);
	survey(b, &s);
	p->ops = arena_array(&p->arena, struct op, SLICE_OPS);
	return next_slice(b, ret);
}

void converge_start(struct brain *b, unsigned kinds, struct update *ret)
{
	kinds |= look_take(&b->look, b->now_ms);
	if (b->wanted.stale) {
		wanted_judge(b);
		if (plan_new_peers(b, ret)) {
			look_now(&b->look, kinds, b->now_ms); /* after the plan */
			return;
		}
		wanted_build(b);
	}
	kinds |= b->changed;
	if (kinds & OBJECT_BIT(OBJECT_FDB)) /* neighbour entries show which FDB entries are ours */
		kinds |= OBJECT_BIT(OBJECT_NEIGH);
	if (kinds & OBJECT_BIT(OBJECT_NFT_CHAIN)) /* flannel's firewall may wait for ours */
		kinds |= FIREWALL_KINDS;
	if (b->bad[FAMILY_BOTH] & OBJECT_BIT(OBJECT_ENVFILE) && kinds & SEAL_KINDS)
		kinds |= SEAL_KINDS | OBJECT_BIT(OBJECT_ENVFILE); /* it may wait for the seal */
	kinds &= brain_kinds(b);
	b->pass.kinds = kinds;
	b->circle = CIRCLE_DUMP;
	ret->flags |= UPDATE_DUMP;
	ret->dump_kinds = kinds;
}
