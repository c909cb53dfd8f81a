/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_TRIAL_H
#define AGENT_CNI_TRIAL_H
/* Validates a CNI configuration list without a pod. Each of our plugins parses its part with the
 * same code as for ADD. Settings that depend on the pod are not checked, nor is the existence of
 * interfaces. */

#include "wire/gojson.h"

/* Returns whether the installed plugin of this type is ours. The configuration of foreign plugins
 * is not validated. */
typedef bool (*cni_trial_is_ours)(void *arg, const char *type);

/* Returns -EINVAL if ADD would fail for every pod, and otherwise 0. `err` names the plugin and the
 * key. */
int cni_trial_run(const json_t *root, cni_trial_is_ours is_ours, void *arg, struct err *err);

#endif
