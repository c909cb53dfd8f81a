/* SPDX-License-Identifier: Apache-2.0 */
/* Dumps addresses, neighbours, FDB entries and routes through rtnetlink, and changes them in
 * batches. */
#include <errno.h>

#include "os/kernel/kinds.h"
#include "wire/nl/proxy.h"

static int on_message(void *arg, const struct nl_msg *m)
{
	struct kernel_dump *d = arg;
	struct nl_ours ours = kernel_ours(d->os);
	struct nl_object o;
	int r = nl_rt_decode(m, &ours, &o);

	if (r < 0 || r == NL_NOT_OURS)
		return MIN(r, 0);
	if (o.object.kind == d->kind)
		d->what->fn(d->what->arg, &o.object);
	return 0;
}

/* Dumps one kind of object. The dump is repeated if the kernel reports a concurrent change, which
 * it does for addresses. */
static int dump_rt(struct kernel_dump *d, uint32_t ifindex, bool v6, struct err *err)
{
	int r = NLSOCK_INTERRUPTED;

	for (unsigned i = 0; r == NLSOCK_INTERRUPTED && i < LIMIT_DUMP_TRIES; i++) {
		struct nl_buf b = kernel_tx(d->os);

		nl_rt_dump(&b, d->kind, ifindex, v6, nlsock_seq(&d->os->request));
		r = nlsock_dump(&d->os->request, &b, on_message, d, err);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN, "%s list keeps changing while it is read",
			       object_kind_name(d->kind));
	return r < 0 ? err_wrap(err, r, "cannot list %s", object_kind_name(d->kind)) : 0;
}

static int dump_proxies(struct kernel_dump *d, struct err *err)
{
	struct nl_buf b = kernel_tx(d->os);
	int r;

	nl_proxy_dump(&b, nlsock_seq(&d->os->request));
	r = nlsock_dump(&d->os->request, &b, on_message, d, err);
	return r < 0 ? err_wrap(err, r, "cannot list proxy entries") : 0;
}

/* Dumps neighbours or FDB entries with one request for each VXLAN link. The kernel then leaves out
 * other links, which may have thousands of entries. */
static int dump_neigh(struct kernel_dump *d, struct err *err)
{
	int r = 0;

	if (d->kind == OBJECT_NEIGH && d->os->map.dev[DEV_BRIDGE].ifindex)
		r = dump_proxies(d, err);
	for (enum dev dev = DEV_OVERLAY; dev_is_overlay(dev) && r == 0; dev++) {
		uint32_t ifindex = d->os->map.dev[dev].ifindex;

		if (ifindex && d->os->link[dev].link.kind == LINK_VXLAN)
			r = dump_rt(d, ifindex, false, err);
	}
	return r == -ENODEV ? 0 : r; /* the link was deleted meanwhile, with its entries */
}

int kinds_rt_dump(struct kernel_dump *d, struct err *err)
{
	int r;

	if (d->kind == OBJECT_NEIGH || d->kind == OBJECT_FDB)
		return dump_neigh(d, err);
	r = dump_rt(d, 0, false, err);
	if (r == 0 && d->kind == OBJECT_ROUTE &&
	    (cidr_is_set(&d->os->names.networks[IPV6]) || d->os->names.leftovers6))
		r = dump_rt(d, 0, true, err);
	return r;
}

struct batch {
	struct kernel_apply *run;
	size_t first, n;
	uint32_t seq[NLSOCK_BATCH];
};

static void on_failure(void *arg, const struct nl_ack *ack)
{
	const struct batch *batch = arg;

	for (size_t i = 0; i < batch->n; i++) {
		if (batch->seq[i] == ack->seq)
			kinds_fail(batch->run, batch->first + i, ack->code, ack->text);
	}
}

int kinds_rt_apply(struct kernel_apply *run, size_t first, size_t end, struct err *err)
{
	struct batch batch = {run, first};
	struct nl_buf b = kernel_tx(run->os);
	int r = 0;

	for (; batch.n < MIN(end - first, (size_t)NLSOCK_BATCH); batch.n++) {
		batch.seq[batch.n] = nlsock_seq(&run->os->request);
		r = nl_rt_encode(&b, &run->plan->ops[first + batch.n], &run->os->map,
				 batch.seq[batch.n]);
		if (r < 0)
			break;
	}
	if (batch.n == 0) {
		kinds_fail(run, first, r, r == -ENODEV ? "its link does not exist" : NULL);
		return 1;
	}
	r = nlsock_batch(&run->os->request, &b, on_failure, &batch, err);
	return r < 0 ? r : (int)batch.n;
}
