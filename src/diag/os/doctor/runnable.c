/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/runnable.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "os/clock.h"
#include "os/file.h"

#define LIMIT_MS      3000
#define LIMIT_OUTPUT  (64 << 10) /* in bytes; `containerd config default` prints about 10 KiB */
#define SHOWN_BYTES   160
#define EXIT_UNLOADED 127 /* the exit code of ld.so, env and shells if a file is not found */

const char *const runnable_names[RUNNABLE__COUNT] = {
	"fine", "unknown", "damaged", "foreign", "not-executable", "noexec", "denied", "unloadable",
};

/* The child's streams are memfd files, so no pipe can block, and RLIMIT_FSIZE limits the output.
 * STREAM_ERRNO carries the errno of a failed execve(). */
enum {
	STREAM_IN,
	STREAM_OUT,
	STREAM_ERROR,
	STREAM_ERRNO,
	STREAM__COUNT
};

struct streams {
	int fds[STREAM__COUNT];
};

static void streams_close(struct streams *s)
{
	for (int i = 0; i < STREAM__COUNT; i++)
		file_close(&s->fds[i]);
}

static bool streams_open(struct streams *s, const char *input)
{
	bool ok = true;

	for (int i = 0; i < STREAM__COUNT; i++) {
		s->fds[i] = memfd_create("doctor", MFD_CLOEXEC);
		ok = ok && s->fds[i] > STDERR_FILENO;
	}
	return ok && pwrite(s->fds[STREAM_IN], input, strlen(input), 0) >= 0;
}

static const char *stream_text(int fd, size_t limit_bytes, struct arena *a)
{
	char *text = arena_array(a, char, limit_bytes + 1);

	return pread(fd, text, limit_bytes, 0) < 0 ? "" : text;
}

_Noreturn static void become(const struct runnable *r, const struct streams *s)
{
	int code;

	setpgid(0, 0);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	setrlimit(RLIMIT_FSIZE, &(struct rlimit){LIMIT_OUTPUT, LIMIT_OUTPUT});
	setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
	for (int i = STREAM_IN; i <= STREAM_ERROR; i++)
		dup2(s->fds[i], i);
	execve(r->path, (char *const *)(uintptr_t)r->argv,
	       (char *const *)(uintptr_t)r->environment);
	code = errno;
	(void)!write(s->fds[STREAM_ERRNO], &code, sizeof(code));
	_exit(1);
}

/* Waits for the program, and kills its process group. Returns false on a timeout. */
static bool await(pid_t pid, int *ret_status)
{
	const uint64_t end_ms = clock_ms() + LIMIT_MS;
	pid_t ended;

	while ((ended = waitpid(pid, ret_status, WNOHANG)) == 0 && clock_ms() < end_ms)
		poll(NULL, 0, 2);
	kill(-pid, SIGKILL);
	return ended == pid;
}

/* Classifies the errno `code` of a failed execve(), and appends details to `seen`. */
static enum runnable_state not_started(const char *path, int code, struct text *seen)
{
	struct statvfs fs;
	struct stat st;

	if (stat(path, &st) < 0) {
		text_add(seen, "%s", strerror(errno));
		return RUNNABLE_UNKNOWN;
	}
	if (code == ENOEXEC && st.st_size == 0) {
		text_add(seen, "0 bytes");
		return RUNNABLE_DAMAGED;
	}
	if (code == EACCES && !(st.st_mode & 0111)) {
		text_add(seen, "mode %04o", st.st_mode & 07777);
		return RUNNABLE_NOT_EXECUTABLE;
	}
	if (code == EACCES && statvfs(path, &fs) == 0 && (fs.f_flag & ST_NOEXEC))
		return RUNNABLE_NOEXEC;
	text_add(seen, "%s", code == ENOENT ? "its interpreter is missing" : strerror(code));
	switch (code) {
	case ENOENT:
		return RUNNABLE_UNLOADABLE;
	case ENOEXEC:
		return RUNNABLE_FOREIGN;
	case EACCES:
	case EPERM:
		return geteuid() == 0 ? RUNNABLE_DENIED : RUNNABLE_UNKNOWN;
	}
	return RUNNABLE_UNKNOWN;
}

static enum runnable_state ended(int status, const char *errors, struct text *seen)
{
	if (status == 0)
		return RUNNABLE_FINE;
	if (WIFEXITED(status)) {
		text_add(seen, "exit code %d %.*s", WEXITSTATUS(status), (int)strcspn(errors, "\n"),
			 errors);
		return WEXITSTATUS(status) == EXIT_UNLOADED ? RUNNABLE_UNLOADABLE
							    : RUNNABLE_UNKNOWN;
	}
	text_add(seen, "ended by signal %d", WTERMSIG(status));
	switch (WTERMSIG(status)) {
	case SIGSEGV:
	case SIGBUS:
		return RUNNABLE_DAMAGED;
	case SIGILL:
		return RUNNABLE_FOREIGN;
	}
	return RUNNABLE_UNKNOWN;
}

enum runnable_state runnable_try(const struct runnable *r, struct arena *a, struct text *seen,
				 const char **ret_output)
{
	_cleanup_(streams_close) struct streams s;
	const pid_t pid = streams_open(&s, r->input) ? fork() : -1;
	int status = 0, code = 0;

	*ret_output = "";
	if (pid == 0)
		become(r, &s);
	if (pid < 0) {
		text_add(seen, "no process can be started");
		return RUNNABLE_UNKNOWN;
	}
	if (!await(pid, &status)) {
		text_add(seen, "no answer within %d s", LIMIT_MS / 1000);
		return RUNNABLE_UNKNOWN;
	}
	if (pread(s.fds[STREAM_ERRNO], &code, sizeof(code), 0) == sizeof(code))
		return not_started(r->path, code, seen);
	*ret_output = stream_text(s.fds[STREAM_OUT], LIMIT_OUTPUT, a);
	return ended(status, stream_text(s.fds[STREAM_ERROR], SHOWN_BYTES, a), seen);
}
