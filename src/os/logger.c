/* SPDX-License-Identifier: Apache-2.0 */
#include "os/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/text.h"

/* syscalls: write clock_gettime fstat newfstatat */

static const char *const level_names[] = {
	[LOG_LEVEL_ERROR] = "error",
	[LOG_LEVEL_WARN] = "warn",
	[LOG_LEVEL_INFO] = "info",
	[LOG_LEVEL_DEBUG] = "debug",
};

/* The syslog(3) priority of each log level, for the line prefix that sd-daemon(3) describes. */
static const int priorities[] = {
	[LOG_LEVEL_ERROR] = 3,
	[LOG_LEVEL_WARN] = 4,
	[LOG_LEVEL_INFO] = 6,
	[LOG_LEVEL_DEBUG] = 7,
};

/* Returns whether standard error goes to the journal. Standard error may have been redirected, so
 * this function compares its device and inode with those in JOURNAL_STREAM (systemd.exec(5)). */
static bool is_journal(void)
{
	const char *said = getenv("JOURNAL_STREAM");
	char is[60];
	struct stat st;

	if (!said || fstat(STDERR_FILENO, &st) < 0)
		return false;
	snprintf(is, sizeof(is), "%llu:%llu", (unsigned long long)st.st_dev,
		 (unsigned long long)st.st_ino);
	return !strcmp(said, is);
}

void logger_stderr(enum log_level level, const char *event, const char *line)
{
	char out[1400];
	/* Leaves room for the newline. */
	struct text t = {.buf = out, .size_bytes = sizeof(out) - 1};
	struct timespec ts;
	struct tm tm;

	if (is_journal())
		text_add(&t, "<%d>", priorities[level]);
	clock_gettime(CLOCK_REALTIME, &ts);
	gmtime_r(&ts.tv_sec, &tm);
	t.len += strftime(out + t.len, sizeof(out) - t.len, "%Y-%m-%dT%H:%M:%S", &tm);
	text_add(&t, ".%03ldZ %s %s ", ts.tv_nsec / 1000000, level_names[level], event);
	for (; *line && !t.cut; line++) {
		unsigned char c = (unsigned char)*line;

		text_add(&t, c < 0x20 || c == 0x7f ? "\\x%02x" : "%c", c);
	}
	if (t.len && out[t.len - 1] == ' ')
		t.len--;
	out[t.len++] = '\n';
	/* Ignores a failed write, because the error cannot be reported anywhere. */
	if (write(STDERR_FILENO, out, t.len) < 0)
		return;
}
