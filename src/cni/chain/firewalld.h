/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_FIREWALLD_H
#define CNI_CHAIN_FIREWALLD_H
/* Puts pods' addresses into a zone of firewalld, over D-Bus. */

#include "model/ip.h"
#include "os/dbus.h"

struct firewalld {
	struct dbus bus;
	const char *zone; /* the zone's name; the caller owns the string */
};

/* firewalld_open() connects to firewalld. It returns FIREWALLD_NONE if firewalld does not run, and
 * never starts it. */
#define FIREWALLD_NONE 1
int firewalld_open(struct firewalld *ret, const char *zone, struct err *err);
void firewalld_close(struct firewalld *f);

/* Adds the address to the zone. Also succeeds if the zone already has the address. */
int firewalld_add(struct firewalld *f, const struct cidr *addr, struct err *err);
/* Removes the address from the zone. Also succeeds if the zone does not have the address. */
int firewalld_remove(struct firewalld *f, const struct cidr *addr, struct err *err);
int firewalld_has(struct firewalld *f, const struct cidr *addr, bool *ret, struct err *err);

#endif
