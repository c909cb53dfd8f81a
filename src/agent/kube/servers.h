/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_SERVERS_H
#define AGENT_KUBE_SERVERS_H
/* The API servers' own addresses, remembered on disk in <state-dir>/api-servers, one "IP:PORT" a
 * line.
 *
 * Each server names its own address (kube/learn.h). With these addresses an agent reaches an API
 * server even if the service network does not work. The server must still prove that it belongs to
 * this cluster.
 *
 * People may edit the file. The form https://IP:PORT is also accepted. Blanks, line ends of any
 * kind, and lines that begin with # are ignored. */

#include "base/err.h"
#include "model/ip.h"

#define KUBE_SERVERS_NAME "api-servers"
#define KUBE_SERVERS_MAX  8 /* the most remembered servers; clusters have fewer */

struct kube_server {
	struct ip ip;
	uint16_t port;
};

/* Parses an address with a port, such as "10.0.0.1:6443" or "[fd00::1]:443". */
bool kube_server_parse(const char *text, struct kube_server *ret);

/* Reads the file, and returns the number of servers; 0 = none, or no file. Skips invalid lines, and
 * describes the first one in `err`, which may be NULL. Without an invalid line, `err` is
 * unchanged. */
size_t kube_servers_read(const char *state_dir, struct kube_server ret[KUBE_SERVERS_MAX],
			 struct err *err);

/* Replaces the file, unless it has the same content. Only the first KUBE_SERVERS_MAX servers are
 * written. An empty list changes nothing, because each cluster has a server. May block on a slow
 * disk, so call it in a child (os/child.h). Returns 0, or -errno with the reason in `err`. */
int kube_servers_write(const char *state_dir, const struct kube_server *servers, size_t n,
		       struct err *err);

#endif
