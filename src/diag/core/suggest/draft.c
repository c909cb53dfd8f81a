/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/draft.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/flows/replay.h"
#include "diag/model/flow_words.h"

#define NOTE_SIZE 1200 /* enough for two of the longest names */

static int by_name(const void *a, const void *b)
{
	const struct draft_workload *x = a, *y = b;

	return flow_words_compare_workloads(x->of, y->of);
}

void draft_add_workloads(struct draft *d, const struct flow_history *h)
{
	d->workloads = arena_array(d->a, struct draft_workload, h->n_workloads);
	d->n_workloads = h->n_workloads;
	for (size_t i = 0; i < h->n_workloads; i++) {
		d->workloads[i].of = h->workloads[i];
		d->workloads[i].labels = netpol_sorted(h->workloads[i]->labels, d->a);
	}
	qsort(d->workloads, d->n_workloads, sizeof(*d->workloads), by_name);
}

struct draft_workload *draft_find(const struct draft *d, const struct flow_end *e)
{
	const struct draft_workload key = {e->workload};

	return e->workload ? bsearch(&key, d->workloads, d->n_workloads, sizeof(key), by_name)
			   : NULL;
}

bool draft_covers(const struct draft *d, const struct draft_workload *w)
{
	return w && strcmp(w->of->namespace, d->result->namespace) == 0;
}

const struct netpol_item *draft_pod(struct draft *d, struct draft_workload *w)
{
	if (!w->pod) {
		w->pod = replay_pod(d->cluster->store, w->of, d->a);
		w->judged = judge_pod(&d->policies, w->pod, d->a);
	}
	return w->pod;
}

void draft_note(struct draft *d, enum suggestion_topic topic, const char *fmt, ...)
{
	struct suggestion_notes *notes = &d->result->notes[topic];
	char text[NOTE_SIZE];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	for (size_t i = 0; i < notes->n; i++) {
		if (strcmp(notes->v[i], text) == 0)
			return;
	}
	if (notes->n < LIMIT_SUGGESTION_NOTES)
		notes->v[notes->n++] = arena_strdup(d->a, text);
	else
		notes->n_more++;
}
