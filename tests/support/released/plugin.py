#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""For offers.sh: the commands, flags and exit codes of the kubectl plugin, from its table."""
import pathlib
import re

from sources import STRING

FLAG = rf'\{{"(-[a-z-]+)",\s*(NULL|{STRING}),(?:\s*{STRING})+(?:,\s*\.letter = "(-.)")?\}}'


def print_flags(source: str, command: str, array: str) -> None:
    rows = source.split(f' {array}[] = ')[1].split('};')[0]
    for name, value, letter in re.findall(FLAG, rows):
        for spelling in filter(None, (name, letter)):
            print(command, spelling + ('' if value == 'NULL' else '='))


def main() -> None:
    source = pathlib.Path('src/kubectl/commands.c').read_text()
    print_flags(source, 'kubectl loden', 'commands_common_flags')
    for code in re.findall(r'"Exit code (\d) ', pathlib.Path('src/kubectl/usage.c').read_text()):
        print('kubectl loden exit', code)
    for name, row in re.findall(r'\.name = "([a-z -]+)",(.*?)\n\t\},', source, re.S):
        command = f'kubectl loden {name}'
        print(command)
        for array in re.findall(r'\.flags = (\w+)', row):
            print_flags(source, command, array)
        for code in re.findall(r'\b\d\b', row.partition('.exit_codes')[2]):
            print(command, 'exit', code)


main()
