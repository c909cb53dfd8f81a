/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_POLICY_SETTINGS_H
#define AGENT_KUBE_POLICY_SETTINGS_H
/* Reads the ConfigMap's keys for policies, flow history and acceleration, which are files beside
 * net-conf.json.
 *
 * A typo must not turn enforcement off, even after a reboot. So the last valid value of each key is
 * saved in the state directory, in the key's own format. The saved value is used while the key is
 * invalid. A new node has no saved value, and does not guess what the other nodes use: it starts no
 * pod while a mode is invalid. An absent key is valid, and means the default. */

#include "agent/source.h"

#define KUBE_SAVED_MODE_NAME	  "policy-mode"
#define KUBE_SAVED_CLUSTER_NAME	  "cluster-policy-mode"
#define KUBE_SAVED_ROUTERS_NAME	  "policy-routers"
#define KUBE_SAVED_RETENTION_NAME "flow-history"

/* Reports the settings by NETPOL_NEWS_MODE and EVENT_FLOW_HISTORY, and returns the policy mode.
 * --network-policy overrides the mode in the ConfigMap. */
enum netpol_mode kube_policy_settings_tell(const struct opts *o, source_event_fn *fn, void *arg);

/* Returns the modes that the last agent has saved, or else the defaults. */
void kube_policy_settings_saved_modes(const struct opts *o, enum netpol_mode *ret_mode,
				      enum netpol_mode *ret_cluster_mode);

/* Returns the level that the keys `acceleration` and `shortcut` select; *ret_problem names an
 * invalid key. These keys do not affect security, so they are not saved. While a key is invalid,
 * the last valid level since the agent's start applies. */
enum fast_level kube_policy_settings_level(const struct opts *o, struct err *ret_problem);

#endif
