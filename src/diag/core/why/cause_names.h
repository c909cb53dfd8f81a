/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_NAMES_H
#define DIAG_CORE_WHY_CAUSE_NAMES_H
/* Causes in names, DNS and Services (cause.h). */

#define WHY_NAME_CAUSES(X)

#endif
