/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_DEVICE_H
#define WIRE_CNI_DEVICE_H
/* The state that an interface had on the host. The plugin host-device saves this state in a JSON
 * file while the interface is in a pod. */

#include "base/arena.h"
#include "base/err.h"
#include "model/link.h"

struct cni_device {
	char name[LINK_NAME_SIZE];
	bool up, is_virtual;
	struct mac mac; /* the permanent hardware address; unset = none */
};

const char *cni_device_write(const struct cni_device *d, struct arena *a);
/* Parses the JSON that cni_device_write() has written. Returns 0 or -EINVAL. */
int cni_device_read(const char *text, struct cni_device *ret, struct err *err);

#endif
