/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_GRPC_H
#define WIRE_ETCD_GRPC_H
/* gRPC, the layer between HTTP/2 and protobuf (grpc/doc/PROTOCOL-HTTP2.md).
 *
 * A call is one HTTP/2 stream: POST /service/method. In the body, a head of 5 bytes comes before
 * each message: a byte "compressed" (always 0, because Loden announces no compression) and the
 * length, 32 bits, big-endian. The trailers tell how the call ended: grpc-status is a number,
 * grpc-message is UTF-8, percent-encoded. A call that fails at once has both in its only header
 * block.
 */

#include "base/err.h"
#include "base/text.h"
#include "wire/pb.h"

#define GRPC_HEAD_SIZE	  5
#define GRPC_MESSAGE_SIZE 160

/* The status codes of gRPC (grpc/doc/statuscodes.md). */
enum grpc_code {
	GRPC_OK,
	GRPC_CANCELLED,
	GRPC_UNKNOWN,
	GRPC_INVALID_ARGUMENT,
	GRPC_DEADLINE_EXCEEDED,
	GRPC_NOT_FOUND,
	GRPC_ALREADY_EXISTS,
	GRPC_PERMISSION_DENIED,
	GRPC_RESOURCE_EXHAUSTED,
	GRPC_FAILED_PRECONDITION,
	GRPC_ABORTED,
	GRPC_OUT_OF_RANGE,
	GRPC_UNIMPLEMENTED,
	GRPC_INTERNAL,
	GRPC_UNAVAILABLE,
	GRPC_DATA_LOSS,
	GRPC_UNAUTHENTICATED,
	GRPC__COUNT,
};

extern const char *const grpc_code_names[GRPC__COUNT];

void grpc_head_encode(uint8_t head[GRPC_HEAD_SIZE], size_t message_bytes);

/* The state for splitting a response body into messages while the body arrives in pieces.
 * Initialize the struct to zero. */
struct grpc_split {
	uint8_t head[GRPC_HEAD_SIZE];
	size_t n_head;
	size_t left; /* bytes of the current message that are still to come */
};

/* Returns 1 and sets `ret` to the next part of the current message, which points into `piece` and
 * may be empty. *ret_last is true for the message's last part. Returns 0 if the piece is used up,
 * or -EBADMSG if the message is compressed. */
int grpc_split_next(struct grpc_split *s, struct pb_bytes *piece, struct pb_bytes *ret,
		    bool *ret_last);
/* Returns whether the body may end here, that is, between two messages. */
bool grpc_split_at_end(const struct grpc_split *s);

/* How a call ended, collected from its headers and trailers. Initialize the struct to zero. */
struct grpc_status {
	unsigned http_status;
	bool is_grpc;	 /* the response has gRPC's content-type */
	bool has_status; /* the response has a numeric grpc-status */
	enum grpc_code code;
	char message[GRPC_MESSAGE_SIZE]; /* grpc-message, escaped and possibly truncated */
};

/* Records a header or trailer of the response. Call this function for each of them, including
 * ":status". */
void grpc_status_header(struct grpc_status *s, const char *name, const char *value);
/* Returns the call's result. Call this function after the stream has ended. A response that is not
 * gRPC or has no status gives GRPC_UNKNOWN. `err` has the reason, except for GRPC_OK. */
enum grpc_code grpc_status_result(const struct grpc_status *s, struct err *err);

#endif
