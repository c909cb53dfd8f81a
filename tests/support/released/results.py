#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of commands.txt with a kubectl plugin, and prints their exit codes and JSON.

    results.py PLUGIN STATE live|recorded

stable.jq makes the input of compare.py from that. $IMAGE is the image for `check`.
"""
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any, Iterator

HERE = Path(__file__).parent
LIMIT_S = 600  # for one command


def commands(state: str, is_live: bool) -> Iterator[str]:
    for line in (HERE / "commands.txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        where, command = line.split(maxsplit=1)
        states = where.split(",")
        if (state in states or "all" in states) and (is_live or "live" not in states):
            yield command


def result(plugin: str, state: str, command: str) -> dict[str, Any]:
    words = [os.environ["IMAGE"] if word == "IMAGE" else word for word in shlex.split(command)]
    is_page = words[0] == "report"
    words += [] if is_page else ["-o", "json"]
    words += ["--timeout", "8s"] if state == "node-off" else []
    run = subprocess.run([plugin, *words], cwd=HERE / "inputs", stdin=subprocess.DEVNULL, capture_output=True,
                         text=True, timeout=LIMIT_S, check=False)
    print(f"{state}: {command}: exit code {run.returncode}\n{run.stderr}", end="", file=sys.stderr)
    if not run.stdout:
        return {"exit_code": run.returncode}
    return {"exit_code": run.returncode, "json": "a page" if is_page else json.loads(run.stdout)}


def main(plugin: str, state: str, mode: str) -> None:
    results = {f"{state}: {command}": result(plugin, state, command) for command in commands(state, mode == "live")}
    json.dump(results, sys.stdout, indent=1)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 4 else __doc__)
