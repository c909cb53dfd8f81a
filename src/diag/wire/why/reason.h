/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_REASON_H
#define DIAG_WIRE_WHY_REASON_H
/* The tracepoint skb:kfree_skb, which has the reason of each drop since Linux 5.17. The numbers
 * differ between kernels, so they are read from its file "format". */

#include "base/base.h"

struct reason_format {
	uint32_t id;	   /* of the tracepoint */
	uint32_t at_bytes; /* of the reason, in its record */
};

/* False: it has no reason. */
bool reason_read_format(const char *format, struct reason_format *ret);
/* "TC_INGRESS". False: the number has no name. */
bool reason_name(const char *format, uint32_t reason, char *ret, size_t size_bytes);

#endif
