/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_FAULTS_H
#define DIAG_CORE_EXPLAIN_FAULTS_H
/* The faults that have several ids. A new report of a known fault reuses an id instead. */

#include <stddef.h>

/* Both members are ids with blanks between them. They are arrays, so they need no relocation. */
struct faults_row {
	char same[80];	 /* each of them means this fault */
	char cases[288]; /* each of them means a special case of it */
};

extern const struct faults_row faults_rows[];
extern const size_t faults_n_rows;

#endif
