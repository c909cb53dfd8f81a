/* SPDX-License-Identifier: Apache-2.0 */
/* The agent's support for host ports, apart from dumps and ops. It tracks the changes of the
 * portmap plugin, saves the host ports for the next agent, and deletes stale UDP conntrack
 * entries. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "os/file.h"
#include "os/kernel/conntrack.h"
#include "os/nft/hostports.h"
#include "os/nft/impl.h"
#include "os/nft/list.h"
#include "wire/nft/put.h"
#include "wire/nft/set.h"

/* The size limit of the file with the saved host ports. Saving all ports of all protocols and IP
 * families would need 100 MB. */
#define LIMIT_FILE_BYTES (256 << 20)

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
	if (h->n)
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

/* Keeps the transaction's changes only if portmap or a Loden agent has made the transaction. Agents
 * count because the agent of another network also removes the host ports of deleted pods. */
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

/* Waits until the kernel has sent the notifications of the last transaction, whose changes a dump
 * may already show. To wait, it sends an empty batch for an earlier generation. The kernel refuses
 * that batch, but only after the last transaction has completed. */
static void wait_for_commit(struct nft *n)
{
	struct nl_buf b = NL_BUF(n->tx);
	uint32_t generation;
	struct nft_batch t;
	struct nl_ack ack;

	if (list_generation(&n->request, &generation, NULL) < 0 ||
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

/* ---- the file ---- */

/* Encodes the host ports as netlink messages, and writes the messages to `to` unless `to` is NULL.
 * Returns the hash of the messages, or 0 if there are none. */
static uint64_t write_all(const struct netstate *want, struct file_new *to)
{
	static const enum object_kind kinds[] = {OBJECT_NFT_ELEMENT, OBJECT_NFT_CHAIN};

	uint64_t hash = 0;

	for (size_t k = 0; k < ARRAY_SIZE(kinds); k++) {
		for (size_t i = 0; i < want->of[kinds[k]].n; i++) {
			const struct object o = netstate_at(want, kinds[k], i);
			uint8_t bytes[8192];
			struct nl_buf b = NL_BUF(bytes);

			if (object_nft_table(&o)->role != NFT_ROLE_HOSTPORTS)
				continue;
			if (o.kind == OBJECT_NFT_CHAIN)
				nft_put_rules(&(struct nft_batch){.b = &b}, o.nft_chain);
			else
				nft_set_put_elements(&(struct nft_batch){.b = &b}, false,
						     o.nft_element, 1);
			hash = hash_bytes(hash, bytes, b.len) | 1;
			if (to)
				file_new_write(to, bytes, b.len);
		}
	}
	return hash;
}

void hostports_save(const char *dir, const struct netstate *want, uint64_t *hash)
{
	const uint64_t before = *hash;
	char path[FILE_PATH_SIZE];
	struct file_new f;

	*hash = write_all(want, NULL);
	if (*hash == before)
		return;
	file_in_dir(dir, HOSTPORTS_NAME, path);
	if (!*hash) {
		file_remove(path, NULL);
	} else if (file_new_open_secret(path, FILE_MODE_PRIVATE, &f, NULL) == 0) {
		write_all(want, &f);
		file_new_commit(&f, NULL);
	}
}

struct hostport_news hostports_load(const char *dir, struct arena *a)
{
	struct nft_heard h = {.arena = *a};
	struct nl_bytes rest = {0};
	char path[FILE_PATH_SIZE];
	uint8_t *bytes = NULL;
	struct nft_msg msg;
	struct nl_msg m;

	file_load(file_in_dir(dir, HOSTPORTS_NAME, path), LIMIT_FILE_BYTES, &bytes, &rest.n, NULL);
	for (rest.p = bytes; nl_msg_next(&rest, &m);) {
		struct nft_table table = {.role = NFT_ROLE_HOSTPORTS};

		if (!nft_msg_decode(&m, &msg) || msg.type == NFT_IS_OTHER || msg.type == NFT_IS_GEN)
			continue;
		table.family = msg.family;
		text_copy(table.name, sizeof(table.name), msg.in_table);
		nft_hostports_hear(&h, &table, &msg);
	}
	free(bytes);
	*a = h.arena;
	return (struct hostport_news){h.v, h.n, .lost = true, .saved = true};
}

/* ---- connections ---- */

void nft_hostports_applied(struct nft *n, const struct plan *plan)
{
	struct nft_misled *m = &n->misled;

	for (const struct op *op = plan->ops; op < plan->ops + plan->n; op++) {
		const struct nft_table *table = object_nft_table(&op->object);
		struct hostport p;

		if (!table || table->role != NFT_ROLE_HOSTPORTS)
			continue;
		if (op->object.kind != OBJECT_NFT_ELEMENT) {
			m->all[table->family == FW_IP6] |= op->object.kind != OBJECT_NFT_SET;
		} else if (hostport_of(op->object.nft_element, &p) && p.proto == IPPROTO_UDP) {
			p.comment = "";
			hostport_add(&m->ports[table->family == FW_IP6], &p, &m->arena);
		}
	}
}

static void forget(struct nft *n, const struct hostports_tables *tables, bool v6)
{
	struct nft_misled *m = &n->misled;
	struct hostports now = {0};

	for (size_t i = 0; i < tables->n; i++) {
		if ((tables->v[i].nft.family == FW_IP6) == v6)
			now = hostport_merge(&now, &tables->v[i].elements, &m->arena);
	}
	hostport_sort(&m->ports[v6]);
	if (m->all[v6])
		m->ports[v6] = hostport_merge(&m->ports[v6], &now, &m->arena);
	conntrack_forget(&n->request, v6, &m->ports[v6], &now, &m->arena);
}

void nft_hostports_forget(struct nft *n)
{
	struct nft_misled *m = &n->misled;
	struct hostports_tables *tables;

	if (!m->all[IPV4] && !m->all[IPV6] && !m->ports[IPV4].n && !m->ports[IPV6].n)
		return;
	tables = arena_new(&m->arena, struct hostports_tables);
	if (hostports_read_again(&n->request, &m->arena, tables, NULL) == 0) {
		forget(n, tables, false);
		forget(n, tables, true);
	}
	arena_fini(&m->arena);
	*m = (struct nft_misled){0};
}
