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

#define TUNNEL_HEAD_BYTES 10	/* the struct virtio_net_hdr at the start of a frame */
#define TUNNEL_PACKET_MAX 65535 /* RFC 791 */
#define TUNNEL_FRAME_MAX  (TUNNEL_HEAD_BYTES + TUNNEL_PACKET_MAX)

/* ---- from the link ---- */

struct tunnel_cut {
	uint32_t to; /* the destination, in host order */
	/* private */
	const uint8_t *packet;
	size_t n, at;
	/* The header size and the payload size of each TCP segment. step_bytes is 0 if the packet
	 * needs no segmentation. */
	size_t header_bytes, step_bytes;
	size_t sum_from, sum_at; /* offsets for computing the checksum; sum_at 0 = not needed */
};

/* Validates a frame, and sets `ret`, which points into the frame. Returns false if the frame must
 * be dropped. */
bool tunnel_frame_decode(const uint8_t *frame, size_t n, struct tunnel_cut *ret);
/* Writes the next datagram, which is no longer than the frame. Returns the datagram's size, or 0 if
 * no datagram is left. */
size_t tunnel_cut_next(struct tunnel_cut *c, uint8_t *ret_datagram);

/* ---- to the link ---- */

/* Checks a datagram, which anybody may have sent, and lowers its TTL in place. Returns the size of
 * the packet; 0 = drop the packet. */
size_t tunnel_datagram_decode(uint8_t *datagram, size_t n);

/* The state for joining received TCP segments into one frame. Initialize `n` to 0. */
struct tunnel_join {
	size_t n; /* bytes of the packet in `frame` */
	size_t header_bytes, step_bytes;
	bool open; /* another TCP segment may be appended to the frame */
	uint8_t frame[TUNNEL_FRAME_MAX];
};

/* Appends a packet that tunnel_datagram_decode() has accepted. Returns false if the packet does not
 * continue the frame: then call tunnel_join_end(), and add the packet again. A segment with a wrong
 * checksum is never joined, so its receiver drops it. */
bool tunnel_join_add(struct tunnel_join *j, const uint8_t *packet, size_t n);
/* Completes j->frame, and returns its size, or 0 if the frame is empty. The next packet begins a
 * new frame. */
size_t tunnel_join_end(struct tunnel_join *j);

#endif
