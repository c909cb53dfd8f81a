/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_H
#define KUBECTL_RUN_H
/* The functions that implement the commands of kubectl/commands.h. They are defined in
 * kubectl/run. */

#include "kubectl/session.h"

int run_bundle(struct session *s);
int run_check(struct session *s);
int run_doctor(struct session *s);
int run_explain(struct session *s);
int run_flows(struct session *s);
int run_history(struct session *s);
int run_nodes(struct session *s);
int run_plan(struct session *s);
int run_policy_allow(struct session *s);
int run_policy_suggest(struct session *s);
int run_policy_try(struct session *s);
int run_report(struct session *s);
int run_rotate_key(struct session *s);
int run_status(struct session *s);
int run_test(struct session *s);
int run_version(struct session *s);
int run_why(struct session *s);

#endif
