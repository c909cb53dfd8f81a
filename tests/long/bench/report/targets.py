#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Reads ../targets.txt. As a program, it limits the targets, and checks that none is weaker than in an earlier commit."""
import re
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

PATH = Path(__file__).resolve().parent.parent / "targets.txt"
ESTABLISHED = ["packets", "round-trips", "tcp"]
KINDS = [*ESTABLISHED, "connections"]
MAX_TARGETS = 60  # so that the list of misses is short enough to be read


@dataclass(frozen=True)
class Bound:
    """The least ratio, or else the greatest figure."""
    is_ratio: bool
    value: float

    def __str__(self) -> str:
        return f"{self.value:.10g}x" if self.is_ratio else f"<={self.value:.10g}"

    def holds(self, figure: float, ratio: float | None) -> bool:
        if self.is_ratio:
            return ratio is not None and ratio >= self.value
        return figure <= self.value

    def implies(self, other: "Bound") -> bool:
        return self.is_ratio == other.is_ratio and other.holds(self.value, self.value)


@dataclass(frozen=True)
class Target:
    unit: str
    against: str
    must: Bound | None
    goal: Bound | None
    floor: Bound | None
    label: str

    @property
    def more_is_better(self) -> bool:
        return self.unit in ("1/s", "MB/s")

    @property
    def is_against_flannel(self) -> bool:
        """flannel's chart enforces policies with kube-network-policies."""
        return self.against in ("flannel", "knp")


@dataclass
class Table:
    targets: dict[str, Target] = field(default_factory=dict)
    lowered: dict[str, tuple[Bound, str]] = field(default_factory=dict)  # the former target, and the reason

    def ids_of(self, bench: str) -> list[str]:
        return [row_id for row_id in self.targets if bench_of(row_id) == bench]

    def excess_targets(self) -> int:
        return max(0, sum(target.must is not None for target in self.targets.values()) - MAX_TARGETS)

    def benches(self) -> list[str]:
        return list(dict.fromkeys(map(bench_of, self.targets)))


def bench_of(row_id: str) -> str:
    return row_id.split("/")[0]


def parse_bound(word: str) -> Bound:
    if word.startswith("<="):
        return Bound(False, float(word[2:]))
    if word.endswith("x"):
        return Bound(True, float(word[:-1]))
    raise ValueError(f"{word} is neither a ratio such as 1.5x, nor a limit such as <=512")


def expand(pattern: str) -> list[str]:
    for name, kinds in ("ESTABLISHED", ESTABLISHED), ("KINDS", KINDS):
        pattern = pattern.replace(name, "{" + ",".join(kinds) + "}")
    braces = re.search(r"\{(.*?)\}", pattern)
    if not braces:
        return [pattern]
    before, after = pattern[:braces.start()], pattern[braces.end():]
    return [row_id for word in braces[1].split(",") for row_id in expand(before + word + after)]


def parse_entry(table: Table, words: list[str]) -> None:
    if words[0] == "lowered":
        _, pattern, former, *reason = words
        if not reason:
            raise ValueError("a lowered target needs a reason")
        table.lowered.update(dict.fromkeys(expand(pattern), (parse_bound(former), " ".join(reason))))
        return
    pattern, unit, against, *rest = words
    must, goal, floor = (None if word == "-" else parse_bound(word) for word in rest[:3])
    target = Target(unit, against, must, goal, floor, " ".join(rest[3:]))
    if must and floor and not must.implies(floor):
        raise ValueError(f"the floor {floor} must not be stricter than the target {must}")
    if must and goal and not goal.implies(must):
        raise ValueError(f"the goal {goal} must not be weaker than the target {must}")
    if target.is_against_flannel and not target.label:
        raise ValueError("a row against flannel needs a label")
    for row_id in expand(pattern):
        if row_id in table.targets:
            raise ValueError(f"{row_id} has two entries")
        table.targets[row_id] = target


def parse(text: str) -> Table:
    table = Table()
    for number, line in enumerate(text.splitlines(), 1):
        words = line.split()
        if not words or words[0] == "id" or line.startswith("#"):
            continue
        try:
            parse_entry(table, words)
        except ValueError as error:
            raise ValueError(f"{PATH.name}:{number}: {error}") from None
    return table


def load() -> Table:
    try:
        return parse(PATH.read_text())
    except ValueError as error:
        sys.exit(str(error))


def weakened(earlier: Table, now: Table) -> list[tuple[str, Bound]]:
    """The earlier targets that neither hold any more, nor are declared as lowered.

    A table from before MAX_TARGETS applies only to the rows that still have a target.
    """
    predates_limit = earlier.excess_targets() > 0
    found = []
    for row_id, old in earlier.targets.items():
        new = now.targets.get(row_id)
        kept = [new.must] if new and new.must else []
        if predates_limit and not kept:
            continue
        declared = [now.lowered[row_id][0]] if row_id in now.lowered else []
        if old.must and not any(bound.implies(old.must) for bound in kept + declared):
            found.append((row_id, old.must))
    return found


def git(*arguments: str) -> str:
    return subprocess.run(["git", "-C", PATH.parent, *arguments], capture_output=True, text=True, check=True).stdout


def main() -> int:
    now = load()
    if excess := now.excess_targets():
        print(f"tests/long/bench/{PATH.name}:1: {MAX_TARGETS + excess} rows have a target, and the limit is {MAX_TARGETS}: "
              "give a new row only a floor")
        return 1
    try:
        log = git("log", "--follow", "--name-only", "--format=%h", "--", PATH.name).split()
    except (OSError, subprocess.CalledProcessError):
        print("skip: there is no Git history to compare with")
        return 77
    versions = zip(log[::2], log[1::2])  # each commit, and the path that the file had in it
    findings = {found: commit for commit, path in versions
                for found in weakened(parse(git("show", f"{commit}:{path}")), now)}
    for (row_id, must), commit in findings.items():
        print(f"tests/long/bench/{PATH.name}:1: {row_id} had the target {must} in {commit}: restore it and let the row miss, "
              f'or add "lowered {row_id} {must} REASON" with the measured physical limit')
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
