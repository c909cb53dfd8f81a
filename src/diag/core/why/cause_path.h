/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_PATH_H
#define DIAG_CORE_WHY_CAUSE_PATH_H
/* Causes on the path between two addresses (cause.h). */

#define WHY_PATH_CAUSES(X) X(POLICY_DENIED, "policy-denied") X(HTTP_PROXY, "http-proxy")

#endif
