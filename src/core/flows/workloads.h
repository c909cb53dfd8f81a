/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_WORKLOADS_H
#define CORE_FLOWS_WORKLOADS_H
/* Maps pod addresses to workloads. An address stays known for a while after its pod has ended,
 * because the pod's last connections are attributed to a workload only later. `now_s` is
 * monotonic. */

#include "base/arena.h"
#include "base/map.h"
#include "model/flows/flow_entry.h"

#define LIMIT_WORKLOADS		 20000
#define LIMIT_WORKLOAD_ADDRESSES 100000

struct known_workload {
	uint64_t id;
	struct workload *workload; /* reference-counted (base/shared.h) */
	/* The wall-clock time at which the workload last had a pod on this node; 0 = not within the
	 * retention period. */
	uint32_t local_s;
	/* The ledger has entries for the workload. The caller sets this before
	 * workloads_sweep(). */
	bool has_entries;
	bool has_pods;
	bool is_one_off; /* it has run once and is gone (core/flows/one_offs.h) */
	bool keeps_name; /* it must not be merged into an app (core/flows/apps.h) */
};

/* All zero = empty. */
struct workloads {
	struct map by_id; /* struct known_workload */
	struct map by_address;
	size_t text_bytes; /* the size of all struct workload, with their strings */
	size_t most_bytes; /* the memory limit; 0 = only the LIMIT_* constants apply */
	size_t n_one_offs;
	bool is_listed;	  /* a complete list of Pods has been received */
	bool is_full;	  /* a pod did not fit since the last sweep */
	bool lacks_pods;  /* a running pod did not fit since the last list began */
	bool lacked_pods; /* pods that did not fit earlier are missing until this list ends */
};

void workloads_fini(struct workloads *w);

/* Returns the workload of a pod. Its strings are the pod's, or are in `a`. */
struct workload workloads_derive(const struct flow_pod *pod, struct arena *a);
/* Returns the length of the prefix that the workload's name shares with the names of its pods. */
size_t workloads_stem_length(const struct workload *w);
/* Returns whether its kind is one that keeps starting pods, such as Deployment or CronJob. */
bool workloads_is_lasting(const struct workload *w);

/* Adds a workload. If it is already known, marks the labels that differ as varying. Returns NULL if
 * there is no room. */
struct known_workload *workloads_put(struct workloads *w, const struct workload *workload);
void workloads_put_pod(struct workloads *w, const struct flow_pod *pod, uint32_t now_s);
/* Call these before and after a complete list of Pods. A known pod that is not passed to
 * workloads_put_pod() in between counts as ended. */
void workloads_begin_list(struct workloads *w);
void workloads_end_list(struct workloads *w, uint32_t now_s);

/* Returns whether no pod is missing for lack of room. */
bool workloads_are_complete(const struct workloads *w);
/* Returns whether the workloads reach this percentage of their limit. Workloads may take three
 * quarters of the bytes, and addresses the rest. */
bool workloads_are_many(const struct workloads *w, unsigned percent);
/* Returns whether the workloads or their addresses reach this percentage of their limit. */
bool workloads_exceed(const struct workloads *w, unsigned percent);
/* Updates `has_pods`. */
void workloads_mark_pods(struct workloads *w);
/* Sets `keeps_name` of the workloads that have a running pod. Until the first list of Pods has
 * ended, it sets it for all workloads. */
void workloads_keep_running_names(struct workloads *w);

struct workloads_move {
	uint64_t from, to; /* ids */
};

/* Reassigns pod addresses to other workloads. `moves` is a map of struct workloads_move. */
void workloads_move_addresses(struct workloads *w, const struct map *moves);
/* Removes a workload, but not the addresses of its pods. */
void workloads_forget(struct workloads *w, struct known_workload *known);
/* Forgets some workloads to get below `most_bytes`, those with `has_entries` last. */
void workloads_shrink(struct workloads *w);

/* Returns the id of the workload that had this address at that time, or 0 if it is unknown. */
uint64_t workloads_at(const struct workloads *w, const struct ip *ip, uint32_t at_s);
/* Returns the time at which the Pod with this address was created, by the wall clock. The address
 * must be known. */
uint32_t workloads_created_s(const struct workloads *w, const struct ip *ip);
/* Returns whether the last pod with this address had ended by that time, or was ending. */
bool workloads_is_gone(const struct workloads *w, const struct ip *ip, uint32_t at_s);

struct workloads_sweep {
	const struct cidr *subnet; /* this node's pod subnet in each IP family */
	uint32_t now_s, wall_s;
	uint32_t oldest_wall_s; /* the start of the retention period */
};

/* Updates `local_s`, and removes the addresses and workloads that are no longer needed. */
void workloads_sweep(struct workloads *w, const struct workloads_sweep *s);

#endif
