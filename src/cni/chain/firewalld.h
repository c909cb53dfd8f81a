/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_FIREWALLD_H
#define CNI_CHAIN_FIREWALLD_H
/* Puts pods' addresses into a zone of firewalld, over D-Bus. */

#include "model/ip.h"
#include "os/dbus.h"

struct firewalld {
	struct dbus bus;
	const char *zone; /* borrowed */
};

/* firewalld_open() connects to firewalld. It returns FIREWALLD_NONE if firewalld does not run, and
 * never starts it. */
#define FIREWALLD_NONE 1
int firewalld_open(struct firewalld *ret, const char *zone, struct err *err);
void firewalld_close(struct firewalld *f);

/* Succeeds if the address is in the zone already. */
int firewalld_add(struct firewalld *f, const struct cidr *addr, struct err *err);
/* Succeeds if the address is not there. */
int firewalld_remove(struct firewalld *f, const struct cidr *addr, struct err *err);
int firewalld_has(struct firewalld *f, const struct cidr *addr, bool *ret, struct err *err);

#endif
