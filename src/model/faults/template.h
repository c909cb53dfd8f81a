/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAULTS_TEMPLATE_H
#define MODEL_FAULTS_TEMPLATE_H
/* Fills the placeholders in the texts of the catalogue.
 *
 *	{link}		its value, or LINK if it has none. A fix quotes it for the shell
 *	{kind=UFW}	at the start of a line of a fix: the line is only for that value
 *	{commands}	as a line of a fix: the lines in `commands`
 *
 * A placeholder may have several values. A sentence then lists them all, and a fix repeats its line
 * for each. Values are escaped as in facts (model/health/facts.h). */

#include "base/text.h"

#define TEMPLATE_VALUES	    10
#define TEMPLATE_VALUE_SIZE 480

/* A zeroed struct has no values. */
struct template_values {
	const char *commands; /* the lines that replace {commands}; NULL = none */
	size_t n;

	struct {
		const char *name;
		char value[TEMPLATE_VALUE_SIZE]; /* several values are separated by "\n" */
	} v[TEMPLATE_VALUES];
};

/* Adds a value to the placeholder {name}, unless the value is too long. `name` is borrowed. */
void template_set(struct template_values *values, const char *name, const char *value);
/* Evaluates to a pointer to these values, valid until the end of the block:
 * TEMPLATE_OF("link", "eth0") */
#define TEMPLATE_OF(...) \
	template_set_all(&(struct template_values){0}, (const char *const[]){__VA_ARGS__, NULL})
const struct template_values *template_set_all(struct template_values *values,
					       const char *const *pairs);
/* Returns the values of {name}, or NULL. */
const char *template_get(const struct template_values *values, const char *name);

bool template_has_placeholders(const char *text);
void template_fill(const char *sentence, const struct template_values *values, struct text *t);
/* Fills the placeholders of a fix, and ends each line with a line feed. It omits the lines that do
 * not fit, and never cuts a line. */
void template_fill_fix(const char *lines, const struct template_values *values, struct text *t);

#endif
