"""Render a diagram as SVG without an external layout program.

Boxes are placed in columns by their distance from the root. The back edge of a cycle is drawn below
its boxes.
"""

from collections import Counter, deque
from collections.abc import Iterator, Mapping
from typing import NamedTuple
from xml.sax.saxutils import escape

from ingressctl.api.records import replace
from ingressctl.cli.output.diagrams.model import Box, Diagram, Edge

FONT = 13
LEADING = 17
GLYPH = 7.6
"""A generous character width in pixels, so that labels are never clipped."""
PAD, ROW, GAP, SMALL = 10, 26, 60, 13
MARGIN = 20

_STYLE = (
    "text{font:13px sans-serif;fill:#222}.small{font-size:11px;fill:#555}"
    "rect{fill:#fff;stroke:#456;stroke-width:1.3}.leaf{fill:#eef3fb}"
    ".missing{stroke:#b00;stroke-dasharray:4 3}"
    "path{fill:none;stroke:#456;stroke-width:1.2}.dashed{stroke-dasharray:5 4}"
)


class _Rect(NamedTuple):
    """The position and size of a box, in pixels."""

    x: float
    y: float
    width: float
    height: float

    @property
    def middle(self) -> float:
        return self.y + self.height / 2


def render(diagram: Diagram) -> Iterator[str]:
    """Yield the lines of an SVG document."""
    diagram = _merge_parallel_edges(diagram)
    rects = _lay_out(diagram)
    width = max((rect.x + rect.width for rect in rects.values()), default=0.0) + MARGIN
    height = max((rect.y + rect.height for rect in rects.values()), default=0.0) + 2 * MARGIN
    yield (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:.0f}" height="{height:.0f}" '
        f'viewBox="0 0 {width:.0f} {height:.0f}" role="img">'
    )
    yield f"<title>{escape(diagram.title)}</title>"
    yield f"<style>{_STYLE}</style>"
    yield (
        '<defs><marker id="end" markerWidth="8" markerHeight="8" refX="7" refY="4" orient="auto">'
        '<path d="M1,1 L7,4 L1,7"/></marker></defs>'
    )
    for edge in diagram.edges:
        yield from _render_edge(edge, rects)
    for box in diagram.boxes:
        yield from _render_box(box, rects[box.key])
    yield "</svg>"


def _merge_parallel_edges(diagram: Diagram) -> Diagram:
    """Merge edges between the same boxes, which would otherwise overlap."""
    found: dict[tuple[str, str, bool], list[str]] = {}
    for edge in diagram.edges:
        found.setdefault((edge.start, edge.end, edge.dashed), []).append(edge.text)
    lines = tuple(
        Edge(start, end, "\n".join(filter(None, texts)), dashed)
        for (start, end, dashed), texts in found.items()
    )
    return replace(diagram, edges=lines)


def _lay_out(diagram: Diagram) -> Mapping[str, _Rect]:
    columns = _assign_columns(diagram)
    labels = _measure_label_widths(diagram, columns)
    texts = {box.key: _measure_text(box.text) for box in diagram.boxes}
    above = _measure_label_heights(diagram)
    x, rects = float(MARGIN), {}
    for column in range(max(columns.values(), default=0) + 1):
        column_boxes = [box for box in diagram.boxes if columns[box.key] == column]
        width, y = max((texts[box.key][0] for box in column_boxes), default=0.0), float(MARGIN)
        for box in column_boxes:
            _, height = texts[box.key]
            y += max(0.0, above[box.key] - height / 2 - ROW / 2)
            rects[box.key] = _Rect(x, y, width, height)
            y += height + ROW
        x += width + GAP + labels[column]
    return rects


def _assign_columns(diagram: Diagram) -> Mapping[str, int]:
    """Return each box's distance from the nearest root."""
    found = {box.key: 0 for box in diagram.find_roots()}
    pending = deque(found)
    while pending:
        key = pending.popleft()
        for edge in diagram.get_outgoing(key):
            if edge.end not in found:
                found[edge.end] = found[key] + 1
                pending.append(edge.end)
    return {box.key: found.get(box.key, 0) for box in diagram.boxes}


def _measure_label_widths(diagram: Diagram, columns: Mapping[str, int]) -> Counter[int]:
    """Return the width that edge labels need to the right of each column."""
    sizes: Counter[int] = Counter()
    for edge in diagram.edges:
        column = columns[edge.start]
        sizes[column] = max(sizes[column], int(_measure_text(edge.text)[0]) if edge.text else 0)
    return sizes


def _measure_label_heights(diagram: Diagram) -> Counter[str]:
    """Return the height that edge labels need above the middle of each box."""
    sizes: Counter[str] = Counter()
    for edge in diagram.edges:
        sizes[edge.end] = max(sizes[edge.end], SMALL * (edge.text.count("\n") + 1))
    return sizes


def _measure_text(text: str) -> tuple[float, float]:
    lines = text.split("\n")
    return max(map(len, lines)) * GLYPH + 2 * PAD, len(lines) * LEADING + PAD


def _render_box(box: Box, rect: _Rect) -> Iterator[str]:
    yield (
        f'<rect class="{box.shape}" x="{rect.x:.1f}" y="{rect.y:.1f}" rx="6" '
        f'width="{rect.width:.1f}" height="{rect.height:.1f}"/>'
    )
    for number, text in enumerate(box.text.split("\n")):
        small = ' class="small"' if number else ""
        y = rect.y + PAD / 2 + FONT + number * LEADING
        yield f'<text{small} x="{rect.x + PAD:.1f}" y="{y:.1f}">{escape(text)}</text>'


def _render_edge(edge: Edge, rects: Mapping[str, _Rect]) -> Iterator[str]:
    start, end = rects[edge.start], rects[edge.end]
    dashed = ' class="dashed"' if edge.dashed else ""
    yield f'<path{dashed} marker-end="url(#end)" d="{_build_edge_path(start, end)}"/>'
    texts = edge.text.split("\n") if edge.text else []
    x, low = (
        (end.x - 8, end.middle) if end.x > start.x else (start.x, _compute_back_edge_y(start, end))
    )
    for number, text in enumerate(texts):
        y = low - 4 - (len(texts) - 1 - number) * SMALL
        yield (
            f'<text class="small" text-anchor="end" x="{x:.1f}" y="{y:.1f}">{escape(text)}</text>'
        )


def _build_edge_path(start: _Rect, end: _Rect) -> str:
    """Return the SVG path from the right side of `start` to the left side of `end`."""
    x, y = start.x + start.width, start.middle
    if end.x > start.x:
        turn = x + GAP / 3
        return (
            f"M{x:.1f},{y:.1f} C{turn + 20:.1f},{y:.1f} {turn - 10:.1f},{end.middle:.1f} "
            f"{turn + 25:.1f},{end.middle:.1f} L{end.x - 1:.1f},{end.middle:.1f}"
        )
    low = _compute_back_edge_y(start, end)
    return (
        f"M{x:.1f},{y:.1f} C{x + GAP / 2:.1f},{y:.1f} {x + GAP / 2:.1f},{low:.1f} "
        f"{x:.1f},{low:.1f} L{end.x - 12:.1f},{low:.1f} "
        f"C{end.x - 18:.1f},{low:.1f} {end.x - 18:.1f},{end.middle:.1f} "
        f"{end.x - 1:.1f},{end.middle:.1f}"
    )


def _compute_back_edge_y(start: _Rect, end: _Rect) -> float:
    return max(start.y + start.height, end.y + end.height) + ROW / 2
