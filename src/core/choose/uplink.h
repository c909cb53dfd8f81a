/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_UPLINK_H
#define CORE_CHOOSE_UPLINK_H
/* Chooses the uplink: the interface and the address for packets between nodes.
 *
 * The flags decide, in flannel's order: each --iface, each --iface-regex, --iface-can-reach. With
 * only --public-ip it is the interface that has the address, and without any of these that of the
 * default route. Interfaces of the pods' network, ports of bridges and bonds, and interfaces that
 * are down are never chosen, and default routes through them are ignored.
 *
 * Routes change while an agent runs, for example with a VPN. So where routes decide, the order of
 * preference is `stay`, the routes, and `last`. `stay` and `last` count only while their interface
 * has its carrier and its address. At startup, the interface with a `known` address takes the place
 * of `last`.
 */

#include "base/err.h"
#include "core/choose/address.h"
#include "model/uplink.h"

/* Returns whether `text` matches the i-th --iface-regex. It must be a pure function. */
typedef bool uplink_match_fn(void *arg, size_t i, const char *text);

struct uplink_flags {
	const char *const *ifaces; /* --iface values: names or addresses */
	size_t n_ifaces;
	size_t n_regexes;	    /* the number of --iface-regex values */
	const char *const *regexes; /* the --iface-regex values, only for messages */
	uplink_match_fn *match;
	void *match_arg;
	/* In the following addresses and subnets, unset means none. */
	struct ip can_reach;		       /* --iface-can-reach */
	struct ip public_ip[IPV__COUNT];       /* --public-ip, --public-ipv6 */
	struct ip known[2][ADDRESS_KNOWN_MAX]; /* see struct address_hints */
	struct ip internal[2];
	struct cidr pods[2];	   /* this node's subnets */
	const struct uplink *last; /* the uplink in use until now; NULL = none */
	/* An uplink to keep although the routes change; NULL = follow the routes. */
	const struct uplink *stay;
	bool enabled[IPV__COUNT];
	bool direct_routing; /* also find out which nodes the uplink reaches without a router */
	bool no_overlay;     /* only direct routes lead to other nodes */
};

/* The outcomes of uplink_choose(). One interface carries both IP families. If no interface has
 * both, one with IPv4 is chosen, or else one with IPv6. */
enum {
	/* There is no suitable interface. `err` lists what was searched for, and what was found. */
	UPLINK_NONE = 1,
	/* The chosen interface has only one IP family. `err` explains why the other is missing. */
	UPLINK_HALF = 2,
};

/* Chooses the uplink. Returns 0, UPLINK_NONE or UPLINK_HALF. */
int uplink_choose(const struct uplink_flags *p, const struct ifaces *f, struct uplink *ret_uplink,
		  struct err *err);

#endif
