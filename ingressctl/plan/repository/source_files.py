"""Find the files that a change touches, so that a finding can name one of them."""

import os.path
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from ingressctl.core.results.outcome import Origin
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree


class File(NamedTuple):
    """A file's name relative to its input folder, and its content if it exists."""

    name: str
    data: bytes | None


@dataclass(frozen=True)
class SourceFiles:
    """The files of one input folder in one version, and the units that read them."""

    tree: Tree
    folder: str
    paths: Sequence[str]
    units: Sequence[Unit]

    @cached_property
    def contents(self) -> dict[str, File]:
        """The files by their names in messages."""
        paths = {*self.paths, *(path for unit in self.units for path in unit.list_inputs())}
        prefix = os.path.join(self.folder, "")
        files = {}
        for path in sorted(paths):
            is_inside = path.startswith(prefix)
            name = path.removeprefix(prefix) if is_inside else os.path.relpath(path, prefix)
            files[self.tree.format_path(path)] = File(name, self.tree.read(path))
        return files

    @cached_property
    def groups(self) -> list[list[str]]:
        """The names of each unit's files, with that of its deployer."""
        return [list(map(self.tree.format_path, unit.list_inputs())) for unit in self.units]


@dataclass(frozen=True)
class ChangedFiles:
    """Compares the files of two versions."""

    before: Sequence[SourceFiles]
    after: Sequence[SourceFiles]

    def has(self, file: str) -> bool:
        """Return whether a file is part of the change. One that -R has not read may be."""
        return self._states.get(file, True)

    def trace(self, origin: Origin) -> list[Origin]:
        """Return the origin if its file has changed, or else the changed files built with it."""
        if self.has(origin.file):
            return [origin]
        # The origin can be in the baseline, and the edit that removed its object in the input.
        name = self._names[origin.file]
        related = (group for group in self._changed_groups if name in map(self._names.get, group))
        return self._select_changed(related)

    def trace_all(self, origins: Iterable[Origin]) -> list[Origin]:
        """Return the changed files behind several origins, each once."""
        return list(dict.fromkeys(item for origin in origins for item in self.trace(origin)))

    def list_read(self) -> list[Origin]:
        """Return the changed files that some unit reads, in the input if they still exist."""
        return self._select_changed(self._changed_groups)

    @cached_property
    def _changed_groups(self) -> list[list[str]]:
        """The files of each unit that has a changed one, those of the input first."""
        groups = (group for side in (*self.after, *self.before) for group in side.groups)
        return [group for group in groups if any(map(self.has, group))]

    def _select_changed(self, groups: Iterable[list[str]]) -> list[Origin]:
        """Return the changed files in the groups, each in the first version that has it."""
        changed: dict[str, str] = {}
        for file in (file for group in groups for file in group if self.has(file)):
            changed.setdefault(self._names[file], file)
        return [Origin(file) for file in changed.values()]

    @cached_property
    def _names(self) -> dict[str, str]:
        sides = (*self.before, *self.after)
        return {file: name for side in sides for file, (name, _) in side.contents.items()}

    @cached_property
    def _states(self) -> dict[str, bool]:
        return dict((*_compare(self.before, self.after), *_compare(self.after, self.before)))


def _compare(
    own: Sequence[SourceFiles], others: Sequence[SourceFiles]
) -> Iterator[tuple[str, bool]]:
    """Yield each file with whether it differs in the other version, which may not read it."""
    for side in own:
        for file, (name, data) in side.contents.items():
            paths = ((item.tree, os.path.normpath(f"{item.folder}/{name}")) for item in others)
            yield file, not any(tree.read(path) == data for tree, path in paths)
