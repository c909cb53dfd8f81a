/* SPDX-License-Identifier: Apache-2.0 */
#include "os/doctor/link_list.h"

#include "wire/nl/ifaces.h"
#include "wire/nl/link.h"

static int on_link(void *arg, const struct nl_msg *m)
{
	struct links *l = arg;
	struct devmap none = {0};
	struct node_link link;
	struct nl_role decoded;

	if (nl_ifaces_iface(m, &link.iface) != 0 || nl_role_decode(m, &none, &decoded) != 0)
		return 0;
	link.link = decoded.link;
	l->v = arena_room(&l->arena, l->v, l->n, &l->room, sizeof(link));
	l->v[l->n++] = link;
	return 0;
}

const char *links_name(const struct links *l, uint32_t ifindex)
{
	for (size_t i = 0; i < l->n; i++) {
		if (l->v[i].iface.ifindex == ifindex)
			return l->v[i].iface.name;
	}
	return "?";
}

int links_read(struct links *ret, struct nlsock *s, struct err *err)
{
	uint8_t bytes[64];
	struct nl_buf b = NL_BUF(bytes);

	nl_link_dump(&b, nlsock_seq(s));
	return nlsock_dump(s, &b, on_link, ret, err);
}
