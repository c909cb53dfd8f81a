/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PACKET_TUNNEL_H
#define WIRE_PACKET_TUNNEL_H
/* Converts IPv4 packets between a TUN interface and UDP datagrams, in the format of flannel's udp
 * backend.
 *
 * A datagram contains one packet, without an extra header. Each end lowers the TTL by one, and
 * drops a packet whose TTL would become 0.
 *
 * A frame is what is read from or written to the interface: a struct virtio_net_hdr and a packet.
 * That packet may hold up to 64 kB of a TCP stream, and may have no checksum yet. So one frame is
 * cut into many datagrams, and many datagrams are joined into one frame. The other node does not
 * notice this. */

#include "base/base.h"

#define TUNNEL_HEAD_BYTES 10	/* of a frame */
#define TUNNEL_PACKET_MAX 65535 /* RFC 791 */
#define TUNNEL_FRAME_MAX  (TUNNEL_HEAD_BYTES + TUNNEL_PACKET_MAX)

/* ---- from the link ---- */

struct tunnel_cut {
	uint32_t to; /* the destination, in host order */
	/* private */
	const uint8_t *packet;
	size_t n, at;
	size_t header_bytes, step_bytes; /* of TCP segments; step_bytes 0 = no segmentation */
	size_t sum_from, sum_at; /* offsets for computing the checksum; sum_at 0 = not needed */
};

/* Validates a frame, and sets `ret`, which points into it. Returns false if it must be dropped. */
bool tunnel_frame_decode(const uint8_t *frame, size_t n, struct tunnel_cut *ret);
/* Writes the next datagram, which is no longer than the frame. Returns its size; 0 = no more. */
size_t tunnel_cut_next(struct tunnel_cut *c, uint8_t *ret_datagram);

/* ---- to the link ---- */

/* Checks a datagram, which anybody may have sent, and lowers its TTL in place. Returns the size of
 * the packet; 0 = it is dropped. */
size_t tunnel_datagram_decode(uint8_t *datagram, size_t n);

/* Set `n` to 0 at first. */
struct tunnel_join {
	size_t n; /* bytes of the packet in `frame` */
	size_t header_bytes, step_bytes;
	bool open; /* a segment may follow */
	uint8_t frame[TUNNEL_FRAME_MAX];
};

/* Appends a packet that tunnel_datagram_decode() has accepted. Returns false if the packet does not
 * continue the frame: then call tunnel_join_end(), and add the packet again. A segment with a wrong
 * checksum is never joined, so its receiver drops it. */
bool tunnel_join_add(struct tunnel_join *j, const uint8_t *packet, size_t n);
/* Completes j->frame, and returns its size; 0 = it is empty. The next packet begins a new one. */
size_t tunnel_join_end(struct tunnel_join *j);

#endif
