/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_ANSWERS_H
#define KUBECTL_ANSWERS_H
/* Decodes what agents print. Root on a node controls that output, so each word that can become an
 * argument or a part of an object is validated here (docs/design/plugin.md). Results are in `a`. */

#include "kubectl/listings.h"

#define ANSWERS_PATHS_MAX 5
#define ANSWERS_READS_MAX 3
#define ANSWERS_TRUNCATED "the agent's answer is truncated or invalid. Try again"

/* Converts the JSON table of `loden cluster pods` to the lines that `kubectl get pods` prints.
 * `speaker` is the pod that returned the table. Only its line gets the agents' label, because the
 * labels of the other pods are unknown. Returns false if the table is invalid. */
bool answers_read_pods(const char *json, const char *speaker, struct buffer *lines);
/* Reads the output of `loden cluster nodes`. Returns false if it is invalid or incomplete. */
bool answers_read_nodes(const char *text, struct node_records *all);
/* Returns the selector of a Service from the output of `loden cluster nodes`, in the form of
 * model/netpol/netpol.h; NULL = there is none. */
const char *answers_read_selector(const char *text, const char *service, struct arena *a);
/* Returns whether the text begins with "{" but is not a complete JSON object. */
bool answers_is_truncated(const char *text);
/* Copies all lines except tags, which begin with "@". Removing the tags keeps a node from forging
 * another node's part of the output. */
void answers_add_untagged(const char *text, struct buffer *out);
/* Returns the lines between "@NAME" and the next tag in the output of `loden cluster records`. */
const char *answers_read_part(const char *text, const char *tag, struct arena *a);
/* Removes the lines in which `loden policy try` reports that no connection would end. Sets
 * *ret_has_history if a removed line is about the flow history. */
const char *answers_without_clear(const char *text, struct arena *a, bool *ret_has_history);

/* The output of `loden cluster resolve` (diag/cmd/where.h). */
struct answers_ends {
	enum {
		ANSWERS_ON_NODE,
		ANSWERS_OUTSIDE,  /* no Node has the client's address */
		ANSWERS_ANYWHERE, /* no Node has the address of either end */
	} place;

	const char *node, *from, *to;

	struct answers_path {
		const char *node, *address, *from, *to;
	} paths[ANSWERS_PATHS_MAX];

	size_t n_paths;
};

bool answers_read_ends(const char *text, struct arena *a, struct answers_ends *ret);

/* The output of `loden why --far`. docs/design/plugin.md explains the Boolean members. */
struct answers_story {
	const char *report;   /* the text for the user, without tags and protocol lines */
	const char *commands; /* the output lines that have the tag @command */
	bool is_open, is_unexplained, is_blind, is_judged, is_tagged;
	bool has_sidecar, has_second_interface;
	bool has_next;
	/* The ends of the path to trace next; NULL = none, or invalid. */
	const char *next_from, *next_to;
};

struct answers_story answers_read_story(const char *text, struct arena *a);

/* A kubectl command that an agent suggests. The command is read-only, and never reads Secrets. */
struct answers_read {
	const char *line;
	struct words words; /* the arguments for kubectl */
	const char *filter; /* the pattern of a final "| grep -wF WORD"; NULL = no filter */

	enum {
		ANSWERS_GET,
		ANSWERS_DESCRIBE,
		ANSWERS_LOGS
	} verb;
};

/* Parses the lines with the tag @command, and keeps the first valid commands, without duplicates.
 * Returns their number. */
size_t answers_read_commands(const char *text, struct arena *a,
			     struct answers_read ret[ANSWERS_READS_MAX]);

#endif
