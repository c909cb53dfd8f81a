/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_WALK_H
#define DIAG_CORE_WHY_WALK_H
/* What the files of diag/core/why share. Each hop is a function that reads facts and adds what it
 * has seen; false: the way ends here. A file calls only those that stand before it here. */

#include "diag/core/why/remedies.h"
#include "diag/core/why/why.h"
#include "model/probe.h"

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

#define WALK_PROBE_FULL 1 /* the number of the probe in full size */

#define WALK_HOOKS   "prerouting\ninput\nforward\noutput\npostrouting"
#define WALK_ROUTING "prerouting-end\nin"
#define WALK_WHO_REFUSES \
	"whether no program listens there on this address, or a rule there rejects them"

/* A point where the packet was: diag/os/why/watch.h. */
struct sighting {
	struct walk *node; /* whose facts say so; NULL = none */
	const char *place, *point;
	bool back, wrapped;
	bool hooked; /* a hook of this place has seen it */
	char link[WALK_WORD_SIZE];
	struct fact fact;
};

struct walk {
	const char *facts;
	struct arena *a;
	struct why *ret;
	char from[WALK_WORD_SIZE], to[WALK_WORD_SIZE];
	enum place from_place, to_place;
	bool agent_away;
	struct walk *far; /* the way back, as the other node has seen it; NULL = it has not */
	/* Of the packets that were asked about. */
	unsigned n_sent, n_lost, followed;
	uint32_t lost;	      /* a bit for each */
	bool later;	      /* all got answers, so these numbers are of a pair (model/probe.h) */
	unsigned large_bytes; /* of those, if they have the full size; else 0 */
	struct sighting last, diverted; /* the first sighting with another destination */
	char source[WALK_WORD_SIZE];	/* that NAT has given them; "" = none */
	const char *nat;		/* says where NAT has sent them; NULL = it has not */
	const char *first_remedy;	/* for what that says; NULL = none */
	bool passed_by;			/* NAT takes them past a program that listens for them */
	bool reset;			/* is the answer */
	bool dropped;			/* a rule was seen to drop the one that is followed */
	bool reached;			/* although no answer came */
	bool unsure;			/* what is found does not prove that the way ends */
	char bridge[WALK_WORD_SIZE];	/* of the pods */
	const char *uplink, *own;	/* of this node: its link and address; "" = not known */
	/* What the agent knows about `to`; "" = nothing. */
	char subnet[WALK_WORD_SIZE], node[WALK_WORD_SIZE], mac[WALK_WORD_SIZE];
	char own_mac[WALK_WORD_SIZE]; /* of this node's overlay, as other nodes know it */
	char overlay[WALK_WORD_SIZE]; /* the link of the overlay; "" = there is none */
	uint16_t port;		      /* of the overlay; 0 = none */
	uint8_t protocol;	      /* of the overlay's packets; 0 = there are none */
	bool encrypted, unrouted;     /* see struct transport */
	unsigned overhead_bytes;      /* that it adds to a packet; 0 = none, or not known */
	char dev[WALK_WORD_SIZE], via[WALK_WORD_SIZE]; /* as the kernel sends the packet */
};

typedef bool walk_fn(struct walk *w); /* a hop */

/* Returns whether the way goes on. `remedy` may be "". */
bool walk_add(struct walk *w, enum hop_result result, const char *what, const char *remedy,
	      const char *fmt, ...) _printf_(5, 6);
/* Packets arrive, but that is not yet "ok". False. */
#define walk_doubt(w, ...) (!walk_add(w, HOP_UNKNOWN, __VA_ARGS__))
#define WALK_TEXT(w, ...)  arena_printf((w)->a, __VA_ARGS__) /* a text in the arena */
const char *walk_shell(struct walk *w, const char *name);    /* as one word of a command */
/* "on this node", "in the pod 10.244.1.5" */
const char *walk_where(struct walk *w, const struct walk *node, const char *place);
bool walk_is(const struct walk *w, const char *name, const char *value); /* known, and this */

/* The fact; false = it is not there, or not known. */
bool walk_fact(const struct walk *w, const char *name, struct fact *ret);
/* Of a fact, by its name: the word that follows `word`, or ""; whether it has that word.
 * NULL = any. */
const char *walk_get(const struct walk *w, const char *name, const char *word);
bool walk_has(const struct walk *w, const char *name, const char *word);
const char *walk_after(const struct walk *w, const struct fact *f, const char *word);
/* Copies the word that follows `word`; "" = there is none. */
void walk_word(const struct fact *f, const char *word, char ret[WALK_WORD_SIZE]);
const char *walk_nth(const struct walk *w, const struct fact *f, unsigned n); /* word, from 0 */

unsigned walk_mtu_of(const struct walk *w, const char *link); /* 0 = not known */
unsigned walk_mtu_there(const struct walk *w); /* of the link to `to`, or of its route */

/* sent.c */
unsigned walk_port(const struct walk *w); /* that is asked about; 0 = none */
bool walk_is_udp(const struct walk *w);
/* The fact about the packets that were asked about. False: none were sent. */
bool walk_asked(const struct walk *w, struct fact *ret);
bool walk_was_probed(const struct walk *w);
bool walk_answers(const struct walk *w, const char *probe);
bool walk_connects(const struct walk *w); /* a program's connection was opened */
/* They took the sender's way; an answer came back on it; more than one got none. */
bool walk_takes_path(const struct walk *w);
bool walk_arrived(const struct walk *w);
bool walk_has_loss(const struct walk *w);
bool walk_pod_reacts(const struct walk *w); /* to the answers, if our link has sent for it */
bool walk_sees_wrapped(const struct walk *w);
bool walk_sender(struct walk *w);
const char *walk_asked_for(struct walk *w); /* "connections to port 80" */
/* In words: "the answers"; "0.3 ms"; the error in a probe's fact. */
const char *walk_packets(struct walk *w, bool back, bool wrapped);
const char *walk_time(struct walk *w, const struct fact *f);
const char *walk_error(struct walk *w, const struct fact *f);

/* end.c */
/* "no handshake with node X: " if that is so, else "". */
const char *walk_no_handshake(struct walk *w);
/* Ends the way with something that was seen. Returns false. */
bool walk_end(struct walk *w, const char *what, const char *remedy, const char *fmt, ...)
	_printf_(4, 5);
/* Adds what is not known to the last hop; NULL = its text has only suspects. Returns false. */
bool walk_leave_open(struct walk *w, const char *open);
/* Doctor may have a better remedy for the last hop: struct hop. */
void walk_ask_doctor(struct walk *w, const char *proof);
/* The remedy if something is missing that the agent sets up. */
const char *walk_ask_agent(const struct walk *w);
const char *walk_ask_there(struct walk *w); /* the remedy if only the other node can tell */
/* Says where to run a remedy, unless that is on this node. */
const char *walk_there(struct walk *w, const struct walk *node, const char *place,
		       const char *remedy);
/* The remedy if rp_filter drops what arrives on this link, or on "all". */
const char *walk_loosen(struct walk *w, const char *link);
const char *walk_find_pod(struct walk *w, const char *ip);
/* A command in the network of the pod at that end, "from" or "to". */
const char *walk_in_pod(struct walk *w, const char *end, const char *command);
const char *walk_find_mtu(struct walk *w, const char *to);
const char *walk_no_offload(struct walk *w);
const char *walk_no_masq(const struct walk *w); /* the flag that exempts `to`; "" = none */
const char *walk_masquerade(struct walk *w);

/* seen.c */
enum pair_verdict {
	PAIR_UNKNOWN,
	PAIR_PASSES,
	PAIR_RESET,
	PAIR_LOST,
};

enum pair_verdict walk_pair(const struct walk *w, unsigned number);
/* Is a fact in this list, whose value begins so, about that packet? On either node. */
bool walk_has_seen(const struct walk *w, const char *list, const char *begin, unsigned number);
void walk_count(struct walk *w);
bool walk_is_followed(const struct walk *w, const struct fact *f);
bool walk_is_of_all_lost(const struct walk *w, const struct fact *f);
bool walk_is_translated(const struct walk *w); /* on this node, to another destination */
bool walk_seen(struct walk *w);
const char *walk_nat_address(struct walk *w); /* to which NAT has sent them; "" = none */
bool walk_is_at(const struct sighting *s, const char *points); /* a line each */
bool walk_is_on(const struct sighting *s, const char *place);
/* They were last seen as they left a node; on the link to a pod; behind its firewall. */
bool walk_has_left(const struct walk *w);
bool walk_is_unsent(const struct walk *w); /* but that link, a tunnel, has counted them as lost */
bool walk_is_handed_over(const struct walk *w);
bool walk_is_delivered(const struct walk *w);

/* place.c */
enum place walk_place(const char *facts, const char *address, struct fact *ret_node);
void walk_places(struct walk *w);
/* "the NodePort of the Service shop/cart", if that was asked about; else NULL. */
const char *walk_frontend(struct walk *w);
/* Has NodeLocal DNSCache put the address on its link on this node? */
bool walk_is_dns_cache(const struct walk *w);
/* Is it in the pods' network, or the address of this node? */
bool walk_is_of_cluster(const struct walk *w, const char *address);
/* Does this node send into an encrypted overlay from an address outside of its subnet? The other
 * node takes that only if it is masqueraded. */
bool walk_is_foreign_source(const struct walk *w);

/* compare.c */
walk_fn walk_names, walk_compare, walk_pattern;

/* route.c, in the order of a packet. Then causes.c and between.c, with between.h */
walk_fn walk_address, walk_links, walk_route, walk_neighbour, walk_fdb, walk_handshake;

/* Of the route that has refused a packet: "blackhole"; NULL = there is none. */
const char *walk_refusing_type(const struct fact *route);
/* A sentence about a rule that asks for more than addresses; "" = there is none. */
const char *walk_picky_rule(struct walk *w);
/* The same about one that chooses another table for these addresses. It sets the remedy. */
const char *walk_rule_for(struct walk *w, const char *from, const char *to,
			  const char **ret_remedy);
/* "default of table 51 (ip rule 10)"; and a sentence if the link is not the uplink, else "". */
const char *walk_route_name(struct walk *w, const char *name);
const char *walk_off_uplink(struct walk *w, const char *link);
/* False: a rule or a route takes the packets for the other node off the uplink. */
bool walk_detour(struct walk *w);

/* pass.c */
walk_fn walk_rules, walk_discovery, walk_inbound;
/* The rule that "untracks" them; that "spares" them later rules of DNAT, or "unmasks": of SNAT. */
struct why_rule walk_rule(struct walk *w, const char *verb);
/* The one that has given them another source; its name is "NAT" if it is not known. */
struct why_rule walk_masker(struct walk *w);
/* True: it has ended the way. */
bool walk_reaction_dropped(struct walk *w);
bool walk_large_dropped(struct walk *w, unsigned size_bytes);
/* What the rules that were read say; NULL = nothing. Unless it is sure, it follows "Not known". */
const char *walk_predict(struct walk *w, bool *ret_sure, const char **ret_remedy);
/* As walk_end(), where the cause was not seen. `open` says what is not known. */
bool walk_blame(struct walk *w, const char *what, const char *remedy, const char *seen,
		const char *open);

/* inside.c */
bool walk_pod_routes(struct walk *w);
/* The kernel there has refused them, behind all rules. `seen` says so. */
bool walk_closed(struct walk *w, const char *seen);

/* answer.c */
walk_fn walk_is_fresh, walk_is_meant;
bool walk_answer(struct walk *w, const struct fact *asked);

/* neighbours.c */
walk_fn walk_owners, walk_machines, walk_unanswered;

/* proof.c */
walk_fn walk_next_hop, walk_underlay, walk_overlay, walk_mtu, walk_size;

/* connect.c */
bool walk_meets_kubelet(const struct walk *w);
walk_fn walk_tls, walk_arrival;

/* lost.c */
walk_fn walk_sent_on, walk_lost;

#endif
