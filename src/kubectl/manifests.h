/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_MANIFESTS_H
#define KUBECTL_MANIFESTS_H
/* Selects what agents need from the user's manifests: the policies, and the names of Namespaces.
 * Nothing else is sent to the agents, because a chart can have Secrets. It uses the agents' own
 * reader, so both accept the same files. */

#include "base/arena.h"
#include "base/buffer.h"
#include "base/err.h"

#define LIMIT_MANIFESTS_BYTES (64u << 20) /* a chart with all its CRDs has a tenth of that */

/* The caller sets the first three members. */
struct manifests {
	struct arena *a;
	struct buffer *stream; /* gets the selected objects, as YAML documents */
	struct buffer *notes;  /* gets a line for each policy of another project */
	const char **places;   /* of each document, such as "a.yml:3: NetworkPolicy deny" */
	size_t n, room;
};

/* Adds the objects of one file. Fails if an object that may be a policy cannot be parsed. */
int manifests_add(struct manifests *m, const char *file, const struct buffer *bytes,
		  struct err *err);
/* Returns the origin (see `places`) of the object in this line of the stream; NULL = there is no
 * such line. */
const char *manifests_place(const struct manifests *m, uint64_t line);

#endif
