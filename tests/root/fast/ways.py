# SPDX-License-Identifier: Apache-2.0
"""Which flows become fast, and which do not."""
import itertools
import socket

from lab import (MASQUERADED, PORT, SERVICE, TCP, UDP, Flow, address, case, chain, change_backend, changed, forwarded,
                 heard, link_of, on, plugin, serve, status, through_overlay, until)

SO_SNDBUFFORCE, SO_RCVBUFFORCE = 32, 33
KINDS = list(itertools.product((TCP, UDP), (False, True)))


def all_kinds(nodes=None, **where):
    for kind, v6 in KINDS:
        flow = Flow(kind, v6, **where).fast(nodes)
        if kind == TCP:
            flow.pour(4)
            flow.pour(4, back=True)
            flow.fast(nodes)
        yield flow


@case
def two_nodes():
    """flows between two nodes are fast: directly, and through a Service"""
    for to in None, SERVICE:
        for flow in all_kinds(to=to):
            if flow.kind == TCP:
                flow.ends_well()


@case
def quick_acks():
    """so is a connection on which each pod acknowledges a message before it answers"""
    flow = Flow(TCP)

    def n_forwarded():
        before = forwarded('a')
        for _ in range(50):
            for end in flow.client, flow.server:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
            flow.talk(1, 8192)
        return forwarded('a') - before
    until('few packets take the normal path', lambda: n_forwarded() < 20)


@case
def masqueraded():
    """so are masqueraded ones; on the server's node only UDP, and only from an address of the pods' network"""
    by_overlay = 'flannel' in on('a', 'ip route get ' + address('b1'))
    for flow in all_kinds('a', to=MASQUERADED):
        if flow.kind == UDP and by_overlay:
            flow.fast()
        else:
            flow.stays(nodes='b')


@case
def software_checksums():
    """no packet bypasses a VXLAN interface whose checksum offload is off"""
    for v6, link in (False, 'flannel.1'), (True, 'flannel-v6.1'):
        flow = Flow(UDP, v6).fast().short()
        with changed('a', f'ethtool -K {link} tx off', f'ethtool -K {link} tx on'):
            flow.becomes(through_overlay, 'a').fast()
        flow.short()


@case
def with_shortcut():
    """single packets skip the VXLAN link, and outgoing merged ones take it"""
    for kind, v6 in KINDS:
        flow = Flow(kind, v6).fast().short()
        if kind == TCP:
            before = through_overlay('a'), forwarded('b')
            flow.pour(10)
            assert through_overlay('a') - before[0] >= 320 > 4 * (forwarded('b') - before[1])


@case
def one_node():
    """flows within a node are fast: directly, through a Service, and to the pod itself"""
    list(all_kinds(to=None, pod='a2'))
    serve('a2')
    list(all_kinds(pod='a2'))
    list(all_kinds(to=MASQUERADED, pod='a2', client='a2'))
    serve('b1')


@case
def rule_for_veths():
    """a limit for the veths of ptp pods keeps their flows on the normal path"""
    flow = Flow(UDP).fast()
    for rule in 'iifname "veth*" oifname "flannel*"', 'iifname "flannel*" oifname "veth*"':
        with chain('a', 'forward', rule + ' limit rate over 1000000/second drop'):
            flow.becomes(nodes='a')
            assert 'must see every packet' in status('a')['problem']
        flow.fast()


@case
def foreign_veth():
    """the veth of another network does not count as a pod's"""
    before = status('a')['links']
    with changed('a', 'ip netns add other; ip link add veth12345678 up type veth peer eth0 netns other; '
                 'ip address add 172.30.0.1/32 dev veth12345678', 'ip link del veth12345678; ip netns del other'):
        heard('a', .5)
        assert status('a')['links'] == before


@case
def big_packets():
    """packets of more than 64 KiB pass between pods, and are cached"""
    def counters():
        return [int(on('a', f'cat /sys/class/net/{link_of("a2")}/statistics/tx_{n}')) for n in ('bytes', 'packets')]
    for v6 in False, True:
        flow, block = Flow(TCP, v6, to=None, pod='a2'), bytes(range(256)) * 1000
        flow.client.setsockopt(socket.SOL_SOCKET, SO_SNDBUFFORCE, 1 << 22)
        flow.server.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 22)
        flow.fast()

        def sends_big_packets():
            before, n_forwarded = counters(), forwarded('a')
            for _ in range(200):
                flow.client.sendall(block)
                assert flow.server.recv(len(block), socket.MSG_WAITALL) == block
            n_bytes, n_packets = (now - was for now, was in zip(counters(), before))
            is_cached = forwarded('a') - n_forwarded < n_packets / 10
            return n_bytes / n_packets > 65536 and (is_cached or v6)  # older kernels add an IPv6 extension header
        flow.server.settimeout(None)
        until('the stream has big packets', sends_big_packets)
        flow.ends_well()


@case
def one_end():
    """a flow is fast on a, and plain on b"""
    for flow in all_kinds('a'):
        assert flow.passes(forwarded, 'b') >= [200]
        if flow.kind == TCP:
            flow.ends_well()


@case
def no_pods():
    """flows to the outside, to a host port and from the node stay plain"""
    before = status('a')['busy_flows']
    flow = Flow(TCP, to=('192.168.77.254',), pod='', port=PORT).stays()
    assert flow.server.getpeername()[0] == '192.168.77.1'
    mapping = {'hostPort': 8080, 'containerPort': PORT, 'protocol': 'tcp'}
    plugin('b2', 'portmap', runtimeConfig={'portMappings': [mapping]})
    Flow(TCP, to=('192.168.77.2',), pod='b2', port=8080).stays()
    Flow(TCP, to=None, pod='a1', client='a').talk(100)
    after = status('a')['busy_flows']
    assert after['granted'] == before['granted'] and after['no_pod'] > before['no_pod'], (before, after)


@case
def shown():
    """status and why count fast flows, and forget them"""
    until('no flow is left', lambda: status('a')['flows'] == 0)
    before = status('a')
    flow = Flow(UDP).fast()
    until('it is counted', lambda: flow.talk(100) or status('a')['packets'] > before['packets'] + 1000)
    now = status('a')
    assert now['on'] and now['links'] == 5 and now['left_alone'] == [], now
    assert now['bytes'] - before['bytes'] == 142 * (now['packets'] - before['packets']), (before, now)
    for command, line in (('loden status', '\nflow cache on; 1 flow now'),
                          (f'loden why {address("a1")} {SERVICE[0]}:80/udp', 'flow cache on this node carries 1 of')):
        until(line, lambda: flow.talk(20) or line in on('a', command + ' || :'))
    until('the flow is not fast any more', lambda: status('a')['flows'] == 0)


@case
def new_backend():
    """connections go on, and are fast again, after a change of backend"""
    flows = [Flow(TCP, v6).fast() for v6 in (False, True)]
    change_backend(flows, Type='vxlan', VNI=7)
    for flow in flows:
        flow.fast().short().ends_well()
