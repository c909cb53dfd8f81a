/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_MEMBER_H
#define DIAG_CORE_WHY_MEMBER_H
/* Why has a pod no name under a Service, as "db-0.db"? DNS gives that name to an endpoint that is
 * ready and has the hostname. An endpoint gets the hostname of its pod if the pod's subdomain is
 * the Service (Kubernetes' ShouldSetHostname()).
 *
 * The facts are those of diag/wire/kube/kube_objects.h about the pod, the Service and its
 * endpoints. "unselected yes": the Service's selector does not find the pod. */

#include "diag/core/why/why.h"
#include "diag/model/kube_ref.h"

/* Returns the cause and its remedy. The text is NULL if the facts show no cause. */
struct hop member_explain(const char *facts, const struct kube_ref *pod,
			  const struct kube_ref *service, struct arena *a);

#endif
