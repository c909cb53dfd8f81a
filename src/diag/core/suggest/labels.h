/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_LABELS_H
#define DIAG_CORE_SUGGEST_LABELS_H
/* Ranks the labels of a workload by how likely its future pods have them, too. */

#include "diag/core/suggest/draft.h"

#define LABELS_JOB_KEY "job-name" /* all pods of Jobs have it */

enum labels_class {
	LABELS_OWN,
	LABELS_STATE,	/* its value can change while a pod runs, as in a failover */
	LABELS_SHARED,	/* unrelated applications have it, too */
	LABELS_VERSION, /* the key "version", with a value that survives a rollout */
	LABELS_OF_RUN,	/* its value names one run, revision or pod */
	LABELS_UNSTABLE,
};

struct labels_entry {
	const char *key, *value;
	enum labels_class class;
	size_t rank; /* within its class; the lowest is the best */
};

/* Returns the usable labels, the best first. Labels of the class LABELS_OF_RUN are left out if the
 * workload has one of LABELS_OWN or LABELS_STATE. The list ends with an entry without a key. */
const struct labels_entry *labels_ranked(const struct draft_workload *w, struct arena *a);

/* Returns whether the `n` bytes of `key` are a key such as "app". */
bool labels_is_naming_key(const char *key, size_t n);
/* Returns whether it is such a key, or a key such as "role". */
bool labels_is_role_key(const char *key, size_t n);
/* Sorts the labels, and marks those that name a node as varying. */
const char *labels_without_nodes(const char *labels, const struct suggest_cluster *c,
				 struct arena *a);

/* Returns the label that distinguishes the workload from a later installation of its chart or
 * operator. Returns NULL if the selector needs no such label, or if there is none. */
const struct labels_entry *labels_of_installation(const struct draft_workload *w, struct arena *a);
/* Returns the selector's labels as "key=value,key=value" if they name neither the workload nor its
 * application, or else NULL. */
const char *labels_if_general(const struct draft_workload *w, struct arena *a);

bool labels_are_of_job(const struct draft_workload *w);
/* Returns whether the selector could select a pod of this workload. A label that varies may have
 * any value, or be absent. */
bool labels_may_match(const char *selector, const struct draft_workload *w);
/* Returns whether the selector selects every pod of this workload. */
bool labels_must_match(const char *selector, const struct draft_workload *w);
bool labels_vary(const struct draft_workload *w, const char *key, struct arena *a);

#endif
