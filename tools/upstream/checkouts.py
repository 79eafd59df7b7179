"""Read the files and the history of a Git repository at a tag, without a work tree."""

import fnmatch
import posixpath
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml

_SYMLINK = "120000"


class UpstreamError(Exception):
    """A repository lacks something that the data is generated from."""


def run_git(repository: Path, *args: str) -> str:
    """Return the output of a Git command. Raises UpstreamError."""
    command = ["git", "-C", str(repository), *args]
    result = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
    if result.returncode:
        raise UpstreamError(f"git {args[0]} failed in {repository}: {result.stderr.strip()}")
    return result.stdout


@dataclass(frozen=True)
class Checkout:
    """The files of a repository at a tag or branch."""

    repository: Path
    tag: str

    @cached_property
    def _modes(self) -> dict[str, str]:
        listing = run_git(self.repository, "ls-tree", "-rz", "--end-of-options", self.tag)
        entries = (entry.partition("\t") for entry in listing.split("\0") if entry)
        return {path: details.split()[0] for details, _, path in entries}

    def list_files(self, *patterns: str) -> list[str]:
        """Return the paths that match any pattern, in which ``*`` also matches a slash."""
        return [path for pattern in patterns for path in fnmatch.filter(self._modes, pattern)]

    def read(self, *candidates: str) -> str:
        """Return the first of these files that exists. Raises UpstreamError."""
        path = next((path for path in candidates if path in self._modes), None)
        if path is None:
            raise UpstreamError(f"{self.tag} has no file {' or '.join(candidates)}")
        text = run_git(self.repository, "show", f"{self.tag}:{path}")
        if self._modes[path] == _SYMLINK:
            return self.read(posixpath.normpath(posixpath.join(posixpath.dirname(path), text)))
        return text

    def load_objects(self, kind: str, *patterns: str) -> Iterator[dict[str, Any]]:
        """Yield the Kubernetes objects of a kind in the matching files."""
        for path in self.list_files(*patterns):
            for document in yaml.load_all(self.read(path), yaml.CSafeLoader):
                if isinstance(document, dict) and document.get("kind") == kind:
                    yield document

    def search_go(self, expression: str, folders: Sequence[str]) -> Iterator[tuple[str, str]]:
        """Yield the path and the text of each matching line of Go, except those of tests."""
        paths = [*(f"{folder}/*.go" for folder in folders), ":!*_test.go", ":!*/fixture/*"]
        found = run_git(self.repository, "grep", "-E", expression, self.tag, "--", *paths)
        for line in found.split("\n")[:-1]:
            _, path, text = line.split(":", 2)
            yield path, text
