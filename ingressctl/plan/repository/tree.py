"""The interface to the files of a repository, in the work tree or at a commit."""

from collections.abc import Sequence
from typing import Protocol


class Tree(Protocol):
    """Files by absolute, normalized path. Those outside the repository do not exist."""

    def read(self, path: str) -> bytes | None:
        """Return the content of a file, or None if there is none."""
        ...

    def list_files(self, directory: str) -> Sequence[str]:
        """Return the files in and below a directory, sorted."""
        ...

    def list_roots(self) -> Sequence[str]:
        """Return the directories that a deployer's path may be relative to, the likeliest first."""
        ...

    def list_remotes(self) -> Sequence[str]:
        """Return the URLs of the repository's Git remotes."""
        ...

    def format_path(self, path: str) -> str:
        """Return a path as messages show it."""
        ...
