/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/status_summary.h"

#include <jansson.h>
#include <string.h>

#include "wire/lines_json.h"

static const char *copy_text(const json_t *o, const char *key, struct arena *a)
{
	return arena_strdup(a, lines_json_text(o, key));
}

/* Returns `works` or `fails`, depending on the feature's member `key`. Returns "off" if the feature
 * is null, and "" if the agent does not report it. */
static const char *state_of(const json_t *feature, const char *key, const char *works,
			    const char *fails)
{
	if (!json_is_object(feature))
		return json_is_null(feature) ? "off" : "";
	return json_is_true(json_object_get(feature, key)) ? works : fails;
}

/* Returns the mode of one kind of policy, plus "-pending" if the policies are not yet known or in
 * force. `kind` is the JSON object with their mode and number. */
static const char *policies_state(const json_t *kind, bool in_force, struct arena *a)
{
	const json_t *count = json_object_get(kind, "policies");
	const char *mode = lines_json_text(kind, "mode");
	const bool is_pending = !json_is_integer(count) || (json_integer_value(count) && !in_force);
	const bool is_used = *mode && strcmp(mode, "off") != 0;

	return arena_printf(a, "%s%s", mode, is_pending && is_used ? "-pending" : "");
}

static const char *ipv6_state(const json_t *status)
{
	const json_t *ipv6 = json_object_get(json_object_get(status, "families"), "ipv6");

	if (json_is_false(json_object_get(ipv6, "enabled")))
		return "off";
	return state_of(ipv6, "works", "on", "failed");
}

static void read_settings(const json_t *status, struct arena *a, const char *ret[SETTING__COUNT])
{
	const json_t *policies = json_object_get(status, "network_policy");
	const json_t *leak_guard = json_object_get(status, "never_in_clear");
	const bool in_force = json_is_true(json_object_get(policies, "in_force"));
	const bool changing = json_is_object(json_object_get(status, "change"));
	const char *backend = copy_text(json_object_get(status, "backend"), "type", a);

	ret[SETTING_BACKEND] = changing ? "changing" : backend;
	ret[SETTING_ENCRYPTION] =
		*backend ? state_of(leak_guard, "in_force", "enforced", "not-enforced") : "";
	ret[SETTING_POLICIES] = policies_state(policies, in_force, a);
	ret[SETTING_SHORTCUT] = state_of(json_object_get(status, "shortcut"), "on", "on", "failed");
	ret[SETTING_FAST_PATH] =
		state_of(json_object_get(status, "fast_path"), "on", "on", "failed");
	ret[SETTING_IPV6] = *backend ? ipv6_state(status) : "";
	ret[SETTING_CLUSTER_POLICIES] =
		policies_state(json_object_get(policies, "cluster"), in_force, a);
}

/* Links each note to its root cause, as the agent does with its conditions. */
static void find_causes(struct status_note *notes, size_t n)
{
	_cleanup_(conditions_clear) struct conditions list = {0};

	list.first = arena_array(&list.arena, struct condition, n);
	for (size_t i = 0; i < n; i++)
		list.first[i] = (struct condition){.fault = notes[i].fault,
						   .peer = notes[i].peer,
						   .next = i + 1 < n ? &list.first[i + 1] : NULL};
	for (size_t i = 0; i < n; i++)
		notes[i].cause = &notes[conditions_cause(&list, &list.first[i]) - list.first];
}

static void read_notes(const json_t *status, struct arena *a, struct status_summary *s)
{
	const json_t *list =
		json_object_get(status, "conditions") ?: json_object_get(status, "notes");

	s->n_notes = MIN(json_array_size(list), (size_t)LIMIT_CONDITIONS);
	s->notes = arena_array(a, struct status_note, s->n_notes);
	for (size_t i = 0; i < s->n_notes; i++) {
		const json_t *item = json_array_get(list, i);
		const char *text = json_string_value(item) ?: lines_json_text(item, "text");
		const enum fault fault = fault_of_condition(lines_json_text(item, "id"),
							    lines_json_text(item, "fault"));

		s->notes[i] = (struct status_note){.id = copy_text(item, "id", a),
						   .severity = copy_text(item, "severity", a),
						   .text = arena_strdup(a, text),
						   .fault = fault};
		ip_parse(lines_json_text(item, "peer"), &s->notes[i].peer);
	}
	find_causes(s->notes, s->n_notes);
}

static struct outcome_probe read_probe(const json_t *o, struct arena *a)
{
	const json_int_t port = json_integer_value(json_object_get(o, "port"));
	struct outcome_probe p = {.port = (uint16_t)port};

	if (port != p.port || !ip_parse(lines_json_text(o, "to"), &p.to))
		return (struct outcome_probe){0};
	ip_parse(lines_json_text(o, "from"), &p.from);
	if (json_is_string(json_object_get(o, "name")))
		p.name = copy_text(o, "name", a);
	return p;
}

/* Agents report outcomes since 0.5.0, "has_pods" and "pending" since 0.6.0, and "observer" and
 * "probe" since 0.7.0. */
static struct outcome read_outcome(const json_t *o, struct arena *a)
{
	struct outcome r = {.reason = o ? copy_text(o, "reason", a) : NULL,
			    .is_pending = json_is_true(json_object_get(o, "pending"))};

	for (enum outcome_state s = 0; s < OUTCOME_STATE__COUNT && !r.is_pending; s++) {
		if (strcmp(lines_json_text(o, "state"), outcome_state_names[s]) == 0)
			r.state = s;
	}
	for (enum outcome_observer by = OUTCOME_BY_NODE; by < OUTCOME_OBSERVER__COUNT; by++) {
		if (strcmp(lines_json_text(o, "observer"), outcome_observer_names[by]) == 0)
			r.observer = by;
	}
	r.probe = read_probe(json_object_get(o, "probe"), a);
	return r;
}

struct status_summary *status_summary_read(const char *json, struct arena *a)
{
	json_auto_t *status = json_loads(json, JSON_DISABLE_EOF_CHECK, NULL);
	const json_t *outcomes = json_object_get(status, "outcomes");
	struct status_summary *s;

	if (!json_is_object(status))
		return NULL;
	s = arena_new(a, struct status_summary);
	*s = (struct status_summary){
		.is_ready = json_is_true(json_object_get(status, "ready")),
		.is_idle = json_is_false(json_object_get(status, "has_pods")),
		.problem =
			json_object_get(status, "problem") ? copy_text(status, "problem", a) : NULL,
		.problem_id = fault_of_condition(lines_json_text(status, "problem_id"), NULL),
		.version = copy_text(status, "version", a),
	};
	read_settings(status, a, s->setting);
	read_notes(status, a, s);
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++)
		s->outcomes[id] =
			read_outcome(json_object_get(outcomes, outcome_kinds[id].name), a);
	return s;
}

static bool is_needed(const char *key)
{
	static const char keys[] =
		"ready\nproblem\nproblem_id\nconditions\nid\nfault\nseverity\ntext\npeer\n"
		"has_pods\noutcomes\nstate\npending\nreason\n"
		"observer\nprobe\nfrom\nto\nport\nname\n"
		"backend\ntype\nchange\nnever_in_clear\nshortcut\nfast_path\non\n"
		"network_policy\ncluster\nmode\nin_force\npolicies\n"
		"families\nipv6\nenabled\nworks";

	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		if (strcmp(key, outcome_kinds[id].name) == 0)
			return true;
	}
	return text_has_line(keys, key, strlen(key));
}

static void reduce(json_t *o)
{
	const char *key;
	json_t *value;
	void *next;

	for (size_t i = 0; i < json_array_size(o); i++)
		reduce(json_array_get(o, i));
	json_object_foreach_safe(o, next, key, value)
	{
		if (is_needed(key))
			reduce(value);
		else
			json_object_del(o, key);
	}
}

char *status_summary_reduce(const char *json)
{
	json_auto_t *status = json_loads(json, 0, NULL) ?: json_object();

	reduce(status);
	json_object_set_new(status, "version", json_string(LODEN_VERSION));
	return MUST(json_dumps(status, JSON_COMPACT));
}
