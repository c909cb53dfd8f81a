/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_MANIFESTS_H
#define KUBECTL_MANIFESTS_H
/* Selects what agents need from the user's manifests: the policies, and the names of Namespaces.
 * Nothing else is sent to the agents, because a chart can have Secrets. This module uses the
 * agents' own reader, so the plugin and the agents accept the same files. */

#include "base/arena.h"
#include "base/buffer.h"
#include "base/err.h"

/* About ten times the size of a chart with all its CRDs. */
#define LIMIT_MANIFESTS_BYTES (64u << 20)

/* The objects selected from the user's manifests. The caller sets `a`, `stream` and `notes`. */
struct manifests {
	struct arena *a;
	struct buffer *stream; /* gets the selected objects, as YAML documents */
	struct buffer *notes;  /* gets a line for each skipped policy of another project */
	/* The origin of each document, such as "a.yml:3: NetworkPolicy deny". */
	const char **places;
	size_t n, room;
};

/* Adds the objects of one file. Fails if an object that may be a policy cannot be parsed. */
int manifests_add(struct manifests *m, const char *file, const struct buffer *bytes,
		  struct err *err);
/* Returns the entry of m->places for the object at `line` of m->stream; NULL = no such line. */
const char *manifests_place(const struct manifests *m, uint64_t line);

#endif
