/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_TABLE_H
#define VIEW_TABLE_H
/* Prints a table with a header row. Each column is as wide as its widest cell. */

#include "base/arena.h"
#include "base/buffer.h"

#define TABLE_COLUMNS_MAX 10

struct table_column {
	const char *title; /* NULL = the column is left out */
	unsigned min_width;
	bool is_number; /* aligned to the right */
};

struct table {
	struct table_column columns[TABLE_COLUMNS_MAX];
	/* Fills `ret` with one cell for each column of `row`. table_print() calls this function
	 * twice for each row, and resets `a` after each call. */
	void (*cells)(const void *arg, size_t row, struct arena *a, const char *ret[]);
	const void *arg;
	size_t n_rows;
};

void table_print(const struct table *t, struct buffer *out);

#endif
