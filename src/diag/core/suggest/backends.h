/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_BACKENDS_H
#define DIAG_CORE_SUGGEST_BACKENDS_H
/* Finds the workload ports that Services lead to. A flow record has only the endpoint that a client
 * reached, but the client's next connection may go to any other endpoint. */

#include "diag/core/suggest/draft.h"

/* Returns the port of `w` to which the Service leads, or 0 if there is none. */
uint16_t backends_port(struct draft *d, const struct netpol_service *s, struct draft_workload *w);
/* Returns the Service ports that may lead to `w`. The list ends with NULL. */
const struct netpol_service **backends_services(struct draft *d, struct draft_workload *w);
/* Returns whether a Service leads to this port of `w`, or a container of `w` declares the port. */
bool backends_declares(struct draft *d, struct draft_workload *w, uint8_t protocol, uint16_t port);

/* If the record's target is behind a Service port, backends_visit_others() calls `visit` for each
 * other workload behind the same Service port. `visit` gets a copy of the record, with the other
 * workload as the target. */
typedef void backends_fn(struct draft *d, const struct flow_record *r);
void backends_visit_others(struct draft *d, const struct flow_record *r, backends_fn *visit);

#endif
