/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_HELP_H
#define CLI_HELP_H
/* Write `loden agent --help`, the man page loden(8) and loden.conf.example. All three are generated
 * from the table of options. The other man pages are in cli/manual.h. */

#include <stdio.h>

void help_agent(FILE *out);
void help_man(FILE *out);
void help_conf(FILE *out);

/* Writes text for a man page, escaped so that roff does not interpret it. */
void help_roff(FILE *out, const char *text);
/* Writes the explanation of a flag or key for a man page. `help` has no final full stop. `fallback`
 * is the default value, or NULL if there is none. */
void help_entry(FILE *out, const char *help, const char *fallback);

#endif
