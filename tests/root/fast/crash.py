# SPDX-License-Identifier: Apache-2.0
"""The conntrack entry of a cached TCP connection between pods keeps its long timeout, whenever the agent is killed."""
import contextlib
import ctypes
import fcntl
import itertools
import os
import signal
import socket
import struct
import time

from lab import (SLOW, TCP, Flow, case, changed, forwarded, has_ended, link_of, read, reset, sock, start_agent,
                 stop_agent, tap, until)
from segments import ACK, numbers, segment

SO_ATTACH_FILTER = 26


def agent_of(node):
    return int(read(f'agent-{node}.pid'))


def trickle(flow, back):
    """Sends ten small segments in one direction, and returns whether they bypassed conntrack on both nodes."""
    sender, receiver = (flow.server, flow.client) if back else (flow.client, flow.server)
    before = [forwarded(node) for node in 'ab']
    for _ in range(10):
        sender.send(b'x')
        assert receiver.recv(1)
    return all(forwarded(node) - n < 5 for node, n in zip('ab', before))


def have_long_timeouts(flows):
    """A delayed ACK can take 200 ms, and conntrack has its short timeout until then."""
    time.sleep(.3)
    return [min(flow.timeout_s(node) for node in 'ab') > 400_000 for flow in flows]


@case
def orphaned():
    """after a crash without a successor, idle connections keep their long timeout, however they were used"""
    streams = [(Flow(TCP, v6), back) for v6, back in itertools.product((False, True), repeat=2)]
    until('the slow streams are fast', lambda: all([trickle(*stream) for stream in streams]))
    bulk = Flow(TCP).fast()
    bulk.pour(800 // SLOW)  # beyond the first lookahead ACK
    until('the slow streams are fast', lambda: all([trickle(*stream) for stream in streams]))
    flows = [flow for flow, _ in streams] + [bulk.fast(), Flow(TCP).fast()]
    for node in 'ab':
        os.kill(agent_of(node), signal.SIGKILL)
    assert all(silent := have_long_timeouts(flows)), silent

    for end in itertools.chain.from_iterable((flow.client, flow.server) for flow in flows):
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
        end.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    time.sleep(1.2)
    assert all(after_keepalives := have_long_timeouts(flows)), after_keepalives

    bulk.pour(800 // SLOW)
    for flow in flows:
        flow.talk(3)
    assert all(after_data := have_long_timeouts(flows)), after_data
    for flow in flows:
        flow.ends_well()
    for node in 'ab':
        start_agent(node)


@case
def hangs_at_limit():
    """so does a connection that passes its limit while the agent hangs"""
    flow = Flow(TCP).fast()
    flow.pour(670 // SLOW)
    flow.fast()
    os.kill(agent_of('a'), signal.SIGSTOP)
    flow.pour(20)
    stop_agent('a', signal.SIGKILL)
    assert all(have_long_timeouts([flow]))
    flow.ends_well()
    start_agent('a')


def cuts_timeout(flow, window):
    """Sends four equal ACKs from the client, and returns whether conntrack has cut the timeout.

    Each ACK has another TTL than the one before, so all take the normal path. With their padding, the permit of the
    last one covers the client's next small segments.
    """
    flow.fast()
    time.sleep(.25)  # for a delayed ACK
    ack = segment(flow.client, *numbers(flow.client), ACK, window, options=b'\x01' * 40)
    with sock('a1', False, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        for ttl in 61, 62, 63, 64:
            raw.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, ttl)
            raw.sendto(ack, (flow.client.getpeername()[0], 0))
    return flow.timeout_s() <= 300


@case
def equal_acks():
    """so does a connection that goes on for a moment after conntrack has seen equal ACKs, or a zero window"""
    for window in 500, 0:
        flow = Flow(TCP)
        until('conntrack has cut the timeout', lambda: cuts_timeout(flow, window))
        flow.talk(2, size=1)
        stop_agent('a', signal.SIGKILL)
        assert all(have_long_timeouts([flow]))
        start_agent('a')


@contextlib.contextmanager
def signal_at_lookahead(how, v6=False):
    """The kernel sends this signal to the agent of a while it handles a lookahead ACK from a1.

    The socket's filter accepts a segment with no options, only the flag ACK, and the largest window.
    """
    load_word, jump_if_equal, give = 0x20, 0x15, 0x06
    code = [(load_word, 0, 0, 66 if v6 else 46), (jump_if_equal, 0, 1, 0x5010ffff), (give, 0, 0, 99), (give, 0, 0, 0)]
    program = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *line) for line in code))
    with tap('a', link_of('a1')) as wire:
        wire.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack('HP', len(code), ctypes.addressof(program)))
        fcntl.fcntl(wire, fcntl.F_SETOWN, agent_of('a'))
        fcntl.fcntl(wire, fcntl.F_SETSIG, how)
        fcntl.fcntl(wire, fcntl.F_SETFL, os.O_ASYNC | os.O_NONBLOCK)
        yield


def is_reset(s):
    with contextlib.suppress(ConnectionResetError):
        s.recv(1)
        return False
    return True


@case
def killed_in_lookahead():
    """so does a connection whose own lookahead ACK sends SIGKILL to the agent"""
    with signal_at_lookahead(signal.SIGKILL):
        flow = Flow(TCP)
        until('the agent is killed', lambda: flow.talk(5) or has_ended(agent_of('a')))
    assert all(have_long_timeouts([flow]))
    flow.talk(3)
    assert all(have_long_timeouts([flow]))
    start_agent('a')
    reset(flow.client)
    assert is_reset(flow.server)


@case
def reset_in_lookahead():
    """an RST from either end arrives while the agent stands between the lookahead ACKs and its adjustment"""
    def is_stopped():
        with open(f'/proc/{agent_of("a")}/stat') as stat:
            return ') T ' in stat.read()
    for v6, by_client in itertools.product((False, True), repeat=2):
        with signal_at_lookahead(signal.SIGSTOP, v6):
            flow = Flow(TCP, v6)
            until('the agent is stopped', lambda: flow.talk(5) or is_stopped())
        try:
            reset(flow.client if by_client else flow.server)
            assert is_reset(flow.server if by_client else flow.client)
        finally:
            os.kill(agent_of('a'), signal.SIGCONT)


@case
def stays_inside():
    """no lookahead ACK reaches a pod or the wire"""
    def frames(wire):
        wire.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            while True:
                yield wire.recv(99)
    for pod in 'a1', 'b1':
        with tap(pod, 'eth0') as at_pod, tap(pod[0], 'eth0') as at_uplink:
            Flow(TCP).fast()
            seen = [*frames(at_pod), *(frame[50:] for frame in frames(at_uplink))]  # after the outer headers
        assert seen and not [frame for frame in seen if frame[46:50] == b'\x50\x10\xff\xff']


@case
def with_rps():
    """connections are cached if RPS moves each packet to another CPU than the agent's"""
    if (n_cpus := os.cpu_count()) == 1:
        return
    steer = f'for link in {link_of("a1")} flannel.1; do echo {{}} >/sys/class/net/$link/queues/rx-0/rps_cpus; done'
    os.sched_setaffinity(agent_of('a'), {0})
    with changed('a', steer.format(2), steer.format(0)):
        for _ in range(3):
            flow = Flow(TCP).fast()
        assert all(have_long_timeouts([flow]))
    os.sched_setaffinity(agent_of('a'), range(n_cpus))
