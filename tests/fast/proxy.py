# SPDX-License-Identifier: Apache-2.0
"""Cases with Kubernetes. The Service shop/fast leads to b1."""
import itertools
import json
import os
import subprocess
import time

from lab import TCP, UDP, Flow, address, case, on, until, whole_status

SERVICE = address('fast'), address('fast', True)


def kubectl(*words, stdin=None):
    subprocess.run(['nsenter', '-t', '1', '-n', os.environ['KUBECTL'], '-n', 'shop', *words], input=stdin, text=True,
                   check=True, capture_output=True)


def connects(kind, v6):
    """kube-proxy may not have its rules yet."""
    return SERVICE[v6] in on('a', 'nft list ruleset') and Flow(kind, v6, SERVICE)


@case
def services():
    """flows through a Service of kube-proxy are fast"""
    for kind, v6 in itertools.product((TCP, UDP), (False, True)):
        flow = until('kube-proxy has the Service', lambda: connects(kind, v6)).fast().by_hand()
        if kind == TCP:
            flow.pour(4)
            flow.ends_well()


def admit(app):
    kubectl('apply', '--validate=false', '-f', '-', stdin=json.dumps({
        'apiVersion': 'networking.k8s.io/v1', 'kind': 'NetworkPolicy', 'metadata': {'name': 'fast'},
        'spec': {'podSelector': {'matchLabels': {'app': 'db'}},
                 'ingress': [{'from': [{'podSelector': {'matchLabels': {'app': app}}}]}]}}))


@case
def policy():
    """an allowed flow is fast and is shown so; a change of policy ends it by its mark"""
    admit('web')
    until('it is in force', lambda: whole_status('b')['network_policy']['isolated_pods'])
    flows = [Flow(kind, v6, SERVICE) for kind, v6 in ((TCP, False), (UDP, True))]
    for flow in flows:
        flow.fast().by_hand()

    def shown():
        return [flow.talk(20) for flow in flows] and on('b', 'loden flows')
    until('loden flows shows both', lambda: shown().count('(1 fast)') == 2)
    admit('nobody')
    until('both have the mark', lambda: [flow.arrives(wait_s=.01) for flow in flows] and
          all('mark=1048576' in flow.conntrack('-L', 'b') for flow in flows))
    whole_status('b')
    end = time.monotonic() + 1.5
    while time.monotonic() < end:
        for flow in flows:
            assert not flow.arrives() and not flow.arrives(flow.server, flow.client)
    kubectl('delete', 'networkpolicy', 'fast')
