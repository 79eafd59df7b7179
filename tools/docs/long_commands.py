"""Break long shell commands into lines, so that the site shows them without scrolling."""

import re

WIDTH = 92
"""The columns that fit beside a block's copy button in a window of 1,366 pixels."""

SHELL_BLOCK = re.compile(r"^( *)```(sh|console)\n(.*?)^ *```", re.MULTILINE | re.DOTALL)
_WORD = re.compile(r"""#.*|(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+""")
"""A comment, or a shell word with its quoted parts."""
_CONTINUATION = " \\"


def wrap(markdown: str) -> str:
    """Return a page whose commands continue on further lines where they are too long."""
    return SHELL_BLOCK.sub(_wrap_block, markdown)


def _wrap_block(block: re.Match[str]) -> str:
    margin, language, body = block.groups()
    lines: list[str] = []
    is_continued = False
    for line in body.splitlines():
        is_command = language == "sh" or is_continued or line.lstrip().startswith("$ ")
        lines += _wrap_line(line, margin) if is_command and len(line) > WIDTH else [line]
        is_continued = is_command and line.endswith(_CONTINUATION)
    return "\n".join([f"{margin}```{language}", *lines, f"{margin}```"])


def _wrap_line(line: str, margin: str) -> list[str]:
    first, *words = _WORD.findall(line.removesuffix(_CONTINUATION))
    lines = [line[: line.index(first)] + first]
    for word in words:
        fits = len(f"{lines[-1]} {word}{_CONTINUATION}") <= WIDTH
        if fits or word.startswith("#"):
            lines[-1] += f" {word}"
        else:
            lines[-1] += _CONTINUATION
            lines.append(f"{margin}    {word}")
    if line.endswith(_CONTINUATION):
        lines[-1] += _CONTINUATION
    return lines
