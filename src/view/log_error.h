/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_LOG_ERROR_H
#define VIEW_LOG_ERROR_H
/* Finds the last error in the log of CoreDNS or kube-proxy, by the level of each line. A log is
 * untrusted: any pod chooses the names that CoreDNS logs. */

#include "base/arena.h"

#define LIMIT_LOG_ERROR_BYTES 600

struct log_error_conf {
	/* CoreDNS logs an error for each query that an upstream server fails. If this flag is set,
	 * log_error_find() prefers these upstream errors. Otherwise it prefers all other errors. */
	bool is_about_upstream;
	/* The program has exited with code 1. A last line without a log level then counts as the
	 * error, because an invalid configuration is reported in that form. */
	bool has_given_up;
};

/* Returns the log's last error, formatted by log_error_quote(); NULL = the log has no error. */
const char *log_error_find(const char *log, struct log_error_conf conf, struct arena *a);
/* Returns the text as one line of printable ASCII. A text that is too long is shortened in the
 * middle. */
const char *log_error_quote(const char *text, struct arena *a);

#endif
