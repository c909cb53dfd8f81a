/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_PHRASE_H
#define DIAG_CORE_WHY_PHRASE_H
/* Builds the parts of messages and fixes that several steps use. All results are in the walk's
 * arena. */

#include "diag/core/why/remedies.h"
#include "diag/core/why/walk.h"

#define FMT(w, ...)   arena_printf((w)->a, __VA_ARGS__)
#define ADDR(w, ip)   ip_format(&(ip), arena_array((w)->a, char, IP_STRLEN))
#define CIDR(w, cidr) cidr_format(&(cidr), arena_array((w)->a, char, CIDR_STRLEN))
#define MAC(w, mac)   mac_format(&(mac), arena_array((w)->a, char, MAC_STRLEN))

/* Returns `name`, quoted as one shell word. */
const char *phrase_shell(struct walk *w, const char *name);
/* Joins `a` and `b`, either of which may be "". */
const char *phrase_join(struct walk *w, const char *a, const char *separator, const char *b);
const char *phrase_ends(struct walk *w);
/* These two functions return the name for an address, or the address if no name is known. */
const char *phrase_name(struct walk *w, const struct ip *ip);
const char *phrase_node(struct walk *w, const struct ip *ip);
const char *phrase_peer(struct walk *w); /* Returns the other node's name or address. */
const char *phrase_place(struct walk *w, const struct walk *node, enum netns_role netns);
/* Returns words such as "on this node" or "in pod 10.244.1.5". */
const char *phrase_where(struct walk *w, const struct walk *node, enum netns_role netns);
/* Returns words such as "the NodePort of ...", or NULL. */
const char *phrase_frontend(struct walk *w);
const char *phrase_traffic(struct walk *w); /* Returns words such as "connections to port 80". */
const char *phrase_packets(struct walk *w, bool reply, bool encapsulated);
const char *phrase_source(struct walk *w); /* Returns the source address after any SNAT. */
const char *phrase_rtt(struct walk *w, const struct probe_result *p);
const char *phrase_icmp(struct walk *w, const struct probe_result *p);
/* Returns a sentence that notes that `link` is not the uplink, or "". */
const char *phrase_off_uplink(struct walk *w, const char *link);
/* Returns `fix`, which must route packets away from `link`. If `link` is a tunnel, returns advice
 * without commands instead, because traffic that bypasses a tunnel may be unencrypted. */
const char *phrase_fix_unless_tunnel(struct walk *node, const char *link, const char *fix);
/* Returns a sentence about the pod's other interfaces, or "". */
const char *phrase_other_links(struct walk *w, const struct pod_evidence *pod);

/* A special value for the `fix` of a hop. It means that the agent should have set up the object. */
extern const char phrase_fix_by_agent[];
#define FIX_BY_AGENT phrase_fix_by_agent

/* Returns `fix` after a comment line that names where to run it. A fix for this node's own network
 * namespace is returned unchanged. */
const char *phrase_run_at(struct walk *w, const struct walk *node, enum netns_role netns,
			  const char *fix);
const char *phrase_run_in_pod(struct walk *w, const struct pod_evidence *pod, const char *command);
/* Returns the command that traces on both nodes, or "" if there is no other node. Returns only a
 * comment if both nodes were traced, or if the plugin has started this run. */
const char *phrase_trace_both(struct walk *w);
const char *phrase_find_pod(struct walk *w, const char *address);
const char *phrase_fix_rp_filter(struct walk *w, const char *link);
const char *phrase_fix_mtu(struct walk *w, const struct ip *to);
const char *phrase_fix_mss(struct walk *w, const struct ip *host, unsigned mtu);
const char *phrase_fix_offload(struct walk *w);
const char *phrase_fix_masquerade(struct walk *w);

#endif
