/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_SERVICE_FINDER_H
#define AGENT_OUTCOME_SERVICE_FINDER_H
/* Looks up the Service of one check (core/outcome/service_check.h), whenever the check needs a
 * lookup. */

#include "agent/source.h"
#include "core/outcome/node_pods.h"
#include "core/outcome/service_check.h"

/* Called after each lookup. `is_new` is true if the Service was not known before. */
typedef void service_finder_fn(void *arg, bool is_new);

/* The caller sets the members from `loop` to `arg`, which are borrowed. The caller also sets
 * `check.id` and `check.worked`. */
struct service_finder {
	struct loop *loop;
	const struct source_ops *source_ops;
	struct source *source;
	service_finder_fn *fn;
	void *arg;
	struct service_check check;
	/* Private. */
	struct service_address suspect;
	uint64_t due_ms; /* the time of the next attempt to find an unknown Service */
};

/* Looks up the Service now. */
void service_finder_look_up(struct service_finder *f);
/* Looks up a Service that is not known, if the next attempt is due. */
void service_finder_seek(struct service_finder *f);
/* Like service_finder_seek(), for SERVICE_SUSPECT. It first chooses the suspected Service address
 * from conntrack. `api` and `dns` are the ClusterIPs of the Service kubernetes and of cluster DNS.
 * `network` is the pod network of their family. */
void service_finder_seek_suspect(struct service_finder *f, const struct ip *api,
				 const struct ip *dns, const struct cidr *network,
				 const struct node_pods *pods);

#endif
