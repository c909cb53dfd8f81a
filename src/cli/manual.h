/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_MANUAL_H
#define CLI_MANUAL_H
/* `loden man [PAGE]` prints a man page or loden.conf.example, made from tables in the source.
 * docs/reference/make.py copies them into the source tree, and converts them to Markdown. */

#include <stddef.h>
#include <stdio.h>

struct manual_page {
	const char *name;
	void (*write)(FILE *out);
};

extern const struct manual_page manual_pages[];
extern const size_t manual_pages_n;

/* Prints the page; the default is loden(8). */
int manual_main(int argc, char *argv[]);

#endif
