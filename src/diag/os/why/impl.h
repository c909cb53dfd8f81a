/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_IMPL_H
#define DIAG_OS_WHY_IMPL_H
/* Declarations that the files behind diag/os/why/watch.h share. A "place" is a network namespace in
 * which the probes are watched. The *_begin() and *_end() functions that take a place are called in
 * its namespace. */

#include "diag/os/why/watch.h"
#include "diag/wire/why/trace.h"
#include "os/kernel/legacy.h"
#include "os/kernel/nlsock.h"
#include "wire/packet/neighbour.h"

#define LIMIT_WATCH_LINKS   300 /* a flood passes all ports of a bridge */
#define WATCH_LEGACY_TABLES 5
#define WATCH_READS_MAX	    4096 /* reads from one socket in a row */

/* Counts packets that have the same description, and so share one fact. */
struct tally {
	struct tally *next;
	const char *name, *words;
	unsigned n;
	uint32_t which;
	const struct trace *rule; /* the rule that the fact describes; may be NULL */
	const char *passed;	  /* `passed` of struct traced, when the packet reached that rule */
	struct packet first;
	struct trace *hook; /* the trace at the start of the packets' netfilter hook; may be NULL */
};

/* A packet that is passing a netfilter hook. */
struct traced {
	uint32_t id;
	struct packet packet;
	int hook; /* -1 = not a hook of the inet family */
	char base[NFT_NAME_SIZE];
	/* The last chain with a matching rule, and the last chain without one. */
	char hit[NFT_NAME_SIZE], passed[NFT_NAME_SIZE];
	struct trace first; /* the first message of Loden's trace chain in this hook */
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
	int fd; /* of the namespace; -1 = this node's */
	int links_fd, neighbours_fd;
	struct nlsock route, nft, trace;
	int marked; /* the result of turning on nftrace: 0 or -errno */
	bool lost;  /* some packets or trace messages were missed */
	struct nl_link *links[LIMIT_WATCH_LINKS]; /* the interfaces that packets have passed */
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
	uint8_t run;	   /* PACKET_RUNS = no request has come yet */
	uint64_t first_ms; /* when the first request arrived from another node; 0 = none has */
	/* When watching had begun in all places, and the ARP queries were sent. */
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
/* Opens a packet socket that receives the packets on all interfaces that pass the filter. Returns
 * the socket, or -errno. */
int watch_open_links(const struct sock_fprog *filter);
const struct nl_link *watch_link(struct watch_place *p, uint32_t ifindex);
bool watch_is_reply(const struct packet *packet);
/* Returns whether the packet is the sending pod's own reaction, while a probe veth sends in its
 * place. The pod reacts to an answer, or to an echo request from its node. */
bool watch_is_reaction(const struct watch_place *p, const struct packet *packet);
/* Appends the packet's addresses and port, with which the description of a tally begins. */
void watch_describe(const struct packet *packet, struct text *words);
/* Counts the packet in the tally with this name and description, and returns the tally; NULL =
 * there are too many. `numbered` says whether packet->number is known. */
struct tally *watch_count(struct watch_place *p, const char *name, const char *words,
			  const struct packet *packet, bool numbered);
/* Adds a fact, unless it exists already. If the name is taken by another value, a number is
 * appended. */
void watch_add(struct text *facts, const char *name, const char *value);

/* nftrace.c: the trace */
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
/* Records that packet `number` of the first probe, or its answer, was sent or seen at the time
 * `us`. */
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
