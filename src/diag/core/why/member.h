/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_MEMBER_H
#define DIAG_CORE_WHY_MEMBER_H
/* Explains why a pod has no DNS name under a Service, such as "db-0.db". DNS gives that name to an
 * endpoint that is ready and has the hostname. An endpoint gets the hostname of its pod if the
 * pod's subdomain is the Service (Kubernetes' ShouldSetHostname()). */

#include "diag/core/why/why.h"
#include "diag/model/kube_facts.h"

/* Returns a hop with the reason why the pod has no DNS name under the Service, and with the fix.
 * The hop's text is NULL if the facts show no reason. */
struct hop member_explain(const struct kube_facts *api, const struct kube_ref *pod,
			  const struct kube_ref *service, struct arena *a);

#endif
