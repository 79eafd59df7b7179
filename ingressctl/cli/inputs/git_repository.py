"""Read files from a commit without touching the work tree or the index."""

import io
import os
import re
import subprocess
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from ingressctl.api.records import Record
from ingressctl.cli.exit_status import CommandError

GIT_SECONDS = 120
_DEFAULT_BRANCHES = ("origin/HEAD", "origin/main", "origin/master", "main", "master")
_RECENT_COMMITS = 10
_MAX_PATHS = 1000
"""Their names must fit a command line."""
_WORD = re.compile(rb"[\w./:@-]+")
_SYMLINK = "120000"
_LOCATION_VARIABLES = ("GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE")


class Entry(NamedTuple):
    """A file or directory. `path` is relative to the repository's root."""

    path: PurePosixPath
    type: str
    id: str
    size: int


class Commit(Record):
    """A commit of the repository at `root`. All methods raise CommandError."""

    root: Path
    id: str

    @staticmethod
    def resolve(ref: str, directory: Path) -> Commit:
        """Look up `ref` in the repository that contains `directory`."""
        root = Path(os.fsdecode(_run(directory, "rev-parse", "--show-toplevel")).removesuffix("\n"))
        # On standard input, the ref cannot be taken for an option.
        query = f"{ref}^{{commit}}\n" if ref and ref.isprintable() else ""
        match _run(root, "cat-file", "--batch-check", stdin=query).split():
            case [name, b"commit", size] if size.isdigit():
                return Commit(root, name.decode())
        raise CommandError.of(
            f"--against: {ref!r} is not a commit in {root}",
            "use a ref such as git:origin/main; in a shallow clone, fetch it first",
        )

    def find(self, path: PurePosixPath) -> Entry | None:
        """Return the entry at a path, following symlinks inside the repository."""
        query = f"{self.id}:{path}\n" if path.parts else f"{self.id}^{{tree}}\n"
        match _run(
            self.root, "cat-file", "--batch-check", "--follow-symlinks", stdin=query
        ).split():
            case [name, b"blob" | b"tree" as kind, size] if size.isdigit():
                return Entry(path, kind.decode(), name.decode(), int(size))
        return None

    def walk(
        self, tree: Entry, *, recursive: bool, ancestors: tuple[str, ...] = ()
    ) -> Iterator[Entry]:
        """Yield the files in a directory. Submodules are not entered."""
        listing = _run(self.root, "ls-tree", "-zlr" if recursive else "-zl", tree.id)
        ancestors = (*ancestors, tree.id)
        for line in os.fsdecode(listing).split("\0")[:-1]:
            header, _, name = line.partition("\t")
            mode, kind, identity, size = header.split()
            if kind != "blob":
                continue
            path = tree.path / name
            entry = self.find(path) if mode == _SYMLINK else Entry(path, kind, identity, int(size))
            if entry and entry.type == "blob":
                yield entry
            elif entry and recursive and not self._is_loop(entry, ancestors):
                yield from self.walk(entry, recursive=True, ancestors=ancestors)

    def list_files(self) -> Iterator[Entry]:
        """Yield the whole commit's files, except those that a checkout would refuse to write."""
        for entry in self.walk(Entry(PurePosixPath(), "tree", self.id, 0), recursive=True):
            if {"..", ".git"}.isdisjoint(entry.path.parts) and not entry.path.is_absolute():
                yield entry

    def _is_loop(self, link: Entry, ancestors: tuple[str, ...]) -> bool:
        """Return whether a link leads to a directory that contains it."""
        parents = filter(None, map(self.find, link.path.parents))
        return link.id in ancestors or any(parent.id == link.id for parent in parents)

    def read_messages(self) -> str:
        """Return the messages of the commits that HEAD has and this one lacks."""
        log = _run(self.root, "log", "--no-show-signature", "--format=%B", f"{self.id}..HEAD", "--")
        return log.decode(errors="replace")

    def list_restored(self) -> list[str]:
        """Return the recent ancestors to which the work tree's changes may go back, newest first.

        They had one of the words that it adds. If it adds none, they lacked one that it removes.
        """
        listing = _run(self.root, "diff", "--name-only", "--no-renames", "-z", self.id, "--")
        names = os.fsdecode(listing).split("\0")[:-1]
        if not (parents := self.list_earlier(names)):
            return []
        paths = [f":(literal){name}" for name in names]
        edits = self._list_edits((), paths)
        if any(edit.startswith(b"new ") for edit in edits):
            edits = {edit for edit in edits if edit.startswith((b"+", b"new "))}
        return [name for name in parents if edits & self._list_edits((name,), paths)]

    def list_earlier(self, names: Collection[str]) -> list[str]:
        """Return the ancestors that precede the recent edits of some paths, newest first."""
        if not 0 < len(names) <= _MAX_PATHS:
            return []
        paths = (f":(literal){name}" for name in names)
        options = ("--first-parent", f"--max-count={_RECENT_COMMITS}", "--format=%P")
        log = _run(self.root, "log", "--no-show-signature", *options, self.id, "--", *paths)
        return [line.split()[0] for line in log.decode().splitlines() if line]

    def _list_edits(self, target: Sequence[str], paths: Sequence[str]) -> set[bytes]:
        """Return the lines of the diff to another commit, or else to the work tree.

        New and gone words are listed too, because one line of JSON can hold several edits.
        """
        options = ("--unified=0", "--no-color", "--no-ext-diff", "--no-textconv")
        lines = _run(self.root, "diff", *options, self.id, *target, "--", *paths).splitlines()
        edits = [line.rstrip() for line in lines if not line.startswith((b"+++ ", b"--- "))]
        added, removed = (
            {word for line in edits if line.startswith(sign) for word in _WORD.findall(line[1:])}
            for sign in (b"+", b"-")
        )
        return {
            *(line for line in edits if line.startswith((b"+", b"-"))),
            *(b"new " + word for word in added - removed),
            *(b"gone " + word for word in removed - added),
        }

    def read(self, files: Sequence[Entry]) -> Iterator[tuple[PurePosixPath, bytes]]:
        """Yield the path and content of each file."""
        query = "".join(f"{entry.id}\n" for entry in files)
        stream = io.BytesIO(_run(self.root, "cat-file", "--batch", stdin=query))
        for entry in files:
            stream.readline()
            yield entry.path, stream.read(entry.size + 1)[:-1]


def has_commits(directory: Path) -> bool:
    """Return whether HEAD is a commit, which it is not in a new repository."""
    return bool(_query(directory, "rev-parse", "--verify", "HEAD"))


def find_base(directory: Path) -> str:
    """Return the commit at which HEAD left the default branch, by name if it is the tip, or ""."""
    for name in _DEFAULT_BRANCHES:
        if tip := _query(directory, "rev-parse", "--verify", f"{name}^{{commit}}"):
            base = _query(directory, "merge-base", tip, "HEAD")
            return name if base == tip else base[:12]
    return ""


def _query(directory: Path, *args: str) -> str:
    """Return the output of Git, or "" if it fails."""
    try:
        return os.fsdecode(_run(directory, *args)).strip()
    except CommandError:
        return ""


def list_remotes(root: Path) -> list[str]:
    """Return the URLs of a repository's remotes, or [] if Git cannot read them."""
    return _query(root, "config", "--get-regexp", r"^remote\..*\.url$").split()[1::2]


def _build_environment(directory: Path) -> dict[str, str] | None:
    """Let Git discover the repository of a directory, if it has one.

    Hooks in a linked worktree get GIT_DIR, with which Git takes any directory for the root.
    """
    if not any(os.path.lexists(item / ".git") for item in (directory, *directory.parents)):
        return None
    return {name: text for name, text in os.environ.items() if name not in _LOCATION_VARIABLES}


def is_revision(name: str, directory: Path) -> bool:
    """Return whether a name is a commit of the directory's repository, or is written like one."""
    if name.startswith(("HEAD", "origin/", "refs/")):
        return True
    try:
        Commit.resolve(name, directory)
    except CommandError:
        return False
    return True


def _run(directory: Path, *args: str, stdin: str = "") -> bytes:
    try:
        result = subprocess.run(
            ["git", *args],
            cwd=directory,
            env=_build_environment(directory),
            input=os.fsencode(stdin),
            capture_output=True,
            timeout=GIT_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise CommandError.of(
            f"--against: cannot run git: {error}", "check that git is on the PATH"
        ) from None
    if result.returncode:
        reason = result.stderr.decode(errors="replace").strip().partition("\n")[0]
        raise CommandError.of(
            f"--against: git failed in {directory}: {reason}",
            "check the ref, and pass files that are in a git repository",
        )
    return result.stdout
