/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_WHY_H
#define KUBECTL_RUN_WHY_H

#include "kubectl/session.h"

/* Runs `why` for the connectivity test, and returns its JSON in *ret. s->agents must be set. */
int run_why_json(struct session *s, const char *from, const char *to, const char **ret);

#endif
