/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_UNIT_H
#define DIAG_WIRE_UNIT_H
/* Works out the command that systemd starts for a service: systemd.service(5), systemd.exec(5).
 *
 *	struct unit u = {.a = arena};
 *	unit_read(&u, text);		the unit's file, then each drop-in
 *	unit_read_variables(&u, text);	each of u.files
 *	args = unit_command(&u);
 */

#include "base/arena.h"

#define LIMIT_UNIT_WORDS 1000 /* the maximum length of each list; further words are dropped */

/* A list of strings. The array `v` ends with a NULL entry. For an empty list, `v` may be NULL. */
struct unit_words {
	char **v;
	size_t n, room;
};

struct unit {
	struct arena *a;
	struct unit_words start;     /* the words of ExecStart, with variables not yet expanded */
	struct unit_words variables; /* the environment as "NAME=value"; each name occurs once */
	struct unit_words files;     /* the paths from EnvironmentFile */
	const char *dir;	     /* WorkingDirectory; NULL = none */
};

void unit_read(struct unit *u, const char *text);
void unit_read_variables(struct unit *u, const char *text);
/* Returns the words of ExecStart, with variables expanded. The array ends with NULL. */
char **unit_command(const struct unit *u);

#endif
