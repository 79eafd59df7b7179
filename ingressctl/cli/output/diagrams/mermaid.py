"""Render a diagram as a Mermaid flowchart, which GitHub and GitLab display."""

from collections.abc import Iterator

from ingressctl.cli.output.diagrams.model import Diagram

_OPEN = {"node": "(", "leaf": "[", "missing": "{{"}
_CLOSE = {"node": ")", "leaf": "]", "missing": "}}"}

_ESCAPES = {
    "#": "#35;",
    "&": "#amp;",
    '"': "#quot;",
    "<": "#lt;",
    ">": "#gt;",
    "`": "#96;",
    "\\": "#92;",
    "\n": "<br>",
}
"""Escapes for the characters that are special in a quoted label."""


def render(diagram: Diagram) -> Iterator[str]:
    """Yield the lines of a flowchart. Boxes get numeric ids since keys are arbitrary text."""
    ids = {box.key: f"n{number}" for number, box in enumerate(diagram.boxes)}
    yield "flowchart LR"
    for box in diagram.boxes:
        yield f"  {ids[box.key]}{_OPEN[box.shape]}{_quote(box.text)}{_CLOSE[box.shape]}"
    for edge in diagram.edges:
        arrow = "-.->" if edge.dashed else "-->"
        text = f"|{_quote(edge.text)}|" if edge.text else ""
        yield f"  {ids[edge.start]} {arrow}{text} {ids[edge.end]}"


def _quote(text: str) -> str:
    return '"' + "".join(_ESCAPES.get(char, char) for char in text) + '"'
