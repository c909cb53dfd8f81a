/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_BACKEND_DATA_H
#define WIRE_BACKEND_DATA_H
/* BackendData: what other nodes need to know about a node besides its public address.
 *
 * It is a JSON object, written exactly as flannel writes it, in the values of etcd and in
 * annotations of Nodes. The backend's row (backend/backend.h) lists its members.
 */

#include "backend/backend.h"
#include "wire/gojson.h"

/* Writes the data of one half, or nothing if its backend has no members, or the half lacks one. */
void backend_data_format(const struct claim *c, bool v6, struct text *ret);
/* Does the data of the backend `number` have members? */
bool backend_data_exists(uint8_t number);
/* Sets the members that `data` contains. 0, or -EINVAL: "VtepMAC is no MAC address". */
int backend_data_decode(uint8_t number, const json_t *data, struct lease_half *ret,
			struct offer_half *ret_offer, struct err *err);

/* The data of a backend with commands is a JSON string, one for both halves: offer.text. */
bool backend_data_is_text(uint8_t number);
/* Makes it of these bytes. 0, or -EINVAL with the reason. */
int backend_data_text_take(const char *bytes, size_t n, struct offer *ret, struct err *err);
/* The same of a JSON value, which may be NULL. */
int backend_data_text_decode(const json_t *data, struct offer *ret, struct err *err);

/* What only Loden publishes: the other backend that a node hears (core/change/change.h), or {}.
 *
 *	{"Type":"vxlan","Data":{"VNI":1,"VtepMAC":"…"},"V6Data":{…},"Drained":true}
 *
 * The decoder adds it to a lease that has all the rest. It skips what it cannot read, because the
 * node is reached without it, too. `also` may be NULL. */
void backend_data_format_also(const struct claim *c, struct text *ret);
void backend_data_decode_also(const json_t *also, struct lease *l, struct offer *offer);

#endif
