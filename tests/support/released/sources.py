#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""For offers.sh: the log events with their levels and keys, and the values of metrics' labels, from src."""
import pathlib
import re
from typing import Iterator

STRING = r'"(?:[^"\\]|\\.)*"'
STRINGS = rf'(?:{STRING}|PRI\w+)(?:\s*(?:{STRING}|PRI\w+))*'


def functions(source: str) -> dict[str, str]:
    """The body of each function, by its name."""
    return dict(re.findall(r'^\w[^\n(;]*?(\w+)\([^{;]*\n\{\n(.*?)^\}', source, re.M | re.S))


def unquoted(literals: str) -> str:
    """A format, without what the log line has in quotes."""
    text = ''.join(s[1:-1] for s in re.findall(STRING, literals))
    return re.sub(r'\\".*?(\\"|$)', '""', text)


def keys(text: str) -> list[str]:
    return re.findall(r'(?:^| |%s)([a-z][a-z0-9_]*)=', text)


def added_keys(body: str, others: dict[str, str]) -> Iterator[str]:
    """The keys that a function, and those that it calls in its file, write into a text."""
    for literals in re.findall(rf'text_add\([^,]+,\s*({STRINGS})', body):
        yield from keys(unquoted(literals))
    for name in set(re.findall(r'(\w+)\(', body)) & others.keys():
        yield from added_keys(others[name], {k: v for k, v in others.items() if k != name})


def events(source: str) -> Iterator[str]:
    bodies = functions(source)
    for body in bodies.values():
        for level, name, literals in re.findall(rf'\blog_(error|warn|info|debug)\(\s*"([\w.]+)",\s*({STRINGS})?', body):
            text = unquoted(literals)
            yield f'event {name} level {level}'
            found = keys(text)
            if re.search(r'(?<!=)%s', text):  # a part of the line is written before
                found += added_keys(body, bodies)
            yield from (f'event {name} key {key}' for key in found)


def label_values(source: str, everything: str) -> Iterator[str]:
    """A value is a literal, or comes from an array of names."""
    bodies = functions(source)
    for metric, function in re.findall(r'\{"(loden_\w+)",[^{}]*?(\w+)\}', source):
        body = bodies[function]
        pairs = re.findall(r'add_labelled\(t, name, "(\w+)",\s*([^;]*);', body)
        pairs += re.findall(r'add_labelled_twice\(t, name, [^{]*\{"(\w+)"[^{]*\{([^,]*)', body)
        for label, value in pairs:
            array = re.match(r'(\w*names|\w*labels)\[', value)
            if array:
                value = re.search(rf'\b{array[1]}\[\w*\] =\s*\{{(.*?)\}};', body + everything, re.S)[1]
            yield from (f'metric {metric} {label}={text}' for text in re.findall(STRING, value))


def main() -> None:
    sources = {str(path): path.read_text() for path in sorted(pathlib.Path('src').rglob('*.c'))}
    for source in sources.values():
        for line in events(source):
            print(line)
    for line in label_values(sources.get('src/wire/status/metrics.c', ''), '\n'.join(sources.values())):
        print(line)


if __name__ == '__main__':
    main()
