/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_COMPLETE_H
#define KUBECTL_COMPLETE_H
/* Shell completion. kubectl runs the program kubectl_complete-loden with the words after "loden",
 * of which the last one is incomplete. The program prints one choice on each line, and then a
 * directive for the shell. */

#include "kubectl/session.h"

void complete_print(struct session *s, struct words words);

#endif
