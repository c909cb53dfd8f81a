/* SPDX-License-Identifier: Apache-2.0 */
/* Dumps and changes liveness routes (model/liveness_route.h). Each consists of a route on the pod
 * interface and a marker route. A marker without the other route lifts the isolation of the pod's
 * address. So the marker is added last, and deleted first. */
#include "wire/nl/liveness_route.h"

#include <errno.h>

#include "os/kernel/kinds.h"

static bool is_gone(struct os *os, uint32_t ifindex)
{
	struct nl_buf b = kernel_tx(os);
	struct nl_ack ack;

	if (!ifindex)
		return true;
	nl_link_get(&b, ifindex, NULL, nlsock_seq(&os->request));
	return nlsock_request(&os->request, &b, NULL, NULL, &ack) == -ENODEV;
}

struct listing {
	struct nl_ours ours;
	struct arena arena;
	struct nl_liveness_route *v;
	size_t n, room;
};

static int on_route(void *arg, const struct nl_msg *m)
{
	struct listing *l = arg;
	struct nl_liveness_route route;
	const int r = nl_liveness_route_decode(m, &l->ours, &route);

	if (r == 0) {
		l->v = arena_room(&l->arena, l->v, l->n, &l->room, sizeof(route));
		l->v[l->n++] = route;
	}
	return MIN(r, 0);
}

/* Reports one liveness route, which consists of the kernel routes with the same shadow address as
 * `v`. Returns the number of these routes. */
static size_t feed(struct kernel_dump *d, const struct nl_liveness_route *v, size_t most)
{
	struct liveness_route w = {v->shadow};
	size_t n = 1;

	while (n < most && ip_eq(&v[n].shadow, &w.shadow))
		n++;
	w.ifindex = v[n - 1].ifindex;
	w.gone = v->marker && is_gone(d->os, w.ifindex);
	w.broken = !v[n - 1].marker || n != (w.gone ? 1u : 2u) || v->ifindex != w.ifindex;
	kinds_feed(d, &w);
	return n;
}

int kinds_liveness_route_dump(struct kernel_dump *d, struct err *err)
{
	struct listing l = {kernel_ours(d->os)};
	int r = 0;

	for (int v6 = 0; v6 < IPV__COUNT && r >= 0; v6++) {
		struct nl_buf b = kernel_tx(d->os);

		if (cidr_is_set(&l.ours.networks[v6]) &&
		    nl_liveness_route_dump(&b, v6, nlsock_seq(&d->os->request)))
			r = nlsock_dump(&d->os->request, &b, on_route, &l, err);
		if (r == -ENOENT) /* the table does not exist until it has a route */
			r = 0;
	}
	for (size_t i = 0; r >= 0 && i < l.n;)
		i += feed(d, &l.v[i], l.n - i);
	arena_fini(&l.arena);
	return r < 0 ? err_wrap(err, r, "cannot list the routes of the table local") : 0;
}

static int change(struct os *os, const struct liveness_route *w, bool marker, bool add,
		  struct nl_ack *ret_ack)
{
	const struct nl_liveness_route route = {w->shadow, w->ifindex, marker};
	struct nl_buf b = kernel_tx(os);
	int r;

	(add ? nl_liveness_route_add : nl_liveness_route_del)(&b, &route, nlsock_seq(&os->request));
	r = nlsock_request(&os->request, &b, NULL, NULL, ret_ack);
	return !add && r == -ESRCH ? 0 : r;
}

int kinds_liveness_route_apply(struct kernel_apply *run, size_t first, size_t end, struct err *err)
{
	const struct op *op = &run->plan->ops[first];
	const struct liveness_route *want = op->verb == OP_DEL ? NULL : op->object.liveness_route,
				    *have = want ? op->old.liveness_route
						 : op->object.liveness_route;
	struct nl_ack ack = {0};
	int r = 0;

	(void)end, (void)err;
	if (have)
		r = change(run->os, have, true, false, &ack);
	if (have && r == 0)
		r = change(run->os, have, false, false, &ack);
	if (want && r == 0 && want->ifindex) {
		r = change(run->os, want, false, true, &ack);
		if (r < 0 && is_gone(run->os, want->ifindex))
			r = 0;
	}
	if (want && r == 0)
		r = change(run->os, want, true, true, &ack);
	/* Reports ENETDOWN as EIO. For ENETDOWN, the planner would assume that one of its own
	 * interfaces has just changed, and retry without a backoff. */
	if (r < 0)
		kinds_fail(run, first, r == -ENETDOWN ? -EIO : r, ack.text);
	return 1;
}
