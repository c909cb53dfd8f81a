/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_SUGGESTING_H
#define DIAG_CMD_SUGGESTING_H
/* Fetches from the API server what diag/core/suggest needs in addition to the policies. */

#include "diag/cmd/kube_ask.h"
#include "diag/core/suggest/advice.h"

/* Sets the cluster's pod network and its nodes. Returns 0 or -errno. */
int suggesting_ask_nodes(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			 struct err *err);
/* Sets the endpoints of the Service "kubernetes", because policies apply after DNAT. */
int suggesting_ask_api_servers(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			       struct err *err);

/* Returns the policies that would allow the connection, as the end of the report of `loden why`.
 * The text is in the review's arena; "" = no policy is needed, or none would help. */
const char *suggesting_advise(const struct opts *o, struct review *review,
			      const struct review_flow *f);

#endif
