/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_DBUS_H
#define OS_DBUS_H
/* A client of the D-Bus system bus. It connects, and calls methods one after the other.
 *
 * The functions block, so they are only for CNI plugins, which have no event loop. One timeout
 * covers all calls of a connection together. A Unix signal interrupts a wait. */

#include "base/err.h"
#include "wire/dbus_msg.h"

struct dbus {
	int fd; /* -1 = closed */
	uint32_t serial;
	uint64_t end_ms;
};

#define DBUS_CLOSED ((struct dbus){.fd = -1})

/* Returns $DBUS_SYSTEM_BUS_ADDRESS, or the default address of the system bus. */
const char *dbus_address(void);
/* dbus_open() connects to the bus as the user of this process. It returns DBUS_NONE if no bus
 * listens at `address`. */
#define DBUS_NONE 1
int dbus_open(struct dbus *ret, const char *address, uint32_t timeout_ms, struct err *err);
/* Closes the connection. Accepts DBUS_CLOSED. */
void dbus_close(struct dbus *d);

/* Calls a method, and waits for the reply. Returns 0 or -errno. An error reply also returns 0, and
 * sets ret->failed. */
int dbus_call(struct dbus *d, const struct dbus_msg_call *c, struct dbus_msg_answer *ret,
	      struct err *err);

#endif
