/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_OWN_TRAFFIC_H
#define MODEL_FIREWALL_OWN_TRAFFIC_H
/* Defines which traffic Loden itself has made: the connections, interfaces and namespaces of
 * probes, `why`, `doctor` and `test`. Code that observes traffic ignores these, but policies still
 * apply to them (docs/design/own-traffic.md). */

#include <string.h>

#include "base/text.h"
#include "model/ip.h"

/* A probe has this TTL or hop limit, and its own node does not decrement it. So no other packet of
 * a pod can reach another node with this value (as in RFC 5082). */
#define OWN_TRAFFIC_HOPS 255

/* A node sends a datagram to this port of another node before it probes that node's own address.
 * The hop limit alone cannot identify such probes, because load balancers also send with 255. */
#define OWN_TRAFFIC_ANNOUNCE_PORT 0xfecf

/* The byte of the conntrack labels that holds label 104, which marks Loden's own connections.
 * core/want/own_rules.h sets the label. */
#define OWN_TRAFFIC_LABEL_BYTE 13
/* The label's bit in its byte. It means that a node or its canary has sent or declared the
 * connection. */
#define OWN_TRAFFIC_PROVEN     1

/* The name prefixes of Loden's own veths. Rules and network managers treat them as pod
 * interfaces. */
#define OWN_TRAFFIC_AGENT_VETH "vethloden"
#define OWN_TRAFFIC_WHY_VETH   "vethwhy"

/* Returns the source MAC address of the probes that the agent injects (os/probe/probe_veth.h). */
static inline const struct mac *own_traffic_agent_mac(void)
{
	static const struct mac mac = {{0xfe, 0xff, 'l', 'o', 'd', 1}};

	return &mac;
}

static inline bool own_traffic_is_link(const char *name)
{
	return text_begins(name, OWN_TRAFFIC_AGENT_VETH) || text_begins(name, OWN_TRAFFIC_WHY_VETH);
}

/* Returns whether the name has the form of a `kubectl loden test` namespace. Anybody can choose
 * such a name, so the name alone must never hide a pod's traffic. */
static inline bool own_traffic_is_namespace(const char *name)
{
	return text_begins(name, "loden-test-") && strlen(name) == strlen("loden-test-0123abcd");
}

/* Returns whether a pod has the canary's label. `labels` has a line "KEY VALUE" for each label.
 * Anybody can set this label, so it proves nothing outside the agents' namespace. */
static inline bool own_traffic_has_canary_label(const char *labels)
{
	static const char label[] = "loden-part canary";

	return text_has_line(labels, label, strlen(label));
}

#endif
