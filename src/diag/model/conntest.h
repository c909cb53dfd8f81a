/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_CONNTEST_H
#define DIAG_MODEL_CONNTEST_H
/* The connectivity test, `kubectl loden test`. Each tested node gets the pods client-N, server-N
 * and isolated-N. The client and server pods each have a Service of the same name. */

#include "model/ip.h"

#define CONNTEST_NODES_MAX   6
#define CONNTEST_PORT	     7070 /* the port on which the test pods listen, for TCP and UDP */
#define CONNTEST_DENIED_PORT 7071 /* a port that the isolated pods' NetworkPolicy does not allow */

/* The results, ordered from the best to the worst. */
enum conntest_result {
	CONNTEST_SKIPPED, /* the check does not apply to this cluster */
	CONNTEST_OK,
	CONNTEST_UNKNOWN,
	CONNTEST_BROKEN,
	CONNTEST__COUNT,
};

static const char *const conntest_results[CONNTEST__COUNT] = {"skipped", "ok", "unknown", "broken"};

/* ---- the input that the kubectl plugin has collected; an absent text is "" ---- */

struct conntest_node {
	const char *name;
	bool ready, control_plane, has_agent;
};

/* A verdict of `why`, or a condition of an agent. */
struct conntest_cause {
	const char *id; /* "" = no cause is proven */
	const char *headline, *evidence, *fix;
	/* The ClusterNetworkPolicy that intentionally denies or accepts the connection; NULL =
	 * none. */
	const char *denied_by, *accepted_by;
};

/* What the plugin has collected about one object, agent or check. */
struct conntest_item {
	const char *key; /* "Pod/client-0", "Service/kubernetes", "agent/NODE", or a check's key */
	const char *error;	       /* why the item is missing or unusable */
	unsigned error_step;	       /* for a pod: the startup step at which `error` occurred */
	bool exists;		       /* the pod is running, or the check has a result */
	struct ip ip[IPV__COUNT];      /* the object's addresses; for an agent, the pod networks */
	struct ip node_ip[IPV__COUNT]; /* for a pod: the addresses of its node */
	uint16_t node_port;	       /* for a Service: its NodePort */
	const char *policy_mode;       /* for an agent: its NetworkPolicy mode */
	bool has_cluster_policies;     /* for an agent: it enforces ClusterNetworkPolicies */
	enum conntest_result result;   /* `result` and `destination` are set only for a check */
	const char *destination;
	const char *detail; /* what a check observed, or the phase of a pod; NULL = none */
	const struct conntest_cause *cause; /* NULL = none */
	struct conntest_item *next;
};

struct conntest_input {
	const char *space, *owner_uid, *image;
	const char *secrets[16]; /* the imagePullSecrets of the test pods */
	size_t n_secrets;
	const char *target; /* a name or an address that the user has given */
	uint16_t target_port;
	bool no_policy;
	bool has_other_policy; /* another program has added a NetworkPolicy to the namespace */
	/* The name of another program's policy with ingress rules, or NULL. */
	const char *other_ingress;
	struct conntest_node *nodes;
	size_t n_nodes;
	struct conntest_item *items;
};

/* ---- the checks ---- */

enum conntest_probe {
	CONNTEST_PROBE_POD, /* a TCP connection, on which the pod sends its name */
	/* Like CONNTEST_PROBE_POD, and a connection to CONNTEST_DENIED_PORT must fail. */
	CONNTEST_PROBE_DENIED,
	CONNTEST_PROBE_FULL_SIZE, /* a UDP packet of the route's MTU, and its echo */
	CONNTEST_PROBE_DNS,	  /* the name of a Service resolves to `ip` */
	CONNTEST_PROBE_TLS,
	CONNTEST_PROBE_TARGET, /* a TCP connection to a name or an address */
};

struct conntest_check {
	const char *key, *id, *title;
	const char *from, *to; /* the names of the client's and the server's node; `to` may be "" */
	int family;	       /* IPV4 or IPV6; IPV__COUNT = none */
	enum conntest_probe probe;
	const char *client, *name; /* the client pod, and the name that it expects or looks up */
	struct ip ip;
	uint16_t port;

	bool runnable, needs_why;
	enum conntest_result result;
	/* What the check observed, and the destination to pass to `why`. */
	const char *detail, *destination;
	const struct conntest_cause *cause; /* NULL = none */
};

struct conntest {
	const char *nodes[CONNTEST_NODES_MAX];
	size_t n_nodes, n_usable; /* only a sample of the nodes is tested if n_usable > n_nodes */
	bool has_policy, has_cluster_policies;
	struct conntest_check *checks; /* checks with the same id are adjacent */
	size_t n_checks;
	enum conntest_result result;
};

#endif
