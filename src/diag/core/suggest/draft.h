/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_DRAFT_H
#define DIAG_CORE_SUGGEST_DRAFT_H
/* The state of a suggestion that is being built. */

#include "core/netpol/judge.h"
#include "diag/core/suggest/suggest.h"

struct draft_workload {
	const struct workload *of;
	const char *labels; /* the workload's labels, sorted */
	/* Describes the newest Pod; NULL = the workload has no Pod. */
	const struct templates_entry *newest;
	bool seen; /* a flow record has this workload; kubelet's probes do not count */
	const struct netpol_service **services; /* set by backends_services() */
	/* Set by selectors_choose(): */
	const char *selector;
	/* The first workload that `selector` selects; usually this workload. */
	struct draft_workload *leader;
	/* A "key=value" in `selector` whose value may change; NULL = none. */
	const char *doubtful_label;
	bool has_only_shared;
	bool is_warned_of; /* selectors_warn() has already handled this workload */
	/* Set by draft_pod(): */
	const struct netpol_item *pod;
	struct judge_pod judged;
};

/* The kinds of peers, in the order in which a policy lists its rules. */
enum draft_peer {
	DRAFT_DNS,
	DRAFT_DNS_CACHE,
	DRAFT_ALL_PODS,
	DRAFT_WORKLOAD,
	DRAFT_API_SERVERS,
	DRAFT_NODES,
	DRAFT_ADDRESS,
	DRAFT_INTERNET, /* all addresses except private networks, pods, nodes and API servers */
	DRAFT_ANYWHERE, /* all addresses except pods */
};

/* One peer and one port that a workload's policy allows. */
struct draft_permit {
	/* Whose policy gets the rule; NULL = the default-deny policy. */
	struct draft_workload *subject;
	enum netpol_direction direction;
	enum draft_peer peer;
	struct draft_workload *workload; /* the peer, if `peer` is DRAFT_WORKLOAD */
	struct ip ip;			 /* the peer's address, if `peer` is DRAFT_ADDRESS */
	uint8_t protocol;
	uint16_t port;

	enum draft_evidence {
		DRAFT_IMPLIED,	    /* not recorded, but needed when pods move */
		DRAFT_SAME_SERVICE, /* a record has another endpoint of the target's Service */
		DRAFT_SEEN,
	} evidence;
};

/* Each of these lists collects names, and becomes one warning. */
enum draft_list {
	DRAFT_LOST_RULES,
	DRAFT_OTHER_POLICIES,
	DRAFT_OTHER_NAMESPACES,
	DRAFT_HOST_CLIENTS,
	DRAFT_HIDDEN_HOST_CLIENTS,
	DRAFT_VARYING_PORTS,
	DRAFT_ONE_WAY,
	DRAFT_PUBLIC_TARGETS,
	DRAFT_PUBLIC_CLIENTS,
	DRAFT_RANGES,
	DRAFT_OPEN_PORTS,
	DRAFT_MASQUERADED_PORTS,
	DRAFT_ONLY_OTHER_ENTRIES,
	DRAFT_ONLY_OWN_ENTRY,
	DRAFT_TWINS,
	DRAFT_DOUBTFUL_LABELS,
	DRAFT_SHARED_LABELS,
	DRAFT_GENERAL_LABELS,
	DRAFT_NO_LABELS,
	DRAFT_JOBS_WITHOUT_LABELS,
	DRAFT_NEWLY_ISOLATED,
	DRAFT_LIST__COUNT,
};

struct draft {
	const struct suggest_cluster *cluster;
	struct arena *a;
	struct suggestion *result;
	struct draft_workload *workloads; /* sorted by namespace, name and kind */
	struct draft_permit *permits;
	size_t n_workloads, n_permits, room_permits;
	const struct flow_record *records; /* sorted; set by screen_records() */
	size_t n_records;
	const struct flow_record *last_allowed; /* the last record for which a rule was added */
	struct judge_policies policies;
	/* The names of policies that must not be extended; see drops_allow(). */
	const char *managed;
	/* A source that is a node is known to be that node, and not a masqueraded client. */
	bool knows_clients;
	const char *dns_pods; /* the selector of the DNS pods in DRAFT_DNS_NAMESPACE */
	uint16_t dns_port;
	/* The DNS pods; set only if the cluster has ClusterNetworkPolicies. */
	struct judge_pod *dns_servers;
	size_t n_dns_servers;
	struct suggestion_notes lists[DRAFT_LIST__COUNT];
};

#define DRAFT_DNS_NAMESPACE "kube-system"
#define DRAFT_DNS_PORT	    53

void draft_add_workloads(struct draft *d, const struct flow_history *h);
/* Returns the workload at this end of a flow, or NULL if the end is no workload. */
struct draft_workload *draft_find(const struct draft *d, const struct flow_end *e);
/* Returns whether the workload is in the namespace of the suggestion. `w` may be NULL. */
bool draft_covers(const struct draft *d, const struct draft_workload *w);
/* Returns a current pod of the workload, with its named ports. If the workload has no pod, returns
 * a stand-in pod with the recorded labels. */
const struct netpol_item *draft_pod(struct draft *d, struct draft_workload *w);

/* Adds a note to the topic, unless the topic already has the same note. */
void draft_note(struct draft *d, enum suggestion_topic topic, const char *fmt, ...) _printf_(3, 4);
/* Adds a note with the flow record's source, target, port, count and age. `remark` may be NULL. */
void draft_note_record(struct draft *d, enum suggestion_topic topic, const struct flow_record *r,
		       const char *remark);
void draft_list(struct draft *d, enum draft_list list, const char *fmt, ...) _printf_(3, 4);
/* Adds a warning for each list that is not empty. */
void draft_warn_of_lists(struct draft *d);

#endif
