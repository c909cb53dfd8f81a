/* SPDX-License-Identifier: Apache-2.0 */
#include "os/agent_socket.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/arena.h"
#include "base/text.h"
#include "os/file.h"
#include "os/net/ask.h"
#include "os/net/serve.h"

#define ANSWER_TIMEOUT_S 5

struct reading {
	int fd;
	/* True between the two NUL bytes that enclose a response (os/net/serve.h). */
	bool is_in_frame;
};

/* Reads a part of the response, and removes the NUL bytes that mark the response's beginning and
 * end. */
static ssize_t read_piece(void *cookie, char *bytes, size_t size)
{
	struct reading *r = cookie;
	ssize_t n, n_kept = 0;

	while (!n_kept && (n = read(r->fd, bytes, size)) != 0) {
		if (n < 0 && errno != EINTR)
			return -1;
		for (ssize_t i = 0; i < n; i++) {
			if (bytes[i])
				bytes[n_kept++] = bytes[i];
			else
				r->is_in_frame = !r->is_in_frame;
		}
	}
	if (n_kept || !r->is_in_frame)
		return n_kept;
	errno = EPIPE;
	return -1;
}

static int end_reading(void *cookie)
{
	struct reading *r = cookie;

	close(r->fd);
	free(r);
	return 0;
}

int agent_socket_open(const char *path, const char *request, unsigned patience_s, FILE **ret)
{
	const cookie_io_functions_t calls = {.read = read_piece, .close = end_reading};
	_cleanup_(arena_fini) struct arena a = {0};
	const int fd =
		ask_socket(path, arena_printf(&a, "%s" SERVE_ASK_FRAME, request), patience_s);
	struct reading *r;

	if (fd < 0)
		return fd;
	r = MUST(calloc(1, sizeof(*r)));
	r->fd = fd;
	*ret = MUST(fopencookie(r, "r", calls));
	return 0;
}

int agent_socket_close(FILE *answer, struct err *err)
{
	const bool is_cut = answer && ferror(answer);

	if (answer)
		fclose(answer);
	return is_cut ? err_set(err, -EPIPE, "the agent's answer was cut off. Try again") : 0;
}

static int send_request(const char *run_dir, const char *request, FILE **ret, struct err *err)
{
	char path[FILE_PATH_SIZE];
	const int r = agent_socket_open(file_in_dir(run_dir, "loden.sock", path), request,
					ANSWER_TIMEOUT_S, ret);

	if (r == -ENAMETOOLONG)
		return err_set(err, r, "--run-dir is too long for the path of a socket: %s",
			       TEXT_VALUE(run_dir));
	if (r == -EACCES)
		return err_set(err, r, "you may not ask the agent at %s. Try: sudo loden %.*s",
			       TEXT_VALUE(path), (int)strcspn(request, " \n"), request);
	if (r < 0)
		return err_set(err, r,
			       "no agent answers at %s: %s\n"
			       "If it does not run, start it: systemctl start loden\n"
			       "If it runs with another --run-dir, give the same here",
			       TEXT_VALUE(path), strerror(-r));
	return r;
}

FILE *agent_socket_ask(const char *run_dir, const char *request, int *ret_code, struct err *err)
{
	char line[4096];
	FILE *answer = NULL;

	if (send_request(run_dir, request, &answer, err) < 0)
		return NULL;
	errno = 0;
	if (fgets(line, sizeof(line), answer) && sscanf(line, "%d", ret_code) == 1)
		return answer;
	err_set(err, -EPROTO, "%s",
		errno == EAGAIN
			? "the agent does not answer. Try again. If it still does not answer, "
			  "restart it: systemctl restart loden"
			: "the agent closed the connection without an answer");
	fclose(answer);
	return NULL;
}
