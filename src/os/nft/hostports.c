/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/hostports.h"

#include <errno.h>

#include "os/file.h"
#include "os/nft/list.h"
#include "os/nft/send.h"
#include "wire/nft/put.h"
#include "wire/nft/set.h"

void hostports_take(struct nl_bytes list, const struct nft_set *set, struct arena *a,
		    struct hostports *to)
{
	uint8_t bytes[NFT_ELEMENT_MAX];
	struct hostport p;

	while (nft_set_next(&list, set, bytes) &&
	       hostport_of(&(struct nft_element){set, bytes}, &p)) {
		p.comment = p.comment[0] ? arena_strdup(a, p.comment) : "";
		hostport_add(to, &p, a);
	}
}

struct reading {
	struct nft_set set;
	struct arena *a;
	struct hostports *to;
};

static int on_elements(void *arg, const struct nl_msg *m)
{
	const struct reading *x = arg;
	struct nft_msg msg;

	if (nft_msg_decode(m, &msg) && msg.type == NFT_IS_ELEMENTS)
		hostports_take(msg.elements.list, &x->set, x->a, x->to);
	return 0;
}

static int read_table(struct nlsock *s, struct arena *a, struct hostport_table *t, struct err *err)
{
	int r = list_rules(s, &t->nft, NULL, a, &t->rules, err);

	for (enum hostport_set set = 0; r == 0 && set < HOSTPORT__COUNT; set++) {
		struct reading x = {hostport_nft_set(&t->nft, set), a, &t->elements};
		struct nl_buf b = NL_REQUEST;

		nft_msg_get_elements(&b, nlsock_seq(s), t->nft.family, t->nft.name, x.set.name);
		r = list_nft(s, &b, on_elements, &x, err);
	}
	hostport_sort(&t->elements);
	return r;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct hostports_tables *all = arg;
	struct hostport_table *t = &all->v[all->n];
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg) || msg.type != NFT_IS_TABLE || all->n == HOSTPORT_TABLES_MAX ||
	    !hostport_is_table(msg.table.family, msg.table.name))
		return 0;
	*t = (struct hostport_table){.nft = {msg.table.family, .role = NFT_ROLE_HOSTPORTS}};
	text_copy(t->nft.name, sizeof(t->nft.name), msg.table.name);
	all->n++;
	return 0;
}

int hostports_read(struct nlsock *s, struct arena *a, struct hostports_tables *ret, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	int r;

	ret->n = 0;
	nft_msg_get_tables(&b, nlsock_seq(s));
	r = list_nft(s, &b, on_table, ret, err);
	for (size_t i = 0; r == 0 && i < ret->n; i++)
		r = read_table(s, a, &ret->v[i], err);
	return r;
}

int hostports_read_again(struct nlsock *s, struct arena *a, struct hostports_tables *ret,
			 struct err *err)
{
	int r = -ERESTART;

	for (int i = 0; i < LIMIT_DUMP_TRIES && r == -ERESTART; i++)
		r = hostports_read(s, a, ret, err);
	return r;
}

int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct hostports_tables *all = arena_new(&a, struct hostports_tables);
	const int r = hostports_read_again(s, &a, all, err);

	for (const struct hostport_table *t = all->v; r == 0 && t < all->v + all->n; t++) {
		struct nl_buf b = NL_REQUEST;
		struct nft_batch batch = nft_batch_begin(&b, nlsock_seq(s), 0);

		for (size_t i = 0; i < t->elements.n; i++) {
			if (t->elements.v[i].set == HOSTPORT_GUARDED && t->elements.v[i].comment[0])
				hostports_set_localnet(t->elements.v[i].link, false, NULL);
		}
		nft_put_del_table(&batch, &t->nft);
		nft_batch_end(&batch);
		fn(arg, t->nft.name, t->nft.family == FW_IP6, nft_send(s, &b, NULL));
	}
	return r;
}

#define LOCALNET "/proc/sys/net/ipv4/conf/%s/route_localnet"

bool hostports_localnet(const char *link)
{
	return file_is_on(LOCALNET, link);
}

int hostports_set_localnet(const char *link, bool on, struct err *err)
{
	char path[96];

	text_add(&TEXT(path), LOCALNET, link);
	return file_write(path, on ? "1" : "0", err);
}
