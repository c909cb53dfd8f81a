/* SPDX-License-Identifier: Apache-2.0 */
#include "os/dbus.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/text.h"
#include "os/clock.h"
#include "os/file.h"

#define ADDRESS	     "unix:path=/run/dbus/system_bus_socket"
#define CALL_BYTES   1024
#define LINE_BYTES   512 /* the longest line during authentication */
/* The most unrelated messages to skip while waiting for a reply. Examples are broadcast signals and
 * replies to earlier calls. */
#define LIMIT_OTHERS 1000

const char *dbus_address(void)
{
	const char *address = getenv("DBUS_SYSTEM_BUS_ADDRESS");

	return address && *address ? address : ADDRESS;
}

void dbus_close(struct dbus *d)
{
	file_close(&d->fd);
}

/* Sends all bytes without blocking. Our messages are small, so they fit into the socket buffer as
 * long as the bus daemon keeps reading. */
static int send_all(struct dbus *d, const void *bytes, size_t n, struct err *err)
{
	const ssize_t sent = send(d->fd, bytes, n, MSG_NOSIGNAL | MSG_DONTWAIT);

	if (sent < 0)
		return err_set(err, -errno, "D-Bus: cannot send: %s", strerror(errno));
	return (size_t)sent == n ? 0 : err_set(err, -EAGAIN, "D-Bus: the bus does not read");
}

/* Waits for data until the deadline, and receives between 1 and n bytes. */
static int receive(struct dbus *d, void *buf, size_t n, size_t *ret_n, struct err *err)
{
	struct pollfd p = {.fd = d->fd, .events = POLLIN};
	const uint64_t now = clock_ms();
	ssize_t got;
	int r;

	r = now < d->end_ms ? poll(&p, 1, (int)(d->end_ms - now)) : 0;
	if (r == 0)
		return err_set(err, -ETIMEDOUT, "D-Bus: no answer in time");
	got = r < 0 ? -1 : recv(d->fd, buf, n, MSG_DONTWAIT);
	if (got < 0)
		return err_set(err, -errno, "D-Bus: cannot receive: %s", strerror(errno));
	if (got == 0)
		return err_set(err, -ECONNRESET, "D-Bus: the bus has closed the connection");
	*ret_n = (size_t)got;
	return 0;
}

/* ---- connecting ---- */

static int connect_to(struct dbus *d, const char *name, uint32_t timeout_ms, struct err *err)
{
	const struct timeval limit = {
		.tv_sec = timeout_ms / 1000,
		.tv_usec = (timeout_ms % 1000) * 1000,
	};
	struct sockaddr_un to = {.sun_family = AF_UNIX};
	const size_t n = strlen(name);
	int r = 0;

	memcpy(to.sun_path, name, n);
	if (*name == '@')
		to.sun_path[0] = '\0';
	d->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (d->fd < 0)
		return err_set(err, -errno, "D-Bus: cannot open a socket: %s", strerror(errno));
	/* Limits the time of connect(), which blocks while the bus's listen backlog is full. */
	setsockopt(d->fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	if (connect(d->fd, (struct sockaddr *)&to,
		    (socklen_t)(offsetof(struct sockaddr_un, sun_path) + n)) < 0)
		r = errno == ENOENT || errno == ECONNREFUSED ? DBUS_NONE : -errno;
	return r ? err_set(err, r, "D-Bus: cannot connect to %s: %s", name, strerror(errno)) : 0;
}

/* Authenticates with our user id, which the bus compares with the socket's credentials. The id is
 * sent as a decimal string in hex encoding. */
static int authenticate(struct dbus *d, struct err *err)
{
	static const char begin[] = "BEGIN\r\n";
	char uid[16], line[LINE_BYTES];
	size_t n, got;
	int r;

	snprintf(uid, sizeof(uid), "%u", (unsigned)geteuid());
	n = (size_t)snprintf(line, sizeof(line), "%cAUTH EXTERNAL ", '\0');
	for (const char *c = uid; *c; c++)
		n += (size_t)snprintf(line + n, sizeof(line) - n, "%02x", (unsigned char)*c);
	n += (size_t)snprintf(line + n, sizeof(line) - n, "\r\n");
	r = send_all(d, line, n, err);
	for (n = 0; r == 0 && !(n >= 2 && memcmp(line + n - 2, "\r\n", 2) == 0); n += got) {
		got = 0;
		if (n == sizeof(line))
			return err_set(err, -EBADMSG, "D-Bus: not a bus");
		r = receive(d, line + n, sizeof(line) - n, &got, err);
	}
	if (r < 0)
		return r;
	if (!text_begins(line, "OK"))
		return err_set(err, -EACCES, "D-Bus: the bus refuses user %s", uid);
	return send_all(d, begin, strlen(begin), err);
}

int dbus_open(struct dbus *ret, const char *address, uint32_t timeout_ms, struct err *err)
{
	static const struct dbus_msg_call hello = {
		.service = "org.freedesktop.DBus",
		.object = "/org/freedesktop/DBus",
		.interface = "org.freedesktop.DBus",
		.method = "Hello",
	};
	struct dbus d = {.fd = -1, .end_ms = clock_ms() + timeout_ms};
	char name[DBUS_MSG_SOCKET_SIZE];
	struct dbus_msg_answer answer = {0};
	int r;

	if (!dbus_msg_socket(address, name))
		return err_set(err, -EINVAL, "D-Bus: no unix socket in the address \"%s\"",
			       address);
	r = connect_to(&d, name, timeout_ms, err);
	if (r == 0)
		r = authenticate(&d, err);
	if (r == 0)
		r = dbus_call(&d, &hello, &answer, err);
	if (r == 0 && answer.failed)
		r = err_set(err, -EACCES, "D-Bus: %s", answer.text);
	if (r != 0)
		dbus_close(&d);
	*ret = d;
	return r;
}

/* ---- calls ---- */

static int receive_all(struct dbus *d, uint8_t *buf, size_t n, struct err *err)
{
	size_t got = 0;

	for (size_t at = 0; at < n; at += got) {
		int r = receive(d, buf + at, n - at, &got, err);

		if (r < 0)
			return r;
	}
	return 0;
}

/* Receives one message. Returns 0 for a reply, DBUS_MSG_OTHER for any other message, or -errno. */
static int receive_message(struct dbus *d, struct dbus_msg_answer *ret, struct err *err)
{
	static uint8_t buf[DBUS_MSG_HEAD_BYTES + 2 * LIMIT_DBUS_MSG + 8];
	size_t n;
	int r;

	r = receive_all(d, buf, DBUS_MSG_HEAD_BYTES, err);
	if (r < 0)
		return r;
	n = dbus_msg_length(buf);
	if (n == 0)
		return err_set(err, -EBADMSG, "D-Bus: invalid message");
	r = receive_all(d, buf + DBUS_MSG_HEAD_BYTES, n - DBUS_MSG_HEAD_BYTES, err);
	if (r < 0)
		return r;
	r = dbus_msg_get(buf, n, ret);
	return r < 0 ? err_set(err, r, "D-Bus: invalid message") : r;
}

int dbus_call(struct dbus *d, const struct dbus_msg_call *c, struct dbus_msg_answer *ret,
	      struct err *err)
{
	const uint32_t serial = ++d->serial;
	struct dbus_msg_answer answer = {0};
	uint8_t bytes[CALL_BYTES];
	size_t n;
	int r;

	n = dbus_msg_put(c, serial, bytes, sizeof(bytes));
	if (n == 0)
		return err_set(err, -EMSGSIZE, "D-Bus: %s: too long", c->method);
	r = send_all(d, bytes, n, err);
	for (int i = 0; r == 0 && i < LIMIT_OTHERS; i++) {
		r = receive_message(d, &answer, err);
		if (r == 0 && answer.serial == serial) {
			*ret = answer;
			return 0;
		}
		r = MIN(r, 0);
	}
	return r < 0 ? r : err_set(err, -EBADMSG, "D-Bus: %s: no answer", c->method);
}
