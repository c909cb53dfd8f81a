#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares the results of a release with today's, and prints what programs that were written for it would notice.

    compare.py OLD.json NEW.json

Each file is one JSON object, {case: result}. Additions are no difference: new cases, members and
list items. A list item is compared with the item of the same "name", or else with the most similar one. The caller
removes what may differ, such as times and the wording of messages.

Each difference that differences.txt does not list is printed as a line in the format of that file, followed by today's
value. The exit code is then 1.
"""
import json
import sys
from pathlib import Path
from typing import Any, Iterator, NamedTuple

sys.dont_write_bytecode = True
from differences import is_listed, read_list  # noqa: E402

SHOWN_MAX = 200  # characters of a value


class Difference(NamedTuple):
    path: str
    old: str  # as JSON
    new: str


def show(value: Any) -> str:
    return json.dumps(value, sort_keys=True, ensure_ascii=False)


def name_of(item: Any) -> Any:
    return item.get("name") if isinstance(item, dict) else None


def item_differences(path: str, old: Any, unpaired: list[Any]) -> list[Difference]:
    """Compares a list item with its counterpart, and removes that from `unpaired`."""
    name = name_of(old)
    path += f"[{'' if name is None else name}]"
    is_container = isinstance(old, (dict, list))
    candidates = [
        (list(differences(path, old, new)), index)
        for index, new in enumerate(unpaired)
        if type(new) is type(old) and (name_of(new) == name if is_container else new == old)
    ]
    if not candidates:
        return [Difference(path, show(old), "missing")]
    found, index = min(candidates, key=lambda candidate: len(candidate[0]))
    del unpaired[index]
    return found


def list_differences(path: str, old: list[Any], new: list[Any]) -> Iterator[Difference]:
    """Pairs the unchanged items first, so that a lost item cannot take the counterpart of another."""
    unpaired, changed = list(new), []
    for item in old:
        unchanged = [index for index, other in enumerate(unpaired) if not any(differences(path, item, other))]
        if unchanged:
            del unpaired[min(unchanged, key=lambda index: len(show(unpaired[index])))]
        else:
            changed.append(item)
    for item in changed:
        yield from item_differences(path, item, unpaired)


def differences(path: str, old: Any, new: Any) -> Iterator[Difference]:
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            if key in new:
                yield from differences(f"{path}.{key}", value, new[key])
            else:
                yield Difference(f"{path}.{key}", show(value), "missing")
    elif isinstance(old, list) and isinstance(new, list):
        yield from list_differences(path, old, new)
    elif show(old) != show(new):
        yield Difference(path or ".", show(old), show(new))


def main(old_file: str, new_file: str) -> int:
    old, new = (json.loads(Path(file).read_text()) for file in (old_file, new_file))
    if not old:
        sys.exit(f"{old_file} has no results")
    listed, code = read_list(), 0
    for case, result in old.items():
        found = differences("", result, new[case]) if case in new else [Difference(".", show(result), "missing")]
        for path, was, now in found:
            if not is_listed(f"{case} | {path} | {was}", listed):
                print(f"{case} | {path} | {was[:SHOWN_MAX]}    today: {now[:SHOWN_MAX]}")
                code = 1
    return code


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
