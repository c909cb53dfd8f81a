/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/workloads.h"

#include <string.h>

#include "model/firewall/own_traffic.h"
#include "model/netpol/netpol.h"

/* How long the address of an ended pod stays known. It is longer than a connection waits for its
 * workloads to be identified (core/flows/tracks.c). */
#define KEEP_ENDED_S   180
/* The tolerance around a pod's end, because the times of connections are rounded. */
#define END_SLACK_S    2
/* The longest assumed time from the scheduled start of a CronJob's Job to the creation of its last
 * pod. */
#define CRON_LATE_S    (30 * 86400)
#define CRON_EARLY_S   3600
#define CRON_DIGITS_N  8
#define RANDOM_LETTERS "bcdfghjklmnpqrstvwxz2456789" /* the characters that generateName uses */
#define RANDOM_N       5
/* The overhead of one record in a map: its share of the index and of the spare capacity. */
#define SLOT_BYTES     32
#define SHRUNK_PERCENT 85

struct address {
	struct ip ip;
	uint64_t pod, workload;
	uint32_t created_s; /* when the Pod was created */
	uint32_t ended_s;   /* when the pod ended; 0 = it has not */
	bool unlisted;
};

/* ---- the workload of a pod ---- */

/* These labels differ between revisions, pods or nodes. */
static const char unstable_labels[] = "pod-template-hash\n"
				      "rollouts-pod-template-hash\n"
				      "controller-revision-hash\n"
				      "pod-template-generation\n"
				      "statefulset.kubernetes.io/pod-name\n"
				      "apps.kubernetes.io/pod-index\n"
				      "controller-uid\n"
				      "batch.kubernetes.io/controller-uid\n"
				      "batch.kubernetes.io/job-completion-index\n"
				      "topology.kubernetes.io/region\n"
				      "topology.kubernetes.io/zone\n";
static const char job_labels[] = "job-name\nbatch.kubernetes.io/job-name\n";
static const char lasting_kinds[] = "Deployment\nStatefulSet\nDaemonSet\nCronJob\nRollout\n";

static size_t line_length(const char *line)
{
	const size_t n = strcspn(line, "\n");

	return n + (line[n] == '\n');
}

static bool has_label(const char *labels, const char *line)
{
	return text_has_line(labels, line, strcspn(line, "\n"));
}

/* Appends a label's line, if it fits. With `varies`, the value is WORKLOAD_LABEL_VARIES. */
static void add_label(struct text *t, const char *line, bool varies)
{
	const int n = (int)strcspn(line, varies ? " " : "\n");
	const char *end = varies ? " " WORKLOAD_LABEL_VARIES "\n" : "\n";

	if (t->len + (size_t)n + strlen(end) < t->size_bytes)
		text_add(t, "%.*s%s", n, line, end);
}

static bool has_key(const char *labels, const char *line)
{
	const size_t n = strcspn(line, " ") + 1;

	while (*labels && strncmp(labels, line, n) != 0)
		labels += line_length(labels);
	return *labels;
}

static const char *stable_labels(const char *all, bool is_cron_job, struct arena *a)
{
	struct text t = {arena_array(a, char, LIMIT_WORKLOAD_LABELS + 1),
			 LIMIT_WORKLOAD_LABELS + 1};

	if (strcmp(all, NETPOL_LABELS_UNKNOWN) == 0)
		return "";
	for (const char *line = netpol_sorted(all, a); *line; line += line_length(line)) {
		const size_t n_key = strcspn(line, " ");

		if (!text_has_line(unstable_labels, line, n_key))
			add_label(&t, line, is_cron_job && text_has_line(job_labels, line, n_key));
	}
	return t.buf;
}

/* Returns whether the suffix is that of a CronJob's Job. The CronJob controller ends a Job's name
 * with its scheduled time, in minutes since 1970. */
static bool is_schedule(const char *suffix, uint32_t created_s)
{
	const uint64_t scheduled_s = text_number(suffix) * 60;

	if (strlen(suffix) != CRON_DIGITS_N || strspn(suffix, "0123456789") != CRON_DIGITS_N)
		return false;
	return scheduled_s <= (uint64_t)created_s + CRON_EARLY_S &&
	       scheduled_s + CRON_LATE_S >= created_s;
}

/* Returns the kind of the object that owns the pod's controller, such as Deployment for a
 * ReplicaSet, or NULL. It is inferred from `suffix`, the last part of the controller's name. */
static const char *kind_above(const struct flow_pod *pod, const char *suffix, struct arena *a)
{
	if (strcmp(pod->owner_kind, "Job") == 0)
		return is_schedule(suffix, pod->created_s) ? "CronJob" : NULL;
	if (strcmp(pod->owner_kind, "ReplicaSet") != 0)
		return NULL;
	if (has_label(pod->labels, arena_printf(a, "pod-template-hash %s", suffix)))
		return "Deployment";
	if (has_label(pod->labels, arena_printf(a, "rollouts-pod-template-hash %s", suffix)))
		return "Rollout"; /* Argo Rollouts */
	return NULL;
}

/* Returns the name that a Job shares with its other runs. In that name, a hash of the pods' labels
 * replaces the generated suffix. A Job without labels keeps its name, because policies must select
 * it by that name. */
static const char *name_of_runs(const struct workload *job, struct arena *a)
{
	const char *dash = strrchr(job->name, '-');
	uint64_t hash = 0;

	if (!dash || strspn(dash + 1, RANDOM_LETTERS) != RANDOM_N || dash[1 + RANDOM_N])
		return job->name;
	for (const char *line = job->labels; *line; line += line_length(line)) {
		if (!text_has_line(job_labels, line, strcspn(line, " ")))
			hash = netpol_hash(hash, line, line_length(line));
	}
	if (!hash)
		return job->name;
	return arena_printf(a, "%.*s_%08x", (int)(dash - job->name), job->name, (uint32_t)hash);
}

size_t workloads_stem_length(const struct workload *w)
{
	return strcspn(w->name, "_"); /* no Kubernetes name has an underscore */
}

bool workloads_is_lasting(const struct workload *w)
{
	return text_has_line(lasting_kinds, w->kind, strlen(w->kind));
}

struct workload workloads_derive(const struct flow_pod *pod, struct arena *a)
{
	const char *dash = strrchr(pod->owner_name, '-');
	const char *above = dash && dash > pod->owner_name ? kind_above(pod, dash + 1, a) : NULL;
	struct workload w = {pod->namespace, pod->owner_kind, pod->owner_name};

	if (above) {
		w.kind = above;
		w.name = arena_printf(a, "%.*s", (int)(dash - pod->owner_name), pod->owner_name);
	} else if (!w.kind[0] || strcmp(w.kind, "Node") == 0 || strcmp(w.kind, "Pod") == 0) {
		/* Ignore these owners. A Node owns static pods, and a Pod that starts other pods
		 * has another role than they do. */
		w.kind = "Pod";
		w.name = pod->generate_name[0] ? pod->generate_name : pod->name;
	}
	w.labels = stable_labels(pod->labels, strcmp(w.kind, "CronJob") == 0, a);
	if (strcmp(w.kind, "Job") == 0)
		w.name = name_of_runs(&w, a);
	return w;
}

/* ---- limits ---- */

bool workloads_are_many(const struct workloads *w, unsigned percent)
{
	const size_t bytes =
		w->text_bytes + w->by_id.n * (sizeof(struct known_workload) + SLOT_BYTES);

	return w->by_id.n >= LIMIT_WORKLOADS / 100 * percent ||
	       (w->most_bytes && bytes >= w->most_bytes / 400 * 3 * percent);
}

static bool has_many_addresses(const struct workloads *w, unsigned percent)
{
	const size_t bytes = w->by_address.n * (sizeof(struct address) + SLOT_BYTES);

	return w->by_address.n >= LIMIT_WORKLOAD_ADDRESSES / 100 * percent ||
	       (w->most_bytes && bytes >= w->most_bytes / 400 * percent);
}

bool workloads_exceed(const struct workloads *w, unsigned percent)
{
	return workloads_are_many(w, percent) || has_many_addresses(w, percent);
}

bool workloads_are_complete(const struct workloads *w)
{
	return !w->is_full && !w->lacks_pods && !w->lacked_pods;
}

/* Returns whether the workloads or addresses have reached half of their limit. One-off workloads do
 * not count, because they can be evicted. */
static bool is_half_full(const struct workloads *w)
{
	const size_t n_staying = w->by_id.n - w->n_one_offs;
	const size_t percent = 50 * (w->by_id.n + 1) / (n_staying + 1);

	return has_many_addresses(w, 50) || workloads_are_many(w, MIN(percent, (size_t)100));
}

void workloads_mark_pods(struct workloads *w)
{
	struct known_workload *known;
	const struct address *address;

	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at));)
		known->has_pods = false;
	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		known = map_find(&w->by_id, &address->workload);
		known->has_pods = true;
	}
}

void workloads_keep_running_names(struct workloads *w)
{
	struct known_workload *known;
	const struct address *address;

	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at));)
		known->keeps_name = !w->is_listed;
	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		known = map_find(&w->by_id, &address->workload);
		known->keeps_name |= !address->ended_s;
	}
}

void workloads_move_addresses(struct workloads *w, const struct map *moves)
{
	struct address *address;

	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		const struct workloads_move *move = map_find(moves, &address->workload);

		if (move)
			address->workload = move->to;
	}
}

void workloads_forget(struct workloads *w, struct known_workload *known)
{
	w->n_one_offs -= known->is_one_off;
	w->text_bytes -= shared_bytes(known->workload);
	shared_unref(known->workload);
	map_remove(&w->by_id, known);
}

void workloads_shrink(struct workloads *w)
{
	struct known_workload *known;
	struct address *address;

	/* Forget first the workloads with neither entries nor local pods, then those without
	 * entries, then any. */
	for (int most_worth = 0; most_worth < 3; most_worth++) {
		for (size_t at = MAP_END; workloads_are_many(w, SHRUNK_PERCENT) &&
					  (known = map_previous(&w->by_id, &at));) {
			if ((known->has_entries ? 2 : known->local_s != 0) <= most_worth)
				workloads_forget(w, known);
		}
	}
	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		if (map_find(&w->by_id, &address->workload) &&
		    !has_many_addresses(w, SHRUNK_PERCENT))
			continue;
		w->lacks_pods |= !address->ended_s;
		map_remove(&w->by_address, address);
	}
	w->is_full = true;
}

/* ---- workloads ---- */

static struct workload *copy(const struct workload *w, const char *labels)
{
	const char *const texts[] = {w->namespace, w->kind, w->name, labels};
	const char *copies[ARRAY_SIZE(texts)];
	size_t bytes = sizeof(*w);
	struct workload *ret;
	char *at;

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		bytes += strlen(texts[i]) + 1;
	ret = shared_new(bytes);
	at = (char *)(ret + 1);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		copies[i] = memcpy(at, texts[i], strlen(texts[i]) + 1);
		at += strlen(texts[i]) + 1;
	}
	*ret = (struct workload){copies[0], copies[1], copies[2], copies[3]};
	return ret;
}

/* Sets the labels in which `newer` differs from the known workload to WORKLOAD_LABEL_VARIES. If no
 * label is common, the workload was recreated, and the newer labels replace the old ones. */
static void merge_labels(struct known_workload *known, const struct workload *newer)
{
	const char *older = known->workload->labels, *labels;
	char merged[LIMIT_WORKLOAD_LABELS + 1] = "";
	struct text t = TEXT(merged);
	bool any_common = false;

	for (const char *line = older; *line; line += line_length(line)) {
		const bool is_common = has_label(newer->labels, line);

		any_common |= is_common;
		add_label(&t, line, !is_common);
	}
	for (const char *line = newer->labels; *line; line += line_length(line)) {
		if (!has_key(older, line))
			add_label(&t, line, true);
	}
	labels = any_common ? merged : newer->labels;
	if (strcmp(labels, older) == 0)
		return;
	shared_unref(known->workload);
	known->workload = copy(newer, labels);
}

struct known_workload *workloads_put(struct workloads *w, const struct workload *workload)
{
	const uint64_t id = flow_id_of_workload(workload);
	struct known_workload *known = map_find(&w->by_id, &id);

	if (known) {
		w->text_bytes -= shared_bytes(known->workload);
		merge_labels(known, workload);
	} else if (!workloads_are_many(w, 100)) {
		known = MAP_GET(&w->by_id, struct known_workload, &id);
		known->workload = copy(workload, workload->labels);
	}
	w->text_bytes += known ? shared_bytes(known->workload) : 0;
	w->is_full |= !known;
	return known;
}

/* ---- addresses ---- */

/* Returns whether the pod becomes the owner of the address in place of `holder`. An ended Pod still
 * has its address in its status, although a newer pod may use that address by now. */
static bool takes_address(const struct flow_pod *pod, const struct address *holder)
{
	if (!holder || holder->pod == pod->id || !pod->has_ended)
		return true;
	return holder->ended_s && pod->created_s >= holder->created_s;
}

static void put_address(struct workloads *w, const struct flow_pod *pod, struct address new)
{
	struct address *holder = map_find(&w->by_address, &new.ip);

	if (!holder && has_many_addresses(w, 100)) {
		w->is_full = true;
		w->lacks_pods |= !pod->has_ended;
		return;
	}
	if (!takes_address(pod, holder))
		return;
	if (new.ended_s && holder && holder->pod == pod->id && holder->ended_s)
		new.ended_s = holder->ended_s;
	*MAP_GET(&w->by_address, struct address, &new.ip) = new;
}

static bool has_address_of(const struct workloads *w, const struct flow_pod *pod)
{
	return map_find(&w->by_address, &pod->ip[IPV4]) || map_find(&w->by_address, &pod->ip[IPV6]);
}

void workloads_put_pod(struct workloads *w, const struct flow_pod *pod, uint32_t now_s)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct known_workload *known;
	struct workload workload;

	if (!ip_is_set(&pod->ip[IPV4]) && !ip_is_set(&pod->ip[IPV6]))
		return;
	/* Skip ended pods once half of the limit is reached, to leave room for running pods. */
	if (pod->has_ended && is_half_full(w) && !has_address_of(w, pod)) {
		w->is_full = true;
		return;
	}
	workload = workloads_derive(pod, &a);
	known = workloads_put(w, &workload);
	w->lacks_pods |= !known && !pod->has_ended;
	for (int v6 = 0; known && v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&pod->ip[v6]))
			put_address(w, pod,
				    (struct address){
					    .ip = pod->ip[v6],
					    .pod = pod->id,
					    .workload = known->id,
					    .created_s = pod->created_s,
					    .ended_s = pod->has_ended ? now_s : 0,
				    });
	}
}

void workloads_begin_list(struct workloads *w)
{
	struct address *address;

	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));)
		address->unlisted = true;
	w->lacked_pods |= w->lacks_pods;
	w->lacks_pods = false;
}

void workloads_end_list(struct workloads *w, uint32_t now_s)
{
	struct address *address;

	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		if (address->unlisted && !address->ended_s)
			address->ended_s = now_s;
	}
	w->lacked_pods = false;
	w->is_listed = true;
}

uint64_t workloads_at(const struct workloads *w, const struct ip *ip, uint32_t at_s)
{
	const struct address *address = map_find(&w->by_address, ip);

	if (!address || (address->ended_s && at_s > address->ended_s + END_SLACK_S))
		return 0;
	return address->workload;
}

uint32_t workloads_created_s(const struct workloads *w, const struct ip *ip)
{
	return ((const struct address *)map_find(&w->by_address, ip))->created_s;
}

bool workloads_is_gone(const struct workloads *w, const struct ip *ip, uint32_t at_s)
{
	const struct address *address = map_find(&w->by_address, ip);

	return address && address->ended_s && at_s + END_SLACK_S >= address->ended_s;
}

/* Returns whether the workload looks like one of Loden's own. Such a workload is listed only if it
 * has connections. So a tenant that imitates Loden's pods cannot hide any traffic. */
static bool looks_like_own(const struct workload *w)
{
	return own_traffic_is_namespace(w->namespace) || own_traffic_has_canary_label(w->labels);
}

void workloads_sweep(struct workloads *w, const struct workloads_sweep *s)
{
	struct known_workload *known;
	struct address *address;

	workloads_mark_pods(w);
	for (size_t at = MAP_END; (address = map_previous(&w->by_address, &at));) {
		known = map_find(&w->by_id, &address->workload);
		if (cidr_contains(&s->subnet[!ip_is_v4(&address->ip)], &address->ip) &&
		    !looks_like_own(known->workload))
			known->local_s = s->wall_s;
		if (address->ended_s && s->now_s > address->ended_s + KEEP_ENDED_S)
			map_remove(&w->by_address, address);
	}
	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at));) {
		if (known->local_s < s->oldest_wall_s)
			known->local_s = 0;
		/* Keep a workload that has pods or entries. Keep one that once had a pod on this
		 * node only while there is room. */
		if (known->has_pods || known->has_entries || (known->local_s && !w->is_full))
			continue;
		workloads_forget(w, known);
	}
	w->is_full = false;
}

void workloads_fini(struct workloads *w)
{
	const struct known_workload *known;

	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at));)
		shared_unref(known->workload);
	map_fini(&w->by_id);
	map_fini(&w->by_address);
}
