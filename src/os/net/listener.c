/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/listener.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* syscalls: openat read close */

#define STATE_LISTEN "0A"

/* Searches lines of the form "0: 0100007F:2697 00000000:0000 0A …". With `state`, it stops at the
 * first socket in another state: the kernel lists listening sockets first. */
static bool has_port(const char *path, uint16_t port, const char *state)
{
	FILE *table = fopen(path, "re");
	bool found = false;
	char line[256];

	while (table && !found && fgets(line, sizeof(line), table)) {
		char local[64], its_state[3];

		if (sscanf(line, "%*s %63s %*s %2s", local, its_state) != 2 || !strchr(local, ':'))
			continue;
		if (state && strcmp(its_state, state) != 0)
			break;
		found = strtoul(strchr(local, ':') + 1, NULL, 16) == port;
	}
	if (table)
		fclose(table);
	return found;
}

bool listener_has_tcp(uint16_t port)
{
	return has_port("/proc/net/tcp", port, STATE_LISTEN) ||
	       has_port("/proc/net/tcp6", port, STATE_LISTEN);
}

bool listener_has_udp(uint16_t port)
{
	return has_port("/proc/net/udp", port, NULL) || has_port("/proc/net/udp6", port, NULL);
}
