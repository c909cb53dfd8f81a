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
	const char *namespace; /* of either end of a connection; NULL = any */
	/* Print untagged text only once if several nodes have it. The line above a node's
	 * connections is their title, and connections with equal titles share a table. */
	bool joins_text;
	enum tags_rank last_rank;	  /* when shown below `why`: the last rank; 0 = all */
	const struct node_records *nodes; /* for the names of lost peers; may be NULL */
};

struct merge_finding {
	uint64_t rank;
	const char *key; /* equal for the same finding on other nodes; "" = the text decides */
	bool has_commands, is_fixable;
	bool needs_trace; /* its remedy is to run `why` */
	bool drops;	  /* a denied packet proves it, so it sorts first in its rank */
	bool isolates;	  /* other nodes cannot reach the pods of its node */
	struct ip lost;	  /* the unreachable node, if it reports nothing else; otherwise unset */
};

/* The caller sets `conf`, and zeroes the rest. */
struct merge {
	struct merge_conf conf;
	struct arena a;
	struct merge_item *items;
	struct merge_table *tables; /* the first has no title */
	size_t n_items, room_items, n_tables, room_tables, n_nodes;
	struct map item_places, table_places;

	const char *node;
	bool needs_heading;
	size_t table;		   /* index of the table that receives new rows */
	struct flow_row *last_row; /* NULL = it was left out */
	bool is_open;		   /* untagged lines belong to the finding `open` */
	struct merge_finding open;
	struct buffer open_text;
	struct json_writer json;
	const char *fault; /* the worst cause that doctor has found; NULL = none */
	int fault_weight;  /* 0 = no result has findings */
};

void merge_fini(struct merge *m);

/* Begins the input of this node. */
void merge_node(struct merge *m, const char *name);
/* Reads lines with the tags @item, @flow and @fast. No tag lets a node report on behalf of another.
 * Lines outside of findings, such as those of an older agent, are printed at once. */
void merge_text(struct merge *m, const char *text);
/* Adds a finding with these lines. */
void merge_finding(struct merge *m, const struct merge_finding *f, const char *text);
/* Adds a copy of the row. The nodes of both ends report a connection, so it is shown once for each
 * verdict, with the larger count. */
void merge_row(struct merge *m, const struct flow_row *row);
/* Prints the tables, and then the findings, the worst first. Returns the number of rows. */
size_t merge_print(struct merge *m);

struct merge_result {
	const char *node;
	int exit_code;	    /* -1 = the command has not run there */
	const char *errors; /* a line for each reason why it has not */
	const char *text;   /* may begin with JSON, followed by warnings */
};

/* Prints the result as an element of the member "nodes", and keeps its connections. */
void merge_result(struct merge *m, const struct merge_result *r);
/* Ends the object. `output` is about the cluster; "" = there is none. */
void merge_print_json(struct merge *m, bool with_flows, const char *output);

#endif
