"""Fit text to the width of a terminal."""

import shutil
import textwrap
from collections.abc import Sequence
from typing import TextIO

DEFAULT_WIDTH = 100
MIN_WIDTH = 60


def get_width(stream: TextIO) -> int:
    """Return the width of a terminal. In a pipe it is fixed, so that output is reproducible."""
    if not stream.isatty():
        return DEFAULT_WIDTH
    return max(MIN_WIDTH, shutil.get_terminal_size((DEFAULT_WIDTH, 0)).columns)


def wrap(text: str, width: int, indent: str = "  ") -> list[str]:
    """Break a line between words only, so that names, URLs and flags can be copied."""
    if len(text) <= width:
        return [text]
    return textwrap.wrap(
        text,
        width,
        subsequent_indent=indent,
        break_long_words=False,
        break_on_hyphens=False,
        replace_whitespace=False,
    )


def abbreviate(items: Sequence[str], width: int, noun: str) -> str:
    """List as many items as fit, but at least one, as in ``a, b, and 3 more hosts``."""
    best = ""
    for count in range(1, len(items) + 1):
        listed, rest = ", ".join(items[:count]), len(items) - count
        text = f"{listed}, and {rest} more {noun}{'s' * (rest > 1)}" if rest else listed
        if count == 1 or len(text) <= width:
            best = text
        if len(listed) > width:
            break
    return best
