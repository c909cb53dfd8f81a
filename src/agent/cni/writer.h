/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_WRITER_H
#define AGENT_CNI_WRITER_H
/* A child process writes the CNI plugins and their configuration. The container runtime runs these
 * plugins as root. The agent parses untrusted input from servers and other nodes, so it gives up
 * its own write access to these files (agent/confine.h).
 *
 * The child takes only a few flags from the agent. Paths come from the options, and contents from
 * the image and the ConfigMap. The child exits with the agent. All calls block until the child
 * answers. */

#include "agent/cni/conflist.h"

struct cni_writer {
	pid_t pid; /* the child's pid; 0 = no child runs */
	int fd;
};

struct cni_writer_order {
	enum cni_conflist_how how;
	bool pods_run; /* the node has pods that use the bridge or the ptp plugin */
};

struct cni_writer_result {
	enum cni_conflist_outcome conflist;
	bool has_written;
};

int cni_writer_start(const struct opts *o, struct cni_writer *ret, struct err *err);
/* Ends the child and waits for it. `w` may be all zero. */
void cni_writer_stop(struct cni_writer *w);

/* Makes the child install the CNI files that are missing or differ. Adds a condition to `problems`
 * for each problem. Returns false if no child runs. */
bool cni_writer_install(struct cni_writer *w, const struct cni_writer_order *order,
			struct cni_writer_result *ret, struct conditions *problems);
/* Makes the child call cni_restore_all(). */
void cni_writer_restore(struct cni_writer *w);

#endif
