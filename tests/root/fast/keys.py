# SPDX-License-Identifier: Apache-2.0
"""Acceleration with Kubernetes: the keys of the ConfigMap, and NetworkPolicies."""
import json
import os
import re
import socket
import subprocess
import time

from lab import (TCP, UDP, Flow, T, case, chain, changed, counted, on, read, sock, status, through_bridge,
                 through_overlay, until, whole_status)


def set_key(key, value):
    with open(f'{T}/key.new', 'w') as file:
        print(value, file=file)
    os.rename(f'{T}/key.new', f'{T}/{key}')


def admit(app):
    subprocess.run(['nsenter', '-t', '1', '-n', os.environ['KUBECTL'], '-n', 'shop', 'apply', '--validate=false', '-f', '-'],
                   check=True, capture_output=True, text=True, input=json.dumps({
                       'apiVersion': 'networking.k8s.io/v1', 'kind': 'NetworkPolicy', 'metadata': {'name': 'db'},
                       'spec': {'podSelector': {'matchLabels': {'app': 'db'}},
                                'ingress': [{'from': [{'podSelector': {'matchLabels': {'app': app}}}]}]}}))


def forger(flow):
    """A socket in a2 with the address and port of the flow's client."""
    s = sock('a2', flow.v6, UDP)
    s.setsockopt(socket.IPPROTO_IP, socket.IP_TRANSPARENT, 1)
    s.bind(flow.client.getsockname())
    s.connect(flow.server.getsockname())
    return s


@case
def key():
    """the key turns it off and on while a connection runs, and a typo changes nothing"""
    def attached():
        return on('a', f'cat /proc/{read("agent-a.pid")}/fdinfo/* 2>/dev/null || :').count('link_type')
    flow = Flow(TCP, to=None).short()
    set_key('shortcut', 'of')
    until('the typo is named', lambda: ' it must be off or on: "of"' in on('a', 'loden status'))
    assert flow.short() and attached()
    set_key('shortcut', 'off')
    until('no program is attached', lambda: flow.talk(20) or not attached())
    assert min(flow.passes(through_overlay, 'a') + flow.passes(through_bridge, 'a')) >= 200
    assert whole_status('a')['shortcut'] is None
    set_key('shortcut', 'true')
    flow.short().ends_well()


@case
def policy():
    """allowed connections take it; other pods are denied, also with a forged source; a new policy ends them"""
    admit('web')
    until('it is in force', lambda: whole_status('b')['network_policy']['isolated_pods'] and
          'from_pod' in on('a', 'nft list ruleset'))
    flows = [Flow(UDP, v6, to=None) for v6 in (False, True)]
    for flow in flows:
        denied = sock('a2', flow.v6, UDP)
        listener = sock('b1', flow.v6, UDP)
        listener.bind((flow.server.getsockname()[0], 6000))
        denied.connect(listener.getsockname())
        for _ in range(3):
            flow.short()
            assert not flow.arrives(denied, listener) and not flow.arrives(forger(flow))
        allowed = sock('a1', flow.v6, UDP)
        allowed.connect(listener.getsockname())
        assert flow.arrives(allowed, listener, wait_s=5)
    assert 'shop/a1' in on('b', 'loden flows')
    admit('nobody')
    for flow in flows:
        until('the connection ends', lambda: not any(flow.arrives(wait_s=.01) for _ in range(30)))


@case
def audit():
    """an audit counts each packet with a forged source"""
    def n_counted():
        return counted('a', 'chain bridge loden_policy other_address')

    def drops(node):
        return any('drop' in on(node, f'nft list table {family} loden_policy') for family in ('bridge', 'ip'))
    set_key('network-policy', 'audit')
    until('the rules of both nodes only count', lambda: not drops('a') and not drops('b'))
    flow = Flow(UDP, to=None, server_port=6001)
    before, other = n_counted(), forger(flow)
    for _ in range(100):
        other.send(b'x')
    assert n_counted() - before == 100


@case
def needs_restart():
    """agents that have started without the flow cache say that it needs a restart"""
    set_key('acceleration', 'flow-cache')
    until('the status says so', lambda: 'rollout restart' in status('a').get('problem', ''))
    Flow(UDP, to=None, server_port=6002).short().stays()


@case
def levels():
    """the key acceleration changes the level while a connection runs, and a typo changes nothing"""
    flow = Flow(TCP, to=None).fast().short()
    set_key('acceleration', 'flowcache')
    until('the typo is named', lambda: 'shortcut or flow-cache: "flowcache"' in on('a', 'loden status'))
    flow.fast()
    set_key('acceleration', 'shortcut')
    flow.becomes().short()
    assert not status('a')
    set_key('acceleration', 'flow-cache')
    flow.fast()
    for name, value in ('acceleration', 'flow-cache'), ('shortcut', 'on'):
        set_key(name, 'off')
        flow.becomes().becomes(through_overlay)
        set_key(name, value)
        flow.fast().short()
    flow.ends_well()


@case
def rule_while_off():
    """a limit that was added while the flow cache was off keeps it off"""
    flow = Flow(UDP, to=None).fast()
    set_key('acceleration', 'shortcut')
    flow.becomes()
    with chain('a', 'forward', 'limit rate over 1000000/second drop'):
        time.sleep(1)
        set_key('acceleration', 'flow-cache')
        flow.stays(nodes='a').fast('b').stays(nodes='a')
        until('the rule is named', lambda: 'must see every packet' in status('a').get('problem', ''))
    flow.fast()


@case
def accounting():
    """with nf_conntrack_acct, conntrack counts every packet"""
    sysctl = 'sysctl -w net.netfilter.nf_conntrack_acct='
    with changed('a', sysctl + '1', sysctl + '0'):
        before = Flow(UDP, to=None, server_port=6003)
        until('the status names it', lambda: before.talk(20) or 'nf_conntrack_acct' in status('a')['problem'])
        flow = Flow(UDP, to=None, server_port=6004).fast('b').short()
        counts = [re.findall(r'packets=(\d+)', flow.talk(500) or flow.conntrack('-L')) for _ in range(2)]
        assert [int(later) - int(first) for first, later in zip(*counts)] == [500, 500], counts
    flow.fast()
