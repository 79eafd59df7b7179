"""The files that kustomizations may refer to: those of the work tree, or of a commit."""

import os
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path, PurePath

from ingressctl.cli.inputs import git_repository
from ingressctl.cli.inputs.git_repository import Commit, Entry

FILE_LIMIT = 32 << 20
"""The size in bytes above which a referenced file counts as missing."""


class WorkTree:
    """The file system. In a Git repository, only its files can be referred to, except ``.git``."""

    def __init__(self, folders: Iterable[str], known: Mapping[str, bytes]) -> None:
        """Find the Git root of each folder.

        `known` has the files that the user passed, wherever their links lead.
        """
        self._names = {os.path.abspath(name): name for name in folders}
        self._roots = {folder: find_git_root(folder) for folder in self._names}
        self._files: dict[str, bytes | None] = dict(known)
        self._listings: dict[str, list[str]] = {}

    def read(self, path: str) -> bytes | None:
        """Return the content of a regular file, or None."""
        if path not in self._files:
            self._files[path] = None
            with suppress(OSError, ValueError):
                is_small = os.path.isfile(path) and os.path.getsize(path) <= FILE_LIMIT
                if is_small and self._is_inside(path):
                    self._files[path] = Path(path).read_bytes()
        return self._files[path]

    def _is_inside(self, path: str) -> bool:
        real = PurePath(os.path.realpath(path))
        return ".git" not in real.parts and any(
            not root or real.is_relative_to(os.path.realpath(root)) for root in self._roots.values()
        )

    def list_files(self, directory: str) -> Sequence[str]:
        """Return the files in and below a directory."""
        if not (os.path.isdir(directory) and self._is_inside(directory)):
            return []
        if directory not in self._listings:
            self._listings[directory] = sorted(self._walk(directory, ()))
        return self._listings[directory]

    def _walk(self, directory: str, parents: tuple[str, ...]) -> Iterator[str]:
        """Yield files like a commit does, which follows the links that stay inside it."""
        parents = (*parents, os.path.realpath(directory))
        with suppress(OSError), os.scandir(directory) as entries:
            for entry in entries:
                if entry.is_symlink() and not self._may_follow(entry.path, parents):
                    continue
                if not entry.is_dir():
                    yield entry.path
                elif entry.name != ".git":
                    yield from self._walk(entry.path, parents)

    def _may_follow(self, link: str, parents: tuple[str, ...]) -> bool:
        return not describe_bad_link(link, "", parents) and self._is_inside(link)

    def list_remotes(self) -> Sequence[str]:
        """Return the URLs of the Git remotes."""
        roots = filter(None, set(self._roots.values()))
        return [url for root in roots for url in git_repository.list_remotes(Path(root))]

    def list_roots(self) -> Sequence[str]:
        """Return the Git root, the folders and the current directory. Without Git, also parents."""
        roots = (root for root in self._roots.values() if root)
        parents = (os.path.dirname(folder) for folder, root in self._roots.items() if not root)
        return list(dict.fromkeys((*roots, *self._roots, str(Path.cwd()), *parents)))

    def format_path(self, path: str) -> str:
        """Spell a path like the folder that the user passed."""
        for folder, name in self._names.items():
            if path.startswith(folder + os.sep):
                return str(PurePath(name, path[len(folder) + 1 :]))
        return path if all(map(os.path.isabs, self._names.values())) else os.path.relpath(path)


def describe_bad_link(path: str, root: str, parents: Iterable[str]) -> str:
    """Return why a path is a symbolic link that must not be followed, or "".

    `parents` are the real paths of the directories through which it was reached.
    """
    if not os.path.islink(path):
        return ""
    if not os.path.exists(path):
        return "its target does not exist"
    target = os.path.realpath(path)
    if root and not PurePath(target).is_relative_to(os.path.realpath(root)):
        return "it leaves the repository"
    if any(PurePath(parent).is_relative_to(target) for parent in parents):
        return "it leads to a parent directory"
    return ""


def find_git_root(folder: str) -> str:
    """Return the root of the Git repository that contains a folder, or ""."""
    candidates = (Path(folder), *Path(folder).parents)
    return next((str(item) for item in candidates if os.path.lexists(item / ".git")), "")


class CommitTree:
    """The files of a commit, under the paths that they have in the work tree."""

    def __init__(self, commit: Commit, ref: str, folders: Sequence[str]) -> None:
        self._commit, self._ref, self._folders = commit, ref, folders
        self._files: dict[str, bytes] = {}

    @cached_property
    def _entries(self) -> Mapping[str, Entry]:
        return {str(self._commit.root / entry.path): entry for entry in self._commit.list_files()}

    @cached_property
    def _paths(self) -> Sequence[str]:
        return sorted(self._entries)

    def fetch(self, entries: Sequence[Entry]) -> list[str]:
        """Read many files with one call to Git, and return their paths."""
        files = {str(self._commit.root / path): data for path, data in self._commit.read(entries)}
        self._files |= files
        return list(files)

    def read(self, path: str) -> bytes | None:
        """Return the content of a file, or None."""
        if path not in self._files and path in self._entries:
            # Neighbors tend to be needed next, and each call starts a process.
            directory = self._entries[path].path.parent
            entries = (self._entries[name] for name in self.list_files(os.path.dirname(path)))
            self.fetch(
                [
                    entry
                    for entry in entries
                    if entry.path.parent == directory
                    and entry.size <= FILE_LIMIT
                    and (entry.path.suffix in (".yaml", ".yml") or entry is self._entries[path])
                ]
            )
        return self._files.get(path)

    def list_files(self, directory: str) -> Sequence[str]:
        """Return the files in and below a directory."""
        start, end = (bisect_left(self._paths, directory + edge) for edge in "/0")
        return self._paths[start:end]

    def list_roots(self) -> Sequence[str]:
        """Return the root of the repository, the folders and the current directory."""
        return [str(self._commit.root), *self._folders, str(Path.cwd())]

    def list_remotes(self) -> Sequence[str]:
        """Return the URLs of the Git remotes."""
        return git_repository.list_remotes(self._commit.root)

    def format_path(self, path: str) -> str:
        """Return ``REF:PATH``."""
        inside = path.removeprefix(f"{self._commit.root}/")
        return (
            f"{self._ref}:{os.path.relpath(path, self._commit.root) if inside == path else inside}"
        )
