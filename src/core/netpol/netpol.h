/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_NETPOL_H
#define CORE_NETPOL_NETPOL_H
/* The interface of core/netpol to the planner: it records changes, decides what to watch, and
 * reports whether policies are in force. Read core/netpol/overview.h first.
 *
 * The tables change only when all needed lists and the pod interfaces are known. The saved state
 * counts as complete, but the kernel's state may be newer. So the saved state is used only if the
 * tables are gone or the API server is unreachable. It lets new pods start only if the API server
 * is unreachable. */

#include "core/netpol/early.h"
#include "core/netpol/ports.h"
#include "core/netpol/quota.h"
#include "core/netpol/refusals.h"
#include "core/netpol/reused.h"
#include "core/netpol/support.h"
#include "core/netpol/sync.h"
#include "model/health/condition.h"
#include "model/netpol/netpol_news.h"
#include "model/netpol/netpol_watches.h"
#include "model/plan.h"

/* How long other work waits after a pod has started, because its CNI plugin is still busy. */
#define NETPOL_START_MS 10

/* The kinds of kernel objects that this module maintains or reads. */
#define NETPOL_KINDS                                                                      \
	(OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_LIVENESS_ROUTE) | OBJECT_BIT(OBJECT_LINK) | \
	 OBJECT_BIT(OBJECT_PORT))

/* The state of NetworkPolicies on this node. A zeroed struct has the mode off. */
struct netpol {
	enum netpol_mode mode;
	/* The mode of ClusterNetworkPolicies. NETPOL_ON puts them into the kernel's rules, but they
	 * drop packets only if `mode` is NETPOL_ON, too. */
	enum netpol_mode cluster_mode;
	uint64_t limit_bytes; /* the agent's memory limit; 0 = no limit */
	bool stopped;	      /* audit mode has run out of memory, and behaves like NETPOL_OFF */
	bool audit_stopped;   /* netpol_stop_audit() has ended the audit of tiers */
	char routers[NETPOL_ROUTERS_SIZE];
	bool has_mode; /* a valid mode was read, or had been saved */
	char mode_problem[200], mode_save_problem[200], refusal[400];
	enum netpol_kind refusal_kind; /* the kind whose list failed with the message `refusal` */
	char cluster_refusal[400];     /* why the known ClusterNetworkPolicies are not updated */
	char webhook[NETPOL_NAMESPACE_SIZE]; /* the namespace of their conversion webhook, or "" */
	struct refusals refused_pods;
	struct support support;
	struct store store;
	struct store left;	  /* deleted Pods that still have an interface */
	unsigned listed, refused; /* the kinds whose list has ended, and whose list was refused */
	unsigned forbidden;	  /* kinds that were refused for lack of permission */
	unsigned interrupted;	  /* kinds whose watch is interrupted */
	unsigned saved;		  /* kinds whose items come from the saved state */
	bool has_saved_tiers;	  /* the saved state has provided the ClusterNetworkPolicies */
	bool use_saved;
	bool source_was_away; /* the API server has failed, so the saved state admits new pods */
	bool has_news;	      /* the API server has replaced or changed the saved state */
	struct scope scope;
	uint64_t period_ms; /* when to call scope_end_period() next */
	bool pod_waits;	    /* a new pod is waiting for a list */
	struct quota quota;
	uint64_t retry_ms, retry_wait_ms; /* retries of evicted and suspended objects */
	uint64_t n_relists[NETPOL_KIND__COUNT];
	struct netpol_ports ports, next_ports;
	bool ports_known;
	/* The highest interface index in the first dump of this mode. No CNI plugin will report the
	 * interfaces up to this index. UINT32_MAX = that dump is yet to come. */
	uint32_t last_old_port;
	bool tables_seen, next_tables_seen; /* a policy table is in the last/running dump */
	struct mac bridge_mac;
	struct early early;
	struct reused reused;

	struct engine *engine; /* NULL = the mode is off, or `conf` is not known yet */
	struct sync sync;
	bool dirty;    /* local pods or policies have changed since the last update began */
	bool reselect; /* the next update must select each pod's policies again */
	/* The arrival of the oldest waiting change, and of the oldest being applied; 0 = none. */
	uint64_t changed_ms, updating_ms;
	uint64_t n_relevant; /* the last value read from engine.n_relevant */

	struct tables_conf conf;
	bool rules_stale; /* the kernel's rules do not match `conf`; elements are updated first */
	bool publishes;	  /* new rules or liveness routes go to the planner at `due_ms` */
	uint64_t due_ms;
	bool build;	 /* the next netpol_want() builds the rules */
	bool built;	 /* the rules were built; until then the kernel's tables are left alone */
	bool has_tables; /* the desired state has the tables */
	struct map liveness_routes;
	struct arena rules_arena;
	struct netstate rules; /* the wanted tables, sets and chains, built from `conf` */
	size_t n_isolated;
	struct conditions limits; /* reports objects that exceed a limit or are not understood */

	unsigned unverified; /* kinds of objects that no dump has yet shown to be correct */
	bool changed;	     /* the kernel's tables have changed since they were last verified */
	uint64_t version;    /* counts changes of the state to save */
	uint64_t relevant_version; /* counts only the changes that matter after a reboot */
	uint64_t n_rechecks;	   /* counts the requests to judge established connections again */
	uint64_t n_dropped[NETPOL_DROP__COUNT], counters[NETPOL_DROP__COUNT][FW__COUNT];
	uint64_t n_withheld[NETPOL_DROP__COUNT]; /* audited packets that must not count yet */
	uint64_t n_audited; /* connections that ClusterNetworkPolicies would have denied */
};

void netpol_fini(struct netpol *np);

/* ---- events ---- */

/* Handles one event about policies. Returns the kinds of kernel objects to dump now. */
unsigned netpol_learn(struct netpol *np, const struct netpol_news *news);
/* Returns whether the event is a Pod of the first list, which has no effect until the list ends. */
bool netpol_is_listing(const struct netpol *np, const struct netpol_news *news);
/* Both let the tables be built from the saved state. The second also lets that state admit pods. */
void netpol_use_saved(struct netpol *np);
void netpol_source_is_away(struct netpol *np);
/* Returns whether the policies, Namespaces, local pods and their interfaces are known. */
bool netpol_is_known(const struct netpol *np);
/* Returns whether the node needs no tables: the mode is off, or an audit has stopped. */
bool netpol_is_off(const struct netpol *np);
/* Returns whether a policy of any kind exists that is enforced or audited. */
bool netpol_has_policies(const struct netpol *np);
/* Returns the kinds of items to watch, as NETPOL_BIT()s. */
unsigned netpol_needs(const struct netpol *np);
/* Returns the kinds of items that are needed, but not completely listed yet. */
unsigned netpol_missing(const struct netpol *np);
/* Returns the kinds of items in which the agent may have missed a change that isolates a pod. */
unsigned netpol_stale(const struct netpol *np);
/* Fills in what to watch. The pointers in `ret` are valid until the planner's next step. */
void netpol_watches(const struct netpol *np, struct netpol_watches *ret);
/* Returns whether no valid mode was ever known. The policy tables then stay, and no pod starts. */
bool netpol_lacks_mode(const struct netpol *np);
/* Returns whether ClusterNetworkPolicies drop packets. */
bool netpol_enforces_tiers(const struct netpol *np);
/* Returns whether ClusterNetworkPolicies exist that are only audited, and so not in the kernel. */
bool netpol_audits_tiers(const struct netpol *np);
/* Returns whether the store has items that only the audit of ClusterNetworkPolicies needs. */
bool netpol_audit_has_items(const struct netpol *np);
/* Stops auditing ClusterNetworkPolicies until a mode changes, and frees the items that only the
 * audit needs. Call it before any eviction or suspension, because an audit must not cause drops. */
void netpol_stop_audit(struct netpol *np);
/* Returns the needed kinds of items that do not fit into memory. No table is updated meanwhile. */
unsigned netpol_overflowed(const struct netpol *np);
/* Requests an update, because the local pods or their policies have changed. */
void netpol_changed(struct netpol *np);

/* ---- budget.c ---- */

/* Returns the joint memory budget of the store, the engine, the set elements and flow history. */
size_t netpol_budget_bytes(const struct netpol *np);
/* Returns how many bytes of netpol_budget_bytes() the store, the engine and the elements need. */
size_t netpol_used_bytes(const struct netpol *np);
/* These return the memory budgets of the store, the engine with its sets, and flow history. */
struct quota_budget netpol_store_budget(const struct netpol *np);
size_t netpol_engine_budget_bytes(const struct netpol *np);
size_t netpol_spare_bytes(const struct netpol *np);
/* Returns whether the agent needs its whole memory limit even without policies. */
bool netpol_has_no_room(const struct netpol *np);

/* ---- dumps.c ---- */

/* Returns whether the object is a liveness route, or belongs to a policy table. */
bool netpol_has(const struct object *o);
/* Returns whether this op must be applied before policies are in force. It returns false for
 * optional chains such as logging, for the bridge table, and for adding a liveness route. */
bool netpol_depends_on(const struct op *op);
void netpol_dump_begin(struct netpol *np, unsigned kinds);
/* Processes one object of a dump. */
void netpol_see(struct netpol *np, const struct object *have);
/* Ends a dump. `differ` has the kinds in which an object that policies need is not as wanted. */
void netpol_dump_end(struct netpol *np, unsigned kinds, unsigned differ, uint64_t now_ms);

/* ---- ports.c ---- */

bool netpol_has_port(const struct netpol *np, uint64_t id);
bool netpol_has_ptp(const struct netpol *np);
/* Returns whether a pod interface has an address of this family. */
bool netpol_has_family(const struct netpol *np, bool v6);
/* Adds a pod interface. Returns false, so that a dump follows, if a known interface conflicts. */
bool netpol_add_port(struct netpol *np, const struct port *port);
/* Iterates like store_next() over the local Pods that run, and have had none of these ports. */
const struct netpol_item *netpol_next_unlinked(const struct netpol *np,
					       const struct netpol_ports *ports, size_t *at);
/* Replaces `ports` by `next_ports`, at the end of a dump. */
void netpol_update_ports(struct netpol *np, uint64_t now_ms);

/* ---- the desired state ---- */

/* Returns the time at which netpol_take() has a change, or UINT64_MAX if none is pending. */
uint64_t netpol_due_ms(const struct netpol *np);
/* Returns the kinds of kernel objects whose desired state has changed, and creates the engine if
 * necessary. The fields `audit`, `judges`, `bridge_mac` and `ptp` of `conf` are ignored. */
unsigned netpol_take(struct netpol *np, const struct tables_conf *conf, uint64_t now_ms);
/* Adds the policy tables, sets, chains and liveness routes to `ret`, valid until the next call. */
void netpol_want(struct netpol *np, struct arena *a, struct netstate *ret);
/* Updates the status and the liveness routes after the engine has committed a new snapshot. */
void netpol_committed(struct netpol *np, uint64_t now_ms);
/* Returns whether tables and elements that are not wanted may be deleted. */
bool netpol_may_sweep(const struct netpol *np);

/* ---- questions.c ---- */

/* For messages, such as "Namespaces". */
extern const char *const netpol_kind_names[NETPOL_KIND__COUNT];

/* Returns the local pods whose rules the kernel has, or NULL if they are not known. The result is
 * valid until the planner's next step, or the next job of core/netpol/sync.h. */
const struct local_pods *netpol_own(const struct netpol *np);
/* Returns whether every known change has been applied to the kernel. */
bool netpol_is_settled(const struct netpol *np);
uint64_t netpol_lag_ms(const struct netpol *np, uint64_t now_ms);

struct netpol_pod_name {
	const char *namespace, *name;
	const char *uid; /* "" = the container runtime has not passed the pod's UID */
};

/* Returns the policy mode for the CNI plugin in subnet.env. */
enum netpol_mode netpol_for_plugin(const struct netpol *np);
/* Returns the id of a local pod, or 0 if it is not known. */
uint64_t netpol_find_pod(const struct netpol *np, const struct netpol_pod_name *name);
/* Returns whether the pod starts without rules, because the agent may be waiting for that pod: a
 * static pod that no policy can select, or the conversion webhook of ClusterNetworkPolicies. */
bool netpol_exempts(const struct netpol *np, const struct netpol_pod_name *name);
/* Returns whether the pod has never had an address, and must wait until netpol_stale() is 0. Do not
 * report NETPOL_NEWS_ATTACHED for such a pod. `id` may be 0. */
bool netpol_holds_back(const struct netpol *np, uint64_t id);
/* Returns whether the pod may start. If not, it writes the reason to `why`. `id` may be 0. */
bool netpol_admits(struct netpol *np, uint64_t id, struct text *why);
/* Returns whether old connections of an admitted pod's addresses must be deleted first. */
bool netpol_must_forget(const struct netpol *np, const struct netpol_item *pod, uint64_t now_ms);
/* Returns the new text of the Node annotation (core/netpol/early.h), or NULL if it is unchanged. */
const char *netpol_announce(struct netpol *np);

/* Returns a number that changes with the state to be saved, or 0 while that state is incomplete. */
uint64_t netpol_version(const struct netpol *np);
/* Iterates like store_next() over the items to save. Remote pods without a class are skipped. */
const struct netpol_item *netpol_next_to_save(const struct netpol *np, size_t *at);
/* Iterates over the running local pods, for a file that counts against the agent's memory limit. So
 * it skips pods with large labels, whose changes increase `relevant_version` instead. */
const struct netpol_item *netpol_next_running(const struct netpol *np, size_t *at);

void netpol_status(const struct netpol *np, uint64_t now_ms, struct netpol_status *ret);

/* These are in conditions.c. netpol_check_limits() fills in np->limits after each commit. */
void netpol_check_limits(struct netpol *np);
void netpol_lag_condition(const struct netpol *np, uint64_t now_ms, struct conditions *ret);
void netpol_conditions(const struct netpol *np, struct conditions *ret);

#endif
