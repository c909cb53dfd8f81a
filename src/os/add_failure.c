/* SPDX-License-Identifier: Apache-2.0 */
#include "os/add_failure.h"

#include <string.h>
#include <unistd.h>

#include "os/clock.h"
#include "os/file.h"

/* syscalls: clock_gettime */

#define LINE_SIZE 340

/* Returns the path of the error file, or "" if the path is too long. A truncated path would name
 * another file. */
static const char *path_of(const char *subnet_file, char ret[FILE_PATH_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = FILE_PATH_SIZE};

	text_add(&t, "%s" ADD_FAILURE_SUFFIX, subnet_file);
	return t.cut ? "" : ret;
}

void add_failure_write(const char *subnet_file, const char *error)
{
	char buf[FILE_PATH_SIZE], line[LINE_SIZE];
	const char *path = path_of(subnet_file, buf);
	const unsigned long long at_ms = access(path, F_OK) == 0 ? clock_ms() : 0;

	text_add(&TEXT(line), "%llu %.300s\n", at_ms, error);
	if (path[0])
		(void)file_replace_private(path, line, NULL);
}

void add_failure_clear(const char *subnet_file)
{
	char buf[FILE_PATH_SIZE];

	unlink(path_of(subnet_file, buf));
}

bool add_failure_read(const char *subnet_file, struct text *ret)
{
	char buf[FILE_PATH_SIZE], line[LINE_SIZE] = "";
	const char *error;
	uint64_t at_ms;

	if (file_read(path_of(subnet_file, buf), line, sizeof(line), NULL) < 0)
		return false;
	at_ms = text_number(line);
	error = strchr(line, ' ');
	if (!at_ms || !error || clock_ms() - at_ms > ADD_FAILURE_SHOWN_MS)
		return false;
	text_add_escaped(ret, error + 1, strcspn(error + 1, "\n"));
	return true;
}
