#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints what the tests with root have run of each layer, and fails below a floor.

	tests/support/sanitized/coverage.py BUILD

It also writes BUILD/lines.txt, the source with a count for each line, and BUILD/gaps.txt, the functions that nothing
has called, largest first.
"""
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

# Percent of lines and of branches, for `./dev test --sanitized`. A floor is never lowered.
FLOORS = {
    'agent': (89, 78),
    'os': (91, 77),
    'cni': (88, 75),
    'cli': (73, 60),
    'diag/os': (91, 80),
    'diag/cmd': (90, 78),
}


def llvm_cov(build: Path, *arguments: str) -> str:
    return subprocess.check_output(
        ['llvm-cov', *arguments, '-instr-profile', build / 'all.profdata', build / 'loden.debug',
         '-object', build / 'loden-cni.debug'], text=True)


def source_of(path: str) -> str:
    return path.rpartition('src/')[2]


def percent(files: list[Any], layer: str, unit: str) -> float:
    sums = [file['summary'][unit] for file in files if source_of(file['filename']).startswith(layer + '/')]
    return 100 * sum(one['covered'] for one in sums) / sum(one['count'] for one in sums)


def gaps(functions: list[Any]) -> str:
    rows = set()
    for function in functions:
        first_line, _, last_line = function['regions'][0][:3]
        source = source_of(function['filenames'][0])
        if function['count'] == 0 and source.endswith('.c'):
            rows.add((last_line - first_line + 1, f'{source}:{first_line}', function['name'].rpartition(':')[2]))
    return ''.join(f'{lines:4} {place} {name}\n' for lines, place, name in sorted(rows, reverse=True))


def main(build: Path) -> int:
    profiles = list(build.glob('profiles/*.profraw'))
    subprocess.check_call(['llvm-profdata', 'merge', '-o', build / 'all.profdata', *profiles])
    data = json.loads(llvm_cov(build, 'export', '-skip-expansions'))['data'][0]
    (build / 'gaps.txt').write_text(gaps(data['functions']))
    (build / 'lines.txt').write_text(llvm_cov(build, 'show', '-compilation-dir=.', '-ignore-filename-regex=[.]h$'))

    below = []
    print('layer      lines % (floor)  branches % (floor)')
    for layer, (line_floor, branch_floor) in FLOORS.items():
        lines, branches = percent(data['files'], layer, 'lines'), percent(data['files'], layer, 'branches')
        print(f'{layer:10} {lines:7.1f} ({line_floor}) {branches:14.1f} ({branch_floor})')
        if lines < line_floor or branches < branch_floor:
            below.append(layer)
    if below:
        print(f'Below the floor: {", ".join(below)}. Add tests for what {build}/gaps.txt and lines.txt show.')
    return 1 if below else 0


if __name__ == '__main__':
    sys.exit(main(Path(sys.argv[1])))
