/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_SUGGESTING_H
#define DIAG_CMD_SUGGESTING_H
/* Fetches the objects that diag/core/suggest needs from the API server, except for the policies. */

#include "diag/cmd/kube_ask.h"
#include "diag/core/suggest/advice.h"

/* Fills in the pod network and the nodes of `c`. Returns 0 or -errno. */
int suggesting_ask_nodes(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			 struct err *err);
/* Sets c->api_servers to the endpoints of the Service "kubernetes". Rules must name these
 * endpoints, because policies apply after DNAT. */
int suggesting_ask_api_servers(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			       struct err *err);

/* Returns the text of policies that would allow the connection, for the end of the `loden why`
 * report. Returns "" if no policy is needed or none would help. The text is in the review's
 * arena. */
const char *suggesting_advise(const struct opts *o, struct review *review,
			      const struct review_flow *f);

#endif
