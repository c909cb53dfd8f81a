/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_TRIAL_H
#define AGENT_CNI_TRIAL_H
/* Tries a CNI configuration list on our plugins, without a pod: each reads its part with the code
 * that reads it for ADD. What depends on the pod is not tried, nor whether a link exists. */

#include "wire/gojson.h"

/* Is the installed plugin of this type ours? The configuration of others is not tried. */
typedef bool (*cni_trial_is_ours)(void *arg, const char *type);

/* Would ADD fail for every pod? 0, or -EINVAL: `err` names the plugin and the key. */
int cni_trial_run(const json_t *root, cni_trial_is_ours is_ours, void *arg, struct err *err);

#endif
