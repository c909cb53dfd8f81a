/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_CONDITION_KINDS_H
#define MODEL_CONDITION_KINDS_H
/* All kinds of conditions (model/condition.h): the symbol, then the fields of struct
 * condition_kind. docs/reference/conditions.md says what each means. Among equally severe
 * conditions, the earlier row is shown first. model/condition.c has the fixes and FAILS(). */

/* clang-format off */
#define CONDITION_KINDS(X) \
	/* This node's setup, and what probes show. */ \
	X(CONFIGURATION_REFUSED, "configuration-refused", SEVERITY_FAULT, \
	  .unready = true, .primary = true, .remedy = FIX_CONFIGURATION) \
	X(NODE_NAME_SHARED, "node-name-shared", SEVERITY_FAULT, FAILS(UNIQUE_ADDRESSES)) \
	X(AGENT_WAITING, "agent-waiting", SEVERITY_BROKEN, .unready = true, .primary = true) \
	X(SETUP_INCOMPLETE, "setup-incomplete", SEVERITY_BROKEN, \
	  .unready = true, .primary = true) \
	X(LEASE_NOT_PUBLISHED, "lease-not-published", SEVERITY_FAULT, .remedy = FIX_NODE_PATCH) \
	X(UPLINK_NO_CARRIER, "uplink-no-carrier", SEVERITY_FAULT, .primary = true) \
	X(PEERS_DIVERTED, "peers-diverted", SEVERITY_FAULT, .primary = true) \
	X(NODE_IP_DUPLICATE, "node-ip-duplicate", SEVERITY_FAULT, .primary = true) \
	X(PUBLIC_IP_STALE, "public-ip-stale", SEVERITY_FAULT, .primary = true) \
	X(PODS_CUT_OFF, "pods-cut-off", SEVERITY_FAULT, .primary = true, FAILS(POD_TO_POD)) \
	X(PEERS_STALE, "peers-stale", SEVERITY_FAULT, .primary = true) \
	X(ALL_NODES_LOST, "all-nodes-lost", SEVERITY_FAULT, .primary = true, FAILS(POD_TO_POD)) \
	X(SOME_NODES_LOST, "some-nodes-lost", SEVERITY_FAULT, .primary = true, FAILS(POD_TO_POD)) \
	X(LOSS_UNCONFIRMED, "loss-unconfirmed", SEVERITY_FAULT, .primary = true) \
	X(EXTENSION_FAILED, "extension-failed", SEVERITY_FAULT, .primary = true) \
	X(IPV6_DOWN, "ipv6-down", SEVERITY_FAULT, .primary = true) \
	X(SOURCE_UNAVAILABLE, "source-unavailable", SEVERITY_FAULT, .primary = true) \
	X(FLANNELD_RUNS_TOO, "flanneld-runs-too", SEVERITY_FAULT, .remedy = FIX_FLANNELD) \
	X(CHANGE_STUCK, "change-stuck", SEVERITY_FAULT, .primary = true) \
	/* Pod start and Services. */ \
	X(CNI_UNUSABLE, "cni-unusable", SEVERITY_BROKEN, .unready = true, FAILS(NEW_PODS)) \
	X(RUNTIME_NEEDS_RESTART, "runtime-needs-restart", SEVERITY_FAULT, FAILS(NEW_PODS)) \
	X(CNI_MISCONFIGURED, "cni-misconfigured", SEVERITY_FAULT) \
	X(POD_ROUTE_MISSING, "pod-route-missing", SEVERITY_FAULT, .remedy = FIX_POD_ROUTE, \
	  FAILS(SERVICES)) \
	X(HAIRPIN_OFF, "hairpin-off", SEVERITY_FAULT, .remedy = FIX_HAIRPIN) \
	X(PODS_OUTSIDE_SUBNET, "pods-outside-subnet", SEVERITY_FAULT, FAILS(POD_TO_POD)) \
	X(MIGRATION_PENDING, "migration-pending", SEVERITY_RISK) \
	X(CNI_OUTDATED, "cni-outdated", SEVERITY_RISK) \
	X(PODS_NOT_ISOLATED, "pods-not-isolated", SEVERITY_FAULT, \
	  .remedy = FIX_BRIDGE_NETFILTER, FAILS(SERVICES)) \
	X(BRIDGE_PORTS_ISOLATED, "bridge-ports-isolated", SEVERITY_FAULT, \
	  .remedy = FIX_ISOLATED_PORTS, FAILS(SERVICES)) \
	X(CNI_PLUGIN_INVALID, "cni-plugin-invalid", SEVERITY_RISK) \
	X(POD_CIDR_UNUSED, "pod-cidr-unused", SEVERITY_RISK) \
	X(IPV6_WAITS, "ipv6-waits", SEVERITY_RISK) \
	X(PODS_WITHOUT_IPV6, "pods-without-ipv6", SEVERITY_RISK) \
	/* NetworkPolicies. */ \
	X(POLICY_MODE_UNKNOWN, "policy-mode-unknown", SEVERITY_FAULT, .unready = true, \
	  FAILS(NEW_PODS)) \
	X(POLICY_BLOCKS_PODS, "policy-blocks-pods", SEVERITY_FAULT, .unready = true, \
	  FAILS(NEW_PODS)) \
	X(POLICY_RULES_REFUSED, "policy-rules-refused", SEVERITY_FAULT) \
	X(POLICY_INCOMPLETE, "policy-incomplete", SEVERITY_FAULT) \
	X(POLICY_SETTING_INVALID, "policy-setting-invalid", SEVERITY_FAULT) \
	X(POLICY_LIST_FAILED, "policy-list-failed", SEVERITY_FAULT) \
	X(POLICY_POD_REFUSED, "policy-pod-refused", SEVERITY_FAULT, FAILS(NEW_PODS)) \
	X(POLICY_TOO_LARGE, "policy-too-large", SEVERITY_FAULT) \
	X(POLICY_LAG, "policy-lag", SEVERITY_FAULT) \
	X(POLICY_APPLY_FAILED, "policy-apply-failed", SEVERITY_FAULT) \
	/* The faults above may explain it. */ \
	X(POD_SETUP_FAILED, "pod-setup-failed", SEVERITY_FAULT, FAILS(NEW_PODS)) \
	X(POLICY_INVALID, "policy-invalid", SEVERITY_FAULT) \
	X(POLICY_RECHECK_FAILED, "policy-recheck-failed", SEVERITY_FAULT) \
	X(POLICY_MEMORY_LOW, "policy-memory-low", SEVERITY_RISK) \
	X(POLICY_NEEDS_IP_MASQ, "policy-needs-ip-masq", SEVERITY_RISK) \
	X(POLICY_LOG_FAILED, "policy-log-failed", SEVERITY_RISK) \
	X(POLICY_SAVE_FAILED, "policy-save-failed", SEVERITY_RISK) \
	X(FLOW_HISTORY_INVALID, "flow-history-invalid", SEVERITY_RISK) \
	X(FLOW_HISTORY_FAILED, "flow-history-failed", SEVERITY_RISK) \
	/* Leases and other nodes. */ \
	X(PUBLIC_IP_NOT_LOCAL, "public-ip-not-local", SEVERITY_FAULT) \
	X(NODE_IDENTITY_SHARED, "node-identity-shared", SEVERITY_FAULT, FAILS(UNIQUE_ADDRESSES)) \
	X(PEER_LEFT_OUT, "peer-left-out", SEVERITY_FAULT, FAILS(POD_TO_POD)) \
	X(PEER_BACKEND_DIFFERS, "peer-backend-differs", SEVERITY_FAULT, FAILS(POD_TO_POD)) \
	X(ADDRESS_CONFLICT, "address-conflict", SEVERITY_FAULT) \
	X(LEASE_EXPIRED, "lease-expired", SEVERITY_FAULT, .remedy = FIX_LEASE_EXPIRED) \
	X(LEASES_MALFORMED, "leases-malformed", SEVERITY_FAULT) \
	X(HOST_NETWORK_SHADOWED, "host-network-shadowed", SEVERITY_RISK) \
	X(PEER_VNI_DIFFERS, "peer-vni-differs", SEVERITY_RISK) \
	X(PEER_DOWN, "peer-down", SEVERITY_RISK) \
	X(PEER_WITHOUT_AGENT, "peer-without-agent", SEVERITY_RISK) \
	X(LEASE_DUPLICATE, "lease-duplicate", SEVERITY_RISK) \
	X(LEASE_NOT_WRITTEN, "lease-not-written", SEVERITY_RISK) \
	X(NODE_PATCH_FAILED, "node-patch-failed", SEVERITY_RISK, .remedy = FIX_NODE_PATCH) \
	X(LEASES_VANISHED, "leases-vanished", SEVERITY_RISK, .remedy = FIX_LEASES_VANISHED) \
	X(ANNOTATION_INVALID, "annotation-invalid", SEVERITY_RISK) \
	X(POLICY_DATA_STALE, "policy-data-stale", SEVERITY_RISK) \
	X(API_SERVER_BUSY, "api-server-busy", SEVERITY_RISK) \
	/* Backends and encryption. */ \
	X(HOST_PORT_CONFLICT, "host-port-conflict", SEVERITY_FAULT) \
	X(HANDSHAKE_MISSING, "handshake-missing", SEVERITY_FAULT) \
	X(POD_MTU_MIXED, "pod-mtu-mixed", SEVERITY_FAULT) \
	X(POD_MTU_TOO_LOW, "pod-mtu-too-low", SEVERITY_FAULT) \
	X(RELAY_MISSING, "relay-missing", SEVERITY_RISK) \
	X(RELAY_ADDRESS_SHARED, "relay-address-shared", SEVERITY_RISK) \
	X(BACKEND_WAITS, "backend-waits", SEVERITY_RISK, .remedy = FIX_BACKEND_WAITS) \
	X(BACKEND_UNNAMED, "backend-unnamed", SEVERITY_RISK) \
	X(CHANGE_IN_PROGRESS, "change-in-progress", SEVERITY_RISK) \
	X(CHANGE_ENDS_CONNECTIONS, "change-ends-connections", SEVERITY_RISK) \
	X(POD_MTU_KEPT, "pod-mtu-kept", SEVERITY_RISK) \
	X(PATH_MTU_LOW, "path-mtu-low", SEVERITY_RISK) \
	X(CHECKSUM_OFFLOAD_OFF, "checksum-offload-off", SEVERITY_RISK) \
	X(FORWARDER_RESTARTED, "forwarder-restarted", SEVERITY_RISK) \
	X(NETWORK_OVERLAPS_HOST, "network-overlaps-host", SEVERITY_RISK) \
	X(CLEAR_PACKETS_DROPPED, "clear-packets-dropped", SEVERITY_RISK, \
	  .remedy = FIX_UNENCRYPTED_DROPPED) \
	X(CLEAR_PACKETS_PASS, "clear-packets-pass", SEVERITY_RISK, .remedy = FIX_NO_NF_TABLES) \
	/* Firewalls and other programs. */ \
	X(FLANNEL_RULES_LEFT, "flannel-rules-left", SEVERITY_RISK) \
	X(FIREWALL_MAY_DROP, "firewall-may-drop", SEVERITY_RISK) \
	X(FIREWALL_RELOADING, "firewall-reloading", SEVERITY_RISK) \
	X(MASQUERADE_EXEMPTION_IGNORED, "masquerade-exemption-ignored", SEVERITY_RISK) \
	X(FLANNEL_RULES_BACK, "flannel-rules-back", SEVERITY_RISK, .remedy = FIX_FLANNEL_RULES) \
	X(OBJECT_CONTESTED, "object-contested", SEVERITY_RISK) \
	X(BRIDGE_ADDRESS_FOREIGN, "bridge-address-foreign", SEVERITY_RISK) \
	X(VXLAN_PORT_OPEN, "vxlan-port-open", SEVERITY_RISK, .remedy = FIX_UNGUARDED) \
	X(SENDERS_UNKNOWN, "senders-unknown", SEVERITY_RISK, .remedy = FIX_UNGUARDED) \
	X(STRANGERS_DROPPED, "strangers-dropped", SEVERITY_RISK, .remedy = FIX_STRANGERS) \
	X(VXLAN_OF_PODS_DROPPED, "vxlan-of-pods-dropped", SEVERITY_RISK, \
	  .remedy = FIX_POD_TUNNEL) \
	X(VXLAN_ENTRIES_ALTERED, "vxlan-entries-altered", SEVERITY_RISK) \
	/* Failing outcomes. They follow all faults that could explain them. */ \
	X(POD_ADDRESS_SHARED, "pod-address-shared", SEVERITY_FAULT, FAILS(UNIQUE_ADDRESSES)) \
	X(POD_INTERFACE_LOST, "pod-interface-lost", SEVERITY_FAULT, FAILS(POD_TO_POD)) \
	X(SERVICES_UNREACHABLE, "services-unreachable", SEVERITY_FAULT, FAILS(SERVICES)) \
	X(KUBE_PROXY_DOWN, "kube-proxy-down", SEVERITY_FAULT, FAILS(SERVICES)) \
	X(DNS_DENIED, "dns-denied", SEVERITY_FAULT, FAILS(DNS)) \
	X(DNS_UNANSWERED, "dns-unanswered", SEVERITY_FAULT, FAILS(DNS)) \
	X(DNS_OUTSIDE_FAILING, "dns-outside-failing", SEVERITY_FAULT, FAILS(DNS)) \
	X(DNS_INSIDE_ONLY, "dns-inside-only", SEVERITY_RISK) \
	X(RUNTIME_WITHOUT_NETWORK, "runtime-without-network", SEVERITY_FAULT, FAILS(NEW_PODS)) \
	X(PODS_WITHOUT_NETWORK, "pods-without-network", SEVERITY_FAULT, FAILS(NEW_PODS)) \
	/* The agent itself. */ \
	X(SETTING_IGNORED, "setting-ignored", SEVERITY_RISK) \
	X(SETTING_NEEDS_RESTART, "setting-needs-restart", SEVERITY_RISK) \
	X(UPLINK_KEPT, "uplink-kept", SEVERITY_RISK) \
	X(UPLINK_NOT_INTERNAL, "uplink-not-internal", SEVERITY_RISK) \
	X(CHANGE_REFUSED, "change-refused", SEVERITY_RISK) \
	X(SAVED_STATE_UNUSED, "saved-state-unused", SEVERITY_RISK) \
	X(STATE_FILE_FAILED, "state-file-failed", SEVERITY_RISK) \
	X(HEALTH_PORT_FAILED, "health-port-failed", SEVERITY_RISK) \
	X(SYSCALL_BLOCKED, "syscall-blocked", SEVERITY_RISK)
/* clang-format on */

#endif
