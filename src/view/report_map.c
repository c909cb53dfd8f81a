/* SPDX-License-Identifier: Apache-2.0 */
#include "view/report_map.h"

#include <stdlib.h>
#include <string.h>

#include "diag/model/flow_words.h"
#include "wire/status/page_drawing.h"
#include "wire/status/page_html.h"

/* The most rows in all tables together. A row and its line in the drawing take about 400 bytes. */
#define ROWS_MAX    20000
/* The namespaces are collapsed at first if the map has more than OPEN_ROWS rows that are not
 * routine, and more than OPEN_SPACES namespaces. */
#define OPEN_ROWS   60
#define OPEN_SPACES 4
#define GAPS_MAX    10
#define DNS_PORT    53

const char report_map_script[] =
	"const $ = id => document.getElementById(id);\n"
	"function filter() {\n"
	"  const words = $('words').value.toLowerCase().split(/\\s+/).filter(w => w);\n"
	"  const narrowed = words.length > 0 || $('drops').checked;\n"
	"  let any = false;\n"
	"  for (const space of document.querySelectorAll('details')) {\n"
	"    const shown = new Set(), svg = space.querySelector('svg');\n"
	"    for (const row of space.querySelectorAll('tbody tr')) {\n"
	"      const text = [...row.cells].slice(0, 4).map(c => c.textContent).join(' ');\n"
	"      const kind = row.dataset.kind;\n"
	"      const wanted = $('drops').checked ? kind == 'drop' :\n"
	"        kind != 'routine' || $('routine').checked;\n"
	"      row.hidden = !wanted || !words.every(w => text.toLowerCase().includes(w));\n"
	"      if (!row.hidden) shown.add(row.dataset.line);\n"
	"    }\n"
	"    if (svg) redraw(svg, shown);\n"
	"    space.querySelector('div').hidden = !shown.size;\n"
	"    space.hidden = narrowed && !shown.size;\n"
	"    space.open = shown.size > 0 && (narrowed || 'open' in space.dataset);\n"
	"    any ||= !space.hidden;\n"
	"  }\n"
	"  $('nothing').hidden = any;\n"
	"}\n"
	"if ($('filter')) {\n"
	"  $('filter').hidden = false;\n"
	"  $('filter').oninput = filter;\n"
	"  for (const g of document.querySelectorAll('.flows g g')) g.onclick = () => {\n"
	"    const name = g.firstChild.textContent;\n"
	"    if (name == 'outside') return;\n"
	"    $('words').value = name == 'nodes' ? 'node/' : name;\n"
	"    filter();\n"
	"    $('filter').scrollIntoView({block: 'nearest'});\n"
	"  };\n"
	"  filter();\n"
	"}\n";

/* The data of one namespace. A flow record is listed in the namespaces of both its source and its
 * destination. */
struct space {
	const char *name;
	size_t n_workloads;
	struct flow_record *records;
	size_t n, room, n_busy; /* n_busy counts the records for which is_routine() is false */
	unsigned long long counts[FLOW_VERDICT__COUNT];
};

struct report_map {
	const struct flow_history *history;
	struct arena *a;
	struct space *spaces;
	size_t n_spaces, room, n_workloads;
	unsigned long long counts[FLOW_VERDICT__COUNT];
};

/* Returns whether the record is an answered DNS query or probe from the pod's own node. Almost
 * every workload has such records, so they would distract from the other records. */
static bool is_routine(const struct flow_record *r)
{
	return r->verdict == FLOW_ALLOWED && r->answered &&
	       (r->from_own_node || r->port == DNS_PORT);
}

/* Returns the workload's namespace; NULL = `w` is NULL, or not on the map. */
static struct space *space_of(struct report_map *m, const struct workload *w)
{
	for (size_t i = 0; w && i < m->n_spaces; i++) {
		if (strcmp(m->spaces[i].name, w->namespace) == 0)
			return &m->spaces[i];
	}
	return NULL;
}

static void add_record(struct space *s, const struct flow_record *r, struct arena *a)
{
	s->records = arena_room(a, s->records, s->n, &s->room, sizeof(*r));
	s->records[s->n++] = *r;
	s->n_busy += !is_routine(r);
	s->counts[r->verdict] += r->count;
}

static int by_drops(const void *one, const void *other)
{
	const struct space *a = one, *b = other;

	return !a->counts[FLOW_DROPPED] - !b->counts[FLOW_DROPPED] ?:
		!a->counts[FLOW_WOULD_DROP] - !b->counts[FLOW_WOULD_DROP] ?:
		!a->n_busy - !b->n_busy ?: strcmp(a->name, b->name);
}

const struct report_map *report_map_new(const struct flow_history *h, const char *only,
					struct arena *a)
{
	struct report_map *m = arena_new(a, struct report_map);

	*m = (struct report_map){h, a};
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct workload *w = h->workloads[i];

		if (only && strcmp(w->namespace, only) != 0)
			continue;
		if (!space_of(m, w)) {
			m->spaces =
				arena_room(a, m->spaces, m->n_spaces, &m->room, sizeof(*m->spaces));
			m->spaces[m->n_spaces++] = (struct space){w->namespace};
		}
		space_of(m, w)->n_workloads++;
		m->n_workloads++;
	}
	for (size_t i = 0; i < h->n_records; i++) {
		const struct flow_record *r = &h->records[i];
		struct space *from = space_of(m, r->from.workload),
			     *to = space_of(m, r->to.workload);

		if (from)
			add_record(from, r, a);
		if (to && to != from)
			add_record(to, r, a);
		m->counts[r->verdict] += from || to ? r->count : 0;
	}
	if (m->n_spaces)
		qsort(m->spaces, m->n_spaces, sizeof(*m->spaces), by_drops);
	return m;
}

void report_map_add_tiles(const struct report_map *m, struct text *t)
{
	const enum flow_verdict worst = m->counts[FLOW_WOULD_DROP] && !m->counts[FLOW_DROPPED]
						? FLOW_WOULD_DROP
						: FLOW_DROPPED;

	if (!m->history->n_recording)
		return;
	text_add(t,
		 "<div><dt>Workloads</dt><dd>%zu</dd><dd>in %zu namespace%s</dd></div>\n"
		 "<div><dt>Policies</dt><dd class=\"%s\"><b>%llu</b></dd><dd>%s</dd></div>\n",
		 m->n_workloads, m->n_spaces, m->n_spaces == 1 ? "" : "s",
		 m->counts[worst] ? page_drawing_classes[worst] : "", m->counts[worst],
		 worst == FLOW_DROPPED ? "connections denied" : "would be dropped");
}

/* ---- one namespace ---- */

/* Sorts the most frequent drops first, and routine records last, because long lists are
 * truncated. */
static int by_interest(const void *one, const void *other)
{
	const struct flow_record *a = one, *b = other;

	if (a->verdict == b->verdict && a->verdict != FLOW_ALLOWED && a->count != b->count)
		return a->count > b->count ? -1 : 1;
	return b->verdict - a->verdict ?: is_routine(a) - is_routine(b) ?: flow_words_compare(a, b);
}

/* Returns the label of a source or destination in the drawing. All nodes share one label, and all
 * outside addresses share another. Only the table shows them separately. */
static const char *point_of(const struct flow_end *e, struct arena *a)
{
	if (e->kind == FLOW_END_NODE)
		return "nodes";
	if (e->kind == FLOW_END_OUTSIDE || e->kind == FLOW_END_MANY)
		return "outside";
	return flow_words_end(e, a);
}

/* Adds the record to a line of the drawing, and returns that line's index. */
static size_t draw(struct page_drawing_line *lines, size_t *n, const struct flow_record *r,
		   struct arena *a)
{
	const char *from = point_of(&r->from, a), *to = point_of(&r->to, a);
	size_t i = 0;

	while (i < *n && (lines[i].verdict != r->verdict || strcmp(lines[i].from, from) != 0 ||
			  strcmp(lines[i].to, to) != 0))
		i++;
	if (i == *n)
		lines[(*n)++] = (struct page_drawing_line){from, to, r->verdict};
	lines[i].count += r->count;
	return i;
}

static void add_row(struct text *t, const struct flow_record *r, size_t line, struct arena *a)
{
	static const char *const verdicts[FLOW_VERDICT__COUNT] = {[FLOW_ALLOWED] = "allowed",
								  [FLOW_WOULD_DROP] =
									  "would be dropped",
								  [FLOW_DROPPED] = "denied"};
	const bool allowed = r->verdict == FLOW_ALLOWED;
	const char *kind = is_routine(r) ? "routine" : "";

	text_add(t, "<tr data-line=\"%zu\" data-kind=\"%s\">", line, allowed ? kind : "drop");
	page_html_element(t, "td", flow_words_end(&r->from, a));
	page_html_element(t, "td", flow_words_end(&r->to, a));
	page_html_element(t, "td", flow_words_port(r, a));
	text_add(t, "<td class=\"%s\"><b>%s</b>", page_drawing_classes[r->verdict],
		 allowed && !r->answered ? "no reply" : verdicts[r->verdict]);
	if (r->deniers)
		page_html_element(t, "small", arena_printf(a, "now by %s", r->deniers));
	else if (r->is_allowed_now)
		page_html_element(t, "small", "allowed now");
	text_add(t, "</td><td>%llu</td><td>%s</td></tr>\n", (unsigned long long)r->count,
		 TEXT_TIME(r->last_s));
}

static void add_connections(struct text *t, const struct space *s, size_t n)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct page_drawing_line *lines = arena_array(&a, struct page_drawing_line, n);
	size_t *line_of = arena_array(&a, size_t, n), n_lines = 0;

	qsort(s->records, s->n, sizeof(*s->records), by_interest);
	for (size_t i = 0; i < n; i++)
		line_of[i] = draw(lines, &n_lines, &s->records[i], &a);
	page_drawing_add(t, lines, n_lines, s->name);
	text_add(t, "<table>\n<thead><tr><th>From</th><th>To</th><th>Port</th><th>Verdict</th>"
		    "<th>Count</th><th>Last seen</th></tr></thead>\n<tbody>\n");
	for (size_t i = 0; i < n; i++)
		add_row(t, &s->records[i], line_of[i], &a);
	text_add(t, "</tbody>\n</table>\n");
}

static void add_space(struct text *t, const struct space *s, size_t n_rows, bool open)
{
	text_add(t, "<details class=\"card\"%s><summary>", open ? " open data-open" : "");
	page_html_element(t, "b", s->name);
	text_add(t, "<small>%zu workload%s, %llu allowed connections</small>", s->n_workloads,
		 s->n_workloads == 1 ? "" : "s", s->counts[FLOW_ALLOWED]);
	if (s->counts[FLOW_DROPPED])
		text_add(t, "<span class=\"bad\">%llu denied</span>", s->counts[FLOW_DROPPED]);
	if (s->counts[FLOW_WOULD_DROP])
		text_add(t, "<span class=\"part\">%llu would be dropped</span>",
			 s->counts[FLOW_WOULD_DROP]);
	text_add(t, "</summary>\n<div>\n");
	if (n_rows)
		add_connections(t, s, n_rows);
	text_add(t, "</div>\n");
	if (n_rows < s->n)
		text_add(
			t,
			"<small>%zu more rows are not shown, and not searched. kubectl loden flows "
			"lists them.</small>",
			s->n - n_rows);
	text_add(t, "</details>\n");
}

/* ---- all namespaces ---- */

static void add_coverage(const struct report_map *m, struct text *t)
{
	const struct flow_history *h = m->history;

	text_add(t, "<p><small>Recorded from %s to %s on %zu of %zu nodes.", TEXT_TIME(h->from_s),
		 TEXT_TIME(h->to_s), h->n_recording, h->n_nodes);
	for (size_t i = 0; i < MIN(h->n_gaps, (size_t)GAPS_MAX); i++) {
		text_add(t, "<br>Gap: ");
		page_html_text(t, flow_words_gap(&h->gaps[i], m->a));
	}
	if (h->n_gaps > GAPS_MAX)
		text_add(t, "<br>There are %zu more gaps.", h->n_gaps - GAPS_MAX);
	text_add(t, "</small></p>\n");
}

void report_map_add(const struct report_map *m, struct text *t)
{
	size_t n_busy = 0;

	text_add(t, "<section>\n<h2>Workloads</h2>\n");
	if (!m->history->n_recording) {
		text_add(t,
			 "<p class=\"card\">No node has a flow history. To record one, set the key "
			 "<b>flow-history: 7d</b> in Loden's ConfigMap.</p>\n</section>\n");
		return;
	}
	text_add(t,
		 "<div id=\"filter\" hidden><input id=\"words\" type=\"search\" "
		 "aria-label=\"Filter\" "
		 "placeholder=\"Filter by name, address or port\">\n"
		 "<label><input id=\"drops\" type=\"checkbox\"> Only denied</label>\n"
		 "<label><input id=\"routine\" type=\"checkbox\"> DNS and probes</label></div>\n");
	for (size_t i = 0; i < m->n_spaces; i++)
		n_busy += m->spaces[i].n_busy;
	for (size_t i = 0; i < m->n_spaces; i++) {
		const size_t n_most = MIN(PAGE_DRAWING_LINES_MAX, ROWS_MAX / m->n_spaces);

		add_space(t, &m->spaces[i], MIN(m->spaces[i].n, n_most),
			  m->n_spaces <= OPEN_SPACES || n_busy <= OPEN_ROWS);
	}
	text_add(t, "<p id=\"nothing\" class=\"card\"%s>No connection matches.</p>\n",
		 m->n_spaces ? " hidden" : "");
	add_coverage(m, t);
	text_add(t, "</section>\n");
}
