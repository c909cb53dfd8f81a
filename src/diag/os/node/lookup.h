/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_LOOKUP_H
#define DIAG_OS_NODE_LOOKUP_H
/* Looks a name up as the programs of a pod do: in its hosts file, then at the first server of its
 * resolv.conf, with each search domain. The queries are numbered in the order in which they are
 * sent:
 *
 *	lookup/conf server 10.96.0.10 domain cluster.local
 *	lookup/search lan example.org			if the cluster domain is not in the list
 *	lookup/asked/1 www.example.org.svc.cluster.local rcode 3
 *	lookup/asked/2 www.example.org.lan rcode 0 address 203.0.113.9
 *	lookup/asked/3 www.example.org silent		or "refused"; "tcp": after truncation
 *	lookup/other www.example.org silent		for the other family, if that fails
 *	lookup/spare 192.0.2.53 silent			a further server that does not answer
 *	lookup/hosts address 203.0.113.9
 *
 * "domain" is the cluster domain. It appears only if kubelet has written the resolv.conf. */

#include "model/health/facts.h"
#include "os/net/resolv_conf.h"

/* Reads the resolv.conf of a process. */
void lookup_read_conf(int pid, struct resolv_conf *ret);

struct lookup_ask {
	const char *name;
	int pod_fd; /* the sender's network namespace; -1 = this node's */
	/* The Kubernetes namespace of a hostNetwork pod that uses cluster DNS, or NULL. */
	const char *space;
	bool v6;
	bool all;      /* continue with the remaining search domains after an address is found */
	bool spares;   /* also query the pod's other nameservers for the name that resolved */
	bool any;      /* send the queries even if the pod has no resolv.conf of its own */
	bool is_alive; /* the nameserver has just answered, so use a longer timeout */
};

void lookup_name(const struct lookup_ask *ask, struct text *facts);
/* Sends the DNS queries of lookup_name() with the settings in `conf`. Reads none of the pod's
 * files. */
void lookup_with(const struct lookup_ask *ask, const struct resolv_conf *conf, struct text *facts);

/* Queries one server for a name outside the cluster. Adds a fact such as "connect/outside rcode 2"
 * or "connect/outside silent". The fact "connect/outside-name" holds the name. */
void lookup_outside(const char *name, const struct ip *server, int pod_fd, struct text *facts);

#endif
