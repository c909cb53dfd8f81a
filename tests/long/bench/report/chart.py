# SPDX-License-Identifier: Apache-2.0
"""Draws the speed of traffic against flannel's, as SVG: a column for each kind of traffic, and a bar for each case."""
from results import Row, Run
from targets import KINDS

GROUPS = {
    "A new cluster, with the flow cache": {
        "through a Service": "default/realistic/service",
        "with policies": "default/realistic-isolated/service",
        "within a node": "default/open/local",
        "within a node, with policies": "default/isolated/local",
    },
    "Without eBPF": {
        "100 Services, iptables mode": "vxlan/loden/service",
        "2,000 Services, iptables mode": "services/iptables-2000",
        "2,000 Services, nftables mode": "services/nftables-2000",
        "100 Services, with policies": "isolated/loden/service",
    },
}
HEADINGS = ["small packets", "round trips", "bulk TCP", "new connections"]
MARGIN, LABELS, COLUMN, LINE, BAR, TOP = 16, 236, 164, 26, 14, 84  # pixels
TEXT_ROOM = 40  # right of the longest bar
FASTER, SLOWER, INK, GREY = "#0072b2", "#d55e00", "#1f2328", "#656d76"


def text(x: float, y: float, words: str, style: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}"{" " if style else ""}{style}>{words}</text>'


def line(x1: float, y1: float, x2: float, y2: float, colour: str) -> str:
    return f'<path d="M{x1:.1f} {y1:.1f}L{x2:.1f} {y2:.1f}" stroke="{colour}"/>'


class Axis:
    """Places ratios in a column. All columns have the same scale."""

    def __init__(self, rows: list[Row]) -> None:
        ends = [end for row in rows for end in (row.ratio, *row.spread)]
        self.least, self.most = min([0.8, *ends]), max([1.2, *ends])

    def x(self, column: int, ratio: float) -> float:
        share = (ratio - self.least) / (self.most - self.least)
        return MARGIN + LABELS + column * COLUMN + share * (COLUMN - TEXT_ROOM)


def bar(axis: Axis, column: int, y: float, row: Row | None) -> list[str]:
    base = axis.x(column, 1)
    if row is None:
        return [text(base + 5, y + 4, "not measured", f'fill="{GREY}"')]
    end, low, high = (axis.x(column, ratio) for ratio in (row.ratio, *row.spread))
    return [f'<rect x="{min(base, end):.1f}" y="{y - BAR / 2:.1f}" width="{abs(end - base):.1f}" height="{BAR}" '
            f'fill="{FASTER if row.ratio >= 1 else SLOWER}"/>',
            line(low, y, high, y, INK),
            text(max(base, end, high) + 5, y + 4, f"{row.ratio:.2f}")]


def draw(run: Run) -> str:
    rows = {case: [run.row(f"{case}/{kind}") for kind in KINDS] for cases in GROUPS.values() for case in cases.values()}
    axis = Axis([row for case in rows.values() for row in case if row])
    bold = 'font-weight="bold"'
    parts = [text(MARGIN, 28, "Traffic for the same CPU time with vxlan, relative to flannel", f'font-size="16" {bold}')]
    parts += [text(axis.x(column, 1), TOP - 24, heading, bold) for column, heading in enumerate(HEADINGS)]
    y = TOP
    for title, cases in GROUPS.items():
        parts.append(text(MARGIN, y + 4, title, bold))
        for label, case in cases.items():
            y += LINE
            parts.append(text(MARGIN, y + 4, label))
            for column, row in enumerate(rows[case]):
                parts += bar(axis, column, y, row)
        y += LINE + 8
    for column in range(len(KINDS)):
        x = axis.x(column, 1)
        parts += [line(x, TOP - 14, x, y - 16, GREY), text(x, y, "flannel = 1", f'fill="{GREY}" text-anchor="middle"')]
    note = f"Bars to the right are better. Thin lines show the spread within the run. {run.machine}."
    parts.append(text(MARGIN, y + 28, note + " Provisional." * run.provisional, f'font-size="12" fill="{GREY}"'))
    width, height = 2 * MARGIN + LABELS + len(KINDS) * COLUMN, y + 44
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
                      f'viewBox="0 0 {width} {height}" font-family="sans-serif" font-size="13" fill="{INK}">',
                      '<rect width="100%" height="100%" fill="#fff"/>', *parts, "</svg>", ""])
