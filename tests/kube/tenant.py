#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes large objects into the namespace "team": tenant.py HOST CERTIFICATES WHAT NUMBER..."""
import http.client
import json
import ssl
import sys

POLICIES = "/apis/networking.k8s.io/v1/namespaces/team/networkpolicies"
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


def policy(rules, name="big", selects=None):
    """The policy "big" exists already."""
    body = {"metadata": {"name": name}, "spec": {"podSelector": {"matchLabels": selects}, "ingress": rules}}
    if name == "big":
        send("PUT", POLICIES + "/big", body)
    else:
        send("POST", POLICIES, body)


def prefixes(n, first=0):
    holes = [f"fd01:{first + i:x}::1/128" for i in range(1, n // 361)]
    policy([{"from": [{"ipBlock": {"cidr": "fd01::/16", "except": holes}}]}])


def lists(n_policies):
    """Each has 400,000 prefixes, and a Pod of its own."""
    for k in range(n_policies):
        block = {"cidr": f"fd{k + 1:02x}::/16", "except": [f"fd{k + 1:02x}:{i:x}::1/128" for i in range(1, 1100)]}
        policy([{"from": [{"ipBlock": block}]}], f"list-{k}", {"list": str(k)})
        send("POST", "/api/v1/namespaces/team/pods", {
            "metadata": {"name": f"list-{k}", "labels": {"list": str(k)}},
            "spec": {"nodeName": "a", "containers": [{"name": "c", "image": "i"}]}})


def ports(n):
    policy([{"ports": [{"port": 1, "endPort": 65534}] * (n // 186)}])


def cells(n, net=1):
    """So many for each pod, in IPv4."""
    ranges = [{"port": 1025 + 32 * i, "endPort": 1049 + 32 * i} for i in range(200)]
    hosts = [{"from": [{"ipBlock": {"cidr": f"172.{net}.{i // 256}.{i % 256}/32"}}]} for i in range(1, n // 5000)]
    policy(hosts + [{"ports": ranges, "from": [{"ipBlock": {"cidr": f"172.{net}.0.0/16"}}]}])


def selector(kib, name="big"):
    terms = [{"key": f"k{i:049}", "operator": "Exists"} for i in range(kib * 1024 // 62)]
    policy([{"from": [{"podSelector": {"matchExpressions": terms}}]}], name)


def selectors(kib):
    for i in range(kib // 55):
        selector(60, f"s{i}")


def entries(n):
    policy([{}] * n)


def policies(n):
    for i in range(n):
        policy([], f"p{i}")


def labels(kib, n_pods):
    for pod in range(n_pods):
        names = {f"k{i:062}": f"{pod:063}" for i in range(kib * 8)}
        send("POST", "/api/v1/namespaces/team/pods", {
            "metadata": {"name": f"labels-{kib}-{pod}", "labels": names},
            "spec": {"nodeName": "a", "containers": [{"name": "c", "image": "i"}]}})


globals()[sys.argv[3]](*map(int, sys.argv[4:]))
