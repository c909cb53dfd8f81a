/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/instances.h"

#include <string.h>

#include "base/hash.h"
#include "base/map.h"
#include "diag/core/suggest/labels.h"

struct instances {
	uint64_t template;  /* the hash from template_of() */
	const char *labels; /* the instances' labels; labels that differ are marked as varying */
};

/* Returns a hash that is equal for instances of one template, or 0 if the workload is no such
 * instance. */
static uint64_t template_of(const struct draft_workload *w)
{
	uint64_t hash = hash_text(HASH_SEED, w->of->namespace);
	bool has_role = false;

	if (strcmp(w->of->kind, "Pod") != 0)
		return 0;
	for (const char *line = w->labels; *line; line = strchr(line, '\n') + 1) {
		const size_t n_key = strcspn(line, " ");
		const bool is_role = labels_is_role_key(line, n_key);

		hash = hash_bytes(hash, line, (is_role ? strcspn(line, "\n") : n_key) + 1);
		has_role |= is_role;
	}
	return has_role ? hash : 0;
}

void instances_mark_labels(struct draft *d)
{
	_cleanup_(map_fini) struct map all = {0};

	for (const struct draft_workload *w = d->workloads; w < d->workloads + d->n_workloads;
	     w++) {
		const uint64_t template = template_of(w);
		struct instances *same;

		if (!template)
			continue;
		same = MAP_GET(&all, struct instances, &template);
		same->labels = templates_merge_labels(same->labels ?: w->labels, w->labels, d->a);
	}
	for (struct draft_workload *w = d->workloads; w < d->workloads + d->n_workloads; w++) {
		const struct instances *same = map_find(&all, &(uint64_t){template_of(w)});

		if (same)
			w->labels = same->labels;
	}
}
