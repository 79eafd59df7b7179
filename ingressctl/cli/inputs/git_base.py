"""Read the input paths twice for ``--against git:REF``: at that commit, and as they are now."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path, PurePosixPath

from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import manifest_files
from ingressctl.cli.inputs.git_repository import Commit, Entry
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.repository import programs, reader, trees
from ingressctl.cli.inputs.repository.trees import CommitTree
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.repository import unrendered
from ingressctl.plan.repository.layout import ReadSettings

PREFIX = "git:"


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
    before, committed, old = _open_paths(ref, flags, settings, as_written=as_written)
    new = None
    has_only_folders = committed == set(flags.filename) and all(map(os.path.isdir, committed))
    if may_skip and len(old) == 1 and has_only_folders:
        new = manifest_files.open_repository(flags.filename, settings, old[0].index)
        if new and not impact.may_affect_routing(old[0], new):
            notices = new.report_undeployed_edits(old[0])
            return LoadedManifests(), LoadedManifests(notices=notices, is_unaffected=True)
    _load(old, before)
    current = manifest_files.read(
        flags.filename,
        recursive=flags.recursive,
        kustomization=flags.kustomize,
        optional=committed if before.documents else (),
        settings=settings,
        as_written=as_written,
        baseline=before.units,
        repository=new,
    )
    return before, current


def iter_earlier(
    against: str, flags: options.InputFlags, settings: ReadSettings
) -> Iterator[LoadedManifests]:
    """Yield the manifests of the commits before the baseline that the change may restore."""
    path = _to_local_path(next(iter(flags.filename), flags.kustomize))
    directory = next(filter(os.path.isdir, (path, *path.parents)))
    for name in Commit.resolve(against.removeprefix(PREFIX), directory).list_restored():
        with suppress(CommandError):  # a broken commit was never deployed
            loaded, _, repositories = _open_paths(name, flags, settings, as_written=False)
            _load(repositories, loaded)
            yield loaded


def _open_paths(
    ref: str, flags: options.InputFlags, settings: ReadSettings, *, as_written: bool
) -> tuple[LoadedManifests, set[str], list[reader.Repository]]:
    """Return a commit's plain files, the input paths that it has, and its unread repositories."""
    resolve = cache(Commit.resolve)
    before, committed = LoadedManifests(), set()
    folders: dict[Commit, list[Entry]] = {}
    for name in flags.filename or [flags.kustomize]:
        path = _to_local_path(name)
        commit = resolve(ref, next(filter(os.path.isdir, (path, *path.parents))))
        entry = commit.find(PurePosixPath(os.path.relpath(path, commit.root)))
        if entry and flags.kustomize:
            before = _build_kustomization(commit, entry, ref, settings)
        elif entry and entry.type == "tree" and flags.recursive and not as_written:
            committed.add(name)
            folders.setdefault(commit, []).append(entry)
        elif entry:
            committed.add(name)
            files = _list_files(commit, entry, ref, recursive=flags.recursive)
            contents = {str(path): data for path, data in commit.read(files)}
            manifest_files.parse_folder(contents, before, prefix=f"{ref}:")
    old = [_open(commit, entries, ref, settings) for commit, entries in folders.items()]
    return before, committed, old


def _load(repositories: list[reader.Repository], loaded: LoadedManifests) -> None:
    for repository in repositories:
        for found in repository.load(None).values():
            loaded.extend(found)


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
