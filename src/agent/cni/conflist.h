/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_CONFLIST_H
#define AGENT_CNI_CONFLIST_H
/* Installs --cni-conf-file as 10-flannel.conflist in --cni-conf-dir, if container runtimes and our
 * plugins would accept it.
 *
 * Loden owns its entries in that file, and not the file (wire/cni/merge.h). A record beside it says
 * which they are. While nobody has added anything, the file is a plain copy, without a byte-order
 * mark: runtimes do not accept one.
 */

#include "agent/cni/files.h"

enum cni_conflist_how {
	CNI_CONFLIST_CHECK, /* writes nothing */
	CNI_CONFLIST_PUT,
	CNI_CONFLIST_YIELD, /* repairs the file only if no pod can start otherwise */
};

enum cni_conflist_outcome {
	CNI_CONFLIST_UNTOUCHED, /* by others */
	CNI_CONFLIST_REPAIRED,	/* somebody had changed or removed our entries */
	CNI_CONFLIST_LEFT,	/* the same, and we have yielded */
};

/* Call it after cni_files_put_plugins(). Adds a condition to `problems` for what will not work. */
enum cni_conflist_outcome cni_conflist_put(struct cni_files *f, enum cni_conflist_how how,
					   struct conditions *problems);

#endif
