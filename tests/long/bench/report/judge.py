#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Records the rows of a bench in the file of its run, and prints them with their verdicts. ../run calls this.

The exit code is 1 if a bench is broken, or a row is below its floor. A missed target does not change it.
"""
import argparse
import datetime
import fcntl
import hashlib
import os
import platform
import re
import subprocess
import sys
import time
from pathlib import Path

import targets
from results import Bench, Row, Run, add_rows, is_below_floor, is_missed, load_run, ratio_text
from targets import Table, Target

COLUMNS = "{:<50} {:>13} {:>13} {:<14} {:>7} {:>17}  {:<9} {:<6} {:<9} {}"


def number(value: float) -> str:
    return f"{value:.0f}" if value >= 100 else f"{value:.3g}"


def verdict(row: Row, target: Target, floors_apply: bool) -> str:
    words = []
    if target.must:
        words.append("MISSED" if is_missed(row, target) else "met")
    if target.goal and target.goal.holds(row.ours, row.ratio):
        words.append("goal reached")
    if floors_apply and is_below_floor(row, target):
        words.append("BELOW THE FLOOR")
    return ", ".join(words)


def print_row(row_id: str, row: Row, target: Target, floors_apply: bool) -> None:
    unit = "" if target.unit == "count" else f" {target.unit}"
    text = number if row.ratio is None else ratio_text
    print(COLUMNS.format(row_id, number(row.ours) + unit, "" if row.theirs is None else number(row.theirs) + unit,
                         "" if row.theirs is None else target.against, "" if row.ratio is None else ratio_text(row.ratio),
                         "..".join(map(text, row.spread)) if row.spread else "one sample",
                         *(str(bound or "-") for bound in (target.must, target.goal, target.floor)),
                         verdict(row, target, floors_apply)).rstrip())


def judge(name: str, bench: Bench, table: Table) -> bool:
    """Prints the bench, and returns whether it passes."""
    floors_apply = not bench.reduced
    errors = bench.errors + [f"{row_id}: targets.txt has no entry" for row_id in bench.rows if row_id not in table.targets]
    rows = [(row_id, bench.rows[row_id], table.targets[row_id]) for row_id in table.ids_of(name) if row_id in bench.rows]
    print(COLUMNS.format(name, "Loden", "against", "", "ratio", "spread", "must", "goal", "floor", "").rstrip())
    for row_id, row, target in rows:
        print_row(row_id, row, target, floors_apply)
        if row_id in table.lowered:
            print("    lowered from {}: {}".format(*table.lowered[row_id]))
    for error in errors:
        print(f"BROKEN: {error}")
    missed = sum(is_missed(row, target) for _, row, target in rows)
    met = sum(target.must is not None for _, _, target in rows) - missed
    size = "" if floors_apply else f"; reduced by {' '.join(bench.reduced)}, so floors do not apply"
    print(f"{name}: {met} met, {missed} MISSED; {bench.seconds} s, at a load of {bench.load}{size}\n")
    return not errors and not (floors_apply and any(is_below_floor(row, target) for _, row, target in rows))


def this_machine() -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    linux = ".".join(platform.release().split(".")[:2])
    return f"{os.cpu_count()} cores ({model[1] if model else platform.machine()}), Linux {linux}"


def this_commit() -> str:
    try:
        return targets.git("describe", "--always", "--dirty", "--exclude=*").strip()
    except (OSError, subprocess.CalledProcessError):
        return "unknown"


def continued_run(path: Path, build: Path) -> Run:
    """The run in the file if it has the same programs and machine, or else a new one."""
    programs = hashlib.sha256((build / "loden").read_bytes() + (build / "loden-cni").read_bytes()).hexdigest()[:16]
    new = Run(programs, this_machine())
    if not path.exists():
        return new
    try:
        old = load_run(path)
        if (old.programs, old.machine) == (new.programs, new.machine):
            return old
    except (ValueError, TypeError):
        pass  # the format of an earlier version
    print(f"{path} was from other programs or another machine. It is now {path.rename(f'{path}.old')}.")
    return new


def record(options: argparse.Namespace, table: Table) -> bool:
    bench = Bench(this_commit(), datetime.date.today().isoformat(), options.seconds, options.load,
                  options.exit_code, int(time.time()))
    if options.exit_code:
        bench.errors.append(f"the bench ended with the exit code {options.exit_code}")
    add_rows(bench, options.bench, options.rows.read_text().splitlines(), table)
    with open(f"{options.file}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        run = continued_run(options.file, options.build)
        run.benches[options.bench] = bench
        new = Path(f"{options.file}.new")
        new.write_text(run.to_json())
        new.replace(options.file)
    return judge(options.bench, bench, table)


def show(options: argparse.Namespace, table: Table) -> bool:
    if not options.file.exists():
        sys.exit(f"there is no {options.file}: run ./dev bench first")
    run = load_run(options.file)
    passed = [judge(name, bench, table) for name, bench in run.benches.items()]
    print(f"{run.machine}. Not run: {' '.join(name for name in table.benches() if name not in run.benches) or 'nothing'}")
    return all(passed)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(required=True)
    showing, recording = commands.add_parser("show"), commands.add_parser("record")
    for command, function in (showing, show), (recording, record):
        command.set_defaults(function=function)
        command.add_argument("file", type=Path)
    recording.add_argument("bench")
    recording.add_argument("rows", type=Path)
    for name, kind in ("--build", Path), ("--exit-code", int), ("--seconds", int), ("--load", float):
        recording.add_argument(name, type=kind, required=True)
    options = parser.parse_args()
    return 0 if options.function(options, targets.load()) else 1


if __name__ == "__main__":
    sys.exit(main())
