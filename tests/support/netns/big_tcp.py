#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Sets or prints an interface's largest GSO packets, for IPv4 and IPv6. The `ip` of Debian 12 knows only the second.

    big_tcp.py INTERFACE [BYTES]
"""
import os
import socket
import struct
import sys

RTM_GETLINK, RTM_SETLINK, NLMSG_ERROR, REQUEST, ACK = 18, 19, 2, 1, 4
IFLA_GSO_MAX_SIZE, IFLA_GSO_IPV4_MAX_SIZE = 41, 63
HEADER, LINK = struct.Struct("IHHII"), struct.Struct("BxHiII")


def request(kind: int, flags: int, attributes: bytes = b"") -> bytes:
    payload = LINK.pack(socket.AF_UNSPEC, 0, socket.if_nametoindex(sys.argv[1]), 0, 0) + attributes
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(HEADER.pack(HEADER.size + len(payload), kind, flags, 1, 0) + payload)
        answer = kernel.recv(65536)
    if HEADER.unpack_from(answer)[1] == NLMSG_ERROR and (error := struct.unpack_from("i", answer, HEADER.size)[0]):
        sys.exit(f"{sys.argv[1]}: {os.strerror(-error)}")
    return answer


def sizes() -> list[int]:
    rest, values = request(RTM_GETLINK, REQUEST)[HEADER.size + LINK.size:], {}
    while rest:
        length, kind = struct.unpack_from("HH", rest)
        values[kind], rest = rest[4:length], rest[(length + 3) & ~3:]
    return [struct.unpack("I", values[kind])[0] for kind in (IFLA_GSO_IPV4_MAX_SIZE, IFLA_GSO_MAX_SIZE)]


if len(sys.argv) > 2:
    request(RTM_SETLINK, REQUEST | ACK, b"".join(struct.pack("HHI", 8, kind, int(sys.argv[2]))
                                                 for kind in (IFLA_GSO_MAX_SIZE, IFLA_GSO_IPV4_MAX_SIZE)))
else:
    print(*sizes())
