/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_WHY_NODE_OF_H
#define OS_WHY_NODE_OF_H
/* Which node has an address: facts of backend/node_of.h, from the agent on this node. If it does
 * not answer, they are from the state that it has saved; then the fact "saved" says of when. */

#include "model/facts.h"
#include "model/ip.h"

void node_of_ask(const struct ip *ip, struct text *facts);

#endif
