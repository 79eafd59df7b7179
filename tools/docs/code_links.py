"""Link the finding codes in the manual to their entries in the reference.

`make docs` adds the links, and a test fails for a page that lacks one.
"""

import os
import re
from pathlib import Path

REFERENCE = Path(__file__).resolve().parents[2] / "docs" / "reference" / "findings.md"

_TOKEN = re.compile(
    r"""
    <!--\ generated:\ .*?<!--\ end\ -->     # a generated block
    | ^\ *```.*?^\ *```                     # a code block
    | ^\#[^\n]*                             # a heading, whose anchor must not change
    | \[[^\[\]]*\]\([^)]*\)                 # a link
    | (?P<quote>`?)\b(?P<code>IC\d{4})\b(?P=quote)  # IC3501 or `IC3501`
    | `[^`]*`                               # other inline code, such as `--ignore IC3501`
    """,
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)
"""A code, or a part of a page in which codes stay as they are."""


def add_links(markdown: str, page: Path) -> str:
    """Return a page's text with a link for each code in its prose and tables."""
    target = "" if page == REFERENCE else Path(os.path.relpath(REFERENCE, page.parent)).as_posix()

    def link(token: re.Match[str]) -> str:
        code = token["code"]
        return f"[`{code}`]({target}#{code.lower()})" if code else token[0]

    return _TOKEN.sub(link, markdown)
