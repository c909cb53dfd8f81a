/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_SUGGESTION_H
#define DIAG_MODEL_SUGGESTION_H
/* The NetworkPolicies that `policy suggest` or `policy allow` prints for one namespace. Selectors
 * have the form of model/netpol/netpol.h, with one value in each term. Each `comment` has one
 * statement on each line. */

#include "model/netpol/netpol.h"

/* A rule of a suggested policy. Without ports it allows all ports and protocols. A rule that is all
 * zero allows all traffic. */
struct suggestion_rule {
	const char *comment;
	struct netpol_peer *peers;
	struct netpol_port *ports;
	size_t n_peers, room_peers, n_ports;
};

struct suggestion_policy {
	const char *name, *comment, *pods;
	struct suggestion_rule *rules[NETPOL_DIRECTION__COUNT];
	size_t n_rules[NETPOL_DIRECTION__COUNT];
	bool isolates[NETPOL_DIRECTION__COUNT];
	/* `extends` is set if the cluster already has a policy of this name, which keeps its
	 * selector and its rules. The caller sets `existing` to the JSON of a list with the
	 * existing policy. */
	bool extends;
	const char *existing;
};

enum suggestion_topic {
	SUGGESTION_SOURCE, /* the period of the recording, and the nodes that recorded */
	SUGGESTION_WARNINGS,
	SUGGESTION_GAPS,
	SUGGESTION_SCANS,
	SUGGESTION_ALLOWED, /* dropped connections that get a rule */
	SUGGESTION_LEFT_OUT,
	SUGGESTION_SILENT,
	SUGGESTION_OWN_NODE,
	SUGGESTION_TOPIC__COUNT,
};

#define LIMIT_SUGGESTION_NOTES 200 /* the most notes that a topic keeps; more are only counted */

/* The ports to which no policy admits any client. */
struct suggestion_closed {
	struct suggestion_closed_port {
		const char *kind, *workload, *port; /* "Deployment", "db", "9187/tcp" */
		const char *service; /* the Service that leads to the port; NULL = none */
	} *v;

	size_t n, room;
	const char *warning; /* one line that lists the closed ports; NULL if no port is closed */
};

struct suggestion {
	const char *namespace;
	/* For `policy suggest`, the default-deny policy is the last. */
	struct suggestion_policy *policies;
	size_t n_policies;
	struct suggestion_closed closed;
	/* Lists the ports that had more peers than the history keeps, or is NULL. The policies
	 * would deny those peers, so they must not be printed. */
	const char *overflowed_ports;
	/* The suggestion is the advice of `why`. Its policies omit the label by which `kubectl
	 * apply --prune` would delete them. */
	bool is_advice;

	struct suggestion_notes {
		const char *v[LIMIT_SUGGESTION_NOTES];
		size_t n, n_more;
	} notes[SUGGESTION_TOPIC__COUNT];
};

/* The advice that `why` prints for a denied connection. It has one policy for each end that denies
 * the connection. Warnings are in the comments of the policies. */
struct suggestion_advice {
	const struct suggestion *v[NETPOL_DIRECTION__COUNT];
	size_t n;
	const char *obstacle; /* why a needed policy could not be written; may be NULL */
};

#endif
