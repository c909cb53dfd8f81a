/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_READ_JSON_H
#define WIRE_KUBE_READ_JSON_H
/* The part of wire/kube/read.h for custom resources, which the API server sends only as JSON.
 *
 * It cuts a list into its items and a watch into its events, so memory holds one object at a time.
 * An object is passed on as protobuf: field 1 is its metadata with name and uid, and field 2 the
 * JSON of its spec. An invalid object fails the whole body, so that a list with a missing object
 * never looks complete. */

#include "wire/kube/read.h"

/* These two functions are the JSON variants of kube_read_next() and kube_read_end(). */
int kube_read_json_next(struct kube_read *r, struct pb_bytes *piece, struct err *err);
int kube_read_json_end(const struct kube_read *r, struct err *err);

#endif
