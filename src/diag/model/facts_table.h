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
	/* The words that checks may search for in a value. "*" allows any word, because other
	 * programs choose them. */
	const char *words;
	const char *collector; /* the files that write it, below src and without ".c" */
	bool of_node_files;    /* it needs the node's files, which Loden's pods do not mount */
};

extern const struct facts_row facts_table[];
extern const size_t facts_table_n;

/* Returns the row with the longest name that matches, or NULL. */
const struct facts_row *facts_table_find(const char *name);

#endif
