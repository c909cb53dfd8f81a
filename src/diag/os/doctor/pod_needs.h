/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_POD_NEEDS_H
#define DIAG_OS_DOCTOR_POD_NEEDS_H
/* Collects what new pods need from the node: disk space, the node's subnet, free addresses and a
 * bridge. Also checks the cgroups of running pods. */

#include "model/link.h"
#include "os/file.h"

struct pod_needs {
	char subnet_file[FILE_PATH_SIZE];
	char bridge[LINK_NAME_SIZE];
};

void pod_needs_collect(const struct pod_needs *p, struct text *facts);

#endif
