/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_WALK_H
#define DIAG_CORE_WHY_WALK_H
/* The state of one path analysis: the question, the evidence, and what has been concluded. */

#include "diag/core/why/evidence.h"
#include "diag/core/why/why.h"

/* Where an address is. Each place is one bit, so that a mask can hold a set of places. */
enum place {
	PLACE_NODE = 1 << 0, /* an address of this node */
	PLACE_POD = 1 << 1,  /* a pod on this node */
	PLACE_PEER = 1 << 2, /* another node */
	PLACE_PEER_POD = 1 << 3,
	PLACE_UNALLOCATED = 1 << 4, /* in the pod network, but in no node's subnet */
	PLACE_REJECTED = 1 << 5,    /* in the subnet of a node whose lease the agent has rejected */
	PLACE_EXTERNAL = 1 << 6,
	PLACE_UNKNOWN = 1 << 7,
	PLACE_ANY_POD = PLACE_POD | PLACE_PEER_POD,
};

/* The two ends, and the path that the configuration intends between them. */
struct walk_question {
	struct ip from, to;
	unsigned port; /* the destination port; 0 = probe with pings */
	bool tcp, udp, v6, service;
	enum place from_place, to_place;
	const struct address_info *lease; /* the lease whose subnet contains `to` */
	struct ip own, peer; /* the underlay addresses of this node and of the other node */
	const char *uplink, *bridge, *overlay; /* interface names; "" = none */
	unsigned overlay_port, overlay_protocol, overhead_bytes;
	/* `unrouted`: programs other than Loden route to the other nodes. */
	bool has_peer, encrypted, unrouted;
	bool overlay_visible; /* probes can be recognised after encapsulation */
};

struct walk_result {
	/* The outcome of the main probe. */
	const struct probe_result *probe;
	bool on_path; /* the probe took the client's path */
	bool arrived; /* the probe took the client's path, and got a reply */
	bool lossy;   /* more than a single stray packet was lost */
	bool all_lost, pod_reacts;
	/* Only follow-up packets (model/probe.h) were lost, so the counts below are about them. */
	bool later;
	unsigned n_sent, n_lost, tracked; /* tracked: the number of the first lost packet */
	uint32_t lost;			  /* a bit for each lost packet */
	unsigned large_bytes;		  /* the size of the lost packets, if they were MTU-sized */

	/* The route, once step_route() has checked it. */
	const char *dev;
	struct ip via;
	const char *lost_via; /* set if all packets left through this interface, and none arrived */

	/* What step_track() has found about the tracked packet, which is the first lost packet. */
	struct sighting last, dnat; /* `dnat`: the first sighting with a changed destination */
	struct ip snat;
	bool has_snat, reset;
	bool hooked;	  /* netfilter saw the packet in the network namespace of `last` */
	bool left;	  /* `last` is the egress towards another host */
	bool at_pod_port; /* `last` is the node's end of a pod's veth */
	bool delivered;	  /* `last` is past the server's input hook */

	/* Context for the verdict. */
	const char *nat_text, *nat_fix; /* describe a NAT that may explain the loss; NULL = none */
	const char *subject;		/* the words that the headline uses for the cause */
	const struct walk *site;	/* the node that the next hop is about; set by hop_at() */
	enum netns_role site_netns;
	bool overlay_blocked;  /* the rule at fault drops encapsulated packets */
	bool shadows_listener; /* DNAT diverts the packets from a listening socket */
	bool reached; /* a probe other than the main probe has proven that the path works */
	bool unsure;  /* a loss does not prove that the path is broken */
};

struct walk {
	struct walk_question q;
	struct evidence e;
	struct walk_result r;
	struct walk *far; /* the other node's view, with the ends swapped; NULL = not traced */
	const char *from, *to, *peer; /* the addresses as text, for messages only */
	const char *here;	      /* this node's name in messages: "node a" or "this node" */
	struct arena *a;
	struct why *ret;
};

/* Parses the facts, and derives the question and the outcome of the probes. */
struct walk *walk_new(const char *facts, struct arena *a);
enum place walk_place(const struct walk *w, const struct ip *ip);
/* Returns whether the address is in the pod network, or is this node's public IP. */
bool walk_in_cluster(const struct walk *w, const struct ip *ip);
/* Returns whether this node sends into an encrypted overlay from an address outside the pod
 * network, which needs SNAT. */
bool walk_is_foreign_source(const struct walk *w);
bool walk_is_dns_cache(const struct walk *w);
bool walk_is_off_uplink(const struct walk *w, const char *link);
bool walk_is_tunnel(const struct walk *w, const char *link);
/* Returns whether probes have shown that the interface carries packets between this node and the
 * other end of the path. */
bool walk_link_works(const struct walk *w, const char *link);
bool walk_reaches_kubelet(const struct walk *w);
unsigned walk_route_mtu(const struct walk *w);
#define WALK_SYSCTL(w, ...) (evidence_setting((w)->e.sysctls, FACT_NAME(__VA_ARGS__))->value)

#define WALK_PROBE_FULL 1 /* the index of the full-size overlay probe */

enum pair_verdict {
	PAIR_UNKNOWN,
	PAIR_PASSES,
	PAIR_RESET,
	PAIR_LOST,
};

enum pair_verdict walk_pair(const struct walk *w, unsigned number);
/* Returns whether a rule on either node dropped the probe with this number. */
bool walk_rule_dropped(const struct walk *w, unsigned number);

#endif
