"""MkDocs hooks that adapt pages written for a repository browser to the site."""

import re
from pathlib import Path
from typing import Any

from tools.docs import long_commands

DOCS = Path(__file__).resolve().parents[2] / "docs"
PARENT_LINK = re.compile(r"\[(?P<text>[^\]]+)\]\((?P<path>\.\./[\w./-]+)(?:#[\w-]+)?\)")
LIST_CONTINUATION = re.compile(r"^\d\. .*\n(?:(?:   .*)?\n)*", re.MULTILINE)
MARKER = re.compile(r"^<!-- (?:generated: .*|end) -->$", re.MULTILINE)


def on_page_markdown(markdown: str, *, page: Any, **_: Any) -> str:
    """Return the Markdown that MkDocs renders for a page."""
    folder = Path(page.file.abs_src_path).parent
    markdown = PARENT_LINK.sub(lambda link: _unlink_repository_file(link, folder), markdown)
    # Python-Markdown needs a blank line around a table, and four spaces inside a list item.
    markdown = long_commands.wrap(MARKER.sub("", markdown))
    return LIST_CONTINUATION.sub(lambda item: item[0].replace("\n   ", "\n    "), markdown)


def _unlink_repository_file(link: re.Match[str], folder: Path) -> str:
    """Name a file outside the site by its path. A broken link stays, so that MkDocs reports it."""
    target = (folder / link["path"]).resolve()
    if target.is_relative_to(DOCS) or not target.exists():
        return link[0]
    path = target.relative_to(DOCS.parent).as_posix()
    return f"`{path}`" if link["text"].rstrip("/") in path else f"{link['text']} (`{path}`)"
