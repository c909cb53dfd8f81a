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

/* Writes the BackendData of the lease's IPv4 or IPv6 half. Writes nothing if the backend defines no
 * JSON members, or if the half has no value for a required member. */
void backend_data_format(const struct claim *c, bool v6, struct text *ret);
/* Returns whether the backend `number` defines any members. */
bool backend_data_exists(uint8_t number);
/* Decodes the members in `data`. Returns 0, or -EINVAL with a message such as "VtepMAC is no MAC
 * address". */
int backend_data_decode(uint8_t number, const json_t *data, struct lease_half *ret,
			struct offer_half *ret_offer, struct err *err);

/* Returns whether the backend's data is a JSON string. That is the case for a backend that runs
 * commands. The IPv4 and IPv6 halves of a lease share the string, which is kept in offer.text. */
bool backend_data_is_text(uint8_t number);
/* Copies `n` bytes of backend data to ret->text. Returns 0, or -EINVAL and sets `err`. */
int backend_data_text_take(const char *bytes, size_t n, struct offer *ret, struct err *err);
/* Copies the JSON string `data`, which may be NULL, to ret->text. Returns 0 or -EINVAL. */
int backend_data_text_decode(const json_t *data, struct offer *ret, struct err *err);

/* These two functions encode and decode the record of the additional backend on which a node
 * accepts traffic during a backend change (core/change/change.h). Only Loden publishes this record.
 * The record is {} if there is no additional backend.
 *
 *	{"Type":"vxlan","Data":{"VNI":1,"VtepMAC":"…"},"V6Data":{…},"Drained":true}
 *
 * The decoder adds the record to an otherwise complete lease. It skips invalid parts, because the
 * node is reachable without them. `also` may be NULL. */
void backend_data_format_also(const struct claim *c, struct text *ret);
void backend_data_decode_also(const json_t *also, struct lease *l, struct offer *offer);

#endif
