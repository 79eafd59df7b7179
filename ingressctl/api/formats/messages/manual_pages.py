"""Cite the manual so that a user without a checkout can open it."""

import re

PAGE = re.compile(r"(?<![\w/.-])(?<!explain )docs/(?:[\w-]+/)*[\w-]+\.md(?:#[\w-]+)?")


def cite(text: str) -> str:
    """Replace each path of a page with the command that prints it."""
    return PAGE.sub(r"`ingressctl explain \g<0>`", text)
