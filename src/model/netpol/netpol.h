/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_H
#define MODEL_NETPOL_NETPOL_H
/* NetworkPolicies of networking.k8s.io/v1, and what they select (docs/design/policy.md).
 *
 * Labels, selectors and named ports are texts with a line for each entry. So they are copied,
 * compared and saved as a whole. Decoders let no blank, comma or control character into a word.
 *
 *	labels		"app web\ntier \n"
 *	selector	"app In web,db\ncanary DoesNotExist\n"; "" selects all
 *	named ports	"http/6 8080\n", with the number of the protocol
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/ip.h"
#include "model/netpol/netpol_cluster.h"
#include "model/netpol/netpol_limits.h"

enum netpol_mode {
	NETPOL_OFF,
	NETPOL_AUDIT, /* counts and logs what NETPOL_ON would drop */
	NETPOL_ON,
	NETPOL_MODE__COUNT,
};

#define NETPOL_DEFAULT NETPOL_AUDIT /* without the flag and the key */

extern const char *const netpol_mode_names[NETPOL_MODE__COUNT];

/* The direction, from the view of the pod that a policy selects. */
enum netpol_direction {
	NETPOL_IN,
	NETPOL_OUT,
	NETPOL_DIRECTION__COUNT,
};

extern const char *const netpol_direction_names[NETPOL_DIRECTION__COUNT]; /* "ingress" */

#define NETPOL_SELECT_NONE "- Never\n" /* in place of a selector that is not understood */

/* A peer of a rule: an address block, or a selector of pods. With neither, it matches nothing. */
struct netpol_peer {
	const char *namespaces; /* NULL = the policy's own */
	const char *pods;	/* NULL = it is not about pods */
	bool is_block;
	bool of_nodes;		   /* `pods` selects Nodes instead */
	struct cidr block;	   /* host bits are clear; ::/0 is all zero */
	const struct cidr *except; /* in the block's family, and sorted */
	size_t n_except;
};

/* A protocol of 0 matches nothing. */
struct netpol_port {
	uint8_t protocol;
	uint16_t first, last;
	const char *name; /* "http/6", in place of the numbers; else NULL */
};

/* No peers, or no ports, means all. */
struct netpol_rule {
	const struct netpol_peer *peers;
	const struct netpol_port *ports;
	size_t n_peers, n_ports;
	/* Set by the store. Rules that match the same peers have equal hashes; 0 = no such
	 * peers. */
	uint64_t selectors_hash, blocks_hash;
	bool any_peer[IPV__COUNT]; /* it has no peers, or a block of all addresses */
	/* Of a ClusterNetworkPolicy: */
	enum netpol_action action;
	bool selects_pods; /* one of its peers selects pods */
	bool needs_pods;   /* it selects pods, or has a named egress port */
	const char *name;  /* escaped; NULL = it has none */
};

/* The pods of one namespace to which a policy applies. */
struct netpol_subject {
	const char *namespace;
	const char *pods; /* a selector */
};

struct netpol_policy {
	const char *pods;

	struct netpol_side {
		bool isolates; /* if false, a NetworkPolicy has no rules here */
		bool ignored;  /* the spec has rules, but policyTypes lacks their direction */
		bool denies;   /* one of the rules is a Deny */
		const struct netpol_rule *rules;
		size_t n;
	} of[NETPOL_DIRECTION__COUNT];

	const char *flaw;    /* the first part that is not understood; NULL = none */
	const uint8_t *spec; /* the protobuf or JSON that it was read from */
	size_t spec_bytes;
	enum netpol_limit over; /* a limit that it exceeds; then it has no rules */

	/* In a store: */
	struct netpol_size size;
	uint64_t spec_hash;

	struct netpol_cluster_policy cluster;
};

/* All properties by which policies can distinguish pods. Replicas share one profile. */
struct netpol_profile {
	const char *namespace, *labels, *ports;
	/* In a store: */
	uint32_t number;  /* profiles are numbered from 0 */
	uint32_t serial;  /* unlike `number`, it neither changes nor is reused */
	const char *name; /* of the first item that had this profile */
};

/* The agent has a separate list and watch for each kind. */
enum _packed_ netpol_kind {
	NETPOL_POLICY,
	NETPOL_NAMESPACE,
	NETPOL_OWN_POD, /* of this node */
	NETPOL_POD,	/* of another node */
	NETPOL_CLUSTER_POLICY,
	NETPOL_NODE,
	NETPOL_KIND__COUNT,
};

#define NETPOL_BIT(kind)     (1u << (kind))
/* The kinds that only ClusterNetworkPolicies need. */
#define NETPOL_CLUSTER_KINDS (NETPOL_BIT(NETPOL_CLUSTER_POLICY) | NETPOL_BIT(NETPOL_NODE))
/* The kinds that decide, beside its own Pod, whether a pod is isolated. */
#define NETPOL_ISOLATING_KINDS                                           \
	(NETPOL_BIT(NETPOL_POLICY) | NETPOL_BIT(NETPOL_CLUSTER_POLICY) | \
	 NETPOL_BIT(NETPOL_NAMESPACE))

/* An object of the API. Pods with hostNetwork, and pods that have ended, have no item. */
struct netpol_item {
	uint64_t id;			      /* netpol_id() */
	const char *name;		      /* of a NETPOL_POD, read it with NETPOL_NAME() */
	const struct netpol_profile *profile; /* a Namespace is its own namespace */
	const struct netpol_policy *policy;   /* only of the two kinds of policies */
	struct ip ip[IPV__COUNT];
	uint32_t created_s;
	enum netpol_kind kind;
	bool routes : 1;    /* the pod has the annotation NETPOL_ROUTER */
	bool is_static : 1; /* kubelet starts the pod without the API server */
	bool told : 1; /* `ip` came from the CNI plugin or its node, and is newer than its status */
	/* In a store: */
	bool is_cut : 1;   /* its labels are NETPOL_LABELS_UNKNOWN for lack of memory */
	bool unlisted : 1; /* it is from the saved state, or not yet in the list in progress */

	uint16_t status; /* netpol_ending() of the addresses in its status */
	char tail[8];	 /* replaces the end of `name`, which replicas share */
};

#define NETPOL_NAME_SIZE  254
#define NETPOL_NAME(item) netpol_name(item, (char[NETPOL_NAME_SIZE]){0})

const char *netpol_name(const struct netpol_item *item, char buf[NETPOL_NAME_SIZE]);

/* Returns the last 16 bits of the first address, which distinguish one node's pods; 0 = none. */
uint16_t netpol_ending(const struct ip ip[IPV__COUNT]);

#define NETPOL_ROUTER "flannel.alpha.coreos.com/loden-router"

#define NETPOL_ROUTERS_SIZE 1024 /* of the list of namespaces that may use NETPOL_ROUTER */

/* Returns an object's id, which is never 0. Nobody can choose texts that give the id of another
 * namespace's object. `uid` is "" for a namespace. For a static pod it is the one that kubelet
 * uses. */
uint64_t netpol_id(const char *namespace, const char *uid);
/* Returns the id by which other nodes know a pod. The id depends on the pod's node for two reasons:
 * no other node can then announce the pod, and static pods can have the same UID on several nodes.
 * The pod's own node uses netpol_id(), also in the annotation of new pods. */
uint64_t netpol_remote_id(uint64_t id, const char *node);
/* Returns the hash behind these ids for any bytes, chained to the hash `before`. */
uint64_t netpol_hash(uint64_t before, const void *bytes, size_t n);

/* Sorts labels or named ports by key, and keeps the first line of each key. A store keeps them so,
 * and the functions below need it. Returns `lines`, or a copy in `a`. */
const char *netpol_sorted(const char *lines, struct arena *a);

bool netpol_selects(const char *selector, const char *labels);

/* One line of a selector, with the matching label. Its texts end at a blank or a line feed. */
struct netpol_term {
	const char *key;
	const char *values; /* "web,db"; NULL = it tests only whether the label exists */
	const char *has;    /* the label's value; NULL = there is no such label */
	bool excludes, holds;
};

/* Reads the selector's next term, and evaluates it for `labels`. Returns false at the end. */
bool netpol_next_term(const char **selector, const char *labels, struct netpol_term *ret);
/* Returns the number of a named port; 0 = there is none. */
uint16_t netpol_resolve(const char *ports, const char *name);

/* A port of a Service. */
struct netpol_service {
	const char *namespace, *name, *selector; /* "" = it has none */
	uint16_t port;
	struct netpol_port target;
	/* The addresses that kube-proxy translates. The ClusterIPs come first. */
	const struct ip *ips;
	size_t n_ips, n_cluster_ips;
	/* It has a NodePort or external address, and passes its clients on to other nodes. */
	bool masquerades;
};

/* The first packet of a connection: after DNAT, and before SNAT. */
struct netpol_flow {
	struct ip from, to;
	uint8_t protocol;
	uint16_t port; /* 0 if the protocol has none */
};

/* A packet that the rules have logged. */
struct netpol_packet {
	struct netpol_flow flow; /* all zero = it is not IP, or has a VLAN tag */
	uint16_t from_port;
	uint32_t ifindex; /* of the pod interface that denies it; 0 = a pod's policies deny it */
	bool to_pod;	  /* it leaves the bridge by that port */
};

bool netpol_flow_eq(const struct netpol_flow *a, const struct netpol_flow *b);
/* Returns "TCP", "UDP", "SCTP", or NULL. */
const char *netpol_protocol_name(uint8_t protocol);
/* Writes "80/tcp", "icmp" or "proto-47". */
void netpol_format_port(const struct netpol_flow *f, struct text *t);

/* While policies exist, subnet.env has one of these keys, with the path of the agent's socket. The
 * plugin then reports each new pod to the agent. With NETPOL_ENV_ON it waits for the answer. */
#define NETPOL_ENV_ON	 "LODEN_POLICY"
#define NETPOL_ENV_AUDIT "LODEN_POLICY_AUDIT"

/* Linux gives clients ports from this one on (net.ipv4.ip_local_port_range). */
#define NETPOL_CLIENT_PORTS 32768

/* Setting this bit in the conntrack mark of an isolated pod's connection ends that connection. */
#define NETPOL_ENDED 0x00100000u

/* New pods of a node, for its annotation "loden-new-pods": "ID=ADDRESS,ADDRESS ID/STATUS=ADDRESS",
 * with hexadecimal numbers. STATUS is the item's `status`, unless that is 0. */
#define NETPOL_EARLY_SIZE 2048

void netpol_early_add(const struct netpol_item *pod, struct text *t);
/* Takes the next pod off the text, and sets its id, status and addresses. Returns false at the end,
 * and where the text is not valid. */
bool netpol_early_next(const char **text, struct netpol_item *ret);

#endif
