/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_FOLLOW_H
#define DIAG_CMD_FOLLOW_H
/* Traces the paths between the client and the destination of `loden why`, and keeps the result. For
 * a Service, one path leads to each endpoint, and one path to the Service's own address. */

#include "core/netpol/review.h"
#include "diag/cmd/names.h"

enum {
	EXIT_ARRIVES = 0,
	EXIT_ENDS = 1,
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

struct follow {
	bool raw;   /* --facts */
	bool watch; /* --watch */
	bool json;  /* --json */
	bool far;   /* --far */
	/* The destination argument without its port; NULL if it is no DNS name. */
	const char *typed;
	const char *next; /* "FROM TO": a path that the plugin should trace next; NULL = none */
	/* The first endpoint pod of the Service that was traced last; NULL = none. */
	const char *endpoint;
	bool has_read;	   /* the traces of the other nodes have been read */
	bool is_untrusted; /* the destination comes from the client pod's DNS; see struct path */

	const struct opts *opts;
	char *const *words; /* the command's arguments: the client (optional) and the destination */
	int n_words;
	struct names *names;
	/* The Service, if the destination is its NodePort, load balancer or external IP. */
	struct names_end *behind;
	const char *named, *display; /* the facts of names_describe() and names_display() */
	/* The reason for tracing an additional path; NULL during the first path. */
	const char *second;
	enum why_need need;
	struct why *result;	 /* the result of all paths so far; NULL = none */
	struct review_flow flow; /* the flow to judge by the policies; protocol 0 = none */
	struct arena arena;
};

/* Traces the path between two ends, and returns the exit code. */
typedef int follow_fn(struct names_end ends[2], struct follow *r);
follow_fn follow_one;
/* Traces the first path with `first`. If the packets arrive and `goes_on` is set, it then traces
 * the other paths that programs need, such as over IPv6. Restores `ends`, and returns the exit
 * code. */
int follow_all(struct names_end ends[2], follow_fn *first, bool goes_on, struct follow *r);
int follow_exit(const struct why *w);
/* Prints a usage error, and returns EXIT_USAGE. `word` may be NULL. */
int follow_usage(const char *complaint, const char *word);

/* Records as the result that the client at `from` is on another node. Returns the exit code. */
int follow_elsewhere(const struct ip *from, struct follow *r);
/* Returns whether the client is on another node. */
bool follow_is_elsewhere(const struct names_end *sender, struct arena *a);

#endif
