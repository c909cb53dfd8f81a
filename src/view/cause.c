/* SPDX-License-Identifier: Apache-2.0 */
#include "view/cause.h"

#include <string.h>

#include "model/faults/template.h"
#include "view/json_writer.h"
#include "view/log_error.h"
#include "wire/lines_json.h"

#define LABEL	      "%-11s "
#define FIX_LINES_MAX 20

/* ---- the verdict of why ---- */

static enum fault fault_with_why_id(const char *id)
{
	for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
		if (fault_rows[f].why.id && strcmp(fault_rows[f].why.id, id) == 0)
			return f;
	}
	return FAULT_NONE;
}

static const char *read_fix(const json_t *lines, struct arena *a)
{
	const char *fix = "";

	for (size_t i = 0; i < MIN(json_array_size(lines), (size_t)FIX_LINES_MAX); i++)
		fix = arena_printf(a, "%s%s\n", fix,
				   json_string_value(json_array_get(lines, i)) ?: "");
	return fix;
}

struct cause_trace cause_read_trace(const char *json, bool has_proof, struct arena *a)
{
	json_auto_t *why = json_loads(json, JSON_DISABLE_EOF_CHECK, NULL);
	const char *result = lines_json_text(why, "result"), *id = lines_json_text(why, "cause");
	const char *name = lines_json_text(why, "fault"); /* agents send "fault" since 0.7.0 */
	struct cause_trace t = {
		.observed = fault_with_why_id(id),
		.fault = log_error_quote(*name ? name : id, a),
		.headline = log_error_quote(lines_json_text(why, "headline"), a),
		.evidence = log_error_quote(lines_json_text(why, "evidence"), a),
		.fix = read_fix(json_object_get(why, "fix"), a),
	};

	if (strcmp(result, "ok") == 0)
		t.result = CAUSE_ARRIVES;
	else if (strcmp(result, "broken") == 0 && has_proof && *t.headline)
		t.result = CAUSE_PROVEN;
	return t;
}

/* ---- kubelet's clusterDNS ---- */

static bool read_ip(const json_t *text, struct ip *ret)
{
	return json_is_string(text) && ip_parse(json_string_value(text), ret);
}

struct cause_trace cause_read_cluster_dns(const struct symptom *symptom, const char *configz,
					  const char *services, struct arena *a)
{
	json_auto_t *of_kubelet = json_loads(configz, 0, NULL);
	json_auto_t *list = json_loads(services, 0, NULL);
	const json_t *servers =
		json_object_get(json_object_get(of_kubelet, "kubeletconfig"), "clusterDNS");
	const json_t *items = json_object_get(list, "items");
	const json_t *spec = json_object_get(json_array_get(items, 0), "spec");
	const struct fault_row *row = &fault_rows[FAULT_CLUSTER_DNS_WRONG_ADDRESS];
	char *dns = arena_array(a, char, IP_STRLEN), right[IP_STRLEN], headline[200], fix[200];
	struct ip configured, service;

	if (!read_ip(json_array_get(servers, 0), &configured) || json_array_size(items) != 1 ||
	    !read_ip(json_object_get(spec, "clusterIP"), &service))
		return (struct cause_trace){0};
	if (!ip_eq(&configured, &symptom->to) || ip_eq(&configured, &service) ||
	    ip_is_v4(&configured) != ip_is_v4(&service))
		return (struct cause_trace){0};
	ip_format(&configured, dns);
	ip_format(&service, right);
	template_fill(row->doctor.message, TEMPLATE_OF("dns", dns, "right", right),
		      &TEXT(headline));
	template_fill_fix(row->fix, TEMPLATE_OF("right", right), &TEXT(fix));
	return (struct cause_trace){
		.result = CAUSE_PROVEN,
		.fault = row->name,
		.headline = arena_printf(a, "%s: %s", symptom->node, headline),
		.evidence = "pods query that address, and no Service rule translates it",
		.fix = arena_printf(a, "# on node %s:\n%s", symptom->node, fix),
		.node = symptom->node,
		.to = dns,
	};
}

/* ---- output ---- */

/* Replaces the first `n_replaced` bytes of `status` with `first`. */
static void insert(struct buffer *first, size_t n_replaced, struct buffer *status)
{
	buffer_add_text(first, buffer_text(status) + n_replaced);
	buffer_clear(status);
	buffer_add_text(status, buffer_text(first));
}

static void add_lines(const char *label, const char *lines, struct buffer *out)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *line; lines && (line = buffer_next_line(&copy, &lines)); label = "")
		buffer_printf(out, LABEL "%s\n", label, line);
}

void cause_insert_text(const struct cause *c, struct buffer *status)
{
	_cleanup_(buffer_fini) struct buffer out = {0};
	const struct cause_trace *t = &c->trace;

	if (t->result == CAUSE_PROVEN) {
		buffer_printf(&out, LABEL "%s  [%s]\n", "CAUSE", t->headline, t->fault);
		add_lines("", t->evidence, &out);
		if (t->from)
			buffer_printf(&out, LABEL "traced on %s, from %s to %s\n", "", t->node,
				      t->from, t->to);
	}
	if (c->log.program) {
		buffer_printf(&out, LABEL "%s%s\n", c->log.program, c->log.summary,
			      c->log.error || c->log.command ? ":" : "");
		add_lines("", c->log.error, &out);
		add_lines("", c->log.command, &out);
	}
	if (t->result == CAUSE_PROVEN)
		add_lines("do", t->fix, &out);
	if (out.len && c->symptom->fault == FAULT_NONE)
		buffer_printf(&out,
			      LABEL "%s has just lost a probe. It reports a fault if that lasts\n",
			      "note", c->symptom->node);
	insert(&out, 0, status);
}

static json_t *trace_json(const struct cause_trace *t)
{
	if (t->result != CAUSE_PROVEN)
		return NULL;
	return json_pack("{s:s, s:s, s:s, s:o, s:s, s:s?, s:s}", "fault", t->fault, "headline",
			 t->headline, "evidence", t->evidence, "fix", lines_json(t->fix), "node",
			 t->node, "from", t->from, "to", t->to);
}

static json_t *log_json(const struct cause_log *l)
{
	if (!l->program)
		return NULL;
	return json_pack("{s:s, s:s?, s:s?, s:o, s:s?, s:o}", "program", l->program, "pod", l->pod,
			 "node", l->node, "summary", lines_json_string(l->summary), "error",
			 l->error, "command", lines_json_or_null(l->command));
}

void cause_insert_json(const struct cause *c, struct buffer *status)
{
	_cleanup_(buffer_fini) struct buffer out = {0};
	const bool is_found = c->trace.result == CAUSE_PROVEN || c->log.program;

	if (!is_found || !text_begins(buffer_text(status), "{"))
		return;
	json_writer_member(&(struct json_writer){&out}, "cause",
			   json_pack("{s:s, s:s, s:o?, s:o?}", "node", c->symptom->node, "outcome",
				     outcome_kinds[c->symptom->outcome].name, "trace",
				     trace_json(&c->trace), "log", log_json(&c->log)));
	buffer_add_text(&out, ",");
	insert(&out, strlen("{"), status);
}
