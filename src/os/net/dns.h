/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_DNS_H
#define OS_NET_DNS_H
/* Looks up the addresses of a host name without blocking. It runs c-ares in the event loop.
 *
 * /etc/hosts, /etc/resolv.conf and the order in /etc/nsswitch.conf are read for each lookup;
 * nothing is cached. Of the sources in nsswitch.conf only files and DNS are supported. "localhost"
 * is always this host (RFC 6761, 6.3). */

#include "model/ip.h"
#include "os/loop.h"

#define DNS_ADDRESSES_MAX 8

struct dns_lookup;

struct dns_conf {
	struct loop *loop;
	const char *host; /* the name to resolve; dns_lookup_new() copies it */
	uint32_t timeout_ms;
	/* Called once, from the loop. IPv4 addresses come first. If `n` is 0, `problem` is a
	 * one-line error message. Otherwise `problem` is NULL. The callback may free the lookup. */
	void (*done)(void *arg, const struct ip *addresses, size_t n, const char *problem);
	void *arg;
	/* Mark the DNS queries as Loden's own traffic (model/firewall/own_traffic.h). */
	bool is_probe;
};

/* Starts a lookup, and never returns NULL. */
struct dns_lookup *dns_lookup_new(const struct dns_conf *conf);
/* Returns whether `done` was called because the time limit had passed. Call it after `done`. */
bool dns_lookup_timed_out(const struct dns_lookup *l);
/* Cancels the lookup: `done` is not called any more. Accepts NULL. */
void dns_lookup_free(struct dns_lookup *l);

#endif
