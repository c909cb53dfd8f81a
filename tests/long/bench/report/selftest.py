#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Shows how rows are judged, that a lowered target is found, and that the page has only valid figures."""
import contextlib
import io
import json
import tempfile
import unittest
from argparse import Namespace
from pathlib import Path

import judge
import page
import targets
from results import Bench, Row, Run, load_run

TABLE = """
a/time    us     flannel  2x     3x  1.5x   a time
a/memory  kB     -        <=100  -   <=120
b/rate    MB/s   flannel  1x     -   0.5x   a rate
"""
MEMORY = {"id": "a/memory", "method": "medians", "ours": "100"}


def time_row(ours, theirs, method="medians", **more):
    return {"id": "a/time", "method": method, "ours": ours, "theirs": theirs, **more}


class Judging(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = self.folder / "bench.json"
        for name in "loden", "loden-cni":
            (self.folder / name).write_text("a program")

    def record(self, *rows, bench="a", exit_code=0):
        (self.folder / "rows").write_text("\n".join(map(json.dumps, rows)))
        options = Namespace(file=self.file, bench=bench, rows=self.folder / "rows", build=self.folder,
                            exit_code=exit_code, seconds=1, load=0)
        with contextlib.redirect_stdout(io.StringIO()) as out:
            return judge.record(options, targets.parse(TABLE)), out.getvalue()

    def want(self, passes, pattern, *rows, **options):
        passed, text = self.record(*rows, **options)
        self.assertRegex(text, f"(?m){pattern}")
        self.assertEqual(passed, passes, text)

    def test_met(self):
        self.want(True, r"^a/time .* 2.000x +1.000x..4.000x .* met$", time_row("5 10 20", "20"), MEMORY)
        self.want(True, r"^a/time .* met, goal reached$", time_row("10", "30"), MEMORY)

    def test_the_least_miss_is_one(self):
        self.want(True, r"^a/time .* 1.999x .* MISSED$", time_row("9 10 11", "19.9999"), MEMORY)
        self.want(True, r"^a/memory .* MISSED$", time_row("10", "20"), {**MEMORY, "ours": "101"})

    def test_below_the_floor(self):
        self.want(False, r"^a/time .* MISSED, BELOW THE FLOOR$", time_row("10", "14.9"), MEMORY)
        self.want(False, r"^a/memory .* MISSED, BELOW THE FLOOR$", time_row("10", "20"), {**MEMORY, "ours": "121"})

    def test_more_is_better(self):
        self.want(True, r" 0.800x .* MISSED$", {**time_row("8", "10"), "id": "b/rate"}, bench="b")

    def test_the_ratio_of_rounds_counts(self):
        self.want(True, r" 2.000x +0.333x..2.000x .* met$", time_row("1 10 9", "2 20 3", "paired"), MEMORY)
        self.want(True, r" 1.900x +1.800x..2.100x .* MISSED$", time_row("1", "9", "speed", ratios="1.9 1.8 2.1"), MEMORY)

    def test_impossible_figures(self):
        for ours, theirs in ("-1", "20"), ("5 5 -1", "20"), ("5", "-1"), ("", "20"), ("5", ""), ("null", "20"):
            self.want(False, "^BROKEN: a/time", time_row(ours, theirs), MEMORY)
        self.want(False, "^BROKEN: a/memory: a figure is negative", time_row("10", "20"), {**MEMORY, "ours": "-1"})
        self.want(False, "^BROKEN: a/time", time_row("1 1", "2", "paired"), MEMORY)
        self.want(False, "^a/time .* MISSED, BELOW THE FLOOR$", time_row("0", "20"), MEMORY)

    def test_rows_and_entries_must_match(self):
        self.want(False, "^BROKEN: .* no row, the first is a/time", MEMORY)
        self.want(False, "^BROKEN: a/new: .* no entry", time_row("10", "20"), MEMORY, {**MEMORY, "id": "a/new"})
        self.want(False, "^BROKEN: a/memory: .* two", time_row("10", "20"), MEMORY, MEMORY)

    def test_a_failed_bench(self):
        self.want(False, "^BROKEN: .* exit code 1", time_row("10", "20"), MEMORY, exit_code=1)

    def test_a_reduced_bench(self):
        self.want(True, r"^a/time .* MISSED$", {"reduced": "LODEN_BENCH_PEERS=1"}, time_row("10", "1"))

    def test_calls_make_one_run_until_the_program_changes(self):
        rate = {**time_row("10", "10"), "id": "b/rate"}
        self.record(time_row("10", "20"), MEMORY)
        self.record(rate, bench="b")
        self.assertEqual(list(load_run(self.file).benches), ["a", "b"])
        (self.folder / "loden").write_text("another program")
        self.record(rate, bench="b")
        self.assertEqual(list(load_run(self.file).benches), ["b"])


class Targets(unittest.TestCase):
    def weakened(self, text):
        return [row_id for row_id, _ in targets.weakened(targets.parse(TABLE), targets.parse(text))]

    def test_a_lowered_target_is_found(self):
        self.assertEqual(self.weakened(TABLE.replace("2x", "1.9x")), ["a/time"])
        self.assertEqual(self.weakened(TABLE.replace("2x", "-")), ["a/time"])
        self.assertEqual(self.weakened(TABLE.replace("<=100", "<=101")), ["a/memory"])
        self.assertEqual(self.weakened(TABLE.replace("b/rate", "b/renamed")), ["b/rate"])
        self.assertEqual(self.weakened(TABLE.replace("2x", "1.8x") + "lowered a/time 1.9x a reason"), ["a/time"])

    def test_what_may_change(self):
        self.assertEqual(self.weakened(TABLE.replace("2x", "2.5x").replace("1.5x", "1x")), [])
        self.assertEqual(self.weakened(TABLE.replace("2x", "1.8x") + "lowered a/time 2x a reason"), [])

    def with_targets(self, count):
        return targets.parse(TABLE + "".join(f"c/{n} us - <=1 - -\n" for n in range(count - 3)) + "d us - - - <=1")

    def test_the_limit_counts_only_targets(self):
        self.assertEqual([self.with_targets(count).excess_targets() for count in (59, 60, 61)], [0, 0, 1])

    def test_only_a_table_above_the_limit_may_lose_targets(self):
        self.assertEqual(len(targets.weakened(self.with_targets(60), self.with_targets(59))), 1)
        self.assertEqual(targets.weakened(self.with_targets(61), self.with_targets(59)), [])
        lowered = targets.parse(TABLE.replace("2x", "1.9x"))
        self.assertEqual(targets.weakened(self.with_targets(61), lowered), [("a/time", targets.parse_bound("2x"))])

    def test_faults_of_the_table(self):
        for line in "a/{time,x} us - - - -", "c us - 1x - 2x", "c us - 2x 1x -", "c us - 5 - -", "c us", "lowered c 1x":
            self.assertRaisesRegex(ValueError, "targets.txt:5", targets.parse, TABLE + line)


class Page(unittest.TestCase):
    def report(self, **b):
        run = Run("", "", benches={"a": Bench("", "", 1, 0, rows={"a/time": Row(2500, 1250, 0.5)}),
                                   "b": Bench("", "", 1, 0, rows={"b/rate": Row(30, 10, 3)}, **b)})
        return page.Report(page.without_invalid(run), targets.parse(TABLE))

    def test_figures(self):
        self.assertEqual(self.report().fill("{a/time} {b/rate:theirs} {b/rate:ratio}"), "2.5 ms 10 MB/s 3.00")

    def test_a_reduced_or_failed_bench_has_no_figures(self):
        for report in self.report(reduced=["LODEN_BENCH_PEERS=1"]), self.report(exit_code=1):
            self.assertEqual(report.fill("{a/time} {b/rate}"), "2.5 ms not measured")
            self.assertIn("does not include `./dev bench b`", report.fill("{b/rate}"))

    def test_an_update_keeps_other_benches_and_names_its_origin(self):
        report = self.report()
        report.run.update(Run("", "arm", benches={"b": Bench("abc", "Monday", 1, 0, rows={"b/rate": Row(40, 10, 4)})}))
        self.assertEqual(report.fill("{a/time} {b/rate}"), "2.5 ms 40 MB/s")
        self.assertIn("The results for `b` are from commit abc, measured on Monday. Test machine: arm.", report.about())

    def test_flannel_wins(self):
        self.assertEqual(self.report().flannel_wins().splitlines()[2:], ["| a time | 2.5 ms | flannel: 1.2 ms |"])


if __name__ == "__main__":
    unittest.main()
