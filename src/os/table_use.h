/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_TABLE_USE_H
#define OS_TABLE_USE_H
/* Reads from /proc how full the kernel's tables are. A value that cannot be read is reported as
 * 0. */

#include "model/shortage.h"

#define TABLE_USE_CONNTRACK_COUNT "/proc/sys/net/netfilter/nf_conntrack_count"
#define TABLE_USE_CONNTRACK_MAX	  "/proc/sys/net/netfilter/nf_conntrack_max"
#define TABLE_USE_ARP_STATISTICS  "/proc/net/stat/arp_cache"
#define TABLE_USE_ARP_MAX	  "/proc/sys/net/ipv4/neigh/default/gc_thresh3"

struct shortage table_use_conntrack(void);
/* Returns how full the ARP table is, and how often it has overflowed since the boot. */
struct shortage table_use_neighbours(void);

/* Reads one column of a statistics file that has a line of column names, and then a line of
 * hexadecimal numbers for each CPU. With `sum`, it adds up all CPUs. Returns 0, TABLE_USE_NO_COLUMN
 * or -errno. */
#define TABLE_USE_NO_COLUMN 1
int table_use_column(const char *path, const char *column, bool sum, uint64_t *ret);

#endif
