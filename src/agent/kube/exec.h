/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_EXEC_H
#define AGENT_KUBE_EXEC_H
/* Runs the credential plugin that a kubeconfig names under `exec`. The plugin is run again when its
 * last answer has expired, or was refused.
 *
 * A program is executed only if the kubeconfig names it when the agent starts. A child process runs
 * it (os/plugin.h). That child is forked before the agent enters its sandbox, so the command,
 * arguments and environment cannot change later. After a change of `exec`, restart the agent. */

#include "agent/options/opts.h"
#include "os/loop.h"
#include "wire/kube/exec_credential.h"

#define KUBE_EXEC_DEADLINE_MS 60000

struct kube_exec;

/* Prepares the credential plugin. Call it before the sandbox is entered. Sets *ret to NULL if the
 * kubeconfig names no plugin or cannot be read; kube_access_from_opts() reports an unreadable
 * kubeconfig. Returns 0, or -errno with the reason in `err`. */
int kube_exec_new(const struct opts *o, struct kube_exec **ret, struct err *err);
/* `e` may be NULL. */
void kube_exec_free(struct kube_exec *e);

/* Called when the plugin has ended. If `problem` is NULL, kube_exec_credential() has the answer. */
typedef void kube_exec_done_fn(void *arg, const char *problem);

/* Runs the plugin, then calls `done`. Does nothing if the plugin is already running: only the
 * `done` of that run is called. */
void kube_exec_ask(struct kube_exec *e, struct loop *loop, kube_exec_done_fn *done, void *arg);
bool kube_exec_is_asked(const struct kube_exec *e);
/* Cancels the pending call of `done`. */
void kube_exec_forget(struct kube_exec *e);

/* Returns the plugin's last credentials, borrowed until its next answer. Returns NULL if there are
 * none, or if they have expired. */
const struct exec_credential *kube_exec_credential(const struct kube_exec *e);
/* Returns for how many seconds the credentials are still valid; 0 = expired or missing;
 * INT64_MAX = they never expire. */
int64_t kube_exec_valid_s(const struct kube_exec *e);
/* Returns a name for messages, such as "the credential plugin aws". */
const char *kube_exec_name(const struct kube_exec *e);
/* Returns the problem of the last run; "" = none. */
const char *kube_exec_problem(const struct kube_exec *e);

#endif
