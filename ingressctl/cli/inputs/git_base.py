"""Read the input paths twice for ``--against git:REF``: at that commit, and as they are now."""

import os
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache, cached_property, partial
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from ingressctl.api.refs import ref_of
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import manifest_files
from ingressctl.cli.inputs.git_repository import Commit, Entry
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests, UnitIndex
from ingressctl.cli.inputs.repository import programs, reader, repairs, trees
from ingressctl.cli.inputs.repository.trees import CommitTree, WorkTree
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository import unrendered
from ingressctl.plan.repository.layout import ReadSettings

PREFIX = "git:"


class _Opened(NamedTuple):
    """A commit's plain files, the input paths that it has, and its unread repositories."""

    plain: LoadedManifests
    committed: set[str]
    repositories: list[reader.Repository]


def read(
    against: str,
    flags: options.InputFlags,
    settings: ReadSettings,
    *,
    as_written: bool = False,
    may_skip: bool = False,
) -> tuple[LoadedManifests, LoadedManifests]:
    """Return the committed and the current manifests. Raises CommandError.

    A path may be missing on one side, because a change can add or delete it. With `may_skip`,
    nothing is returned if the change cannot affect routing.
    """
    from ingressctl.cli.inputs.repository import impact

    ref = against.removeprefix(PREFIX)
    history = _History(ref, flags, settings, as_written)
    before, committed, old = history.open_baseline()
    new = None
    has_only_folders = committed == set(flags.filename) and all(map(os.path.isdir, committed))
    if may_skip and len(old) == 1 and has_only_folders:
        new = manifest_files.open_repository(flags.filename, settings, old[0].index)
        if new and not impact.may_affect_routing(old[0], new):
            notices = new.report_undeployed_edits(old[0])
            return LoadedManifests(), LoadedManifests(notices=notices, is_unaffected=True)
    read_current = partial(
        manifest_files.read,
        flags.filename,
        recursive=flags.recursive,
        kustomization=flags.kustomize,
        settings=settings,
        as_written=as_written,
    )
    loaded = _load(old, before)
    optional = committed if loaded.documents else ()
    current = read_current(optional=optional, baseline=loaded.units, repository=new)
    if len(old) == 1 and (served := history.find_served(old[0], loaded.units, current.units)):
        served.extend(before)
        served.repaired = current.repaired
        loaded = served
        current = read_current(optional=committed, baseline=loaded.units)
    current.notices += history.notices
    return loaded, current


def iter_earlier(
    against: str, flags: options.InputFlags, settings: ReadSettings
) -> Iterator[LoadedManifests]:
    """Yield the manifests of the commits before the baseline that the change may restore."""
    history = _History(against.removeprefix(PREFIX), flags, settings, as_written=False)
    for name in history.commit.list_restored():
        with suppress(CommandError):  # a broken commit was never deployed
            loaded, _, repositories = history.open(name)
            yield _load(repositories, loaded)


@dataclass
class _History:
    """Reads the input paths at the baseline and at its ancestors.

    What does not build is not deployed, so the cluster still has the last version that did.
    """

    ref: str
    flags: options.InputFlags
    settings: ReadSettings
    as_written: bool
    notices: list[Diagnostic] = field(default_factory=list)

    @cached_property
    def commit(self) -> Commit:
        """The baseline, in the repository of the first input."""
        path = _to_local_path(next(iter(self.flags.filename), self.flags.kustomize))
        return Commit.resolve(self.ref, next(filter(os.path.isdir, (path, *path.parents))))

    def open(self, revision: str) -> _Opened:
        """Read the input paths at a commit. Messages name its files like the baseline's."""
        flags, ref, resolve = self.flags, self.ref, cache(Commit.resolve)
        before, committed = LoadedManifests(), set()
        folders: dict[Commit, list[Entry]] = {}
        for name in flags.filename or [flags.kustomize]:
            path = _to_local_path(name)
            commit = resolve(revision, next(filter(os.path.isdir, (path, *path.parents))))
            entry = commit.find(PurePosixPath(os.path.relpath(path, commit.root)))
            if entry and flags.kustomize:
                before = _build_kustomization(commit, entry, ref, self.settings)
            elif entry and entry.type == "tree" and flags.recursive and not self.as_written:
                committed.add(name)
                folders.setdefault(commit, []).append(entry)
            elif entry:
                committed.add(name)
                files = _list_files(commit, entry, ref, recursive=flags.recursive)
                contents = {str(path): data for path, data in commit.read(files)}
                manifest_files.parse_folder(contents, before, prefix=f"{ref}:")
        old = [_open(commit, entries, ref, self.settings) for commit, entries in folders.items()]
        return _Opened(before, committed, old)

    def open_baseline(self) -> _Opened:
        """Read the baseline. A broken file or build of -k is taken from an earlier commit."""
        try:
            opened = self.open(self.ref)
        except CommandError:
            for name, earlier in self._iter_earlier(
                [self.commit.root] if self.flags.kustomize else []
            ):
                self._report(name)
                return earlier
            raise
        plain = opened.plain
        broken = {item.where.removeprefix(f"{self.ref}:").split(":")[0] for item in plain.problems}
        for name, earlier in self._iter_earlier(self.commit.root / path for path in broken):
            if not earlier.plain.problems:
                known = {ref_of(item.obj) for item in plain.documents}
                plain.documents += (
                    item
                    for item in earlier.plain.documents
                    if item.origin.file.removeprefix(f"{self.ref}:") in broken
                    and ref_of(item.obj) not in known
                )
                plain.problems = []
                self._report(name)
                break
        return opened

    def find_served(
        self, baseline: reader.Repository, before: UnitIndex, after: UnitIndex
    ) -> LoadedManifests | None:
        """Return the baseline with the last working version of the units that a change repairs."""
        stale = [unit for key, unit in before.unsynced.items() if key not in after.unsynced]
        unrepaired = before.unsynced.keys() & after.unsynced.keys()
        tree = WorkTree(self.flags.filename, {})
        for name, opened in self._iter_earlier(repairs.list_paths(stale)):
            for earlier in opened.repositories:
                # The other units have been deployed meanwhile, but may not fit the earlier files.
                for version in (baseline.restore(stale, earlier, tree), earlier):
                    loaded = _load([version], LoadedManifests())
                    if loaded.units.unsynced.keys() == unrepaired:
                        self._report(name)
                        return loaded
        return None

    def _iter_earlier(self, paths: Iterable[str | Path]) -> Iterator[tuple[str, _Opened]]:
        """Yield the readable commits that precede the recent edits of some paths."""
        names = [path for path in map(Path, paths) if path.is_relative_to(self.commit.root)]
        for name in self.commit.list_earlier(list(map(str, names))) if names else ():
            with suppress(CommandError):
                yield name, self.open(name)

    def _report(self, name: str) -> None:
        text = f"what does not build at {self.ref} is compared with commit {name[:12]}"
        self.notices.append(Diagnostic(text, "", Origin("inputs")))


def _load(repositories: list[reader.Repository], plain: LoadedManifests) -> LoadedManifests:
    if not repositories:
        return plain
    loaded = LoadedManifests()
    loaded.extend(plain)
    for repository in repositories:
        for found in repository.load(None).values():
            loaded.extend(found)
    return loaded


def _to_local_path(name: str) -> Path:
    if name == manifest_files.STDIN or name.startswith(("http://", "https://", "/dev/fd/")):
        raise CommandError.of(
            f"--against git:REF cannot look up {name!r} in a commit",
            "pass files or directories of the repository, or use --against DIR",
        )
    return Path(os.path.realpath(name))


def _open(
    commit: Commit, folders: list[Entry], ref: str, settings: ReadSettings
) -> reader.Repository:
    tree = CommitTree(commit, ref, [str(commit.root / folder.path) for folder in folders])
    files = {
        path: str(commit.root / folder.path)
        for folder in folders
        for path in tree.fetch(_list_files(commit, folder, ref, recursive=True))
    }
    for folder in folders:  # one call to Git, instead of one for each template
        found = commit.walk(folder, recursive=True)
        tree.fetch([item for item in found if _is_template(item)])
    return reader.Repository(files, tree, settings, None)


def _is_template(entry: Entry) -> bool:
    return entry.path.name.endswith(unrendered.SUFFIXES) and entry.size <= trees.FILE_LIMIT


def _list_files(commit: Commit, entry: Entry, ref: str, *, recursive: bool) -> list[Entry]:
    files = [entry]
    if entry.type == "tree":
        found = commit.walk(entry, recursive=recursive)
        files = sorted(item for item in found if folder_filter.is_candidate(item.path.name))
    for item in files:
        if item.size > manifest_files.JSON_LIMIT:
            raise CommandError.of(
                "is too large to read", "pass narrower paths", f"{ref}:{item.path}"
            )
    return files


def _build_kustomization(
    commit: Commit, entry: Entry, ref: str, settings: ReadSettings
) -> LoadedManifests:
    """Build from a temporary copy of the whole commit, because bases can be anywhere in it."""
    files = [item for item in commit.list_files() if item.size <= manifest_files.YAML_LIMIT]
    with tempfile.TemporaryDirectory() as directory:
        try:
            contents = ((str(path), data) for path, data in commit.read(files))
            programs.write_files(directory, contents)
            return manifest_files.read(
                (),
                recursive=False,
                kustomization=str(Path(directory, entry.path)),
                settings=settings,
            )
        except (CommandError, OSError) as error:
            raise CommandError.of(
                str(error), "compare with another commit", f"{ref}:{entry.path}"
            ) from None
