/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/page_drawing.h"

#include <stdlib.h>
#include <string.h>

#include "wire/status/page_html.h"

/* The dimensions of the drawing. page_drawing_script has copies of these numbers, so change both
 * together. */
#define WIDTH	     820
#define COLUMN_WIDTH 290
#define ROW_HEIGHT   26
/* How far a dashed line curves downwards, in pixels. A solid line between the same two rows would
 * otherwise hide the dashed line. */
#define SAG	     12

#define LABEL_BYTES 32

const char *const page_drawing_classes[FLOW_VERDICT__COUNT] = {
	[FLOW_ALLOWED] = "pass", [FLOW_WOULD_DROP] = "part", [FLOW_DROPPED] = "bad"};

const char page_drawing_script[] =
	"function redraw(svg, shown) {\n"
	"  const paths = [...svg.querySelectorAll('path')];\n"
	"  for (const p of paths) p.classList.toggle('gone', !shown.has(p.dataset.line));\n"
	"  const kept = paths.filter(p => shown.has(p.dataset.line));\n"
	"  const [from, to] = ['from', 'to'].map(side => {\n"
	"    const used = new Set(kept.map(p => +p.dataset[side])), y = new Map();\n"
	"    svg.querySelectorAll(`.${side}>g`).forEach((g, row) => {\n"
	"      if (g.classList.toggle('gone', !used.has(row))) return;\n"
	"      y.set(row, (y.size + 1.5) * 26);\n"
	"      g.setAttribute('transform', `translate(0 ${y.get(row)})`);\n"
	"    });\n"
	"    return y;\n"
	"  });\n"
	"  for (const p of kept) {\n"
	"    const a = from.get(+p.dataset.from), b = to.get(+p.dataset.to);\n"
	"    const sag = p.classList.contains('pass') ? 0 : 12;\n"
	"    p.setAttribute('d', `M290 ${a}C410 ${a + sag} 410 ${b + sag} 530 ${b}`);\n"
	"  }\n"
	"  svg.setAttribute('viewBox', `0 0 820 ${(Math.max(from.size, to.size) + 1) * 26}`);\n"
	"}\n";

struct column {
	struct row {
		const char *name;
		/* sum_of_sources adds up the sources' row numbers. */
		uint32_t n_lines, sum_of_sources;
		enum flow_verdict worst;
	} rows[PAGE_DRAWING_LINES_MAX];

	size_t n;
};

/* Returns the index of the row with this name, and adds the row if it is new. */
static size_t place(struct column *c, const char *name)
{
	size_t i = 0;

	while (i < c->n && strcmp(c->rows[i].name, name) != 0)
		i++;
	if (i == c->n)
		c->rows[c->n++] = (struct row){name};
	return i;
}

/* Returns the y coordinate of a row's middle. The heading takes the space of one row. */
static size_t y_of(size_t row)
{
	return (row + 1) * ROW_HEIGHT + ROW_HEIGHT / 2;
}

/* Sorts targets with drops first, then by the average row of their sources, so fewer lines
 * cross. */
static int by_sources(const void *one, const void *other)
{
	const struct row *a = one, *b = other;

	if (a->worst != b->worst)
		return b->worst - a->worst;
	return (int)(a->sum_of_sources * b->n_lines) - (int)(b->sum_of_sources * a->n_lines)
		       ?: strcmp(a->name, b->name);
}

/* Adds a label. A long name loses its middle, because the pods of one Deployment differ only at the
 * end of their names. */
static void add_label(struct text *t, const char *name, const char *namespace)
{
	const bool is_home =
		namespace && text_begins(name, namespace) && name[strlen(namespace)] == '/';
	const char *shown = is_home ? name + strlen(namespace) + 1 : name;
	const size_t n = strlen(shown);
	char label[LABEL_BYTES + 1] = "";

	if (n > LABEL_BYTES)
		text_add(&TEXT(label), "%.*s...%s", LABEL_BYTES - 9, shown, shown + n - 6);
	else
		text_add(&TEXT(label), "%s", shown);
	text_add(t, "%s>", is_home ? " class=\"home\"" : "");
	page_html_text(t, label);
}

static void add_column(struct text *t, const struct column *c, bool left, const char *namespace)
{
	const int x = left ? COLUMN_WIDTH : WIDTH - COLUMN_WIDTH, x_text = x + (left ? -12 : 12);
	const char *side = left ? "from" : "to";

	text_add(t, "<g class=\"%s\"><text class=\"soft\" x=\"%d\" y=\"16\">%s</text>\n", side,
		 x_text, side);
	for (size_t i = 0; i < c->n; i++) {
		text_add(t, "<g transform=\"translate(0 %zu)\">", y_of(i));
		page_html_element(t, "title", c->rows[i].name);
		text_add(t, "<circle cx=\"%d\" r=\"4\"/><text x=\"%d\" y=\"5\"", x, x_text);
		add_label(t, c->rows[i].name, namespace);
		text_add(t, "</text></g>\n");
	}
	text_add(t, "</g>\n");
}

static void add_line(struct text *t, const struct page_drawing_line *l, size_t index, size_t from,
		     size_t to)
{
	const size_t sag = l->verdict == FLOW_ALLOWED ? 0 : SAG;

	text_add(t,
		 "<path class=\"%s%s\" d=\"M%d %zuC%d %zu %d %zu %d %zu\" data-line=\"%zu\" "
		 "data-from=\"%zu\" data-to=\"%zu\"/>\n",
		 page_drawing_classes[l->verdict], l->count >= 10 ? " busy" : "", COLUMN_WIDTH,
		 y_of(from), WIDTH / 2, y_of(from) + sag, WIDTH / 2, y_of(to) + sag,
		 WIDTH - COLUMN_WIDTH, y_of(to), index, from, to);
}

void page_drawing_add(struct text *t, const struct page_drawing_line *lines, size_t n,
		      const char *namespace)
{
	struct column from, to;

	from.n = to.n = 0;
	n = MIN(n, PAGE_DRAWING_LINES_MAX);
	for (size_t i = 0; i < n; i++) {
		struct row *target = &to.rows[place(&to, lines[i].to)];

		target->worst = MAX(target->worst, lines[i].verdict);
		target->n_lines++;
		target->sum_of_sources += (uint32_t)place(&from, lines[i].from);
	}
	qsort(to.rows, to.n, sizeof(*to.rows), by_sources);
	text_add(t, "<svg class=\"flows\" viewBox=\"0 0 %d %zu\" aria-hidden=\"true\">\n", WIDTH,
		 (MAX(from.n, to.n) + 1) * ROW_HEIGHT);
	/* Draw one verdict after another, so that the lines of dropped connections lie on top. */
	for (enum flow_verdict layer = 0; layer < FLOW_VERDICT__COUNT; layer++) {
		for (size_t i = 0; i < n; i++) {
			if (lines[i].verdict == layer)
				add_line(t, &lines[i], i, place(&from, lines[i].from),
					 place(&to, lines[i].to));
		}
	}
	add_column(t, &from, true, namespace);
	add_column(t, &to, false, namespace);
	text_add(t, "</svg>\n");
}
