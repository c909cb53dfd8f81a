/* SPDX-License-Identifier: Apache-2.0 */
#include "view/table.h"

#include <string.h>

#define GAP 2

static void print_row(const struct table *t, const size_t widths[], const char *const cells[],
		      struct buffer *out)
{
	size_t n_blanks = 0; /* pending padding; never printed at the end of a line */

	for (size_t i = 0; i < TABLE_COLUMNS_MAX; i++) {
		const char *cell = cells[i] ?: "";
		const size_t padding = widths[i] - MIN(strlen(cell), widths[i]);

		if (!t->columns[i].title)
			continue;
		n_blanks += t->columns[i].is_number ? padding : 0;
		if (*cell) {
			buffer_printf(out, "%*s%s", (int)n_blanks, "", cell);
			n_blanks = 0;
		}
		n_blanks += GAP + (t->columns[i].is_number ? 0 : padding);
	}
	buffer_add_text(out, "\n");
}

void table_print(const struct table *t, struct buffer *out)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const char *titles[TABLE_COLUMNS_MAX], *cells[TABLE_COLUMNS_MAX] = {0};
	size_t widths[TABLE_COLUMNS_MAX];

	for (size_t i = 0; i < TABLE_COLUMNS_MAX; i++) {
		titles[i] = t->columns[i].title ?: "";
		widths[i] = MAX(strlen(titles[i]), (size_t)t->columns[i].min_width);
	}
	for (size_t row = 0; row < t->n_rows; row++, arena_reset(&a)) {
		t->cells(t->arg, row, &a, cells);
		for (size_t i = 0; i < TABLE_COLUMNS_MAX; i++)
			widths[i] = MAX(widths[i], cells[i] ? strlen(cells[i]) : 0);
	}
	print_row(t, widths, titles, out);
	for (size_t row = 0; row < t->n_rows; row++, arena_reset(&a)) {
		t->cells(t->arg, row, &a, cells);
		print_row(t, widths, cells, out);
	}
}
