/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/repairs.h"

#include <string.h>

void repairs_init(struct repairs *r)
{
	*r = (struct repairs){.n = OBJECT_LABELS};
	for (size_t i = 0; i < OBJECT_LABELS; i++)
		r->of[i].label = i;
}

static struct status_heals *entry_for(struct repairs *r, size_t label, const char *actor)
{
	for (size_t i = actor[0] ? OBJECT_LABELS : label; i < r->n; i++) {
		if (r->of[i].label == label && !strcmp(r->of[i].actor, actor))
			return &r->of[i];
	}
	if (r->n == STATUS_HEALS_MAX)
		return &r->of[label];
	r->of[r->n] = (struct status_heals){.label = label};
	memcpy(r->of[r->n].actor, actor, sizeof(r->of[r->n].actor));
	return &r->of[r->n++];
}

void repairs_add(struct repairs *r, unsigned labels, const struct culprit *who)
{
	for (size_t i = 0; i < OBJECT_LABELS; i++) {
		if (labels & 1u << i)
			entry_for(r, i, who->comm)->n++;
	}
}
