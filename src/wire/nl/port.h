/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_PORT_H
#define WIRE_NL_PORT_H
/* Converts between struct port and the rtnetlink messages (RTM_*LINK) about ports of the pods'
 * bridge.
 *
 * Functions that write a message return false if it does not fit. */

#include "model/port.h"
#include "wire/nl/link.h"

struct nl_port {
	struct port port;
	uint32_t peer, peer_nsid; /* ifindex and netns id of the veth's end in the pod */
	char alias[PORT_ALIAS_SIZE];
};

/* Decodes RTM_NEWLINK. Returns 0, 1 if the message is not about a port, or -EBADMSG. */
int nl_port_decode(const struct nl_msg *m, const struct devmap *map, struct nl_port *ret);

/* Requests the ports of a bridge. Before Linux 4.6 the answer has all links. */
bool nl_port_dump(struct nl_buf *b, uint32_t bridge, uint32_t seq);
/* Requests the addresses that the link has inside its pod. */
bool nl_port_dump_addrs(struct nl_buf *b, const struct nl_port *p, bool v6, uint32_t seq);
/* Attaches a link to the bridge, and sets the link up. Programs that detach a link from a bridge
 * often also set the link down. */
bool nl_port_attach(struct nl_buf *b, uint32_t ifindex, uint32_t bridge, uint32_t seq);
/* Sets a port's hairpin and isolated flags. */
bool nl_port_set(struct nl_buf *b, uint32_t ifindex, bool hairpin, bool isolated, uint32_t seq);
/* Writes the hairpin and isolated flags into the open message. */
void nl_port_put(struct nl_buf *b, bool hairpin, bool isolated);

/* These two functions add a port to VLANs, or remove the port from VLANs. The removal succeeds even
 * if the port is not in the VLAN. */
bool nl_port_add_vlans(struct nl_buf *b, uint32_t ifindex, const struct port_vlans *v,
		       uint32_t seq);
bool nl_port_del_vlans(struct nl_buf *b, uint32_t ifindex, const struct port_vlans *v,
		       uint32_t seq);
/* Turns off learning and flooding, so that the bridge forwards nothing from other ports to the port
 * `ifindex`. */
bool nl_port_mute(struct nl_buf *b, uint32_t ifindex, uint32_t seq);

#endif
