/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_REASON_H
#define DIAG_WIRE_WHY_REASON_H
/* Parses the file "format" of the tracepoint skb:kfree_skb, which reports the reason of each drop
 * since Linux 5.17. The file is needed because the reasons' numbers differ between kernels. */

#include "base/base.h"

struct reason_format {
	uint32_t id;	   /* of the tracepoint */
	uint32_t at_bytes; /* the offset of the reason in a record */
};

/* Parses the file's text. Returns false if the tracepoint has no reason field. */
bool reason_read_format(const char *format, struct reason_format *ret);
/* Writes a reason's name, such as "TC_INGRESS". Returns false if the number has no name. */
bool reason_name(const char *format, uint32_t reason, char *ret, size_t size_bytes);

#endif
