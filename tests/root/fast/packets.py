# SPDX-License-Identifier: Apache-2.0
"""Fast packets are those of the plain path, and unusual ones take that path."""
import contextlib
import errno
import itertools
import socket
import struct

from lab import (PORT, TCP, UDP, Flow, address, case, chain, changed, forwarded, link_of, on, sock, tap,
                 through_overlay, until)

IP_RECVERR, IPV6_RECVERR, SO_NO_CHECK = 11, 25, 11


def frame_with(s, data):
    while not (frame := s.recv(9999)).endswith(data):
        pass
    return frame


def set_class(s, value):
    v6 = s.family == socket.AF_INET6
    s.setsockopt(*((socket.IPPROTO_IPV6, socket.IPV6_TCLASS) if v6 else (socket.IPPROTO_IP, socket.IP_TOS)), value)


def capture(flow, *links, data=b'q' * 101):
    """One packet of the client, as it is on these links of b."""
    with contextlib.ExitStack() as stack:
        taps = [stack.enter_context(tap('b', link)) for link in links]
        flow.talk(3, len(data))
        flow.client.send(data)
        assert flow.server.recv(999) == data
        return [frame_with(s, data) for s in taps]


def sums_to_zero(data):
    return int.from_bytes(data + bytes(len(data) % 2), 'big') % 0xffff == 0


def is_sound(packet):
    """The checksums of IP, and of TCP or UDP."""
    n, addresses, protocol = (40, packet[8:40], packet[6]) if packet[0] >> 4 == 6 else (20, packet[12:20], packet[9])
    return ((n == 40 or sums_to_zero(packet[:n])) and
            sums_to_zero(addresses + struct.pack('!HH', protocol, len(packet) - n) + packet[n:]))


def without_counters(frame, v6, kind):
    """Ids, checksums, sequence numbers, window and time stamps are 0."""
    frame, l4 = bytearray(frame), 54 if v6 else 34
    places = [] if v6 else [(18, 2), (24, 2)]
    for at, n in places + ([(l4 + 6, 2)] if kind == UDP else [(l4 + 4, 8), (l4 + 14, 4), (l4 + 24, 8)]):
        frame[at:at + n] = bytes(n)
    return bytes(frame)


def no_offloads():
    return [changed(node, 'ethtool -K eth0 tx off', 'ethtool -K eth0 tx on') for node in 'ab']


@case
def same_bytes():
    """on the wire and in the pod a fast packet has the bytes of a plain one, and right checksums"""
    with contextlib.ExitStack() as stack:
        for change in no_offloads():
            stack.enter_context(change)
        for (kind, value), v6 in itertools.product(((UDP, 0xbb), (TCP, 0x28), (UDP, 3), (TCP, 0)), (False, True)):
            flow, outer = Flow(kind, v6), 70 if v6 else 50
            set_class(flow.client, value & ~1)
            flow.fast()
            if value < 4:  # the shortcut takes no packet with a DSCP
                flow.short()
            set_class(flow.client, value)
            fast = capture(flow, 'eth0', link_of('b1'))
            with chain('a', 'postrouting', 'quota over 1000000 mbytes drop'), \
                    chain('b', 'prerouting', 'quota over 1000000 mbytes drop'):
                until('it is plain', lambda: min(flow.passes(forwarded) + flow.passes(through_overlay)) >= 200)
                plain = capture(flow, 'eth0', link_of('b1'))
            assert all(is_sound(packet) for packet in (fast[0][14:], fast[0][outer + 14:], fast[1][14:])), fast
            fast, plain = ([without_counters(wire[:outer], v6, UDP), without_counters(wire[outer:], v6, kind),
                            without_counters(in_pod, v6, kind)] for wire, in_pod in (fast, plain))
            assert fast == plain, f'{flow}: {fast} {plain}'


@case
def streams_without_offloads():
    """a stream is whole, and fast, if the card merges nothing"""
    a, b = no_offloads()
    with a, b:
        for v6 in False, True:
            flow = Flow(TCP, v6).fast()
            flow.pour(8)
            flow.fast().ends_well()


@case
def order():
    """a short packet does not overtake a longer one that takes the VXLAN link"""
    a, b = no_offloads()
    with a, b:
        for v6 in False, True:
            flow = Flow(UDP, v6).fast().short()
            flow.client.sendmsg([bytes(1100)], [(socket.SOL_UDP, 103, struct.pack('H', 1000))])  # UDP_SEGMENT
            assert [len(flow.server.recv(9999)) for _ in range(2)] == [1000, 100]


@case
def edges():
    """fragments arrive, and the errors for the last hop and for too large a packet come back"""
    on('a', 'sysctl -qw net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0')  # earlier errors count, too
    for v6 in False, True:
        flow = Flow(UDP, v6).fast()
        flow.talk(3, 1000)
        level, errors, hops = ((socket.IPPROTO_IPV6, IPV6_RECVERR, socket.IPV6_UNICAST_HOPS) if v6 else
                               (socket.IPPROTO_IP, IP_RECVERR, socket.IP_TTL))
        flow.talk(3, 4000)
        flow.client.setsockopt(level, errors, 1)

        def error_after(size):
            flow.client.send(bytes(size))
            return until('an error comes', lambda: flow.client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
        flow.client.setsockopt(level, hops, 1)
        assert error_after(1) == errno.EHOSTUNREACH
        flow.client.setsockopt(level, hops, 64)
        mtu = 'ip -n a1 link set eth0 mtu {0}; ip link set ' + link_of('a1') + ' mtu {0}; ip link set cni0 mtu {0}'
        with changed('a', mtu.format(1500), mtu.format(1430)):
            flow.fast().talk(3, 1300)
            assert error_after(1440) == errno.EMSGSIZE


def outer_copy(flow, data):
    """A packet of the flow as it goes from a to b, from its UDP payload on."""
    flow.fast().short()
    return capture(flow, 'eth0', data=data)[0][70 - 8 if flow.v6 else 50 - 8:]


def send_outer(where, v6, payload, traffic_class=0):
    with sock(where, v6, UDP) as s:
        set_class(s, traffic_class)
        s.sendto(payload, ('fd77::2' if v6 else '192.168.77.2', 8472))


def copies_before_next(flow, data):
    flow.client.send(b'next')
    return sum(got == data for got in iter(lambda: flow.server.recv(999), b'next'))


@case
def port_guard():
    """a copy of a fast packet passes from the other node, and not from a stranger"""
    a, b = no_offloads()
    with a, b:
        for v6 in False, True:
            flow, data = Flow(UDP, v6), b'c' * 100
            payload = outer_copy(flow, data)
            for where, n in ('a', 20), ('', 0):
                for _ in range(20):
                    send_outer(where, v6, payload)
                assert copies_before_next(flow, data) == n, where
            flow.short()


def copies_at_pod(flow, datagram, text):
    """Sends an outer UDP datagram five times from a to b. Returns how many frames with `text` the pod gets."""
    n_copies = 0
    flow.fast().short()
    with sock('a', flow.v6, socket.SOCK_RAW, socket.IPPROTO_UDP) as raw, tap('b', link_of('b1')) as pod:
        for _ in range(5):
            raw.sendto(datagram, ('fd77::2' if flow.v6 else '192.168.77.2', 0))
            copies_before_next(flow, b'')
            while not (frame := pod.recv(9999)).endswith(b'next'):
                n_copies += text in frame
    return n_copies


@case
def outer_checksum():
    """a VXLAN packet with a wrong outer UDP checksum does not reach the pod's interface"""
    a, b = no_offloads()
    with a, b:
        for v6, size in itertools.product((False, True), (100, 901)):
            flow = Flow(UDP, v6).fast().short()
            sound = capture(flow, 'eth0', data=b'c' * size)[0][54 if v6 else 34:]
            wrong = struct.pack('!H', int.from_bytes(sound[6:8], 'big') % 0xfffe + 1)
            for what, datagram, n in (('sound', sound, 5),
                                      ('wrong checksum', sound[:6] + wrong + sound[8:], 0),
                                      ('changed payload', sound[:-1] + b'd', 0),
                                      ('no checksum', sound[:6] + bytes(2) + sound[8:], 0 if v6 else 5)):
                assert copies_at_pod(flow, datagram, b'c' * 50) == n, f'{flow}: {what}'


@case
def false_header():
    """a pod that sends VXLAN itself teaches no header"""
    a, b = no_offloads()
    with a, b:
        flow, data = Flow(UDP), b'f' * 100
        payload = outer_copy(flow, data)
        with sock('a2', False, UDP) as s, sock('', False, UDP) as thief:
            thief.bind(('192.168.77.254', 8472))
            # The noted packets get lost behind the VXLAN link. The pod's get past the port guard by another port.
            with chain('a', 'output', 'udp dport 8472 drop'), \
                    chain('a', 'postrouting', 'udp dport 8473 udp dport set 8472', name='y'):
                for _ in range(50):
                    flow.client.send(data)
                    s.sendto(payload, ('192.168.77.254', 8473))
                assert thief.recv(999) == payload
                assert not flow.arrives()
                assert until('all have come', lambda: [thief.recv(999) for _ in range(49)])
                thief.setblocking(False)
                with contextlib.suppress(BlockingIOError):
                    assert not thief.recv(999), 'the flow goes to the thief'


@case
def congestion():
    """a mark of congestion on the outer header gets to the pod"""
    a, b = no_offloads()
    with a, b:
        flow, data = Flow(UDP), b'e' * 100
        set_class(flow.client, 2)
        payload = outer_copy(flow, data)
        with tap('b', link_of('b1')) as s:
            send_outer('a', False, payload, 3)
            assert frame_with(s, data)[15] == 3


@case
def no_checksum():
    """UDP without a checksum is fast, and gets its headers from the VXLAN link"""
    flow = Flow(UDP)
    for s in flow.client, flow.server:
        s.setsockopt(socket.SOL_SOCKET, SO_NO_CHECK, 1)
    flow.fast().stays(through_overlay)


@case
def new_mac():
    """a flow goes on when the next hop gets another MAC address"""
    flow = Flow(UDP).fast().short()
    on('b', 'sysctl -qw net.ipv4.conf.eth0.arp_notify=1 net.ipv6.conf.eth0.ndisc_notify=1; '
       'ip link set eth0 address 02:00:00:00:77:02')
    until('a packet arrives', flow.arrives)
    flow.fast().short()


@case
def captured():
    """tcpdump sees fast packets on the pod's link and on the uplink"""
    flow = Flow(UDP).fast().short()
    with tap('a', link_of('a1')) as pod, tap('a', 'eth0') as uplink:
        for i in range(20):
            data = b'seen %d' % i
            flow.client.send(data)
            assert frame_with(pod, data) and frame_with(uplink, data)


@case
def forwarding_pod():
    """a pod that forwards a stream, and must cut its packets, loses none"""
    on('b', f'''ip netns add bx
        ip -n b1 link add in up type veth peer eth0 netns bx
        ip -n b1 addr add 172.17.0.1/24 dev in
        ip netns exec b1 sh -ec 'sysctl -qw net.ipv4.ip_forward=1; ethtool -K in tx off
            iptables -t nat -A PREROUTING -d {address("b1")} -p tcp --dport {PORT} -j DNAT --to 172.17.0.2'
        ip -n bx addr add 172.17.0.2/24 dev eth0
        ip -n bx link set eth0 up mtu 1430
        ip -n bx route add default via 172.17.0.1''')
    flow = Flow(TCP, pod='bx').fast()
    flow.pour(20)
    flow.pour(20, back=True)
    flow.fast()
    for pod in 'b1', 'bx':
        dropped = on('b', f"ip netns exec {pod} awk '/:/ {{ n += $4 + $5 + $12 + $13 }} END {{ print n }}' "
                     f"/proc/net/dev; ip netns exec {pod} nstat -as TcpInCsumErrors | sed 1d")
        assert dropped.split() == ['0'], dropped
