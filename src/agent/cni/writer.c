/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/writer.h"

#include <errno.h>
#include <linux/capability.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent/cni/restore.h"
#include "base/log.h"
#include "os/child.h"
#include "os/sandbox.h"

/* syscalls: socketpair clone dup2 dup3 sendto recvfrom close wait4 exit_group */

#define CHILD_FD (STDERR_FILENO + 1)

/* A request to the child. Any byte values are valid, because the child does not trust the agent. */
struct request {
	uint8_t restores, how, pods_run;
};

/* A message from the child. The agent logs for the child, so that changes of files appear in the
 * agent's history. */
struct reply {
	enum reply_kind {
		REPLY_INSTALLED,
		REPLY_LEFT,
		REPLY_RESTORED,
		REPLY_NOT_RESTORED,
		REPLY_PROBLEM,
		REPLY_END,
	} kind;

	char path[FILE_PATH_SIZE], why[CONDITION_TEXT_SIZE];
	struct condition problem;
	enum cni_conflist_outcome conflist; /* only set with REPLY_END */
};

static bool send_message(int fd, const void *message, size_t n)
{
	ssize_t sent;

	do
		sent = send(fd, message, n, MSG_NOSIGNAL);
	while (sent < 0 && errno == EINTR);
	return sent == (ssize_t)n;
}

static bool receive_message(int fd, void *ret, size_t n)
{
	ssize_t got;

	do
		got = recv(fd, ret, n, 0);
	while (got < 0 && errno == EINTR);
	return got == (ssize_t)n;
}

/* ---- in the child ---- */

static void send_reply(const struct reply *reply)
{
	send_message(CHILD_FD, reply, sizeof(*reply));
}

static void report_file(enum reply_kind kind, const char *path, const char *why)
{
	struct reply reply = {.kind = kind};

	text_copy(reply.path, sizeof(reply.path), path);
	text_copy(reply.why, sizeof(reply.why), why);
	send_reply(&reply);
}

static void on_put(const char *path, const char *why, bool was_put)
{
	report_file(was_put ? REPLY_INSTALLED : REPLY_LEFT, path, why);
}

static void on_restored(const char *path, const char *problem)
{
	report_file(problem ? REPLY_NOT_RESTORED : REPLY_RESTORED, path, problem ?: "");
}

static enum cni_conflist_outcome install(struct cni_files *files, const struct request *request)
{
	_cleanup_(conditions_clear) struct conditions problems = {0};
	enum cni_conflist_outcome conflist;

	files->pods_run = request->pods_run != 0;
	cni_files_put_plugins(files, &problems);
	cni_files_report_invalid(files, &problems);
	conflist = cni_conflist_put(files, MIN(request->how, CNI_CONFLIST_YIELD), &problems);
	for (const struct condition *c = problems.first; c; c = c->next)
		send_reply(&(struct reply){.kind = REPLY_PROBLEM, .problem = *c});
	return conflist;
}

/* Serves requests until the agent closes the socket. The agent's signals stay blocked, so that a
 * stopping agent can still order a rollback. */
_Noreturn static void serve(struct cni_files *files, int fd)
{
	struct request request;

	dup2(fd, CHILD_FD);
	child_close_fds(CHILD_FD + 1);
	prctl(PR_SET_NAME, "loden-installer");
	if (files->opts->sandbox)
		sandbox_enter(&(struct sandbox){.capabilities = 1ull << CAP_DAC_OVERRIDE}, NULL);
	while (receive_message(CHILD_FD, &request, sizeof(request))) {
		struct reply end = {.kind = REPLY_END};

		if (request.restores)
			(void)cni_restore_all(files->opts, on_restored);
		else
			end.conflist = install(files, &request);
		send_reply(&end);
	}
	_exit(0);
}

/* ---- in the agent ---- */

int cni_writer_start(const struct opts *o, struct cni_writer *ret, struct err *err)
{
	struct cni_files files = {.fn = on_put};
	int ends[2];
	pid_t pid;

	if (!cni_files_init(&files, o, err))
		return -ENOENT;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return err_set(err, -errno, "cannot create a socket pair: %s", strerror(errno));
	pid = fork();
	if (pid == 0)
		serve(&files, ends[1]);
	if (pid < 0) {
		const int r =
			err_set(err, -errno, "cannot start a child process: %s", strerror(errno));

		close(ends[0]);
		close(ends[1]);
		return r;
	}
	close(ends[1]);
	*ret = (struct cni_writer){.pid = pid, .fd = ends[0]};
	return 0;
}

void cni_writer_stop(struct cni_writer *w)
{
	if (!w->pid)
		return;
	close(w->fd);
	waitpid(w->pid, NULL, 0);
	w->pid = 0;
}

static void take_reply(const struct reply *r, struct cni_writer_result *result,
		       struct conditions *problems)
{
	switch (r->kind) {
	case REPLY_INSTALLED:
		result->has_written = true;
		log_info("cni.installed", "file=%s why=\"it was %s\"", TEXT_VALUE(r->path), r->why);
		break;
	case REPLY_LEFT:
		log_info("cni.left", "file=%s why=\"it is %s. To replace it: --cni-replace\"",
			 TEXT_VALUE(r->path), r->why);
		break;
	case REPLY_RESTORED:
		log_info("cni.restored", "file=%s why=\"the DaemonSet is rolled back\"",
			 TEXT_VALUE(r->path));
		break;
	case REPLY_NOT_RESTORED:
		log_warn("cni.not_restored", "file=%s why=\"%s\"", TEXT_VALUE(r->path), r->why);
		break;
	case REPLY_PROBLEM:
		conditions_put(problems, &r->problem);
		break;
	case REPLY_END:
		result->conflist = r->conflist;
		break;
	}
}

static bool call(struct cni_writer *w, const struct request *request, struct cni_writer_result *ret,
		 struct conditions *problems)
{
	struct reply reply;

	*ret = (struct cni_writer_result){0};
	if (!w->pid)
		return false;
	send_message(w->fd, request, sizeof(*request));
	while (receive_message(w->fd, &reply, sizeof(reply))) {
		take_reply(&reply, ret, problems);
		if (reply.kind == REPLY_END)
			return true;
	}
	cni_writer_stop(w);
	return false;
}

bool cni_writer_install(struct cni_writer *w, const struct cni_writer_order *order,
			struct cni_writer_result *ret, struct conditions *problems)
{
	const struct request request = {.how = (uint8_t)order->how, .pods_run = order->pods_run};

	return call(w, &request, ret, problems);
}

void cni_writer_restore(struct cni_writer *w)
{
	struct cni_writer_result unused;
	struct conditions none = {0};

	call(w, &(struct request){.restores = true}, &unused, &none);
}
