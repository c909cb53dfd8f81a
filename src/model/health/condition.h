/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_CONDITION_H
#define MODEL_HEALTH_CONDITION_H
/* A condition is one thing that the agent knows to be wrong, or worth knowing. Status, the page,
 * metrics, Events and doctor all show these records, and decide only by their fields.
 *
 *	c = conditions_add(list, FAULT_HOST_PORT_CONFLICT, "the pod %s has the port", pod);
 *	condition_advise(c, "give it another hostPort");
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/faults/fault.h"
#include "model/faults/template.h"
#include "model/health/finding.h"
#include "model/health/outcome.h"
#include "model/ip.h"

#define CONDITION_TEXT_SIZE    400
#define CONDITION_REMEDY_SIZE  3072 /* for firewalld's fix with dual-stack and host-gw */
#define CONDITION_NAME_SIZE    256  /* a Node's name has at most 253 characters */
#define CONDITION_COMMAND_SIZE (CONDITION_NAME_SIZE + 80)
#define CONDITION_LINE_SIZE    3672 /* the buffer size for condition_format() */

/* The most conditions of one kind in a list, so that one kind cannot hide the others. */
#define LIMIT_CONDITIONS_OF_KIND 8
#define LIMIT_CONDITIONS	 32 /* the most conditions that conditions_sort() keeps */

/* The command that turns off every kind of TX checksum offload on an interface. `loden why` prints
 * the same fix. */
#define CONDITION_FIX_OFFLOAD(link) "ethtool -K " link " tx off"

struct condition {
	enum fault fault;
	enum severity severity;
	bool unready;	/* the condition makes the node unready */
	struct ip peer; /* the other node that the condition is about; unset = none */
	char peer_name[CONDITION_NAME_SIZE]; /* the peer's Node name, escaped; "" = unknown */
	char text[CONDITION_TEXT_SIZE];	     /* one line, without a full stop */
	/* The fix. Each line is a command, or advice that begins with "# ". */
	char remedy[CONDITION_REMEDY_SIZE];
	char diagnose[CONDITION_COMMAND_SIZE]; /* a Loden command for details; "" = none */
	struct condition *next;
};

/* A zeroed struct is an empty list, which has allocated no memory. */
struct conditions {
	struct arena arena;
	struct condition *first;
	/* A scratch entry outside the list, for conditions over the limit. */
	struct condition *excess;
};

/* Releases the memory. The list is empty afterwards. */
void conditions_clear(struct conditions *list);
/* Appends a condition with the defaults of its fault, and returns it. The condition gets the
 * catalogue's fix, unless that fix has placeholders. The caller may change the condition's
 * fields. */
struct condition *conditions_add(struct conditions *list, enum fault fault, const char *fmt, ...)
	_printf_(3, 4);
/* Appends a condition for each line. */
void conditions_add_lines(struct conditions *list, enum fault fault, const char *lines);
/* Append copies of conditions to the list. */
void conditions_put(struct conditions *list, const struct condition *c);
void conditions_append(struct conditions *list, const struct conditions *more);
/* Sorts the conditions, worst first: by readiness, then severity, then kind. Keeps at most
 * LIMIT_CONDITIONS. */
void conditions_sort(struct conditions *list);

/* Returns the first condition of this kind; NULL = none. */
const struct condition *conditions_find(const struct conditions *list, enum fault fault);
/* Returns the root cause of `c` in the list, by the catalogue. That is `c` itself if no other
 * condition explains it. */
const struct condition *conditions_cause(const struct conditions *list, const struct condition *c);
/* Returns a hash of the list, which changes when any condition's id, text or `unready` changes. */
uint64_t conditions_hash(const struct conditions *list, uint64_t seed);
/* Writes a line for each condition, as condition_format() does. */
void conditions_format(const struct conditions *list, struct text *t);

/* Sets the name of the peer. The text then has "node NAME" in place of "node ADDRESS". */
void condition_name_peer(struct condition *c, const char *name);
/* Converts a command such as "loden doctor" to the kubectl plugin's command for `node`. Returns
 * false if the plugin has no such command. */
bool condition_plugin_command(const char *command, const char *node, struct text *t);
/* Sets the condition's fix to the catalogue's fix, with `values` filled into the placeholders. */
void condition_set_fix(struct condition *c, const struct template_values *values);

/* Append a line of advice or a command to the fix. A line that does not fit is omitted, because a
 * cut command could do something else. Advice in lower case continues the sentence in `text`. */
void condition_advise(struct condition *c, const char *fmt, ...) _printf_(2, 3);
void condition_command(struct condition *c, const char *fmt, ...) _printf_(2, 3);

/* Returns whether the condition breaks pod traffic, Services, pod start, policy enforcement or
 * encryption. */
bool condition_is_fault(const struct condition *c);
/* Returns whether the condition reports that a foreign firewall drops packets, or may drop them. */
bool condition_is_about_firewall(const struct condition *c);
/* Writes the text and the fix as one line, without a line feed. It omits a fix that is too long. */
void condition_describe(const struct condition *c, struct text *t);
/* Writes the same text as condition_describe(), followed by the command in c->diagnose. */
void condition_format(const struct condition *c, struct text *t);

#endif
