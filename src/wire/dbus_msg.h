/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_DBUS_MSG_H
#define WIRE_DBUS_MSG_H
/* D-Bus messages: method calls with strings, and their answers.
 *
 * This subset is enough to call the methods of a service
 * (https://dbus.freedesktop.org/doc/dbus-specification.html). A message is a header of 16 bytes,
 * header fields, and a body; values are aligned to their size. Each sender uses its own byte order.
 * The bus is on the same machine, so only the host's byte order occurs. */

#include "base/base.h"

#define DBUS_MSG_SOCKET_SIZE 108 /* the size of sun_path in struct sockaddr_un */

/* Extracts the socket from an address such as "unix:path=/run/dbus/system_bus_socket". From a list
 * of addresses, it takes the first Unix socket. A name in the abstract namespace begins with '@'.
 * Returns false if there is no socket. */
bool dbus_msg_socket(const char *address, char ret[DBUS_MSG_SOCKET_SIZE]);

struct dbus_msg_call {
	const char *service, *object, *interface, *method;
	const char *args[2]; /* NULL = none */
};

/* Encodes a method call that does not auto-start the service. Returns the message length, or 0 if
 * the message does not fit into `buf`. */
size_t dbus_msg_put(const struct dbus_msg_call *c, uint32_t serial, uint8_t *buf, size_t size);

#define DBUS_MSG_HEAD_BYTES 16
#define LIMIT_DBUS_MSG	    65536 /* bytes; the replies that Loden gets are below 1 kB */

/* Returns a message's total length, computed from its header; 0 = invalid or too long. */
size_t dbus_msg_length(const uint8_t head[DBUS_MSG_HEAD_BYTES]);

struct dbus_msg_answer {
	uint32_t serial; /* the serial number of the call that is answered */
	bool failed;
	bool flag; /* the reply's first value, if that value is a boolean */
	/* The reply's first value, if that value is a string. Otherwise, the error name of a failed
	 * call. The text may be truncated. */
	char text[256];
};

#define DBUS_MSG_OTHER 1 /* the message is a signal or a call, not a reply */

/* Decodes a whole message. Returns 0, DBUS_MSG_OTHER or -EBADMSG. */
int dbus_msg_get(const uint8_t *bytes, size_t n, struct dbus_msg_answer *ret);

#endif
