# SPDX-License-Identifier: Apache-2.0
"""Cases that need parts of Debian's kernel."""
import contextlib

from lab import PORT, TCP, UDP, Flow, address, case, change_backend, changed, status, tap, until, whole_status
from outside import egress, local, remote


def answers():
    return status('a')['busy_flows']


def stays_secret(flow):
    """Nothing of it is on the wire in clear."""
    with tap('b', 'eth0') as wire:
        for _ in range(30):
            for sender, receiver in (flow.client, flow.server), (flow.server, flow.client):
                sender.send(b'top secret')
                assert receiver.recv(10) == b'top secret'
        wire.setblocking(False)
        frames = []
        with contextlib.suppress(BlockingIOError):
            while True:
                frames.append(wire.recv(9999))
    assert len(frames) >= 60 and not any(b'top secret' in frame for frame in frames)


@case
def ipvs():
    """a flow through IPVS is plain on the client's node, and fast on the server's"""
    with changed('a', f'''ip addr add 10.96.0.20/32 dev lo; ipvsadm -A -t 10.96.0.20:80
            sysctl -qw net.ipv4.vs.conntrack=1
            ipvsadm -a -t 10.96.0.20:80 -r {address("b1")}:{PORT} -m''', 'ipvsadm -C'):
        before = answers()
        flow = Flow(TCP, to=('10.96.0.20',)).fast('b')
        until('it is refused', lambda: flow.talk(20) or answers()['special'] > before['special'])
        assert answers()['granted'] == before['granted']
        flow.pour(1)


@case
def flowtable():
    """a flow in a flowtable gets no grant"""
    with changed('a', '''nft 'table ip x { flowtable f { hook ingress priority 0; devices = { cni0, flannel.1 }; };
            chain c { type filter hook forward priority 0; flow add @f; }; }' ''', 'nft delete table ip x'):
        before = answers()
        flow = Flow(TCP)
        until('it is refused', lambda: flow.talk(20) or answers()['special'] > before['special'])


@case
def esp():
    """when IPsec begins to protect VXLAN, a fast flow is encrypted, and a clear packet is dropped"""
    flow = Flow(UDP).fast().short()
    with changed('a', 'ethtool -K eth0 tx off', 'ethtool -K eth0 tx on'), tap('b', 'eth0') as wire:
        flow.client.send(b'in clear')
        flow.server.recv(99)
        while not (clear := wire.recv(9999)).endswith(b'in clear'):
            pass
    ends = 'src 192.168.77.1 dst 192.168.77.2', 'src 192.168.77.2 dst 192.168.77.1'
    undo = 'ip xfrm policy flush; ip xfrm state flush'

    def protect(out, into):
        return f'''for ends in '{out}' '{into}'; do
                ip xfrm state add $ends proto esp spi 7 enc 'cbc(aes)' 0x{"11" * 16} auth 'hmac(sha256)' 0x{"22" * 32}
            done
            ip xfrm policy add {out} proto udp dport 8472 dir out tmpl proto esp
            ip xfrm policy add {into} proto udp dport 8472 dir in tmpl proto esp'''
    with changed('a', protect(*ends), undo), changed('b', protect(*ends[::-1]), undo):
        until('both have heard of it', lambda: all(status(node)['left_alone'] for node in 'ab'))
        stays_secret(flow)
        with tap('', 'sw-b') as s:
            for _ in range(10):
                flow.talk(5)
                s.send(clear)
                flow.client.send(b'next')
                assert flow.server.recv(99) == b'next'


@case
def never_in_clear():
    """after a change to wireguard a fast flow is never in clear, and flows that pass no other node stay fast"""
    flow = Flow(TCP).fast().short()
    change_backend([flow], Type='wireguard')
    until('it is sealed', lambda: all(whole_status(node)['never_in_clear']['in_force'] for node in 'ab'))
    stays_secret(flow)
    Flow(TCP, to=None, pod='a2').fast()
    assert status('a')['links'] == 3
    for make in local, egress:
        make(TCP).fast().ends_well()
    stays_secret(remote(TCP).stays())
    change_backend([flow], Type='vxlan')
