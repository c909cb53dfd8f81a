/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_COMMANDS_H
#define KUBECTL_COMMANDS_H
/* The table of commands and flags. The parser, the help, the completion and the reference page all
 * read it. To add a command, add a row and its function. */

#include "base/base.h"

struct session;

struct commands_flag {
	const char *name;  /* "--since"; NULL ends a list */
	const char *value; /* the name of its value, such as "DURATION"; NULL = it takes none */
	const char *help;
	const char *letter; /* its short form, such as "-w"; may be NULL */
};

enum commands_operands {
	COMMANDS_NOTHING,
	COMMANDS_NODE, /* optional */
	COMMANDS_ENDS, /* of a connection */
	COMMANDS_FILE, /* optional */
	COMMANDS_FILES,
	COMMANDS_TEXT,
};

/* Which nodes must answer for a command to succeed, unless --allow-partial is given. */
enum commands_coverage {
	COMMANDS_EACH_AGENT, /* each node that has an agent with data to show */
	COMMANDS_EACH_NODE,  /* each node of the pod network, or the result would be unsafe */
	COMMANDS_ANY_NODE,   /* none in particular: the result shows the nodes that do not answer */
};

struct commands_row {
	const char *name; /* one or two words; NULL ends the table */
	int (*run)(struct session *s);
	enum commands_operands operands;
	enum commands_coverage coverage;
	bool needs_one_namespace; /* so -A is refused, and -n never selects the agents */
	const char *summary;
	const char *details; /* this and the next fields may be NULL */
	const struct commands_flag *flags;
	const char *examples; /* a line each */
	const char *exit_codes;
};

extern const struct commands_row commands_table[];
extern const struct commands_flag commands_common_flags[];

/* These functions find a command or a flag by its name; NULL = there is none. `list` may be
 * NULL. */
const struct commands_row *commands_find(const char *name);
const struct commands_flag *commands_find_flag(const struct commands_flag *list, const char *name);

#endif
