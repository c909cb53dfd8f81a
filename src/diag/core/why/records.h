/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_RECORDS_H
#define DIAG_CORE_WHY_RECORDS_H
/* The parsed form of the facts that diag/os/why collects. The headers in diag/os/why show the text
 * form. An absent string is "", and names keep their escape sequences. */

#include "diag/core/doctor/chain.h"
#include "model/route_lookup.h"

/* The first members of each record. `name` is the fact's name after the list's prefix. `unreadable`
 * is the reason why the fact could not be collected, or NULL. */
#define RECORD_HEAD(tag)               \
	const struct tag *next;        \
	const char *name, *unreadable; \
	bool known

enum netns_role {
	NETNS_NONE,
	NETNS_CLIENT,
	NETNS_NODE,
	NETNS_SERVER,
	NETNS__COUNT
};

/* The points at which packets are traced: interfaces, and the start and end of each netfilter hook.
 * Each point is one bit, so that a mask can hold a set of points. */
enum trace_point {
	AT_INGRESS = 1 << 0,
	AT_PREROUTING = 1 << 1,
	AT_PREROUTING_END = 1 << 2,
	AT_FORWARD = 1 << 3,
	AT_FORWARD_END = 1 << 4,
	AT_INPUT = 1 << 5,
	AT_INPUT_END = 1 << 6,
	AT_OUTPUT = 1 << 7,
	AT_OUTPUT_END = 1 << 8,
	AT_POSTROUTING = 1 << 9,
	AT_POSTROUTING_END = 1 << 10,
	AT_EGRESS = 1 << 11,
	AT_HOOK = AT_PREROUTING | AT_FORWARD | AT_INPUT | AT_OUTPUT | AT_POSTROUTING,
	AT_HOOK_END = AT_HOOK << 1,
	AT_INTERFACE = AT_INGRESS | AT_EGRESS,
	AT_ROUTING = AT_INGRESS | AT_PREROUTING_END,
	AT_TRANSMIT = AT_POSTROUTING_END | AT_EGRESS,
};

enum traffic_kind {
	TRAFFIC_OTHER,
	TRAFFIC_REQUEST,
	TRAFFIC_REPLY,
	TRAFFIC_REACTION, /* the client pod's response to a reply that it did not expect */
	TRAFFIC_NDP,
	/* This kind and the following are not sent, but only evaluated against the rules. */
	TRAFFIC_PREDICTED_REPLY,
	TRAFFIC_OVERLAY_IN,
	TRAFFIC_OVERLAY_OUT,
	TRAFFIC_INBOUND,
	TRAFFIC_TUNNEL,
};

/* Probe packets that passed one trace point. */
struct sighting {
	RECORD_HEAD(sighting);
	enum traffic_kind traffic;
	enum netns_role netns;
	enum trace_point point;
	unsigned order;		   /* the position of `point` along a packet's path */
	const char *link, *master; /* the interface and its master, if `point` is in AT_INTERFACE */
	const char *in, *out; /* the input and output interface, if `point` is a netfilter hook */
	struct ip from, to;
	unsigned port, mark;
	unsigned which; /* a bit for each probe packet that was seen; valid if `numbered` */
	bool numbered, reply, encapsulated, reset, other_host;
	/* The node that saw the packets; set only in the copies that track.c makes. */
	struct walk *node;
};

enum rule_action {
	RULE_OTHER,
	RULE_DROP,
	RULE_UNCERTAIN,
	RULE_QUEUE,
	RULE_STOLEN,
	RULE_NOTRACK,
	RULE_DNAT,
	RULE_SKIP_DNAT,
	RULE_SNAT,
	RULE_SKIP_SNAT,
	RULE_DNAT_OVERLAY,
};

/* A netfilter rule or chain policy that matched probe packets, or would match them. */
struct rule_hit {
	RECORD_HEAD(rule_hit);
	enum traffic_kind traffic;
	enum rule_action action;
	enum netns_role netns;
	enum trace_point hook;
	struct chain_place base, in; /* the base chain, and the chain that contains the rule */
	uint64_t handle, line;	     /* identify the rule; both are 0 for the chain's policy */
	struct ip from, to;
	unsigned port, probe, which;
	/* The increase of the rule's counter, for iptables-legacy, which has no trace. */
	unsigned counted;
	const char *chain, *uses, *comment, *text, *passed_chain, *passed_sets;
	/* In a prediction: the rule's owner, or the match that could not be evaluated. */
	const char *of;
	const char *zone; /* in a prediction: the firewalld zone that the packet enters */
	bool numbered, reply, encapsulated, selective, may_divert;
	bool ufw, synproxy, for_api_server, no_local_endpoints;
	struct walk *node; /* the node with the rule; set only in netfilter.c's copies */
};

struct probe_result {
	RECORD_HEAD(probe_result);
	bool answered, silent, refused, reset, stuck, large_missing;
	bool outer_only; /* the reply arrived, but was not decapsulated */
	unsigned rtt_us, n_packets, which, n_reactions, rcode, error;
	struct ip error_from; /* the sender of an ICMP error */
	const char *via;      /* the interface by which a control probe left this node */
};

/* The result of an HTTP request or a TLS handshake. */
struct request_result {
	RECORD_HEAD(request_result);
	bool answer, tls, plain, closed, unasked, unconfirmed, expired, misnamed;
	unsigned status, working_mss;
};

struct listed_rule {
	RECORD_HEAD(listed_rule);
	struct routing_rule rule;
	const char *text;
};

struct interface_state {
	RECORD_HEAD(interface_state);
	bool none, up, running, has_address, bridge, sub_interface;
	bool tunnel; /* the interface is a tunnel of another program */
	unsigned mtu;
	struct mac mac;
	const char *master, *kind;
};

struct neighbour_entry {
	RECORD_HEAD(neighbour_entry);
	struct ip ip;
	struct mac mac;
	bool failed, permanent;
};

/* The first two hosts that answered an ARP or NDP request. */
struct arp_replies {
	RECORD_HEAD(arp_replies);
	bool silent;
	struct mac mac[2];
	const char *link[2];
};

struct arp_sighting {
	RECORD_HEAD(arp_sighting);
	enum netns_role netns;
	bool reply, on_ptp; /* `on_ptp`: seen on the node's end of a ptp pod's veth */
	struct ip target, requester;
	/* `local` is the interface in this network namespace that has the address `target`. */
	const char *in, *out, *master, *local;
};

enum attach_point {
	ATTACH_OTHER,
	ATTACH_XDP,
	ATTACH_INGRESS,
	ATTACH_EGRESS,
	ATTACH_PORT,
	ATTACH_BRIDGE,
	ATTACH_HAIRPIN,
	ATTACH_ARP_SETTING,
	ATTACH_ARP_TABLE,
	ATTACH_IPSEC,
	ATTACH_CGROUP,
};

/* A program, qdisc or setting that can drop packets between two trace points. */
struct path_obstacle {
	RECORD_HEAD(path_obstacle);
	enum netns_role netns;
	enum attach_point attach;
	const char *link, *text, *program, *filter, *qdisc, *stp_state;
	unsigned xdp, tcx, cgroup, dropped, mtu, arp_ignore;
	bool isolated, locked, noarp, all, unmet;
};

/* The increase of a kernel counter, or the number of drops for one reason. */
struct drop_count {
	RECORD_HEAD(drop_count);
	enum netns_role netns;
	const char *counter, *instance;
	unsigned n, which;
};

struct listen_socket {
	RECORD_HEAD(listen_socket);
	enum netns_role netns;
	/* 0 = this record describes no socket, and only carries one of the flags below. */
	unsigned port;
	struct ip ip; /* the bound address; unset for the IPv6 wildcard [::] */
	bool list_complete, list_partial, ignores_ping;
};

struct network_info {
	RECORD_HEAD(network_info);
	struct cidr cidr, subnet;
	struct ip node;
	const char *link, *uplink, *bridge;
	unsigned port, protocol, overhead;
	bool encrypted, unrouted;
};

/* An entry in a list of facts about addresses. Depending on the list, it holds the address's lease,
 * interface, name or conntrack entry. */
struct address_info {
	RECORD_HEAD(address_info);
	struct ip ip, node, gateway;
	struct cidr subnet;
	struct mac mac;
	const char *dev, *text;
	unsigned source_port;
	bool yes, none, ours, ok, unrouted;
};

struct node_setting {
	RECORD_HEAD(node_setting);
	const char *text;
	unsigned value;
	bool plugins, portmap; /* set only if the record describes a CNI configuration file */
	struct cidr peer;      /* the peer's subnet, if the record is a note from the agent */
};

#endif
