/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_OPTS_NOTES_H
#define AGENT_OPTIONS_OPTS_NOTES_H
/* Reports arguments and variables that have no effect, because of a typing error or a stray word.
 * Each gets one line, for the log and for `loden status`. flanneld ignores them silently. */

#include "agent/options/opts.h"

/* Adds a line about the arguments that opts_parse() did not read, with the fix. */
void opts_notes_arguments(int argc, char *const argv[], const struct opts *o, struct text *ret);

/* Adds a line for each misspelt variable, and suggests the most similar valid one. Skips the
 * variables that Kubernetes sets for a Service called flanneld or flanneld-…. */
void opts_notes_variables(char *const environment[], const struct opts *o, struct text *ret);

#endif
