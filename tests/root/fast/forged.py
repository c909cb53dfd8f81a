# SPDX-License-Identifier: Apache-2.0
"""External TCP: conntrack must refuse forged segments, and accept all true ones.

LOSSY_ROUNDS=100 repeats the last case so many times.
"""
import contextlib
import fcntl
import heapq
import itertools
import os
import random
import select
import signal
import socket
import struct
import time

from lab import TCP, UDP, case, changed, link_of, on, sock, start_agent, status, stop_agent, tap, until
from outside import FAR, HOST, NODE_A, egress, invalid, local, remote, restart
from segments import ACK, FIN, RST, SYN, numbers, segment

# In this order they would also reopen a closed entry.
FORGERIES = [(RST, b''), (RST | ACK, b''), (ACK, b''), (ACK, b'forged'), (FIN | ACK, b''), (FIN | ACK, b''), (ACK, b''),
             (SYN, b''), (RST, b''), (SYN, b''), (SYN | ACK, b''), (RST, b'')]


def outer_end(flow):
    return flow.server if flow.server.getsockname()[0] in HOST else flow.client


def forge(flow, forgeries=FORGERIES):
    """Segments from the outside end, whose sequence numbers are far behind or ahead of the window."""
    end = outer_end(flow)
    seq, ack = numbers(end)
    with sock('o', flow.v6, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        # The node answers an invalid segment with an RST at its ACK number, so that must not be the exact one.
        for seq_offset, ack_offset in itertools.product((1 << 30, -1 << 30, 1 << 26, -1 << 26), (-2, -1 << 28)):
            for flags, data in forgeries:
                forged = segment(end, seq + seq_offset, ack + ack_offset, flags, data=data)
                raw.sendto(forged, (end.getpeername()[0], 0))


def timeout_s(flow):
    return min(flow.timeout_s(node) for node in flow.nodes)


def survives(flows):
    for flow in flows:
        forge(flow)
        for node in flow.nodes:
            assert ' ESTABLISHED ' in (entry := flow.conntrack('-L', node)), entry
        before = [invalid(node) for node in flow.nodes]
        flow.talk(20)
        assert [invalid(node) for node in flow.nodes] == before


def poured():
    """Conntrack has missed far more than a window of each."""
    flows = [make(TCP, v6) for make in (local, remote, egress) for v6 in (False, True)]
    for flow in flows:
        flow.fast().pour(8)
        flow.pour(8, back=True)
    for flow in flows:
        flow.fast()
    return flows


def rest(flows):
    until('all rest', lambda: not any(status(node)['flows'] + status(node)['tended'] for node in 'ab'))
    assert min(map(timeout_s, flows)) > 400_000


@case
def during_grant():
    """forged segments end no fast connection, nor cut its timeout, and neither do they after the grant"""
    flows = poured()
    survives(flows)
    for flow in flows:
        flow.fast()
        forge(flow, [(RST, b'')])
    rest(flows)
    survives(flows)
    for flow in flows:
        flow.fast().pour(2)


@case
def data_and_acks():
    """forged data and ACKs do not mislead the programs about the window"""
    for flow in poured():
        for _ in range(5):
            forge(flow, [(ACK, b''), (ACK, b'forged')])
            before = [invalid(node) for node in flow.nodes]
            flow.pour(1)
            flow.pour(1, back=True)
            assert [invalid(node) for node in flow.nodes] == before
        flow.fast()


@case
def agent_ends():
    """nor do they after the agent has stopped or was killed; the next agent restores the timeout"""
    for how in signal.SIGTERM, signal.SIGKILL:
        flows = poured()
        for node in 'ab':
            stop_agent(node, how)
        survives(flows)
        assert (min(map(timeout_s, flows)) > 400_000) == (how == signal.SIGTERM)
        for node in 'ab':
            restart(node)
        until('the timeouts are long', lambda: min(map(timeout_s, flows)) > 400_000)
        rest(flows)
        for flow in flows:
            flow.pour(2)


@case
def other_node():
    """with --fast-path alone, a pod's node leaves a connection that another node has masqueraded to conntrack"""
    stop_agent('b')
    start_agent('b')
    flows = [remote(TCP, v6).fast('a').stays(nodes='b') for v6 in (False, True)]
    survives(flows)
    stop_agent('b')
    restart('b')


@case
def true_reset():
    """a true RST arrives from either end, and leaves no entry with a long timeout"""
    for make, by_client in itertools.product((local, remote, egress), (True, False)):
        flow = make(TCP).fast()
        flow.pour(2)
        sender, receiver = (flow.client, flow.server) if by_client else (flow.server, flow.client)
        sender.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
        sender.close()
        with contextlib.suppress(ConnectionResetError):
            assert receiver.recv(1) is None
        until('it is not tended', lambda: not status('a')['tended'])
        assert flow.timeout_s() <= 300


@case
def stays_inside():
    """no lookahead ACK reaches either end, also if the node must verify its checksum"""
    with changed('o', 'ethtool -K eth0 tx off', 'ethtool -K eth0 tx on'):
        for v6 in False, True:
            with tap('o', 'eth0') as outside, tap('a', link_of('a1')) as inside:
                local(TCP, v6).fast()
                for wire in outside, inside:
                    wire.setblocking(False)
                    with contextlib.suppress(BlockingIOError):
                        while frame := wire.recv(9999):  # the ends send time stamps, so their headers are longer
                            is_tcp = frame[20 if v6 else 23] == 6 and frame[14] >> 4 == 4 + 2 * v6
                            assert not is_tcp or frame[66 if v6 else 46] > 0x50 or frame[67 if v6 else 47] & RST, frame


def duplex(flows, n_bytes):
    """All ends send at once, and some read slowly, so that windows fill."""
    left = {s: [n_bytes, n_bytes] for flow in flows for s in (flow.client, flow.server)}
    rng, block = random.Random(2), bytes(1 << 16)
    while any(map(any, left.values())):
        readable, writable, _ = select.select([s for s in left if left[s][0]], [s for s in left if left[s][1]], [], 30)
        assert readable or writable, 'a connection hangs'
        for s in writable:
            left[s][1] -= s.send(block[:min(left[s][1], rng.choice((100, 5000, 1 << 16)))])
        for s in readable:
            data = s.recv(rng.choice((500, 1 << 16)))
            assert data, 'a connection has ended'
            left[s][0] -= len(data)


@case
def all_processors():
    """conntrack refuses no segment of streams on all CPUs at once, while permits end all the time"""
    def pour():
        os.sched_setaffinity(0, range(os.cpu_count()))
        duplex([flow], 40_000_000)
        os._exit(0)
    children, before = [], (invalid('a'), invalid('b'))
    for flow in [make(TCP, v6).fast() for make, v6 in ((local, False), (remote, True), (egress, False))]:
        children.append(os.fork() or pour())
    on('a', 'for i in $(seq 10); do nft add table ip churn; nft delete table ip churn; sleep 0.03; done')
    assert [os.waitpid(child, 0)[1] for child in children] == [0] * 3
    assert (invalid('a'), invalid('b')) == before


def relay(ends):
    """Carries packets between two tun devices with a delay. It loses, duplicates and reorders some."""
    queue, rng = [], random.Random(1)
    while True:
        for end in select.select(ends, [], [], max(queue[0][0] - time.monotonic(), 0) if queue else None)[0]:
            packet, luck = os.read(end, 9999), rng.random()
            for _ in range(0 if luck < .002 else 2 if luck > .995 else 1):
                delay_s = .002 + (rng.random() * .02 if rng.random() < .005 else 0)
                heapq.heappush(queue, (time.monotonic() + delay_s, ends[end == ends[0]], packet))
        while queue and queue[0][0] <= time.monotonic():
            os.write(*heapq.heappop(queue)[1:])


@contextlib.contextmanager
def bad_path():
    """The host w has the addresses FAR, behind the router o."""
    ends = []
    for node in 'ow':
        sock(node, False, UDP).close()  # leaves this process on the node
        ends.append(os.open('/dev/net/tun', os.O_RDWR))
        fcntl.ioctl(ends[-1], 0x400454ca, struct.pack('16sH22x', b'tun0', 0x1001))  # TUNSETIFF, IFF_TUN | IFF_NO_PI
        on(node, 'ip link set tun0 up txqueuelen 5000')
    on('o', 'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1')
    for far, host, node in zip(FAR, HOST, NODE_A):
        on('w', f'ip addr add {far} dev tun0 nodad 2>/dev/null; ip route add {node} dev tun0 src {far}')
        on('o', f'ip route add {far} dev tun0')
        on('a', f'ip route replace {far} via {host}')
    child = os.fork() or relay(ends)
    try:
        yield
    finally:
        os.kill(child, signal.SIGKILL)
        for end in ends:
            os.close(end)


@case
def lossy_path():
    """with loss, reordering and full windows, conntrack refuses no true segment, also when the agent is killed"""
    with bad_path():
        flows = [local(TCP, client='w'), remote(TCP, True, client='w'), egress(TCP, True, FAR, 'w'),
                 egress(TCP, False, FAR, 'w')]
        for s in flows[3].client, flows[3].server:
            s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 30_000)
        before = invalid('a'), invalid('b')
        for _ in range(int(os.environ.get('LOSSY_ROUNDS', 1))):
            until('all are fast', lambda: duplex(flows, 200_000) or status('a')['external']['flows'] == len(flows))
            n_fast = status('a')['packets']
            duplex(flows, 2_000_000)
            assert status('a')['packets'] > n_fast + 1000
            if not (killer := os.fork()):
                time.sleep(.1)
                for node in 'ab':
                    stop_agent(node, signal.SIGKILL)
                os._exit(0)
            duplex(flows, 1_500_000)
            os.waitpid(killer, 0)
            assert (invalid('a'), invalid('b')) == before
            for node in 'ab':
                restart(node)
