/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_ENDS_H
#define DIAG_CORE_WHY_CAUSE_ENDS_H
/* Causes at the client or the server: name, id, stage, meaning, next step (cause.h). */

/* clang-format off */
#define WHY_END_CAUSES(X) \
	X(VETH_DOWN, "veth-down", "port", \
	  "A pod's interface is down.", "Bring the interface up, or recreate the pod.") \
	X(VETH_DETACHED, "veth-detached", "port", \
	  "A pod is detached from the bridge.", \
	  "Recreate the pod, or attach its veth: ip link set dev VETH master cni0") \
	X(VETH_MTU_MISMATCH, "veth-mtu-mismatch", "port", \
	  "The ends of a veth pair have different MTUs.", "Give both the same MTU.") \
	X(CONNECTION_REFUSED, "connection-refused", "port", \
	  "The server refuses the connection.", "List its open ports: ss -ltun") \
	X(FORWARDED_NO_REPLY, "forwarded-no-reply", "arrives", \
	  "The server forwards the traffic, but no reply returns.", \
	  "Run `why` from the forwarding node to the endpoint.") \
	X(POD_ROUTE_MISSING, "pod-route-missing", "pod", \
	  "A route is missing inside a pod.", "Unless that is intended, recreate the pod.") \
	X(POD_PATH_UNTRACED, "pod-path-untraced", "pod", \
	  "The client pod uses a second interface, beyond which nothing is traced.", NEXT_IN_POD) \
	X(POD_ROUTE_CONFLICT, "pod-route-conflict", "pod", \
	  "A route inside a pod bypasses the pod network.", \
	  "Keep cluster traffic out of the pod's VPN or second network.") \
	X(SOURCE_PORTS_EXHAUSTED, "source-ports-exhausted", "pod", \
	  "The client has no free ephemeral ports.", "Widen its ip_local_port_range.") \
	X(PORT_ON_OTHER_ADDRESS, "port-on-other-address", "port", \
	  "The port is exposed only on another node address.", \
	  "Use that address, or change hostIP or kube-proxy's nodePortAddresses.") \
	X(HOST_PORT_RULE_MISSING, "host-port-rule-missing", "port", \
	  "A hostPort's DNAT rule is missing.", \
	  "Check that the CNI configuration has portmap, and recreate the pod.") \
	X(NODE_LOCAL_DNS_DOWN, "node-local-dns-down", "port", \
	  "NodeLocal DNSCache is not running.", "Restart its pod on that node.") \
	X(NODE_PORT_RULE_MISSING, "node-port-rule-missing", "port", \
	  "A NodePort, external IP or load balancer has no rule.", \
	  "Check kube-proxy's pod, log and nodePortAddresses.") \
	X(PORT_CLOSED, "port-closed", "port", \
	  "Nothing listens on the port.", "Start the server, or correct port or targetPort.") \
	X(SIDECAR_NOT_LISTENING, "sidecar-not-listening", "port", \
	  "A pod's rule redirects to a closed proxy port.", "Check the pod's sidecar.") \
	X(LISTEN_ADDRESS, "listen-address", "port", \
	  "The server listens on another address.", "Make it listen on [::] or 0.0.0.0.") \
	X(API_SERVER_NOT_LISTENING, "api-server-not-listening", "port", \
	  "The API server does not listen at its advertised address.", \
	  "Start it, or correct its --advertise-address.") \
	X(POD_GATEWAY_MAC, "pod-gateway-mac", "pod", \
	  "The client has a wrong gateway MAC address.", "Check its neighbour entries.") \
	X(HAIRPIN_OFF, "hairpin-off", "port", \
	  "A pod needs hairpin mode to reach itself through a Service.", \
	  "Set hairpinMode in the CNI configuration, and recreate the pod.") \
	X(SLOW_REPLY, "slow-reply", "arrives", \
	  "Replies take about a second or more.", "Check the load of server and network.") \
	X(ESTABLISHED_UNTESTED, "established-untested", "later", \
	  "Only the TCP handshake is confirmed.", "Test with a real client.") \
	X(FOLLOW_UP_LOST, "follow-up-lost", "later", \
	  "Later or larger packets get no reply.", NEXT_TRACE) \
	X(PING_IGNORED, "ping-ignored", "arrives", \
	  "The server is configured to ignore pings.", "Test a TCP port instead.") \
	X(DELIVERED_NO_REPLY, "delivered-no-reply", "arrives", \
	  "The packets arrive, but get no reply.", "Check the server and its return route.") \
	X(POD_NO_REPLY, "pod-no-reply", "pod", \
	  "Packets reach the pod's interface, but get no reply.", NEXT_IN_POD) \
	X(POD_SOURCE_FILTERED, "pod-source-filtered", "arrives", \
	  "The server replies to a node, but not the client.", NEXT_TRACE) \
	X(NO_REPLY, "no-reply", "arrives", \
	  "The client gets no reply.", NEXT_TRACE) \
	X(TCP_FILTERED, "tcp-filtered", "arrives", \
	  "Pings work, but TCP times out, also to the node.", NEXT_TRACE) \
	X(PORT_FILTERED, "port-filtered", "arrives", \
	  "Pings work, but the port times out.", "Allow it in firewalls and policies.") \
	X(EXTERNAL_NO_REPLY, "external-no-reply", "arrives", \
	  "An external server does not reply.", "Check it, and the firewalls before it.") \
	X(API_SERVER_UNREACHABLE, "api-server-unreachable", "arrives", \
	  "The API server's advertised address does not reply.", \
	  "Check its --advertise-address, and the route there.") \
	X(CLIENT_SILENT, "client-silent", "pod", \
	  "The client ignores the replies.", NEXT_IN_POD) \
	X(CLIENT_ROUTE_MISSING, "client-route-missing", "upstream", \
	  "An external client has no route to pods.", \
	  "On the client or its router, route the pod subnet via its node.") \
	X(ASYMMETRIC_ROUTING, "asymmetric-routing", "reply", \
	  "Replies take another path than requests.", "Check whether a router drops them.") \
	X(UPSTREAM_UNTESTED, "upstream-untested", "upstream", \
	  "The path from the client to the node is untested.", \
	  "Run tcpdump on the node while the client connects.") \
	X(ADDRESS_NOT_ANNOUNCED, "address-not-announced", "upstream", \
	  "No host replies to ARP for the server.", \
	  "Check the load balancer, such as MetalLB's L2Advertisement.") \
	X(CONNECT_FAILS, "connect-fails", "arrives", \
	  "Probes arrive, but real connections fail.", NEXT_TRACE) \
	X(LARGE_PINGS_LOST, "large-pings-lost", "later", \
	  "Only full-size pings are lost.", NEXT_TRACE) \
	X(LARGE_PINGS_UNTESTED, "large-pings-untested", "later", \
	  "The full-size ping test did not finish.", "Run `why` again.") \
	X(CGROUP_PROGRAM, "cgroup-program", "pod", \
	  "Probes bypass the client's cgroup BPF program.", "Find it: bpftool cgroup tree") \
	X(NOT_PROBED, "not-probed", "arrives", \
	  "The path could not be probed.", NEXT_TRACE) \
	X(RESOLVER_REFUSES, "resolver-refuses", "DNS", \
	  "The DNS server refuses the query.", "Check which clients it allows.") \
	X(RESOLVER_FAILS, "resolver-fails", "DNS", \
	  "The DNS server cannot resolve cluster names.", "Read its log.") \
	X(CLUSTER_DNS_UNUSED, "cluster-dns-unused", "DNS", \
	  "The client's `dnsPolicy` bypasses cluster DNS.", NEXT_DNS_POLICY) \
	X(RESOLVER_UPSTREAM, "resolver-upstream", "DNS", \
	  "Cluster DNS cannot resolve external names.", NEXT_UPSTREAM) \
	X(TLS_CERTIFICATE, "tls-certificate", "TLS", \
	  "The server's certificate is invalid.", "Renew it.") \
	X(HTTP_ERROR, "http-error", "HTTP", \
	  "The server returns an HTTP server error.", \
	  "Read its log. For a proxy, test the path to its backend.") \
	X(HTTP_FORBIDDEN, "http-forbidden", "HTTP", \
	  "A masqueraded client gets HTTP 403.", "Check the server's IP allowlist.") \
	X(NOT_TLS, "not-tls", "server", \
	  "The port does not speak TLS.", "Compare targetPort with the server's ports.") \
	X(PAYLOAD_FILTERED, "payload-filtered", "server", \
	  "Connections open, but their data is dropped.", \
	  "Look for a firewall that inspects the payload.") \
	X(CONNECTION_CLOSED, "connection-closed", "server", \
	  "Connections are closed without a response.", "Read the server's log.") \
	X(REQUEST_TIMEOUT, "request-timeout", "server", \
	  "Connections open, but get no response within 1 s.", "Read the server's log.") \
	X(RESPONDER_UNKNOWN, "responder-unknown", "server", \
	  "The server replies, but was not traced.", NEXT_TRACE) \
	X(POD_NOT_ENTERED, "pod-not-entered", "pod", \
	  "The client's network namespace was not inspected.", NEXT_TRACE) \
	X(HTTP_PROXY, "http-proxy", "proxy", \
	  "The client uses an HTTP proxy.", \
	  "Add the pod and Service CIDRs and .svc,.cluster.local to NO_PROXY.")
/* clang-format on */

#endif
