/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SHELL_H
#define OS_SHELL_H

#include <errno.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHELL_NOT_FOUND 127 /* the exit code for a missing program, or a missing shell */

/* Runs a shell script. `first` and `second` become $1 and $2, and may be NULL. Returns the shell's
 * wait status, or -errno. The wait has no deadline, so the agent must not use this function. */
static inline int shell_run(const char *script, const char *first, const char *second)
{
	const pid_t pid = fork();
	int status;

	if (pid < 0)
		return -errno;
	if (pid == 0) {
		execl("/bin/sh", "sh", "-c", script, "sh", first, second, (char *)NULL);
		_exit(SHELL_NOT_FOUND);
	}
	while (waitpid(pid, &status, 0) < 0) {
		if (errno != EINTR)
			return -errno;
	}
	return status;
}

#endif
