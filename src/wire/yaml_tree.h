/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_YAML_TREE_H
#define WIRE_YAML_TREE_H
/* A YAML or JSON file as a tree, read by keys.
 *
 *	root = yaml_tree_load(&t, bytes, n);
 *	server = yaml_tree_get_text(&t, yaml_tree_get_map(&t, root, "cluster"), "server", false);
 *	r = yaml_tree_end(&t);
 *
 * Callers check for errors once, at the end: a value of the wrong type reads as absent, and
 * yaml_tree_end() reports the first problem.
 *
 * Keys are case-sensitive. The last of equal keys wins, and a mapping's own keys win over those
 * that it merges in (<<). null is absent. Anchors and aliases work.
 *
 * Time and memory grow only with the size of the file: an alias is a reference, not a copy, and the
 * number of merge keys that are followed is limited.
 *
 * libyaml's work grows with the square of the anchors and of the %TAG directives. So a file is
 * refused if it has more than 16 such directives, or exceeds one of the limits below. */

#include <jansson.h>
#include <yaml.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/text.h"

#define LIMIT_YAML_NODES      20000
#define LIMIT_YAML_DEPTH      64
#define LIMIT_YAML_ANCHORS    1000
/* Limits the total size of all copied strings. Each use of an alias copies its string again. */
#define LIMIT_YAML_COPY_BYTES (2 << 20)

/* The caller sets the first three members; the others are 0. */
struct yaml_tree {
	const char *path; /* the file's name, for messages */
	struct arena *a;  /* for the strings that the getters return */
	struct err *err;  /* may be NULL */
	/* A prefix for error messages that names the part being read, such as `cluster "prod":
	 * `. */
	char where[120];
	size_t lines_before; /* lines of the file before this document */
	bool failed;	     /* a problem was found; `err` describes the first one */
	yaml_document_t doc;
	unsigned steps;	   /* key comparisons that are still allowed */
	size_t copy_bytes; /* what is left of LIMIT_YAML_COPY_BYTES */
};

/* Returns the root; NULL = an error. yaml_tree_end() must follow in both cases. */
const yaml_node_t *yaml_tree_load(struct yaml_tree *t, const char *bytes, size_t n);
/* Frees the nodes; texts stay in the arena. Returns 0, or -EINVAL if a problem was reported. */
int yaml_tree_end(struct yaml_tree *t);

/* These two functions are for callers that build t->doc themselves. yaml_tree_renew() resets the
 * limits, and yaml_tree_not_yaml() reports the parser's error. */
void yaml_tree_renew(struct yaml_tree *t);
void yaml_tree_not_yaml(struct yaml_tree *t, const yaml_parser_t *p);

/* Returns the value of a key, or NULL if it is absent or null, or if `map` is NULL or not a
 * mapping. The typed getters also report a value of the wrong type. yaml_tree_get_text() returns ""
 * for an absent key. Messages never show a `secret` value. Nor do they show a scalar that was found
 * instead of a mapping or list, because it might be a token. */
const yaml_node_t *yaml_tree_get(struct yaml_tree *t, const yaml_node_t *map, const char *key);
const yaml_node_t *yaml_tree_get_map(struct yaml_tree *t, const yaml_node_t *map, const char *key);
const yaml_node_t *yaml_tree_get_list(struct yaml_tree *t, const yaml_node_t *map, const char *key);
const char *yaml_tree_get_text(struct yaml_tree *t, const yaml_node_t *map, const char *key,
			       bool secret);
bool yaml_tree_get_bool(struct yaml_tree *t, const yaml_node_t *map, const char *key);

/* Returns the number of items, or 0 if `list` is NULL. */
size_t yaml_tree_n(const yaml_node_t *list);
const yaml_node_t *yaml_tree_at(struct yaml_tree *t, const yaml_node_t *list, size_t i);

/* Returns the number of keys, or 0 if `map` is not a mapping. */
size_t yaml_tree_n_keys(const yaml_node_t *map);
const yaml_node_t *yaml_tree_key(struct yaml_tree *t, const yaml_node_t *map, size_t i);

/* Copies a node to JSON as Go's libraries do: words without quotes may become numbers, booleans or
 * null. The caller must json_decref() the result. If the node cannot be converted, reports a
 * problem and returns NULL. */
json_t *yaml_tree_json(struct yaml_tree *t, const yaml_node_t *node, const char *key);

/* Returns a scalar's text. Error messages refer to the node as `key`. */
const char *yaml_tree_text(struct yaml_tree *t, const yaml_node_t *node, const char *key,
			   bool secret);
bool yaml_tree_is(const yaml_node_t *node, const char *text);
bool yaml_tree_is_null(const yaml_node_t *node);

/* Reports a problem: "PATH:LINE:COLUMN: WHERE KEY: WHAT: \"value\"". If `node` is NULL, the problem
 * is about the whole file. */
void yaml_tree_bad(struct yaml_tree *t, const yaml_node_t *node, const char *key, const char *what,
		   bool secret);
/* Adds the beginning of a scalar, in quotes and escaped. */
void yaml_tree_show(const yaml_node_t *node, struct text *to);

#endif
