/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/metrics.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/commit.h"

/* A buffer size that is enough for any escaped label value. The longest value is the name of a
 * process, and escaping turns one byte into up to four. */
#define VALUE_SIZE (2 * (4 * sizeof(((struct culprit *)0)->comm) + 1))

/* ---- samples ---- */

/* Adds `key="value"`. Special characters are written as \xNN, as in the log, and Prometheus needs
 * each backslash twice. */
static void add_label(struct text *t, const char *key, const char *value)
{
	char escaped[VALUE_SIZE] = "";
	struct text e = TEXT(escaped);

	text_add_escaped(&e, value, strlen(value));
	text_add(t, "%s=\"", key);
	for (const char *c = escaped; *c; c++)
		text_add(t, "%s%c", *c == '\\' ? "\\" : "", *c);
	text_add(t, "\"");
}

static void add_labelled(struct text *t, const char *name, const char *key, const char *value,
			 uint64_t n)
{
	text_add(t, "%s{", name);
	add_label(t, key, value);
	text_add(t, "} %" PRIu64 "\n", n);
}

static void add_labelled_twice(struct text *t, const char *name, const char *const keys[2],
			       const char *const values[2], uint64_t n)
{
	text_add(t, "%s{", name);
	add_label(t, keys[0], values[0]);
	text_add(t, ",");
	add_label(t, keys[1], values[1]);
	text_add(t, "} %" PRIu64 "\n", n);
}

static void add_number(struct text *t, const char *name, uint64_t n)
{
	text_add(t, "%s %" PRIu64 "\n", name, n);
}

static void add_seconds(struct text *t, const char *name, uint64_t ms)
{
	text_add(t, "%s %" PRIu64 ".%03" PRIu64 "\n", name, ms / 1000, ms % 1000);
}

/* ---- the metrics ---- */

static void build_info(struct text *t, const char *name, const struct status *s _unused_)
{
	add_labelled_twice(t, name, (const char *[]){"version", "commit"},
			   (const char *[]){LODEN_VERSION, commit_id}, 1);
}

static void last_exit_info(struct text *t, const char *name, const struct status *s)
{
	if (s->last_exit[0])
		add_labelled(t, name, "reason", s->last_exit, 1);
}

static void ready(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->ready == READY_YES);
}

/* Returns whether two conditions have the same labels. Several faults may share one id. */
static bool are_alike(const struct condition *a, const struct condition *b)
{
	return a->severity == b->severity &&
	       strcmp(fault_status(a->fault)->id, fault_status(b->fault)->id) == 0;
}

static void conditions(struct text *t, const char *name, const struct status *s)
{
	for (const struct condition *c = s->conditions.first; c; c = c->next) {
		const char *values[] = {fault_status(c->fault)->id,
					finding_severity_names[c->severity]};
		const struct condition *last = c;
		unsigned n = 0;

		for (const struct condition *other = s->conditions.first; other;
		     other = other->next) {
			n += are_alike(other, c);
			last = are_alike(other, c) ? other : last;
		}
		if (c == last)
			add_labelled_twice(t, name, (const char *[]){"id", "level"}, values, n);
	}
}

static void outcome_ok(struct text *t, const char *name, const struct status *s)
{
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		if (s->outcomes[id].state != OUTCOME_UNKNOWN)
			add_labelled(t, name, "outcome", outcome_kinds[id].name,
				     s->outcomes[id].state == OUTCOME_OK);
	}
}

static void family_works(struct text *t, const char *name, const struct status *s)
{
	static const char *const names[FAMILY__COUNT] = {
		[FAMILY_V4] = "ipv4", [FAMILY_V6] = "ipv6"};

	for (size_t i = 0; i < FAMILY__COUNT; i++) {
		if (s->families[i].enabled)
			add_labelled(t, name, "family", names[i], s->families[i].works);
	}
}

static void uplink_up(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->uplink.ifindex && s->uplink.up);
}

static void uplink_changes_total(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->n_uplinks);
}

static void peers(struct text *t, const char *name, const struct status *s)
{
	add_labelled(t, name, "state", "verified", s->n_verified);
	add_labelled(t, name, "state", "unverified", s->n_peers - s->n_verified);
	add_labelled(t, name, "state", "refused", s->n_refused);
}

static void nodes_lossy(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->n_lossy + s->n_lossy_down);
}

static void pods_cut_off(struct text *t, const char *name, const struct status *s)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (s->forward_probe[v6] != REACH_FORWARD_PROBE_UNKNOWN)
			add_labelled(t, name, "family", v6 ? "ipv6" : "ipv4",
				     reach_is_cut_off(s->forward_probe[v6]));
	}
}

static void change_peers(struct text *t, const char *name, const struct status *s)
{
	if (!s->change.from[0])
		return;
	add_labelled(t, name, "way", "new", s->change.n_by_new);
	add_labelled(t, name, "way", "old", s->change.n_by_old);
}

static void never_in_clear(struct text *t, const char *name, const struct status *s)
{
	if (s->leak_guard != STATUS_LEAK_GUARD_NONE)
		add_number(t, name, s->leak_guard == STATUS_LEAK_GUARD_WHOLE);
}

static void held_back_total(struct text *t, const char *name, const struct status *s)
{
	if (s->leak_guard != STATUS_LEAK_GUARD_NONE && s->leak_guard != STATUS_LEAK_GUARD_ROUTE)
		add_number(t, name, s->n_held_back);
}

static void policy_in_force(struct text *t, const char *name, const struct status *s)
{
	if (s->netpol.mode != NETPOL_OFF)
		add_labelled(t, name, "mode", netpol_mode_names[s->netpol.mode],
			     s->netpol.in_force && s->netpol.known);
}

static void policies(struct text *t, const char *name, const struct status *s)
{
	if (s->netpol.mode != NETPOL_OFF)
		add_number(t, name, s->netpol.n_policies + s->netpol.n_cluster_policies);
}

static void policy_lag_seconds(struct text *t, const char *name, const struct status *s)
{
	const unsigned long long ms = s->netpol.lag_ms;

	if (s->netpol.mode != NETPOL_OFF)
		text_add(t, "%s{mode=\"%s\"} %llu.%03llu\n", name,
			 netpol_mode_names[s->netpol.mode], ms / 1000, ms % 1000);
}

static void policy_denied_total(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; s->netpol.mode != NETPOL_OFF && i < NETPOL_DROP__COUNT; i++)
		add_labelled(t, name, "reason", netpol_drop_names[i], s->netpol.n_dropped[i]);
}

static void fast_path_on(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.asked)
		add_number(t, name, s->fast.on);
}

static void fast_flows(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.asked)
		add_number(t, name, s->fast.n_flows);
}

static void fast_external_on(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.external_asked)
		add_number(t, name, s->fast.external_on);
}

static void fast_external_flows(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.external_asked)
		add_number(t, name, s->fast.n_external_flows);
}

static void fast_packets_total(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.asked)
		add_number(t, name, s->fast.n_packets);
}

static void fast_bytes_total(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.asked)
		add_number(t, name, s->fast.n_bytes);
}

static void fast_busy_flows_total(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; s->fast.asked && i < FAST_ANSWER__COUNT; i++)
		add_labelled(t, name, "answer", fast_answer_names[i], s->fast.n_answers[i]);
}

static void fast_links_alone(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = FAST_ALONE_NOT + 1; s->fast.asked && i < FAST_ALONE__COUNT; i++)
		add_labelled(t, name, "reason", fast_alone_names[i], s->fast.n_alone[i]);
}

static void shortcut_on(struct text *t, const char *name, const struct status *s)
{
	if (s->fast.shortcut.asked)
		add_number(t, name, s->fast.shortcut.on && !s->fast.paused);
}

static void shortcut_peers(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; s->fast.shortcut.asked && i < SHORTCUT_RESULT__COUNT; i++)
		add_labelled(t, name, "result", shortcut_result_names[i],
			     s->fast.shortcut.peers[i].n);
}

static void handshakes(struct text *t, const char *name, const struct status *s)
{
	if (!wg_key_is_set(&s->public_key))
		return;
	add_labelled(t, name, "state", "made", s->n_greeted);
	add_labelled(t, name, "state", "unanswered", s->n_unanswered);
}

static void heals_total(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; i < s->n_heals; i++) {
		const struct status_heals *h = &s->heals[i];

		add_labelled_twice(t, name, (const char *[]){"kind", "actor"},
				   (const char *[]){object_labels[h->label], h->actor}, h->n);
	}
}

static void contested(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; i < OBJECT_LABELS; i++)
		add_labelled(t, name, "kind", object_labels[i], s->n_contested[i]);
}

static void swept_total(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->n_sweeps);
}

static void verified_age(struct text *t, const char *name, const struct status *s)
{
	if (s->verified_at_ms)
		add_seconds(t, name, s->now_ms - s->verified_at_ms);
}

/* Adds the time since the lease source last answered, or since the agent's start if the source has
 * never answered. */
static void sync_age(struct text *t, const char *name, const struct status *s)
{
	add_seconds(t, name, s->now_ms - (s->source_seen_ms ? s->source_seen_ms : s->started_ms));
}

static void requests_total(struct text *t, const char *name, const struct status *s)
{
	char code[16];

	for (size_t i = 0; i < s->requests.n; i++) {
		snprintf(code, sizeof(code), "%u", s->requests.of[i].code);
		add_labelled(t, name, "code", s->requests.of[i].code ? code : "none",
			     s->requests.of[i].n);
	}
}

static void watch_restarts_total(struct text *t, const char *name, const struct status *s)
{
	for (size_t i = 0; i < STATUS_RESTART__COUNT; i++)
		add_labelled(t, name, "reason", status_restart_names[i], s->n_restarts[i]);
}

static void netlink_enobufs_total(struct text *t, const char *name, const struct status *s)
{
	add_number(t, name, s->n_unheard);
}

static void rss_bytes(struct text *t, const char *name, const struct status *s)
{
	if (s->rss_bytes)
		add_number(t, name, s->rss_bytes);
}

const struct metrics_row metrics_table[] = {
	{"loden_build_info", "gauge", "version,commit",
	 "Version and commit of the agent, as labels. The value is always 1", build_info},
	{"loden_last_exit_info", "gauge", "reason",
	 "Why the previous agent ended: the signal that stopped it, or that it was killed, "
	 "crashed or lost power. The value is always 1",
	 last_exit_info},
	{"loden_ready", "gauge", NULL, "1 if the node is ready, else 0. /readyz says the same",
	 ready},
	{"loden_conditions", "gauge", "id,level",
	 "Conditions that loden status shows, by id and severity: risk, fault or broken. A "
	 "condition that does not hold has no series",
	 conditions},
	{"loden_outcome_ok", "gauge", "outcome",
	 "1 if the outcome is ok, 0 if it is failing: pod_to_pod, services, dns, new_pods, "
	 "unique_addresses or outside. An unknown outcome has no series",
	 outcome_ok},
	{"loden_family_works", "gauge", "family",
	 "1 if the pod network works for this IP family, ipv4 or ipv6, else 0. A family that is "
	 "not configured has no series",
	 family_works},
	{"loden_uplink_up", "gauge", NULL,
	 "1 if the interface to other nodes exists and is up, else 0", uplink_up},
	{"loden_uplink_changes_total", "counter", NULL,
	 "How often the agent changed to another interface or address", uplink_changes_total},
	{"loden_peers", "gauge", "state",
	 "Other nodes, by state. verified: set up; unverified: not yet set up; refused: without a "
	 "route, and loden status says why",
	 peers},
	{"loden_nodes_lossy", "gauge", NULL,
	 "Probed nodes with packet loss. Each node probes only a few others", nodes_lossy},
	{"loden_pods_cut_off", "gauge", "family",
	 "1 if this node does not forward new connections from or to its pods, 0 if it "
	 "does. Absent while that is not known, as without pods",
	 pods_cut_off},
	{"loden_backend_change_peers", "gauge", "way",
	 "Peers by the backend in use, new or old. Only during a change of backend or VNI",
	 change_peers},
	{"loden_never_in_clear", "gauge", NULL,
	 "1 if the route and the rules that drop unencrypted pod traffic between nodes are in "
	 "place, else 0. Only with a backend that encrypts",
	 never_in_clear},
	{"loden_held_back_packets_total", "counter", NULL,
	 "Pod packets that were dropped because they were unencrypted, inbound or outbound",
	 held_back_total},
	{"loden_policy_in_force", "gauge", "mode",
	 "1 if all NetworkPolicies are known, their changes arrive, and their rules are in place, "
	 "else 0. Absent with the mode off",
	 policy_in_force},
	{"loden_policies", "gauge", NULL,
	 "NetworkPolicies and ClusterNetworkPolicies that the agent knows. "
	 "Absent with the mode off",
	 policies},
	{"loden_policy_lag_seconds", "gauge", "mode",
	 "Age of the oldest change of a NetworkPolicy or pod that the agent has received, but not "
	 "yet applied. Absent with the mode off",
	 policy_lag_seconds},
	{"loden_policy_denied_total", "counter", "reason",
	 "Packets that NetworkPolicies have dropped, or with the mode audit would have. ingress, "
	 "egress: no rule allows it; address: it is not from or to the pod's own address; ended: "
	 "a change has forbidden its connection; "
	 "multicast: a copy for an isolated pod",
	 policy_denied_total},
	{"loden_fast_path_on", "gauge", NULL,
	 "1 if the flow cache works, else 0. All its metrics are absent unless it is turned on",
	 fast_path_on},
	{"loden_fast_flows", "gauge", NULL, "Flows whose packets use the flow cache now",
	 fast_flows},
	{"loden_fast_external_on", "gauge", NULL,
	 "1 if the flow cache accelerates external traffic, else 0. Absent without "
	 "--fast-path-external",
	 fast_external_on},
	{"loden_fast_external_flows", "gauge", NULL,
	 "Cached flows with one end outside the pod network. Absent without --fast-path-external",
	 fast_external_flows},
	{"loden_fast_packets_total", "counter", NULL,
	 "Packets that have used the flow cache. A merged packet counts once", fast_packets_total},
	{"loden_fast_bytes_total", "counter", NULL, "Bytes of these packets", fast_bytes_total},
	{"loden_fast_busy_flows_total", "counter", "answer",
	 "How often a flow was busy, by outcome. One that stays on the normal path counts each "
	 "second",
	 fast_busy_flows_total},
	{"loden_fast_links_alone", "gauge", "reason",
	 "Interfaces that are not accelerated, wholly or in part", fast_links_alone},
	{"loden_shortcut_on", "gauge", NULL,
	 "1 if the shortcut works and is not paused, else 0. Absent unless it is turned on",
	 shortcut_on},
	{"loden_shortcut_peers", "gauge", "result",
	 "Busy peers, by the result of the shortcut's probes. failed: they pass only on the normal "
	 "path",
	 shortcut_peers},
	{"loden_handshakes", "gauge", "state",
	 "WireGuard peers at the last check. made: there has been a handshake; unanswered: packets "
	 "go there, and none comes back",
	 handshakes},
	{"loden_heals_total", "counter", "kind,actor",
	 "Repairs, by the kind of object and by the program that made the change. The actor is "
	 "empty if that program is not known",
	 heals_total},
	{"loden_contested", "gauge", "kind",
	 "Objects that another program changes repeatedly. The agent repairs them with backoff",
	 contested},
	{"loden_swept_total", "counter", NULL,
	 "Objects that the agent deleted because they were no longer needed", swept_total},
	{"loden_verified_age_seconds", "gauge", NULL,
	 "Time since the agent last checked the kernel and found no difference", verified_age},
	{"loden_api_sync_age_seconds", "gauge", NULL,
	 "Time since the API server or etcd last answered. It is 0 while the server "
	 "answers",
	 sync_age},
	{"loden_api_requests_total", "counter", "code",
	 "Requests to the Kubernetes API server, by the status code of the answer. none: no "
	 "answer came",
	 requests_total},
	{"loden_api_watch_restarts_total", "counter", "reason",
	 "Restarts of watches of the API server or etcd, by reason. ended: the watch reached its "
	 "time limit; busy: the server was overloaded; lost: the connection broke, or the agent "
	 "changed to another server; gone: the server no longer had the changes; back: the "
	 "server had older data, or that of another cluster; relist: the agent needed a complete "
	 "list",
	 watch_restarts_total},
	{"loden_netlink_enobufs_total", "counter", NULL,
	 "How often the kernel dropped notifications because they came too fast. The agent then "
	 "checks everything",
	 netlink_enobufs_total},
	{"loden_rss_bytes", "gauge", NULL, "Resident memory of the agent", rss_bytes},
};
const size_t metrics_table_n = ARRAY_SIZE(metrics_table);

void metrics_format(const struct status *s, struct text *t)
{
	for (size_t i = 0; i < metrics_table_n; i++) {
		const struct metrics_row *r = &metrics_table[i];

		text_add(t, "# HELP %s %s\n# TYPE %s %s\n", r->name, r->help, r->name, r->type);
		r->add(t, r->name, s);
	}
}
