/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_STATUS_H
#define WIRE_KUBE_STATUS_H
/* Extracts the reason and message from the body of an error response.
 *
 * The API server sends a metav1.Status, in protobuf (wire/kube/read.h) or, for some errors, in JSON
 * although the request asked for protobuf. Its flow control sends a line of text. Proxies and load
 * balancers in front of it send HTML. */

#include "base/text.h"
#include "wire/pb.h"

/* The texts are escaped, and may be truncated. A member that the answer lacks is 0 or "". */
struct kube_status {
	int64_t code; /* HTTP status */
	uint32_t retry_after_s;
	char reason[64]; /* "Expired", "Forbidden", … */
	char message[300];
};

/* These two functions set members of `s` from the fields of a Status. The texts are escaped. */
void kube_status_set(struct kube_status *s, const char *reason, const char *message);
void kube_status_set_retry(struct kube_status *s, int64_t retry_after_s);

/* Decodes a response body that is not protobuf. The body may be truncated. If the body is not a
 * Status in JSON, its first printable words become the message. */
void kube_status_decode(struct pb_bytes body, struct kube_status *ret);

/* Describes a body by its beginning: "HTML, not protobuf: …". */
void kube_status_describe(struct pb_bytes begin, struct text *ret);

#endif
