/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_REASON_H
#define DIAG_WIRE_WHY_REASON_H
/* Parses the file "format" of the tracepoint skb:kfree_skb, which reports the reason of each drop
 * since Linux 5.17. The file is needed because the reasons' numbers differ between kernels. */

#include "base/base.h"

struct reason_format {
	uint32_t id;	   /* the tracepoint's id */
	uint32_t at_bytes; /* the offset of the drop reason in a trace record */
};

/* Parses the tracepoint's file "format". Returns false if the tracepoint has no reason field. */
bool reason_read_format(const char *format, struct reason_format *ret);
/* Writes the name of a drop reason, such as "TC_INGRESS". Returns false if `reason` has no name. */
bool reason_name(const char *format, uint32_t reason, char *ret, size_t size_bytes);

#endif
