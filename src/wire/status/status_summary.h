/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_STATUS_SUMMARY_H
#define WIRE_STATUS_STATUS_SUMMARY_H
/* The part of `loden status --json` that commands about the whole cluster need. Agents of all
 * versions write this part. Its strings may contain any bytes. */

#include "model/health/condition.h"

enum status_setting {
	SETTING_BACKEND,
	SETTING_ENCRYPTION,
	SETTING_POLICIES,
	SETTING_SHORTCUT,
	SETTING_FAST_PATH,
	SETTING_IPV6,
	SETTING_CLUSTER_POLICIES,
	SETTING__COUNT,
};

/* A struct condition without its fix. Agents before 0.4.0 send only the text. */
struct status_note {
	const char *id, *severity, *text; /* "" = not known */
	enum fault fault;
	struct ip peer;
	const struct status_note *cause; /* the root cause on this node; may be this note */
};

struct status_summary {
	bool is_ready, is_idle; /* idle: the node has no pods */
	const char *problem;	/* "" = none; NULL = the status lacks that member */
	enum fault problem_id;
	const char *version;		     /* Loden's version; set only in a status report */
	const char *setting[SETTING__COUNT]; /* "" = not known */
	/* An outcome whose `reason` is NULL was not reported by the agent. */
	struct outcome outcomes[OUTCOME__COUNT];
	struct status_note *notes; /* the agent's conditions, the worst first */
	size_t n_notes;
};

/* Parses a status into a summary, allocated from `a`. Returns NULL if `json` is not a JSON
 * object. */
struct status_summary *status_summary_read(const char *json, struct arena *a);
/* Returns a status with only the members that status_summary_read() needs, and this program's
 * "version". Release the result with free(3). */
char *status_summary_reduce(const char *json);

#endif
