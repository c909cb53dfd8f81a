/* SPDX-License-Identifier: Apache-2.0 */
#include "os/agent_socket.h"

#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "os/file.h"
#include "os/net/ask.h"

#define ANSWER_TIMEOUT_S 5

/* Returns the connection, or -errno. */
static int send_request(const char *run_dir, const char *request, struct err *err)
{
	char path[FILE_PATH_SIZE];
	const int r =
		ask_socket(file_in_dir(run_dir, "loden.sock", path), request, ANSWER_TIMEOUT_S);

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
	const int fd = send_request(run_dir, request, err);
	char line[4096];
	FILE *answer;

	if (fd < 0)
		return NULL;
	answer = MUST(fdopen(fd, "r"));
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
