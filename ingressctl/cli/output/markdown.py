"""Quote input text for GitHub Markdown, so that it cannot become markup or a mention."""

import re
from collections.abc import Iterable


def format_code(text: str) -> str:
    """Return the text as a one-line code span."""
    fence = _choose_fence(text, 1)
    return f"{fence} {' '.join(text.split())} {fence}"


def format_block(lines: Iterable[str], language: str) -> tuple[str, ...]:
    """Return a code block that none of the lines can close."""
    body = tuple(lines)
    fence = _choose_fence("\n".join(body), 3)
    return (fence + language, *body, fence)


def _choose_fence(text: str, minimum: int) -> str:
    return "`" * max([minimum, *(len(run) + 1 for run in re.findall("`+", text))])
