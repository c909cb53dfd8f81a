#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Takes generated applications from no policies to default deny: default_deny.py SEED...

A seed gives an application with init containers, long connections, Services over several workloads, a CronJob, a
hostNetwork client, one-way UDP and a scraper. Some of its pods are older than the recording. After `policy suggest`, all
pods move to the other node. Then real packets between all pods show: each connection that the application needs works,
or a warning has named it, and each other one is denied. `policy allow` then repairs the named ones, and no others.
"""
import collections
import ctypes
import dataclasses
import errno
import glob
import json
import os
import random
import resource
import select
import socket
import subprocess
import sys
import time

METRICS = 9090
NODES = ["a", "b"]
POD_NETWORK = "10.244."
SLOW = int(os.environ.get("SLOW", "1"))
CLONE_NEWNET = 0x40000000
# Prints the addresses of a headless Service.
LOOKUP = "lookup() { nslookup -type=a $1.svc.cluster.local | awk '/^Name/ { named = 1 } named && /^Address/ { print $2 }'; }"


@dataclasses.dataclass
class Service:
    name: str
    port: int
    is_udp: bool
    is_probed: bool
    host_client: str | None  # its node

    def port_name(self):
        return f"{self.port}/{'udp' if self.is_udp else 'tcp'}"


@dataclasses.dataclass
class Member:
    name: str
    service: Service | None  # None: it is a CronJob
    side: int  # the label of its node
    is_old: bool  # its pod starts before the recording
    uses: dict = dataclasses.field(default_factory=dict)  # Service's name: "often", "long" or "start"


class Application:
    def __init__(self, seed):
        pick = random.Random(seed)
        self.namespace = f"seed-{seed}"
        self.services, self.members = [], []
        for i in range(3):
            is_udp = i > 0 and pick.random() < 0.2
            has_host_client = not is_udp and pick.random() < 0.4
            service = Service(f"s{i}", 8000 + i, is_udp, not is_udp and pick.random() < 0.5,
                              pick.choice(NODES) if has_host_client else None)
            self.services.append(service)
            for version in range(2 if pick.random() < 0.25 else 1):
                self.members.append(Member(f"s{i}-v{version + 1}", service, pick.randrange(2), pick.random() < 0.5))
        if pick.random() < 0.5:
            self.members.append(Member("job", None, pick.randrange(2), False))
        for member in self.members:
            for service in self.services:
                if service is not member.service and pick.random() < 0.6:
                    member.uses[service.name] = pick.choice(possible_uses(member, service))
        self.has_scraper = pick.random() < 0.5

    def used_by(self, member):
        return [(service, member.uses[service.name]) for service in self.services if service.name in member.uses]


def possible_uses(member, service):
    if service.is_udp:
        return ["often"]
    may_wait = not member.service or service.port < member.service.port  # init containers must not wait in a circle
    return ["often", "long"] + ["start"] * 3 * may_wait


# ---- manifests ----

def container(name, identity, lines):
    return {"name": name, "image": "localhost/test:1", "command": ["sh", "-c", "\n".join(lines)],
            "env": [{"name": "MEMBER", "value": identity}]}


def template(labels, spec):
    return {"metadata": {"labels": labels}, "spec": {"terminationGracePeriodSeconds": 0, **spec}}


def deployment(namespace, name, labels, spec):
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": namespace},
            "spec": {"selector": {"matchLabels": labels}, "template": template(labels, spec)}}


def client_line(service, use):
    if service.is_udp:  # nothing listens, so there is no reply
        return f"while sleep 5; do nslookup -type=a -timeout=1 -retry=1 x. {service.name}:{service.port}; done &"
    if use == "long":
        return f"while sleep 1; do nc -w 2 {service.name} {service.port} -e cat; done &"
    return f"while sleep 5; do nc -w 2 {service.name} {service.port} </dev/null; done &"


def member_object(app, member):
    identity, own = f"{app.namespace}/{member.name}", member.service
    starts = [f"until nc -w 2 {s.name} {s.port} </dev/null; do sleep 2; done" for s, use in app.used_by(member) if use == "start"]
    lines = [client_line(s, use) for s, use in app.used_by(member) if use != "start"]
    if own:
        lines += [f"nc -ll -p {port} -e cat &" for port in [METRICS] + [own.port] * (not own.is_udp)]
    main = container("main", identity, lines + ["sleep 1000000"])
    spec = {"nodeSelector": {"side": str(member.side)}, "containers": [main],
            "initContainers": [container("init", identity, starts)] if starts else []}
    if not own:
        return {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": member.name, "namespace": app.namespace},
                "spec": {"schedule": "* * * * *", "concurrencyPolicy": "Forbid", "jobTemplate": {"spec": {
                    "template": template({"app": "job"}, {**spec, "restartPolicy": "Never"})}}}}
    main["ports"] = [{"containerPort": own.port, "protocol": "UDP" if own.is_udp else "TCP"}, {"containerPort": METRICS}]
    if own.is_probed:
        main["readinessProbe"] = {"tcpSocket": {"port": own.port}, "periodSeconds": 5, "timeoutSeconds": 5}
    return deployment(app.namespace, member.name, {"app": own.name, "version": member.name[-2:], "scrape": "yes"}, spec)


def service_object(app, name, selector, port, is_udp=False, is_headless=False):
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "namespace": app.namespace},
            "spec": {"selector": selector, "clusterIP": "None" if is_headless else "",
                     "ports": [{"port": port, "protocol": "UDP" if is_udp else "TCP"}]}}


def old_objects(app):
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": app.namespace}}
    yield service_object(app, "metrics", {"scrape": "yes"}, METRICS, is_headless=True)
    for s in app.services:
        yield service_object(app, s.name, {"app": s.name}, s.port, s.is_udp)
        if s.host_client:
            yield service_object(app, f"{s.name}-pods", {"app": s.name}, s.port, is_headless=True)
    yield from (member_object(app, member) for member in app.members if member.is_old)


def new_objects(app):
    yield from (member_object(app, member) for member in app.members if not member.is_old)
    for s in (s for s in app.services if s.host_client):
        name = f"{app.namespace}-host-{s.name}"
        calls = f"for ip in $(lookup {s.name}-pods.{app.namespace}); do nc -w 2 $ip {s.port} </dev/null; done"
        yield deployment("ops", name, {"app": name}, {
            "hostNetwork": True, "dnsPolicy": "ClusterFirstWithHostNet", "nodeName": s.host_client,
            "containers": [container("main", f"ops/{name}", [LOOKUP, f"while sleep 5; do {calls}; done"])]})
    if app.has_scraper:  # it keeps one connection to each pod, and has 25 targets that are down
        name = f"{app.namespace}-scraper"
        yield deployment("ops", name, {"app": name}, {"nodeSelector": {"side": "0"}, "containers": [container(
            "main", f"ops/{name}", [
                LOOKUP,
                f"while sleep 20; do for port in {' '.join(map(str, range(10001, 10026)))}; do",
                "nc -w 1 192.168.77.253 $port; done; done 2>/dev/null &",
                f"while sleep 5; do for ip in $(lookup metrics.{app.namespace}); do",
                f"[ -e /tmp/$ip ] || {{ touch /tmp/$ip; until nc -w 2 $ip {METRICS} -e cat; do sleep 5; done & }}",
                "done; done"])]})


# ---- the cluster ----

def kubectl(*words, text=None, may_fail=False):
    done = subprocess.run(["kubectl", *words], input=text, capture_output=True, text=True)
    if done.returncode and not may_fail:
        sys.exit(f"kubectl {' '.join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}")
    return done


def apply(objects):
    kubectl("apply", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": list(objects)}))


def wait_for(what, problems, patience_s=420):
    """`problems` returns what is still missing."""
    begin = time.monotonic()
    while left := problems():
        if time.monotonic() > begin + patience_s * SLOW:
            sys.exit(f"FAIL: {what}:\n" + "\n".join(map(str, left)))
        time.sleep(5)
    print(f"ok: {what} ({time.monotonic() - begin:.0f} s)", flush=True)


def label_nodes(nodes):
    for side, node in enumerate(nodes):
        kubectl("label", "--overwrite", "node", node, f"side={side}")


Pod = collections.namedtuple("Pod", "name address node is_ready")


def running_pods():
    """By the variable MEMBER; also those in an init container."""
    pods = {}
    for pod in json.loads(kubectl("get", "pods", "-A", "-o", "json").stdout)["items"]:
        variables = {v["name"]: v.get("value") for v in pod["spec"]["containers"][0].get("env", [])}
        statuses = pod["status"].get("containerStatuses", []) + pod["status"].get("initContainerStatuses", [])
        runs = any("running" in status["state"] for status in statuses) and "deletionTimestamp" not in pod["metadata"]
        if "MEMBER" in variables and runs:
            pods[variables["MEMBER"]] = Pod(pod["metadata"]["name"], pod["status"]["podIP"], pod["spec"]["nodeName"],
                                            pod["status"]["containerStatuses"][0]["ready"])
    return pods


def identities(app):
    yield from (f"{app.namespace}/{member.name}" for member in app.members)
    yield from (f"ops/{app.namespace}-host-{s.name}" for s in app.services if s.host_client)
    yield from [f"ops/{app.namespace}-scraper"] * app.has_scraper


def missing_pods(wanted, must_be_ready):
    pods = running_pods()
    return [name for name in wanted if name not in pods or (must_be_ready and not pods[name].is_ready)]


def unrecorded(apps, flows):
    """Connections that happen during the recording, and are not in the flow history yet."""
    seen = {(f["from"].split("/")[-1], f["to"], f["port"]) for f in flows if f["answered"] or "udp" in f["port"]}
    for app in apps:
        def has(source, targets, port, app=app):
            return [(source, f"{app.namespace}/deploy/{m.name}", port) in seen for m in app.members if m.service in targets]

        for member in app.members:
            for service, use in app.used_by(member):
                if not (use == "start" and member.is_old or any(has(member.name, [service], service.port_name()))):
                    yield app.namespace, member.name, service.name, use
        for service in app.services:
            if service.host_client and not all(has(service.host_client, [service], service.port_name())):
                yield app.namespace, "host client", service.name
        if app.has_scraper and not all(has(f"{app.namespace}-scraper", app.services, f"{METRICS}/tcp")):
            yield app.namespace, "scraper"


def recording_problems(apps):
    """Lists the unrecorded connections. If there are any, it adds the flows that name a pod only by its address."""
    flows = json.loads(kubectl("loden", "flows", "--all", "-o", "json").stdout)["flows"]
    missing = list(unrecorded(apps, flows))
    unnamed = [("unnamed", f["from"], f["to"], f["port"]) for f in flows
               if any(f[end].startswith(POD_NETWORK) for end in ("from", "to"))]
    return missing and missing + unnamed


# ---- the oracle: real packets, and what the seed says ----

Pair = collections.namedtuple("Pair", "source target port is_udp")


def open_running_namespaces(pods, found):
    """Adds to `found` the network namespace of each pod that has a process now."""
    for path in glob.glob("/proc/[0-9]*/environ"):
        try:
            with open(path, "rb") as file:
                variables = dict(v.split("=", 1) for v in file.read().decode(errors="replace").split("\0") if "=" in v)
            member = variables.get("MEMBER")
            is_current = member in pods and variables["HOSTNAME"] in (pods[member].name, os.uname().nodename, *NODES)
            if is_current and member not in found:
                found[member] = os.open(path.replace("environ", "ns/net"), os.O_RDONLY)
        except OSError:  # the process has ended
            continue


def network_namespaces(pods, needed):
    """Waits for the needed pods, because a pod has no process between its init container and its main container."""
    found, end = {}, time.monotonic() + 60 * SLOW
    open_running_namespaces(pods, found)
    while missing := needed - found.keys():
        if time.monotonic() > end:
            sys.exit(f"FAIL: these pods have no process: {', '.join(sorted(missing))}")
        time.sleep(0.5)
        open_running_namespaces(pods, found)
    return found


def enter(namespace):
    if ctypes.CDLL(None, use_errno=True).setns(namespace, CLONE_NEWNET):
        sys.exit(f"setns: {os.strerror(ctypes.get_errno())}")


def passing(pairs, pods):
    """A reset or an ICMP error of the target also shows that policies let the packet pass."""
    own = os.open("/proc/self/ns/net", os.O_RDONLY)
    namespaces = network_namespaces(pods, {pair.source for pair in pairs})
    waiting, sockets, passed = select.poll(), {}, set()
    for pair in pairs:
        enter(namespaces[pair.source])
        s = socket.socket(type=(socket.SOCK_DGRAM if pair.is_udp else socket.SOCK_STREAM) | socket.SOCK_NONBLOCK)
        code = s.connect_ex((pods[pair.target].address, pair.port))
        if pair.is_udp:
            s.send(b"?")
        if code == errno.ECONNREFUSED:
            passed.add(pair)
        sockets[s.fileno()] = s, pair
        waiting.register(s, select.POLLIN if pair.is_udp else select.POLLOUT)
    enter(own)
    end = time.monotonic() + 4 * SLOW
    while (left_s := end - time.monotonic()) > 0:
        for fd, _ in waiting.poll(left_s * 1000):
            s, pair = sockets[fd]
            waiting.unregister(fd)
            if s.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in (0, errno.ECONNREFUSED):
                passed.add(pair)
    for fd in [own, *namespaces.values()]:
        os.close(fd)
    for s, _ in sockets.values():
        s.close()
    return passed


def all_pairs(app, pods):
    ports = [(s.port, s.is_udp) for s in app.services] + [(METRICS, False)]
    for source in identities(app):
        for target in (f"{app.namespace}/{member.name}" for member in app.members):
            is_own_node = "-host-" in source and pods[source].node == pods[target].node  # policies do not apply
            if source != target and not is_own_node:
                yield from (Pair(source, target, *port) for port in ports)


def needed_pairs(app):
    """All hostNetwork pods are the same to a policy."""
    hosts = [name for name in identities(app) if "-host-" in name]
    for target in (member for member in app.members if member.service):
        s, name = target.service, f"{app.namespace}/{target.name}"
        sources = [f"{app.namespace}/{member.name}" for member in app.members if s.name in member.uses]
        yield from (Pair(source, name, s.port, s.is_udp) for source in sources + (hosts if s.host_client else []))
        if app.has_scraper:
            yield Pair(f"ops/{app.namespace}-scraper", name, METRICS, False)


def is_named(app, pair, warnings):
    source, target = pair.source.split("/")[1], pair.target.split("/")[1]
    if "-host-" in source:
        return any("denied once it runs on another node" in line and f"{target} {pair.port}/tcp" in line for line in warnings)
    member = next((m for m in app.members if m.name == source), None)
    is_at_start = member and member.uses[target.split("-")[0]] == "start"
    return is_at_start and any("rollout restart" in line and f"deployment/{source}" in line for line in warnings)


def wrong_verdicts(apps, warnings, totals):
    """`warnings` are by namespace. Fills `totals` with lists of pairs."""
    pods = running_pods()
    pairs = {app.namespace: list(all_pairs(app, pods)) for app in apps}
    passed = passing([pair for some in pairs.values() for pair in some], pods)
    totals.clear()
    for app in apps:
        needed = set(needed_pairs(app))
        for pair in pairs[app.namespace]:
            if pair not in needed:
                verdict = "NOT DENIED" if pair in passed else "denied"
            elif pair in passed:
                verdict = "work"
            else:
                verdict = "named" if is_named(app, pair, warnings.get(app.namespace, [])) else "BROKEN"
            totals[verdict].append(pair)
    return [(verdict, pair) for verdict in ("NOT DENIED", "BROKEN") for pair in totals.get(verdict, [])]


# ---- the procedure ----

def record(apps):
    label_nodes(NODES)
    kubectl("create", "namespace", "ops")
    apply(o for app in apps for o in old_objects(app))
    old = [f"{app.namespace}/{member.name}" for app in apps for member in app.members if member.is_old]
    wait_for("the old pods run", lambda: missing_pods(old, must_be_ready=False))
    time.sleep(125)  # conntrack forgets their first connections
    kubectl("-n", "kube-flannel", "patch", "configmap", "kube-flannel-cfg", "-p", '{"data":{"flow-history":"7d"}}')
    kubectl("-n", "kube-flannel", "annotate", "pods", "--all", "edited=1")
    wait_for("both nodes record", lambda: ["not yet"] * ('"nodes_recording": 2' not in kubectl(
        "loden", "flows", "--all", "-o", "json", may_fail=True).stdout))
    apply(o for app in apps for o in new_objects(app))
    everything = [name for app in apps for name in identities(app)]
    wait_for("all pods are ready", lambda: missing_pods(everything, must_be_ready=True))
    wait_for("their connections are recorded", lambda: recording_problems(apps))


def enforce(app):
    """Returns the warnings of the suggestion."""
    suggestion = json.loads(kubectl("loden", "policy", "suggest", "-n", app.namespace, "-o", "json").stdout)
    apply(suggestion["items"])
    print(f"ok: {app.namespace}: {len(suggestion['items'])} policies, {len(suggestion['notes']['warnings'])} warnings")
    return suggestion["notes"]["warnings"]


def move_pods(apps):
    before = running_pods()
    label_nodes(reversed(NODES))
    kubectl("delete", "jobs", "-A", "--all")
    for app in apps:
        kubectl("delete", "pods", "-n", app.namespace, "--all", "--wait=false")
        kubectl("delete", "pods", "-n", "ops", "-l", f"app={app.namespace}-scraper", "--wait=false")
    moving = [name for name in before if "-host-" not in name]

    def unmoved():
        pods = running_pods()
        return [name for name in moving if name not in pods or pods[name].node == before[name].node]

    wait_for("all pods have moved to the other node", unmoved)


def allow(pair, pods):
    """Repairs a connection as the manual says. Returns what went wrong."""
    namespace, target = pair.target.split("/")
    source = f"node/{pods[pair.source].node}" if "-host-" in pair.source else pair.source
    if passing([pair], pods):  # an earlier call has covered it; otherwise this causes a drop
        return []
    done = kubectl("loden", "policy", "allow", "-n", namespace, "--from", source, "--to", f"svc/{target.split('-')[0]}",
                   "--port", str(pair.port), may_fail=True)
    if done.returncode:
        return [done.stderr]
    kubectl("apply", "-f", "-", text=done.stdout)
    return []


def summary(totals):
    return ", ".join(f"{verdict}: {len(pairs)}" for verdict, pairs in sorted(totals.items()))


def main():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    apps = [Application(int(seed)) for seed in sys.argv[1:]]
    totals = collections.defaultdict(list)
    record(apps)
    warnings = {app.namespace: enforce(app) for app in apps}
    move_pods(apps)
    wait_for("each needed connection works or was named, and each other one is denied",
             lambda: wrong_verdicts(apps, warnings, totals), 60)
    print("after the rollout:", summary(totals))
    pods = running_pods()
    for pair in list(totals["named"]):
        wait_for(f"policy allow repairs {pair.source} -> {pair.target}", lambda pair=pair: allow(pair, pods), 90)
    wait_for("all pods are ready again", lambda: missing_pods(list(pods), must_be_ready=True))
    wait_for("each needed connection works, and each other one is denied",
             lambda: wrong_verdicts(apps, {}, totals), 60)
    print("after policy allow:", summary(totals))


main()
