/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_RESOLV_CONF_H
#define OS_NET_RESOLV_CONF_H
/* The settings of a pod's resolv.conf(5) that Loden needs. */

#include "model/ip.h"

#define RESOLV_CONF_SERVERS_MAX 3 /* glibc's limit of name servers (MAXNS) */

struct resolv_conf {
	char servers[RESOLV_CONF_SERVERS_MAX][IP_STRLEN];
	struct ip server; /* the first name server; unset = none */
	char search[2048];
	char domain[256]; /* the cluster domain, derived from kubelet's search domains; "" = none */
	unsigned ndots;
};

/* Parses the content of a resolv.conf. Parsing overwrites parts of `text`. */
void resolv_conf_parse(char *text, struct resolv_conf *ret);
/* Reads and parses a resolv.conf. If reading fails, it stores the defaults and returns false. */
bool resolv_conf_read(const char *path, struct resolv_conf *ret);

#endif
