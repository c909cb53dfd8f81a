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
#define CONDITION_REMEDY_SIZE  1024
#define CONDITION_NAME_SIZE    256 /* a Node's name has at most 253 characters */
#define CONDITION_COMMAND_SIZE (CONDITION_NAME_SIZE + 80)
#define CONDITION_LINE_SIZE    1624 /* for condition_format() */

#define LIMIT_CONDITIONS_OF_KIND 8  /* in one list, so that one kind cannot hide the others */
#define LIMIT_CONDITIONS	 32 /* in a sorted list */

/* Turns checksum offload off, whichever kinds of it the interface has. `why` gives the same fix. */
#define CONDITION_FIX_OFFLOAD(link) "ethtool -K " link " tx off"

struct condition {
	enum fault fault;
	enum severity severity;
	bool unready;			     /* it makes the node unready */
	struct ip peer;			     /* the other node that it is about; unset = none */
	char peer_name[CONDITION_NAME_SIZE]; /* of its Node, escaped; "" = unknown */
	char text[CONDITION_TEXT_SIZE];	     /* one line, without a full stop */
	char remedy[CONDITION_REMEDY_SIZE];  /* lines: commands, and advice that begins with "# " */
	char diagnose[CONDITION_COMMAND_SIZE]; /* a Loden command for details; "" = none */
	struct condition *next;
};

/* A zeroed struct is an empty list, which has allocated no memory. */
struct conditions {
	struct arena arena;
	struct condition *first;
	struct condition *excess; /* receives conditions beyond the limit; not in the list */
};

/* Releases the memory. The list is empty afterwards. */
void conditions_clear(struct conditions *list);
/* Appends a condition with the defaults of its fault, and with its fix unless that has
 * placeholders. The caller may change its fields. */
struct condition *conditions_add(struct conditions *list, enum fault fault, const char *fmt, ...)
	_printf_(3, 4);
/* Appends a condition for each line. */
void conditions_add_lines(struct conditions *list, enum fault fault, const char *lines);
/* Append copies of conditions to the list. */
void conditions_put(struct conditions *list, const struct condition *c);
void conditions_append(struct conditions *list, const struct conditions *more);
/* Sorts the worst first: by readiness, severity, then kind. It keeps at most LIMIT_CONDITIONS. */
void conditions_sort(struct conditions *list);

/* Returns the first condition of this kind; NULL = none. */
const struct condition *conditions_find(const struct conditions *list, enum fault fault);
/* Returns the root cause of `c` in the list, by the catalogue. That is `c` itself if no other
 * condition explains it. */
const struct condition *conditions_cause(const struct conditions *list, const struct condition *c);
/* Returns a hash that changes with any id, text or `unready`. */
uint64_t conditions_hash(const struct conditions *list, uint64_t seed);
/* Writes a line for each condition, as condition_format() does. */
void conditions_format(const struct conditions *list, struct text *t);

/* Sets the name of the peer. The text then has "node NAME" in place of "node ADDRESS". */
void condition_name_peer(struct condition *c, const char *name);
/* Converts a command such as "loden doctor" to the kubectl plugin's command for `node`. Returns
 * false if the plugin has no such command. */
bool condition_plugin_command(const char *command, const char *node, struct text *t);
/* Sets the fix to that of the catalogue, with these values. */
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
/* Writes what condition_describe() does, followed by the command in `diagnose`. */
void condition_format(const struct condition *c, struct text *t);

#endif
