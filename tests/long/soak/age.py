# SPDX-License-Identifier: Apache-2.0
"""The age soak: one agent sees a year of churn, and nothing may grow (README.md)."""
import argparse
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Any

from churn import PATIENCE_S, ControlPlane, Runtime, local_pod, running, tenant, wait_for
from cluster import FORBIDDEN_PORT, MANIFEST, OPEN_PORT, WORK, Api, Cluster, ConfigMap, Node
from old_history import WEEKLY_PORT, old_history
from traffic import Probe

# One percent of the soak is a round of batches, and a restart of the API server.
BATCHES = 10
LOCAL_PODS, TENANTS, TENANT_PODS = 35, 5, 20  # in a batch
ROUNDS_PER_ROTATION = 10
OLD_JOBS = 18000
GROWTH_MAX_BYTES = 256_000
MEMORY_MIN_PERCENT = 50  # a fifth of the run must hold one cycle of the history's eviction
ADDRESSES = 256
ADD_PAIRS, ADD_RATIO_MAX = 200, 1.2
SHIPPED = MANIFEST["ConfigMap"]["data"]


def output(node: Node, *command: str) -> str:
    done = node.run(*command)
    done.check_returncode()
    return done.stdout


def status(node: Node) -> Any:
    if node.agent.poll() is not None:
        sys.exit(f"FAIL: the agent of {node.name} has ended with {node.agent.returncode}")
    return json.loads(node.run("loden", "status", "--json").stdout or "{}")


def has_applied(node: Node, n_peers: int, n_policies: int) -> bool:
    now = status(node)
    policies = now.get("network_policy") or {}
    return (now.get("peers"), policies.get("policies"), policies.get("in_force")) == (n_peers, n_policies, True)


def memory_bytes(pid: int) -> int:
    return int(re.findall(r"Anonymous: *(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text())[0]) * 1024


def children(pid: int) -> list[int]:
    found = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, check=False)
    return [int(word) for word in found.stdout.split()]


def inventory(node: Node) -> Counter[str]:
    """Counts what must not accumulate. It leaves out what the kernel expires by itself."""
    found: Counter[str] = Counter()
    found["child processes"] = len(children(node.agent.pid))
    for command in ("ip -o link", "ip -o addr", "ip route show table all", "ip rule", "ip neigh show nud permanent",
                    "bridge fdb show state permanent", "tc qdisc"):
        found[command] = output(node, *command.split()).count("\n")
    for item in json.loads(output(node, "nft", "-j", "list", "ruleset"))["nftables"]:
        (kind, content), = item.items()
        if "loden" in content.get("table", "") or "flannel" in content.get("table", ""):
            found[f"nft {kind}s"] += 1
            if "timeout" not in content:
                found["nft elements"] += len(content.get("elem", []))
    descriptors = node.run("grep", "-rhs", "", *(f"/proc/{pid}/fdinfo" for pid in
                                                 [node.agent.pid, *children(node.agent.pid)])).stdout
    found["descriptors"] = descriptors.count("mnt_id:")
    found["inotify watches"] = descriptors.count("inotify wd:")
    for line in node.run("find", "/run", str(node.disk), "-printf", "%k %f\n").stdout.splitlines():
        size_kib, name = line.split(" ", 1)
        if name not in ("flows", "history", "history.old"):  # these are bounded stores
            found["files"] += 1
            found["KiB in files"] += int(size_kib)
    return found


class Soak:
    def __init__(self, variant: str) -> None:
        self.cluster, self.plane = Cluster(0, SHIPPED, False), ControlPlane()
        self.config = SHIPPED | {"flow-history": "7d"}
        if variant == "lsan":
            self.config["FLANNELD_SANDBOX"] = "false"  # the leak check needs ptrace(2)
        self.peer = self.boot(2, SHIPPED | {"network-policy": "off", "cluster-network-policy": "off"})
        self.node = self.boot(1, self.config)
        self.restart_with_history(variant)
        # The agent creates this veth pair for its first forwarding probe, which churn can delay for minutes.
        # If that happened after the first inventory, the pair would count as a leak.
        wait_for("the agent creates vethloden", lambda: "vethloden" in output(self.node, "ip", "-o", "link"))
        self.helpers = [pid for pid in children(self.node.agent.pid)
                        if self.node.run("cat", f"/proc/{pid}/comm").stdout.startswith("loden-")]
        self.runtime = Runtime(self.node)
        self.pool = self.runtime.pool(4)
        self.memory: list[int] = []  # after each batch
        self.n_retries = 0
        self.has_failed = False

    def boot(self, number: int, config: ConfigMap) -> Node:
        node = Node(number, Api(), self.cluster.traffic, config, False)
        wait_for(f"the pods of {node.name} start", lambda: node.sync() or node.pods["new"].addresses)
        return node

    def restart_with_history(self, variant: str) -> None:
        self.node.agent.terminate()
        self.node.agent.wait()
        (self.node.disk / "lib/loden/flows").write_text(old_history(OLD_JOBS, int(time.time())))
        build, programs, path = Path(os.environ["BUILD"]), WORK / "programs", os.environ["PATH"]
        programs.mkdir()
        shutil.copy(build / (f"tests/long/soak/loden-{variant}" if variant else "loden"), programs / "loden")
        shutil.copy(build / "loden-cni", programs)
        os.environ["PATH"] = f"{programs}:{path}"
        self.node.restart_agent()
        os.environ["PATH"] = path
        wait_for("the old history opens whole",
                 lambda: self.node.run("loden", "flows", "--export").stdout.count("\nflow w/") == OLD_JOBS + 1)

    def judge(self, holds: bool, what: str) -> None:
        print(f"{'ok' if holds else 'FAIL'}: {what}")
        self.has_failed |= not holds

    def connect(self, pods: list[Any]) -> None:
        """Each pod calls the server of this node or of the other. One also tries a forbidden port."""
        servers = [node.pods["server"].addresses[4] for node in (self.node, self.peer)]
        probes = [Probe(pod["metadata"]["name"], f"/proc/{self.node.init.pid}/root{Runtime.netns(pod)}",
                        servers[i % 2], OPEN_PORT) for i, pod in enumerate(pods)]
        probes.append(Probe("the forbidden port", probes[0].netns, servers[0], FORBIDDEN_PORT, allowed=False))
        if wrong := self.cluster.traffic.run_quickly(probes):
            self.judge(False, f"connections: {sorted(wrong)}")

    def run_batch(self, n: int) -> None:
        others = [item for i in range(TENANTS) for item in tenant(n * TENANTS + i, TENANT_PODS)]
        pods = [local_pod(n * LOCAL_PODS + i, self.node.name) for i in range(LOCAL_PODS)]
        self.plane.put(pods)
        started = self.pool.map_async(self.runtime.start, pods)
        self.plane.put(others)
        wait_for("the agent applies the new Nodes and policies",
                 lambda: has_applied(self.node, 1 + TENANTS, 1 + TENANTS))
        addresses, n_failures = zip(*started.get())
        self.n_retries += sum(n_failures)
        pods = [running(pod, address) for pod, address in zip(pods, addresses)]
        self.plane.put(pods)
        self.connect(pods)
        deleted = self.pool.map_async(self.runtime.delete, pods)
        self.plane.delete(others[::-1])
        deleted.get()
        self.plane.delete(pods)
        self.memory.append(sum(map(memory_bytes, [self.node.agent.pid, *self.helpers])))

    def run_round(self, n: int) -> None:
        began = time.monotonic()
        for batch in range(BATCHES):
            self.run_batch(n * BATCHES + batch)
        n_records = output(self.node, "loden", "flows", "--export").count("\nflow ")
        if n % ROUNDS_PER_ROTATION == 0:
            self.plane.rotate()
        restarted = time.monotonic()
        self.plane.restart()
        wait_for("the agent misses the API server", lambda: not has_applied(self.node, 1, 1))
        wait_for("the agent is back", lambda: has_applied(self.node, 1, 1))
        print(f"round {n + 1}: {min(self.memory[-BATCHES:]) // 1000} to {max(self.memory[-BATCHES:]) // 1000} kB, "
              f"{n_records} records; churn {restarted - began:.0f} s, restart {time.monotonic() - restarted:.0f} s")

    def judge_memory(self) -> None:
        """Compares the 90th percentiles, because a full history shrinks by a tenth and fills again."""
        fifth = len(self.memory) // 5
        early, late = (sorted(self.memory[i * fifth:][:fifth])[fifth * 9 // 10] for i in (1, 4))
        self.judge(late - early < GROWTH_MAX_BYTES,
                   f"memory grows by {(late - early) // 1000} kB, from {early // 1000} kB")

    def settled_inventory(self) -> Counter[str]:
        before = inventory(self.node)
        time.sleep(5)
        return before if inventory(self.node) == before else self.settled_inventory()

    def judge_inventory(self, before: Counter[str]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while (after := inventory(self.node)) - before and time.monotonic() < deadline:
            time.sleep(5)
        for what in after:
            self.judge(after[what] <= before[what], f"{what}: {before[what]}, then {after[what]}")

    def judge_history(self) -> None:
        history = output(self.node, "loden", "flows", "--export")
        self.judge(f" 6 {WEEKLY_PORT} " in history, "the weekly CronJob still has its record")
        self.judge(" Job own-" in history and "gap no-names" not in history, "new pods keep their names")

    def judge_add(self) -> None:
        """Alternates between the aged node and a fresh one, so that other load slows both alike. Both first use
        each address once, because an ADD at a recently used address also deletes its connections."""
        fresh = self.boot(3, self.config)
        runtimes = {node.name: Runtime(node) for node in (self.node, fresh)}
        pools = {name: runtime.pool(1) for name, runtime in runtimes.items()}
        times: dict[str, list[float]] = {name: [] for name in runtimes}
        for first in range(0, 2 * (ADDRESSES + ADD_PAIRS), 20):
            names = list(runtimes) * 10
            pods = [local_pod(first + i, name) for i, name in enumerate(names)]
            self.plane.put(pods)
            time.sleep(0.3)
            for name, pod in zip(names, pods):
                times[name].append(pools[name].apply(runtimes[name].add, [pod])[1])
                pools[name].apply(runtimes[name].delete, [pod])
            self.plane.delete(pods)
        aged_ms, fresh_ms = (1000 * statistics.median(of_node[ADDRESSES:]) for of_node in times.values())
        self.judge(aged_ms <= ADD_RATIO_MAX * fresh_ms,
                   f"an ADD takes {aged_ms:.1f} ms, and {fresh_ms:.1f} ms on a fresh node")

    def judge_exit(self) -> None:
        self.node.agent.terminate()
        code = self.node.agent.wait()
        print(*(WORK / "agent-a.log").read_text().partition("LeakSanitizer")[1:], sep="", end="")
        self.judge(code == 0, f"the agent exits with {code}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev soak age", description=__doc__)
    parser.add_argument("--percent", type=int, default=100, choices=range(1, 101), metavar="1..100")
    parser.add_argument("--agent", choices=["lsan", "leaky"], help="with LeakSanitizer, or with a planted leak")
    options = parser.parse_args()
    soak = Soak(options.agent)
    for n in range(options.percent):
        soak.run_round(n)
        if n == options.percent // 5:
            before = soak.settled_inventory()
    n_batches = options.percent * BATCHES
    print(f"{n_batches * LOCAL_PODS} local pods ({soak.n_retries} retries), {n_batches * TENANTS * TENANT_PODS} remote "
          f"pods, {n_batches * TENANTS} namespaces, policies and Nodes, {options.percent} API restarts, "
          f"{soak.plane.n_rotations} rotations")
    print(f"watch restarts: {status(soak.node)['watch_restarts']}")
    if options.agent != "lsan" and options.percent >= MEMORY_MIN_PERCENT:
        soak.judge_memory()
    else:
        print(f"memory is not judged: that needs the shipped allocator, and {MEMORY_MIN_PERCENT} percent")
    soak.judge_inventory(before)
    soak.judge_history()
    if options.agent != "lsan":
        soak.judge_add()
    soak.judge_exit()
    sys.exit(soak.has_failed)


main()
