#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Writes large objects into $NAMESPACE, or "team": tenant.py HOST CERTIFICATES WHAT NUMBER...

It runs on the API server's node, because it copies objects in etcd.
"""
import base64
import http.client
import itertools
import json
import os
import random
import re
import ssl
import sys

NAMESPACE = os.environ.get("NAMESPACE", "team")
POLICIES = f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/networkpolicies"
tls = ssl.create_default_context(cafile=sys.argv[2] + "/ca.pem")
tls.load_cert_chain(sys.argv[2] + "/admin.pem", sys.argv[2] + "/admin.key")
api = http.client.HTTPSConnection(sys.argv[1], 6443, context=tls)


def send(verb, path, body):
    headers = {"Content-Type": "application/json", "Accept": "application/vnd.kubernetes.protobuf"}
    api.request(verb, path, json.dumps(body, separators=(",", ":")), headers)
    answer = api.getresponse()
    text = answer.read()
    if answer.status > 201:
        sys.exit(f"{answer.status} {text[:300]}")


def etcd(method, body):
    server = http.client.HTTPConnection("127.0.0.1", 2379)
    server.request("POST", "/v3/kv/" + method, json.dumps(body, default=lambda data: base64.b64encode(data).decode()))
    answer = server.getresponse()
    return json.load(answer) if answer.status == 200 else sys.exit(answer.read())


def multiply(resource, name, n, namespace=NAMESPACE):
    """Copies an object, with a number for each "xxxxxx" and in its UID. The API server would take many minutes."""
    key = "/".join(filter(None, ["/registry", resource, namespace, name])).encode()
    value = base64.b64decode(etcd("range", {"key": key})["kvs"][0]["value"])
    value = re.sub(rb"[0-9a-f]{6}((-[0-9a-f]{4}){4})", rb"xxxxxx\1", value, count=1)
    batch = min(100, 1_400_000 // len(value) or 1)
    for first in range(1, n, batch):
        numbers = [b"%06d" % i for i in range(first, min(first + batch, n))]
        puts = [{"key": key.replace(b"xxxxxx", i), "value": value.replace(b"xxxxxx", i)} for i in numbers]
        etcd("txn", {"success": [{"requestPut": put} for put in puts]})


def pod(name, pod_labels):
    send("POST", f"/api/v1/namespaces/{NAMESPACE}/pods", {
        "metadata": {"name": name, "labels": pod_labels},
        "spec": {"nodeName": "a", "containers": [{"name": "c", "image": "i"}]}})


def policy(rules, name="big", selects=None):
    """The policy "big" exists already."""
    body = {"metadata": {"name": name}, "spec": {"podSelector": {"matchLabels": selects}, "ingress": rules}}
    if name == "big":
        send("PUT", POLICIES + "/big", body)
    else:
        send("POST", POLICIES, body)


def prefixes(n, first=0):
    """In blocks of 180,000, which release 0.3.0 accepts, too."""
    holes = [f"fd01:{first + i:x}::1/128" for i in range(1, n // 361)]
    groups = itertools.groupby(holes, lambda hole: int(hole.split(":")[1], 16) // 512 * 512)
    policy([{"from": [{"ipBlock": {"cidr": f"fd01:{net:x}::/23", "except": list(group)}} for net, group in groups]}])


def lists(n_policies):
    """Each has 400,000 prefixes, and a Pod of its own."""
    for k in range(n_policies):
        block = {"cidr": f"fd{k + 1:02x}::/16", "except": [f"fd{k + 1:02x}:{i:x}::1/128" for i in range(1, 1100)]}
        policy([{"from": [{"ipBlock": block}]}], f"list-{k}", {"list": str(k)})
        pod(f"list-{k}", {"list": str(k)})


def ports(n):
    policy([{"ports": [{"port": 1, "endPort": 65534}] * (n // 186)}])


def cells(n, net=1, n_ipv6=0):
    """So many for each pod in IPv4, and optionally more in IPv6."""
    ranges = [{"port": 1025 + 32 * i, "endPort": 1049 + 32 * i} for i in range(200)]
    hosts = [f"172.{net}.{i // 256}.{i % 256}/32" for i in range(1, n // 5000)]
    hosts += [f"fd01::{i:x}/128" for i in range(1, n_ipv6 // 5000)]
    networks = [f"172.{net}.0.0/16", "fd01::/16"] if n_ipv6 else [f"172.{net}.0.0/16"]
    policy([{"from": [{"ipBlock": {"cidr": host}}]} for host in hosts]
           + [{"ports": ranges, "from": [{"ipBlock": {"cidr": network}} for network in networks]}])


def selector(kib, name="big"):
    terms = [{"key": f"k{i:049}", "operator": "Exists"} for i in range(kib * 1024 // 62)]
    policy([{"from": [{"podSelector": {"matchExpressions": terms}}]}], name)


def selectors(kib):
    for i in range(kib // 55):
        selector(60, f"s{i}")


def entries(n):
    policy([{}] * n)


def policies(n):
    policy([], f"p{n}-xxxxxx")
    multiply("networkpolicies", f"p{n}-xxxxxx", n)


def labels(kib, n_pods):
    name = f"labels-{kib}-{n_pods}-xxxxxx"
    pod(name, {f"k{i:062}": "xxxxxx".zfill(63) for i in range(kib * 8)})
    multiply("pods", name, n_pods)


def mix_in(kind: str, name: str, kib: int, n: int, is_spread: bool) -> None:
    """Writes n objects of about this size. If they are spread, each has a namespace of its own."""
    namespace = name + "-xxxxxx" if is_spread else name
    many = {f"k{i:062}": "xxxxxx".zfill(63) for i in range(min(kib, 60) * 8)}
    # What no label can hold goes into the Pod's environment, the Node's images, or the ports of the policy.
    rest = "r" * (max(kib - 60, 0) << 10)
    meta = {"name": name + "-xxxxxx", "labels": many}
    if kind in ("namespaces", "minions"):
        status = {"addresses": [{"type": "InternalIP", "address": "172.31.0.1"}], "images": [{"names": [rest]}]}
        if kind == "minions":
            send("POST", "/api/v1/nodes", {"metadata": meta, "status": status})
        else:
            send("POST", "/api/v1/namespaces", {"metadata": meta})
        multiply(kind, meta["name"], n, "")
        return
    send("POST", "/api/v1/namespaces", {"metadata": {"name": namespace, "labels": {"mix": "yes"}}})
    if is_spread:
        multiply("namespaces", namespace, n, "")
    pods = f"/api/v1/namespaces/{namespace}/pods"
    spec = {"nodeName": "far" if kind == "remote" else "a",
            "containers": [{"name": "c", "image": "i", "env": [{"name": "E", "value": rest}]}]}
    if kind == "networkpolicies":
        rules = [{"ports": [{"port": 1 + i % 60000} for i in range(min(1 + kib * 60, 90000))]}]
        send("POST", f"/apis/networking.k8s.io/v1/namespaces/{namespace}/networkpolicies",
             {"metadata": {"name": meta["name"]}, "spec": {"podSelector": {}, "ingress": rules}})
        send("POST", pods, {"metadata": {"name": "selected"}, "spec": spec})
    else:
        send("POST", pods, {"metadata": meta, "spec": spec})
    multiply("networkpolicies" if kind == "networkpolicies" else "pods", meta["name"], n, namespace)


def wide(n: int) -> None:
    """A large Pod in each of n namespaces. They are less than half of all, so each has a watch of its own."""
    mix_in("namespaces", "other", 0, 2 * n, False)
    mix_in("remote", "wide", 1400, n, True)


def mix(seed: int, mib: int) -> None:
    """Writes about so much, in objects of one random kind and size. Five seeds in a row have all kinds."""
    dice = random.Random(seed)
    kind = ("remote", "networkpolicies", "local", "namespaces", "minions")[seed % 5]
    kib = dice.choice([1, 12, 60] if kind == "namespaces" else [1, 12, 60, 1400])
    n, is_spread = min((mib << 10) // kib, 20000), kib > 1 and dice.random() < 0.5
    print(f"# seed {seed}: {n} {kind} of {kib} KiB{', each in its own namespace' * is_spread}", flush=True)
    mix_in(kind, f"mix{seed}", kib, n, is_spread)


def fill(seed: int, budget_mib: int) -> None:
    """Replaces the policy "big" by one whose elements take between a third and nearly all of the budget."""
    dice = random.Random(seed)
    share, has_cells = dice.uniform(0.33, 1), dice.random() < 0.5
    n = int(share * budget_mib * (6500 if has_cells else 4300))
    print(f"# seed {seed}: {n} {'cells' if has_cells else 'prefixes'}", flush=True)
    if has_cells:
        cells(n, 1 + seed % 15)
    else:
        prefixes(n, 2000 * (seed % 15))


globals()[sys.argv[3]](*map(int, sys.argv[4:]))
