#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Writes the results of one run into docs/measurements.md, its chart, and the other pages of PAGES.

    page.py [--provisional] build/bench.json    publishes that run, and keeps it as tests/long/bench/published.json
    page.py --update build/bench.json           publishes its benches, and keeps the other published ones
    page.py                                     writes all again from the published run
    page.py --check                             fails if a file does not match the published run

In the pages, only the text between <!-- results: NAME --> and <!-- end --> changes. tables.txt has the layouts.
"""
import argparse
import re
import sys
from collections import defaultdict
from pathlib import Path

import chart
import targets
from results import Row, Run, is_missed, load_run, ratio_text
from targets import KINDS, Table, Target, bench_of, expand

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
PUBLISHED = ROOT / "tests/long/bench/published.json"
CHART = ROOT / "docs/pictures/traffic.svg"
PAGES = [ROOT / name for name in ("docs/measurements.md", "docs/reference/fast-path.md",
                                  "docs/reference/policy-limits.md", "tests/long/bench/results.md", "tests/long/bench/README.md")]
PLACEHOLDER = re.compile(r"\{([^{}:]+)(?::(theirs|ratio|repair))?\}")
BLOCK = re.compile(r"(<!-- results: (\S+) -->\n).*?(<!-- end -->)", re.DOTALL)
PATIENCE_MS = 5000  # of ../agent.sh, for a repair by flanneld
ROUNDING_S = 2  # of the times at which benches begin and end
BEHIND = 0.995  # a lower ratio is printed as less than 1.00
KIND_NAMES = dict(zip(KINDS, ["packets", "round trips", "TCP", "connections"]))


def rounded(value: float) -> str:
    """To three significant digits from 100, and to two below."""
    value = float(f"{value:.3g}" if value >= 100 else f"{value:.2g}")
    return f"{value:,.0f}" if value >= 10 or value == 0 else f"{value:#.2g}"


def figure(value: float, unit: str) -> str:
    larger = {"us": "ms", "ms": "s", "kB": "MB"}
    if unit in larger and value >= 1000:
        return figure(value / 1000, larger[unit])
    if unit == "count":
        return f"{value:,.0f}"
    if unit == "us/s":
        return figure(value / 10000, "%")
    words = {"us": "µs", "1/s": "a second", "1/min": "a minute", "%": "% of a core"}
    return f"{rounded(value)} {words.get(unit, unit)}"


def without_invalid(run: Run) -> Run:
    """A bench that was reduced or has failed does not have the figures that the page describes."""
    benches = {name: bench for name, bench in run.benches.items() if not bench.reduced and not bench.exit_code}
    return Run(run.programs, run.machine, run.provisional, benches)


class Report:
    def __init__(self, run: Run, table: Table) -> None:
        self.run, self.table = run, table
        self.rows: list[tuple[str, Row, Target]] = [
            (row_id, row, target) for row_id, target in table.targets.items() if (row := run.row(row_id))]
        self.missed = [(row_id, row, target) for row_id, row, target in self.rows if is_missed(row, target)]

    def cell(self, row_id: str, what: str | None) -> str:
        if row_id not in self.table.targets:
            sys.exit(f"tables.txt names {row_id}, which has no entry in targets.txt")
        row, unit = self.run.row(row_id), self.table.targets[row_id].unit
        if row is None:
            return "not measured"
        if what == "ratio":
            return f"{row.ratio:.2f}"
        if what == "repair" and row.theirs >= PATIENCE_MS:
            return f"not within {PATIENCE_MS // 1000} s"
        return figure(row.theirs if what else row.ours, unit)

    def fill(self, layout: str) -> str:
        filled = PLACEHOLDER.sub(lambda found: " | ".join(self.cell(row_id, found[2]) for row_id in expand(found[1])), layout)
        benches = sorted({bench_of(row_id) for row_id, _ in PLACEHOLDER.findall(layout)})
        if any(bench in self.run.benches for bench in benches):
            return filled
        return f"The published run does not include `./dev bench {' '.join(benches)}`."

    def about(self) -> str:
        benches = self.run.benches.values()
        origins = defaultdict(list)
        for name, bench in self.run.benches.items():
            origins[bench.date, bench.commit, bench.machine or self.run.machine].append(f"`{name}`")
        lines = []
        for (date, commit, machine), names in sorted(origins.items()):
            subject = f"The results for {', '.join(names)}" if lines else "The results"
            lines.append(f"{subject} are from commit {commit}, measured on {date}. Test machine: {machine}.")
        absent = [f"`{name}`" for name in self.table.benches() if name not in self.run.benches]
        if absent:
            lines.append(f"This run does not include {', '.join(absent)}.")
        spans = sorted((bench.ended - bench.seconds, bench.ended) for bench in benches if bench.ended)
        if any(second[0] < first[1] - ROUNDING_S for first, second in zip(spans, spans[1:])):
            lines.append("Some benchmarks ran at the same time.")
        if self.run.provisional:
            lines.append("**The figures are provisional, because the machine had other work.**")
        return "\n".join(lines)

    def flannel_wins(self) -> str:
        """Rows with the same label share a line."""
        traffic: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
        others: dict[str, list[tuple[Row, Target]]] = defaultdict(list)
        for row_id, row, target in self.rows:
            if not target.is_against_flannel or row.ratio is None or row.ratio >= BEHIND:
                continue
            kind = row_id.split("/")[-1]
            if kind in KINDS and target.unit == "us":
                traffic[target.label][kind].append(row.ratio)
            else:
                others[target.label].append((row, target))
        lines = []
        if traffic:
            lines += [f"| flannel's CPU time / Loden's, at worst | {' | '.join(KIND_NAMES.values())} |", "|---" * 5 + "|"]
            for label, ratios in traffic.items():
                cells = (f"{min(ratios[kind]):.2f}" if ratios[kind] else "" for kind in KINDS)
                lines.append(f"| {label} | {' | '.join(cells)} |")
            lines.append("")
        if others:
            lines += ["| what | Loden | compared with |", "|---|---|---|"]
            for label, cases in others.items():
                row, target = min(cases, key=lambda case: case[0].ratio)
                name = "kube-network-policies" if target.against == "knp" else "flannel"
                lines.append(f"| {label} | {figure(row.ours, target.unit)} | {name}: {figure(row.theirs, target.unit)} |")
        return "\n".join(lines).strip() or "The published run has no such row."

    def misses(self) -> str:
        if not self.missed:
            return "The published run misses no target."
        judged = sum(target.must is not None for _, _, target in self.rows)
        lines = [f"The published run misses {len(self.missed)} of {judged} targets.", "",
                 "| row | result | target |", "|---|---|---|"]
        for row_id, row, target in self.missed:
            result = ratio_text(row.ratio) if target.must.is_ratio else f"{row.ours:.10g} {target.unit}"
            lines.append(f"| `{row_id}` | {result} | `{target.must}` |")
        return "\n".join(lines)

    def blocks(self) -> dict[str, str]:
        _, *parts = re.split(r"^== (\S+)\n", (HERE / "tables.txt").read_text(), flags=re.MULTILINE)
        tables = {name: self.fill(layout.strip()) for name, layout in zip(parts[::2], parts[1::2])}
        return {"run": self.about(), "flannel-wins": self.flannel_wins(), "missed": self.misses(), **tables}


def files_of(run: Run) -> dict[Path, str]:
    blocks = Report(run, targets.load()).blocks()
    pages = {path: path.read_text() for path in PAGES}
    places = [found[2] for page in pages.values() for found in BLOCK.finditer(page)]
    if sorted(places) != sorted(blocks):
        sys.exit(f"each of these needs exactly one <!-- results: NAME --> in the pages: {' '.join(blocks)}")
    files = {path: BLOCK.sub(lambda found: f"{found[1]}\n{blocks[found[2]]}\n\n{found[3]}", page)
             for path, page in pages.items()}
    return {**files, CHART: chart.draw(run), PUBLISHED: run.to_json()}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("file", nargs="?", type=Path, default=PUBLISHED)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--provisional", action="store_true", help="say that the machine had other work")
    parser.add_argument("--update", action="store_true")
    options = parser.parse_args()
    whole = load_run(options.file)
    run = without_invalid(whole)
    run.provisional |= options.provisional
    if not run.benches:
        sys.exit(f"{options.file} has no bench that ran to its end at its full size")
    for name in sorted(whole.benches.keys() - run.benches.keys()):
        print(f"{name} is left out: it was reduced, or has failed")
    if options.update:
        later, run = run, load_run(PUBLISHED)
        run.update(later)
    stale = {path: text for path, text in files_of(run).items() if not path.exists() or path.read_text() != text}
    for path, text in stale.items():
        if options.check:
            print(f"{path.relative_to(ROOT)}:1: does not match the published run: run tests/long/bench/report/page.py")
        else:
            path.write_text(text)
            print(f"wrote {path.relative_to(ROOT)}")
    return 1 if options.check and stale else 0


if __name__ == "__main__":
    sys.exit(main())
