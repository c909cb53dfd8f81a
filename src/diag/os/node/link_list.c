/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/link_list.h"

#include <net/if.h>

#include "wire/nl/ifaces.h"
#include "wire/nl/link.h"

int links_decode(void *ret, const struct nl_msg *m)
{
	static const struct devmap none;
	struct node_link *link = ret;
	struct nl_role decoded;
	struct nl_link raw;

	if (nl_ifaces_iface(m, &link->iface) != 0 || nl_role_decode(m, &none, &decoded) != 0)
		return 1;
	link->link = decoded.link;
	link->tunnel =
		!link->iface.overlay && nl_link_decode(m, &raw) == 0 && nl_link_is_tunnel(&raw);
	return 0;
}

/* Adds a fact about the interface, with a value such as "up running mtu 1450 kind other mac
 * 02:00:00:00:00:01 on cni0 isolated". */
void links_add_fact(const struct node_link *link, struct text *facts)
{
	const struct iface *i = &link->iface;
	const struct link_vxlan *vxlan = &link->link.vxlan;
	char value[200], mac[MAC_STRLEN], master[IF_NAMESIZE] = "?";
	struct text t = TEXT(value);

	text_add(&t, "%s%s mtu %u kind %s mac %s", i->up ? "up" : "down",
		 i->running ? " running" : "", i->mtu_bytes, link_kind_names[link->link.kind],
		 mac_format(&link->link.mac, mac));
	if (link->link.kind == LINK_VXLAN)
		text_add(&t, " vni %u port %u%s", vxlan->vni, vxlan->port,
			 vxlan->external ? " external" : "");
	if (link->tunnel)
		text_add(&t, " tunnel");
	if (i->master) {
		if_indextoname(i->master, master);
		text_add(&t, " on %s%s", master, i->isolated ? " isolated" : "");
	}
	facts_add(facts, FACT_NAME("link/%s", i->name), "%s", value);
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct links *l = arg;

	l->v = arena_room(&l->arena, l->v, l->n, &l->room, sizeof(*l->v));
	l->n += links_decode(&l->v[l->n], m) == 0;
	return 0;
}

const struct iface *links_find(const struct links *l, uint32_t ifindex)
{
	for (size_t i = 0; i < l->n; i++) {
		if (l->v[i].iface.ifindex == ifindex)
			return &l->v[i].iface;
	}
	return NULL;
}

const char *links_name(const struct links *l, uint32_t ifindex)
{
	const struct iface *link = links_find(l, ifindex);

	return link ? link->name : "?";
}

int links_read(struct links *ret, struct nlsock *s, struct err *err)
{
	struct nl_buf b = NL_REQUEST;

	nl_link_dump(&b, nlsock_seq(s));
	return nlsock_dump(s, &b, on_link, ret, err);
}
