/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_LABELS_H
#define DIAG_CORE_SUGGEST_LABELS_H
/* Ranks the labels of a workload by how likely it is that its future pods have the same labels. */

#include "diag/core/suggest/draft.h"

#define LABELS_JOB_KEY "job-name" /* the label key that every pod of a Job has */

enum labels_class {
	LABELS_OWN,
	LABELS_STATE,	/* the label's value can change while a pod runs, as in a failover */
	LABELS_SHARED,	/* unrelated applications have the same label */
	LABELS_VERSION, /* the key "version", with a value that survives a rollout */
	LABELS_OF_RUN,	/* the label's value names one run, revision or pod */
	LABELS_UNSTABLE,
};

struct labels_entry {
	const char *key, *value;
	enum labels_class class;
	size_t rank; /* the label's rank within its class; the lowest is the best */
};

/* Returns the labels that a selector can use, the best first. Labels of the class LABELS_OF_RUN are
 * left out if the workload has a label of the class LABELS_OWN or LABELS_STATE. The list ends with
 * an entry without a key. */
const struct labels_entry *labels_ranked(const struct draft_workload *w, struct arena *a);

/* Returns whether the `n` bytes of `key` are a label key that names an application, such as
 * "app". */
bool labels_is_naming_key(const char *key, size_t n);
/* Returns whether the `n` bytes of `key` name an application or a role, such as "app" or "role". */
bool labels_is_role_key(const char *key, size_t n);
/* Returns the labels in sorted order. Labels whose value is a node name are marked as varying. */
const char *labels_without_nodes(const char *labels, const struct suggest_cluster *c,
				 struct arena *a);

/* Returns the label that distinguishes the workload from a later installation of its chart or
 * operator. Returns NULL if the selector needs no such label, or if there is none. */
const struct labels_entry *labels_of_installation(const struct draft_workload *w, struct arena *a);
/* Returns the labels of the workload's selector as "key=value,key=value", if they name neither the
 * workload nor its application. Otherwise returns NULL. */
const char *labels_if_general(const struct draft_workload *w, struct arena *a);

bool labels_are_of_job(const struct draft_workload *w);
/* Returns whether the selector could select a pod of this workload. A label that varies may have
 * any value, or be absent. */
bool labels_may_match(const char *selector, const struct draft_workload *w);
/* Returns whether the selector selects every pod of this workload. */
bool labels_must_match(const char *selector, const struct draft_workload *w);
bool labels_vary(const struct draft_workload *w, const char *key, struct arena *a);

#endif
