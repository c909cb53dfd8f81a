/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_NL_H
#define WIRE_NL_NL_H
/* Netlink: writes and reads messages and their attributes.
 *
 * A message is a header of 16 bytes, a header of its family (rtmsg, ndmsg, nfgenmsg …), and
 * attributes. An attribute is a length, a type and a value, padded to 4 bytes (linux/netlink.h).
 * rtnetlink (wire/nl/rt.h, link.h) and nf_tables (wire/nft/msg.h) are based on this file. All
 * values are copied by memcpy(), so that no buffer needs an alignment.
 *
 * Writing: the caller's buffer holds several messages. If a message does not fit, nl_end() removes
 * it and returns false. The caller then sends the buffer and writes that message again into an
 * empty one.
 *
 * Reading: no function reads beyond the given bytes, whatever lengths they contain. Getters return
 * zero for an attribute of the wrong size. A table of struct nl_field fills a struct.
 */

#include "model/ip.h"

/* ---- writing ---- */

struct nl_buf {
	uint8_t *bytes; /* borrowed */
	size_t size_bytes;
	size_t len;   /* bytes used by the complete messages and the open message */
	size_t begin; /* offset of the open message */
	size_t last;  /* offset of the last complete message */
	bool full;    /* the open message does not fit */
};

#define NL_BUF(array) ((struct nl_buf){.bytes = (array), .size_bytes = sizeof(array)})
/* A buffer for any single request, valid until the end of the enclosing block. The largest requests
 * contain a copy of a route from a dump. */
#define NL_REQUEST    NL_BUF((uint8_t[4096]){0})

/* Begins a message: writes the netlink header, and then the `n` bytes of the family's `header`.
 * `flags` must have all flags, including NLM_F_REQUEST. */
void nl_begin(struct nl_buf *b, uint16_t type, uint16_t flags, uint32_t seq, const void *header,
	      size_t n);
/* Ends the open message. Returns false if the message did not fit. The buffer is then restored to
 * its state before nl_begin(). */
bool nl_end(struct nl_buf *b);

void nl_put(struct nl_buf *b, uint16_t type, const void *value, size_t n);
void nl_put_u8(struct nl_buf *b, uint16_t type, uint8_t v);
void nl_put_u16(struct nl_buf *b, uint16_t type, uint16_t v);
void nl_put_u32(struct nl_buf *b, uint16_t type, uint32_t v);
/* These three functions convert `v` from host to network byte order. */
void nl_put_be16(struct nl_buf *b, uint16_t type, uint16_t v);
void nl_put_be32(struct nl_buf *b, uint16_t type, uint32_t v);
void nl_put_be64(struct nl_buf *b, uint16_t type, uint64_t v);
/* Writes a string, including its terminator. */
void nl_put_str(struct nl_buf *b, uint16_t type, const char *s);
/* Writes an address as 4 or 16 bytes. */
void nl_put_ip(struct nl_buf *b, uint16_t type, const struct ip *ip);
/* Begins a nested attribute (NLA_F_NESTED). Give the returned value to nl_nest_end(). */
size_t nl_nest(struct nl_buf *b, uint16_t type);
void nl_nest_end(struct nl_buf *b, size_t nest);

/* ---- reading ---- */

/* Borrowed bytes that are still to be read. */
struct nl_bytes {
	const uint8_t *p;
	size_t n;
};

struct nl_msg {
	uint16_t type, flags;
	uint32_t seq;
	uint32_t port;	      /* netlink port of the requesting socket; 0 = the kernel */
	struct nl_bytes body; /* family header and attributes */
};

struct nl_attr {
	uint16_t type; /* without NLA_F_NESTED and NLA_F_NET_BYTEORDER */
	struct nl_bytes value;
};

/* These two functions remove the next message or attribute from `rest`. They return false at the
 * end. If rest->n is not 0 then, the remaining bytes are truncated or have a wrong length. */
bool nl_msg_next(struct nl_bytes *rest, struct nl_msg *ret);
bool nl_attr_next(struct nl_bytes *rest, struct nl_attr *ret);
/* Copies the `n` bytes of the family header, and sets *ret_attrs to the attributes after the
 * header. Returns false if the body is too short. */
bool nl_header(const struct nl_msg *m, void *ret_header, size_t n, struct nl_bytes *ret_attrs);
/* Finds the first attribute of a type. Returns false, and leaves *ret unchanged, if there is
 * none. */
bool nl_attr_find(struct nl_bytes attrs, uint16_t type, struct nl_attr *ret);

uint8_t nl_get_u8(const struct nl_attr *a);
uint32_t nl_get_u32(const struct nl_attr *a);
uint16_t nl_get_be16(const struct nl_attr *a); /* returns host byte order */
uint32_t nl_get_be32(const struct nl_attr *a);
uint64_t nl_get_be64(const struct nl_attr *a);
struct ip nl_get_ip(const struct nl_attr *a); /* unset unless the value has 4 or 16 bytes */
/* Copies a string attribute, which need not be NUL-terminated. If the string does not fit, sets
 * `dst` to "" and returns false. */
bool nl_get_str(const struct nl_attr *a, char *dst, size_t size_bytes);

/* ---- tables ---- */

/* How an attribute is converted to a struct member. Each comment has the member's type in
 * brackets. */
enum nl_type {
	NL_BOOL,    /* u8 on the wire [bool] */
	NL_U8,	    /* [uint8_t] */
	NL_U16,	    /* [uint16_t] */
	NL_U32,	    /* [uint32_t] */
	NL_BE16,    /* [uint16_t, host order] */
	NL_BE32,    /* [uint32_t, host order] */
	NL_BE64,    /* [uint64_t, host order] */
	NL_IP,	    /* 4 or 16 bytes [struct ip] */
	NL_MAC,	    /* 6 bytes [struct mac] */
	NL_STR,	    /* [char[size]]; a longer text becomes "" */
	NL_PRESENT, /* the attribute exists, with any value [bool] */
	NL_NEST,    /* nested attributes or any other value, borrowed [struct nl_bytes] */
};

struct nl_field {
	uint16_t type;
	uint16_t offset; /* of the member */
	uint16_t size;	 /* of the member */
	enum nl_type how;
};

#define NL_FIELD(type_, how_, struct_, member_)                 \
	{                                                       \
		.type = (type_),                                \
		.how = (how_),                                  \
		.offset = offsetof(struct struct_, member_),    \
		.size = sizeof(((struct struct_ *)0)->member_), \
	}

/* Reads the attributes that the table lists into the struct `ret`. Rows of the same type must be
 * adjacent. Members without an attribute keep their value, and an attribute of the wrong size is
 * ignored. Returns false if the attributes are malformed. */
bool nl_read(const struct nl_field *fields, size_t n, struct nl_bytes attrs, void *ret);

/* ---- acknowledgements ---- */

#define NL_ACK_TEXT_SIZE 120

/* The kernel's answer to a request: NLMSG_ERROR or NLMSG_DONE. */
struct nl_ack {
	int code;      /* 0 or -errno */
	uint32_t seq;  /* sequence number of the request */
	uint16_t type; /* message type of the request; 0 for NLMSG_DONE */
	/* The request's length, and the offset of its invalid attribute; 0 = unknown. */
	uint32_t len, offset;
	char text[NL_ACK_TEXT_SIZE]; /* the kernel's explanation (extended ack), escaped; or "" */
};

/* Decodes an NLMSG_ERROR or NLMSG_DONE message. Returns false if `m` has another type, or is too
 * short. */
bool nl_ack_decode(const struct nl_msg *m, struct nl_ack *ret);

#endif
