/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_NAMES_H
#define DIAG_CORE_WHY_CAUSE_NAMES_H
/* Causes in names, DNS and Services (cause.h). */

#define WHY_NAME_CAUSES(X)                                            \
	X(CLIENT_ELSEWHERE, "client-elsewhere")                       \
	X(DNS_NOT_TESTED, "dns-not-tested")                           \
	X(DNS_NO_RECORD, "dns-no-record")                             \
	X(DNS_NO_SEARCH_DOMAINS, "dns-no-search-domains")             \
	X(DNS_ONE_FAMILY_FAILS, "dns-one-family-fails")               \
	X(DNS_POD_HOSTNAME, "dns-pod-hostname")                       \
	X(DNS_POD_MISSING, "dns-pod-missing")                         \
	X(DNS_POD_NOT_READY, "dns-pod-not-ready")                     \
	X(DNS_POD_NO_SERVICE, "dns-pod-no-service")                   \
	X(DNS_POD_POLICY, "dns-pod-policy")                           \
	X(DNS_POD_SUBDOMAIN, "dns-pod-subdomain")                     \
	X(DNS_POD_UNSELECTED, "dns-pod-unselected")                   \
	X(DNS_SEARCH_NODATA, "dns-search-nodata")                     \
	X(DNS_SEARCH_WILDCARD, "dns-search-wildcard")                 \
	X(DNS_SECONDARY_SILENT, "dns-secondary-silent")               \
	X(DNS_SERVER_FAILS, "dns-server-fails")                       \
	X(DNS_SERVER_LOOPBACK, "dns-server-loopback")                 \
	X(DNS_WRONG_ADDRESS, "dns-wrong-address")                     \
	X(DNS_WRONG_DOMAIN, "dns-wrong-domain")                       \
	X(DNS_WRONG_SERVER, "dns-wrong-server")                       \
	X(ENDPOINT_ONLY_VIA_SERVICE, "endpoint-only-via-service")     \
	X(ENDPOINT_REFUSES, "endpoint-refuses")                       \
	X(NODE_ADDRESS_SHARED, "node-address-shared")                 \
	X(NO_COMMON_FAMILY, "no-common-family")                       \
	X(NO_SOURCE_ADDRESS, "no-source-address")                     \
	X(SERVICE_BALANCER_PENDING, "service-balancer-pending")       \
	X(SERVICE_CONNTRACK_STALE, "service-conntrack-stale")         \
	X(SERVICE_EXTERNAL_NAME, "service-external-name")             \
	X(SERVICE_EXTERNAL_NAME_IS_IP, "service-external-name-is-ip") \
	X(SERVICE_HEADLESS_PORT, "service-headless-port")             \
	X(SERVICE_NODE_UNKNOWN, "service-node-unknown")               \
	X(SERVICE_NOT_TRANSLATED, "service-not-translated")           \
	X(SERVICE_NO_ENDPOINTS, "service-no-endpoints")               \
	X(SERVICE_NO_LOCAL_ENDPOINT, "service-no-local-endpoint")     \
	X(SERVICE_NO_PORT, "service-no-port")                         \
	X(SERVICE_OTHER_PROXY, "service-other-proxy")                 \
	X(SERVICE_PODS_NOT_READY, "service-pods-not-ready")           \
	X(SERVICE_REDIRECTED, "service-redirected")                   \
	X(SERVICE_RULE_STALE, "service-rule-stale")                   \
	X(SERVICE_SELECTOR_UNMATCHED, "service-selector-unmatched")   \
	X(SERVICE_SLICES_STALE, "service-slices-stale")               \
	X(SERVICE_SLICE_MISMATCH, "service-slice-mismatch")           \
	X(SERVICE_TARGET_PORT_UNKNOWN, "service-target-port-unknown") \
	X(SERVICE_UNREADABLE, "service-unreadable")

#endif
