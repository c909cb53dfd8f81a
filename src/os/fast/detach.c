/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that releases the last reference to a tcx link waits for an RCU grace period. So the
 * links are sent to a Unix socket that only its own queue refers to. The kernel's garbage collector
 * for such sockets then releases them in a work queue (net/unix/garbage.c). */
#include "os/fast/detach.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/base.h"

/* syscalls: socketpair sendmsg close */

#define FDS_PER_MESSAGE 253 /* SCM_MAX_FD of unix(7) */

/* Sends descriptors over a Unix socket. Errors are ignored: the caller's close() then detaches
 * the programs, and waits for the kernel. */
static void send_fds(int sock, const int *fds, size_t n)
{
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(FDS_PER_MESSAGE * sizeof(int))] = {0};
	struct msghdr message = {.msg_control = control,
				 .msg_controllen = CMSG_SPACE(n * sizeof(int))};
	struct cmsghdr *rights = CMSG_FIRSTHDR(&message);

	rights->cmsg_level = SOL_SOCKET;
	rights->cmsg_type = SCM_RIGHTS;
	rights->cmsg_len = CMSG_LEN(n * sizeof(int));
	memcpy(CMSG_DATA(rights), fds, n * sizeof(int));
	sendmsg(sock, &message, MSG_DONTWAIT);
}

void detach_in_background(const int *fds, size_t n)
{
	enum {
		SENDER,
		KEEPER
	};

	int ends[2];
	const bool has_socket = n && socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, ends) == 0;

	for (size_t i = 0; has_socket && i < n; i += FDS_PER_MESSAGE)
		send_fds(ends[SENDER], fds + i, MIN(n - i, (size_t)FDS_PER_MESSAGE));
	for (size_t i = 0; i < n; i++)
		close(fds[i]);
	if (!has_socket)
		return;
	send_fds(ends[SENDER], &ends[KEEPER], 1);
	close(ends[KEEPER]);
	close(ends[SENDER]); /* releasing a socket starts the garbage collector */
}
