/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/unbind.h"

#include <errno.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <string.h>

#include "os/kernel/nlsock.h"
#include "wire/nl/ct.h"

struct listing {
	const struct unbind *what;
	struct nlsock *out;
	size_t n_outside;
	int code; /* the -errno of the first failure */
};

/* Records the first real failure. ENOENT and EEXIST are harmless: the connection has ended
 * meanwhile, or a new connection with the same addresses has replaced it. */
static void on_failure(void *arg, const struct nl_ack *ack)
{
	struct listing *l = arg;

	if (!l->code && ack->code != -ENOENT && ack->code != -EEXIST)
		l->code = ack->code;
}

/* Recreates a connection at once, while its dumped state is current. The dump may then list the
 * connection a second time, which does no harm. */
static int on_connection(void *arg, const struct nl_msg *m)
{
	struct listing *l = arg;
	uint8_t bytes[NL_CT_REMAKE_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	const struct cidr *network;
	struct nl_ct ct;
	uint32_t seq;
	bool v6, ping;

	if (nl_ct_decode(m, &ct) != 0 || ct.closed)
		return 0;
	ping = ct.connection.proto == IPPROTO_ICMP || ct.connection.proto == IPPROTO_ICMPV6;
	if (!ping && ct.connection.proto != IPPROTO_TCP && ct.connection.proto != IPPROTO_UDP)
		return 0;
	v6 = !ip_is_v4(&ct.from);
	network = &l->what->network[v6];
	if (!cidr_is_set(network) || !cidr_contains(network, &ct.connection.answers) ||
	    cidr_contains(&l->what->own->half[v6].subnet, &ct.connection.answers) ||
	    (cidr_contains(network, &ct.from) && ip_eq(&ct.from, &ct.leaves_from)))
		return 0;
	l->n_outside += !ping && ct.answered && !cidr_contains(network, &ct.leaves_from);
	if (l->what->only_count)
		return 0;
	seq = nlsock_seq(l->out);
	if (!nl_ct_remake(&b, seq, nlsock_seq(l->out), m))
		return 0;
	return nlsock_batch(l->out, &b, on_failure, l, NULL);
}

int unbind_all(const struct unbind *what, size_t *ret_n_outside, struct err *err)
{
	struct nlsock in = NLSOCK_CLOSED, out = NLSOCK_CLOSED;
	struct listing l = {what, &out};
	struct nl_buf b = NL_REQUEST;
	struct arena a = {0};
	int r = nlsock_open(&in, NETLINK_NETFILTER, arena_calloc(&a, 1, NLSOCK_RX_BYTES), err);

	if (r == 0)
		r = nlsock_open(&out, NETLINK_NETFILTER, arena_calloc(&a, 1, NLSOCK_RX_BYTES), err);
	if (r == 0 && nl_ct_get_all(&b, nlsock_seq(&in)))
		r = nlsock_dump(&in, &b, on_connection, &l, err);
	nlsock_close(&in);
	nlsock_close(&out);
	arena_fini(&a);
	if (r >= 0 && l.code)
		r = err_set(err, l.code, "%s", strerror(-l.code));
	if (r < 0)
		return err_wrap(err, r, "conntrack");
	*ret_n_outside = l.n_outside;
	return 0;
}
