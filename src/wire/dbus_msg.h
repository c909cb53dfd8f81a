/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_DBUS_MSG_H
#define WIRE_DBUS_MSG_H
/* D-Bus messages: method calls with strings, and their answers.
 *
 * That is all that a program needs to ask a service for something
 * (https://dbus.freedesktop.org/doc/dbus-specification.html). A message is a header of 16 bytes,
 * header fields, and a body; values are aligned to their size. Each side writes in its own byte
 * order, and the bus is on the same machine, so there is only one.
 */

#include "base/base.h"

#define DBUS_MSG_SOCKET_SIZE 108 /* sun_path */

/* Extracts the socket from an address such as "unix:path=/run/dbus/system_bus_socket". From a list
 * of addresses, it takes the first Unix socket. A name in the abstract namespace begins with '@'.
 * Returns false if there is no socket. */
bool dbus_msg_socket(const char *address, char ret[DBUS_MSG_SOCKET_SIZE]);

struct dbus_msg_call {
	const char *service, *object, *interface, *method;
	const char *args[2]; /* NULL = none */
};

/* Encodes a method call that does not auto-start the service. Returns its length, or 0 if it does
 * not fit. */
size_t dbus_msg_put(const struct dbus_msg_call *c, uint32_t serial, uint8_t *buf, size_t size);

#define DBUS_MSG_HEAD_BYTES 16
#define LIMIT_DBUS_MSG	    65536 /* answers here have less than 1 kB */

/* Returns a message's total length, computed from its header; 0 = invalid or too long. */
size_t dbus_msg_length(const uint8_t head[DBUS_MSG_HEAD_BYTES]);

struct dbus_msg_answer {
	uint32_t serial; /* of the call */
	bool failed;
	bool flag; /* the first value, if it is a boolean */
	/* The first value, if it is a string; otherwise the error name of a failure. May be
	 * truncated. */
	char text[256];
};

#define DBUS_MSG_OTHER 1 /* a signal or a call */

/* Decodes a whole message. Returns 0, DBUS_MSG_OTHER or -EBADMSG. */
int dbus_msg_get(const uint8_t *bytes, size_t n, struct dbus_msg_answer *ret);

#endif
