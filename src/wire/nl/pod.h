/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_POD_H
#define WIRE_NL_POD_H
/* rtnetlink messages that attach a pod: bridge, veth pair, port, and addresses and routes in the
 * pod.
 *
 * The agent names links by their roles (wire/nl/link.h). A plugin's links come and go with pods, so
 * here a link is named by its index, or by its name as long as it has no index. Each encoder
 * appends one message, and returns false if the message does not fit. */

#include "model/cni.h"
#include "wire/nl/link.h"

/* Returns the reference plugins' name for an RFC 2863 state: "up", "lower-layer-down" … */
const char *nl_pod_operstate_name(uint8_t operstate);

bool nl_pod_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq);

/* The changes to make to a link, in one request. */
struct nl_pod_change {
	int netns_fd; /* the namespace to move the link to; -1 = do not move */
	/* The new name; NULL = unchanged. To be renamed, the link must be down, or be moved to
	 * another namespace. */
	const char *name;
	const char *alias;	    /* NULL = unchanged */
	uint32_t mtu_bytes, master; /* 0 = unchanged */
	struct mac mac;		    /* unset = unchanged */
	bool up;		    /* set the link up; false = unchanged */
};

bool nl_pod_change(struct nl_buf *b, uint32_t ifindex, const struct nl_pod_change *c, uint32_t seq);
/* Sets the link's GSO size limits. A size of 0 is left unchanged. */
bool nl_pod_set_gso(struct nl_buf *b, uint32_t ifindex, struct nl_gso_sizes sizes, uint32_t seq);
/* Sets a link up or down. */
bool nl_pod_set_up(struct nl_buf *b, uint32_t ifindex, bool up, uint32_t seq);

/* Creates a bridge. mtu_bytes 0 = the kernel's default. A bridge with its own MAC keeps that
 * address when ports are added or removed. `filter_vlans` turns on VLAN filtering. */
bool nl_pod_add_bridge(struct nl_buf *b, const char *name, uint32_t mtu_bytes,
		       const struct mac *mac, bool filter_vlans, uint32_t seq);
/* Sets a bridge up. Also turns on promiscuous mode if `promisc` is true, and sets the MAC address
 * if `mac` is set. */
bool nl_pod_set_bridge(struct nl_buf *b, uint32_t ifindex, bool promisc, const struct mac *mac,
		       uint32_t seq);

/* A new link that is not a veth pair. */
struct nl_pod_new {
	enum nl_link_kind kind;
	const char *name;
	uint32_t lower;	    /* the parent link, in the namespace of the request; 0 = none */
	uint32_t mode;	    /* the macvlan or ipvlan mode (linux/if_link.h), or the VLAN ID */
	uint32_t queue_len; /* length of a macvlan's broadcast queue; 0 = the default */
	uint32_t mtu_bytes; /* 0 = the kernel's default */
	struct mac mac;	    /* unset = the kernel's choice */
	int netns_fd;	    /* the new link's namespace; -1 = the namespace of the request */
};

bool nl_pod_add_link(struct nl_buf *b, const struct nl_pod_new *l, uint32_t seq);

/* Both ends of a veth pair. */
struct nl_pod_veth {
	const char *host_name, *pod_name;
	struct mac host_mac, pod_mac;
	uint32_t mtu_bytes; /* 0 = the kernel's default */
	uint32_t master;    /* the bridge of the host's end; 0 = none */
	int netns_fd;	    /* the pod's namespace; -1 = both ends stay in this namespace */
	struct nl_gso_sizes gso;
};

/* Creates a veth pair. The host's end is in this namespace, and is up. The pod's end is in the pod,
 * and is down, because the kernel cannot create that end up. Since Linux 6.2, the kernel sends an
 * RTM_NEWLINK for the host's end before the acknowledgement. */
bool nl_pod_add_veth(struct nl_buf *b, const struct nl_pod_veth *v, uint32_t seq);
/* Sets the alias of a veth's host end, and the bridge port flags `hairpin` and `isolated`. If both
 * flags are false they are not sent, because that is the default of a new port. */
bool nl_pod_set_port(struct nl_buf *b, uint32_t ifindex, const char *alias, bool hairpin,
		     bool isolated, uint32_t seq);

/* Sets net.ipv4.conf.<link>.arp_notify to 1: the kernel then announces the link's addresses when
 * the link goes up or gets a MAC. */
bool nl_pod_set_arp_notify(struct nl_buf *b, uint32_t ifindex, uint32_t seq);
bool nl_pod_set_mac(struct nl_buf *b, uint32_t ifindex, const struct mac *mac, uint32_t seq);
/* Adds an address: IPv4 with its broadcast address, IPv6 with duplicate detection if `dad`. The
 * kernel also adds a route to the subnet, except with `no_prefix_route` (IPv4: Linux 4.18). */
bool nl_pod_add_addr(struct nl_buf *b, uint32_t ifindex, const struct cidr *c, bool no_prefix_route,
		     bool dad, uint32_t seq);
bool nl_pod_del_addr(struct nl_buf *b, uint32_t ifindex, const struct cidr *c, uint32_t seq);
/* Adds a route by the gateway r->gw, or directly on the link if r->gw is unset. The answer is
 * -EEXIST if there is already such a route. */
bool nl_pod_add_route(struct nl_buf *b, uint32_t ifindex, const struct cni_route *r, uint32_t seq);
/* Sets the MTU of a route. `r` must come from a dump. */
bool nl_pod_set_route_mtu(struct nl_buf *b, const struct nl_route *r, uint32_t mtu_bytes,
			  uint32_t seq);

/* These two functions request the addresses of one link, and the routes of all tables. Old kernels
 * ignore `ifindex`, so the caller must check the link of each address. */
bool nl_pod_dump_addrs(struct nl_buf *b, bool v6, uint32_t ifindex, uint32_t seq);
bool nl_pod_dump_routes(struct nl_buf *b, bool v6, uint32_t seq);

#endif
