/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_LEDGER_H
#define CORE_FLOWS_LEDGER_H
/* The flow history of this node: entries, gaps and workloads, within fixed limits.
 *
 * Each source has a quota of entries. Beyond the quota, the source's further ports and addresses
 * share an entry. A full ledger forgets one-off workloads first. Only an answered connection can
 * evict other entries. Times are those of the wall clock. */

#include "core/flows/workloads.h"

#define LIMIT_FLOW_ENTRIES    20000
#define LIMIT_FLOW_GAPS	      64
#define FLOW_QUOTA_SOURCE     1000 /* entries with the same source */
#define FLOW_QUOTA_UNANSWERED 100  /* unanswered entries with the same source */
/* The most entries between one workload and ends that are known only by their address. */
#define FLOW_QUOTA_ADDRESSES  200
/* The memory for one entry, including its share of the index and of the quota counters. */
#define LEDGER_ENTRY_BYTES    110
/* The average number of bytes that saving may write per day. Many nodes have SD cards, which wear
 * out. */
#define LEDGER_DAILY_BYTES    20000000

/* All zero = empty. */
struct ledger {
	struct workloads workloads;
	struct map entries; /* struct flow_entry */
	struct map quotas;
	size_t most_entries; /* 0 = LIMIT_FLOW_ENTRIES */
	struct flow_gap gaps[LIMIT_FLOW_GAPS];
	size_t n_gaps;
	uint32_t from_s, to_s; /* the period that the ledger covers */
	/* The value of `to_s` when the wall clock jumped back (core/flows/timeline.h). It is 0
	 * unless such a jump is being ignored. */
	uint32_t doubted_s;
};

void ledger_fini(struct ledger *l);

/* Sets the memory limits for workloads and for entries. Returns whether it had to evict any. */
bool ledger_limit(struct ledger *l, size_t workload_bytes, size_t entry_bytes);

void ledger_put_pod(struct ledger *l, const struct flow_pod *pod, uint32_t now_s);
void ledger_add(struct ledger *l, const struct flow_entry *e);
/* Sets the last-seen time of an open connection's entry to now. Returns false if there is no such
 * entry. */
bool ledger_refresh(struct ledger *l, const struct flow_key *key, uint32_t now_s);
/* Gives the entry with the key `from` another key, unless it began before `since_s`. */
void ledger_move(struct ledger *l, const struct flow_key *from, const struct flow_key *to,
		 uint32_t since_s);
/* Adds a gap. If the list is full, two gaps are merged. The merged gap keeps the time between them
 * in `recorded_s`. */
void ledger_add_gap(struct ledger *l, enum flow_gap_reason reason, uint32_t from_s, uint32_t to_s);
void ledger_remove_gap(struct ledger *l, struct flow_gap *gap);
/* Forgets what is older than the retention, and merges apps (core/flows/apps.h). */
void ledger_sweep(struct ledger *l, const struct workloads_sweep *s);

/* Returns the interval at which the ledger can be saved without exceeding LEDGER_DAILY_BYTES. */
uint64_t ledger_save_interval_ms(const struct ledger *l);
/* Calls `fn` for each line of the history. Call ledger_sweep() first. */
void ledger_export(const struct ledger *l, flow_line_fn *fn, void *arg);
void ledger_import(struct ledger *l, const struct flow_line *line);

#endif
