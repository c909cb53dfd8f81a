/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_NETPOL_DISCOVERY_H
#define WIRE_KUBE_NETPOL_DISCOVERY_H
/* Reads the JSON discovery documents of the API group of ClusterNetworkPolicies, and their CRD. */

#include "base/text.h"
#include "wire/pb.h"

#define KUBE_NETPOL_DISCOVERY_VERSION_SIZE 64 /* an API version is a DNS label */
#define LIMIT_KUBE_GROUP_VERSIONS	   16

struct kube_netpol_discovery_versions {
	char v[LIMIT_KUBE_GROUP_VERSIONS][KUBE_NETPOL_DISCOVERY_VERSION_SIZE];
	size_t n;
};

/* Reads up to LIMIT_KUBE_GROUP_VERSIONS versions from a metav1.APIGroup. Returns 0 or -EBADMSG. */
int kube_netpol_discovery_read_group(struct pb_bytes json,
				     struct kube_netpol_discovery_versions *ret);
/* Reads a metav1.APIResourceList. Returns 1 if the list has ClusterNetworkPolicies, 0 if not, or
 * -EBADMSG. */
int kube_netpol_discovery_read_version(struct pb_bytes json);

#define KUBE_NETPOL_CRD_PATH                                       \
	"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" \
	"clusternetworkpolicies.policy.networking.k8s.io"

/* Reads a CustomResourceDefinition, and writes the namespace of its conversion webhook's Service.
 * Writes nothing if the CRD names no such Service, or is malformed. */
void kube_netpol_discovery_read_webhook(struct pb_bytes json, struct text *ret);

#endif
