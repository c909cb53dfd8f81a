/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_CAUSE_H
#define VIEW_CAUSE_H
/* What `kubectl loden status` has found out about a symptom (view/symptom.h), as text and JSON. */

#include "base/buffer.h"
#include "view/symptom.h"

/* The verdict of a packet trace (`loden why`). The strings come from an agent. */
struct cause_trace {
	enum {
		CAUSE_UNPROVEN, /* the trace proves nothing, or no trace was run */
		CAUSE_ARRIVES,
		CAUSE_PROVEN,
	} result;

	/* The fault that the trace reports, even if the fault is not proven; FAULT_NONE = no fault,
	 * or a fault that this version does not know. */
	enum fault observed;
	const char *fault; /* the name of the root cause */
	const char *headline, *evidence, *fix;
	/* Where the trace ran, and the packet's source and destination. `from` is NULL if no packet
	 * was sent. */
	const char *node, *from, *to;
};

/* The state of CoreDNS or kube-proxy. Each text may be NULL. */
struct cause_log {
	const char *program; /* the program's name; NULL = no program was examined */
	const char *pod, *node;
	const char *summary; /* the program's state, as a sentence without a full stop */
	const char *error;   /* the last error in the program's log (view/log_error.h) */
	const char *command; /* a command that shows the log or the pod; set if no log was read */
};

struct cause {
	const struct symptom *symptom;
	struct cause_trace trace;
	struct cause_log log;
};

/* Reads the JSON of `loden why`. A failed trace counts as CAUSE_PROVEN only if `has_proof` is
 * set. */
struct cause_trace cause_read_trace(const char *json, bool has_proof, struct arena *a);
/* Checks for a wrong clusterDNS, using the JSON of kubelet's /configz and of the list of DNS
 * Services. The fault is proven if kubelet gives pods the address that the symptom's queries go to,
 * and the DNS Service has a different address. */
struct cause_trace cause_read_cluster_dns(const struct symptom *symptom, const char *configz,
					  const char *services, struct arena *a);

/* These two functions insert the cause at the start of a status. They do nothing if no cause was
 * found. */
void cause_insert_text(const struct cause *c, struct buffer *status);
void cause_insert_json(const struct cause *c, struct buffer *status);

#endif
