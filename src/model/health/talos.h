/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_TALOS_H
#define MODEL_HEALTH_TALOS_H
/* Fixes for Talos, which has no shell, and sets up the node from its machine configuration.
 *
 * Checks write their fixes for a shell, without regard to Talos. Each command for the node
 * (model/health/remedy.h) is replaced with a configuration patch, with a command of talosctl or
 * kubectl, or with a statement of what must be true. See docs/design/doctor.md. */

#include "model/health/condition.h"

#define TALOS_FIX_SIZE 4096

/* Returns whether the kernel release, as uname(2) reports it, is one of Talos. */
bool talos_is_kernel(const char *release);

/* Rewrites a fix for Talos, if `is_talos` is set or the fix changes Talos' own firewall table.
 * Otherwise writes nothing and returns false. `node` is the node's address, and may be unset. */
bool talos_rewrite(const char *fix, bool is_talos, const struct ip *node, struct text *ret);
/* Applies talos_rewrite() to the fix of each condition, in place. */
void talos_rewrite_conditions(struct conditions *list, bool is_talos, const struct ip *node);

#endif
