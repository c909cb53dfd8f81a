/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_EVIDENCE_H
#define DIAG_CORE_WHY_EVIDENCE_H
/* Holds everything that one node observed about a path. The path analysis parses facts only
 * here. */

#include "base/arena.h"
#include "diag/core/why/records.h"
#include "model/probe.h"

/* NOLINTNEXTLINE(bugprone-macro-parentheses): `item` is declared here */
#define FOR_EACH(item, list) for (__auto_type item = (list); item; item = item->next)

/* Where the client's probes were sent from. SENDER_VETH means a temporary port on the pod's bridge,
 * or a temporary veth that passes the probes to the interface of a ptp pod. */
enum probe_origin {
	SENDER_NONE,
	SENDER_POD,
	SENDER_VETH
};

/* A pod and its Node, from the API. */
struct api_pod {
	RECORD_HEAD(api_pod);
	const char *ref, *node, *dns_policy;
	struct cidr pod_cidr[IPV__COUNT];
	struct ip node_ip[IPV__COUNT], external, internal;
	bool no_service, host_network, published;
};

/* The Service or pod behind a port of a node. */
struct api_frontend {
	RECORD_HEAD(api_frontend);
	const char *ref, *other_service;
	struct ip host_ip;
	unsigned other_node_port;
	bool node_port, balancer, host_port, proxy_protocol;
};

struct pod_evidence {
	const char *veth, *link; /* the names of the pod's veth on the node, and inside the pod */
	unsigned mtu;
	const struct interface_state *other_links;
	struct api_pod api;
	struct arp_replies arp;
	struct route_lookup route; /* the pod's route to the other end of the path */
};

struct evidence {
	struct ip from, to;
	unsigned port, reverse_port;
	bool udp, service, name_typed, by_plugin;
	bool talos; /* the node runs Talos; set only for the other node */
	/* `reversed`: this is the return path of the user's connection. */
	bool reversed, reverse_udp;
	const char *inlet; /* the interface on which an external client's packets arrive */
	struct pod_evidence client, server;
	struct api_frontend frontend;
	/* The names that messages use for addresses. */
	const struct address_info *names, *node_names;

	/* Facts from the agent. */
	const struct network_info *networks;
	struct network_info transport;
	const struct address_info *leases, *peers;
	struct ip datastore; /* the API server or etcd, if the agent cannot reach it */
	unsigned datastore_port;
	const char *overlay_senders, *direct_senders; /* the lists of struct fw_fix_senders */
	const struct node_setting *notes;
	const char *agent_problem, *source_problem, *no_masq_flag, *peer_probe_age_s;
	const char *outside_name; /* the external name that probe.external_dns has queried */
	bool agent_down, masquerade_on, masquerade_off;
	uint64_t fast_flows, fast_packets;
	unsigned fast_programs[8];

	/* The kernel's tables. */
	const struct address_info *local, *flows, *gone, *ptp_pods;
	const struct interface_state *links;
	const struct listed_rule *ip_rules;
	const struct node_setting *sysctls, *cni_files;
	const struct listen_socket *sockets;
	const struct path_obstacle *obstacles;
	const struct rule_hit *predicted;

	struct {
		struct route_lookup from, to, own, peer, from_peer, overlay;
	} route;
	struct neighbour_entry next_hop, peer_next_hop, pod_gateway, fdb;
	struct mac cached_server_mac;

	struct {
		struct ip endpoint, session_endpoint;
		bool no_peer, checked, session;
		unsigned age_s;
		struct node_setting received, sent;
	} wg;

	/* The results of the probes. ask.c explains the purpose of each probe. */
	enum probe_origin sender;
	bool pod_unreachable, offload_tested;

	struct {
		struct probe_result ping, port, from_node, from_server_node, by_default_route,
			gateway;
		struct probe_result peer, overlay, overlay_full, overlay_tcp, overlay_port, kubelet;
		struct probe_result own_pod, public_ip, client, client_full, client_from_pod;
		struct probe_result socket, bound_socket, external_dns, veth;
	} probe;

	struct {
		unsigned sent, answered, reset, segment_bytes, ping_bytes;
		/* The size of the segment that was resent after an ICMP error; 0 = no such
		 * error. */
		unsigned resent_bytes;
		bool fragmented;
	} pairs;
	struct request_result request;
	unsigned source_ports[PROBE_PACKETS_MAX];

	/* The results of the packet trace. */
	struct node_setting traced[NETNS__COUNT], arp_overflow;
	bool saw_nothing, untracked;
	const struct sighting *sightings;
	const struct rule_hit *hits;
	const struct arp_sighting *arp;
	struct arp_replies next_hop_arp;
	const struct drop_count *counters, *drop_reasons;
};

void evidence_parse(const char *facts, struct arena *a, struct evidence *ret);
/* Returns the facts that the other node sent, or NULL. */
const char *evidence_of_peer(const char *facts, struct arena *a);

/* These two lookups never return NULL. If nothing matches, they return an empty record whose
 * `known` is false. */
const struct interface_state *evidence_link(const struct evidence *e, const char *name);
const struct address_info *evidence_address(const struct address_info *list, const struct ip *ip);
/* Returns whether `link` is the node's end of a ptp pod's veth. */
bool evidence_is_ptp(const struct evidence *e, const char *link);
const struct network_info *evidence_network(const struct evidence *e, const struct ip *ip);
const struct node_setting *evidence_setting(const struct node_setting *list, const char *name);
/* Returns the first sighting of unencapsulated packets at this trace point in the node's network
 * namespace. A NULL `link` matches any interface. */
const struct sighting *evidence_seen(const struct evidence *e, enum traffic_kind traffic,
				     enum trace_point point, const char *link);
extern const struct sighting evidence_unseen;

bool evidence_saw_any(const struct evidence *e, enum traffic_kind traffic);
const char *evidence_hook_name(enum trace_point point);

#define EVIDENCE_ORDERS	      25 /* the number of values of sighting.order */
#define EVIDENCE_ORDER_OUTPUT 15

/* Returns whether two names are equal. Returns false for an absent name, which is "". */
bool evidence_same(const char *a, const char *b);
#define SAME(a, b) evidence_same(a, b)

#endif
