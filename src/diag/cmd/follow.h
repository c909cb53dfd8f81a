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
	const char *typed;    /* B without its port, if DNS could know that word; else NULL */
	const char *next;     /* "A B": a path that other nodes can tell more about; NULL = none */
	const char *endpoint; /* the first pod of the last Service; NULL = none */
	bool has_read;	      /* what the other nodes have seen */
	bool is_untrusted;    /* as in struct path, for the paths after a lookup */

	const struct opts *opts;
	char *const *words; /* A and B, or B */
	int n_words;
	struct names *names;
	struct names_end *behind;    /* the Service, if B is its NodePort or the like; else NULL */
	const char *named, *display; /* facts: diag/cmd/names.h */
	const char *second; /* says why this path is asked about, too; NULL = it is the first */
	enum why_need need;
	struct why *result;	 /* of all paths so far; NULL = none */
	struct review_flow flow; /* that policies are asked about; protocol 0 = none */
	struct arena arena;
};

/* These return the exit code. */
typedef int follow_fn(struct names_end ends[2], struct follow *r);
follow_fn follow_one;
/* If the packets of `first` arrive and it `goes_on`, it also follows the other paths that programs
 * need. Afterwards the ends are as they were given. */
int follow_all(struct names_end ends[2], follow_fn *first, bool goes_on, struct follow *r);
int follow_exit(const struct why *w);
/* Prints the complaint. `word` may be NULL. */
int follow_usage(const char *complaint, const char *word);

/* Keeps the result that the client at `from` is on another node. */
int follow_elsewhere(const struct ip *from, struct follow *r);
/* Is the client on another node? */
bool follow_is_elsewhere(const struct names_end *sender, struct arena *a);

#endif
