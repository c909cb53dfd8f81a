/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_OPTS_NOTES_H
#define AGENT_OPTIONS_OPTS_NOTES_H
/* Arguments and variables that have no effect, because of a typing error or a stray word: one line
 * for each, for the log and for `loden status`. flanneld ignores them silently. */

#include "agent/options/opts.h"

/* Adds a line about the arguments that opts_parse() did not read, with the remedy. */
void opts_notes_arguments(int argc, char *const argv[], const struct opts *o, struct text *ret);

/* Adds a line for each variable that looks like a flag's but is not, with the most similar one that
 * is. Passes over what Kubernetes sets for a Service called flanneld or flanneld-…. */
void opts_notes_variables(char *const environment[], const struct opts *o, struct text *ret);

#endif
