/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_LOOKUP_H
#define DIAG_CORE_WHY_LOOKUP_H
/* Judges whether the client can resolve the name that the user gave. diag/os/node/lookup.h
 * describes the facts that this module reads. */

#include "diag/core/why/why.h"

enum lookup_kind {
	LOOKUP_OUTSIDE, /* an external name: no probe can be sent until it resolves */
	LOOKUP_SERVICE,
	LOOKUP_NODE,
};

struct lookup_name {
	enum lookup_kind kind;
	const char *name;
	bool typed;	 /* the user typed exactly this name, and named the client pod */
	struct ip meant; /* the address that the name should resolve to; unset = any */
	/* The pod's dnsPolicy if the pod does not use the cluster DNS, or else "". */
	const char *policy;
	/* The trace to the address from lookup_suspect() or lookup_stranger(), or NULL. */
	const struct why *path;
	struct hop member; /* the result of member_explain() (diag/core/why/member.h) */
	/* The Service's namespace if it differs from the client's, or else NULL. */
	const char *space;
};

/* Parses the facts of a DNS lookup. The result, and the texts of a later lookup_judge(), are
 * allocated in `a`. */
const struct lookup *lookup_parse(const char *facts, struct arena *a);

/* Returns whether the DNS server answered that the name has no address. */
bool lookup_is_unknown(const struct lookup *l);

/* Returns the DNS server's address if the server is silent or fails, because a trace to the server
 * may show the cause. Otherwise the result is unset, as it is for a loopback address in a pod. */
struct ip lookup_suspect(const struct lookup *l, bool in_pod, bool *ret_udp);

/* Returns the address that the name resolves to, if it is neither `meant` nor a loopback address.
 * Otherwise the result is unset. */
struct ip lookup_stranger(const struct lookup *l, const struct ip *meant);

/* Returns the hop for a DNS lookup that fails for this cause. */
struct hop lookup_broken(enum fault cause, const char *headline, const char *evidence,
			 const char *fix);

/* Adds a hop about the DNS lookup. No hop is added for a name that was not looked up and is not
 * needed. Returns the resolved address, which is unset unless the hop is HOP_OK. */
struct ip lookup_judge(const struct lookup *l, const struct lookup_name *n, struct why *why);

#endif
