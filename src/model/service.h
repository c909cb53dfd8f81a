/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_SERVICE_H
#define MODEL_SERVICE_H
/* The Services that the agent probes, and the results of probes (core/outcome/service_check.h). */

#include "model/ip.h"

#define SERVICE_DNS_NAMESPACE "kube-system"
#define SERVICE_DNS_LABEL     "k8s-app" /* the label key of the DNS Service and its pods */
#define SERVICE_DNS_APP	      "kube-dns"
#define SERVICE_DNS_PORT      53
#define SERVICE_NAME_SIZE     64 /* bytes for a Service or namespace name, which is a DNS label */

#define SERVICE_DNS_CACHE_LINK "nodelocaldns"  /* the interface of NodeLocal DNSCache */
#define SERVICE_DNS_DOMAIN     "cluster.local" /* the default cluster domain */
#define SERVICE_DNS_OUTSIDE    "example.com"   /* the default name that tests upstream servers */
/* The cluster domain follows this prefix. */
#define SERVICE_API_NAME       "kubernetes.default.svc."

enum service_id {
	SERVICE_API, /* default/kubernetes */
	SERVICE_DNS,
	SERVICE_SUSPECT, /* a Service whose rules may be missing (core/outcome/service_suspect.h) */
	SERVICE__COUNT,
};

struct service_address {
	struct ip ip;
	uint16_t port;
};

/* The first packet of a connection, as conntrack has recorded it. */
struct service_attempt {
	uint8_t protocol;
	struct service_address from, to;
};

struct service_query {
	enum service_id id;
	struct service_address suspect; /* only with SERVICE_SUSPECT */
	bool is_routine; /* nothing is known to be wrong, so an older answer is enough */
};

/* What the API server reports about a Service that the agent probes. */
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
	bool is_udp;
	/* The first port of the Service's endpoints that has the Service port's protocol; 0 =
	 * unknown. */
	uint16_t target_port;
	struct ip endpoint; /* the Service's first endpoint; unset = unknown */
};

enum service_reply {
	SERVICE_REPLY_UNKNOWN, /* the probe was not sent */
	SERVICE_REPLY_ARRIVED,
	SERVICE_REPLY_NONE,
	SERVICE_REPLY_NO_NAME,	   /* DNS answers, but has no such record */
	SERVICE_REPLY_ERROR,	   /* the server reports that it has failed */
	SERVICE_REPLY_NO_LISTENER, /* the destination has refused the connection */
	SERVICE_REPLY_BLOCKED, /* a firewall in the sender's network namespace dropped the probe */
	/* Only the agent reports the following results. The canary does not. */
	SERVICE_REPLY_DENIED,  /* no reply, and a policy may deny the probe */
	SERVICE_REPLY_NO_DNAT, /* the probe has left with the ClusterIP as its destination */
};

static inline int service_address_cmp(const struct service_address *a,
				      const struct service_address *b)
{
	return ip_cmp(&a->ip, &b->ip) ?: a->port - b->port;
}

#endif
