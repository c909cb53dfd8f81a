/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_LOOKUP_H
#define DIAG_CORE_WHY_LOOKUP_H
/* Judges whether the client resolves the name that the user gave. The facts are those of
 * diag/os/node/lookup.h. */

#include "diag/core/why/why.h"

enum lookup_kind {
	LOOKUP_OUTSIDE, /* an external name: no probe can be sent until it resolves */
	LOOKUP_SERVICE,
	LOOKUP_NODE,
};

struct lookup_name {
	enum lookup_kind kind;
	const char *name;
	bool typed;		/* the user typed exactly this name, and named the client pod */
	struct ip meant;	/* the address that it should resolve to; unset = any */
	const char *policy;	/* dnsPolicy, if the pod does not use the cluster DNS; or "" */
	const struct why *path; /* the trace to lookup_suspect() or lookup_stranger(), or NULL */
	struct hop member;	/* diag/core/why/member.h */
	const char *space; /* the Service's namespace, if the client is in another; else NULL */
};

/* Parses the facts of a lookup. lookup_judge() later allocates its texts in `a`, too. */
const struct lookup *lookup_parse(const char *facts, struct arena *a);

/* Returns whether the DNS server answered that the name has no address. */
bool lookup_is_unknown(const struct lookup *l);

/* Returns the DNS server's address if the server is silent or fails, because a trace to it may show
 * why. Otherwise, and for a loopback address in a pod, the result is unset. */
struct ip lookup_suspect(const struct lookup *l, bool in_pod, bool *ret_udp);

/* Returns the address that the name resolves to, if it is neither `meant` nor a loopback address.
 * Otherwise the result is unset. */
struct ip lookup_stranger(const struct lookup *l, const struct ip *meant);

/* Returns the hop for a DNS lookup that fails for this cause. */
struct hop lookup_broken(enum fault cause, const char *headline, const char *evidence,
			 const char *fix);

/* Adds a hop about the lookup, unless the name was not looked up and is not needed. Returns the
 * resolved address, or an unset one if the hop is not HOP_OK. */
struct ip lookup_judge(const struct lookup *l, const struct lookup_name *n, struct why *why);

#endif
