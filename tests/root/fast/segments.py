# SPDX-License-Identifier: Apache-2.0
"""TCP segments for raw sockets, which belong to the connection of an ordinary socket."""
import socket
import struct

FIN, SYN, RST, ACK = 1, 2, 4, 16


def numbers(s):
    """The next sequence number that this socket sends, and the next that it expects (TCP_REPAIR)."""
    s.setsockopt(socket.IPPROTO_TCP, 19, 1)
    found = [s.setsockopt(socket.IPPROTO_TCP, 20, queue) or s.getsockopt(socket.IPPROTO_TCP, 21) for queue in (2, 1)]
    s.setsockopt(socket.IPPROTO_TCP, 19, -1)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # the repair mode has cleared it
    return found


def segment(s, seq, ack, flags, window=0xffff, data=b'', options=b''):
    """Returns a segment from the address and port of `s` to its peer."""
    (source, source_port), (target, target_port) = s.getsockname()[:2], s.getpeername()[:2]
    addresses = socket.inet_pton(s.family, source) + socket.inet_pton(s.family, target)
    made = bytearray(struct.pack('!HHIIBBHHH', source_port, target_port, seq % 2**32, ack % 2**32,
                                 5 + len(options) // 4 << 4, flags, window, 0, 0) + options + data)
    total = int.from_bytes(addresses + struct.pack('!HH', 6, len(made)) + made, 'big')
    made[16:18] = struct.pack('!H', -total % 0xffff)
    return made
