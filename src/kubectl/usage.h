/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_USAGE_H
#define KUBECTL_USAGE_H
/* Prints the help, which is generated from the table of commands. */

#include "base/buffer.h"
#include "kubectl/commands.h"

/* Prints the help of the command `c`. If `c` is NULL, prints the list of commands. */
void usage_print(const struct commands_row *c, struct buffer *out);

#endif
