#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the recorded kubectl's rules for one state of states.txt: rules.py STATE"""
import sys
from pathlib import Path

HERE = Path(__file__).parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parents[1] / "quick/kubectl"))
import run  # noqa: E402

setups = {"": (setup := run.Setup())}
for line in (HERE / "states.txt").read_text().splitlines():
    if line.startswith("== "):
        setup = setups[line.removeprefix("== ")] = run.Setup()
    else:
        setup.read(line, HERE)
print(run.with_times("\n".join(setups[sys.argv[1]].before(setups[""]).rules)))
