/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_FOLLOW_H
#define DIAG_CMD_FOLLOW_H
/* Follows the paths between the two ends of `loden why`, and keeps the result. A Service has a path
 * for each endpoint, and one to its own address. */

#include "core/netpol/review.h"
#include "diag/cmd/names.h"

enum {
	EXIT_ARRIVES = 0,
	EXIT_ENDS = 1,
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

struct follow {
	bool raw;	      /* --facts */
	bool watch;	      /* --watch */
	bool json;	      /* --json */
	bool far;	      /* --far */
	const char *typed;    /* B without its port, if it could be a DNS name; else NULL */
	const char *next;     /* "A B": a path to trace next from other nodes; NULL = none */
	const char *endpoint; /* the first pod of the last Service; NULL = none */
	bool has_read;	      /* the traces of the other nodes have been read */
	bool is_untrusted;    /* as in struct path, for the paths after a lookup */

	const struct opts *opts;
	char *const *words; /* A and B, or B */
	int n_words;
	struct names *names;
	struct names_end *behind;    /* the Service behind B, if B is a NodePort or the like */
	const char *named, *display; /* facts: diag/cmd/names.h */
	const char *second; /* why this further path is traced; NULL = it is the first path */
	enum why_need need;
	struct why *result;	 /* the result of all paths so far; NULL = none */
	struct review_flow flow; /* the flow to judge by the policies; protocol 0 = none */
	struct arena arena;
};

/* Traces the path between two ends, and returns the exit code. */
typedef int follow_fn(struct names_end ends[2], struct follow *r);
follow_fn follow_one;
/* Runs `first`. If its packets arrive and `goes_on` is set, it also traces the other paths that
 * programs need, such as over IPv6. Afterwards it restores `ends`. Returns the exit code. */
int follow_all(struct names_end ends[2], follow_fn *first, bool goes_on, struct follow *r);
int follow_exit(const struct why *w);
/* Prints a usage error, and returns EXIT_USAGE. `word` may be NULL. */
int follow_usage(const char *complaint, const char *word);

/* Records as the result that the client at `from` is on another node. Returns the exit code. */
int follow_elsewhere(const struct ip *from, struct follow *r);
/* Returns whether the client is on another node. */
bool follow_is_elsewhere(const struct names_end *sender, struct arena *a);

#endif
