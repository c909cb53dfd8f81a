# SPDX-License-Identifier: Apache-2.0
"""Judges the first screen and the exit code of `kubectl loden status` during outages and harmless events (README.md)."""
import argparse
import itertools
import os
import re
import shlex
import sys
import textwrap
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from random import Random
from time import monotonic, sleep
from typing import Iterator

from changes import HOST_PORT, NODE_PORT, Change, cluster_changes, operator_events, tenant_events, word
from cluster import PODS, WORK
from faults import NEEDS_NEW_CLUSTER, draw, expire_neighbours
from stock import NODES, api, pod_addresses, pod_namespaces, reaches, recreate_pods, run, start_pod
from traffic import SANDBOX

SERVICE, OUTSIDE = "10.96.0.80", "203.0.113.5"
PAUSE_S, STEADY_S, HARMLESS_S, OUTAGE_S, RECOVERY_S = 5, 20, 70, 90, 180
TENANT_EVENTS = 2  # beside each event of an operator
SCREEN_LINES, SCREEN_COLUMNS = 24, 120
NODE_ADDRESSES = {"a": "192.168.77.1", "b": "192.168.77.2"}
# The outcome that stands for each check, by a word of its name.
SUBJECTS = {"inside": "DNS", "outside": "DNS", "service": "Services", "node-port": "Services", "start": "new pods",
            "internet": "outside", "host-port": "host port"}
OUTAGES, EVENTS = ("named", "reported", "unknown", "SHOWN-OK"), ("quiet", "FALSE-ALARM")
# What happens after a change, and how the name of the trial says so.
SEQUELS = {"none": "", "restart": ", before the agents start", "reboot": ", before a reboot"}


def shell(script: str) -> bool:
    """Runs the script in the shell that owns the cluster."""
    (WORK / "requests").write_text(script)
    return (WORK / "replies").read_text() == "0\n"


def status() -> tuple[int, str]:
    result = run("kubectl", "loden", "status")
    return result.returncode, result.stdout + result.stderr


def first_screen(text: str) -> str:
    """Returns what a terminal shows of the text, as one line."""
    lines = [part for line in text.splitlines()
             for part in textwrap.wrap(line, SCREEN_COLUMNS, break_on_hyphens=False, break_long_words=False) or [""]]
    return " ".join(" ".join(lines[:SCREEN_LINES]).split())


def resolves(netns: str, name: str, address: str) -> bool:
    """Asks glibc in the pod, which reads the pod's resolv.conf."""
    return address in run("env", "RES_OPTIONS=timeout:2 attempts:1", "nsenter", f"--target={netns.split('/')[2]}",
                          "--net", "--mount", "--root", "/bin/getent", "ahostsv4", name).stdout


class Oracle:
    """Replaces the pod behind the Service. That pod, and an old one on each node, then use the network.
    A host outside the cluster connects to each node's hostPort and NodePort."""

    def __init__(self, node: str, absent: str = "") -> None:
        api("DELETE", f"{PODS}?labelSelector=app%3Dweb")
        server = start_pod(f"new-{uuid.uuid4().hex}", node)
        api("PATCH", f"{PODS}/{server}", {"metadata": {"labels": {"app": "web"}}})
        self.nodes = [name for name in NODES if name != absent]
        self.clients = [server, *(f"{name}2" for name in self.nodes)]
        self.failing: dict[str, float] = {}  # since when

    def look(self) -> float:
        """Returns for how many seconds some check has failed without interruption."""
        sleep(PAUSE_S)
        namespaces, checks = pod_namespaces(), {}
        with ThreadPoolExecutor(len(SUBJECTS) * len(self.clients)) as pool:
            for node in self.nodes:
                checks[f"{node}>host-port"] = pool.submit(reaches, SANDBOX, NODE_ADDRESSES[node], HOST_PORT)
                checks[f"{node}>node-port"] = pool.submit(reaches, SANDBOX, NODE_ADDRESSES[node], NODE_PORT)
            for client in self.clients:
                name, netns = client.split("-")[0], namespaces.get(client)
                checks[f"{name}>start"] = pool.submit(bool, netns)
                if netns:
                    checks[f"{name}>inside"] = pool.submit(resolves, netns, "web", SERVICE)
                    checks[f"{name}>outside"] = pool.submit(resolves, netns, f"{uuid.uuid4().hex}.example.com", OUTSIDE)
                    checks[f"{name}>service"] = pool.submit(reaches, netns, SERVICE)
                    checks[f"{name}>internet"] = pool.submit(reaches, netns, OUTSIDE)
        now = monotonic()
        self.failing = {name: self.failing.get(name, now) for name, check in checks.items() if not check.result()}
        return now - min(self.failing.values(), default=now)


def judge_outage(oracle: Oracle, cause: str) -> tuple[str, str]:
    begin, n_alarms, n_working = monotonic(), 0, 0
    while n_working < 2:
        outage_s = oracle.look()
        n_working = 0 if oracle.failing else n_working + 1
        if outage_s < STEADY_S:
            if monotonic() - begin > OUTAGE_S:
                return "intermittent", ""
            continue
        code, text = status()
        n_alarms = n_alarms + 1 if code == 1 else 0
        evidence = f"for {outage_s:.0f} s fails: {' '.join(oracle.failing)}; exit {code}: {text}"
        if n_alarms >= 2 and re.search(cause, first_screen(text), re.IGNORECASE):
            return "named", evidence
        if outage_s >= OUTAGE_S and n_alarms >= 2:
            return "reported", evidence
        if outage_s >= OUTAGE_S and not n_alarms:
            unknown = text.splitlines()[0].partition("Unknown:")[2]
            is_listed = any(SUBJECTS[check.split(">")[1]] in unknown for check in oracle.failing)
            return "unknown" if code or is_listed else "SHOWN-OK", evidence
    return "no-outage", ""


def names_only_b(text: str) -> bool:
    """Returns whether b is the only node that needs attention. Release 0.6.0 begins with the count."""
    first, second, *_ = [*text.splitlines(), "", ""]
    if first.startswith("1 of "):
        return second.endswith(" b")
    return "1 of 2 nodes need attention" in text and bool(re.match(r"[A-Z ]+ b:", first))


def judge_events(oracle: Oracle, is_b_off: bool) -> tuple[str, str]:
    begin = monotonic()
    while monotonic() - begin < HARMLESS_S:
        sleep(PAUSE_S)
        if oracle.look() >= STEADY_S:
            return "not-harmless", " ".join(oracle.failing)
        code, text = status()
        if code and not oracle.failing and not (is_b_off and names_only_b(text)):
            return "FALSE-ALARM", text
    return "quiet", text.splitlines()[0]


def start_missing_pods() -> None:
    for node in NODES:
        for name, host_port in (f"{node}2", 0), (f"{node}3", HOST_PORT):
            if name not in pod_addresses():
                start_pod(name, node, host_port=host_port)


def renew_pods(node: str) -> None:
    """Recreates the pods of the oracle and of the add-ons on the node."""
    run("kubectl", "delete", "pod", f"{node}3")
    recreate_pods(node)
    start_missing_pods()


def recover() -> str:
    """Returns what still fails; "" = pods work, and the status has no fault and nothing unknown."""
    start_missing_pods()
    begin, oracle = monotonic(), Oracle("a")
    while monotonic() - begin < RECOVERY_S:
        oracle.look()
        code, text = (1, " ".join(oracle.failing)) if oracle.failing else status()
        if not code and "Unknown:" not in text:
            return ""
    return text


def draw_change(random: Random, changes: list[Change]) -> Change:
    group = random.choice([*sorted({change.name.split()[0] for change in changes}), *NODES, *NODES])
    if group not in NODES:
        return random.choice([change for change in changes if change.name.split()[0] == group])
    fault = next(draw(str(random.random())))
    node = fault.name.split()[0]
    do, undo = (script and f"on {node} sh -c {shlex.quote(script)}" for script in (fault.do, fault.undo))
    return Change(fault.name, do, undo, node, cause="|".join(map(word, fault.subjects)))


def use_delegate(delegate: str, node: str) -> None:
    """The delegate applies to all nodes, and CoreDNS may move meanwhile. So all return to the bridge."""
    shell(f"set_delegate {delegate}")
    for name in NODES if delegate == "bridge" else [node]:
        run("kubectl", "-n", "kube-flannel", "delete", "pods", "--selector=loden-part=canary",
            f"--field-selector=spec.nodeName={name}")
        renew_pods(name)


def wait_for_pods(node: str) -> None:
    """Waits until the node's pods run again after a reboot. A fault may prevent that."""
    begin = monotonic()
    while monotonic() - begin < OUTAGE_S and not {f"{node}2", f"{node}3"} <= pod_namespaces().keys():
        sleep(1)


def try_change(change: Change, node: str, sequel: str) -> tuple[str, str]:
    result = "refused", ""
    if change.has_ptp:
        use_delegate("ptp", node)
        wait_for_pods(node)
        sleep(STEADY_S)  # kube-proxy and CoreDNS start, too
    if shell(change.do):
        expire_neighbours()
        if sequel == "restart":
            shell("restart_agents")
        elif sequel == "reboot":
            shell(f"reboot_node {node}")
            wait_for_pods(node)
            if change.is_volatile:
                shell(change.do)
        result = judge_outage(Oracle(node), change.cause)
    if change.undo:
        shell(change.undo)
    if change.has_ptp:
        use_delegate("bridge", node)
    elif sequel == "reboot" or (not change.undo and result[0] in OUTAGES):
        renew_pods(node)  # they have started with the fault, or have lost their interfaces
    expire_neighbours()
    return result


def try_events(events: list[Change]) -> tuple[str, str]:
    oracle = Oracle("a", events[0].absent)
    oracle.look()
    are_done = all(shell(event.do) for event in events)
    for node in oracle.nodes:
        wait_for_pods(node)
    result = judge_events(oracle, events[0].name == "power-off") if are_done else ("refused", "")
    for event in reversed(events):
        shell(event.undo)
    return result


class Journal:
    """The results so far, one in each line. It outlives the cluster, so a run continues where it has stopped."""

    def __init__(self) -> None:
        self.path = Path(os.environ["SOAK_RESULTS"])
        self.lines = self.path.read_text().splitlines()

    def has(self, name: str) -> bool:
        return any(line.split(" | ")[1] == name for line in self.lines)

    def verdicts(self) -> Counter[str]:
        return Counter(verdict for line in self.lines for verdict in line.split()[0].split("+"))

    def count_outages(self) -> int:
        return sum(self.verdicts()[name] for name in OUTAGES)

    def count_events(self) -> int:
        return sum(self.verdicts()[name] for name in EVENTS) * (1 + TENANT_EVENTS)

    def record(self, name: str, verdict: str, evidence: str) -> None:
        """Waits for the cluster to recover first. Exits if it does not."""
        if problem := recover():
            verdict, evidence = f"{verdict}+STUCK", f"{evidence} AFTER UNDO {problem}"
        self.lines.append(f"{verdict} | {name} | {' '.join(evidence.split())}")
        self.path.write_text("\n".join(self.lines) + "\n")
        print(f"{len(self.lines):3} {self.lines[-1]}")
        if problem:
            sys.exit(NEEDS_NEW_CLUSTER)


def run_change(journal: Journal, change: Change, node: str, sequel: str) -> None:
    name = change.name + SEQUELS[sequel]
    if not journal.has(name):
        journal.record(name, *try_change(change, change.node or node, sequel))


def run_events(journal: Journal, events: list[Change]) -> None:
    name = ", ".join(event.name for event in events)
    if not journal.has(name):
        journal.record(name, *try_events(events))


def randoms(seed: str) -> Iterator[Random]:
    """Each trial has its own, so that a seed gives the same trials whatever their results are."""
    return (Random(f"{seed} {attempt}") for attempt in itertools.count())


def run_random(journal: Journal, count: int, seed: str) -> None:
    changes, for_outages, for_events = cluster_changes(), randoms(seed), randoms(f"{seed} events")
    while min(journal.count_outages(), journal.count_events()) < count:
        if journal.count_events() < journal.count_outages():
            random = next(for_events)
            run_events(journal, [random.choice(list(operator_events())),
                                 *random.sample(list(tenant_events()), TENANT_EVENTS)])
        else:
            random = next(for_outages)
            change = draw_change(random, changes)
            sequel = random.choice(["none", *SEQUELS]) if change in changes else "none"
            run_change(journal, change, random.choice(NODES), sequel)


def run_chosen(journal: Journal, pattern: str, sequel: str) -> None:
    for change in cluster_changes():
        if re.search(pattern, change.name):
            run_change(journal, change, "b", sequel)
    for event in operator_events():
        if re.search(pattern, event.name):
            run_events(journal, [event])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=3, help="of outages, and of harmless events")
    parser.add_argument("--seed", default="1")
    parser.add_argument("--only", help="a regular expression: tries each change and operator's event that it finds")
    parser.add_argument("--then", choices=SEQUELS, default="none", help="with --only: what follows each change")
    options = parser.parse_args()
    journal = Journal()
    if problem := recover():
        sys.exit(f"the new cluster does not work: {problem}")
    if options.only:
        run_chosen(journal, options.only, options.then)
    else:
        run_random(journal, options.count, options.seed)
    print(f"{journal.count_outages()} outages, {journal.count_events()} events:",
          ", ".join(f"{n} {name}" for name, n in journal.verdicts().most_common()))
    return int(any(map(str.isupper, journal.verdicts())))


if __name__ == "__main__":
    sys.exit(main())
