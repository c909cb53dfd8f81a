/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_EXPLAIN_H
#define DIAG_CORE_EXPLAIN_EXPLAIN_H
/* Finds known error texts in lines of logs. The texts and their explanations are rows, in a file
 * for each program that prints them.
 *
 * To add an error text, add a row to its program's file, and a real log line that matches it to
 * tests/quick/doctor/explain/lines.txt.
 *
 *	explain_begin(&e, false, &arena);
 *	while (there is more)
 *		explain_feed(&e, bytes, n);
 *	explain_end(&e);
 *	for (size_t i = 0; i < e.n_found; i++)
 *		explain_report(&e.found[i], &text, &arena);
 */

#include "base/arena.h"
#include "base/buffer.h"
#include "base/text.h"
#include "diag/core/explain/target.h"
#include "model/faults/fault.h"

/* If several rows match a line, the least vague row is chosen, and then the row with the longest
 * text. */
enum explain_vague {
	EXPLAIN_EXACT,
	EXPLAIN_GENERAL, /* the message may have any cause, such as "connection refused" */
	/* The message only reports a failure, and the cause follows later in the line. */
	EXPLAIN_WRAPPER,
};

struct explain_row {
	/* The messages that the program prints, one on each line. " ... " matches anything. Case,
	 * spaces, quotes and backslashes are ignored. */
	const char *texts;
	/* The fault that the message indicates, if the catalogue has one. If `means` or `next` is
	 * NULL, the fault's meaning or fix is used instead. */
	enum fault fault;
	const char *means; /* what the message means, in whole sentences */
	/* The usual causes and how to recognise them, or NULL. Each line has one cause, the
	 * likeliest first. A line that begins with {IPv6} is left out if the target is an IPv4
	 * address. */
	const char *causes;
	/* The commands to run next, one on each line; "#" begins a comment. A line that ends in
	 * {target} is left out if the message names no target. */
	const char *next;
	enum explain_vague vague;
};

struct explain_group {
	const char *printer;
	const struct explain_row *rows;
	size_t n;
};

#define EXPLAIN_GROUPS 9
extern const struct explain_group *const explain_groups[EXPLAIN_GROUPS];

/* Each group is defined in a file of its own. */
extern const struct explain_group explain_kubelet, explain_runtime, explain_cni, explain_flannel,
	explain_proxy, explain_kernel, explain_kubectl, explain_dns, explain_loden;

#define EXPLAIN_LINE_SIZE   300
#define EXPLAIN_REPORT_SIZE (16u << 10)

struct explain_found {
	const struct explain_row *row;
	const char *text;	      /* the line of row->texts that matched */
	char line[EXPLAIN_LINE_SIZE]; /* the first matching line, without control characters */
	size_t n;		      /* the number of matching lines */
	struct target target; /* the destination address that the first matching line names */
};

struct explain {
	struct explain_found *found; /* the matched rows, in the order of their first match */
	size_t n_found;
	struct explain_index *index;
};

/* Begins a search for known messages. With `paste`, the whole input counts as one message, because
 * its line breaks come from a terminal or a web page. */
void explain_begin(struct explain *e, bool paste, struct arena *a);
/* Searches the next part of the input, which may have any bytes and any size. Memory use does not
 * grow with the input. */
void explain_feed(struct explain *e, const char *bytes, size_t n);
void explain_end(struct explain *e);

/* Finds up to `max` known messages that share a rare word with `paste`, and returns their
 * number. */
size_t explain_close(const char *paste, const char **ret_texts, size_t max, struct arena *a);

void explain_report(const struct explain_found *f, struct text *t, struct arena *a);
/* Explains `paste` if it is a fault id. Otherwise explains each id that appears in brackets in
 * `paste`. Returns false if no id is found. */
bool explain_ids(const char *paste, struct buffer *out, struct arena *a);

#endif
