/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/tun.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/log.h"
#include "os/child.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/module.h"
#include "os/net/forward.h"
#include "os/sockaddr.h"

/* syscalls: socket bind openat ioctl pipe2 clone close wait4 clock_nanosleep */

#define DEVICE	"/dev/net/tun"
#define END_MS	1000 /* the longest wait for the forwarder to exit; it needs about 20 ms */
#define NOTE_MS (60 * 60 * 1000) /* how long the status reports a forwarder's death */

static struct {
	pid_t pid; /* the forwarder process; 0 = none */
	int end_fd;
	uint32_t ifindex;
	struct link link;
	unsigned n_deaths;
	uint64_t died_ms;
	char death[40];
} tun;

void tun_close(void)
{
	const struct timespec pause = {.tv_nsec = 1000000};
	int status = 0;

	if (!tun.pid)
		return;
	close(tun.end_fd);
	for (int i = 0; i < END_MS && waitpid(tun.pid, &status, WNOHANG) == 0; i++)
		nanosleep(&pause, NULL);
	tun.pid = 0;
	tun.ifindex = 0;
	if (status == 0)
		return;
	tun.n_deaths++;
	tun.died_ms = clock_ms();
	if (WIFSIGNALED(status))
		text_add(&TEXT(tun.death), "was ended by signal %d", WTERMSIG(status));
	else
		text_add(&TEXT(tun.death), "failed (see the log)");
}

int tun_bind(const struct link *l, struct text *why)
{
	const unsigned n_deaths = tun.n_deaths, port = l->tunnel.port;
	union sockaddr_ip at;
	const socklen_t size = sockaddr_fill(&l->tunnel.local, l->tunnel.port, &at);
	int fd, r;

	tun_close();
	if (tun.n_deaths != n_deaths)
		log_warn("forwarder.died", "link=%s how=\"%s\"", l->name, tun.death);
	fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd >= 0 && bind(fd, &at.any, size) == 0)
		return fd;
	r = -errno;
	file_close(&fd);
	if (r == -EADDRINUSE)
		text_add(why, "another program has UDP port %u; see: ss -ulpn 'sport = :%u'", port,
			 port);
	else if (r == -EACCES)
		text_add(why, "the agent may not listen on UDP port %u. Choose one above 1023",
			 port);
	else
		text_add(why, "cannot listen on UDP port %u: %s", port, strerror(-r));
	return r;
}

static int explain_device(int code, struct text *why)
{
	const bool in_pod = getenv("KUBERNETES_SERVICE_HOST") && getenv("POD_NAME");

	text_add(why, "cannot open " DEVICE ": %s. ", strerror(-code));
	if (in_pod && code == -ENOENT)
		text_add(why,
			 "Mount it from the node, as a hostPath volume of the type CharDevice");
	else if (in_pod && code == -EPERM)
		text_add(why, "runc 1.2.0 to 1.2.3 and crun 1.5 to 1.19 forbid it: upgrade the "
			      "runtime, or set privileged: true");
	else if (getenv("INVOCATION_ID") && (code == -ENOENT || code == -EPERM))
		text_add(why, "Allow it: run systemctl edit loden, write the lines [Service], "
			      "BindPaths=" DEVICE " and DeviceAllow=" DEVICE ", and restart loden");
	else if (code == -ENOENT || code == -ENODEV)
		module_remedy("tun", why);
	else
		text_add(why, "Let the agent read and write it");
	return code;
}

static int open_link(const char *name, int socket_fd, uint32_t *ret_ifindex, struct text *why)
{
	_cleanup_(file_close) int fd = open(DEVICE, O_RDWR | O_NONBLOCK | O_CLOEXEC);
	struct ifreq request = {.ifr_flags =
					(short)(IFF_TUN | IFF_NO_PI | IFF_VNET_HDR | IFF_TUN_EXCL)};
	int r;

	if (fd < 0)
		return explain_device(-errno, why);
	text_copy(request.ifr_name, sizeof(request.ifr_name), name);
	if (ioctl(fd, TUNSETIFF, &request) < 0 || ioctl(socket_fd, SIOCGIFINDEX, &request) < 0 ||
	    ioctl(fd, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) {
		r = -errno;
		text_add(why, "cannot make a TUN interface: %s", strerror(-r));
		return r;
	}
	*ret_ifindex = (uint32_t)request.ifr_ifindex;
	return TAKE_FD(fd);
}

_Noreturn static void run(const struct forward_conf *c)
{
	const int last = MAX(MAX(c->link_fd, c->socket_fd), c->end_fd);
	struct err err = {0};
	sigset_t none;

	for (int fd = STDERR_FILENO + 1; fd < last; fd++) {
		if (fd != c->link_fd && fd != c->socket_fd && fd != c->end_fd)
			close(fd);
	}
	child_close_fds((unsigned)last + 1);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	prctl(PR_SET_NAME, "loden-forwarder");
	if (forward_run(c, &err) == 0)
		_exit(0);
	log_error("forwarder.failed", "why=\"%s\"", err.text);
	_exit(1);
}

int tun_create(const struct link *l, int socket_fd, struct text *why)
{
	struct forward_conf c = {.socket_fd = socket_fd, .port = l->tunnel.port};
	int ends[2] = {-1, -1}, r = 0;
	pid_t pid;

	c.link_fd = open_link(l->name, socket_fd, &c.ifindex, why);
	if (c.link_fd < 0) {
		close(socket_fd);
		return c.link_fd;
	}
	pid = pipe2(ends, O_CLOEXEC) < 0 ? -1 : fork();
	c.end_fd = ends[0];
	if (pid == 0)
		run(&c);
	if (pid < 0) {
		r = -ECHILD;
		text_add(why, "cannot start the forwarder: %s", strerror(errno));
	} else {
		tun.pid = pid;
		tun.end_fd = TAKE_FD(ends[1]);
		tun.ifindex = c.ifindex;
		tun.link = *l;
	}
	file_close(&ends[0]);
	file_close(&ends[1]);
	close(c.link_fd);
	close(socket_fd);
	return r;
}

void tun_describe(uint32_t ifindex, struct link *l)
{
	if (ifindex == tun.ifindex)
		l->tunnel = tun.link.tunnel;
}

void tun_conditions(struct conditions *ret)
{
	const uint64_t ago_ms = clock_ms() - tun.died_ms;
	char words[CONDITION_TEXT_SIZE];
	struct text t = TEXT(words);

	if (!tun.n_deaths || ago_ms > NOTE_MS)
		return;
	text_add(&t, "the forwarder of %s %s ", tun.link.name, tun.death);
	text_add_duration(&t, ago_ms);
	text_add(&t, " ago%s", tun.pid ? ", and was started again" : "");
	if (tun.n_deaths > 1)
		text_add(&t, " (%u times since the agent started)", tun.n_deaths);
	conditions_add(ret, FAULT_FORWARDER_RESTARTED, "%s", words);
}
