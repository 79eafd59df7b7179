"""Read the input paths twice for ``--against git:REF``: at that commit, and as they are now."""

from __future__ import annotations

import os
import tempfile
from functools import cache
from pathlib import Path, PurePosixPath

from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import manifest_files
from ingressctl.cli.inputs.git_repository import Commit, Entry
from ingressctl.cli.inputs.manifest_files import LoadedManifests
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests.loader import Diagnostic

PREFIX = "git:"


def read(against: str, flags: options.InputFlags) -> tuple[LoadedManifests, LoadedManifests]:
    """Return the committed and the current manifests. Raises CommandError.

    A path may be missing on one side, because a change can add or delete it.
    """
    ref, resolve = against.removeprefix(PREFIX), cache(Commit.resolve)
    before, committed = LoadedManifests(), set()
    for name in flags.filename or [flags.kustomize]:
        path = _to_local_path(name)
        commit = resolve(ref, next(filter(os.path.isdir, (path, *path.parents))))
        entry = commit.find(PurePosixPath(os.path.relpath(path, commit.root)))
        if entry and flags.kustomize:
            before = _build_kustomization(commit, entry, ref)
        elif entry:
            committed.add(name)
            _read_entry(commit, entry, ref, before, recursive=flags.recursive)
    current = manifest_files.read(
        flags.filename,
        recursive=flags.recursive,
        kustomization=flags.kustomize,
        optional=committed if before.documents else (),
    )
    # The commit cannot be corrected, and the change that repairs it must be able to pass.
    current.notices += (
        Diagnostic(f"{item.cause}; left out of the baseline", "", Origin(item.where))
        for item in before.problems
    )
    return before, current


def _to_local_path(name: str) -> Path:
    if name == manifest_files.STDIN or name.startswith(("http://", "https://", "/dev/fd/")):
        raise CommandError.of(
            f"--against git:REF cannot look up {name!r} in a commit",
            "pass files or directories of the repository, or use --against DIR",
        )
    return Path(os.path.realpath(name))


def _read_entry(
    commit: Commit, entry: Entry, ref: str, loaded: LoadedManifests, *, recursive: bool
) -> None:
    files = [entry]
    if entry.type == "tree":
        found = commit.walk(entry, recursive=recursive)
        files = sorted(item for item in found if item.path.suffix in manifest_files.SUFFIXES)
    for item in files:
        if item.size > manifest_files.JSON_LIMIT:
            raise CommandError.of(
                "is too large to read", "pass narrower paths", f"{ref}:{item.path}"
            )
    contents = {str(path): data for path, data in commit.read(files)}
    manifest_files.parse_folder(contents, loaded, prefix=f"{ref}:")


def _build_kustomization(commit: Commit, entry: Entry, ref: str) -> LoadedManifests:
    """Build from a temporary copy of the whole commit, because bases can be anywhere in it."""
    root = Entry(PurePosixPath(), "tree", commit.id, 0)
    files = [
        item
        for item in commit.walk(root, recursive=True)
        if item.size <= manifest_files.YAML_LIMIT
        and not item.path.is_absolute()
        and {"..", ".git"}.isdisjoint(item.path.parts)
    ]
    with tempfile.TemporaryDirectory() as directory:
        try:
            for path, data in commit.read(files):
                Path(directory, path).parent.mkdir(parents=True, exist_ok=True)
                Path(directory, path).write_bytes(data)
            return manifest_files.read(
                (), recursive=False, kustomization=str(Path(directory, entry.path))
            )
        except (CommandError, OSError) as error:
            raise CommandError.of(
                str(error), "compare with another commit", f"{ref}:{entry.path}"
            ) from None
