/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_PRIVATE_FILES_H
#define AGENT_STATE_PRIVATE_FILES_H
/* Protects the existing files that can name tenants' pods, namespaces or policies. */

#include "agent/options/opts.h"

/* Lets only the owner read these files. Releases up to 0.7.0 let every user read them. The
 * directories keep their modes, because a flag may name one that other programs use. */
void private_files_protect(const struct opts *o);

#endif
