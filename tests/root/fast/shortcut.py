# SPDX-License-Identifier: Apache-2.0
"""Packets take the shortcut, and nothing else changes for them."""
import contextlib
import itertools
import os
import signal
import socket
import struct
import subprocess
import time

from lab import (MASQUERADED, SERVICE, TCP, UDP, Flow, TooSlow, address, case, change_backend, changed, enter,
                 forwarded, heard, link_of, on, read, serve, sock, start_agent, start_flanneld, stop_agent, tap,
                 through_bridge, through_overlay, until, whole_status)

KINDS = list(itertools.product((TCP, UDP), (False, True)))


def outer_packets(capture):
    """The frames that wait in a capture, and are VXLAN."""
    capture.setblocking(False)
    frames = []
    try:
        while True:
            frame = capture.recv(1 << 16)
            at = 54 if frame[12:14] == b'\x86\xdd' else 34
            if frame[20 if at == 54 else 23] == 17 and frame[at + 2:at + 4] == struct.pack('!H', 8472):
                frames.append(frame)
    except BlockingIOError:
        return frames


def checksum_errors(node):
    return on(node, f'{{ nstat -as; ip netns exec {node}1 nstat -as; }} | grep -i CsumErrors || :')


@case
def two_nodes():
    """packets between two nodes skip the VXLAN interface, and pass the bridge and the hook forward"""
    for (kind, v6), to in itertools.product(KINDS, (None, SERVICE)):
        flow = Flow(kind, v6, to=to).short()
        assert min(flow.passes(forwarded) + flow.passes(through_bridge)) >= 200
        flow.talk(10, 1380)
        if kind == TCP:
            flow.pour(4, back=True)
            flow.ends_well()


@case
def on_a_nic():
    """small and full-size packets take it, and all data arrives with right checksums"""
    for kind, v6 in KINDS:
        flow = Flow(kind, v6).short()
        flow.talk(20, 1350)
        if kind == TCP:
            flow.pour(1, back=True)
            flow.ends_well()
    for node in 'ab':
        peers = whole_status(node)['shortcut']['peers']
        assert peers['proven'] and not peers['failed'] and not checksum_errors(node), peers


@case
def first_packet():
    """new connections take it from their first packet"""
    flow = Flow(UDP).short()

    def ten_connections():
        flow.talk(20)
        before = through_overlay('a')
        for _ in range(10):
            Flow(TCP).talk(1)
        return through_overlay('a') - before < 10
    until('hardly any packet of ten connections takes the VXLAN interface', ten_connections)


@case
def shown():
    """status counts the peers"""
    flows = [Flow(UDP, v6).short() for v6 in (False, True)]
    line = '\nshortcut   on; 2 peers use it now\n'
    until(line, lambda: [flow.talk(20) for flow in flows] and line in on('a', 'loden status'))
    now = whole_status('a')
    assert now['fast_path'] is None
    assert now['shortcut']['peers'] == {'proven': 2, 'failed': 0, 'unanswered': 0, 'bypassed': 0}, now


@case
def same_on_the_wire():
    """each flow has the same outer header on both paths, and all checksums are right"""
    def without_id(frame, v6):
        return frame[:84] if v6 else frame[:18] + frame[20:24] + frame[26:64]

    def headers(flow):
        with tap('b', 'eth0') as wire:
            for _ in range(4):
                flow.client.send(bytes(100))
                flow.server.recv(100)
            port = struct.pack('!H', flow.source_ports['a'])
            return {without_id(f, flow.v6) for f in outer_packets(wire) if f[-108:-106] == port}

    on('a', 'ethtool -K eth0 tx off')
    for v6 in False, True:
        flows = [Flow(UDP, v6, to=None, server_port=6000 + i) for i in range(12)]
        with tap('a', 'cni0'):
            flows[0].becomes(through_overlay, 'a')
            normal = [headers(flow) for flow in flows]
        flows[0].short()
        assert [headers(flow) for flow in flows] == normal and all(len(h) == 1 for h in normal)
        Flow(TCP, v6).ends_well()
    on('a', 'ethtool -K eth0 tx on')
    assert not checksum_errors('b')


@case
def own_dscp():
    """if the VXLAN interface inherits the DSCP, no flow gets that of another"""
    with changed('a', 'ip link set flannel.1 type vxlan tos inherit', 'ip link set flannel.1 type vxlan tos 0'):
        plain, voice = Flow(UDP, to=None).short(), Flow(UDP, to=None, server_port=6001)
        voice.client.setsockopt(socket.IPPROTO_IP, socket.IP_TOS, 0xb8)
        with tap('b', 'eth0') as wire:
            for flow, data in [(plain, b'plain'), (voice, b'voice')] * 20:
                flow.client.send(data)
                flow.server.recv(100)
            seen = {(frame[-5:], frame[15]) for frame in outer_packets(wire) if frame[-5:] in (b'plain', b'voice')}
        assert seen == {(b'plain', 0), (b'voice', 0xb8)}, seen


@case
def each_cpu():
    """each CPU asks the normal path for itself, because with ECMP it can have another next hop"""
    own = os.sched_getaffinity(0)
    others = os.sched_getaffinity(os.getppid()) - own
    if not others:
        raise TooSlow('it has one CPU')
    # An agent's probe on the other CPU would confirm the permit there, too.
    agents = [int(read(f'agent-{node}.pid')) for node in 'ab']
    affinities = {pid: os.sched_getaffinity(pid) for pid in (0, *agents)}
    try:
        for pid in agents:
            os.sched_setaffinity(pid, own)
        time.sleep(1.05)  # the earlier permits end
        flow = Flow(UDP).short()
        before = through_overlay('a')
        os.sched_setaffinity(0, {min(others)})
        assert flow.arrives(wait_s=5) and through_overlay('a') > before
        flow.short()
    finally:
        for pid, cpus in affinities.items():
            os.sched_setaffinity(pid, cpus)


@case
def in_order():
    """no segment overtakes another while permits end and begin"""
    def out_of_order():
        return on('b', 'ip netns exec b1 nstat -asz TcpExtTCPOFOQueue').split()[-2]
    flow, before = Flow(TCP).short(), out_of_order()
    end = time.monotonic() + 2.2
    while time.monotonic() < end:
        flow.pour(1)
        flow.talk(10)
    assert out_of_order() == before


@contextlib.contextmanager
def capturing(options, n_packets):
    """Runs tcpdump on node a until it has that many of the marked datagrams. Yields a list that then gets its lines."""
    command = ['tcpdump', '-Z', 'root', '-ln', '--immediate-mode', '-s', '128', '-c', str(n_packets), *options.split(),
               '(udp port 5000 and udp[4:2] = 85) or (udp port 8472 and udp[4:2] = 135)']
    lines = []
    with subprocess.Popen(enter('a') + command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as dump:
        try:
            until('tcpdump listens', lambda: 'listening' in dump.stderr.readline())
            yield lines
            lines += dump.communicate(timeout=30)[0].splitlines()
        finally:
            dump.kill()


def count_from_a1(lines):
    return sum(f'{address("a1")}.' in line.split('>')[0] for line in lines)


@case
def tcpdump():
    """a capture on the bridge, on the VXLAN interface or on all interfaces makes it pause, and sees all packets"""
    flow = Flow(UDP, to=None)
    for options, copies in ('-i flannel.1', 1), ('-i cni0', 1), ('-p -i flannel.1', 1), ('-i any', 4):
        flow.short()
        with capturing(options, 200 * copies) as lines:
            until('it pauses', lambda: flow.passes(through_overlay, 'a') >= [200])
            assert 'paused while a packet capture runs' in on('a', 'loden status')
            flow.talk(100, 77)
        assert count_from_a1(lines) == 100 * copies, lines
    flow.short()


@case
def tcpdump_without_pause():
    """a capture on the pod's veth or on the NIC sees all packets while they take it"""
    flow = Flow(UDP, to=None)
    # Without -T, tcpdump may take the random source port of the outer header for another protocol.
    for options in f'-p -i {link_of("a1")}', '-p -i eth0 -T vxlan':
        with capturing(options, 200) as lines:
            flow.short()
            flow.talk(100, 77)
        assert count_from_a1(lines) == 100, lines


@case
def capture_after_change():
    """a promiscuous capture makes it pause at once, also right after an interface has changed"""
    sol_packet, add_membership, promiscuous = 263, 1, 1  # packet(7)
    index = int(on('a', 'ip -o link show flannel.1').split(':')[0])
    flow = Flow(UDP, to=None)
    for attempt in range(5):
        flow.short()
        with sock('a', False, socket.SOCK_RAW, family=socket.AF_PACKET) as capture:
            on('a', f'ip link set lo alias {attempt}; loden status || :')
            capture.bind(('flannel.1', 3))
            capture.setsockopt(sol_packet, add_membership, struct.pack('iHH8x', index, promiscuous, 0))
            heard('a', pause_s=.01)
            assert flow.passes(through_overlay, 'a') >= [200]


@case
def why():
    """why sees its packets at each interface"""
    flow = Flow(TCP).short()
    answer = on('a', f'loden why {address("a1")} {address("b1")}')
    assert 'cni0, prerouting, forward, postrouting, flannel.1, eth0' in answer and 'ENDS' not in answer, answer
    flow.short()


@case
def agent_ends():
    """connections go on when the agent hangs, stops or is killed"""
    flow = Flow(TCP).short()
    on('a', f'kill -STOP {read("agent-a.pid")}')
    flow.becomes(through_overlay, 'a')
    on('a', f'kill -CONT {read("agent-a.pid")}')
    for how in signal.SIGKILL, signal.SIGTERM:
        flow.short().pour(2)
        stop_agent('a', how)
        until('all packets take the normal path',
              lambda: min(flow.passes(through_overlay, 'a') + flow.passes(through_bridge, 'a')) >= 200)
        flow.pour(2)
        start_agent('a', flags=['--shortcut'])
    flow.short().ends_well()


@case
def one_node():
    """pods of one node reach each other and themselves through a Service, while their peers have permits"""
    remote = [Flow(UDP, v6, to=None) for v6 in (False, True)]
    serve('a2')
    for (kind, v6), client in itertools.product(KINDS, ('a1', 'a2')):
        flow = Flow(kind, v6, SERVICE if client == 'a1' else MASQUERADED, pod='a2', client=client)
        remote[v6].short('a')
        flow.talk(50)
        if kind == TCP:
            flow.ends_well()
    serve('b1')


@case
def with_flow_cache():
    """with --fast-path, busy flows are cached, and short connections take the shortcut"""
    stop_agent('a')
    start_agent('a', flags=['--shortcut', '--fast-path', '--fast-path-packets=40'])
    for kind, v6 in KINDS:
        flow = Flow(kind, v6).fast('a').short()
        if kind == TCP:
            flow.pour(4)
            flow.pour(4, back=True)
            flow.ends_well()
    first_packet()
    lines = on('a', 'loden status')
    assert '\nflow cache on; ' in lines and '\nshortcut   on; ' in lines, lines
    flow = Flow(UDP).fast('a')
    with tap('a', 'flannel.1'):
        until('the cache pauses for a capture, too', lambda: flow.passes(forwarded, 'a') >= [200])
    flow.fast('a')
    stop_agent('a')
    start_agent('a', flags=['--shortcut'])


@case
def new_backend():
    """connections go on through changes of backend; with host-gw there is nothing to skip"""
    flows = [Flow(TCP, v6).short() for v6 in (False, True)]
    for backend in {'Type': 'host-gw'}, {'Type': 'vxlan', 'VNI': 7}:
        change_backend(flows, **backend)
        for flow in flows:
            flow.short().pour(1)
        assert whole_status('a')['shortcut']['on']
        problem = whole_status('a')['shortcut']['vxlan_problem']
        assert ('needs the backend vxlan' in problem) == (backend['Type'] == 'host-gw'), problem


@case
def with_flanneld():
    """a peer that runs flanneld answers the probes, and takes the packets without offloads"""
    stop_agent('a')
    start_flanneld('b')
    for node in 'ab':
        on(node, 'ethtool -K eth0 tx off rx off')
    start_agent('a', flags=['--shortcut'])
    for v6 in False, True:
        flow = Flow(TCP, v6).short('a')
        assert flow.passes(through_overlay, 'b') >= [200]
        flow.talk(10, 1300)
        flow.pour(2, back=True)
        flow.ends_well()
    assert not checksum_errors('a') + checksum_errors('b')
