"""The interface to the files of a repository, in the work tree or at a commit."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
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


@dataclass(slots=True)
class MixedTree:
    """A tree in which some files are those of an earlier version."""

    later: Tree
    earlier: Tree
    is_earlier: Callable[[str], bool]

    def read(self, path: str) -> bytes | None:
        """Return the content of a file in its version, or None."""
        return (self.earlier if self.is_earlier(path) else self.later).read(path)

    def list_files(self, directory: str) -> Sequence[str]:
        """Return the files in and below a directory that exist in their version."""
        kept = (path for path in self.later.list_files(directory) if not self.is_earlier(path))
        return sorted((*kept, *filter(self.is_earlier, self.earlier.list_files(directory))))

    def list_roots(self) -> Sequence[str]:
        """Return the roots of the later version."""
        return self.later.list_roots()

    def list_remotes(self) -> Sequence[str]:
        """Return the remotes of the later version."""
        return self.later.list_remotes()

    def format_path(self, path: str) -> str:
        """Spell a path like the later version."""
        return self.later.format_path(path)
