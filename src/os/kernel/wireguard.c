/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/wireguard.h"

#include <errno.h>
#include <linux/netlink.h>
#include <stdlib.h>
#include <string.h>

#include "os/kernel/kinds.h"

/* A netlink socket for WireGuard. It is opened for each dump or batch, because the message type
 * changes when the module is reloaded. */
struct channel {
	struct nlsock sock;
	uint16_t type;
};

static void channel_close(struct channel *c)
{
	nlsock_close(&c->sock);
}

#define CHANNEL(name) _cleanup_(channel_close) struct channel name = {NLSOCK_CLOSED}

static int on_type(void *arg, const struct nl_msg *m)
{
	((struct channel *)arg)->type = nl_wg_type_decode(m);
	return 0;
}

static int channel_open(struct channel *c, uint8_t *rx, struct err *err)
{
	struct nl_buf b = NL_BUF((uint8_t[64]){0});
	struct nl_ack ack;
	int r = nlsock_open(&c->sock, NETLINK_GENERIC, rx, err);

	if (r < 0)
		return r;
	nl_wg_type_get(&b, nlsock_seq(&c->sock));
	r = nlsock_request(&c->sock, &b, on_type, c, &ack);
	if (r < 0)
		return err_set(err, r == -ENOENT ? -ENODEV : r, "cannot talk to WireGuard: %s",
			       r == -ENOENT ? "its module is not loaded" : strerror(-r));
	return 0;
}

static struct nl_wg_to to_link(struct channel *c, const char *link)
{
	return (struct nl_wg_to){c->type, link, nlsock_seq(&c->sock)};
}

/* ---- reading ---- */

static int on_message(void *arg, const struct nl_msg *m)
{
	return nl_wg_read(arg, m);
}

static int read_link(uint8_t *rx, const char *link, struct nl_wg_reader *reader, struct err *err)
{
	CHANNEL(c);
	int r = channel_open(&c, rx, err);

	if (r < 0)
		return r;
	r = NLSOCK_INTERRUPTED;
	for (unsigned i = 0; r == NLSOCK_INTERRUPTED && i < LIMIT_DUMP_TRIES; i++) {
		struct nl_buf b = NL_BUF((uint8_t[64]){0});
		const struct nl_wg_to to = to_link(&c, link);

		nl_wg_dump(&b, &to);
		r = nlsock_dump(&c.sock, &b, on_message, reader, err);
		nl_wg_read_end(reader);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN, "the peers of %s keep changing while they are read",
			       TEXT_ESCAPED(link));
	if (r == -EOPNOTSUPP) /* the interface is not a WireGuard interface */
		r = -ENODEV;
	return r < 0 ? err_wrap(err, r, "cannot read %s", TEXT_ESCAPED(link)) : 0;
}

int wireguard_read(const char *link, struct nl_wg_reader *reader, struct err *err)
{
	uint8_t *rx = MUST(malloc(NLSOCK_RX_BYTES));
	const int r = read_link(rx, link, reader, err);

	free(rx);
	return r;
}

int kinds_wg_link_read(struct os *os, struct link *l, struct err *err)
{
	const struct wg_key ours =
		wg_key_clamped(os->names.private_key ? *os->names.private_key : (struct wg_key){0});
	struct nl_wg_reader reader = {0};
	const int r = read_link(os->rx, l->name, &reader, err);

	l->wireguard = (struct link_wireguard){
		.port = reader.link.port,
		.keyed = wg_key_eq(&ours, &reader.link.private_key),
		.public_key = reader.link.public_key,
	};
	return r;
}

struct feed {
	struct kernel_dump *d;
	enum dev dev;
};

static void on_peer(void *arg, const struct wg_peer *p)
{
	const struct feed *f = arg;
	struct wg_peer peer = *p;

	peer.dev = f->dev;
	kinds_feed(f->d, &peer);
}

int kinds_wg_peer_dump(struct kernel_dump *d, struct err *err)
{
	struct os *os = d->os;
	int r = 0;

	for (enum dev dev = DEV_OVERLAY; dev_is_overlay(dev) && (r == 0 || r == -ENODEV); dev++) {
		struct feed feed = {d, dev};
		struct nl_wg_reader reader = {os->names.psk,
					      {os->names.networks[IPV4], os->names.networks[IPV6]},
					      on_peer,
					      &feed};

		if (os->link[dev].link.kind == LINK_WIREGUARD && os->names.dev[dev][0])
			r = read_link(os->rx, os->link[feed.dev].link.name, &reader, err);
	}
	return r == -ENODEV ? 0 : r; /* the link was deleted meanwhile, with its peers */
}

/* ---- writing ---- */

int kinds_wg_link_set(struct os *os, const struct link *l, const struct link *old,
		      struct nl_ack *ret_ack)
{
	const bool keyed = old && old->wireguard.keyed;
	struct nl_buf b = kernel_tx(os);
	struct nl_wg_to to;
	CHANNEL(c);
	int r;

	if (keyed && old->wireguard.port == l->wireguard.port)
		return 0;
	r = os->names.private_key ? channel_open(&c, os->rx, NULL) : -ENOKEY;
	if (r < 0)
		return r;
	to = to_link(&c, old ? old->name : l->name);
	nl_wg_set_link(&b, &to, keyed ? NULL : os->names.private_key, l->wireguard.port);
	return nlsock_request(&c.sock, &b, NULL, NULL, ret_ack);
}

/* Sends as many ops of `plan` as fit into one request, and stores their number in *ret_n. */
static int set_peers(struct os *os, struct channel *c, const struct plan *plan, size_t *ret_n)
{
	const struct nl_role *link = &os->link[plan->ops[0].object.wg_peer->dev];
	const struct nl_wg_to to = to_link(c, link->link.name);
	struct nl_buf b = kernel_tx(os);
	struct nl_ack ack;

	*ret_n = nl_wg_set_peers(&b, &to, plan, os->names.psk);
	if (link->link.kind != LINK_WIREGUARD || !c->type)
		return -ENODEV;
	return nlsock_request(&c->sock, &b, NULL, NULL, &ack);
}

int kinds_wg_peer_apply(struct kernel_apply *run, size_t first, size_t end, struct err *err)
{
	struct op *ops = run->plan->ops + first;
	size_t n, one;
	CHANNEL(c);
	int r = channel_open(&c, run->os->rx, err);

	if (r < 0 && r != -ENODEV)
		return r;
	if (set_peers(run->os, &c, &(struct plan){ops, end - first}, &n) == 0)
		return (int)n;
	for (size_t i = 0; i < n; i++) { /* sends each peer alone, to find which peer was refused */
		r = set_peers(run->os, &c, &(struct plan){ops + i, 1}, &one);
		if (r < 0)
			kinds_fail(run, first + i, r, NULL);
	}
	return (int)n;
}
