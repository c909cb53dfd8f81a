/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAULTS_SHARED_H
#define MODEL_FAULTS_SHARED_H
/* What several rows of the catalogue have in common. */

#include "model/netpol/netpol.h"

/* ---- symptoms, for .explains ---- */

#define SYMPTOMS_NOT_READY FAULT_AGENT_NOT_READY, FAULT_AGENT_WAITING, FAULT_SETUP_INCOMPLETE
#define SYMPTOMS_LOST_NODES                                                    \
	FAULT_AGENT_PARTLY_READY, FAULT_ALL_NODES_LOST, FAULT_SOME_NODES_LOST, \
		FAULT_LOSS_UNCONFIRMED
#define SYMPTOMS_NO_DNS                                                            \
	FAULT_DNS_UNANSWERED, FAULT_CLUSTER_DNS_SILENT, FAULT_CLUSTER_DNS_REFUSED, \
		FAULT_POD_DNS_FAILS
#define SYMPTOMS_SHORTAGE                                                                     \
	SYMPTOMS_LOST_NODES, SYMPTOMS_NO_DNS, FAULT_PODS_CUT_OFF, FAULT_SERVICES_UNREACHABLE, \
		FAULT_API_UNREACHABLE, FAULT_SOURCE_UNAVAILABLE
#define SYMPTOMS_FIREWALL                                                                       \
	FAULT_OPEN_CONNECTIONS_DROPPED, FAULT_VXLAN_PORT_CLOSED, FAULT_VXLAN_SENDING_CLOSED,    \
		FAULT_HANDSHAKE_MISSING, FAULT_IPIP_CLOSED, FAULT_IPIP_SENDING_CLOSED,          \
		FAULT_PODS_NOT_FORWARDED, FAULT_NODE_TO_PODS_CLOSED, FAULT_PODS_TO_NODE_CLOSED, \
		FAULT_DNAT_DROPPED, FAULT_API_PORT_CLOSED, FAULT_KUBELET_PORT_CLOSED

/* ---- effects ---- */

#define EFFECT_NO_API_SERVER "kubelet cannot reach the API server, so this node becomes NotReady"
#define EFFECT_NODE_NOT_READY \
	"This node becomes NotReady, and Services send nothing to its pods any more"
#define EFFECT_NO_DNS "Pods on this node cannot resolve any name"
#define EFFECT_NO_SERVICES \
	"kube-proxy cannot write its rules, so this node and its pods reach no Service"

/* ---- advice ---- */

#define ADVICE_MESSAGE	     "Correct the cause that the message names."
#define ADVICE_RETRIES	     ADVICE_MESSAGE " The agent retries."
#define ADVICE_DOCTOR	     "Find the cause: loden doctor"
#define ADVICE_CHECK_NODE    "Check that node: loden doctor"
#define ADVICE_AGENT_REPAIRS "A running agent repairs this. " ADVICE_CHECK_NODE
#define ADVICE_KUBE_PROXY    "Check that kube-proxy runs on that node, and read its log."
#define ADVICE_TRACE	     "Trace both ends, without --quick: kubectl loden why CLIENT SERVER"
#define ADVICE_IN_POD	     "Check the routes and firewall rules inside the pod."
#define ADVICE_SELECTOR	     "Correct the selector or the pod labels."

/* ---- parts of fixes ---- */

#define FIX_EXAMPLE_PORT(protocol)                                          \
	"{example=yes}# open the port. With UFW:\n"                         \
	"{example=yes}ufw allow {port}/" protocol "\n"                      \
	"{example=yes}# with firewalld:\n"                                  \
	"{example=yes}firewall-cmd --add-port={port}/" protocol "\n"        \
	"{example=yes}firewall-cmd --permanent --add-port={port}/" protocol \
	"\n" FIX_EXAMPLE_RULE("INPUT -p " protocol " --dport {port}")
#define FIX_EXAMPLE_RULE(rule)                  \
	"{example=yes}# with plain iptables:\n" \
	"{example=yes}iptables -I " rule " -j ACCEPT\n"
#define FIX_NODE_PATCH                                                                       \
	"# The agent needs to patch nodes/status. If a webhook prevents that, repair it or " \
	"exempt the agent.\n"                                                                \
	"# For Loden's own admission policies, see docs/install/admission.md"
#define FIX_UNGUARDED                                                                      \
	"# restrict the overlay port to the nodes, for example in their security group.\n" \
	"# With --vxlan-guard=false this warning ends, but the border is off, too"
#define FIX_SET_CLOCK   \
	"timedatectl\n" \
	"# if its NTP service is not active: timedatectl set-ntp true"
/* Changes a kubelet setting. The placeholder {in} says where it is set now: file, flag or none. */
#define FIX_SET_KUBELET(key, flag, value)                                               \
	"{in=file}loden edit {file} kubelet " key " " value "\n"                        \
	"{in=flag}# change kubelet's flag to --" flag "=" value ". Its flags are in:\n" \
	"{in=none}# give kubelet the flag --" flag "=" value ". Its flags are in:\n"    \
	"{in=flag}systemctl cat kubelet\n"                                              \
	"{in=none}systemctl cat kubelet\n"                                              \
	"{in=flag}# then: systemctl daemon-reload; systemctl restart kubelet\n"         \
	"{in=none}# then: systemctl daemon-reload; systemctl restart kubelet\n"         \
	"{in=file}systemctl restart kubelet"
#define FIX_INSTALL_BY_POD                                                                       \
	"{by=pod}# with the manifests of Loden 0.5.0 or later, its pod installs them when it "   \
	"starts. On a machine with kubectl:\n"                                                   \
	"{by=pod}kubectl -n kube-flannel rollout restart daemonset kube-flannel-ds\n"            \
	"{by=pod}# if you have changed the DaemonSet's hostPath for CNI plugins, the runtime "   \
	"must read that directory\n"                                                             \
	"{by=volume}# on a machine with kubectl, make {dir} the hostPath of the volume for CNI " \
	"plugins, if all nodes use it:\n"                                                        \
	"{by=volume}kubectl -n kube-flannel edit daemonset kube-flannel-ds\n"                    \
	"{by=volume}# otherwise, put /opt/cni/bin first in the runtime's bin_dir, bin_dirs or "  \
	"plugin_dirs, and restart it\n"                                                          \
	"{by=nobody}# {dir} is read-only, so put /opt/cni/bin first in the runtime's bin_dir, "  \
	"bin_dirs or plugin_dirs, and restart it"
/* Replaces plugins with Loden's of the same names. */
#define FIX_REPLACE_PLUGIN                                                \
	"{by=loden}loden install-cni --cni-replace --cni-bin-dir={dir}\n" \
	"{by=pod}mv -i {dir}/{plugin} {dir}/{plugin}.off\n"               \
	"{by=volume}mv -i {dir}/{plugin} {dir}/{plugin}.off\n" FIX_INSTALL_BY_POD
#define FIX_LIST_DNS_CACHES "kubectl get pods -A -l k8s-app=node-local-dns -o wide"
#define FIX_LIST_DNS_PODS   "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide"
#define FIX_CHECK_DNS_PODS  "# see where the Service leads:\n" FIX_LIST_DNS_PODS
#define FIX_READ_DNS_LOG    "kubectl -n kube-system logs -l k8s-app=kube-dns --tail 20"
/* Prints the Corefile. It searches all ConfigMaps, because the name of CoreDNS's ConfigMap differs
 * between distributions, and that ConfigMap may have no label. */
#define FIX_READ_COREFILE   "kubectl -n kube-system get configmaps -o jsonpath={..Corefile}"
#define FIX_CHECK_UPSTREAM                                                                     \
	"# check the upstream servers in the Corefile's \"forward\" line:\n" FIX_READ_COREFILE \
	" | grep -wF forward\n"                                                                \
	"kubectl -n kube-system logs -l k8s-app=kube-dns"
#define FIX_LIST_PROXY_PODS "kubectl -n kube-system get pods -l k8s-app=kube-proxy -o wide"
#define FIX_CHECK_PROXY \
	"# check that kube-proxy runs on that node, and read its log:\n" FIX_LIST_PROXY_PODS
#define FIX_UNUSUAL_CHAIN                                                                     \
	"{kind=unusual name}# nft cannot address this chain by name. Edit the configuration " \
	"that creates it:\n"                                                                  \
	"{kind=unusual name}nft -a list ruleset\n"
#define FIX_OTHER_FIREWALLS                                                                      \
	"{saved=elsewhere}# also add this rule to the firewall configuration that is loaded at " \
	"boot\n" FIX_UNUSUAL_CHAIN                                                               \
	"{kind=other}# only {owner} can change these rules: configure it to accept them\n"
#define FIX_ACCEPT   "{commands}\n" FIX_OTHER_FIREWALLS
#define FIX_KEEP_SSH "# do not flush the rules over ssh: a DROP policy stays, and locks you out\n"
#define FIX_OPEN                                                                     \
	FIX_ACCEPT                                                                   \
	"{kind=UFW}# an earlier deny rule takes precedence: ufw status numbered\n"   \
	"{kind=firewalld}# a rich rule that rejects takes precedence: firewall-cmd " \
	"--list-all-zones\n" FIX_KEEP_SSH
/* A warning for fixes that open a port to all sources. The API server and its clients need not be
 * nodes, so their addresses are not known. */
#define FIX_ANY_SOURCE "# this admits any source; on an untrusted network, limit it to your own\n"
/* Sets a sysctl now, and at each boot. */
#define FIX_SET_SYSCTL(setting, file) \
	"sysctl -w " setting "\n"     \
	"echo " setting " >/etc/sysctl.d/" file ".conf"
#define FIX_LOAD_AT_BOOT                                             \
	"# load it at the next boot, before loading is forbidden:\n" \
	"echo {module} >/etc/modules-load.d/loden-{module}.conf\n"   \
	"# then reboot"
#define FIX_ALLOW_MODULE                                                            \
	"loden edit {file} comment-out '(blacklist|install)[[:blank:]]+'{module}\n" \
	"modprobe {module}"
#define FIX_NEEDS_KUBE_PROXY                                                                   \
	"{kind=no kube-proxy}# Services may depend on them. Install kube-proxy, and run this " \
	"again\n"
#define FIX_MAY_RETURN                                                                            \
	"{kind=still configured}# it may only be restarting. If it was uninstalled, remove its "  \
	"CNI configuration, and reboot\n"                                                         \
	"{kind=still used}# pods may still use it. Restart the pods that have an address of "     \
	"{maker}, and run this again\n"                                                           \
	"{kind=k3s}# k3s runs its disabled policy controller until it restarts. Restart it, and " \
	"remove the rules: docs/install/k3s.md\n"
/* Restores a ptp pod's gateway address and route. An interface loses its IPv6 routes and addresses
 * when it goes down. */
#define FIX_RESTORE_PTP                                          \
	"{routes=lost}ip address replace {gateway} dev {link}\n" \
	"{routes=lost}ip route add {address} dev {link}"
#define FIX_ROUTER_STEPS                  \
	"annotate it with " NETPOL_ROUTER \
	"=true, and add its namespace to the key network-policy-routers of the ConfigMap"

#endif
