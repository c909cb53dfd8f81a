/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_IMPL_H
#define DIAG_OS_WHY_IMPL_H
/* Declarations shared by the files that implement diag/os/why/watch.h. A "place" is a network
 * namespace in which the probes are watched. The *_begin() and *_end() functions that take a place
 * are called in that place's namespace. */

#include "diag/os/why/watch.h"
#include "diag/wire/why/trace.h"
#include "os/kernel/legacy.h"
#include "os/kernel/nlsock.h"
#include "wire/packet/neighbour.h"

#define LIMIT_WATCH_LINKS   300 /* large, because a bridge floods packets to all its ports */
#define WATCH_LEGACY_TABLES 5
#define WATCH_READS_MAX	    4096 /* the maximum number of consecutive reads from one socket */

/* Counts packets that have the same description, and so share one fact. */
struct tally {
	struct tally *next;
	const char *name, *words;
	unsigned n;
	uint32_t which;
	const struct trace *rule; /* the rule that the fact describes; may be NULL */
	/* The last chain that the packet passed without a match before `rule`. */
	const char *passed;
	struct packet first;
	struct trace *hook; /* the trace at the start of the packets' netfilter hook; may be NULL */
};

/* A traced packet that is currently passing through a netfilter hook. */
struct traced {
	uint32_t id;
	struct packet packet;
	int hook; /* the netfilter hook's number; -1 = not a hook of the inet family */
	char base[NFT_NAME_SIZE];
	/* `hit` is the last chain in which a rule matched the packet. `passed` is the last chain in
	 * which no rule matched. */
	char hit[NFT_NAME_SIZE], passed[NFT_NAME_SIZE];
	/* The first trace message from Loden's own chain in this netfilter hook. */
	struct trace first;
};

/* An ARP or neighbour discovery packet on an interface. */
struct arp_event {
	struct neighbour said;
	uint32_t ifindex;
	bool leaves;
};

struct watch_place {
	struct watch *watch;
	const char *name;
	int fd; /* the place's network namespace; -1 = the node's namespace */
	int links_fd, neighbours_fd;
	struct nlsock route, nft, trace;
	int marked; /* the result of turning on nftrace: 0 or -errno */
	bool lost;  /* some packets or trace messages were missed */
	struct nl_link *links[LIMIT_WATCH_LINKS]; /* the interfaces on which packets were seen */
	size_t n_links;
	struct traced traced[64];
	size_t n_traced;
	struct tally *tallies;
	struct arp_event arp_events[128];
	size_t n_arp_events;
	bool arp_overflow; /* arp_events was too small */
	struct legacy_table legacy[WATCH_LEGACY_TABLES];
	const char *counters;
};

struct watch {
	struct watch_ask ask;
	struct cleanup cleanup;
	struct reasons *reasons;
	int outer_fds[2];
	uint8_t run; /* the run number of the probes; PACKET_RUNS = no request has arrived yet */
	/* When the first request arrived from another node; 0 = none has arrived. */
	uint64_t first_ms;
	/* When the ARP queries were sent, right after watching began in all namespaces. */
	uint64_t asked_ms;
	bool late, saw_any;
	char table[FW_NAME_SIZE];
	struct watch_place places[3];
	size_t n_places, n_tallies;
	struct arena arena;
	uint8_t rx[NLSOCK_RX_BYTES], trace_rx[NLSOCK_RX_BYTES];
};

/* place.c */
struct sock_fprog;
void watch_attach(int fd, const struct sock_fprog *filter);
/* Opens a packet socket that listens on all interfaces, and receives the packets that match
 * `filter`. Returns the socket, or -errno. */
int watch_open_links(const struct sock_fprog *filter);
const struct nl_link *watch_link(struct watch_place *p, uint32_t ifindex);
bool watch_is_reply(const struct packet *packet);
/* Returns whether the packet is the client pod's own reaction to an answer, or to an echo request
 * from its node. Such reactions occur only while a probe veth sends on the pod's behalf. */
bool watch_is_reaction(const struct watch_place *p, const struct packet *packet);
/* Appends the packet's addresses and port to `words`. Each tally's description begins with them. */
void watch_describe(const struct packet *packet, struct text *words);
/* Counts the packet in the tally with this name and description, and returns the tally. Returns
 * NULL if too many tallies exist. `numbered` is true if packet->number is known. */
struct tally *watch_count(struct watch_place *p, const char *name, const char *words,
			  const struct packet *packet, bool numbered);
/* Adds a fact, unless the same fact exists already. If a fact with this name has another value, a
 * number is appended to the new fact's name. */
void watch_add(struct text *facts, const char *name, const char *value);

/* nftrace.c: tracing through nftables */
void nftrace_begin(struct watch_place *p);
void nftrace_read(struct watch_place *p);
/* Returns a verb for what the tally's rule did, such as "drops", or NULL if the rule decided
 * nothing. Appends the rest of the fact to `words`. */
const char *nftrace_describe(struct watch_place *p, const struct tally *of, struct text *words);

/* counters.c: iptables-legacy, the kernel's drop counters, conntrack */
void counters_begin(struct watch_place *p);
void counters_add_flows(struct watch_place *p, struct text *facts);
void counters_end(struct watch_place *p, struct text *facts);

/* neighbours.c */
void neighbours_begin(struct watch_place *p);
void neighbours_ask(struct watch *w);
void neighbours_read(struct watch_place *p);
void neighbours_end(struct watch_place *p, bool all, struct text *facts);

/* outer.c */
void outer_begin(struct watch *w);
void outer_end(struct watch *w, struct text *facts);

/* reasons.c */
struct reasons *reasons_begin(void);
/* Records that packet `number` of the first probe, or the answer to that packet, was sent or seen
 * at the time `us`. */
void reasons_note(struct reasons *r, unsigned number, uint64_t us);
void reasons_read(struct reasons *r);
void reasons_end(struct reasons *r, bool all, struct text *facts);

/* programs.c */
void programs_of_link(const struct watch_place *p, const struct nl_link *l, struct text *facts);
void programs_of_cgroups(const struct watch_place *p, struct text *facts);

/* endpoint.c */
void endpoint_read(struct watch_place *p, struct text *facts);

/* obstacles.c */
void obstacles_read(struct watch_place *p, struct text *facts);

#endif
