/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_COMMANDS_H
#define KUBECTL_COMMANDS_H
/* The table of commands and flags. The parser, the help, the completion and the reference page all
 * read this table. To add a command, add a row and its function. */

#include "base/base.h"

struct session;

struct commands_flag {
	const char *name; /* such as "--since"; NULL ends a list of flags */
	/* The placeholder for the flag's value, such as "DURATION"; NULL = no value. */
	const char *value;
	const char *help;
	const char *letter; /* the flag's short form, such as "-w"; may be NULL */
};

enum commands_operands {
	COMMANDS_NOTHING,
	COMMANDS_NODE, /* an optional node name */
	COMMANDS_ENDS, /* the two ends of a connection */
	COMMANDS_FILE, /* an optional file name */
	COMMANDS_FILES,
	COMMANDS_TEXT,
};

/* Which nodes must answer for a command to succeed, unless --allow-partial is given. */
enum commands_coverage {
	COMMANDS_EACH_AGENT, /* each node that has an agent with data to show */
	COMMANDS_EACH_NODE,  /* each node of the pod network, because a partial result is unsafe */
	COMMANDS_ANY_NODE,   /* no node is required; the result shows which nodes did not answer */
};

struct commands_row {
	const char *name; /* one or two words; NULL ends the table */
	int (*run)(struct session *s);
	enum commands_operands operands;
	enum commands_coverage coverage;
	/* The command works on one namespace. It rejects -A, and never uses -n to select the
	 * agents. */
	bool needs_one_namespace;
	const char *summary;
	const char *details; /* more help text; may be NULL, as may all fields below */
	const struct commands_flag *flags;
	const char *examples; /* example command lines, one on each line */
	const char *exit_codes;
};

extern const struct commands_row commands_table[];
extern const struct commands_flag commands_common_flags[];

/* These functions find a command or a flag by its name; NULL = there is none. `list` may be
 * NULL. */
const struct commands_row *commands_find(const char *name);
const struct commands_flag *commands_find_flag(const struct commands_flag *list, const char *name);

#endif
