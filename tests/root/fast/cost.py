# SPDX-License-Identifier: Apache-2.0
"""For tests/long/bench/tending.sh."""
import resource
import time

from lab import TCP, UDP, Flow, address, attached_ifindexes, case, read, sock, start_agent, status, stop_agent, until

N = 4000
SECONDS = 65  # the agent asks conntrack about each flow once a minute


def of_agent(name):
    with open(f'/proc/{read("agent-a.pid")}/{name}') as file:
        return file.read()


def cpu_s():
    """With that of its children."""
    return int(of_agent('schedstat').split()[0]) / 1e9 + sum(map(int, of_agent('stat').split()[15:17])) / 100


@case
def tending():
    """4,000 connections stay fast"""
    resource.setrlimit(resource.RLIMIT_NOFILE, (2 * N + 100, 2 * N + 100))
    flows = [Flow(TCP) for _ in range(N)]

    def n_fast(times):
        for flow in flows:
            flow.talk(times, 8)
        return status('a')['flows']
    until('nearly all are fast', lambda: n_fast(4) > .97 * N)
    began, before = time.monotonic(), cpu_s()
    while time.monotonic() < began + SECONDS:
        for flow in flows:
            flow.talk(1, 8)
        time.sleep(.2)
    print('percent', round(100 * (cpu_s() - before) / (time.monotonic() - began), 2))
    print('kB', of_agent('status').split('VmRSS:')[1].split()[0])
    assert n_fast(1) > .97 * N


@case
def stopping():
    """the agent of a node with 110 busy pods stops, and the next one caches flows"""
    senders = [sock(f'a{n}', False, UDP) for n in range(1, 111)]

    def n_attached():
        for sender in senders:
            sender.sendto(b'x', (address('b1'), 9))
        return len(set(attached_ifindexes('a')))
    until('all veths have the programs', lambda: n_attached() > len(senders) + 2)
    began = time.monotonic()
    stop_agent('a')
    print('ms', round(1000 * (time.monotonic() - began)))
    start_agent('a')
    Flow(TCP).fast()
