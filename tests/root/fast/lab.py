# SPDX-License-Identifier: Apache-2.0
"""Flows between the pods of tests/root/fast/cluster.sh. `lab.py MODULE [CASE…]` runs cases.

Whether a flow is fast is not asked of the agent: a counter in the hook forward stands still.
With the shortcut, the counters of the VXLAN interfaces do.
"""
import base64
import contextlib
import ctypes
import http.client
import importlib
import json
import os
import re
import signal
import socket
import struct
import subprocess
import sys
import time

T = os.environ['T']
SLOW = int(os.environ.get('SLOW', 1))
PATIENCE_S = 30 * SLOW
TCP, UDP = socket.SOCK_STREAM, socket.SOCK_DGRAM
SERVICE, MASQUERADED = ('10.96.0.10', 'fd00:96::10'), ('10.96.0.11', 'fd00:96::11')
PORT = 5000
CASES = {}


class TooSlow(Exception):
    """This machine cannot try the case. The others go on."""


def case(function):
    CASES[function.__name__] = function
    return function


def read(name):
    with open(f'{T}/{name}') as file:
        return file.read().strip()


def address(pod, v6=False):
    return read(pod + ('.ip6' if v6 else '.ip'))


def enter(node):
    return ['nsenter', '-t', read(node + '.node'), '-n', '-m', '-u', '-r', '-w']


def on(node, command, stdin=None):
    done = subprocess.run(enter(node) + ['sh', '-ec', command], input=stdin, capture_output=True, text=True)
    assert done.returncode == 0, f'on {node}: {command}: {done.stdout}{done.stderr}'
    return done.stdout


def holds_bpf(node):
    """Whether the node's agent has an eBPF object open. It can close other files while they are listed."""
    files = on(node, f'readlink /proc/{read(f"agent-{node}.pid")}/fd/* || :')
    assert 'eventpoll' in files, f'the agent of {node} does not run'
    return 'bpf' in files


def attached_ifindexes(node):
    """Returns the interface index of each eBPF program that the node's agent has attached."""
    lines = on(node, f'grep -h ^ifindex /proc/{read(f"agent-{node}.pid")}/fdinfo/* || :')
    return [int(word) for word in lines.split()[1::2]]


def until(what, test):
    end = time.monotonic() + PATIENCE_S
    while not (result := test()):
        assert time.monotonic() < end, f'waited in vain: {what}'
        time.sleep(.02)
    return result


def sock(where, v6, kind, protocol=0, family=None):
    """A socket in a pod, on a node, or with '' at the switch."""
    pid = read(where[0] + '.node') if where else '1'
    with open(f'/proc/{pid}/root/run/netns/{where}' if len(where) > 1 else f'/proc/{pid}/ns/net') as namespace:
        assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
    s = socket.socket(family or (socket.AF_INET6 if v6 else socket.AF_INET), kind, protocol)
    s.settimeout(PATIENCE_S)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return s


def reset(s):
    s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    s.close()


def tap(node, link):
    s = sock(node, False, socket.SOCK_RAW, family=socket.AF_PACKET)
    s.setsockopt(socket.SOL_SOCKET, 33, 1 << 23)  # SO_RCVBUFFORCE
    s.bind((link, 3))
    return s


def link_of(pod):
    index = json.loads(on(pod[0], f'ip -j -n {pod} link show eth0'))[0]['link_index']
    return next(link['ifname'] for link in json.loads(on(pod[0], 'ip -j link')) if link['ifindex'] == index)


def plugin(pod, name, **conf):
    conf.update(cniVersion='1.0.0', name='cbr0', type=name, prevResult=json.loads(read(pod + '.json')))
    on(pod[0], f'CNI_COMMAND=ADD CNI_CONTAINERID={pod} CNI_NETNS=/run/netns/{pod} CNI_IFNAME=eth0 CNI_PATH=/ '
       '"$BUILD/cni/"' + name, json.dumps(conf))


@contextlib.contextmanager
def changed(node, do, undo):
    on(node, do)
    try:
        yield
    finally:
        on(node, undo)


def chain(node, hook, rules, family='inet', name='x'):
    table = f'table {family} {name}'
    return changed(node, f"nft '{table} {{ chain c {{ type filter hook {hook} priority -5; {rules}; }}; }}'",
                   f'nft delete {table}')


def serve(pod):
    """The Services lead to this pod. As with kube-proxy, packets that conntrack calls invalid are dropped."""
    targets = ''.join(f'{ip} daddr {{ {SERVICE[v6]}, {MASQUERADED[v6]} }} meta l4proto {{ tcp, udp }} '
                      f'dnat {ip} to {brace.format(address(pod, v6))}:{PORT};'
                      for v6, ip, brace in ((0, 'ip', '{}'), (1, 'ip6', '[{}]')))
    for node in 'ab':
        on(node, 'nft -f -', f'''table inet services
            delete table inet services
            table inet services {{
                chain pre {{ type nat hook prerouting priority dstnat; {targets} }}
                chain post {{ type nat hook postrouting priority srcnat;
                    ct original ip daddr {MASQUERADED[0]} masquerade fully-random
                    ct original ip6 daddr {MASQUERADED[1]} masquerade fully-random; }}
                chain forward {{ type filter hook forward priority -100; ct state invalid drop; }}
            }}''')


def counted(node, where):
    """The packets of the first counter in an nftables table or chain."""
    return int(re.search(r'packets (\d+)', on(node, 'nft list ' + where))[1])


def forwarded(node):
    return counted(node, 'table inet seen')


def through(node, name):
    with open(f'/proc/{read(node + ".node")}/net/dev') as links:
        return sum(int(line.split()[2]) + int(line.split()[10]) for line in links if name in line)


def through_overlay(node):
    return through(node, 'flannel')


def through_bridge(node):
    return through(node, 'cni0')


def status(node):
    return whole_status(node).get('fast_path') or {}


def heard(node, pause_s=.11):
    """Waits until the agent has read all notifications. It pauses between two reads: 100 ms, or 5 ms for interfaces."""
    time.sleep(pause_s)
    status(node)
    status(node)


def configure(**backend):
    conf = json.dumps({'Network': '10.244.0.0/16', 'EnableIPv6': True, 'IPv6Network': 'fd00:10:244::/56',
                       'Backend': backend})
    sock('', False, UDP).close()  # leaves this process at the switch
    etcd = http.client.HTTPConnection(os.environ['ETCD_URL'].removeprefix('http://'))
    etcd.request('POST', '/v3/kv/put', json.dumps({'key': base64.b64encode(b'/coreos.com/network/config').decode(),
                                                   'value': base64.b64encode(conf.encode()).decode()}))
    assert etcd.getresponse().status == 200


def whole_status(node):
    return json.loads(on(node, 'loden status --json || :') or '{}')


def change_backend(flows, **backend):
    """The flows talk all the time."""
    def is_done(now):
        return now['ready'] and not now['change'] and now['backend']['type'] == backend['Type']
    configure(**backend)
    until('the change is done', lambda: [flow.talk(20) for flow in flows] and
          all(is_done(whole_status(n)) for n in 'ab'))


def has_ended(pid):
    with contextlib.suppress(OSError), open(f'/proc/{pid}/stat') as stat:
        return ') Z ' in stat.read()
    return True


def stop_agent(node, how=signal.SIGTERM):
    pid = read(f'agent-{node}.pid')
    os.kill(int(pid), how)
    until('the agent ends', lambda: has_ended(pid))


def start_agent(node, *before, flags=('--fast-path', '--fast-path-packets=4')):
    with open(f'{T}/agent-{node}.log', 'a') as log, open(f'{T}/agent-{node}.pid', 'w') as pid:
        command = [*before, 'loden', 'agent', '--etcd-endpoints=' + os.environ['ETCD_URL'], '--ip-masq', *flags]
        print(subprocess.Popen(enter(node) + command, stdout=log, stderr=log).pid, file=pid)
    until('the agent is ready', lambda: 'yes' in on(node, '! loden status >/dev/null 2>&1 || echo yes'))


def start_flanneld(node):
    stop_agent(node, signal.SIGKILL)
    with open(f'{T}/flanneld-{node}.log', 'w+') as log:
        subprocess.Popen(enter(node) + [os.environ['LODEN_PEERS'] + '/flanneld', '--ip-masq',
                                        '--etcd-endpoints=' + os.environ['ETCD_URL']], stdout=log, stderr=log)
    until('flanneld runs', lambda: 'Running backend' in on(node, f'cat {T}/flanneld-{node}.log'))


class Flow:
    """A connection from `client` to a pod; by default through a Service."""

    def __init__(self, kind, v6=False, to=SERVICE, pod='b1', client='a1', port=80, from_port=0,
                 server_port=PORT):
        self.kind, self.v6, self.nodes = kind, v6, sorted({client[:1], pod[:1]} - {''})
        target = (to[v6], port) if to else (address(pod, v6), server_port)
        self.server, self.client = sock(pod, v6, kind), sock(client, v6, kind)
        if v6:
            self.server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        self.server.bind(('', server_port))
        if from_port:
            self.client.bind(('', from_port))
        if kind == TCP:
            with self.server as listener:
                listener.listen()
                self.client.connect(target)
                self.server = listener.accept()[0]
            self.server.settimeout(PATIENCE_S)
        else:
            self.client.connect(target)
            self.client.send(b'x')
            self.server.connect(self.server.recvfrom(9)[1])
        self.source_ports = {'a': self.client.getsockname()[1], 'b': self.server.getpeername()[1]}

    def __str__(self):
        return f'{"TCP" if self.kind == TCP else "UDP"} from {self.client.getsockname()[0]}'

    def talk(self, n, size=100):
        for _ in range(n):
            for sender, receiver in (self.client, self.server), (self.server, self.client):
                data = os.urandom(size)
                sender.send(data)
                assert receiver.recv(size, socket.MSG_WAITALL) == data

    def pour(self, mib, back=False):
        sender, receiver = (self.server, self.client) if back else (self.client, self.server)
        block, got = os.urandom(1 << 15), bytearray(1 << 15)
        for _ in range(mib * 32):
            sender.sendall(block)
            n = 0
            while n < len(got):
                n += receiver.recv_into(memoryview(got)[n:]) or sys.exit('FAIL: the connection has ended')
            assert got == block

    def passes(self, count, nodes=None):
        """For each node: how many of 200 packets does this counter see?"""
        before = [count(node) for node in nodes or self.nodes]
        self.talk(100)
        return [count(node) - n for node, n in zip(nodes or self.nodes, before)]

    def skips(self, count, nodes, what):
        """Waits until the counter misses almost all packets."""
        seen = []

        def is_skipped():
            seen.append(self.passes(count, nodes))
            return max(seen[-1]) < 20
        try:
            until(f'{self} {what}', is_skipped)
        except AssertionError as error:
            raise AssertionError(f'{error}; the last of {len(seen)} bursts of 200 packets: {seen[-5:]}') from None
        return self

    def fast(self, nodes=None):
        return self.skips(forwarded, nodes, 'is fast')

    def short(self, nodes=None):
        return self.skips(through_overlay, nodes, 'takes the shortcut')

    def stays(self, count=forwarded, nodes=None, least=200):
        """Longer than it takes to become fast, the counter sees all packets."""
        end = time.monotonic() + 1.3
        while time.monotonic() < end:
            seen = self.passes(count, nodes)
            assert min(seen) >= least, f'{self}: {count.__name__} saw only {seen} of 200 packets'
            time.sleep(.1)
        return self

    def becomes(self, count=forwarded, nodes=None, least=200):
        until(f'{count.__name__} sees {self}', lambda: min(self.passes(count, nodes)) >= least)
        return self.stays(count, nodes, least)

    def arrives(self, sender=None, receiver=None, wait_s=.1):
        data, receiver = os.urandom(20), receiver or self.server
        with contextlib.suppress(ConnectionError):
            (sender or self.client).send(data)
        receiver.settimeout(wait_s)
        try:
            while receiver.recv(20) != data:
                pass
            return True
        except TimeoutError:
            return False
        finally:
            receiver.settimeout(PATIENCE_S)

    def conntrack(self, verb, node='a'):
        return on(node, f'conntrack {verb} -f ipv{6 if self.v6 else 4} -p {"tcp" if self.kind == TCP else "udp"} '
                  f'--sport {self.source_ports[node]}')

    def timeout_s(self, node='a'):
        return int(self.conntrack('-L', node).split()[2])

    def ends_well(self):
        self.pour(2)
        self.client.shutdown(socket.SHUT_WR)
        assert not self.server.recv(1)
        self.server.close()
        assert not self.client.recv(1)
        for node in self.nodes:
            until(f'conntrack on {node} has seen the end', lambda: 'TIME_WAIT' in self.conntrack('-L', node))


def main(module, *names):
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # a sender that moves reorders packets on any path
    sys.modules['lab'] = sys.modules[__name__]
    importlib.import_module(module)
    for node in 'ab':
        on(node, "nft 'table inet seen; flush table inet seen; table inet seen { "
           "chain forward { type filter hook forward priority -200; counter; }; }'")
    if 'KUBECONFIG' not in os.environ:
        serve('b1')
    for name in names or CASES:
        began = time.monotonic()
        try:
            CASES[name]()
        except TooSlow as reason:
            print(f'not tried: {CASES[name].__doc__}: {reason}', flush=True)
            continue
        except Exception as error:
            print(*(on(node, 'loden status || :') for node in 'ab'), sep='')
            print(f'FAIL: {CASES[name].__doc__}: {error!r}', flush=True)
            for node in 'ab':
                print(f'the flow cache of {node}: {status(node)}', flush=True)
            raise
        print(f'ok: {CASES[name].__doc__} ({time.monotonic() - began:.1f} s)', flush=True)


if __name__ == '__main__':
    main(*sys.argv[1:])
