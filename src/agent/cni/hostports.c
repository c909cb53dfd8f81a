/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/hostports.h"

#include <linux/netlink.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/cni/hostports.h"
#include "os/nft/hostports.h"

#define SOON_MS	 50 /* after a change of other tables: more may follow */
#define AGAIN_MS 1000

/* A table, as it was when it was last seen. */
struct remembered {
	struct hostports_table table;
	struct hostports_view view;
};

struct memory {
	struct arena arena;
	struct remembered *tables;
	size_t n;
};

struct cni_hostports {
	struct loop *loop;
	struct loop_watch *timer;
	bool waiting, read_all;
	struct culprit who; /* made the last change */
	struct memory memory;
};

static struct hostports all(const struct hostports_view *v)
{
	return (struct hostports){v->v, v->n};
}

/* Adds what was there before to what is there now. */
static int restore(struct nlsock *s, const struct remembered *m, struct arena *a, struct err *err)
{
	static const struct hostport_conditions none;
	struct hostports have, want = all(&m->view), new = {0};
	struct nft_hostport_change change = {
		.table = m->table.name,
		.v6 = m->table.v6,
		.with_table = true,
		.conditions = &none,
		.entry = m->view.entry,
	};
	struct hostports_view now;
	int r = hostports_read(s, m->table.name, m->table.v6, a, &now, err);

	if (r != 0)
		return r;
	have = all(&now);
	hostports_missing(&have, &want, a, &new);
	change.new = new.v;
	change.n_new = new.n;
	return hostports_change(s, &change, a, err);
}

/* Somebody may have deleted the rule with the table's conditions before. */
static bool can_restore(const struct remembered *m)
{
	return m->view.n && (m->view.entry.n || strcmp(m->table.name, NFT_HOSTPORT_TABLE) == 0);
}

static bool is_there(const struct hostports_tables *now, uint64_t handle)
{
	for (size_t i = 0; i < now->n; i++) {
		if (now->v[i].handle == handle)
			return true;
	}
	return false;
}

/* Restores the tables that are gone or were made again. `n` = how many elements they had. */
static int restore_lost(struct cni_hostports *h, struct nlsock *s, struct hostports_tables *now,
			size_t *n, struct err *err)
{
	struct arena arena;
	int r = 0;

	arena_init(&arena, 0);
	for (size_t i = 0; r == 0 && i < h->memory.n; i++) {
		const struct remembered *m = &h->memory.tables[i];

		if (!can_restore(m) || is_there(now, m->table.handle))
			continue;
		r = restore(s, m, &arena, err);
		*n += m->view.n;
	}
	arena_fini(&arena);
	return r == 0 && *n ? hostports_tables(s, now, err) : r;
}

static int remember(struct cni_hostports *h, struct nlsock *s, const struct hostports_tables *now,
		    struct err *err)
{
	struct memory m = {.n = now->n};
	int r = 0;

	arena_init(&m.arena, 0);
	if (m.n)
		m.tables = arena_array(&m.arena, struct remembered, m.n);
	for (size_t i = 0; r == 0 && i < m.n; i++) {
		m.tables[i].table = now->v[i];
		r = hostports_read(s, now->v[i].name, now->v[i].v6, &m.arena, &m.tables[i].view,
				   err);
	}
	if (r != 0) {
		arena_fini(&m.arena);
		return r;
	}
	arena_fini(&h->memory.arena);
	h->memory = m;
	return 0;
}

static int look(struct cni_hostports *h, struct nlsock *s, size_t *n, struct err *err)
{
	struct hostports_tables now;
	int r = hostports_tables(s, &now, err);
	bool same = now.n == h->memory.n;

	for (size_t i = 0; i < h->memory.n; i++)
		same &= is_there(&now, h->memory.tables[i].table.handle);
	if (r != 0 || (same && !h->read_all))
		return r;
	r = restore_lost(h, s, &now, n, err);
	return r == 0 ? remember(h, s, &now, err) : r;
}

static void on_time(void *arg)
{
	struct nlsock s = NLSOCK_CLOSED;
	struct cni_hostports *h = arg;
	struct err err = {0};
	struct arena arena; /* for the buffer, which is needed rarely */
	size_t n = 0;
	int r;

	arena_init(&arena, 0);
	r = nlsock_open(&s, NETLINK_NETFILTER, arena_calloc(&arena, 1, NLSOCK_RX_BYTES), &err);
	if (r == 0)
		r = look(h, &s, &n, &err);
	nlsock_close(&s);
	arena_fini(&arena);
	if (n)
		log_warn("hostports.restored", "n=%zu by=\"%u %s\"", n, h->who.pid,
			 TEXT_VALUE(h->who.comm));
	h->waiting = r != 0 && h->memory.n;
	h->read_all = h->waiting;
	if (h->waiting)
		loop_timer_at(h->timer, loop_now_ms(h->loop) + AGAIN_MS);
}

struct cni_hostports *cni_hostports_new(struct loop *loop)
{
	struct cni_hostports *h = calloc(1, sizeof(*h));

	if (!h)
		abort();
	h->loop = loop;
	h->timer = loop_timer(loop, on_time, h);
	arena_init(&h->memory.arena, 0);
	h->read_all = true;
	on_time(h);
	return h;
}

void cni_hostports_free(struct cni_hostports *h)
{
	if (!h)
		return;
	loop_watch_free(h->timer);
	arena_fini(&h->memory.arena);
	free(h);
}

void cni_hostports_changed(struct cni_hostports *h, bool ports, const struct culprit *who)
{
	if (who)
		h->who = *who;
	if (ports) { /* at once: the next change may delete them */
		h->read_all = true;
		on_time(h);
	} else if (!h->waiting) {
		h->waiting = true;
		loop_timer_at(h->timer, loop_now_ms(h->loop) + SOON_MS);
	}
}
