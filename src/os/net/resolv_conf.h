/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_RESOLV_CONF_H
#define OS_NET_RESOLV_CONF_H
/* The settings of a resolv.conf(5), as they matter for a pod. */

#include "model/ip.h"

#define RESOLV_CONF_SERVERS_MAX 3 /* MAXNS */

struct resolv_conf {
	char servers[RESOLV_CONF_SERVERS_MAX][IP_STRLEN];
	struct ip server; /* the first one; unset = none */
	char search[2048];
	char domain[256]; /* of the cluster, from the search domains that kubelet adds; "" = none */
	unsigned ndots;
};

/* Parses the text, and modifies it in place. */
void resolv_conf_parse(char *text, struct resolv_conf *ret);
/* Reads a file. If that fails, it returns false, and sets the defaults. */
bool resolv_conf_read(const char *path, struct resolv_conf *ret);

#endif
