#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the alerts that a rule file fires, with all their labels, as the input of compare.py. It needs promtool.

    alerts.py RULES                           for the series of tests/long/prometheus/alerts.yml
    alerts.py RULES CASE NODE=METRICS_FILE…   for nodes that serve these metrics for an hour; an empty file is no answer
"""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

Series = list[dict[str, str]]

SCENARIOS = Path(__file__).parents[2] / "long/prometheus/alerts.yml"
# What the PodMonitor of docs/monitoring.md adds, and a label of the user's own.
TARGET = 'namespace="kube-flannel",container="kube-flannel",env="production",'
FIRED = 'max_over_time(ALERTS{alertstate="firing"}[2h])'


def fired(rules: Path, series: Series) -> list[dict[str, str]]:
    """promtool prints the result of a query only if it is unexpected, so this expects none."""
    scraped = [row | {"series": row["series"].replace(' namespace="kube-flannel"', "").replace("{", "{" + TARGET, 1)}
               for row in series]
    test = {"interval": "1m", "input_series": scraped, "promql_expr_test": [{"expr": FIRED, "eval_time": "90m"}]}
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump({"rule_files": [str(rules.resolve())], "tests": [test]}, file)
        file.flush()
        run = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, check=False)
    output = run.stdout + run.stderr
    _, is_unexpected, samples = output.partition(" got: ")
    if run.returncode and not is_unexpected:
        sys.exit(output)
    alerts = [dict(re.findall(r'(\w+)="([^"]*)"', labels)) for labels in re.findall(r"\{(.*?)\}", samples)]
    return [{"name": alert.pop("alertname")} | alert for alert in alerts if alert.pop("alertstate")]


def served(node: str, metrics: str) -> Series:
    samples = re.findall(r"^(loden_\w+)(?:\{(.*)\})? (\S+)$", metrics, re.MULTILINE)
    target = f'job="loden",instance="{node}",pod="agent-{node}"'
    return [
        {"series": f"{name}{{{target},{labels}}}", "values": f"{value}x60"}
        for name, labels, value in [*samples, ("up", "", 1 if samples else 0)]
    ]


def main(rules: str, case: str = "", *nodes: str) -> None:
    if case:
        files = dict(node.split("=", 1) for node in nodes)
        cases = {case: [row for node, file in files.items() for row in served(node, Path(file).read_text())]}
    else:
        cases = {test["name"]: test["input_series"] for test in yaml.safe_load(SCENARIOS.read_text())["tests"]}
    json.dump({f"{name}: alerts": fired(Path(rules), series) for name, series in cases.items()}, sys.stdout, indent=1)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
