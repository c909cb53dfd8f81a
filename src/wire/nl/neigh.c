/* SPDX-License-Identifier: Apache-2.0 */
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "wire/nl/rt_impl.h"

int nl_neigh_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret)
{
	struct nl_neigh n;
	const int r = nl_neigh_decode(m, &n);
	enum dev dev;

	if (r != 0)
		return r;
	dev = devmap_find(ours->map, n.ifindex);
	if (dev == DEV_BRIDGE && n.what == NL_NEIGH_PROXY) {
		ret->neigh = (struct neigh){.dev = dev,
					    .ip = n.ip,
					    .permanent = true,
					    .ours = n.protocol == NEIGH_PROTO_PROXY};
		ret->object = (struct object){.kind = OBJECT_NEIGH, .neigh = &ret->neigh};
		return 0;
	}
	if (!dev_is_overlay(dev))
		return NL_NOT_OURS;
	if (n.what == NL_NEIGH_FDB) {
		ret->fdb = (struct fdb){
			.dev = dev, .mac = n.mac, .dst = n.ip, .permanent = n.permanent};
		ret->object = (struct object){.kind = OBJECT_FDB, .fdb = &ret->fdb};
		return 0;
	}
	if (n.what != NL_NEIGH_PLAIN)
		return NL_NOT_OURS;
	ret->neigh = (struct neigh){.dev = dev, .ip = n.ip, .mac = n.mac, .permanent = n.permanent};
	ret->object = (struct object){.kind = OBJECT_NEIGH, .neigh = &ret->neigh};
	return 0;
}

static void begin(struct nl_buf *b, const struct op *op, const struct ndmsg *head, uint32_t seq)
{
	nl_begin(b, op->verb == OP_DEL ? RTM_DELNEIGH : RTM_NEWNEIGH, nl_op_flags(op), seq, head,
		 sizeof(*head));
}

void nl_neigh_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq)
{
	const struct neigh *n = op->object.neigh;
	struct ndmsg head = {
		.ndm_family = ip_is_v4(&n->ip) ? AF_INET : AF_INET6,
		.ndm_ifindex = (int)ifindex,
		.ndm_state = NUD_PERMANENT,
		.ndm_flags = n->dev == DEV_BRIDGE ? NTF_PROXY : 0,
		.ndm_type = RTN_UNICAST,
	};

	begin(b, op, &head, seq);
	nl_put_ip(b, NDA_DST, &n->ip);
	if (op->verb == OP_DEL)
		return;
	if (n->dev == DEV_BRIDGE)
		nl_put_u8(b, NDA_PROTOCOL, NEIGH_PROTO_PROXY);
	else
		nl_put(b, NDA_LLADDR, &n->mac, sizeof(n->mac));
}

/* Encodes an FDB op. A MAC can have several destinations, so a deletion includes the destination.
 * Deleting an entry with its own port or VNI (not `permanent` in struct fdb) would also need that
 * port and VNI. For such an entry, all destinations of the MAC are deleted instead. */
void nl_neigh_encode_fdb(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq)
{
	const struct fdb *f = op->object.fdb;
	struct ndmsg head = {
		.ndm_family = AF_BRIDGE,
		.ndm_ifindex = (int)ifindex,
		.ndm_state = NUD_PERMANENT,
		.ndm_flags = NTF_SELF,
	};

	begin(b, op, &head, seq);
	nl_put(b, NDA_LLADDR, &f->mac, sizeof(f->mac));
	if (op->verb != OP_DEL || (f->permanent && ip_is_set(&f->dst)))
		nl_put_ip(b, NDA_DST, &f->dst);
}
