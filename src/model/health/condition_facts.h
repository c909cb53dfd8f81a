/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_CONDITION_FACTS_H
#define MODEL_HEALTH_CONDITION_FACTS_H
/* Conditions as facts (model/health/facts.h), which carry them from the agent to doctor:
 *
 *	agent/condition/1 id peer-left-out name lease-rejected severity fault peer 192.168.0.2
 *	agent/condition-text/1 peer 10.244.2.0/24 at 192.168.0.2 is left out: …
 *	agent/condition-remedy/1/1 # advice, or a command
 *	agent/condition/ 1
 */

#include "model/health/condition.h"

void condition_facts_write(const struct conditions *list, struct text *facts);
/* Appends the conditions in `facts` to `ret`. Returns false if the facts have no list of
 * conditions, as in releases up to 0.3.0. */
bool condition_facts_read(const char *facts, struct conditions *ret);

#endif
