/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_FILES_H
#define KUBECTL_FILES_H
/* Reads the user's files as the input for the agents. */

#include "kubectl/manifests.h"
#include "kubectl/targets.h"

/* The input for the agents. A zeroed struct holds no input. */
struct files {
	struct buffer stream;
	const char *name; /* the name of the whole input, for messages */
	/* Describes the policies in `stream`; set by files_add_policies(). */
	struct manifests policies;
};

void files_fini(struct files *f);
/* Reads one file without changing its content. The path "-" means the standard input. */
int files_read(struct session *s, struct files *f, const char *path);
/* Adds only the policies and Namespaces of `path`. The path may be anything that `kubectl apply -f`
 * accepts. */
int files_add_policies(struct session *s, struct files *f, const char *path);
/* Returns whether the first node that ran the command has rejected the input, in which case all
 * nodes would. After a rejection, prints the errors with the names of the files and objects. */
bool files_were_refused(struct session *s, const struct files *f, const struct targets *t);

#endif
