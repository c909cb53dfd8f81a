/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAST_FAST_H
#define MODEL_FAST_FAST_H
/* The table of the fast path, and the facts about flows and interfaces
 * (docs/design/fast-path.md). */

#include "model/fast/fast_table.h"
#include "model/link.h"

/* The settings of this node that the fast path needs. */
struct fast_node {
	struct cidr network[IPV__COUNT], subnet[IPV__COUNT]; /* unset = no such family */
	struct ip uplink_ip[IPV__COUNT];
	struct devmap devs;
	bool external; /* --fast-path-external */
	bool probes;   /* the agent can send probes */
	bool remote;   /* packets to other nodes can be fast; else only those within this one */
	/* The VXLAN port and VNI, if the programs can build its headers; else the port is 0. */
	uint16_t port[IPV__COUNT];
	uint32_t vni;
};

/* ---- flows ---- */

/* An entry of conntrack. */
struct fast_entry {
	struct fast_tuple tuples[2]; /* of the first packet, and of answers */
	uint32_t timeout_s, mark;
	bool established; /* it was answered, and TCP has not begun to close it */
	bool liberal;	  /* the kernel does not check its sequence numbers */
	bool picked_up;	  /* the kernel has not seen its beginning */
	bool special;	  /* it has a helper, adjusts sequence numbers, or is in a flowtable */
	bool snat, dnat;
	bool labelled;	   /* an agent has treated it as strict, and has not released it yet */
	uint8_t scales[2]; /* of the windows that each direction offers */
};

/* An update of a TCP connection's conntrack entry. It always makes conntrack forget that data is
 * unacknowledged. Unless `strict`, conntrack also stops checking sequence numbers. */
struct fast_adjustment {
	uint32_t timeout_s; /* 0 = it stays */
	bool close;
	bool strict, label; /* `label`: the entry's new `labelled` */
};

/* The agent's decision about a busy flow. */
enum fast_answer {
	FAST_GRANTED,
	FAST_UNTRACKED,
	FAST_NO_POD,
	FAST_BACKEND,
	FAST_NOT_ESTABLISHED,
	FAST_SPECIAL,
	FAST_FORBIDDEN,
	FAST_FULL,
	FAST_ANSWER__COUNT,
};

extern const char *const fast_answer_names[FAST_ANSWER__COUNT];

/* How the programs have used a flow's slot. The counters are not reset for a new flow. */
struct fast_use {
	uint64_t n_packets, n_bytes;
	uint64_t until_ms; /* when the later of its two permits ends */
	bool closed, reset;
};

struct ip fast_ip(const uint32_t words_be[4]);
uint64_t fast_tuple_hash(const struct fast_tuple *t);
bool fast_tuple_eq(const struct fast_tuple *a, const struct fast_tuple *b);

/* The programs may run during the following functions. A slot is a number below FAST_FLOWS. */
bool fast_table_has(const struct fast_table *t, const struct fast_tuple *tuple);
/* Stores a flow in the slot. Returns false if a bucket is full; the slot then stays empty. */
bool fast_table_put(struct fast_table *t, size_t slot, const struct fast_entry *e, bool strict);
void fast_table_remove(struct fast_table *t, size_t slot);
struct fast_use fast_table_use(const struct fast_table *t, size_t slot);
void fast_table_end_permits(struct fast_table *t);
/* Stores the node's settings for each IP family. A change ends all permits. */
void fast_table_set_node(struct fast_table *t, const struct fast_node *node);

/* ---- settings ---- */

/* The level of acceleration that the ConfigMap requests. */
enum fast_level {
	FAST_LEVEL_UNKNOWN, /* a key is invalid or cannot be read, so the last level stays */
	FAST_LEVEL_UNSET,
	FAST_LEVEL_OFF,
	FAST_LEVEL_SHORTCUT,
	FAST_LEVEL_FLOW_CACHE, /* with the shortcut */
};

/* ---- interfaces ---- */

enum fast_role {
	FAST_PORT, /* the node's end of a pod's veth */
	FAST_UPLINK,
	FAST_OVERLAY,
	FAST_BRIDGE, /* cached flows skip it */
};

enum fast_side {
	FAST_IN,
	FAST_OUT,
	FAST_SIDES,
};

/* Why an interface's packets are not accelerated, or only partly. */
enum fast_alone {
	FAST_ALONE_NOT,
	FAST_ALONE_NO_ETHERNET,
	FAST_ALONE_FILTERS,
	FAST_ALONE_IPSEC,
	FAST_ALONE_WATCHED,
	FAST_ALONE_REFUSED,
	FAST_ALONE__COUNT,
};

extern const char *const fast_alone_names[FAST_ALONE__COUNT], *const fast_alone_texts[];

/* The packets that a pod has sent and received. */
struct fast_packets {
	uint64_t n_sent, n_received;
};

/* What the packet counters of a pod's veth have shown (core/fast/ports.h). */
struct fast_traffic {
	struct fast_packets total, last;  /* so far, and in the last interval */
	uint64_t counted_ms, interval_ms; /* the interval is 0 after the first reading */
	bool was_full;			  /* the last interval had enough packets */
	bool is_busy;
	uint64_t busy_until_ms;
};

struct fast_link {
	uint32_t ifindex;
	char name[LINK_NAME_SIZE];
	enum fast_role role;
	bool ethernet;
	bool is_ptp;		 /* a port that the node routes to; the others are on the bridge */
	bool filters;		 /* it has a qdisc ingress or clsact */
	bool queue;		 /* it has another qdisc than noqueue */
	bool programs;		 /* it has XDP or tcx programs of other software */
	bool software_checksums; /* an overlay whose TX checksum offload is off */
	struct mac mac;
	uint32_t mtu_bytes;
	struct link_ports source_ports; /* of a VXLAN interface */
	/* Whether our program is attached in the right position: last on ingress, first on
	 * egress. */
	bool in_place[FAST_SIDES];
	struct fast_traffic traffic; /* of a port */

	/* Decided by core/fast/links.h: */
	bool waits; /* a port that gets the programs once it is busy */
	bool wants[FAST_SIDES];
	enum fast_alone alone;
};

/* ---- status ---- */

/* What the probes to a peer have shown. */
enum shortcut_result {
	SHORTCUT_PROVEN,
	SHORTCUT_FAILED,
	SHORTCUT_UNANSWERED,
	SHORTCUT_BYPASSED,
	SHORTCUT_RESULT__COUNT,
};

extern const char *const shortcut_result_names[SHORTCUT_RESULT__COUNT],
	*const shortcut_result_texts[SHORTCUT_RESULT__COUNT];

struct shortcut_status {
	bool asked;	     /* by the flag or the ConfigMap */
	bool on;	     /* it skips the VXLAN interface, or the backend has none */
	char problem[400];   /* of the programs or of the setting */
	char hindrance[400]; /* why it does not skip a VXLAN interface; "" = it does */

	struct {
		size_t n;
		struct ip example;
	} peers[SHORTCUT_RESULT__COUNT]; /* peers that are busy, or were recently */
};

#define FAST_ALONE_SHOWN 8

struct fast_status {
	/* The flow cache: */
	bool asked; /* by the flag or the ConfigMap */
	bool on;
	char problem[400]; /* why it is off; or else why no packet skips the VXLAN interface */
	size_t n_flows;	   /* that have a permit */
	bool external_asked, external_on; /* if they differ while `on`, `problem` says why */
	size_t n_external_flows;
	size_t n_tended; /* TCP connections that have a grant */
	uint64_t n_packets, n_bytes;
	uint64_t n_answers[FAST_ANSWER__COUNT];

	/* Both levels: */
	size_t n_links, n_alone[FAST_ALONE__COUNT];
	size_t n_shown;

	struct {
		char name[LINK_NAME_SIZE];
		enum fast_alone why;
	} shown[FAST_ALONE_SHOWN];

	bool paused; /* for a packet capture */
	struct shortcut_status shortcut;
};

#endif
