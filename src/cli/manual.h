/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_MANUAL_H
#define CLI_MANUAL_H
/* `loden man [PAGE]` prints a man page or loden.conf.example, generated from tables in the source.
 * docs/reference/make.py copies these pages into the source tree, and converts them to Markdown. */

#include <stddef.h>
#include <stdio.h>

struct manual_page {
	const char *name;
	void (*write)(FILE *out);
};

extern const struct manual_page manual_pages[];
extern const size_t manual_pages_n;

/* Prints the man page that the arguments name, or loden(8) if they name none. */
int manual_main(int argc, char *argv[]);

#endif
