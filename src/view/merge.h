/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_MERGE_H
#define VIEW_MERGE_H
/* Joins the output of several nodes: equal findings are printed once, and their connections share a
 * table. Time and memory grow in proportion to the input.
 *
 * For each node call merge_node() and then merge_text(), or for JSON only merge_result(). Finish
 * with merge_print() or merge_print_json(), and merge_fini(). */

#include "base/map.h"
#include "diag/model/tags.h"
#include "view/flow_rows.h"
#include "view/json_writer.h"
#include "view/node_records.h"

struct merge_conf {
	struct buffer *out;
	const char *namespace; /* show only connections from or to this namespace; NULL = all */
	/* Print untagged text only once if several nodes send the same text. The line above a
	 * node's connections is then the title of their table. Tables with equal titles are
	 * merged. */
	bool joins_text;
	/* If the findings follow the output of `why`, the least severe rank to print; 0 = print all
	 * ranks. */
	enum tags_rank last_rank;
	const struct node_records *nodes; /* used to name unreachable peers; may be NULL */
};

struct merge_finding {
	uint64_t rank;
	/* Identifies the same finding on different nodes; "" = findings are compared by their
	 * text. */
	const char *key;
	bool has_commands, is_fixable;
	bool needs_trace; /* the suggested fix is to run `why` */
	bool drops;	  /* a denied packet proves the finding, which sorts first in its rank */
	bool isolates;	  /* other nodes cannot reach the pods on the finding's node */
	/* The address of the unreachable node, if the finding reports nothing else. Otherwise
	 * unset. */
	struct ip lost;
};

/* The caller sets `conf`, and zeroes the rest. */
struct merge {
	struct merge_conf conf;
	struct arena a;
	struct merge_item *items;
	struct merge_table *tables; /* the first table has no title */
	size_t n_items, room_items, n_tables, room_tables, n_nodes;
	struct map item_places, table_places;

	const char *node;
	bool needs_heading;
	size_t table;		   /* index of the table that receives new rows */
	struct flow_row *last_row; /* the row that was read last; NULL = the row was filtered out */
	bool is_open;		   /* untagged lines belong to the finding `open` */
	struct merge_finding open;
	struct buffer open_text;
	struct json_writer json;
	const char *fault; /* the worst cause that doctor has found; NULL = none */
	int fault_weight;  /* grows with the severity of `fault`; 0 = no result has "findings" */
};

void merge_fini(struct merge *m);

/* Begins the input of the node `name`. */
void merge_node(struct merge *m, const char *name);
/* Reads lines with the tags @item, @flow and @fast. No tag lets a node report on behalf of another.
 * Lines outside of findings, such as those of an older agent, are printed at once. */
void merge_text(struct merge *m, const char *text);
/* Adds a finding. `text` holds the lines to print. */
void merge_finding(struct merge *m, const struct merge_finding *f, const char *text);
/* Adds a copy of the row. The nodes at both ends report the same connection. The connection is
 * shown once for each verdict, with the larger of the two counts. */
void merge_row(struct merge *m, const struct flow_row *row);
/* Prints the tables, and then the findings, the worst first. Returns the number of rows. */
size_t merge_print(struct merge *m);

struct merge_result {
	const char *node;
	int exit_code;	    /* -1 = the command did not run on the node */
	const char *errors; /* why the command did not run, one reason on each line */
	const char *text;   /* the command's output: possibly JSON, followed by warnings */
};

/* Prints a node's result as an element of the JSON array "nodes". Keeps the node's connections for
 * merge_print_json(). */
void merge_result(struct merge *m, const struct merge_result *r);
/* Ends the JSON object. `output` is text about the cluster as a whole; "" = there is no such
 * text. */
void merge_print_json(struct merge *m, bool with_flows, const char *output);

#endif
