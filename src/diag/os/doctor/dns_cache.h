/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_DNS_CACHE_H
#define DIAG_OS_DOCTOR_DNS_CACHE_H
/* Finds NodeLocal DNSCache on this node. */

#include "model/ip.h"

#define DNS_CACHE_ADDRESSES_MAX 4 /* its own and that of the DNS Service, in each IP family */

/* Finds the addresses on which the cache listens, and returns their number. */
size_t dns_cache_addresses(struct ip ret[DNS_CACHE_ADDRESSES_MAX]);

#endif
