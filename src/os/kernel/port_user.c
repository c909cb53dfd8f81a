/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/port_user.h"

#include <string.h>

#include "os/kernel/wireguard.h"
#include "os/proc.h"
#include "wire/nl/link.h"

struct search {
	const struct devmap *map;
	const struct link *ours;
	unsigned port;
	struct link found; /* the conflicting interface; its name is "" if none was found */
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_wg_reader wg = {0};
	struct nl_role l;

	if (nl_role_decode(m, s->map, &l) != 0 || devmap_find(s->map, l.ifindex) != DEV_NONE)
		return 0;
	if (l.link.kind == LINK_WIREGUARD && l.link.up &&
	    wireguard_read(l.link.name, &wg, NULL) == 0 && wg.link.port == s->port)
		s->found = l.link;
	if (l.link.kind != LINK_VXLAN || l.link.vxlan.port != s->port)
		return 0;
	/* If several interfaces conflict, prefers the interface that receives all VNIs
	 * ("external"). */
	if (l.link.vxlan.external || (l.link.vxlan.vni == s->ours->vxlan.vni && !s->found.name[0]))
		s->found = l.link;
	return 0;
}

void port_user_name(struct nlsock *s, struct nl_buf *b, const struct devmap *map,
		    const struct link *ours, const char *proc, struct text *t)
{
	const unsigned port =
		ours->kind == LINK_WIREGUARD ? ours->wireguard.port : ours->vxlan.port;
	struct search search = {.map = map, .ours = ours, .port = port};
	const struct link *found = &search.found;
	struct proc_net_socket socket;

	nl_link_dump(b, nlsock_seq(s));
	if (nlsock_dump(s, b, on_link, &search, NULL) < 0)
		return;
	if (found->kind == LINK_WIREGUARD) {
		text_add(t,
			 "UDP port %u is held by the WireGuard interface %s. Give that interface "
			 "another port, or set Backend.%s in the network's configuration",
			 port, TEXT_ESCAPED(found->name),
			 ours->kind != LINK_WIREGUARD	? "Port"
			 : text_ends(ours->name, "-v6") ? "ListenPortV6"
							: "ListenPort");
	} else if (found->name[0]) {
		text_add(t, "UDP port %u is held by the VXLAN device ", port);
		text_add_escaped(t, found->name, strnlen(found->name, LINK_NAME_SIZE));
		if (found->vxlan.external)
			text_add(t, ", for all VNIs");
		else
			text_add(t, ", VNI %u", found->vxlan.vni);
	} else if (proc_find_socket(proc, false, port, &socket)) {
		text_add(t,
			 "UDP port %u is held by a socket of uid %u; see: ss -ulpn 'sport = :%u'",
			 port, socket.uid, port);
	}
}
