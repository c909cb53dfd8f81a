# SPDX-License-Identifier: Apache-2.0
"""Draws firewall rules that use one header field, and sends packets of one flow that differ only in that field.

The flow's usual packets earn the permits. Its odd packets are shorter, and the pod or the wire changes their field.
"""
import contextlib
import dataclasses
import random
import time

import lab
from cluster import FLOW_CACHE, SHORTCUT, Cluster
from lab import TCP, UDP
from objects import ADDRESS, OPEN
from sockets import Flow, Sockets

USUAL_BYTES, ODD_BYTES = 900, 701
IS_ODD, IS_USUAL = 'meta length 700-880', 'meta length > 880'
OUTER, INNER = 'outer', 'inner'
SENTINEL = 'table inet sentinel'


@dataclasses.dataclass(frozen=True)
class Field:
    match: str  # of nft. It holds for the odd packets; if there is no way to make such packets, it holds for none.
    change: str = ''  # makes a packet odd
    xt: str = ''  # the same match for iptables
    usual: str = ''  # replaces a random value in the usual packets
    is_seen: bool = False  # the captures show it, so a rule may also change it
    end: str = 'sport'  # where the packets that it matches have the client's port
    headers: tuple = (OUTER, INNER)
    families: tuple = (0, 1)
    kinds: tuple = (UDP, TCP)


def ipv4(*arguments: str, **keywords) -> Field:
    return Field(*arguments, families=(0,), **keywords)


def ipv6(*arguments: str, **keywords) -> Field:
    return Field(*arguments, families=(1,), **keywords)


def tcp(*arguments: str, **keywords) -> Field:
    return Field(*arguments, headers=(INNER,), kinds=(TCP,), **keywords)


FIELDS = [
    Field('ether saddr 02:00:00:00:00:99', 'ether saddr set 02:00:00:00:00:99', '-m mac --mac-source 02:00:00:00:00:99',
          kinds=(UDP,)),
    Field('ether daddr 02:00:00:00:00:99'),
    Field('@ll,96,16 0x0806'),  # nft refuses "ether type arp" in a table for IP
    ipv4('ip version != 4'),
    ipv4('ip hdrlength > 5'),
    ipv4('ip dscp 9', 'ip dscp set 9', '-m dscp --dscp 9', is_seen=True),
    ipv4('ip ecn ect1', 'ip ecn set ect1', '-m ecn --ecn-ip-ect 1', is_seen=True),
    ipv4('ip length 700-880', '', '-m length --length 700:880'),
    ipv4('ip id 7', 'ip id set 7', '-m u32 --u32 2&0xffff=7', 'ip id set 8'),
    ipv4('ip frag-off & 0x4000 == 0', 'ip frag-off set 0', is_seen=True, headers=(INNER,)),
    ipv4('ip frag-off & 0x4000 != 0', 'ip frag-off set 0x4000', is_seen=True, headers=(OUTER,)),
    ipv4('ip ttl < 41', 'ip ttl set 40', '-m ttl --ttl-lt 41', is_seen=True),
    ipv4('ip protocol gre'),
    ipv4('ip checksum & 0x100 != 0', 'ip id set 0x107', usual='ip id set 7', headers=(INNER,), kinds=(UDP,)),
    ipv4('ip saddr 198.51.100.1 ip daddr 198.51.100.2'),
    ipv4('ip option rr exists'),
    ipv6('ip6 version != 6'),
    ipv6('ip6 dscp 9', 'ip6 dscp set 9', '-m dscp --dscp 9', is_seen=True),
    ipv6('ip6 ecn ect1', 'ip6 ecn set ect1', '-m ecn --ecn-ip-ect 1', is_seen=True),
    ipv6('ip6 flowlabel 7', 'ip6 flowlabel set 7', usual='ip6 flowlabel set 8'),
    ipv6('ip6 length 700-880', '', '-m length --length 700:880'),
    ipv6('ip6 nexthdr gre'),
    ipv6('ip6 hoplimit < 41', 'ip6 hoplimit set 40', '-m hl --hl-lt 41', is_seen=True),
    ipv6('ip6 saddr 2001:db8::1 ip6 daddr 2001:db8::2'),
    ipv6('exthdr dst exists'),
    Field('udp sport 7', 'udp sport set 7', '--sport 7', headers=(OUTER,)),
    Field('udp length 700-880', kinds=(UDP,)),
    ipv4('udp checksum 0', 'udp checksum set 0', headers=(OUTER,)),
    Field('@th,64,32 0x2a2a2a2a', kinds=(UDP,)),
    tcp('tcp sequence & 1 == 1'),  # an odd packet flips that bit
    tcp('tcp ackseq & 1 == 1', end='dport'),
    tcp('tcp doff 5'),
    tcp('tcp flags & ecn == ecn', 'tcp flags set psh|ack|ecn', '-m ecn --ecn-tcp-ece'),
    tcp('tcp flags & psh == 0', 'tcp flags set ack', '--tcp-flags PSH NONE'),
    tcp('tcp window 7000', 'tcp window set 7000'),
    tcp('tcp urgptr 7', 'tcp urgptr set 7'),
    tcp('tcp option md5sig exists', '', '--tcp-option 19'),
]


@dataclasses.dataclass
class Rule:
    """A rule on node a. For an outer header it drops the odd packets; for an inner one it gives them a DSCP."""
    field: Field
    header: str
    v6: int
    kind: int
    how: str  # 'match' or 'change' with nft, or the suffix of an iptables program

    @classmethod
    def draw(cls, chance: random.Random, families: tuple) -> 'Rule':
        v6 = chance.choice(families)
        fields = [field for field in FIELDS if v6 in field.families]
        field = chance.choices(fields, [4 if field.change else 1 for field in fields])[0]
        header = chance.choice(field.headers)
        ways = ['match'] + ['change'] * field.is_seen + ['-nft', '-legacy'] * bool(field.xt)
        return cls(field, header, v6, UDP if header == OUTER else chance.choice(field.kinds), chance.choice(ways))

    @property
    def protocol(self) -> str:
        return 'tcp' if self.kind == TCP else 'udp'

    def __str__(self) -> str:
        return f'rule for the {self.header} header, with {self.how}: {self.field.match}'

    def iptables(self, verb: str, flow: Flow) -> str:
        program = ('iptables', 'ip6tables')[self.v6] + self.how
        match = ' '.join(f"'{word}'" for word in self.field.xt.split())
        if self.header == OUTER:
            return f'{program} -t mangle {verb} INPUT -p udp --dport 8472 {match} -j DROP'
        return f'{program} -t mangle {verb} FORWARD -p {self.protocol} --sport {flow.port} {match} -j DSCP --set-dscp 5'

    def nft(self, flow: Flow) -> str:
        ip = ('ip', 'ip6')[self.v6]
        if self.header == OUTER and self.how == 'change':
            hook, rules = 'output', f'udp dport 8472 {self.field.change}'
        elif self.header == OUTER:
            hook, rules = 'input', f'udp dport 8472 {self.field.match} drop'
        else:
            rest = self.field.change if self.how == 'change' else f'{self.field.match} {ip} dscp set 5'
            hook, rules = 'forward', f'{self.protocol} {self.field.end} {flow.port} {rest}'
        return f"nft 'table {ip} drawn {{ chain c {{ type filter hook {hook} priority -5; {rules}; }}; }}'"

    def commands(self, flow: Flow) -> tuple[str, str]:
        """Returns those that add and delete it."""
        if self.how.startswith('-'):
            return self.iptables('-A', flow), self.iptables('-D', flow)
        return self.nft(flow), f'nft delete table {("ip", "ip6")[self.v6]} drawn'

    def source(self, flow: Flow) -> tuple[str, str]:
        """Returns the device that makes the odd packets, and its rules."""
        packets = 'udp dport 8472' if self.header == OUTER else f'{self.protocol} sport {flow.port}'
        rules = f'{packets} {IS_ODD} {self.field.change} accept; {packets} {IS_USUAL} {self.field.usual} accept'
        return 'to-a' if self.header == OUTER else 'eth0', rules


def obstacle(cluster: Cluster, level: str) -> str:
    """Returns the rule that node a's status names for this level."""
    status = lab.until('the agent answers', lambda: lab.whole_status(cluster.hosts['a'].id))
    part, key = {SHORTCUT: ('shortcut', 'vxlan_problem'), FLOW_CACHE: ('fast_path', 'problem')}[level]
    return status[part][key]


def run_and_wait(clusters: dict[str, Cluster], command: str) -> None:
    """Changes the rules of node a, and waits until its agents have read them.

    A rule that is an obstacle anyway shows that: it comes before the change, and goes after it.
    """
    def is_named(level: str) -> bool:
        return SENTINEL in obstacle(clusters[level], level)
    for cluster in clusters.values():
        cluster.hosts['a'].run(f"nft '{SENTINEL} {{ chain c {{ type filter hook prerouting priority -400; "
                               "quota over 1000000 mbytes drop; }; }'")
    lab.until('the agents name the sentinel', lambda: is_named(SHORTCUT) and is_named(FLOW_CACHE))
    for cluster in clusters.values():
        cluster.hosts['a'].run(f'{command}; nft delete {SENTINEL}')
    lab.until('the agents have read the rules', lambda: not is_named(SHORTCUT) and not is_named(FLOW_CACHE))


@contextlib.contextmanager
def odd_packets(clusters: dict[str, Cluster], rule: Rule, flow: Flow):
    device, rules = rule.source(flow)
    hosts = [cluster.switch if rule.header == OUTER else cluster.hosts['a1'] for cluster in clusters.values()]
    for host in hosts:
        host.nft(f'table netdev odd {{ chain c {{ type filter hook egress device {device} priority 0; {rules}; }}; }}')
    yield
    for host in hosts:
        host.nft('delete table netdev odd')


def try_rule(traffic, rule: Rule) -> None:
    """`traffic` is a Traffic."""
    clusters, step = traffic.comparison.clusters, str(rule)
    flow = traffic.connect('a1', rule.kind, rule.v6, (ADDRESS['b1'][rule.v6], OPEN))
    add, delete = rule.commands(flow)
    run_and_wait(clusters, add)
    with odd_packets(clusters, rule, flow):
        for _ in range(5):  # time for a proof and a grant, where the rule allows them
            traffic.step(step, Sockets.send, flow, *[USUAL_BYTES] * 3)
            time.sleep(.05)
        traffic.step(step, Sockets.send, flow, USUAL_BYTES, ODD_BYTES, ODD_BYTES)
    traffic.step(step, Sockets.close, flow, False)
    traffic.comparison.compare_headers(step)
    for cluster in clusters.values():
        cluster.hosts['a'].run(delete)
