/* SPDX-License-Identifier: Apache-2.0 */
/* What the agent needs for host ports beside dumps and ops: what the plugin portmap has done, and
 * UDP connections that are forgotten. */
#include <string.h>

#include "os/kernel/conntrack.h"
#include "os/nft/hostports.h"
#include "os/nft/impl.h"
#include "os/nft/list.h"
#include "wire/nft/batch.h"

/* ---- notifications ---- */

static void forget_told(struct nft_heard *h)
{
	if (h->n_told < h->n)
		return;
	arena_fini(&h->arena);
	*h = (struct nft_heard){.generation = h->generation, .lost = h->lost};
}

void nft_hostports_hear(struct nft_heard *h, const struct nft_table *table,
			const struct nft_msg *msg)
{
	const enum hostport_set set =
		msg->type == NFT_IS_ELEMENTS ? hostport_set_of(msg->elements.set) : HOSTPORT__COUNT;
	struct hostport_table *t;

	if (set == HOSTPORT__COUNT && (msg->type != NFT_IS_RULE || msg->deleted))
		return;
	forget_told(h);
	if (h->n == h->n_ended || h->v[h->n - 1].deleted != msg->deleted ||
	    nft_table_cmp(&h->v[h->n - 1].table.nft, table) != 0) {
		h->v = arena_room(&h->arena, h->v, h->n, &h->room, sizeof(*h->v));
		h->v[h->n++] = (struct hostport_change){{*table}, msg->deleted};
	}
	t = &h->v[h->n - 1].table;
	if (set < HOSTPORT__COUNT) {
		const struct nft_set of = hostport_nft_set(table, set);

		hostports_take(msg->elements.list, &of, &h->arena, &t->elements);
	} else {
		list_add_rule(&t->rules, &msg->rule, &h->arena);
	}
}

/* The agent of another network removes pods that are gone, too. */
void nft_hostports_end(struct nft_heard *h, const struct nft_msg_gen *gen)
{
	if (strcmp(gen->comm, HOSTPORT_PLUGIN) == 0 || strcmp(gen->comm, "loden") == 0)
		h->n_ended = h->n;
	h->n = h->n_ended;
	h->generation = gen->id;
}

const struct hostport_news *nft_hostports_tell(struct nft_heard *h, bool by_plugin)
{
	forget_told(h);
	h->news = (struct hostport_news){h->n ? h->v + h->n_told : NULL, h->n_ended - h->n_told,
					 h->lost && by_plugin};
	h->n_told = h->n_ended;
	h->lost = false;
	return h->news.n || h->news.lost ? &h->news : NULL;
}

/* A dump can show a transaction before the kernel has sent its notifications. A batch has to wait
 * until then, also one that is refused because it is for an earlier generation. */
static void wait_for_commit(struct nft *n)
{
	struct nl_buf b = NL_BUF(n->tx);
	uint32_t generation;
	struct nft_batch t;
	struct nl_ack ack;

	if (nft_foreign_generation(&n->foreign, &generation, NULL) < 0 ||
	    generation == n->heard.generation)
		return;
	t = nft_batch_begin(&b, nlsock_seq(&n->request), generation - 1);
	nft_batch_end(&t);
	nlsock_transact(&n->request, &b, &ack, NULL);
	n->heard.generation = generation;
}

bool nft_hostports_ahead(struct nft *n)
{
	bool any = n->heard.n > n->heard.n_ended;

	for (size_t i = 0; i < n->n_tables; i++)
		any |= n->tables[i].table.role == NFT_ROLE_HOSTPORTS;
	nft_watch_details(n);
	if (any) {
		wait_for_commit(n);
		nft_watch_details(n);
	}
	forget_told(&n->heard);
	return n->heard.n_told < n->heard.n || n->heard.lost;
}

/* ---- connections ---- */

/* After a change of rules every port counts as changed. */
static void forget(struct nft *n, const struct plan *plan, bool v6, struct arena *a)
{
	struct hostports changed = {0}, now = {0};
	struct hostports_tables *all;
	bool rules = false;
	struct hostport p;

	for (const struct op *op = plan->ops; op < plan->ops + plan->n; op++) {
		const struct nft_table *table = object_nft_table(&op->object);

		if (!table || table->role != NFT_ROLE_HOSTPORTS || (table->family == FW_IP6) != v6)
			continue;
		if (op->object.kind != OBJECT_NFT_ELEMENT)
			rules |= op->object.kind != OBJECT_NFT_SET;
		else if (hostport_of(op->object.nft_element, &p) && p.port)
			hostport_add(&changed, &p, a);
	}
	if (!rules && !changed.n)
		return;
	all = arena_new(a, struct hostports_tables);
	if (hostports_read_again(&n->request, a, all, NULL) < 0)
		return;
	for (size_t i = 0; i < all->n; i++) {
		if ((all->v[i].nft.family == FW_IP6) == v6)
			now = hostport_merge(&now, &all->v[i].elements, a);
	}
	hostport_sort(&changed);
	if (rules)
		changed = hostport_merge(&changed, &now, a);
	conntrack_forget(&n->request, v6, &changed, &now, a);
}

void nft_hostports_applied(struct nft *n, const struct plan *plan)
{
	_cleanup_(arena_fini) struct arena a = {0};

	for (int v6 = 0; n->request.fd >= 0 && v6 < IPV__COUNT; v6++)
		forget(n, plan, v6, &a);
}
