/* SPDX-License-Identifier: Apache-2.0 */
#include "view/report_page.h"

#include <string.h>

#include "base/buffer.h"
#include "view/report_map.h"
#include "wire/status/page_drawing.h"
#include "wire/status/page_html.h"

#define ENTRY_SIZE (64u << 10)
#define WIDE_NODES 6 /* with more nodes, the matrix of paths has narrow columns */

static const char style[] =
	"[hidden],.gone{display:none!important}.sums{margin-top:1.25rem}.sums b{color:var(--now)}"
	"h2{margin-top:1.5rem}.faults li:first-child{margin-top:1.25rem}"
	".faults p:first-child{font-weight:600}.faults li p+p{margin-top:.15rem}"
	/* the table of nodes */
	".nodes{font-size:.875rem;white-space:nowrap}.nodes tbody th{min-width:0}"
	".nodes td,.nodes th{vertical-align:middle;padding:.25rem .6rem .25rem 0}"
	".nodes .to{text-align:center;padding:.25rem .4rem}.nodes span,.nodes b{margin:0}"
	".nodes td.to{border:2px solid var(--card);color:var(--now);"
	"background:color-mix(in srgb,var(--now) 14%,transparent)}"
	".nodes td.to.bad,.nodes td.to.part{background:var(--now);color:var(--card);"
	"font-weight:700}"
	".many,.many thead th{font-size:.75rem;line-height:1.2;vertical-align:bottom}"
	".many .to{padding:0;min-width:1.25rem}.many thead th.to{vertical-align:bottom}"
	".many thead span{writing-mode:vertical-rl;rotate:180deg}"
	".nodes:not(.many) thead span::before{content:'to '}"
	/* On a narrow screen, the matrix of paths shows only symbols, and the columns with settings
	 * are hidden. */
	"@media(max-width:40rem){.nodes tr>:nth-child(3),.nodes tr>:nth-child(4){display:none}"
	".nodes tbody th{white-space:normal;min-width:5.5rem}"
	".nodes thead th{vertical-align:bottom}"
	".nodes thead span{writing-mode:vertical-rl;rotate:180deg}"
	".nodes:not(.many) td.to{font-size:0;min-width:1.5rem;padding:0}"
	".nodes:not(.many) td.to[title]::before{font-size:.875rem;content:var(--sign)}"
	"td.soft{--sign:'?'}td.ok{--sign:'\\2713'}td.part{--sign:'!'}td.bad{--sign:'\\d7'}}"
	/* the map of workloads */
	"#filter{display:flex;flex-wrap:wrap;gap:.5rem 1rem;align-items:center;margin:.6rem 0}"
	"#words{flex:1;min-width:18rem;font:inherit;padding:.35rem .7rem;color:inherit;"
	"background:var(--card);border:1px solid var(--soft);border-radius:.4rem}"
	"details.card{margin-bottom:.3rem;padding:.35rem 1.1rem}summary,.flows g g{cursor:pointer}"
	"summary small{margin-left:.75rem}"
	"summary span{float:right;margin-left:1rem;color:var(--now);font-weight:700}"
	"details:has(div[hidden])[open]::after{content:'Nothing but DNS and probes was recorded.';"
	"color:var(--soft)}"
	".flows{margin:.25rem 0 .5rem}.flows+table td{padding:.25rem .75rem .25rem 0}";

static const struct {
	const char *class, *word, *sign;
} states[REACH__COUNT] = {
	[REACH_UNKNOWN] = {"soft", "no reply yet", "?"},
	[REACH_ANSWERS] = {"ok", "ok", "&check;"},
	[REACH_SMALL] = {"part", "only small packets", "!"},
	[REACH_SILENT] = {"bad", "lost", "&times;"},
};

enum health {
	HEALTH_OK,
	HEALTH_AFFECTED, /* the node's only problem is that it cannot reach a faulty node */
	HEALTH_DEGRADED,
	HEALTH_UNKNOWN,
	HEALTH_NOT_READY,
	HEALTH__COUNT,
};

static const struct {
	const char *class, *word;
} healths[HEALTH__COUNT] = {
	[HEALTH_OK] = {"ok", "ready"},
	[HEALTH_AFFECTED] = {"soft", "affected"},
	[HEALTH_DEGRADED] = {"part", "degraded"},
	[HEALTH_UNKNOWN] = {"part", "unknown"},
	[HEALTH_NOT_READY] = {"bad", "not ready"},
};

static enum health health_of(const struct overview_node *n)
{
	if (!n->record->source)
		return HEALTH_UNKNOWN;
	if (n->lost_peer && n->status.is_ready)
		return HEALTH_AFFECTED;
	if (!n->status.is_ready)
		return HEALTH_NOT_READY;
	return overview_needs_attention(n) ? HEALTH_DEGRADED : HEALTH_OK;
}

struct tally {
	size_t n_nodes[HEALTH__COUNT];
	size_t n_probed, n_paths[REACH__COUNT];
};

static struct tally tally_of(const struct report_input *in)
{
	struct tally sum = {0};

	for (size_t i = 0; i < in->nodes.n; i++) {
		sum.n_nodes[health_of(&in->nodes.v[i])]++;
		for (const struct report_path *p = in->paths[i]; p < in->paths[i] + in->nodes.n;
		     p++) {
			sum.n_probed += p->probed;
			sum.n_paths[p->state] += p->probed;
		}
	}
	return sum;
}

/* Chooses the headline. The headline says "works" only if a probe was answered, and is only about
 * the queried nodes. */
static struct page_html_top top_of(const struct report_input *in, const struct tally *sum)
{
	if (sum->n_nodes[HEALTH_NOT_READY])
		return (struct page_html_top){PAGE_HTML_BAD, "Not all nodes are ready"};
	if (sum->n_paths[REACH_SILENT] || sum->n_paths[REACH_SMALL])
		return (struct page_html_top){PAGE_HTML_BAD,
					      "Pod traffic between some nodes fails"};
	if (sum->n_nodes[HEALTH_UNKNOWN])
		return (struct page_html_top){PAGE_HTML_PART, "The state of some nodes is unknown"};
	if (sum->n_nodes[HEALTH_DEGRADED])
		return (struct page_html_top){PAGE_HTML_PART, "The pod network is degraded"};
	if (!sum->n_paths[REACH_ANSWERS])
		return (struct page_html_top){PAGE_HTML_OK, "The pod network is set up"};
	if (in->nodes.n < in->n_cluster)
		return (struct page_html_top){PAGE_HTML_OK,
					      "The pod network works on the checked nodes"};
	return (struct page_html_top){PAGE_HTML_OK, "The pod network works"};
}

static void add_top(struct text *t, const struct report_page *p, const struct tally *sum,
		    const char *script, struct arena *a)
{
	struct page_html_top top = top_of(&p->input, sum);
	char hashes[400] = "";
	struct text allowed = TEXT(hashes);

	page_html_hash(&allowed, page_html_style);
	text_add(&allowed, " ");
	page_html_hash(&allowed, style);
	text_add(&allowed, "; script-src ");
	page_html_hash(&allowed, script);
	top.subject = p->cluster;
	top.head = arena_printf(
		a,
		"<meta http-equiv=\"Content-Security-Policy\" content=\"default-src "
		"'none'; img-src data:; base-uri 'none'; form-action 'none'; style-src "
		"%s\">\n<style>%s</style>\n",
		hashes, style);
	page_html_begin(t, &top);
	if (p->input.nodes.n < p->input.n_cluster)
		text_add(t, "<p>This report checks the worst %zu of %zu nodes.</p>",
			 p->input.nodes.n, p->input.n_cluster);
	text_add(t, PAGE_HTML_TOP_END);
}

static void add_tile(struct text *t, const char *name, size_t n, size_t of, const char *what)
{
	text_add(t, "<div><dt>%s</dt><dd class=\"%s\"><b>%zu of %zu</b></dd><dd>%s</dd></div>\n",
		 name, n < of ? "part" : "", n, of, what);
}

static void add_cell(struct text *t, const struct report_path *p, bool wide)
{
	if (!p->probed) {
		text_add(t, "<td class=\"to\"></td>");
		return;
	}
	text_add(t, "<td class=\"to %s\" title=\"", states[p->state].class);
	page_html_text(t, p->why[0] ? p->why : states[p->state].word);
	if (wide && p->state == REACH_ANSWERS && p->took_us)
		text_add(t, "\">%u.%02u ms</td>", p->took_us / 1000, p->took_us % 1000 / 10);
	else
		text_add(t, "\">%s</td>", wide ? states[p->state].word : states[p->state].sign);
}

static void add_matrix(struct text *t, const struct report_input *in)
{
	const struct overview_node *end = in->nodes.v + in->nodes.n;
	const bool wide = in->nodes.n <= WIDE_NODES;

	text_add(t,
		 "<div class=\"card\">\n<table class=\"nodes%s\">\n<thead><tr><th>Node</th>"
		 "<th>State</th><th>Backend</th><th>Policies</th>",
		 wide ? "" : " many");
	for (const struct overview_node *n = in->nodes.v; n < end; n++) {
		text_add(t, "<th class=\"to\">");
		page_html_element(t, "span", n->name);
		text_add(t, "</th>");
	}
	text_add(t, "</tr></thead>\n<tbody>\n");
	for (const struct overview_node *n = in->nodes.v; n < end; n++) {
		text_add(t, "<tr>");
		page_html_element(t, "th", n->name);
		text_add(t, "<td class=\"%s\"><b>%s</b></td>", healths[health_of(n)].class,
			 healths[health_of(n)].word);
		page_html_element(t, "td", n->status.setting[SETTING_BACKEND]);
		page_html_element(t, "td", n->status.setting[SETTING_POLICIES]);
		for (size_t to = 0; to < in->nodes.n; to++)
			add_cell(t, &in->paths[n - in->nodes.v][to], wide);
		text_add(t, "</tr>\n");
	}
	text_add(t, "</tbody>\n</table>\n<small>Each row probes the nodes of the columns. An empty "
		    "cell was not probed.</small></div>\n");
}

/* Writes the entries of the overview. The first entry includes the command to run next. */
static void add_faults(struct text *t, const struct overview *o, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	char *buf = arena_array(a, char, ENTRY_SIZE);

	text_add(t, "<ul class=\"faults\">\n");
	for (const struct overview_node *n = o->v; n < o->v + o->n_faults; n++) {
		if (!overview_begins_entry(o, n))
			continue;
		overview_add_entry(o, n, "", &(struct text){buf, ENTRY_SIZE});
		text_add(t, "<li class=\"%s\">", healths[health_of(n)].class);
		for (const char *rest = buf, *line; (line = buffer_next_line(&copy, &rest));)
			page_html_element(t, "p", line);
		if (n == o->v) {
			overview_add_next(o, &(struct text){buf, ENTRY_SIZE});
			page_html_element(t, "code", buf);
		}
		text_add(t, "</li>\n");
	}
	text_add(t, "</ul>\n");
}

void report_page_format(const struct report_page *p, struct arena *a, struct text *t)
{
	const char *script = arena_printf(a, "%s%s", page_drawing_script, report_map_script);
	const struct report_map *map = report_map_new(&p->history, p->namespace, a);
	const struct tally sum = tally_of(&p->input);

	add_top(t, p, &sum, script, a);
	add_faults(t, &p->input.nodes, a);
	text_add(t, "<dl class=\"sums\">\n");
	add_tile(t, "Nodes", sum.n_nodes[HEALTH_OK], p->input.nodes.n, "are healthy");
	add_tile(t, "Probed paths", sum.n_paths[REACH_ANSWERS], sum.n_probed, "between nodes work");
	report_map_add_tiles(map, t);
	text_add(t, "</dl>\n<section>\n<h2>Nodes</h2>\n");
	add_matrix(t, &p->input);
	text_add(t, "</section>\n");
	report_map_add(map, t);
	if (p->no_policies)
		page_html_element(t, "p",
				  arena_printf(a, "The policies behind the drops are not known: %s",
					       p->no_policies));
	text_add(t,
		 "<footer>As of %s, by Loden %s.</footer>\n<script>%s</script>\n</body>\n</html>\n",
		 TEXT_TIME(p->now_s), LODEN_VERSION, script);
}
