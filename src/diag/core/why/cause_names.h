/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_NAMES_H
#define DIAG_CORE_WHY_CAUSE_NAMES_H
/* Causes in names, DNS and Services: name, id, meaning, next step (cause.h). */

/* clang-format off */
#define WHY_NAME_CAUSES(X) \
	X(CLIENT_ELSEWHERE, "client-elsewhere", \
	  "The client is elsewhere, so its connection is untested.", NEXT_TRACE) \
	X(DNS_NOT_TESTED, "dns-not-tested", \
	  "The pod could not be entered to look up the name.", NEXT_TRACE) \
	X(DNS_NO_RECORD, "dns-no-record", \
	  "The nameserver has no address for the name.", \
	  "Check the name, its namespace, and kubelet's clusterDomain.") \
	X(DNS_NO_SEARCH_DOMAINS, "dns-no-search-domains", \
	  "The pod's `resolv.conf` lacks the cluster's search domains.", \
	  "Set kubelet's clusterDNS and clusterDomain.") \
	X(DNS_ONE_FAMILY_FAILS, "dns-one-family-fails", \
	  "The A or the AAAA query fails, and the other succeeds.", NEXT_UPSTREAM) \
	X(DNS_POD_HOSTNAME, "dns-pod-hostname", \
	  "The pod's `hostname` differs from the requested name.", \
	  "Recreate the pod with that spec.hostname.") \
	X(DNS_POD_MISSING, "dns-pod-missing", \
	  "The headless Service has no pod of that name.", "Check the pod's name.") \
	X(DNS_POD_NOT_READY, "dns-pod-not-ready", \
	  "The pod has no record until it is Ready.", \
	  "Make it Ready, or set the Service's publishNotReadyAddresses.") \
	X(DNS_POD_NO_SERVICE, "dns-pod-no-service", \
	  "No Service is named like the pod's `subdomain`.", \
	  "Create a headless Service of that name.") \
	X(DNS_POD_POLICY, "dns-pod-policy", \
	  "The client's `dnsPolicy` bypasses cluster DNS.", NEXT_DNS_POLICY) \
	X(DNS_POD_SUBDOMAIN, "dns-pod-subdomain", \
	  "The pod's `subdomain` is not the requested Service.", \
	  "Recreate the pod with that spec.subdomain, or the StatefulSet with that serviceName.") \
	X(DNS_POD_UNSELECTED, "dns-pod-unselected", \
	  "The Service does not select the pod.", NEXT_SELECTOR) \
	X(DNS_SEARCH_NODATA, "dns-search-nodata", \
	  "A search domain returns an empty answer, at which musl stops.", NEXT_SEARCH) \
	X(DNS_SEARCH_WILDCARD, "dns-search-wildcard", \
	  "A search domain resolves the name to another address.", NEXT_SEARCH) \
	X(DNS_SECONDARY_SILENT, "dns-secondary-silent", \
	  "A further nameserver does not respond.", \
	  "Remove it from kubelet's resolv.conf, and recreate the pod.") \
	X(DNS_SERVER_FAILS, "dns-server-fails", \
	  "The nameserver fails or times out on this name.", NEXT_UPSTREAM) \
	X(DNS_SERVER_LOOPBACK, "dns-server-loopback", \
	  "The nameserver is an unused loopback address.", \
	  "Set kubelet's clusterDNS and resolvConf.") \
	X(DNS_WRONG_ADDRESS, "dns-wrong-address", \
	  "The name resolves to a wrong address.", \
	  "Correct the record, the search domains or the pod's hostAliases.") \
	X(DNS_WRONG_DOMAIN, "dns-wrong-domain", \
	  "The name does not end with the cluster domain.", "Leave the domain out.") \
	X(DNS_WRONG_SERVER, "dns-wrong-server", \
	  "kubelet's `clusterDNS` is not a DNS Service.", \
	  "Set kubelet's clusterDNS to the IP of the DNS Service.") \
	X(ENDPOINT_ONLY_VIA_SERVICE, "endpoint-only-via-service", \
	  "The Service works, but its pod IPs do not.", \
	  "If clients use pod IPs, run `why` for one of the pods.") \
	X(ENDPOINT_REFUSES, "endpoint-refuses", \
	  "Some endpoints refuse connections.", "Fix these pods, or narrow the selector.") \
	X(NODE_ADDRESS_SHARED, "node-address-shared", \
	  "Another Node has this node's address.", \
	  "Set kubelet's --node-ip and the agent's --iface on both nodes.") \
	X(NO_COMMON_FAMILY, "no-common-family", \
	  "Client and server share no IP family.", "Enable dual-stack for one of them.") \
	X(NO_SOURCE_ADDRESS, "no-source-address", \
	  "This node has no route to the server.", "Add a route.") \
	X(SERVICE_BALANCER_PENDING, "service-balancer-pending", \
	  "The load balancer has no external IP.", "Check its controller, such as MetalLB.") \
	X(SERVICE_CONNTRACK_STALE, "service-conntrack-stale", \
	  "A conntrack entry sends a UDP flow to a former endpoint.", NEXT_CONNTRACK) \
	X(SERVICE_EXTERNAL_NAME, "service-external-name", \
	  "The Service is an alias, and has no endpoints.", "Run `why` for its externalName.") \
	X(SERVICE_EXTERNAL_NAME_IS_IP, "service-external-name-is-ip", \
	  "The Service's `externalName` is an IP address.", \
	  "Use a Service without a selector, and an EndpointSlice with that address.") \
	X(SERVICE_HEADLESS_PORT, "service-headless-port", \
	  "A headless Service does not map `port` to `targetPort`.", "Connect to the targetPort.") \
	X(SERVICE_NODE_UNKNOWN, "service-node-unknown", \
	  "`internalTrafficPolicy` is `Local`, and the client's node is unknown.", \
	  "Run `why` on that node, with NODE_NAME set.") \
	X(SERVICE_NOT_TRANSLATED, "service-not-translated", \
	  "An external host responds to the untranslated ClusterIP.", \
	  NEXT_KUBE_PROXY " The Service CIDR must overlap no other network.") \
	X(SERVICE_NO_ENDPOINTS, "service-no-endpoints", \
	  "No endpoint is ready, and no selected pods are known.", \
	  "Check the Service's selector and EndpointSlices.") \
	X(SERVICE_NO_LOCAL_ENDPOINT, "service-no-local-endpoint", \
	  "`internalTrafficPolicy` is `Local`, and the client's node has no endpoint.", \
	  "Run one of its pods there, or set the policy to Cluster.") \
	X(SERVICE_NO_PORT, "service-no-port", \
	  "The Service has no such port.", "Use one of its ports, or add this one.") \
	X(SERVICE_OTHER_PROXY, "service-other-proxy", \
	  "The proxy in `service-proxy-name` does not forward the Service.", "Read its log.") \
	X(SERVICE_PODS_NOT_READY, "service-pods-not-ready", \
	  "None of the selected pods is Ready.", "See why: kubectl describe pod POD") \
	X(SERVICE_REDIRECTED, "service-redirected", \
	  "Another program's NAT rule redirects the Service.", "Check that program.") \
	X(SERVICE_RULE_STALE, "service-rule-stale", \
	  "A kube-proxy rule leads to no current endpoint.", NEXT_KUBE_PROXY) \
	X(SERVICE_SELECTOR_UNMATCHED, "service-selector-unmatched", \
	  "The selector matches no pod.", NEXT_SELECTOR) \
	X(SERVICE_SLICES_STALE, "service-slices-stale", \
	  "Pods are Ready, but no EndpointSlice lists them.", "Check kube-controller-manager.") \
	X(SERVICE_SLICE_MISMATCH, "service-slice-mismatch", \
	  "The EndpointSlice has another port name, protocol or IP family.", \
	  "Make it match the Service.") \
	X(SERVICE_TARGET_PORT_UNKNOWN, "service-target-port-unknown", \
	  "No container port has the name in `targetPort`.", "Correct the targetPort.") \
	X(SERVICE_UNREADABLE, "service-unreadable", \
	  "The EndpointSlices cannot be listed.", "Check the API server and RBAC.")
/* clang-format on */

#endif
