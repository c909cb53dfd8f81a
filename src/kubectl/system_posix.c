/* SPDX-License-Identifier: Apache-2.0 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "kubectl/system.h"

#define N_PIPES 3 /* the three standard streams, indexed by the child's descriptor number */

extern char **environ;

struct system_child {
	pid_t pid;
	int pipes[N_PIPES]; /* this process's ends of the pipes; -1 = closed */
	int exit_code;
	bool is_input_full;
};

static const int interrupts[] = {SIGHUP, SIGINT, SIGTERM};
static volatile sig_atomic_t is_interrupted;

/* ---- this process ---- */

static void on_interrupt(int number _unused_)
{
	is_interrupted = true;
}

void system_begin(int *argc _unused_, char ***argv _unused_)
{
	/* No SA_RESTART, so that a signal also interrupts a read from the standard input. */
	const struct sigaction action = {.sa_handler = on_interrupt};

	for (size_t i = 0; i < ARRAY_SIZE(interrupts); i++) {
		if (signal(interrupts[i], SIG_IGN) != SIG_IGN)
			sigaction(interrupts[i], &action, NULL);
	}
	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_DFL); /* if SIGCHLD were ignored, children would leave no exit code */
}

bool system_is_interrupted(void)
{
	return is_interrupted;
}

void system_ignore_interrupts(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(interrupts); i++)
		signal(interrupts[i], SIG_IGN);
	is_interrupted = false;
}

uint64_t system_now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
}

uint32_t system_random(void)
{
	const int fd = open("/dev/urandom", O_RDONLY | O_CLOEXEC);
	uint32_t number = 0;

	if (fd < 0 || read(fd, &number, sizeof(number)) < 0)
		number = (uint32_t)system_now_ms() ^ (uint32_t)getpid() << 16;
	if (fd >= 0)
		close(fd);
	return number;
}

bool system_is_terminal(FILE *stream)
{
	return isatty(fileno(stream));
}

uint32_t system_columns(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

FILE *system_open(const char *path)
{
	return fopen(path, "rb");
}

bool system_list(const char *path, void (*on_name)(void *arg, const char *name), void *arg)
{
	DIR *dir = opendir(path);

	if (!dir)
		return false;
	for (const struct dirent *e; on_name && (e = readdir(dir));)
		on_name(arg, e->d_name);
	closedir(dir);
	return true;
}

/* ---- children ---- */

static void close_pipe(int *fd)
{
	if (*fd >= 0)
		close(TAKE_FD(*fd));
}

/* Makes the pipe for the child's descriptor `number`. Returns 0 or an errno. */
static int make_pipe(int number, int *ret_ours, int *ret_theirs)
{
	int ends[2];

	if (pipe(ends) < 0)
		return errno;
	*ret_ours = ends[number == STDIN_FILENO];
	*ret_theirs = ends[number != STDIN_FILENO];
	fcntl(ends[0], F_SETFD, FD_CLOEXEC);
	fcntl(ends[1], F_SETFD, FD_CLOEXEC);
	fcntl(*ret_ours, F_SETFL, O_NONBLOCK);
	return 0;
}

/* Starts the child with the descriptors `theirs`. Returns 0 or an errno. */
static int spawn(const char *const argv[], const int theirs[N_PIPES], pid_t *ret)
{
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t defaults;
	int error;

	posix_spawn_file_actions_init(&actions);
	for (int i = 0; i < N_PIPES; i++) {
		if (theirs[i] >= 0)
			posix_spawn_file_actions_adddup2(&actions, theirs[i], i);
	}
	sigemptyset(&defaults);
	sigaddset(&defaults, SIGPIPE);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigdefault(&attributes, &defaults);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
	error = posix_spawnp(ret, argv[0], &actions, &attributes, (char *const *)argv, environ);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&actions);
	return error;
}

struct system_child *system_start(const char *const argv[], bool shares_input)
{
	struct system_child *c = MUST(malloc(sizeof(*c)));
	int theirs[N_PIPES] = {-1, -1, -1}, error = 0;

	*c = (struct system_child){.pipes = {-1, -1, -1}, .exit_code = -1};
	for (int i = shares_input; !error && i < N_PIPES; i++)
		error = make_pipe(i, &c->pipes[i], &theirs[i]);
	error = error ?: spawn(argv, theirs, &c->pid);
	for (int i = 0; i < N_PIPES; i++)
		close_pipe(&theirs[i]);
	if (!error)
		return c;
	c->exit_code = 0;
	system_release(c);
	errno = error;
	return NULL;
}

void system_release(struct system_child *c)
{
	if (c->exit_code < 0) {
		kill(c->pid, SIGKILL);
		waitpid(c->pid, NULL, 0);
	}
	for (int i = 0; i < N_PIPES; i++)
		close_pipe(&c->pipes[i]);
	free(c);
}

static bool has_failed(ssize_t n)
{
	return n < 0 && errno != EAGAIN && errno != EINTR;
}

size_t system_read(struct system_child *c, enum system_stream stream, char *buf, size_t size_bytes)
{
	int *fd = &c->pipes[STDOUT_FILENO + stream];
	const ssize_t n = *fd < 0 ? 0 : read(*fd, buf, size_bytes);

	if (n == 0 || has_failed(n))
		close_pipe(fd);
	return n > 0 ? (size_t)n : 0;
}

size_t system_write(struct system_child *c, const char *bytes, size_t n)
{
	const ssize_t written = write(c->pipes[STDIN_FILENO], bytes, n);
	const size_t n_done = has_failed(written) ? n : (size_t)MAX(written, 0);

	c->is_input_full = n_done < n;
	return n_done;
}

void system_close_input(struct system_child *c)
{
	close_pipe(&c->pipes[STDIN_FILENO]);
}

int system_exit_code(struct system_child *c)
{
	int status;

	if (c->exit_code < 0 && waitpid(c->pid, &status, WNOHANG) == c->pid)
		c->exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	return c->exit_code;
}

void system_wait(struct system_child *const children[], size_t n, unsigned ms)
{
	struct pollfd fds[SYSTEM_CHILDREN_MAX * N_PIPES];
	nfds_t n_fds = 0;

	for (size_t i = 0; i < n; i++) {
		const int *pipes = children[i]->pipes;

		if (children[i]->is_input_full)
			fds[n_fds++] = (struct pollfd){pipes[STDIN_FILENO], POLLOUT};
		fds[n_fds++] = (struct pollfd){pipes[STDOUT_FILENO], POLLIN};
		fds[n_fds++] = (struct pollfd){pipes[STDERR_FILENO], POLLIN};
		/* Wait only briefly for a child that has closed both outputs. Such a child is about
		 * to exit, and poll() does not report an exit. */
		if (pipes[STDOUT_FILENO] < 0 && pipes[STDERR_FILENO] < 0)
			ms = MIN(ms, 1u);
	}
	poll(fds, n_fds, (int)ms);
}
