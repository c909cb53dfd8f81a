/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_CERTIFICATE_H
#define DIAG_OS_DOCTOR_CERTIFICATE_H
/* Writes certificates and their dates as facts. Dates have the form 2026-01-31T23:59:59Z, so they
 * sort chronologically as strings. */

#include <openssl/x509.h>

#include "model/health/facts.h"

/* Adds a fact with the value "from DATE until DATE of SUBJECT for NAME NAME …". */
void certificate_fact(struct text *facts, const char *name, X509 *cert);

/* Adds this node's current time as the fact "clock". */
void certificate_clock(struct text *facts);

#endif
