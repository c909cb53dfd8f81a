/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_EXEC_H
#define AGENT_KUBE_EXEC_H
/* The credential plugin that a kubeconfig names under `exec`. It is run again when its last answer
 * has expired, or was refused.
 *
 * A program is executed only if the kubeconfig names it when the agent starts. A child process runs
 * it, which is forked before the agent enters its sandbox (os/plugin.h), and knows command,
 * arguments and environment from then on. After a change of `exec`, restart the agent.
 */

#include "agent/options/opts.h"
#include "os/loop.h"
#include "wire/kube/exec_credential.h"

#define KUBE_EXEC_DEADLINE_MS 60000

struct kube_exec;

/* To be called before the sandbox is entered. *ret NULL = the kubeconfig names no plugin, or cannot
 * be read: kube_access_from_opts() reports that. 0; or -errno, and `err` says why. */
int kube_exec_new(const struct opts *o, struct kube_exec **ret, struct err *err);
/* NULL is fine. */
void kube_exec_free(struct kube_exec *e);

/* `problem` NULL = kube_exec_credential() has the answer. */
typedef void kube_exec_done_fn(void *arg, const char *problem);

/* Runs the plugin, then calls `done`. If it is running already, the `done` of that run is
 * called. */
void kube_exec_ask(struct kube_exec *e, struct loop *loop, kube_exec_done_fn *done, void *arg);
bool kube_exec_is_asked(const struct kube_exec *e);
/* `done` is not called any more. */
void kube_exec_forget(struct kube_exec *e);

/* The last answer, until the next one; NULL = there is none, or it has expired. */
const struct exec_credential *kube_exec_credential(const struct kube_exec *e);
/* How long the answer is still valid; 0 = it is not; INT64_MAX = it has no end. */
int64_t kube_exec_valid_s(const struct kube_exec *e);
/* "the credential plugin aws". */
const char *kube_exec_name(const struct kube_exec *e);
/* What was wrong last time; "" = nothing. */
const char *kube_exec_problem(const struct kube_exec *e);

#endif
