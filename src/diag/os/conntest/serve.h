/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_CONNTEST_SERVE_H
#define DIAG_OS_CONNTEST_SERVE_H

#include "base/err.h"

/* Sends `name` on each TCP connection to the two ports of diag/model/conntest.h, and echoes UDP
 * packets to the first. Returns only if a port cannot be opened: -errno. */
int conntest_serve(const char *name, struct err *err);

#endif
