/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/suggested.h"

#include <stdlib.h>
#include <string.h>

#include "diag/wire/yaml_writer.h"
#include "wire/lines_json.h"

#define LABEL_KEY    "loden-policy"
#define LABEL_VALUE  "suggested"
#define LAST_APPLIED "kubectl.kubernetes.io/last-applied-configuration"
#define SHOWN_NOTES  20 /* the most notes of one topic that are printed on standard error */

/* The JSON key and the heading of each topic. suggested_notes() prints a topic without a heading in
 * a special form, or not at all. */
static const struct {
	const char *key, *heading;
} topics[SUGGESTION_TOPIC__COUNT] = {
	[SUGGESTION_SOURCE] = {"source"},
	[SUGGESTION_WARNINGS] = {"warnings"},
	[SUGGESTION_GAPS] = {"gaps", "Gaps in the history:"},
	[SUGGESTION_SCANS] = {"scans", "Sources that look like scans:"},
	[SUGGESTION_ALLOWED] = {"allowed", "Dropped connections that this file allows:"},
	[SUGGESTION_LEFT_OUT] = {"left_out", "Recorded connections that get no rule:"},
	[SUGGESTION_SILENT] = {"silent"},
	[SUGGESTION_OWN_NODE] =
		{"own_node", "Ports that the pod's own node reached. kubelet's probes need no "
			     "rule. A hostNetwork client needs one if it moves to another node:"},
};

/* ---- policies as a tree ---- */

/* Sets the key, unless `value` is an empty list or mapping. Consumes the caller's reference to
 * `value`. */
static void set_unless_empty(json_t *o, const char *key, json_t *value)
{
	if (json_array_size(value) || json_object_size(value))
		json_object_set(o, key, value);
	json_decref(value);
}

static json_t *word_json(const char *s)
{
	return json_stringn(s, strcspn(s, " \n"));
}

static json_t *selector_json(const char *selector)
{
	json_t *o = json_object(), *labels = json_object(), *terms = json_array();

	for (struct netpol_term term; netpol_next_term(&selector, "", &term);) {
		if (!term.excludes && term.values)
			json_object_setn_new(labels, term.key, strcspn(term.key, " "),
					     word_json(term.values));
		else if (term.values)
			json_array_append_new(terms,
					      json_pack("{s:o, s:s, s:[o]}", "key",
							word_json(term.key), "operator", "NotIn",
							"values", word_json(term.values)));
		else
			json_array_append_new(terms,
					      json_pack("{s:o, s:s}", "key", word_json(term.key),
							"operator",
							term.excludes ? "DoesNotExist" : "Exists"));
	}
	set_unless_empty(o, "matchLabels", labels);
	set_unless_empty(o, "matchExpressions", terms);
	return o;
}

static json_t *peer_json(const struct netpol_peer *p)
{
	json_t *block, *except;
	char buf[CIDR_STRLEN];

	if (!p->is_block)
		return json_pack("{s:o*, s:o*}", "namespaceSelector",
				 p->namespaces ? selector_json(p->namespaces) : NULL, "podSelector",
				 p->pods ? selector_json(p->pods) : NULL);
	block = json_pack("{s:s}", "cidr",
			  cidr_is_set(&p->block) ? cidr_format(&p->block, buf) : "::/0");
	except = json_array();
	for (size_t i = 0; i < p->n_except; i++)
		json_array_append_new(except, json_string(cidr_format(&p->except[i], buf)));
	set_unless_empty(block, "except", except);
	return json_pack("{s:o}", "ipBlock", block);
}

static json_t *rule_json(const struct suggestion_rule *r, enum netpol_direction d, bool commented)
{
	json_t *peers, *ports, *rule;

	if (!r->n_peers && !r->n_ports)
		return json_object();
	peers = json_array();
	ports = json_array();
	for (size_t i = 0; i < r->n_peers; i++)
		json_array_append_new(peers, peer_json(&r->peers[i]));
	for (size_t i = 0; i < r->n_ports; i++)
		json_array_append_new(ports, json_pack("{s:s, s:i}", "protocol",
						       netpol_protocol_name(r->ports[i].protocol),
						       "port", r->ports[i].first));
	rule = json_pack("{s:o*, s:o}", YAML_WRITER_COMMENT,
			 commented ? lines_json(r->comment) : NULL, d == NETPOL_IN ? "from" : "to",
			 peers);
	set_unless_empty(rule, "ports", ports);
	return rule;
}

/* Returns the JSON of a new policy, still without rules and policyTypes. */
static json_t *new_policy_json(const struct suggestion *s, const struct suggestion_policy *p)
{
	json_t *labels = s->is_advice ? NULL : json_pack("{s:s}", LABEL_KEY, LABEL_VALUE);

	return json_pack("{s:{s:s, s:o, s:o*}, s:{s:o, s:[]}}", "metadata", "name", p->name,
			 "namespace", lines_json_string(s->namespace), "labels", labels, "spec",
			 "podSelector", selector_json(p->pods), "policyTypes");
}

/* Returns the parts of an existing policy that its author has written. Returns NULL if `text` is
 * not a list with a policy. */
static json_t *read_existing(const char *text)
{
	json_auto_t *o = json_loads(text, 0, NULL);
	json_t *labels = NULL, *annotations = NULL, *old_spec, *metadata, *spec;
	const char *name, *namespace;

	if (json_unpack(o, "{s:[{s:{s:s, s:s, s?o, s?o}, s:o}]}", "items", "metadata", "name",
			&name, "namespace", &namespace, "labels", &labels, "annotations",
			&annotations, "spec", &old_spec) < 0 ||
	    !json_is_array(json_object_get(old_spec, "policyTypes")))
		return NULL;
	json_object_del(annotations, LAST_APPLIED);
	metadata = json_pack("{s:s, s:s}", "name", name, "namespace", namespace);
	set_unless_empty(metadata, "labels", json_incref(labels));
	set_unless_empty(metadata, "annotations", json_incref(annotations));
	spec = json_object();
	json_object_update(spec, old_spec);
	return json_pack("{s:o, s:o}", "metadata", metadata, "spec", spec);
}

bool suggested_can_extend(const char *existing)
{
	json_auto_t *o = read_existing(existing);

	return o;
}

bool suggested_is_managed(const char *existing)
{
	json_auto_t *o = json_loads(existing, 0, NULL);
	const json_t *policy = json_array_get(json_object_get(o, "items"), 0);
	const json_t *metadata = json_object_get(policy, "metadata");
	const json_t *writers = json_object_get(metadata, "managedFields");

	for (size_t i = 0; i < json_array_size(writers); i++) {
		const json_t *writer = json_array_get(writers, i);
		const bool has_written_spec =
			json_object_get(json_object_get(writer, "fieldsV1"), "f:spec");

		if (has_written_spec && !text_begins(lines_json_text(writer, "manager"), "kubectl"))
			return true;
	}
	return json_array_size(json_object_get(metadata, "ownerReferences")) > 0;
}

static void add_policy_type(json_t *types, enum netpol_direction d)
{
	json_auto_t *type = json_string(d == NETPOL_IN ? "Ingress" : "Egress");

	for (size_t i = 0; i < json_array_size(types); i++) {
		if (json_equal(json_array_get(types, i), type))
			return;
	}
	json_array_append(types, type);
}

static json_t *policy_json(const struct suggestion *s, size_t n, bool commented)
{
	const struct suggestion_policy *p = &s->policies[n];
	json_t *o = json_pack("{s:o*, s:s, s:s}", YAML_WRITER_COMMENT,
			      commented ? lines_json(p->comment) : NULL, "apiVersion",
			      "networking.k8s.io/v1", "kind", "NetworkPolicy");
	json_t *spec;

	json_object_update_new(o, p->extends ? read_existing(p->existing) : new_policy_json(s, p));
	spec = json_object_get(o, "spec");
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		json_t *rules = json_array();

		if (p->isolates[d])
			add_policy_type(json_object_get(spec, "policyTypes"), d);
		json_array_extend(rules, json_object_get(spec, netpol_direction_names[d]));
		for (size_t i = 0; i < p->n_rules[d]; i++)
			json_array_append_new(rules, rule_json(&p->rules[d][i], d, commented));
		set_unless_empty(spec, netpol_direction_names[d], rules);
	}
	return o;
}

static json_t *notes_json(const struct suggestion_notes *notes)
{
	json_t *all = json_array();

	for (size_t i = 0; i < notes->n; i++)
		json_array_append_new(all, lines_json_string(notes->v[i]));
	if (notes->n_more)
		json_array_append_new(all, json_sprintf("and %zu more", notes->n_more));
	return all;
}

static json_t *closed_json(const struct suggestion_closed *closed)
{
	json_t *all = json_array();

	for (const struct suggestion_closed_port *p = closed->v; p < closed->v + closed->n; p++)
		json_array_append_new(
			all, json_pack("{s:o, s:o, s:s, s:o}", "kind", lines_json_string(p->kind),
				       "workload", lines_json_string(p->workload), "port", p->port,
				       "service",
				       p->service ? lines_json_string(p->service) : json_null()));
	return all;
}

void suggested_json(const struct suggestion *s, struct text *t)
{
	json_t *items = json_array(), *notes = json_object();
	char *text;

	for (size_t i = 0; i < s->n_policies; i++)
		json_array_append_new(items, policy_json(s, i, false));
	for (size_t i = 0; i < SUGGESTION_TOPIC__COUNT; i++)
		json_object_set_new(notes, topics[i].key, notes_json(&s->notes[i]));
	text = lines_json_print(json_pack("{s:s, s:s, s:o, s:o, s:o}", "apiVersion", "v1", "kind",
					  "List", "notes", notes, "closed_ports",
					  closed_json(&s->closed), "items", items));
	text_add(t, "%s\n", text);
	free(text);
}

void suggested_yaml(const struct suggestion *s, struct text *t)
{
	if (!s->is_advice)
		text_add(t, "# Suggested by Loden. Preview them: kubectl loden policy try FILE\n");
	for (size_t i = 0; i < s->n_policies; i++) {
		json_t *policy = policy_json(s, i, true);

		yaml_writer_document(policy, t);
		json_decref(policy);
	}
}

void suggested_advice(const struct suggestion_advice *advice, struct text *t)
{
	if (advice->obstacle)
		text_add(t, "No policy is suggested: %s.\n", advice->obstacle);
	if (advice->n)
		text_add(t, "This would allow it (kubectl apply -f -):\n");
	for (size_t i = 0; i < advice->n; i++)
		suggested_yaml(advice->v[i], t);
}

/* ---- the notes as text ---- */

static void add_note(struct text *t, const char *before, const char *note)
{
	text_add(t, "%s", before);
	text_add_escaped_whole(t, note);
	text_add(t, "\n");
}

static void add_topic(struct text *t, const char *heading, const struct suggestion_notes *notes)
{
	const size_t n = MIN(notes->n, (size_t)SHOWN_NOTES);

	if (n)
		text_add(t, "%s\n", heading);
	for (size_t i = 0; i < n; i++)
		add_note(t, "  ", notes->v[i]);
	if (n < notes->n)
		text_add(t, "  and %zu more; -o json lists up to %d\n",
			 notes->n - n + notes->n_more, LIMIT_SUGGESTION_NOTES);
}

void suggested_notes(const struct suggestion *s, struct text *t)
{
	const struct suggestion_notes *notes = s->notes;

	for (size_t i = 0; i < notes[SUGGESTION_SOURCE].n; i++)
		add_note(t, "", notes[SUGGESTION_SOURCE].v[i]);
	for (size_t i = 0; i < SUGGESTION_TOPIC__COUNT; i++) {
		if (topics[i].heading)
			add_topic(t, topics[i].heading, &notes[i]);
	}
	if (s->closed.warning)
		add_note(t, "warning: ", s->closed.warning);
	for (size_t i = 0; i < notes[SUGGESTION_WARNINGS].n; i++)
		add_note(t, "warning: ", notes[SUGGESTION_WARNINGS].v[i]);
}
