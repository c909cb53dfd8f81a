/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_STATUS_H
#define MODEL_HEALTH_STATUS_H
/* What the agent knows about itself, for `loden status`, /readyz and /metrics. */

#include "model/fast/fast.h"
#include "model/health/condition.h"
#include "model/lease.h"
#include "model/netconf.h"
#include "model/netpol/netpol_status.h"
#include "model/plan.h"
#include "model/reach.h"
#include "model/uplink.h"

/* The process that changed something, if the kernel reports it. */
struct culprit {
	uint32_t pid;  /* 0 = not known */
	char comm[16]; /* its name; escape it before you print it */
	char unit[64]; /* last part of its cgroup path; escape it, too */
};

#define STATUS_REPAIRS_MAX 16

/* One repair: what was different, and who had changed it. */
struct repair {
	uint64_t at_ms; /* monotonic */
	uint32_t n_ops; /* of this repair */
	char what[160]; /* the first op, as one line */
	struct culprit who;
};

/* Repairs of one kind of object, after changes by one process. Metrics and JSON call
 * them "heals". */
struct status_heals {
	size_t label;	/* in object_labels */
	char actor[16]; /* its name, to be escaped; "" = not known, or no room for more names */
	uint64_t n;
};

#define STATUS_HEALS_MAX (OBJECT_LABELS + 20)

/* Requests to the API server, by the answer's code. If there are too many codes, the last entry
 * counts all others. */
#define STATUS_CODES_MAX 16

struct status_requests {
	size_t n;

	struct {
		unsigned code; /* of HTTP; 0 = no answer came */
		uint64_t n;
	} of[STATUS_CODES_MAX];
};

/* Why a watch of the source was started again. */
enum status_restart {
	STATUS_RESTART_ENDED,  /* the server closed it, which is normal after some time */
	STATUS_RESTART_BUSY,   /* the server is overloaded */
	STATUS_RESTART_LOST,   /* the connection was lost, or we changed to another server */
	STATUS_RESTART_GONE,   /* the server no longer has the changes since our version */
	STATUS_RESTART_BACK,   /* its data is older than ours: a backup, or another cluster */
	STATUS_RESTART_RELIST, /* a complete list was needed */
	STATUS_RESTART__COUNT,
};

extern const char *const status_restart_names[STATUS_RESTART__COUNT];

enum ready {
	READY_NO,  /* see `problem` */
	READY_YES, /* the last dump showed no difference */
};

/* One family can work while the other does not. */
struct status_family {
	bool enabled, works;
	char problem[240]; /* "" = none */
};

/* Whether the leak guard keeps pod traffic between nodes from travelling unencrypted
 * (core/want/leak_guard.h). */
enum status_leak_guard {
	STATUS_LEAK_GUARD_NONE,	  /* the backend does not encrypt */
	STATUS_LEAK_GUARD_LATER,  /* the previous backend is still there */
	STATUS_LEAK_GUARD_UNSEEN, /* the last dump did not show the whole leak guard */
	STATUS_LEAK_GUARD_ROUTE,  /* the kernel has no nf_tables */
	STATUS_LEAK_GUARD_WHOLE,
	STATUS_LEAK_GUARD__COUNT,
};

/* A change of backend or VNI (core/change/change.h). */
struct status_change {
	char from[32], to[32]; /* "vxlan", "VNI 7"; "" = there is none */
	uint64_t begin_ms;
	size_t n_by_new, n_by_old, n_awaited; /* peers */
	size_t n_old_mtu;		      /* pods; they outlast the change */
};

/* The agent's status. It owns memory: release it with status_fini(). */
struct status {
	struct conditions conditions; /* the worst first */
	/* Derived from the conditions by status_conclude(): */
	enum ready ready;
	char problem[CONDITION_TEXT_SIZE]; /* the worst fault, cause first; "" = there is none */
	enum fault problem_id, cause;	   /* that fault, and its root cause */
	struct outcome outcomes[OUTCOME__COUNT];

	bool have_config;
	struct netconf config;
	struct uplink uplink;
	bool have_lease;
	struct lease own;
	int64_t lease_expires_s; /* from now; -1 = never */
	bool source_up;		 /* the lease source answers */
	uint64_t source_seen_ms; /* when it last answered; 0 = never */
	char source[128];	 /* "etcd http://…", without secrets */
	char saved_at[32];	 /* if the peers are from the saved state: its time; else "" */
	bool has_pods;		 /* some pods use the pod network, or wait for it */
	size_t n_peers, n_verified;
	size_t n_refused;     /* peers that are left out; conditions say why */
	size_t n_lossy;	      /* measured peers to which packets get lost */
	size_t n_lossy_down;  /* the same for nodes that are down; no other count includes them */
	size_t n_answering;   /* measured peers that answer some probes */
	size_t n_unanswering; /* measured peers that did not answer their last probe */
	bool all_answer;      /* all measured peers have answered their last probes */
	bool only_ipv6;	      /* packets arrive in IPv6, and get lost in IPv4 */
	enum reach_forward_probe forward_probe[IPV__COUNT]; /* of probes on a pod's path */
	struct wg_key public_key;			    /* unset = the backend has none */
	size_t n_greeted, n_unanswered;			    /* see struct wg_health_count */
	uint64_t generation, verified_generation;
	uint64_t verified_at_ms; /* 0 = never */
	uint64_t now_ms, started_ms;
	char last_exit[40]; /* how the previous run ended; "" = there was none */
	uint64_t n_repairs, n_sweeps, n_audits;
	uint64_t n_uplinks; /* changes to another interface or address */
	size_t n_heals;	    /* entries in heals[] */
	struct status_heals heals[STATUS_HEALS_MAX];
	size_t n_contested[OBJECT_LABELS]; /* core/reconcile/contest.h */
	size_t n_recent;		   /* entries in recent[], newest first */
	struct repair recent[STATUS_REPAIRS_MAX];
	uint32_t pod_mtu_bytes[IPV__COUNT];	      /* 0 = no such family */
	struct mac mac[IPV__COUNT];		      /* of our overlay interfaces */
	struct status_family families[FAMILY__COUNT]; /* FAMILY_V4 and FAMILY_V6 */
	enum status_leak_guard leak_guard;
	uint64_t sealed_ms;   /* since when encryption is enforced; 0 = before this agent started */
	uint64_t n_held_back; /* packets that the leak guard has dropped */
	struct status_change change;
	struct netpol_status netpol;
	struct fast_status fast;
	struct status_requests requests;
	uint64_t n_restarts[STATUS_RESTART__COUNT]; /* of watches */
	uint64_t n_unheard; /* how often the kernel dropped notifications (ENOBUFS) */
	uint64_t rss_bytes; /* memory of the agent; 0 = not known */
};

/* Sorts the conditions, and sets `ready`, `problem`, `problem_id` and `cause` from the worst one.
 * Marks the outcomes that they prove to be failing. */
void status_conclude(struct status *s);
/* Returns the worst fault; NULL = there is none. */
const struct condition *status_problem(const struct status *s);
/* Returns the root cause of that fault, which may be the fault itself; NULL = there is none. */
const struct condition *status_cause(const struct status *s);
void status_fini(struct status *s);

#endif
