/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the policy tables, their counters and the pod interfaces from the planner's dumps. */
#include "core/netpol/netpol.h"

/* The kinds of kernel objects that contain set elements. */
#define CONTAINERS (OBJECT_BIT(OBJECT_NFT_TABLE) | OBJECT_BIT(OBJECT_NFT_SET))

bool netpol_has(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	return table ? table->role == NFT_ROLE_POLICY : o->kind == OBJECT_LIVENESS_ROUTE;
}

bool netpol_depends_on(const struct op *op)
{
	const struct object *o = &op->object;

	if (o->kind == OBJECT_LIVENESS_ROUTE)
		return op->verb != OP_ADD;
	return netpol_has(o) && object_nft_table(o)->family != FW_BRIDGE &&
	       !(o->kind == OBJECT_NFT_CHAIN && o->nft_chain->optional);
}

void netpol_dump_begin(struct netpol *np, unsigned kinds)
{
	if (kinds & OBJECT_BIT(OBJECT_NFT_TABLE))
		np->next_tables_seen = false;
	if (kinds & OBJECT_BIT(OBJECT_PORT))
		np->next_ports.n = np->next_ports.others = 0;
}

/* Adds the increase of a chain's counter to `n_dropped`. The counter restarts from zero when the
 * chain is rewritten. */
static void count(struct netpol *np, const struct nft_chain *c)
{
	const enum netpol_drop why = tables_counts(c);
	uint64_t *last, n, n_new, n_withheld;

	if (why == NETPOL_DROP__COUNT || !c->n_rules)
		return;
	last = &np->counters[why][c->table.family];
	n = c->rules[c->n_rules - 1].n_packets;
	n_new = n < *last ? n : n - *last;
	n_withheld = MIN(n_new, np->n_withheld[why]);
	np->n_withheld[why] -= n_withheld;
	if ((c->rules[c->n_rules - 1].action == NFT_DO_DROP) == (np->mode == NETPOL_ON))
		np->n_dropped[why] += n_new - n_withheld;
	*last = n;
}

void netpol_see(struct netpol *np, const struct object *have)
{
	struct netpol_ports *next = &np->next_ports;

	if (have->kind == OBJECT_PORT && have->port->pod && !netpol_is_off(np)) {
		next->v = arena_room(&next->arena, next->v, next->n, &next->room, sizeof(*next->v));
		next->v[next->n++] = *have->port;
	} else if (have->kind == OBJECT_PORT) {
		next->others = true;
	} else if (have->kind == OBJECT_LINK && have->link->dev == DEV_BRIDGE) {
		np->bridge_mac = have->link->mac;
	} else if (have->kind == OBJECT_NFT_TABLE) {
		np->next_tables_seen |= netpol_has(have);
	} else if (have->kind == OBJECT_NFT_CHAIN && netpol_has(have)) {
		count(np, have->nft_chain);
	}
}

void netpol_dump_end(struct netpol *np, unsigned kinds, unsigned differ, uint64_t now_ms)
{
	if (kinds & OBJECT_BIT(OBJECT_NFT_TABLE))
		np->tables_seen = np->next_tables_seen;
	if ((kinds & OBJECT_BIT(OBJECT_NFT_TABLE)) && !np->tables_seen)
		netpol_use_saved(np);
	if ((kinds & OBJECT_BIT(OBJECT_PORT)) && !netpol_is_off(np))
		netpol_update_ports(np, now_ms);
	if (np->tables_seen && !np->built)
		np->reused.all_until_ms = now_ms + REUSED_MS;
	if (np->build)
		return;
	if (np->engine && (differ & ~np->unverified & CONTAINERS)) {
		sync_doubt(&np->sync, NFT_DOUBT_CHANGED);
		np->sync.reported = true;
	}
	np->unverified = (np->unverified & ~kinds) | differ;
	np->changed |= differ != 0;
	if (!np->unverified && np->changed && np->has_tables) {
		np->changed = false;
		np->n_rechecks++;
	}
}
