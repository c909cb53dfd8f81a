/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/hostports.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include "os/nft/send.h"

/* syscalls: setsockopt */

struct reading {
	struct arena *a;
	struct hostports_view *view;
	size_t room;
	enum hostport_set set;
	bool v6;
	unsigned n_rules;
	struct nft_msg msg;
};

static int on_generation(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;

	if (nft_msg_decode(m, &x->msg) && x->msg.type == NFT_IS_GEN)
		x->view->generation = x->msg.gen.id;
	return 0;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;

	if (nft_msg_decode(m, &x->msg) && x->msg.type == NFT_IS_TABLE)
		x->view->table = x->msg.table.handle;
	return 0;
}

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;
	struct nl_bytes expressions;
	uint8_t *copy;

	if (!nft_msg_decode(m, &x->msg) || x->msg.type != NFT_IS_RULE)
		return 0;
	x->n_rules++;
	if (strcmp(x->msg.rule.chain, NFT_HOSTPORT_ENTRY) != 0)
		return 0;
	expressions = x->msg.rule.expressions;
	copy = arena_array(x->a, uint8_t, expressions.n);
	if (expressions.n)
		memcpy(copy, expressions.p, expressions.n);
	x->view->entry = (struct nl_bytes){copy, expressions.n};
	return 0;
}

static int on_elements(void *arg, const struct nl_msg *m)
{
	struct reading *x = arg;
	struct hostports_view *view = x->view;
	char owner[HOSTPORT_OWNER_SIZE];
	struct hostport p;

	if (!nft_msg_decode(m, &x->msg) || x->msg.type != NFT_IS_ELEMENTS)
		return 0;
	while (nft_hostport_next(&x->msg.elements.list, x->set, x->v6, &p, owner)) {
		p.owner = owner[0] ? arena_strdup(x->a, owner) : "";
		view->v = arena_room(x->a, view->v, view->n, &x->room, sizeof(*view->v));
		view->v[view->n++] = p;
	}
	return 0;
}

/* Each part can change while it is read. Then the generation has changed, too. */
static int dump(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, struct reading *x,
		struct err *err)
{
	int r = nlsock_dump(s, b, fn, x, err);

	return r == -ENOENT || r == NLSOCK_INTERRUPTED ? 0 : r;
}

static int read_table(struct nlsock *s, const char *table, struct reading *x, struct err *err)
{
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;
	int r;

	nft_msg_get_table(&b, nlsock_seq(s), x->v6 ? FW_IP6 : FW_IP, table);
	r = nlsock_request(s, &b, on_table, x, &ack);
	if (r < 0 && r != -ENOENT)
		return err_set(err, r, "cannot read table %s: %s", table, strerror(-r));
	return 0;
}

static int read_once(struct nlsock *s, const char *table, struct reading *x, struct err *err)
{
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;
	int r;

	nft_msg_get_gen(&b, nlsock_seq(s));
	r = nlsock_request(s, &b, on_generation, x, &ack);
	if (r < 0)
		return err_set(err, r, "cannot read the generation of nf_tables: %s", strerror(-r));
	r = read_table(s, table, x, err);
	if (r < 0 || !x->view->table)
		return r;
	b = NL_BUF(bytes);
	nft_msg_get_rules(&b, nlsock_seq(s), x->v6 ? FW_IP6 : FW_IP, table, NULL);
	r = dump(s, &b, on_rule, x, err);
	for (int set = 0; r == 0 && set < HOSTPORT__COUNT; set++) {
		x->set = (enum hostport_set)set;
		b = NL_BUF(bytes);
		nft_hostport_get(&b, nlsock_seq(s), table, x->v6, x->set);
		r = dump(s, &b, on_elements, x, err);
	}
	x->view->complete = x->n_rules == nft_hostport_table_rules(x->v6);
	return r;
}

int hostports_read(struct nlsock *s, const char *table, bool v6, struct arena *a,
		   struct hostports_view *ret, struct err *err)
{
	struct reading x = {.a = a, .view = ret, .v6 = v6}; /* `a` stays empty if there is none */

	*ret = (struct hostports_view){0};
	return read_once(s, table, &x, err);
}

int hostports_change(struct nlsock *s, const struct nft_hostport_change *c, struct arena *a,
		     struct err *err)
{
	struct nl_buf b = {.size_bytes = nft_hostport_bytes(c)};
	const int room = (int)b.size_bytes * 2; /* the kernel counts its own data, too */
	int r;

	b.bytes = arena_array(a, uint8_t, b.size_bytes);
	if (!nft_hostport_put(&b, nlsock_seq(s), c))
		return err_set(err, -EMSGSIZE, "too many host ports");
	if (b.len > NLSOCK_RX_BYTES) /* needs CAP_NET_ADMIN, as the change does */
		setsockopt(s->fd, SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof(room));
	r = nft_send(s, &b, err);
	return r == -ERESTART || r == -EEXIST || r == -EBUSY || r == -ENOENT ? HOSTPORTS_OUTDATED
									     : r;
}

/* ---- all tables ---- */

struct listing {
	struct nft_msg msg;
	struct hostports_tables *tables;
};

static int on_any_table(void *arg, const struct nl_msg *m)
{
	struct listing *x = arg;
	struct hostports_tables *all = x->tables;
	const struct nft_msg_table *table = &x->msg.table;
	struct hostports_table *t = &all->v[all->n];

	if (!nft_msg_decode(m, &x->msg) || x->msg.type != NFT_IS_TABLE ||
	    all->n == HOSTPORTS_TABLES_MAX ||
	    strncmp(table->name, NFT_HOSTPORT_TABLE, strlen(NFT_HOSTPORT_TABLE)) != 0 ||
	    !text_copy(t->name, sizeof(t->name), table->name))
		return 0;
	t->v6 = table->family == FW_IP6;
	t->handle = table->handle;
	all->n++;
	return 0;
}

int hostports_tables(struct nlsock *s, struct hostports_tables *ret, struct err *err)
{
	struct listing x = {.tables = ret};
	uint8_t bytes[64];
	struct nl_buf b = NL_BUF(bytes);

	ret->n = 0;
	nft_msg_get_tables(&b, nlsock_seq(s));
	return nlsock_dump(s, &b, on_any_table, &x, err);
}

int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err)
{
	struct hostports_tables t;
	uint8_t bytes[512];
	struct nl_ack ack;
	int r = hostports_tables(s, &t, err);

	for (size_t i = 0; r >= 0 && i < t.n; i++) {
		struct nl_buf b = NL_BUF(bytes);

		nft_msg_del_table(&b, nlsock_seq(s), t.v[i].v6 ? FW_IP6 : FW_IP, t.v[i].name);
		r = nlsock_transact(s, &b, &ack, err);
		fn(arg, t.v[i].name, t.v[i].v6, r < 0 ? r : ack.code);
	}
	return MIN(r, 0);
}
