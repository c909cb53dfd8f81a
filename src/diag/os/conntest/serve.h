/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_CONNTEST_SERVE_H
#define DIAG_OS_CONNTEST_SERVE_H

#include "base/err.h"

/* Sends `name` on each TCP connection to the two ports of diag/model/conntest.h, and echoes UDP
 * packets on CONNTEST_PORT. Returns -errno if a port cannot be opened, and otherwise never
 * returns. */
int conntest_serve(const char *name, struct err *err);

#endif
