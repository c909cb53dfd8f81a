/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_FACTS_TABLE_H
#define DIAG_MODEL_FACTS_TABLE_H
/* Declares all facts (model/health/facts.h).
 *
 * A misspelt name or word would make a check pass forever. So tests/quick/doctor/declared.c
 * compares this table with the facts that checks read, with the test scenarios and with the
 * collectors. */

#include "base/base.h"

struct facts_row {
	/* The names of the facts, separated by spaces. A name that ends with "/" is a list, and
	 * stands for its members. */
	const char *names;
	/* The words that checks may search for in the values of these facts. "*" allows any word,
	 * for values that other programs choose. */
	const char *words;
	/* The source files that collect the facts, relative to src and without ".c". */
	const char *collector;
	/* The collector needs the node's files, which Loden's pods do not mount. */
	bool of_node_files;
};

extern const struct facts_row facts_table[];
extern const size_t facts_table_n;

/* Returns the row with the longest name that matches, or NULL. */
const struct facts_row *facts_table_find(const char *name);

#endif
