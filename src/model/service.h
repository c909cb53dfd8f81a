/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_SERVICE_H
#define MODEL_SERVICE_H
/* The Services that the agent probes, and its probes (core/outcome/service_check.h). */

#include "model/ip.h"

#define SERVICE_DNS_NAMESPACE "kube-system"
#define SERVICE_DNS_LABEL     "k8s-app" /* of the Service and its pods */
#define SERVICE_DNS_APP	      "kube-dns"
#define SERVICE_DNS_PORT      53
#define SERVICE_NAME_SIZE     64 /* a DNS label; also of a namespace */

#define SERVICE_DNS_CACHE_LINK "nodelocaldns" /* of NodeLocal DNSCache */
#define SERVICE_DNS_OUTSIDE    "example.com"  /* the name that tests the upstream servers */

/* Empty files in the run directory, for what has worked since the node booted. */
#define SERVICE_WORKED_PROXY   "worked-kube-proxy"
#define SERVICE_WORKED_INSIDE  "worked-cluster-local"
#define SERVICE_WORKED_OUTSIDE "worked-outside-names"

/* The source ports, which take turns. The kernel chooses lower ones (PROBE_PORT_MIN). */
#define SERVICE_PROBE_PORT  0xfed0
#define SERVICE_PROBE_PORTS 16

enum service_id {
	SERVICE_API, /* default/kubernetes */
	SERVICE_DNS,
	SERVICE_SUSPECT, /* one whose rules may be missing (core/outcome/service_suspect.h) */
	SERVICE__COUNT,
};

struct service_address {
	struct ip ip;
	uint16_t port;
};

/* A connection that no rule has translated, and that has got no answer. */
struct service_attempt {
	uint8_t protocol;
	struct service_address from, to;
};

struct service_query {
	enum service_id id;
	struct service_address suspect; /* only with SERVICE_SUSPECT */
	bool is_routine; /* nothing is known to be wrong, so an older answer will do */
};

/* What the API server reports about one of these Services. */
struct probed_service {
	enum {
		SERVICE_UNANSWERED,
		SERVICE_FORBIDDEN,
		SERVICE_ABSENT,
		SERVICE_FOUND,
	} state;

	char namespace[SERVICE_NAME_SIZE], name[SERVICE_NAME_SIZE];
	struct ip cluster_ip;
	uint16_t port;
	bool knows_endpoints;
	size_t n_ready;
	uint16_t target_port; /* the first UDP port of its endpoints; 0 = unknown */
};

enum service_question {
	SERVICE_QUESTION_INSIDE,  /* the Service kubernetes in the default cluster domain */
	SERVICE_QUESTION_REVERSE, /* the name of the server's own address */
	SERVICE_QUESTION_OUTSIDE, /* SERVICE_DNS_OUTSIDE */
};

struct service_probe {
	struct ip from;	   /* an address of the subnet that no pod has; unset = there is none */
	struct ip gateway; /* the source of the node's own query, so that it is routed as a pod's */
	struct ip to;
	uint16_t from_port, to_port;
	uint32_t number;		/* the TCP sequence number, or the id of the query */
	uint8_t hops;			/* its TTL, if it enters the bridge */
	enum service_question question; /* to DNS */
};

enum service_reply {
	SERVICE_REPLY_UNKNOWN, /* the probe could not be sent or followed */
	SERVICE_REPLY_ARRIVED,
	SERVICE_REPLY_NONE,
	SERVICE_REPLY_NO_NAME, /* DNS answers, but has no such record */
	SERVICE_REPLY_ERROR,   /* the server reports that it has failed */
	SERVICE_REPLY_NO_LISTENER,
	SERVICE_REPLY_WITHHELD, /* no query was sent, because a policy may deny it */
	SERVICE_REPLY_BLOCKED,	/* the firewall drops queries of the node, but not those of pods */
	SERVICE_REPLY_NO_DNAT,	/* the probe has left with the ClusterIP as its destination */
	SERVICE_REPLY_LOST,	/* it has reached this node, but not the pod bridge */
};

static inline int service_address_cmp(const struct service_address *a,
				      const struct service_address *b)
{
	return ip_cmp(&a->ip, &b->ip) ?: a->port - b->port;
}

static inline bool service_is_probe_port(uint16_t port)
{
	return port - port % SERVICE_PROBE_PORTS == SERVICE_PROBE_PORT;
}

/* Returns the last 16 addresses of a node's subnet, from which probes take a pod's address. */
static inline struct cidr service_probe_sources(const struct cidr *subnet)
{
	const uint8_t len = cidr_max_len(subnet) - 4;

	return cidr_masked(&(struct cidr){cidr_last(subnet), MAX(subnet->len, len)});
}

#endif
