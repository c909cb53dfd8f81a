/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NODE_POD_H
#define MODEL_NODE_POD_H
/* The fields of a Pod on this node that show whether pods get a network. */

#include "model/health/canary.h"
#include "model/ip.h"
#include "model/link.h"

#define NODE_POD_NAME_SIZE  100
#define NODE_POD_HOST_PORTS 4 /* only the first are kept; a pod seldom loses just some rules */

enum node_pod_state {
	NODE_POD_OTHER, /* it uses the host's network, is new to kubelet, or terminates */
	NODE_POD_KUBE_PROXY,
	NODE_POD_WAITING, /* its status shows no sandbox */
	NODE_POD_STARTED, /* it has a sandbox */
};

struct node_pod_port {
	struct ip host_ip; /* unset = all addresses */
	uint16_t number;
	bool is_udp; /* otherwise TCP */
};

struct node_pod {
	uint64_t id; /* kube_uid_id() */
	enum node_pod_state state;
	bool is_ready;
	bool is_dns_server; /* of the cluster */
	bool is_canary;	    /* it has the label; core/outcome/node_pods.h checks the namespace */
	bool uses_cluster_dns;
	/* The runtime or a meta plugin may refuse its annotations before any interface is made. */
	bool has_network_annotation;
	struct ip ip, host_ip;
	struct canary_keys keys;
	char link[LINK_NAME_SIZE]; /* of the node's route to `ip`; the decoder leaves it empty */
	char name[NODE_POD_NAME_SIZE]; /* "shop/web", perhaps cut; to be escaped */
	struct node_pod_port host_ports[NODE_POD_HOST_PORTS];
	uint8_t n_host_ports;
};

#endif
