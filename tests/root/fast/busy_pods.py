# SPDX-License-Identifier: Apache-2.0
"""For tests/long/bench/teardown.sh."""
import json
import time

from lab import UDP, address, attached_ifindexes, case, on, sock, until

SECONDS = 3  # a pod is busy after two seconds


def senders_on(node):
    """Returns a socket in each of the benchmark's pods."""
    return [sock(pod, False, UDP) for pod in on(node, f'cd /run/netns; echo {node}-*').split()]


def n_veths_with_programs(node):
    """Counts the pods' veths on which the agent has attached both eBPF programs."""
    attached = attached_ifindexes(node)
    veths = json.loads(on(node, 'ip -j link show master cni0'))
    return sum(attached.count(veth['ifindex']) == 2 for veth in veths)


@case
def all_pods_send():
    """all pods are busy, and only those of node a get the programs"""
    of_a, of_b = senders_on('a'), senders_on('b')
    end = time.monotonic() + SECONDS

    def send_and_check():
        for senders, receiver in (of_a, address('b1')), (of_b, address('a1')):
            for sender in senders * 4:
                sender.sendto(b'x', (receiver, 9))
        return time.monotonic() > end and n_veths_with_programs('a') >= len(of_a)
    until('all veths of node a have the programs', send_and_check)
    assert n_veths_with_programs('b') == 0
