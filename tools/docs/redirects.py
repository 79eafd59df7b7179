"""Send the site's visitors from a removed page or section to its entry in docs/moved.toml."""

from __future__ import annotations

import json
import posixpath
import tomllib
from pathlib import Path

TABLE = Path(__file__).resolve().parents[2] / "docs" / "moved.toml"
MOVED: dict[str, str] = tomllib.loads(TABLE.read_text("utf-8"))


def build_script(page: str) -> str:
    """Return the script that redirects a page or its moved sections, or "" if nothing has moved.

    Only the browser knows the anchor of a URL, so a static redirect would not do.
    """
    targets = {
        old.removeprefix(page): _build_link(page, new)
        for old, new in MOVED.items()
        if old.partition("#")[0] == page
    }
    if not targets:
        return ""
    return f"""<script>{{
  const targets = {json.dumps(targets)};
  const target = targets[location.hash] ?? targets[""];
  if (target) location.replace(target);
}}</script>"""


def write_pages(site: Path) -> None:
    """Write a redirect at the address of each removed page."""
    for old, new in MOVED.items():
        if "#" in old:
            continue
        link = f'<a href="{_build_link(old, new)}">This page has moved.</a>'
        html = f"<!doctype html>\n<title>Moved</title>\n{build_script(old)}\n{link}\n"
        folder = site / _get_folder(old)
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "index.html").write_text(html, "utf-8")


def _build_link(page: str, target: str) -> str:
    path, separator, anchor = target.partition("#")
    return f"{posixpath.relpath(_get_folder(path), _get_folder(page))}/{separator}{anchor}"


def _get_folder(page: str) -> Path:
    """Return the folder at which MkDocs serves a page."""
    path = Path(page)
    return path.parent if path.name == "index.md" else path.with_suffix("")
