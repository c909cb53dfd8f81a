/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PROC_NET_H
#define WIRE_PROC_NET_H
/* The kernel's tables in /proc/net. */

#include "model/ip.h"

/* Socket states, from include/net/tcp_states.h. An unconnected UDP socket is "closed". */
#define PROC_NET_CLOSED 0x07
#define PROC_NET_LISTEN 0x0a

struct proc_net_socket {
	struct ip ip; /* the local address; unset = "::" */
	uint16_t port;
	struct ip remote_ip;
	uint16_t remote_port;
	uint8_t state;
	uint32_t uid;
	unsigned long inode; /* the socket's inode number, as shown in /proc/PID/fd */
};

/* Parses a line of the files tcp, tcp6, udp and udp6. Returns false for the heading. */
bool proc_net_parse_socket(const char *line, struct proc_net_socket *ret);

/* Sums up the column with this name in netstat, snmp, or a file in stat/. Returns false if there is
 * no such column. */
bool proc_net_parse_counter(const char *table, const char *name, uint64_t *ret);

#endif
