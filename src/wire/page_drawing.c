/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/page_drawing.h"

#include <string.h>

#include "wire/page_html.h"

#define DRAWING_WIDTH 820
#define COLUMN_WIDTH  290
#define ROW_HEIGHT    30
#define LABEL_BYTES   32

const char *const page_drawing_classes[FLOW_VERDICT__COUNT] = {
	[FLOW_ALLOWED] = "ok", [FLOW_WOULD_DROP] = "part", [FLOW_DROPPED] = "bad"};

struct column {
	const char *names[PAGE_DRAWING_LINES_MAX];
	size_t n;
};

/* The height of its row, which is added if it is new. The first row is the heading. */
static size_t place(struct column *c, const char *name)
{
	size_t i = 0;

	while (i < c->n && strcmp(c->names[i], name) != 0)
		i++;
	if (i == c->n)
		c->names[c->n++] = name;
	return (i + 1) * ROW_HEIGHT + ROW_HEIGHT / 2;
}

/* Pods of one Deployment differ only in the ends of their names, so the middle is left out. */
static void add_column(struct text *t, struct column *c, bool left)
{
	const int x = left ? COLUMN_WIDTH : DRAWING_WIDTH - COLUMN_WIDTH;

	text_add(t, "<g text-anchor=\"%s\"><text class=\"soft\" x=\"%d\" y=\"18\">%s</text>\n",
		 left ? "end" : "start", x + (left ? -12 : 12), left ? "from" : "to");
	for (size_t i = 0; i < c->n; i++) {
		const char *name = c->names[i];
		const size_t n = strlen(name), y = place(c, name);
		char label[LABEL_BYTES + 1] = "";

		text_add(&TEXT(label), "%.*s%s%s", n > LABEL_BYTES ? LABEL_BYTES - 9 : LABEL_BYTES,
			 name, n > LABEL_BYTES ? "..." : "", n > LABEL_BYTES ? name + n - 6 : "");
		text_add(t, "<circle cx=\"%d\" cy=\"%zu\" r=\"4\"/><text x=\"%d\" y=\"%zu\">", x, y,
			 x + (left ? -12 : 12), y + 5);
		page_html_text(t, label);
		text_add(t, "</text>\n");
	}
	text_add(t, "</g>\n");
}

/* A pair may have both kinds of line, so a dashed one hangs lower. */
void page_drawing_add(struct text *t, const struct page_drawing_line *lines, size_t n)
{
	const struct page_drawing_line *end = lines + MIN(n, PAGE_DRAWING_LINES_MAX);
	struct column from = {0}, to = {0};

	for (const struct page_drawing_line *l = lines; l < end; l++) {
		place(&from, l->from);
		place(&to, l->to);
	}
	text_add(t, "<svg class=\"flows\" viewBox=\"0 0 %d %zu\" aria-hidden=\"true\">\n",
		 DRAWING_WIDTH, (MAX(from.n, to.n) + 1) * ROW_HEIGHT);
	for (const struct page_drawing_line *l = end; l-- > lines;) {
		const bool denied = l->verdict != FLOW_ALLOWED;
		const size_t y1 = place(&from, l->from), y2 = place(&to, l->to),
			     sag = denied ? 12 : 0;

		text_add(t, "<path class=\"%s\" d=\"M%d %zuC%d %zu %d %zu %d %zu\" %s/>\n",
			 page_drawing_classes[l->verdict], COLUMN_WIDTH, y1, DRAWING_WIDTH / 2,
			 y1 + sag, DRAWING_WIDTH / 2, y2 + sag, DRAWING_WIDTH - COLUMN_WIDTH, y2,
			 denied		 ? "stroke-width=\"2\" stroke-dasharray=\"5 6\""
			 : l->count < 10 ? "stroke-width=\"1.5\""
					 : "stroke-width=\"3.5\"");
	}
	add_column(t, &from, true);
	add_column(t, &to, false);
	text_add(t, "</svg>\n");
}
