/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_NAMES_H
#define CORE_WANT_NAMES_H
/* Names and marks of our objects in the kernel. The agent finds its own objects by them, and so
 * does every later version. They contain the instance, so that several agents can share a host. */

#include "core/planner/step.h"

/* Writes the alias of our interfaces: "loden", or "loden:x" for the instance x. */
void names_link_alias(const struct planner_conf *conf, char ret[LINK_ALIAS_SIZE]);
/* Writes a table name: "loden[-x]", with the suffix "_peers" (port guard), "_seal" (leak guard),
 * "_policy" or "_flows" for those roles. The instance name x contains no "_". */
void names_table(const struct planner_conf *conf, enum nft_role role, char ret[FW_NAME_SIZE]);
/* Writes "loden[-x]: flanneld forward", the comment of our accept rules in foreign chains. Other
 * tools search for "flanneld forward". */
void names_comment(const struct planner_conf *conf, char ret[FW_COMMENT_SIZE]);
/* Writes the name of the link with this role, such as "flannel.1" or "cni0"; "" = no link has
 * it. */
void names_link(const struct planner_conf *conf, const struct netconf *net, enum dev dev,
		char ret[LINK_NAME_SIZE]);

#endif
