/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_NAMES_H
#define CORE_WANT_NAMES_H
/* Names and marks of our objects in the kernel. The agent finds its own objects by them, and so
 * does every later version. They contain the instance, so that several agents can share a host. */

#include "core/planner/step.h"

void names_link_alias(const struct planner_conf *conf, char ret[LINK_ALIAS_SIZE]); /* "loden[:x]" */
/* "loden[-x]", or with the end "_peers" for the port guard, "_seal", "_policy" or "_flows". An
 * instance has no "_" in its name. */
void names_table(const struct planner_conf *conf, enum nft_role role, char ret[FW_NAME_SIZE]);
/* "loden[-x]: flanneld forward", the comment of our accept rules in foreign chains. Other tools
 * search for "flanneld forward". */
void names_comment(const struct planner_conf *conf, char ret[FW_COMMENT_SIZE]);
/* "flannel.1", "cni0"; "" if no link has the role. */
void names_link(const struct planner_conf *conf, const struct netconf *net, enum dev dev,
		char ret[LINK_NAME_SIZE]);

#endif
