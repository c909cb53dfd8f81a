/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/collect.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "diag/model/facts_table.h"
#include "os/clock.h"
#include "os/file.h"

#define KUBECTL_MS 10000

struct worker {
	pid_t pid;
	char *facts; /* the collector's output, in memory that is shared with the child process */
};

void collect_file(struct text *facts, const char *path)
{
	char line[FACT_VALUE_SIZE];
	int r = file_read(path, line, sizeof(line), NULL);

	if (r == -ENOENT)
		facts_add(facts, path, "none");
	else if (r < 0)
		facts_unknown(facts, path, strerror(-r));
	else
		facts_add(facts, path, "%.*s", (int)strcspn(line, "\n"), line);
}

void collect_files(struct text *facts, const char *const *paths, size_t n)
{
	for (size_t i = 0; i < n; i++)
		collect_file(facts, paths[i]);
}

static void start(struct worker *w, collect_fn *fn)
{
	struct text t;

	w->facts = mmap(NULL, COLLECT_ROOM_BYTES, PROT_READ | PROT_WRITE,
			MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (w->facts == MAP_FAILED)
		abort();
	w->pid = fork();
	if (w->pid != 0)
		return;
	t = (struct text){.buf = w->facts, .size_bytes = COLLECT_ROOM_BYTES};
	fn(&t);
	_exit(0);
}

/* Waits until all children have closed their end of the pipe. */
static void wait_for_all(int fd, unsigned ms)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};
	uint64_t now = clock_ms(), end = now + ms;

	while (now < end && poll(&p, 1, (int)(end - now)) < 0 && errno == EINTR)
		now = clock_ms();
}

/* ---- in a pod ---- */

bool collect_sees_node(void)
{
	/* kubelet mounts this file into each container. */
	return access("/dev/termination-log", F_OK) < 0;
}

/* Waits until kubectl has attached to this pod, which is when the first input arrives. Attaching
 * takes a second or more, and `kubectl debug -i` does not show earlier output. Without -i, the
 * input is /dev/null, so the wait ends at once. */
static void wait_for_kubectl(void)
{
	struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};

	poll(&input, 1, KUBECTL_MS);
}

bool collect_enter_node(void)
{
	if (collect_sees_node() || access("/host/proc/1/comm", F_OK) < 0)
		return false;
	wait_for_kubectl();
	if (chroot("/host") < 0)
		return false;
	if (chdir("/") < 0)
		abort();
	return true;
}

static void add_seen(struct text *all, const char *lines)
{
	struct fact f;

	while (facts_next(&lines, "", &f)) {
		const struct facts_row *row = facts_table_find(f.name);

		text_add(all, "%s %s\n", f.name,
			 row && row->of_node_files ? "? this pod does not have the node's files"
						   : f.value);
	}
}

/* ---- running collectors ---- */

/* Ends the worker, and appends its complete lines to `all`. */
static void take(const struct worker *w, struct text *all)
{
	char *end;

	if (w->pid > 0) {
		kill(w->pid, SIGKILL);
		waitpid(w->pid, NULL, 0);
	}
	end = memrchr(w->facts, '\n', strnlen(w->facts, COLLECT_ROOM_BYTES));
	w->facts[end ? end + 1 - w->facts : 0] = '\0';
	if (collect_sees_node())
		text_add(all, "%s", w->facts);
	else
		add_seen(all, w->facts);
	munmap(w->facts, COLLECT_ROOM_BYTES);
}

void collect_together(collect_fn *const fns[], size_t n, unsigned ms, struct text *all)
{
	struct worker workers[COLLECT_AT_ONCE];
	int alive[2];

	assert(n <= COLLECT_AT_ONCE);
	if (pipe2(alive, O_CLOEXEC) < 0)
		abort();
	for (size_t i = 0; i < n; i++)
		start(&workers[i], fns[i]);
	close(alive[1]);
	wait_for_all(alive[0], ms);
	close(alive[0]);
	for (size_t i = 0; i < n; i++)
		take(&workers[i], all);
}

void collect_within(collect_fn *fn, unsigned ms, struct text *facts)
{
	collect_together(&fn, 1, ms, facts);
}
