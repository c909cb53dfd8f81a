/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_DNS_CACHE_H
#define DIAG_OS_DOCTOR_DNS_CACHE_H
/* Finds NodeLocal DNSCache on this node. */

#include "model/ip.h"

/* The cache listens on its own address and on the DNS Service's address, in each IP family. */
#define DNS_CACHE_ADDRESSES_MAX 4

/* Finds the addresses on which NodeLocal DNSCache listens, and returns their number. */
size_t dns_cache_addresses(struct ip ret[DNS_CACHE_ADDRESSES_MAX]);

#endif
