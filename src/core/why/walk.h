/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WHY_WALK_H
#define CORE_WHY_WALK_H
/* What the files of core/why share. Each hop is a function that reads facts and adds what it has
 * seen; false: the way ends here. */

#include "core/why/why.h"

/* Where an address is. */
enum place {
	PLACE_NODE,	 /* this node's own */
	PLACE_POD,	 /* a pod on this node */
	PLACE_PEER,	 /* another node */
	PLACE_PEER_POD,	 /* a pod there */
	PLACE_NOBODY,	 /* in the pods' network, but no node has it */
	PLACE_LEFT_OUT,	 /* the agent does not use that node's lease */
	PLACE_ELSEWHERE, /* not of this cluster */
	PLACE_UNKNOWN,
	PLACE__COUNT,
};

#define WALK_WORD_SIZE 64

struct walk {
	const char *facts;
	struct arena *a;
	struct why *ret;
	char from[WALK_WORD_SIZE], to[WALK_WORD_SIZE];
	enum place from_place, to_place;
	bool agent_away;
	/* A rule of this node may drop the packets, or pings: silence proves nothing. */
	bool rule_in_doubt, pings_in_doubt;
	/* What the agent knows about `to`; "" = nothing. */
	char subnet[WALK_WORD_SIZE], node[WALK_WORD_SIZE], mac[WALK_WORD_SIZE];
	char own_mac[WALK_WORD_SIZE]; /* of this node's overlay, as other nodes know it */
	char overlay[WALK_WORD_SIZE]; /* the link of the overlay; "" = there is none */
	uint16_t port;		      /* of the overlay; 0 = none */
	uint8_t protocol;	      /* of the overlay's packets; 0 = there are none */
	bool encrypted, unrouted;     /* see struct transport */
	unsigned overhead_bytes;      /* that it adds to a packet; 0 = none, or not known */
	/* As the kernel sends the packet. */
	char dev[WALK_WORD_SIZE], via[WALK_WORD_SIZE];
};

/* Returns whether the way goes on. `remedy` may be "". */
bool walk_add(struct walk *w, enum hop_result result, const char *what, const char *remedy,
	      const char *fmt, ...) _printf_(5, 6);
/* A text in the arena, for remedies. */
#define WALK_TEXT(w, ...) arena_printf((w)->a, __VA_ARGS__)
/* A name from the facts as one word of a command. */
const char *walk_shell(struct walk *w, const char *name);
/* The remedy if rp_filter drops what arrives on this link, or on "all". */
const char *walk_loosen(struct walk *w, const char *link);
/* Is it known that this fact has this value? */
bool walk_is(const struct walk *w, const char *name, const char *value);
/* The remedy if something is missing that the agent sets up. */
const char *walk_ask_agent(const struct walk *w);

/* The fact; false = it is not there, or not known. */
bool walk_fact(const struct walk *w, const char *name, struct fact *ret);
/* Copies the word that follows `word`; "" = there is none. */
void walk_word(const struct fact *f, const char *word, char ret[WALK_WORD_SIZE]);
/* Copies the n-th word, from 0. */
void walk_nth(const struct fact *f, unsigned n, char ret[WALK_WORD_SIZE]);

/* Of this node's link; 0 = not known. */
unsigned walk_mtu_of(const struct walk *w, const char *link);

/* place.c */
enum place walk_place(const char *facts, const char *address, struct fact *ret_node);
void walk_places(struct walk *w);
/* Does this node send into an encrypted overlay from an address outside of its subnet? The other
 * node takes that only if it is masqueraded. */
bool walk_is_foreign_source(const struct walk *w);
/* route.c, in the order of a packet */
bool walk_address(struct walk *w);
bool walk_links(struct walk *w);
bool walk_route(struct walk *w);
bool walk_neighbour(struct walk *w);
bool walk_fdb(struct walk *w);
bool walk_handshake(struct walk *w);
/* "no handshake with node X: " if that is so, else "". */
const char *walk_no_handshake(struct walk *w);
/* pass.c */
bool walk_firewall(struct walk *w);
bool walk_mtu(struct walk *w);
bool walk_back(struct walk *w);
/* proof.c: what probes have shown */
/* Ends the way with what was `seen`, and its cause, unless a rule of this node may be that. */
bool walk_blame(struct walk *w, const char *what, const char *remedy, const char *seen,
		const char *cause);
bool walk_underlay(struct walk *w);
bool walk_overlay(struct walk *w);
bool walk_size(struct walk *w);
bool walk_arrival(struct walk *w);
bool walk_was_probed(const struct walk *w);
/* A packet went this way, and an answer came back. */
bool walk_arrived(const struct walk *w);
/* connect.c: what TCP connections have shown */
unsigned walk_port(const struct walk *w); /* that is asked about; 0 = none */
bool walk_connects(const struct walk *w, struct fact *ret);
bool walk_connection(struct walk *w, const struct fact *f);
/* The other node answers TCP. */
bool walk_meets_kubelet(const struct walk *w);
bool walk_tls(struct walk *w);

#endif
