/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/templates.h"

#include <stdlib.h>
#include <string.h>

#include "core/flows/apps.h"
#include "diag/core/suggest/labels.h"
#include "diag/model/flow_words.h"
#include "model/firewall/own_traffic.h"

#define MERGED_SIZE (4 * LIMIT_WORKLOAD_LABELS)

/* ---- labels ---- */

static const char *next_line(const char *line)
{
	return line + strcspn(line, "\n") + 1;
}

/* Returns the line of `labels` that has the key of `line`, or NULL. */
static const char *with_key(const char *labels, const char *line)
{
	const size_t n = strcspn(line, " ") + 1;

	while (*labels && strncmp(labels, line, n) != 0)
		labels = next_line(labels);
	return *labels ? labels : NULL;
}

static void add_label(struct text *t, const char *line, bool varies)
{
	const int n = (int)strcspn(line, varies ? " " : "\n");
	const char *end = varies ? " " WORKLOAD_LABEL_VARIES "\n" : "\n";

	if (t->len + (size_t)n + strlen(end) < t->size_bytes)
		text_add(t, "%.*s%s", n, line, end);
}

const char *templates_merge_labels(const char *kept, const char *other, struct arena *a)
{
	char merged[MERGED_SIZE] = "";
	struct text t = TEXT(merged);

	for (const char *line = kept; *line; line = next_line(line))
		add_label(&t, line, !text_has_line(other, line, strcspn(line, "\n")));
	for (const char *line = other; *line; line = next_line(line)) {
		if (!with_key(kept, line))
			add_label(&t, line, true);
	}
	return strcmp(merged, kept) == 0 ? kept : arena_strdup(a, merged);
}

/* Returns the current labels. Each label that varied in the flow history is marked as varying,
 * because a release or a failover may change the label again. A label that names the application
 * gets no mark from the history, because such a label has only been added or corrected. */
static const char *with_recorded_marks(const char *current, const char *recorded, struct arena *a)
{
	char marked[MERGED_SIZE] = "";
	struct text t = TEXT(marked);

	for (const char *line = recorded; *line; line = next_line(line)) {
		const size_t n_key = strcspn(line, " \n");

		if (text_begins(line + n_key, " " WORKLOAD_LABEL_VARIES "\n") &&
		    !labels_is_naming_key(line, n_key))
			add_label(&t, line, true);
	}
	for (const char *line = current; *line; line = next_line(line)) {
		if (!with_key(marked, line))
			add_label(&t, line, false);
	}
	return arena_strdup(a, marked);
}

/* ---- collecting ---- */

void templates_fini(struct templates *t)
{
	map_fini(&t->by_id);
	map_fini(&t->host_workloads);
}

void templates_begin(struct templates *t, const struct flow_history *h)
{
	for (size_t i = 0; i < h->n_workloads; i++) {
		const uint64_t id = flow_id_of_workload(h->workloads[i]);

		MAP_GET(&t->by_id, struct templates_entry, &id)->workload = *h->workloads[i];
	}
}

static struct templates_entry *entry_of(const struct templates *t, const struct workload *w)
{
	return map_find(&t->by_id, &(uint64_t){flow_id_of_workload(w)});
}

/* Returns the workload of a pod. If the flow history has no such workload, but has the application
 * that apps_of() derives from it, returns the application. */
static struct workload workload_of(const struct templates *t, const struct flow_pod *pod,
				   struct arena *a)
{
	const struct workload own = workloads_derive(pod, a);
	struct workload app;

	return !entry_of(t, &own) && apps_of(&own, a, &app) && entry_of(t, &app) ? app : own;
}

/* Adds an entry for the workload. Returns NULL if the workload is neither in t->namespaces nor a
 * CronJob, or if the table is full. */
static struct templates_entry *add_entry(struct templates *t, const struct workload *w)
{
	const bool is_wanted = text_has_line(t->namespaces, w->namespace, strlen(w->namespace)) ||
			       strcmp(w->kind, "CronJob") == 0;
	struct templates_entry *e;

	if (!is_wanted || t->by_id.n >= 2 * LIMIT_WORKLOADS)
		return NULL;
	e = MAP_GET(&t->by_id, struct templates_entry, &(uint64_t){flow_id_of_workload(w)});
	e->workload =
		(struct workload){arena_strdup(t->a, w->namespace), arena_strdup(t->a, w->kind),
				  arena_strdup(t->a, w->name), ""};
	return e;
}

/* Sets *kept to a copy of `text`, unless both are equal. Skipping the copy saves memory, because
 * replicas mostly have the same texts. */
static void replace(const char **kept, const char *text, struct arena *a)
{
	if (!*kept || strcmp(*kept, text) != 0)
		*kept = arena_strdup(a, text);
}

static bool is_canary(const struct templates *t, const struct flow_pod *pod)
{
	return t->agents_namespace && strcmp(pod->namespace, t->agents_namespace) == 0 &&
	       own_traffic_has_canary_label(pod->labels);
}

void templates_put(struct templates *t, const struct flow_pod *pod, const struct pod_ports *ports)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	const bool has_address = ip_is_set(&pod->ip[IPV4]) || ip_is_set(&pod->ip[IPV6]);
	const struct workload w = workload_of(t, pod, &scratch);
	struct templates_entry *e;

	if (is_canary(t, pod)) {
		t->has_canary = true;
		return;
	}
	if ((!has_address && !pod->has_ended) || strcmp(pod->labels, NETPOL_LABELS_UNKNOWN) == 0)
		return;
	e = entry_of(t, &w) ?: add_entry(t, &w);
	if (!e)
		return;
	if (!pod->has_ended)
		e->running_labels = e->running_labels ? templates_merge_labels(e->running_labels,
									       w.labels, t->a)
						      : arena_strdup(t->a, w.labels);
	if (e->pod_labels && pod->created_s < e->created_s)
		return;
	e->created_s = pod->created_s;
	replace(&e->workload.labels, w.labels, t->a);
	replace(&e->pod_labels, netpol_sorted(pod->labels, &scratch), t->a);
	replace(&e->ports.declared, ports->declared, t->a);
	replace(&e->ports.probed, ports->probed, t->a);
	replace(&e->ports.named, ports->named, t->a);
}

void templates_put_host_pod(struct templates *t, const struct flow_pod *pod)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	const struct ip *ip = &pod->ip[!ip_is_set(&pod->ip[IPV4])];
	const struct workload w = workloads_derive(pod, &scratch);
	const bool is_static = strcmp(pod->owner_kind, "Node") == 0;
	struct templates_host_workload *known;

	if (is_static || !ip_is_set(ip) || t->host_workloads.n >= LIMIT_WORKLOADS)
		return;
	known = MAP_GET(&t->host_workloads, struct templates_host_workload,
			&(uint64_t){flow_id_of_workload(&w)});
	if (!known->name) {
		known->name = arena_printf(t->a, "%s/%s", w.namespace, w.name);
		known->ip = *ip;
		known->is_daemon_set = strcmp(w.kind, "DaemonSet") == 0;
	}
	known->is_spread |= !ip_eq(&known->ip, ip);
}

static void relabel(const struct templates *t, const struct workload **w)
{
	if (*w)
		*w = &entry_of(t, *w)->workload;
}

void templates_end(struct templates *t, struct flow_history *h)
{
	for (size_t i = 0; i < t->by_id.n; i++) {
		struct templates_entry *e = map_at(&t->by_id, i);

		if (e->running_labels)
			e->workload.labels =
				templates_merge_labels(e->workload.labels, e->running_labels, t->a);
	}
	for (size_t i = 0; i < h->n_workloads; i++) {
		struct templates_entry *e = entry_of(t, h->workloads[i]);

		if (e->pod_labels)
			e->workload.labels = with_recorded_marks(e->workload.labels,
								 h->workloads[i]->labels, t->a);
		relabel(t, &h->workloads[i]);
	}
	for (size_t i = 0; i < h->n_records; i++) {
		relabel(t, &h->records[i].from.workload);
		relabel(t, &h->records[i].to.workload);
	}
}

/* ---- reading ---- */

const struct templates_entry *templates_find(const struct templates *t, const struct workload *w)
{
	const struct templates_entry *e = entry_of(t, w);

	return e && e->pod_labels ? e : NULL;
}

static int by_name(const void *one, const void *other)
{
	const struct templates_entry *const *a = one, *const *b = other;

	return flow_words_compare_workloads(&(*a)->workload, &(*b)->workload);
}

const struct templates_entry **templates_of(const struct templates *t, const char *namespace)
{
	const struct templates_entry **all =
		arena_array(t->a, const struct templates_entry *, t->by_id.n + 1);
	size_t n = 0;

	for (size_t i = 0; i < t->by_id.n; i++) {
		const struct templates_entry *e = map_at(&t->by_id, i);

		if (e->pod_labels && strcmp(e->workload.namespace, namespace) == 0)
			all[n++] = e;
	}
	qsort(all, n, sizeof(const struct templates_entry *), by_name);
	return all;
}

bool templates_has_port(const char *ports, uint8_t protocol, uint16_t number)
{
	char line[sizeof("65535/255")];

	text_add(&TEXT(line), "%u/%u", number, protocol);
	return text_has_line(ports, line, strlen(line));
}
