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

/* The process that has changed a kernel object, if the kernel reports the process. */
struct culprit {
	uint32_t pid;  /* 0 = not known */
	char comm[16]; /* the process name; must be escaped for printing */
	/* The last part of the process's cgroup path; must be escaped for printing. */
	char unit[64];
};

#define STATUS_REPAIRS_MAX 16

/* One repair: what was different, and who had changed it. */
struct repair {
	uint64_t at_ms; /* on the monotonic clock */
	uint32_t n_ops; /* the number of kernel operations in this repair */
	char what[160]; /* the repair's first operation, as one line */
	struct culprit who;
};

/* Repairs of one kind of object, after changes by one process. Metrics and JSON call
 * them "heals". */
struct status_heals {
	size_t label; /* the kind of object, as an index into object_labels */
	/* The process name, not escaped yet. "" = unknown, or there was no room for more names. */
	char actor[16];
	uint64_t n;
};

#define STATUS_HEALS_MAX (OBJECT_LABELS + 20)

/* Requests to the API server, by the answer's code. If there are too many codes, the last entry
 * counts all others. */
#define STATUS_CODES_MAX 16

struct status_requests {
	size_t n;

	struct {
		unsigned code; /* the HTTP status code; 0 = there was no response */
		uint64_t n;
	} of[STATUS_CODES_MAX];
};

/* Why a watch on the API server or on etcd was restarted. */
enum status_restart {
	STATUS_RESTART_ENDED, /* the server closed the watch, which is normal after some time */
	STATUS_RESTART_BUSY,  /* the server is overloaded */
	STATUS_RESTART_LOST,  /* the connection was lost, or we changed to another server */
	STATUS_RESTART_GONE,  /* the server no longer has the changes since our version */
	/* The server's data is older than the agent's, as after a restore or in another cluster. */
	STATUS_RESTART_BACK,
	STATUS_RESTART_RELIST, /* a complete list was needed */
	STATUS_RESTART__COUNT,
};

extern const char *const status_restart_names[STATUS_RESTART__COUNT];

enum ready {
	READY_NO,  /* status.problem has the reason */
	READY_YES, /* no fault makes the node unready */
};

/* The status of one IP family. IPv4 can work while IPv6 fails, and the reverse. */
struct status_family {
	bool enabled, works;
	char problem[240]; /* "" = none */
};

/* Whether the leak guard keeps pod traffic between nodes from travelling unencrypted
 * (core/want/leak_guard.h). */
enum status_leak_guard {
	STATUS_LEAK_GUARD_NONE,	  /* the backend does not encrypt */
	STATUS_LEAK_GUARD_LATER,  /* the guard waits until the previous backend is removed */
	STATUS_LEAK_GUARD_UNSEEN, /* the last dump did not show the whole leak guard */
	STATUS_LEAK_GUARD_ROUTE,  /* only a route guards, because the kernel has no nf_tables */
	STATUS_LEAK_GUARD_WHOLE,
	STATUS_LEAK_GUARD__COUNT,
};

/* A change of backend or VNI (core/change/change.h). */
struct status_change {
	char from[32], to[32]; /* such as "vxlan" or "VNI 7"; "" = no change is running */
	uint64_t begin_ms;
	/* Numbers of peers: reached by the new transport, reached by the old one, and still
	 * awaited. */
	size_t n_by_new, n_by_old, n_awaited;
	/* The number of pods with the old MTU. They keep it after the change has ended. */
	size_t n_old_mtu;
};

/* The agent's status. It owns memory: release it with status_fini(). */
struct status {
	struct conditions conditions; /* the worst first */
	/* Derived from the conditions by status_conclude(): */
	enum ready ready;
	char problem[CONDITION_TEXT_SIZE]; /* the worst fault, cause first; "" = there is none */
	enum fault problem_id, cause;	   /* the worst fault, and its root cause */
	struct outcome outcomes[OUTCOME__COUNT];

	bool have_config;
	struct netconf config;
	struct uplink uplink;
	bool have_lease;
	struct lease own;
	int64_t lease_expires_s; /* seconds until the lease expires; -1 = never */
	bool source_up;		 /* the lease source answers */
	uint64_t source_seen_ms; /* when the lease source last answered; 0 = never */
	char source[128];	 /* "etcd http://…", without secrets */
	char saved_at[32];	 /* when the state was saved, if the peers come from it; else "" */
	bool has_pods;		 /* some pods use the pod network, or wait for it */
	size_t n_peers, n_verified;
	size_t n_refused; /* peers that get no routes; `conditions` has the reasons */
	size_t n_lossy;	  /* measured peers to which packets get lost */
	/* Measured peers with packet loss whose nodes are down. The other counts of measured peers
	 * omit these peers. */
	size_t n_lossy_down;
	size_t n_answering;   /* measured peers that answer some probes */
	size_t n_unanswering; /* measured peers that did not answer their last probe */
	bool all_answer;      /* all measured peers have answered their last probes */
	bool only_ipv6;	      /* IPv6 packets arrive, but IPv4 packets get lost */
	/* The results of the probes that take the same path as a pod's packets. */
	enum reach_forward_probe forward_probe[IPV__COUNT];
	struct wg_key public_key;	/* this node's WireGuard key; unset with other backends */
	size_t n_greeted, n_unanswered; /* see struct wg_health_count */
	uint64_t generation, verified_generation;
	uint64_t verified_at_ms; /* 0 = never */
	uint64_t now_ms, started_ms;
	char last_exit[40]; /* how the previous run ended; "" = there was none */
	uint64_t n_repairs, n_sweeps, n_audits;
	uint64_t n_uplinks; /* how often the uplink changed its interface or address */
	size_t n_heals;	    /* entries in heals[] */
	struct status_heals heals[STATUS_HEALS_MAX];
	/* Objects that another program keeps changing, by kind. */
	size_t n_contested[OBJECT_LABELS];
	size_t n_recent; /* entries in recent[], newest first */
	struct repair recent[STATUS_REPAIRS_MAX];
	uint32_t pod_mtu_bytes[IPV__COUNT]; /* 0 = that IP family is off */
	struct mac mac[IPV__COUNT]; /* the MAC addresses of this node's overlay interfaces */
	struct status_family families[FAMILY__COUNT]; /* FAMILY_V4 and FAMILY_V6 */
	enum status_leak_guard leak_guard;
	uint64_t sealed_ms;   /* since when encryption is enforced; 0 = before this agent started */
	uint64_t n_held_back; /* packets that the leak guard has dropped */
	struct status_change change;
	struct netpol_status netpol;
	struct fast_status fast;
	struct status_requests requests;
	uint64_t n_restarts[STATUS_RESTART__COUNT]; /* watch restarts, by reason */
	uint64_t n_unheard; /* how often the kernel dropped notifications (ENOBUFS) */
	uint64_t rss_bytes; /* memory of the agent; 0 = not known */
};

/* Sorts the conditions, and sets `ready`, `problem`, `problem_id` and `cause` from the worst
 * condition. Also marks the outcomes that the conditions prove to be failing. */
void status_conclude(struct status *s);
/* Returns the worst fault; NULL = there is none. */
const struct condition *status_problem(const struct status *s);
/* Returns the root cause of the worst fault, which may be that fault itself; NULL = no fault. */
const struct condition *status_cause(const struct status *s);
void status_fini(struct status *s);

#endif
