/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_ROUND_H
#define MODEL_HEALTH_ROUND_H
/* A round of probes with ordinary sockets, and their results. The canary and the agent send them
 * with the same code (docs/design/outcomes.md). */

#include "model/service.h"

#define ROUND_TIMEOUT_MS 3000 /* CoreDNS gives each upstream server 2 s */
#define ROUND_NAME_SIZE	 160  /* so that a message of the canary needs no fragments */

enum round_probe_id {
	ROUND_API,	   /* a connection to the Service kubernetes */
	ROUND_INSIDE_NAME, /* a query for that Service */
	ROUND_OUTSIDE_NAME,
	ROUND_SEARCH_DOMAIN, /* a query for the outside name below a search domain */
	ROUND_OUTSIDE_ADDRESS,
	/* Only the agent sends these. */
	ROUND_DNS_POD, /* a query for the outside name, to a DNS pod of this node */
	ROUND_SUSPECT, /* a connection to the Service of core/outcome/service_suspect.h */
	ROUND__COUNT,
};

#define ROUND_CANARY_PROBES ROUND_DNS_POD

struct round_probe {
	struct service_address to; /* unset = it is not sent */
	/* Unset = the kernel chooses the source. The sender fills it in. */
	struct service_address from;
	char name[ROUND_NAME_SIZE]; /* of a DNS query; "" = it is a TCP connection */
	enum service_reply reply;
};

struct round {
	struct round_probe of[ROUND__COUNT];
};

/* The settings --probe-name and --probe-address. */
struct round_outside {
	char name[ROUND_NAME_SIZE];	/* "" = off */
	bool has_address;		/* false = off */
	struct service_address address; /* unset = the node's gateway or name server */
};

/* Returns whether the text is a DNS name without a final dot that fits a probe. */
bool round_is_name(const char *text);
/* Makes the probe a DNS query for `head` followed by `tail`. If round_is_name() refuses that name,
 * the probe is not sent. */
void round_set_query(struct round_probe *p, const struct service_address *server, const char *head,
		     const char *tail);
/* Returns whether the probe has got the reply of a healthy cluster, or was not sent. */
bool round_is_expected(enum round_probe_id id, enum service_reply reply);

#endif
