"""Describe how a later tag differs from the newest known release."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tools.upstream import field_types
from tools.upstream.checkouts import Checkout, run_git
from tools.upstream.projects import Project


def find_newest_tag(project: Project, repository: Path) -> str:
    """Return the highest tag of a release or a candidate. A release follows its candidates."""
    order = ("-c", "versionsort.suffix=-rc", "tag", "--sort=-version:refname")
    pattern = re.compile(rf"{project.tag_prefix}\d+\.\d+\.\d+(-rc\.?\d+)?")
    return next(filter(pattern.fullmatch, run_git(repository, *order).split()), "HEAD")


def describe(project: Project, checkout: Checkout) -> list[str]:
    """Return the report's lines, or none if neither the data nor the modeled code has changed."""
    release, known_tag = list(project.tags.items())[-1]
    old, new = project.load(release), project.extract(checkout)
    sections = {"fields": list(field_types.list_changes(old["fields"], new["fields"]))}
    for name in sorted(new.keys() - sections.keys()):
        sections[name] = list(_list_changes(old[name], new[name], ""))
    sections["commits to modeled Go files"] = _list_commits(project, checkout, known_tag)
    return [
        line
        for title, changes in sections.items()
        if changes
        for line in ("", f"{title} ({len(changes)})", *(f"  {change}" for change in changes))
    ]


def _list_changes(old: Any, new: Any, path: str) -> Iterator[str]:
    old, new = _index_items(old), _index_items(new)
    if not (isinstance(old, dict) and isinstance(new, dict)):
        if old != new:
            yield f"~ {path}: {json.dumps(old)} -> {json.dumps(new)}"
        return
    for key in sorted(old.keys() | new.keys()):
        inner = f"{path}.{key}" if path else key
        if key in old and key in new:
            yield from _list_changes(old[key], new[key], inner)
        else:
            yield f"{'+' if key in new else '-'} {inner}"


def _index_items(value: Any) -> Any:
    """Return a list as a mapping from its items' names, so that an insertion is one change."""
    if not isinstance(value, list):
        return value
    names = [item.get("name") if isinstance(item, dict) else item for item in value]
    is_named = all(isinstance(name, str) for name in names) and len(set(names)) == len(names)
    return dict(zip(names if is_named else map(str, range(len(value))), value, strict=True))


def _list_commits(project: Project, checkout: Checkout, known_tag: str) -> list[str]:
    """Return the later commits, except those that the known release has as cherry-picks."""
    paths = [f"{folder}/*.go" for folder in project.modeled_code]
    paths += (":!*_test.go", ":!*/fixture/*", ":!*/zz_generated*")
    options = ("--format=%h %s", "--no-merges", "--cherry-pick", "--right-only")
    commits = f"{known_tag}...{checkout.tag}"
    return run_git(checkout.repository, "log", *options, commits, "--", *paths).splitlines()
