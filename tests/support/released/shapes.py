#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""For offers.sh: the JSON that commands print, from the calls of jansson and printf in src.

    json doctor .findings[].severity string     a member, and all types that it can have
    json doctor .findings[].severity = "risk"   a value that the source names

A member whose name is not a constant is called *. A type that the source does not show is called any.
"""
import collections
import functools
import pathlib
import re
from typing import Iterator

from sources import STRING, functions

# Document, file, function, and what it prints: an expression there for each path. The members that the function
# writes with printf or view/json_writer.h are found by themselves.
DOCUMENTS = [
    ('status', 'wire/status/status.c', 'status_encode', {'': 'o'}),
    ('doctor', 'diag/wire/findings.c', 'findings_json', {'': 'return'}),
    ('nodes', 'wire/status/nodes.c', 'nodes_json', {'': 'return'}),
    ('history', 'wire/status/history.c', 'history_json', {'': 'return'}),
    ('why', 'diag/cmd/why.c', 'print_json', {'': 'all'}),
    ('flows', 'cli/flows.c', 'print_json', {}),
    ('flows', 'view/flow_rows.c', 'flow_rows_json', {'.flows[]': 'return'}),
    ('flow-history', 'view/flow_query.c', 'flow_query_print_json', {'.gaps[]': 'gap_json()'}),
    ('flow-history', 'view/flow_rows.c', 'flow_rows_json_recorded', {'.flows[]': 'return'}),
    ('policy-suggest', 'diag/wire/suggested.c', 'suggested_json', {'': 'text'}),
    ('test', 'diag/wire/conntest/output.c', 'conntest_output_json', {'': 'return'}),
    ('check', 'cli/check.c', 'print_json', {}),
    ('check', 'cli/check.c', 'say', {'.checks[]': 'json_array_append_new 0'}),
    ('cluster-status', 'view/overview_json.c', 'overview_json', {'.nodes[]': 'node_json()'}),
    ('merged', 'view/merge.c', 'begin_json', {}),
    ('merged', 'view/merge.c', 'merge_result', {'.nodes[]': 'json_writer_element 0'}),
    ('merged', 'view/merge.c', 'merge_print_json', {}),
    ('merged', 'view/flow_rows.c', 'flow_rows_json_merged', {'.flows[]': 'return'}),
]
# Values that reach a member through a struct: the member, and where their literals are.
VALUES = [
    ('test .checks[].id', 'diag/core/conntest/plan.c', rf'^\t\{{({STRING}), {STRING}, CONNTEST_PROBE'),
    *(('why .stage', f'model/faults/{rows.name}', rf'\.why = \{{{STRING}, ({STRING})')
      for rows in pathlib.Path('src/model/faults').glob('*.def')),
    ('cluster-status settings', 'wire/status/status_summary.c', r'("(?:on|off|changing|failed|[a-z-]*(?:enforced|pending))")'),
    ('status .outcomes', 'model/health/outcome.c', rf'^\t\[OUTCOME_\w+\] = \{{({STRING})'),
]
KUBERNETES_OWN = ('.items[].spec.', '.items[].*')  # of a suggested policy; * holds comments for YAML
TYPES = {'s': 'string', 'i': 'number', 'I': 'number', 'f': 'number', 'b': 'boolean', 'n': 'null',
         'json_string': 'string', 'json_sprintf': 'string', 'lines_json_string': 'string', 'json_integer': 'number',
         'json_real': 'number', 'json_boolean': 'boolean', 'json_null': 'null', 'json_object': 'object',
         'json_array': 'array'}

functions_of = functools.cache(functions)
Shape = Iterator[tuple[str, str]]  # a path, and a type or a value in quotes


def read(path: str) -> str:
    return re.sub(r'_printf_\(.*?\) ', '', (pathlib.Path('src') / path).read_text())


@functools.cache
def tables(source: str) -> dict[str, str]:
    """The elements of each array of strings, by its name."""
    return dict(re.findall(r'\*const (\w+)\[[^=;]*=\s*\{(.*?)\};', source, re.S))


@functools.cache
def all_tables() -> dict[str, str]:
    return tables('\n'.join(path.read_text() for path in sorted(pathlib.Path('src').rglob('*.[ch]'))))


def split(text: str, separators: str) -> list[str]:
    """Cuts C at these characters, outside brackets and strings, up to a bracket that it has not opened."""
    parts, depth = [''], 0
    for token in re.findall(rf'{STRING}|.', text, re.S):
        depth += (token in '([{') - (token in ')]}')
        if depth < 0:
            break
        if depth == 0 and token in separators:
            parts += [token, '']
        else:
            parts[-1] += token
    return [part.strip() for part in parts]


def arguments(text: str) -> list[str]:
    """Those of the call whose opening bracket precedes the text."""
    return split(text, ',')[::2]


def calls(body: str, name: str) -> list[list[str]]:
    return [arguments(body[call.end():]) for call in re.finditer(rf'\b(?:{name})\(', body)]


def expressions_after(body: str, start: str) -> list[str]:
    return [split(body[found.end():], ',;')[0] for found in re.finditer(start, body)]


def branches(expression: str) -> list[str]:
    """The results of a chain of conditional expressions."""
    parts = split(expression, '?:') + ['']
    return [part for part, following in zip(parts[::2], parts[1::2]) if following != '?' and part]


class Function:
    def __init__(self, source: str, name: str) -> None:
        self.source, self.others = source, functions_of(source)
        if name not in self.others:
            raise SystemExit(f'{__file__}: the function {name} is gone: correct its row in DOCUMENTS')
        self.body = self.others[name]

    def literals(self, expression: str) -> list[str]:
        """The strings that an expression can be, as far as it is made of literals and arrays of names."""
        found = []
        for branch in branches(expression):
            if array := re.fullmatch(r'(\w+)\[.*\]', branch, re.S):
                visible = collections.ChainMap(tables(self.body), tables(self.source), all_tables())
                found += re.findall(STRING, visible.get(array[1], ''))
            elif re.fullmatch(STRING, branch):
                found.append(branch)
        return found

    def members(self, path: str, key: str) -> list[str]:
        return [f'{path}.{name[1:-1]}' for name in self.literals(key) or ['"*"']]

    def pack(self, path: str, tokens: list[str], rest: list[str]) -> Shape:
        """Takes one value from the front of a format of json_pack(), and from its arguments."""
        token = tokens.pop(0)
        if token == '{':
            yield path, 'object'
            while tokens.pop(0) != '}':
                members = self.members(path, rest.pop(0))
                value = list(self.pack('', tokens, rest))
                yield from ((member + below, what) for member in members for below, what in value)
        elif token == '[':
            yield path, 'array'
            while tokens[0] != ']':
                yield from self.pack(path + '[]', tokens, rest)
            tokens.pop(0)
        elif token[0] in 'oO':
            yield from self.shape(path, rest.pop(0))
        else:
            yield path, TYPES[token[0]]
            argument = rest.pop(0)
            yield from ((path, text) for text in self.literals(argument) if token[0] == 's')
        if token.endswith('?'):
            yield path, 'null'

    def variable(self, path: str, name: str) -> Shape:
        values = expressions_after(self.body, rf'(?<![\w.>]){name} = ')
        for value in values:
            yield from self.shape(path, value)
        if not values:
            yield path, 'any'
        for target, key, value in calls(self.body, 'json_object_set_new|set|set_unless_empty'):
            for member in self.members(path, key) if target == name else []:
                yield from self.shape(member, value)
        for call, below in ('json_array_append_new', '[]'), ('json_object_update_new', ''):
            for target, value in calls(self.body, call):
                yield from self.shape(path + below, value) if target == name else []

    def call(self, path: str, name: str, words: list[str]) -> Shape:
        if name == 'json_pack':
            yield from self.pack(path, re.findall(r'[][{}]|\w[?*]?', words[0]), words[1:])
        elif name == 'lines_json_print':
            yield from self.shape(path, words[0])
        elif name == 'lines_json':
            yield from ((path, 'array'), (path + '[]', 'string'))
        elif name == 'lines_json_or_null':
            yield from ((path, 'string'), (path, 'null'))
        elif name in self.others:
            yield from Function(self.source, name).printed(path, 'return')
        else:
            yield path, TYPES.get(name, 'any')
            yield from ((path, text) for text in self.literals(words[0]) if name == 'json_string')

    def shape(self, path: str, expression: str) -> Shape:
        for branch in branches(expression):
            if call := re.match(r'(\w+)\(', branch):
                yield from self.call(path, call[1], arguments(branch[call.end():]))
            elif branch != 'NULL':
                yield from self.variable(path, branch)

    def printed(self, path: str, what: str) -> Shape:
        """`what` is an expression, "return", or "CALL N" for the JSON that the Nth such call gets."""
        name, _, number = what.partition(' ')
        if what == 'return':
            for expression in expressions_after(self.body, r'\breturn '):
                yield from self.shape(path, expression)
        elif number:
            yield from self.shape(path, max(calls(self.body, name)[int(number)], key=len))
        else:
            yield from self.shape(path, what)

    def streamed_members(self) -> Shape:
        for name, first in re.findall(r'\\"(\w+)\\": ?(.)', self.body):
            yield f'.{name}', {'[': 'array', '\\': 'string', '"': 'any'}.get(first, 'number')
        for _, name in calls(self.body, 'json_writer_array'):
            yield f'.{name[1:-1]}', 'array'
        for _, name, value in calls(self.body, 'json_writer_member'):
            yield from self.shape(f'.{name[1:-1]}', value)


def main() -> None:
    found: dict[str, set[str]] = collections.defaultdict(set)
    for document, file, name, parts in DOCUMENTS:
        function = Function(read(file), name)
        shape = list(function.streamed_members())
        for path, what in parts.items():
            shape += function.printed(path, what)
        for path, what in shape:
            if not path.startswith(KUBERNETES_OWN):
                found[f'{document} {path or "."}'].add(what)
    for member, file, pattern in VALUES:
        found[member] |= set(re.findall(pattern, read(file), re.M))
    for member, all_of_it in found.items():
        values = {what for what in all_of_it if what.startswith('"')}
        if types := sorted(all_of_it - values):
            print(f'json {member} {"|".join(types)}')
        for value in values:
            print(f'json {member} = {value}')


main()
