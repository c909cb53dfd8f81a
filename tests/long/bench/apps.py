#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the CPU time of a request to nginx and to Redis, in several networks at the same time.

    apps.py DIRECTORY [NAME CLIENT_NAMESPACE SERVER_NAMESPACE ADDRESS:PORT AGENT_PID,…]…

All clients and servers share one core, so each network meets the same machine. The time is that of client, server
and the network's agents. Prints "app PROGRAM NAME MICROSECONDS" for each round.
"""
import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

ROUNDS = 5  # after one that warms up
CONNECTIONS = "16"
NGINX_CONF = """daemon off; master_process off; pid {directory}/pid; events {{}}
http {{ access_log off; sendfile on; server {{ listen {port}; root {directory}; }} }}
"""
PAGE_BYTES = 612  # as nginx's welcome page


@dataclass
class Network:
    name: str
    client_namespace: str
    server_namespace: str
    address: str
    agents: str


def start(namespace: str, command: list[str]) -> subprocess.Popen[str]:
    return subprocess.Popen(["nsenter", f"--net={namespace}", *command], stdout=subprocess.PIPE, text=True)


def server_command(program: str, network: Network) -> list[str]:
    port = network.address.split(":")[1]
    if program == "redis":
        return ["redis-server", "--port", port, "--save", "", "--protected-mode", "no", "--loglevel", "warning"]
    directory = Path(sys.argv[1], f"nginx-{network.name}")
    directory.mkdir()
    (directory / "index.html").write_text("x" * PAGE_BYTES)
    (directory / "conf").write_text(NGINX_CONF.format(directory=directory, port=port))
    return ["nginx", "-e", "stderr", "-c", str(directory / "conf")]


def client_command(program: str, network: Network) -> list[str]:
    host, port = network.address.split(":")
    if program == "redis":
        return ["redis-benchmark", "-h", host, "-p", port, "-c", CONNECTIONS, "-n", "40000", "-t", "get"]
    return ["wrk", "-t1", "-c", CONNECTIONS, "-d4", "--timeout", "9", f"http://{network.address}/index.html"]


def cpu_s(pid: int | str) -> float:
    """Returns the time of all threads of a process, and of its children that have ended."""
    threads_ns = sum(int(file.read_text().split()[0]) for file in Path(f"/proc/{pid}/task").glob("*/schedstat"))
    children_ticks = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[13:15]
    return threads_ns / 1e9 + sum(map(int, children_ticks)) / os.sysconf("SC_CLK_TCK")


def finish(client: subprocess.Popen[str]) -> tuple[int, float]:
    """Waits for a client, and returns its number of requests and its CPU time."""
    assert client.stdout
    output = client.stdout.read()
    _, status, usage = os.wait4(client.pid, 0)
    requests = re.search(r"(\d+) requests (in|completed)", output)
    if status or not requests or re.search("Socket errors|Non-2xx", output):
        sys.exit(f"FAIL: {client.args}: {output}")
    return int(requests[1]), usage.ru_utime + usage.ru_stime


def measure_round(program: str, networks: list[Network], servers: list[subprocess.Popen[str]]) -> list[float]:
    def server_side_s() -> list[float]:
        return [sum(map(cpu_s, [server.pid, *network.agents.split(",")])) for network, server in zip(networks, servers)]
    before = server_side_s()
    clients = [start(network.client_namespace, client_command(program, network)) for network in networks]
    results = [finish(client) for client in clients]
    return [(client_s + now - was) / n * 1e6 for (n, client_s), was, now in zip(results, before, server_side_s())]


def main() -> None:
    words = sys.argv[2:]
    networks = [Network(*words[at:at + 5]) for at in range(0, len(words), 5)]
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    for program in "nginx", "redis":
        servers = [start(network.server_namespace, server_command(program, network)) for network in networks]
        try:
            time.sleep(1)
            measure_round(program, networks, servers)
            for _ in range(ROUNDS):
                for network, cost_us in zip(networks, measure_round(program, networks, servers)):
                    print(f"app {program} {network.name} {cost_us:.2f}")
        finally:
            for server in servers:
                server.terminate()
                server.wait()


if __name__ == "__main__":
    main()
