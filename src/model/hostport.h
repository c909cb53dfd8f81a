/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HOSTPORT_H
#define MODEL_HOSTPORT_H
/* Host ports: ports of the node that lead to pods. Each is an element in a set of an nf_tables
 * table (core/cni/hostport_rules.h), with the name of its pod's attachment.
 */

#include "model/firewall/nft.h"
#include "model/uplink.h"

/* The name of each IP family's main table. Each set of conditions has one more table, whose name is
 * this name, "_" and a hash. */
#define HOSTPORT_TABLE	    "loden_hostports"
#define HOSTPORT_TABLES_MAX 64 /* the most tables that Loden manages; it ignores further ones */
#define HOSTPORT_PLUGIN	    "portmap" /* the process name of the host port plugin */

bool hostport_is_table(enum fw_family family, const char *name);

/* The sets of a table. The list shows which members of struct hostport are the key, and which are
 * the data:
 *
 *	HOSTPORT_ANY		proto, port → pod, pod_port: at each address of the node
 *	HOSTPORT_AT		at, proto, port → pod, pod_port: only at this address
 *	HOSTPORT_HAIRPIN	at, pod: packets from `at` to the pod are masqueraded
 *	HOSTPORT_MASQUERADE	pod: all packets to the pod are masqueraded
 *	HOSTPORT_NEIGHBOURS	link, pod: packets from the link to the pod are masqueraded
 *	HOSTPORT_SERVICE	at: host ports do not apply to this address of the node
 *	HOSTPORT_GUARDED	link: it has route_localnet, and must not lead to 127.0.0.0/8
 */
enum _packed_ hostport_set {
	HOSTPORT_ANY,
	HOSTPORT_AT,
	HOSTPORT_HAIRPIN,
	HOSTPORT_MASQUERADE,
	HOSTPORT_NEIGHBOURS,
	HOSTPORT_SERVICE,
	HOSTPORT_GUARDED,
	HOSTPORT__COUNT,
};

extern const char *const hostport_set_names[HOSTPORT__COUNT];

struct hostport {
	enum hostport_set set;
	uint8_t proto; /* IPPROTO_TCP … */
	uint16_t port, pod_port;
	struct ip at, pod; /* both have the same IP family; unset if the set does not use them */
	char link[LINK_NAME_SIZE];
	const char *comment; /* if `pod` is set, names the pod's attachment (core/cni/owner.h) */
};

/* The elements of one IP family, sorted by set and key. */
struct hostports {
	struct hostport *v;
	size_t n, room;
};

/* Returns whether both elements have the same set, key, data and comment. */
bool hostport_eq(const struct hostport *a, const struct hostport *b);
/* Appends an element, and borrows its comment. The caller must call hostport_sort() afterwards. */
void hostport_add(struct hostports *to, const struct hostport *p, struct arena *a);
/* Sorts the elements. Of several with the same key, it keeps the one with the lowest pod_port. */
void hostport_sort(struct hostports *p);
/* Returns the element of `in` that has the same key as `p`, or NULL. */
const struct hostport *hostport_find(const struct hostports *in, const struct hostport *p);
/* Returns all elements of `new`, and the elements of `old` whose keys are not in `new`. */
struct hostports hostport_merge(const struct hostports *old, const struct hostports *new,
				struct arena *a);
/* Returns the elements of `all` that are missing from `others`, or have other data there. */
struct hostports hostport_minus(const struct hostports *all, const struct hostports *others,
				struct arena *a);

struct hostport_table {
	struct nft_table nft;
	struct hostports elements;
	/* The rule with the table's conditions. If it has no matches, the conditions are
	 * unknown. */
	struct nft_rule entry;
	/* The table drops packets to 127.0.0.0/8 from all interfaces but lo, as release 0.2.0
	 * did. */
	bool guards_all;
	struct nft_rules rules; /* only in tables read from the kernel */
};

/* The changes that the plugin portmap or another agent has made to the tables, in their order. */
struct hostport_news {
	struct hostport_change {
		struct hostport_table table; /* holds only the new rules and elements, unsorted */
		bool deleted;		     /* `table` lists deleted elements, not new ones */
	} *v;

	size_t n;
	bool lost;  /* the list may be incomplete */
	bool saved; /* the list is the saved desired state of the previous agent */
};

/* Convert a set and an element to the types of model/firewall/nft.h. */
struct nft_set hostport_nft_set(const struct nft_table *table, enum hostport_set set);
struct nft_element hostport_nft_element(const struct nft_set *set, const struct hostport *p,
					struct arena *a);
/* Returns the set with this name; HOSTPORT__COUNT = none. */
enum hostport_set hostport_set_of(const char *name);
/* Converts an nftables element to a host port, which borrows the comment. Returns false if the
 * element's set does not have the name and types of one of our sets. */
bool hostport_of(const struct nft_element *e, struct hostport *ret);

/* A connection that the kernel tracks. */
struct connection {
	uint8_t proto;
	struct ip to, answers; /* the destination before and after NAT */
	uint16_t to_port, answers_port;
};

/* Returns whether the conntrack entry of a connection to this node is outdated. That is so if its
 * port is a key in `changed`, and the elements in `now` would send a new connection elsewhere. */
bool hostport_misleads(const struct hostports *changed, const struct hostports *now,
		       const struct connection *c);

/* Returns the interface on which the node reaches `pod` without a router; NULL = none. */
const struct iface *hostport_link(const struct ifaces *node, const struct ip *pod);

/* Returns whether an interface of the node is marked with the container that owns `p`
 * (model/port.h). */
bool hostport_lives(const struct hostport *p, const struct ifaces *node);
/* Returns whether the node's interfaces prove that the element's pod is gone. No interface may have
 * its container's mark, and no unmarked interface may possibly be the pod's. A pod outside
 * `network` may be behind a router, so it counts as gone only if its address is on a bridge. */
bool hostport_is_gone(const struct hostport *p, const struct ifaces *node,
		      const struct cidr *network);

/* The most match conditions that a configuration of the plugin portmap may have. */
#define HOSTPORT_CONDITIONS_MAX 16

/* The conditions that a packet to a host port must all meet. */
struct hostport_conditions {
	struct nft_match v[HOSTPORT_CONDITIONS_MAX];
	size_t n;
	uint32_t hash; /* a hash of the conditions, used in the name of their table */
};

/* The configuration of the plugin portmap. */
struct portmap_conf {
	struct portmap_port {
		uint16_t host, pod;
		uint8_t proto;
		struct ip at; /* the hostIP; unset = all addresses, 0.0.0.0 = all IPv4 addresses */
		bool only_v6; /* the port applies to all IPv6 addresses, and to no IPv4 address */
	} *ports;

	size_t n_ports;
	bool snat; /* masquerade, so that the pod itself and the node can reach the port */
	bool masquerade_all; /* the pod sees all connections as if from this node */
	struct hostport_conditions conditions[IPV__COUNT];
};

#endif
