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

#define NETPOL_DEFAULT NETPOL_AUDIT /* if no flag or ConfigMap key sets the mode */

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
	const char *namespaces; /* a selector of namespaces; NULL = the policy's namespace */
	const char *pods;	/* a selector of pods; NULL = the peer selects no pods */
	bool is_block;
	bool of_nodes;		   /* the selector `pods` applies to Nodes, not to pods */
	struct cidr block;	   /* host bits are clear; ::/0 is all zero */
	const struct cidr *except; /* in the block's family, and sorted */
	size_t n_except;
};

/* A port range in a policy rule. With protocol 0 it matches nothing. */
struct netpol_port {
	uint8_t protocol;
	uint16_t first, last;
	const char *name; /* a named port such as "http/6", which replaces the range; or NULL */
};

/* A policy rule. A rule without peers matches all peers, and one without ports matches all
 * ports. */
struct netpol_rule {
	const struct netpol_peer *peers;
	const struct netpol_port *ports;
	size_t n_peers, n_ports;
	/* Set by the store, and equal for rules that match the same peers; 0 = no such peers. */
	uint64_t selectors_hash, blocks_hash;
	bool any_peer[IPV__COUNT]; /* the rule has no peers, or a block of all addresses */
	/* The remaining fields apply only to rules of a ClusterNetworkPolicy. */
	enum netpol_action action;
	bool selects_pods; /* one of the rule's peers selects pods */
	bool needs_pods;   /* the rule selects pods, or has a named egress port */
	const char *name;  /* the rule's name, escaped; NULL = none */
};

/* The pods of one namespace to which a policy applies. */
struct netpol_subject {
	const char *namespace;
	const char *pods; /* a selector */
};

struct netpol_policy {
	const char *pods;

	struct netpol_side {
		bool isolates; /* if false, a NetworkPolicy has no rules for this direction */
		bool ignored;  /* the spec has rules, but policyTypes lacks their direction */
		bool denies;   /* one of the rules is a Deny */
		const struct netpol_rule *rules;
		size_t n;
	} of[NETPOL_DIRECTION__COUNT];

	const char *flaw;    /* the first part that is not understood; NULL = none */
	const uint8_t *spec; /* the protobuf or JSON from which the policy was decoded */
	size_t spec_bytes;
	enum netpol_limit over; /* the limit that the policy exceeds; such a policy has no rules */

	/* The policy store sets the next two fields. */
	struct netpol_size size;
	uint64_t spec_hash;

	struct netpol_cluster_policy cluster;
};

/* All properties by which policies can distinguish pods. Replicas share one profile. */
struct netpol_profile {
	const char *namespace, *labels, *ports;
	/* The policy store sets the following fields. */
	uint32_t number;  /* profiles are numbered from 0 */
	uint32_t serial;  /* an id that, unlike `number`, never changes and is never reused */
	const char *name; /* the name of the first item that had this profile */
};

/* The agent has a separate list and watch for each kind. */
enum _packed_ netpol_kind {
	NETPOL_POLICY,
	NETPOL_NAMESPACE,
	NETPOL_OWN_POD, /* a pod on this node */
	NETPOL_POD,	/* a pod on another node */
	NETPOL_CLUSTER_POLICY,
	NETPOL_NODE,
	NETPOL_KIND__COUNT,
};

#define NETPOL_BIT(kind)     (1u << (kind))
/* The kinds that only ClusterNetworkPolicies need. */
#define NETPOL_CLUSTER_KINDS (NETPOL_BIT(NETPOL_CLUSTER_POLICY) | NETPOL_BIT(NETPOL_NODE))
/* The kinds of objects that decide whether a pod is isolated, apart from the Pod object itself. */
#define NETPOL_ISOLATING_KINDS                                           \
	(NETPOL_BIT(NETPOL_POLICY) | NETPOL_BIT(NETPOL_CLUSTER_POLICY) | \
	 NETPOL_BIT(NETPOL_NAMESPACE))

/* An object of the API. Pods with hostNetwork, and pods that have ended, have no item. */
struct netpol_item {
	uint64_t id;	  /* netpol_id() */
	const char *name; /* for a NETPOL_POD, read the full name with NETPOL_NAME() */
	const struct netpol_profile *profile; /* for a Namespace, profile->namespace is its name */
	const struct netpol_policy *policy;   /* only for NETPOL_POLICY and NETPOL_CLUSTER_POLICY */
	struct ip ip[IPV__COUNT];
	uint32_t created_s;
	enum netpol_kind kind;
	bool routes : 1;    /* the pod has the annotation NETPOL_ROUTER */
	bool is_static : 1; /* kubelet starts the pod without the API server */
	/* `ip` is from the CNI plugin or the pod's node, and newer than the status. */
	bool told : 1;
	/* The policy store sets the following fields. */
	bool is_cut : 1;   /* the labels were replaced by NETPOL_LABELS_UNKNOWN to save memory */
	bool unlisted : 1; /* the item is from the saved state, or not yet in the current list */

	uint16_t status; /* netpol_ending() of the addresses in the Pod's status */
	char tail[8];	 /* replicas share `name`, and this text replaces the end of that name */
};

#define NETPOL_NAME_SIZE  254
#define NETPOL_NAME(item) netpol_name(item, (char[NETPOL_NAME_SIZE]){0})

const char *netpol_name(const struct netpol_item *item, char buf[NETPOL_NAME_SIZE]);

/* Returns the last 16 bits of the first address, which distinguish one node's pods; 0 = none. */
uint16_t netpol_ending(const struct ip ip[IPV__COUNT]);

#define NETPOL_ROUTER "flannel.alpha.coreos.com/loden-router"

#define NETPOL_ROUTERS_SIZE 1024 /* bytes for the list of namespaces that may use NETPOL_ROUTER */

/* Returns an object's id, which is never 0. Nobody can choose texts that give the id of another
 * namespace's object. `uid` is "" for a namespace. For a static pod, `uid` is the UID that kubelet
 * uses. */
uint64_t netpol_id(const char *namespace, const char *uid);
/* Returns the id by which other nodes know a pod. The id depends on the pod's node for two reasons:
 * no other node can then announce the pod, and static pods can have the same UID on several nodes.
 * The pod's own node uses netpol_id(), also in the annotation of new pods. */
uint64_t netpol_remote_id(uint64_t id, const char *node);
/* Hashes any bytes with the function that netpol_id() uses, chained to the hash `before`. */
uint64_t netpol_hash(uint64_t before, const void *bytes, size_t n);

/* Sorts labels or named ports by key, and keeps the first line of each key. Selectors and lookups
 * need that order. Returns `lines`, or a copy in `a`. */
const char *netpol_sorted(const char *lines, struct arena *a);

bool netpol_selects(const char *selector, const char *labels);

/* One line of a selector, with the matching label. The strings end at a blank or a line feed. */
struct netpol_term {
	const char *key;
	const char *values; /* such as "web,db"; NULL = the term tests only if the label exists */
	const char *has;    /* the label's value; NULL = there is no such label */
	bool excludes, holds;
};

/* Reads the selector's next term, and evaluates it for `labels`. Returns false at the end. */
bool netpol_next_term(const char **selector, const char *labels, struct netpol_term *ret);
/* Returns the number of a named port; 0 = there is none. */
uint16_t netpol_resolve(const char *ports, const char *name);

/* A port of a Service. */
struct netpol_service {
	const char *namespace, *name, *selector; /* `selector` is "" if the Service has none */
	uint16_t port;
	struct netpol_port target;
	/* The addresses that kube-proxy translates. The ClusterIPs come first. */
	const struct ip *ips;
	size_t n_ips, n_cluster_ips;
	/* The Service has a NodePort or external address, and forwards clients to other nodes. */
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
	struct netpol_flow flow; /* all zero = the packet is not IP, or has a VLAN tag */
	uint16_t from_port;
	uint32_t ifindex; /* the pod interface that denies the packet; 0 = a policy denies it */
	bool to_pod;	  /* the packet leaves the bridge through the port `ifindex` */
};

bool netpol_flow_eq(const struct netpol_flow *a, const struct netpol_flow *b);
/* Returns "TCP", "UDP", "SCTP", or NULL. */
const char *netpol_protocol_name(uint8_t protocol);
/* Writes "80/tcp", "icmp" or "proto-47". */
void netpol_format_port(const struct netpol_flow *f, struct text *t);

/* Unless the mode is off, subnet.env has one of these keys, with the path of the agent's socket.
 * The plugin then reports each new pod to the agent. With NETPOL_ENV_ON, ADD waits for a reply. */
#define NETPOL_ENV_ON	 "LODEN_POLICY"
#define NETPOL_ENV_AUDIT "LODEN_POLICY_AUDIT"

/* The first ephemeral port of Linux (net.ipv4.ip_local_port_range). */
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
