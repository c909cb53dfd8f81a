#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Reads differences.txt, the list of deliberate differences from the last release.

    differences.py unlisted KIND    copies the lines of standard input, except those listed as "KIND | LINE"
    differences.py steps PAGE       prints each step that the newest section "From …" of the upgrade page lacks
"""
import re
import sys
from pathlib import Path
from typing import NamedTuple

LIST = Path(__file__).with_name("differences.txt")


class Difference(NamedTuple):
    pattern: re.Pattern[str]
    step: str
    step_line: int


def read_list() -> list[Difference]:
    """Returns the listed differences. Exits if one lacks its gain or its step."""
    listed, has_gain, step, step_line = [], False, "", 0
    for number, line in enumerate(LIST.read_text().splitlines(), 1):
        if not line or line.startswith("#"):
            has_gain, step = False, ""
        elif line.startswith("Gain: "):
            has_gain, step = True, ""
        elif line.startswith("Step: "):
            step, step_line = line.removeprefix("Step: ").strip(), number
        elif line.startswith("\t"):
            if not has_gain or not step:
                sys.exit(f'{LIST}:{number}: write the lines "Gain: …" and "Step: …" above this difference')
            pattern = re.compile(".*".join(map(re.escape, line.strip().split("*"))))
            listed.append(Difference(pattern, step, step_line))
    return listed


def is_listed(line: str, listed: list[Difference]) -> bool:
    return any(difference.pattern.fullmatch(line) for difference in listed)


def print_unlisted(kind: str) -> None:
    listed = read_list()
    for line in sys.stdin.read().splitlines():
        if not is_listed(f"{kind} | {line}", listed):
            print(line)


def print_missing_steps(page: str) -> None:
    newest = re.search(r"^### From .*?(?=^### |\Z)", Path(page).read_text(), re.MULTILINE | re.DOTALL)
    text = " ".join(newest.group().split()) if newest else ""
    for number, step in sorted({(difference.step_line, difference.step) for difference in read_list()}):
        if step not in text:
            print(f'tests/support/released/{LIST.name}:{number}: {page} lacks this upgrade step: write "{step}"')


if __name__ == "__main__":
    commands = {"unlisted": print_unlisted, "steps": print_missing_steps}
    if len(sys.argv) != 3 or sys.argv[1] not in commands:
        sys.exit(__doc__)
    commands[sys.argv[1]](sys.argv[2])
