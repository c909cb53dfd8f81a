/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HOSTPORT_H
#define MODEL_HOSTPORT_H
/* Host ports: ports of the node that lead to pods. Each is an element in a set of our nf_tables
 * table (wire/nft/hostport.h), with the name of its pod's attachment.
 */

#include "model/ip.h"
#include "model/link.h"

/* The sets, one for each family. Which members of struct hostport are the key, and which the data:
 *
 *	HOSTPORT_ANY		proto, port → pod, pod_port: at each address of the node
 *	HOSTPORT_AT		at, proto, port → pod, pod_port: only at this address
 *	HOSTPORT_HAIRPIN	at, pod: packets from `at` to the pod are masqueraded
 *	HOSTPORT_MASQUERADE	pod: all packets to the pod are masqueraded
 *	HOSTPORT_SERVICE	at: an address of a Service, to which host ports do not apply
 */
enum hostport_set {
	HOSTPORT_ANY,
	HOSTPORT_AT,
	HOSTPORT_HAIRPIN,
	HOSTPORT_MASQUERADE,
	HOSTPORT_SERVICE,
	HOSTPORT__COUNT,
};

extern const char *const hostport_set_names[HOSTPORT__COUNT];

#define HOSTPORT_OWNER_SIZE 129 /* nftables: 128 bytes at most (NFTNL_UDATA_COMMENT_MAXLEN) */

struct hostport {
	enum hostport_set set;
	struct ip at, pod; /* both of one family; unset where the set has none */
	uint8_t proto;	   /* IPPROTO_TCP … */
	uint16_t port, pod_port;
	const char *owner; /* core/cni/owner.h; "" = none */
};

struct hostports {
	struct hostport *v;
	size_t n;
};

/* By set and key, within one family. */
int hostport_cmp(const struct hostport *a, const struct hostport *b);
/* The same element, with the same data and owner? */
bool hostport_eq(const struct hostport *a, const struct hostport *b);
/* Sorts, and keeps each key once: with the lowest port of the pod. */
void hostport_sort(struct hostports *p);
/* The element with the key of `p`; NULL = none. `in` is sorted. */
struct hostport *hostport_find(const struct hostports *in, const struct hostport *p);

/* A connection that the kernel tracks. */
struct connection {
	uint8_t proto;
	struct ip to, answers; /* where its first packet went, and who has got it after NAT */
	uint16_t to_port, answers_port;
};

/* For a connection to an address of this node: is its port among the keys in `changed`, and would a
 * new connection go elsewhere with the elements of `now`? Both are sorted. */
bool hostport_misleads(const struct hostports *changed, const struct hostports *now,
		       const struct connection *c);

/* A condition that packets to host ports must meet: those in the configuration of the plugin
 * portmap. */
enum hostport_field {
	HOSTPORT_SADDR,
	HOSTPORT_DADDR,
	HOSTPORT_PROTO,
	HOSTPORT_SPORT,
	HOSTPORT_DPORT,
	HOSTPORT_IIF,
	HOSTPORT_MARK,
	HOSTPORT_FIELD__COUNT,
};

struct hostport_condition {
	enum hostport_field field;
	bool not;
	struct cidr cidr;	   /* saddr, daddr */
	uint8_t proto;		   /* proto */
	uint16_t first, last;	   /* ports */
	char name[LINK_NAME_SIZE]; /* iif */
	uint32_t mark, mask;	   /* mark */
};

#define HOSTPORT_CONDITIONS_MAX 16

/* All must be met. */
struct hostport_conditions {
	struct hostport_condition v[HOSTPORT_CONDITIONS_MAX];
	size_t n;
};

/* What the plugin portmap is told to do. */
struct portmap_conf {
	struct portmap_port {
		uint16_t host, pod;
		uint8_t proto;
		struct ip at; /* the node's address; unset = all, 0.0.0.0 = all of IPv4 */
		bool only_v6; /* all of IPv6 */
	} *ports;

	size_t n_ports;
	bool snat;	     /* the pod itself and the node can use the port, too */
	bool masquerade_all; /* the pod sees all connections as if from this node */
	struct hostport_conditions conditions[IPV__COUNT];
};

#endif
