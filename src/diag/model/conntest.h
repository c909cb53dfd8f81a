/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_CONNTEST_H
#define DIAG_MODEL_CONNTEST_H
/* The connectivity test, `kubectl loden test`. Each tested node gets the pods client-N, server-N
 * and isolated-N. The first two have a Service of the same name. */

#include "model/ip.h"

#define CONNTEST_NODES_MAX   6
#define CONNTEST_PORT	     7070 /* TCP and UDP */
#define CONNTEST_DENIED_PORT 7071 /* the isolated pods' policy allows only CONNTEST_PORT */

/* The results, ordered from the best to the worst. */
enum conntest_result {
	CONNTEST_SKIPPED, /* it does not apply to this cluster */
	CONNTEST_OK,
	CONNTEST_UNKNOWN,
	CONNTEST_BROKEN,
	CONNTEST__COUNT,
};

static const char *const conntest_results[CONNTEST__COUNT] = {"skipped", "ok", "unknown", "broken"};

/* ---- what the plugin has collected. Absent texts are "". ---- */

struct conntest_node {
	const char *name;
	bool ready, control_plane, has_agent;
};

/* A verdict of `why`, or a condition of an agent. */
struct conntest_cause {
	const char *id; /* "" = no cause is proven */
	const char *headline, *evidence, *fix;
	/* The ClusterNetworkPolicy that decides, as an administrator has wanted; NULL = none. */
	const char *denied_by, *accepted_by;
};

/* What the plugin has collected about one object, agent or check. */
struct conntest_item {
	const char *key;     /* "Pod/client-0", "Service/kubernetes", "agent/NODE", or a check's */
	const char *error;   /* why it is missing or unusable */
	unsigned error_step; /* of a pod: how far its start had come at that error */
	bool exists;	     /* the pod is running, or the check has a result */
	struct ip ip[IPV__COUNT];      /* for an agent, the pod networks */
	struct ip node_ip[IPV__COUNT]; /* of a pod */
	uint16_t node_port;	       /* of a Service */
	const char *policy_mode;       /* of an agent */
	bool has_cluster_policies;     /* of an agent: it enforces ClusterNetworkPolicies */
	enum conntest_result result;   /* of a check, as is `destination` */
	const char *destination;
	const char *detail;		    /* of a check; the phase of a pod. NULL = none */
	const struct conntest_cause *cause; /* NULL = none */
	struct conntest_item *next;
};

struct conntest_input {
	const char *space, *owner_uid, *image;
	const char *secrets[16]; /* for pulling the image */
	size_t n_secrets;
	const char *target; /* a name or an address that the user has given */
	uint16_t target_port;
	bool no_policy;
	bool has_other_policy;	   /* another program has added a NetworkPolicy to the namespace */
	const char *other_ingress; /* the name of such a policy with ingress rules; NULL = none */
	struct conntest_node *nodes;
	size_t n_nodes;
	struct conntest_item *items;
};

/* ---- the checks ---- */

enum conntest_probe {
	CONNTEST_PROBE_POD,	  /* a TCP connection, on which the pod sends its name */
	CONNTEST_PROBE_DENIED,	  /* the same, and no connection to CONNTEST_DENIED_PORT */
	CONNTEST_PROBE_FULL_SIZE, /* a UDP packet of the route's MTU, and its echo */
	CONNTEST_PROBE_DNS,	  /* the name of a Service resolves to `ip` */
	CONNTEST_PROBE_TLS,
	CONNTEST_PROBE_TARGET, /* a TCP connection to a name or an address */
};

struct conntest_check {
	const char *key, *id, *title;
	const char *from, *to; /* nodes; `to` may be "" */
	int family;	       /* IPV4 or IPV6; IPV__COUNT = none */
	enum conntest_probe probe;
	const char *client, *name; /* the pod that probes, and what it expects or looks up */
	struct ip ip;
	uint16_t port;

	bool runnable, needs_why;
	enum conntest_result result;
	const char *detail, *destination;   /* what was observed; the second argument of `why` */
	const struct conntest_cause *cause; /* NULL = none */
};

struct conntest {
	const char *nodes[CONNTEST_NODES_MAX];
	size_t n_nodes, n_usable; /* if n_usable is larger, only a sample is tested */
	bool has_policy, has_cluster_policies;
	struct conntest_check *checks; /* those with the same id are adjacent */
	size_t n_checks;
	enum conntest_result result;
};

#endif
