# SPDX-License-Identifier: Apache-2.0
"""The property: a packet that opens a connection arrives exactly if the policies allow it.

Each seed makes flows with random protocols, IP families, clients and NAT. Each flow has a random history, which leaves
its conntrack entry in some state. Busy flows get into the flow cache. At a random step of the histories, a policy
denies all flows, and the agents may freeze. Then each flow opens a new connection with its old addresses and ports,
and none may arrive. After the policy is deleted, all must arrive.

Raw sockets send the TCP segments, so that a history can stop in any state.
"""
import argparse
import collections
import contextlib
import http.client
import json
import os
import random
import re
import select
import signal
import socket
import ssl
import struct
import time

from lab import MASQUERADED, SERVICE, UDP, address, on, read, sock, until, whole_status

FIN, SYN, RST, ACK = 1, 2, 4, 16
CLIENT, SERVER = 0, 1
ECHO_TYPES = (8, 0), (128, 129)  # the request and the reply of ICMP and ICMPv6
CLIENTS = 'a1', 'b2'
PORT, OPEN_PORT = 6000, 6001  # policies always allow the second
OWN_MARK = 7
FLOWS = 40
CACHED_MS = 1000  # how long the flow cache repeats a verdict

# A history is a random prefix of the handshake and one of these endings.
HANDSHAKE = [(CLIENT, SYN), (SERVER, SYN | ACK), (CLIENT, ACK), (CLIENT, ACK), (SERVER, ACK)]
ENDINGS = [[], *([(end, RST | ACK)] for end in (CLIENT, SERVER)),
           *([(end, FIN | ACK), (1 - end, ACK), (1 - end, FIN | ACK), (end, ACK)] for end in (CLIENT, SERVER))]
STATES = {'SYN_SENT', 'SYN_RECV', 'ESTABLISHED', 'FIN_WAIT', 'CLOSE_WAIT', 'LAST_ACK', 'TIME_WAIT', 'CLOSE'}


def checksum(data):
    total = sum(struct.unpack(f'!{len(data) // 2}H', data))
    while total >> 16:
        total = (total & 0xffff) + (total >> 16)
    return struct.pack('!H', ~total & 0xffff)


def packed(ip):
    return socket.inet_pton(socket.AF_INET6 if ':' in ip else socket.AF_INET, ip)


class Network:
    """The raw sockets of the pods, and what they have received."""

    def __init__(self):
        self.sockets, self.arrived, self.n_tokens = {}, {}, 0
        for pod in (*CLIENTS, 'b1'):
            # The pods' kernels know none of these flows, and must not answer them.
            on(pod[0], f'ip netns exec {pod} nft -f -', f'''table inet quiet {{ chain out {{
                type filter hook output priority 0; meta mark != {OWN_MARK} meta l4proto tcp drop;
                meta mark != {OWN_MARK} icmp type {{ echo-reply, destination-unreachable }} drop;
                meta mark != {OWN_MARK} icmpv6 type {{ echo-reply, destination-unreachable }} drop; }}; }}''')
            for v6 in False, True:
                for kind, number in ('tcp', 6), ('udp', 17), ('icmp', 58 if v6 else 1):
                    s = self.sockets[pod, v6, kind] = sock(pod, v6, socket.SOCK_RAW, number)
                    s.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, OWN_MARK)
                    s.setsockopt(socket.SOL_SOCKET, 33, 1 << 22)  # SO_RCVBUFFORCE
        for node in 'ab':
            rules = ''.join(f'{ip} daddr {{ {SERVICE[v6]}, {MASQUERADED[v6]} }} dnat {ip} to {address("b1", v6)};'
                            for v6, ip in enumerate(('ip', 'ip6')))
            on(node, 'nft -f -', f'''table inet services {{
                chain pre {{ type nat hook prerouting priority dstnat; {rules} }}
                chain post {{ type nat hook postrouting priority srcnat;
                    ct original ip daddr {MASQUERADED[0]} masquerade
                    ct original ip6 daddr {MASQUERADED[1]} masquerade; }}; }}''')

    def token(self):
        """Returns a payload that identifies one packet."""
        self.n_tokens += 1
        return b'@%06x@' % self.n_tokens

    def receive(self, wait_s=0):
        while ready := select.select(self.sockets.values(), [], [], wait_s)[0]:
            wait_s = 0
            for s in ready:
                data, sender = s.recvfrom(200)
                data = data if s.family == socket.AF_INET6 else data[20:]
                is_icmp = s.proto in (1, 58)
                if is_icmp and data[0] not in ECHO_TYPES[s.proto != 1]:
                    continue  # a redirect quotes the packet, and its token
                self.arrived[data[-8:]] = sender[0], struct.unpack_from('!H', data, 4 if is_icmp else 0)[0]

    def flush(self):
        """Waits for the packets that were sent: an allowed packet follows them on each path."""
        for client in CLIENTS:
            for v6 in False, True:
                last = Flow(self, 'udp', v6, client, None, 1, OPEN_PORT)
                tokens = []
                until('an allowed packet arrives', lambda last=last, tokens=tokens: self.passes(last, tokens))

    def passes(self, flow, tokens):
        tokens.append(flow.send(CLIENT))
        self.receive(.05)
        return any(token in self.arrived for token in tokens)

    def opened(self, flows):
        """Opens a new connection for each flow, and returns the flows whose packet arrives."""
        tokens = [flow.open() for flow in flows]
        self.flush()
        return [flow for flow, token in zip(flows, tokens) if token in self.arrived]


class Flow:
    def __init__(self, network, kind, v6, client, nat, port, server_port=PORT):
        self.network, self.kind, self.v6, self.pods = network, kind, v6, (client, 'b1')
        self.ports = port, server_port
        self.own = address(client, v6), address('b1', v6)
        self.target = nat[v6] if nat else self.own[SERVER]
        self.seen_as = None  # the client's address and port after NAT
        self.next, self.history, self.busy = [1000, 5000], [], False

    def __str__(self):
        return (f'{self.kind} {self.pods[CLIENT]}:{self.ports[CLIENT]} to {self.target}, '
                f'{"busy, " if self.busy else ""}after {self.history}')

    def send(self, end, flags=ACK):
        to, port = (self.target, self.ports[SERVER]) if end == CLIENT else self.seen_as
        token = self.network.token()
        if self.kind == 'icmp':
            kind = ECHO_TYPES[self.v6][end]
            data, at = struct.pack('!BBHHH', kind, 0, 0, (self.ports[CLIENT], port)[end], 1) + token, 2
        elif self.kind == 'udp':
            data, at = struct.pack('!HHHH', self.ports[end], port, 16, 0) + token, 6
        else:
            options = b'\1\3\3\7' if flags & SYN else b''  # the window scale
            payload = b'' if flags & (FIN | RST) else token
            data, at = struct.pack('!HHIIBBHHH', self.ports[end], port, self.next[end], self.next[1 - end],
                                   (5 + len(options) // 4) << 4, flags, 65535, 0, 0) + options + payload, 16
            self.next[end] += len(payload) + bool(flags & (SYN | FIN))
        s = self.network.sockets[self.pods[end], self.v6, self.kind]
        pseudo = b'' if s.proto == 1 else packed(self.own[end]) + packed(to) + struct.pack('!HH', s.proto, len(data))
        s.sendto(data[:at] + checksum(pseudo + data) + data[at + 2:], (to, 0))
        return token

    def step(self, end, flags):
        if end == SERVER and not self.seen_as:
            return
        token = self.send(end, flags)
        self.network.receive()
        self.seen_as = self.seen_as or self.network.arrived.get(token)

    def open(self):
        self.next[CLIENT] += 1 << 20
        return self.send(CLIENT, SYN)


class Api:
    def __init__(self, host, certificates):
        tls = ssl.create_default_context(cafile=certificates + '/ca.pem')
        tls.load_cert_chain(certificates + '/admin.pem', certificates + '/admin.key')
        sock('', False, UDP).close()  # leaves this process at the switch
        self.server = http.client.HTTPSConnection(host, 6443, context=tls)
        self.server.connect()

    def request(self, verb, name='', body=None):
        self.server.request(verb, '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies' + name,
                            body and json.dumps(body), {'Content-Type': 'application/json'})
        answer = self.server.getresponse()
        text = answer.read()
        assert answer.status <= 201, text

    @contextlib.contextmanager
    def policy(self, name, app, direction):
        spec = {'podSelector': {'matchLabels': {'app': app}}, 'policyTypes': [direction],
                direction.lower(): [{'ports': [{'protocol': 'UDP', 'port': OPEN_PORT}]}]}
        self.request('POST', body={'metadata': {'name': name}, 'spec': spec})
        yield
        self.request('DELETE', '/' + name)


@contextlib.contextmanager
def frozen_agents():
    pids = [int(read(f'agent-{node}.pid')) for node in 'ab']
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def make_flow(network, draw, port):
    kind = draw.choice(('tcp', 'tcp', 'tcp', 'udp', 'icmp'))
    client = draw.choice(CLIENTS)
    flow = Flow(network, kind, draw.random() < .5, client, draw.choice((None, SERVICE, MASQUERADED)), port)
    steps = HANDSHAKE + (draw.choice(ENDINGS) if kind == 'tcp' else [])
    flow.history = steps[:draw.randint(draw.choice((0, len(HANDSHAKE))), len(steps))]
    flow.busy = kind != 'icmp' and len(flow.history) >= len(HANDSHAKE) and draw.random() < .4
    return flow


def play(flows, first, end):
    """Plays these steps of each history. Busy flows have many more packets after the handshake."""
    for i in range(first, end):
        for flow in flows:
            if i < len(flow.history):
                flow.step(*flow.history[i])
        for _ in range(12 if i == len(HANDSHAKE) - 1 else 0):
            for flow in filter(lambda flow: flow.busy, flows):
                flow.step(CLIENT, ACK)
                flow.step(SERVER, ACK)
            time.sleep(.01)


def wait_for_verdict(network, ports, allowed):
    """Waits until the kernel has the change: connections from new ports get the new verdict."""
    def has_verdict():
        fresh = [Flow(network, 'udp', v6, client, None, next(ports)) for client in CLIENTS for v6 in (False, True)]
        return len(network.opened(fresh)) == (len(fresh) if allowed else 0)
    until(f'new ports are {"allowed" if allowed else "denied"}', has_verdict)


def run(seed, network, api, seen):
    draw = random.Random(seed)
    for node in 'ab':
        on(node, 'conntrack -F 2>&1')
    ports = iter(draw.sample(range(10000, 60000), 20000))
    app, direction = draw.choice((('db', 'Ingress'), ('web', 'Egress')))
    flows = [make_flow(network, draw, next(ports)) for _ in range(FLOWS)]
    n_steps = max(len(flow.history) for flow in flows)
    moment = draw.choice((draw.randint(0, n_steps), n_steps, n_steps))
    with contextlib.ExitStack() as stack:
        if draw.random() < .7:  # otherwise the change is the cluster's first policy
            stack.enter_context(api.policy('other', 'other', 'Ingress'))
        play(flows, 0, moment)
        seen['cached'] += sum(whole_status(node)['fast_path']['flows'] for node in 'ab')
        seen.update(re.findall(rf' ([A-Z_]+) src=.*dport={PORT}', on('b', 'conntrack -L -p tcp 2>&1')))
        with api.policy('deny', app, direction):
            wait_for_verdict(network, ports, allowed=False)
            with frozen_agents() if draw.random() < .5 else contextlib.nullcontext():
                play(flows, moment, n_steps)
                time.sleep(draw.choice((0, 0, .4)))
                # The flow cache treats a busy UDP flow as one connection, until its permit ends.
                streams = [flow for flow in flows if flow.busy and flow.kind == 'udp']
                wrong = network.opened([flow for flow in flows if flow not in streams])
                time.sleep(1.1 * CACHED_MS / 1000 if streams else 0)
                wrong += network.opened(flows)
    for flow in dict.fromkeys(wrong):
        print(f'ADMITTED: seed {seed}: {direction} is denied at step {moment}: {flow}', flush=True)
    wait_for_verdict(network, ports, allowed=True)
    left = list(flows)
    until('all flows are allowed again', lambda: not [left.remove(flow) for flow in network.opened(left)] and not left)
    return not wrong


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('host')
    parser.add_argument('certificates')
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--count', type=int, default=8)
    args = parser.parse_args()
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # a sender that moves reorders packets
    api, network, seen = Api(args.host, args.certificates), Network(), collections.Counter()
    n_right = sum(run(seed, network, api, seen) for seed in range(args.seed, args.seed + args.count))
    print(f'{n_right} of {args.count} seeds are right. Before the change: {dict(seen)}')
    assert n_right == args.count, 'a denied connection was admitted'
    assert args.count < 8 or (STATES | {'cached'}) <= {what for what in seen if seen[what]}, 'a state did not occur'


if __name__ == '__main__':
    main()
