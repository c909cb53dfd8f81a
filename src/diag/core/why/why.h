/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_WHY_H
#define DIAG_CORE_WHY_WHY_H
/* Why can two addresses not communicate? Follows a packet through the facts (model/health/facts.h)
 * until it arrives or is lost. See docs/design/why.md.
 *
 *	way/from 10.244.1.5		the packet; it begins on this node
 *	way/to 10.244.2.7
 *	way/port 8080			if it is about a port; "53 udp"
 *	way/service yes			`to` is the address of a Service
 *	way/inlet eth0			`from` is outside, and its packets come in there
 *	way/turned port 8080		the question was about the other direction
 *	way/talos yes			the node that watches runs Talos
 *	way/fast 7 8 9			the ids of the fast path's programs
 *	connect/fast flows 2 packets 90	connections of the two that take it
 *	holder/…, network/…, saved	diag/os/node/pod_network.h
 *	pod/from, pod/to mtu 1450 link eth0	of their links, as the pods have them
 *	ptp/…				diag/os/node/ptp_pods.h
 *	route/…, neighbour/…, fdb/…	diag/os/why/tables.h
 *	probe/…, connect/to		diag/os/why/probe.h
 *	seen/…, met/…, between/…	diag/os/why/watch.h
 *	firewall/…			diag/os/why/firewall.h
 *	connect/whole, tls/node		diag/os/why/connect.h
 *	arp/node, arp/pod, arp/sender	who has the address: diag/os/why/watch.h
 *	named/from, named/to		diag/cmd/names.h
 *	display/ADDRESS pod shop/web	what messages call this end
 *	display/node/ADDRESS b		the name of the node with this address
 *	masquerade true			FLANNEL_IPMASQ of subnet.env
 *	agent/no-masq/ADDRESS		the flag that exempts it
 *	agent/problem			of this node, if the agent runs
 *	far/…				the same from the other node, with the ends swapped
 *	far/doctor/…			its facts for doctor; see why_sees_firewall_drop()
 */

#include "base/arena.h"
#include "model/faults/fault.h"
#include "model/faults/template.h"
#include "model/health/facts.h"
#include "model/health/finding.h"

enum hop_result {
	HOP_OK,
	HOP_UNKNOWN, /* something could not be observed, or may be wrong */
	HOP_ENDS,
	HOP__COUNT,
};

/* Selects the finding of doctor that can explain a hop. All zero selects none. */
struct hop_query {
	bool any;	   /* any finding about the network matches */
	enum fault fault;  /* otherwise this fault, a special case of it, or its cause */
	const char *chain; /* if set, only findings about this base chain: "/FAMILY/TABLE/CHAIN" */
	struct ip peer;	   /* if set, only findings about this node */
	/* Keep the hop's own fix. It allows less traffic than doctor's, or it is needed to insert
	 * the exception before the rule. */
	bool keeps_fix;
};

/* Stands for the fix that the catalogue has for the hop's cause. That fix must have no
 * placeholders. */
#define FIX_OF_FAULT NULL

struct hop {
	enum hop_result result;
	const char *what; /* the stage, in one word, such as "DNS" */
	const char *text;
	const char *remedy; /* commands, a line each; "" = none */
	struct hop_query doctor;
	bool open;    /* the packet is lost here, but the cause is not proven */
	bool refused; /* the packets get there, and the port is closed */
	bool judged;  /* replies arrive, and the hop is about whether they suit an application */
	enum fault cause;  /* as observed; it gives the hop its id and headline */
	enum fault root;   /* what has led to `cause`, if that is proven */
	struct ip node_ip; /* of the node on which the remedy must run; unset = not known */
	/* Each of the following is NULL if the hop has none. */
	const char *headline;	 /* the cause in one line; then `text` is the evidence */
	const char *node;	 /* the other node on which the remedy must run */
	const char *next;	 /* "FROM TO": a path that should be traced from another node */
	const char *unexplained; /* what remains unknown, and doctor may find out */
};

/* A rule that the packets have matched. */
struct why_rule {
	const char *name, *remedy; /* NULL and "" = none is known */
	bool foreign;		   /* the rule is not kube-proxy's */
	bool by_cni, legacy, far;  /* a CNI plugin's; of iptables-legacy; on the other node */
	bool for_api;		   /* it leads to the API server */
};

#define WHY_FIX_SIZE	 4096
#define WHY_HOPS_MAX	 28
#define WHY_HEADLINE_MAX 120 /* characters, with names of usual length */

struct why {
	const char *head; /* where the two addresses are */
	struct hop hops[WHY_HOPS_MAX];
	size_t n;
	enum hop_result result; /* HOP_OK: packets arrive */
	const char *one_way;	/* evidence that the other direction fails; or NULL */
	const char *caveat;	/* a remark, such as that the probes took another path; or NULL */
	const char *blind;	/* what could not be observed in the client pod; or NULL */
	bool has_second_interface; /* the client pod, which was not entered, has one */
	const char *masked;	   /* for a policy drop after SNAT: the evidence without the SNAT */
	const char *cluster_policy; /* review_cluster_policy() of the connection, if enforced */
	struct ip nat;		    /* the destination after DNAT; unset = there was no DNAT */

	struct why_packet { /* the packet as NetworkPolicies see it, after NAT */
		struct ip from, to;
		uint16_t port;
	} judged;

	struct ip snat;		  /* the source that NAT has given the packets; unset = none */
	struct why_rule nat_rule; /* the DNAT rule that has sent them to `nat` */
	bool answered, lossy;	  /* a reply arrived; more than one packet was lost */
	bool unchanged;		  /* the probes left the cluster without DNAT, and were answered */
	bool lacks_upstream;	  /* the DNS Service resolves only cluster names */
	bool lacks_port;	  /* the Service does not have the requested port */
	bool by_policy;		  /* Loden's NetworkPolicies drop the packets */
	bool unheld; /* no Service has the address, and no external host answers at it */
	bool peer_traced, peer_is_talos; /* of the other node */
	bool only_pinged;		 /* the server is a pod, and TCP was not tested */
	bool advises_both;		 /* a fix is to trace on both nodes */
};

/* Analyses the path that the facts describe. The texts of the result are in `a`. */
void why(const char *facts, struct arena *a, struct why *ret);

/* Returns a hop that has a cause. */
struct hop why_hop(enum hop_result result, const char *stage, enum fault cause,
		   const char *headline, const char *evidence, const char *fix);
/* Appends a hop, and raises the result to the hop's. The strings are borrowed. */
struct hop *why_add_hop(struct why *w, struct hop hop);
/* Returns the fault that all commands report for this hop: its root cause, or else its cause. */
enum fault why_fault(const struct hop *h);
bool why_is_unexplained(const struct why *w);
/* Returns the fault's fix in the catalogue, for a hop. WHY_FIX() takes the values as pairs:
 * WHY_FIX(a, FAULT_VETH_DOWN, "link", "veth1") */
const char *why_fix(struct arena *a, enum fault fault, const struct template_values *values);
#define WHY_FIX(a, fault, ...) why_fix(a, fault, TEMPLATE_OF(__VA_ARGS__))
/* Writes the hop's fix as it is printed, together with `node`, `next` and `unexplained`. */
void why_format_fix(const struct hop *h, struct text *t);

/* Checks a sender that is not on this node. Returns true, with the cause in `ret`, if the fact
 * "named/from" shows a fault of its address or podCIDR. */
bool why_is_misplaced(const char *facts, const char *from, struct arena *a, struct why *ret);

/* Rewrites each fix for a node with Talos (model/health/talos.h). If the other node was not traced,
 * it is assumed to run the same OS as this one. */
void why_adapt_fixes(struct why *w, bool is_talos, struct arena *a);

/* Returns whether doctor's findings about this node may explain a hop. If so, why_add_findings()
 * gives the hops doctor's fault and fix, or notes that it has none. */
bool why_needs_doctor(const struct why *w);
void why_add_findings(struct why *w, const struct findings *found, struct arena *a);
/* Returns whether a rule that is not Loden's drops the probes on the server's node. That node then
 * also sends doctor's facts about its firewall. why_add_peer_findings() uses them as
 * why_add_findings() uses this node's findings. */
bool why_sees_firewall_drop(const char *facts);
void why_add_peer_findings(struct why *w, const char *peer_facts, struct arena *a);

/* Returns a finding that the agent gets no answers, if doctor has found no cause for it, or else
 * NULL. Sets the address and port to trace: on a silent node, or of the agent's API server or etcd.
 * `facts` are the agent's, and those of backend/node_of.h. */
struct finding *why_find_silence(const char *facts, const struct findings *found, struct ip *ret_to,
				 uint16_t *ret_port);
/* Copies the cause and the fix from the trace `w` into that finding, if the path is broken. */
void why_explain_finding(const struct why *w, struct findings *found, struct finding *f,
			 struct arena *a);

/* How much applications need a second path, once the path that the user asked about works. */
enum why_need {
	WHY_NEEDED,
	WHY_PREFERRED, /* after a refusal, applications fall back to the first path */
	WHY_USUAL,     /* the same, and some applications never use the second path */
};

/* Merges the result of the first path into `second`. `reason` explains why the second path was
 * tested. */
void why_join(const struct why *first, struct why *second, const char *reason, enum why_need need,
	      struct arena *a);
/* Adds a hop for a path that works, but whose client has a proxy for `host` in `variable`. */
void why_add_proxy(struct why *w, const char *variable, const char *host, struct arena *a);

/* Stops blaming SNAT for a policy drop. Call it if policies deny the sender's own address, too. */
void why_unmask(struct why *w, struct arena *a);

/* Returns the hop that decides the result. For a broken path, it is the first proven cause, or else
 * the first open one. Otherwise it is the last hop with that result. */
const struct hop *why_verdict(const struct why *w);

/* Writes the report for people: the verdict with its evidence, and then each hop with its fix. */
void why_report(const struct why *w, struct text *t);

#endif
