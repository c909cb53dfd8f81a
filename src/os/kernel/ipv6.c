/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/ipv6.h"

#include <stdio.h>
#include <unistd.h>

#include "os/file.h"

/* syscalls: access faccessat */

void ipv6_explain_off(const char *proc_sys, const char *link, struct text *t)
{
	char path[FILE_PATH_SIZE] = "";

	snprintf(path, sizeof(path), "%s/net/ipv6", proc_sys);
	if (access(path, F_OK) < 0) {
		text_add(
			t,
			"; this kernel has IPv6 turned off. Remove ipv6.disable=1 from its command "
			"line (/proc/cmdline), and reboot");
		return;
	}
	if (file_is_on("%s/net/ipv6/conf/%s/disable_ipv6", proc_sys, link))
		text_add(t,
			 "; IPv6 is turned off on %s. Run: sysctl net.ipv6.conf.%s.disable_ipv6=0",
			 link, link);
}
