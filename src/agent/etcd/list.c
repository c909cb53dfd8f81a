/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/list.h"

#include <stdlib.h>
#include <string.h>

/* The number of keys in one page. 500 leases are 100 kB. etcd answers within 2 ms, and serves other
 * clients between two pages. */
#define PAGE_KEYS 500
/* The size limit of a key, in bytes. Longer keys are skipped. Lease keys have about 100 bytes. */
#define KEY_SIZE  1024

struct etcd_list {
	struct etcd_client *client;
	struct etcd_list_conf conf;
	struct etcd_request *request;
	struct etcd_range_reply page;
	struct etcd_header header; /* the response header of the first page */
	bool first_done;
	bool moved;		/* the current page had keys */
	uint8_t next[KEY_SIZE]; /* the key at which the next page begins */
	size_t n_next;
};

static void page_start(struct etcd_list *l);

static void on_item(void *arg, const struct pb_field *f)
{
	struct etcd_list *l = arg;
	struct etcd_kv kv;
	bool broken = f->type != PB_BYTES || etcd_decode_kv(f->bytes, &kv) < 0 || f->cut;

	if (f->type != PB_BYTES)
		kv = (struct etcd_kv){0};
	/* The next page begins at the smallest key after this one, which is this key plus a zero
	 * byte. An overlong key is truncated, and all keys with the same beginning are skipped. */
	if (kv.key.n > 0) {
		l->n_next = MIN(kv.key.n, sizeof(l->next) - 1);
		memcpy(l->next, kv.key.p, l->n_next);
		l->next[l->n_next] = l->n_next < kv.key.n ? 0xff : 0;
		l->n_next++;
		l->moved = true;
	}
	l->conf.kv(l->conf.arg, &kv, broken);
}

static void on_done(void *arg, enum grpc_code code, const char *problem)
{
	struct etcd_list *l = arg;

	l->request = NULL;
	if (code == GRPC_OK && !l->first_done) {
		l->header = l->page.header;
		if (l->conf.revision != 0)
			l->header.revision = l->conf.revision;
		l->first_done = true;
	}
	if (code == GRPC_OK && l->page.more && l->moved) {
		page_start(l);
		return;
	}
	l->conf.done(l->conf.arg, &l->header, code, problem);
	free(l);
}

static void page_start(struct etcd_list *l)
{
	const char *to = l->conf.to ? l->conf.to : "";
	const struct etcd_range range = {
		.key = {l->next, l->n_next},
		.end = {(const uint8_t *)to, strlen(to)},
		.limit = PAGE_KEYS,
		.revision = l->first_done ? l->header.revision : l->conf.revision,
	};
	uint8_t buf[2 * KEY_SIZE + 64];
	struct pb_out body = PB_OUT(buf);
	const struct etcd_request_conf request = {
		.method = ETCD_METHOD_RANGE,
		.body = &body,
		.wants = etcd_range_wants,
		.reply = &l->page,
		.reply_size = sizeof(l->page),
		.repeated = ETCD_RANGE_KVS,
		.item = on_item,
		.done = on_done,
		.arg = l,
	};

	l->moved = false;
	etcd_encode_range(&range, &body);
	l->request = etcd_client_send(l->client, &request);
}

struct etcd_list *etcd_list_start(struct etcd_client *c, const struct etcd_list_conf *conf)
{
	struct etcd_list *l = MUST(calloc(1, sizeof(*l)));

	l->client = c;
	l->conf = *conf;
	l->n_next = strlen(conf->from);
	assert(l->n_next < sizeof(l->next) && (!conf->to || strlen(conf->to) < KEY_SIZE));
	memcpy(l->next, conf->from, l->n_next);
	page_start(l);
	return l;
}

const struct etcd_header *etcd_list_header(const struct etcd_list *l)
{
	return l->first_done ? &l->header : &l->page.header;
}

void etcd_list_cancel(struct etcd_list *l)
{
	if (!l)
		return;
	etcd_client_cancel(l->request);
	free(l);
}
