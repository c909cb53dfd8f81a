/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_SERVICE_H
#define WIRE_KUBE_SERVICE_H
/* Decodes Services and EndpointSlices from protobuf into the structs of model/service.h. Field
 * numbers are those of k8s.io/api, core/v1 and discovery/v1. */

#include "model/service.h"
#include "wire/pb.h"

/* Decodes a Service's names, `cluster_ip` and `port`. Returns false if it lacks a valid name, a
 * ClusterIP, or the port that `query` needs. */
bool kube_service_decode(struct pb_bytes object, const struct service_query *query,
			 struct probed_service *ret);
/* Adds an EndpointSlice's ready endpoints to s->n_ready, and sets s->target_port. */
void kube_service_decode_slice(struct pb_bytes object, struct probed_service *s);
/* Returns whether kube-proxy's metrics show that kube-proxy has never synced its rules. The text
 * `metrics` may be truncated. */
bool kube_service_is_proxy_unsynced(const char *metrics);
/* Returns whether `metrics` is truncated before the last of kube-proxy's own metrics. */
bool kube_service_are_metrics_cut(const char *metrics);

#endif
