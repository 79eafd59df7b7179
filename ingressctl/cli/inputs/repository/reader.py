"""Read the folders of -R: build their kustomizations, and follow Flux and Argo CD."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cached_property

from ingressctl.api.refs import ref_of
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.repository.rendering import Renderer
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.plan.manifests import loader
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.manifests.variables import Substitution
from ingressctl.plan.repository import deployers, layout
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree

MAX_DEPLOYERS = 10_000
MAX_PROCESSES = 8


def read(files: Mapping[str, str], tree: Tree, *, enable_helm: bool) -> dict[str, LoadedManifests]:
    """Return what each folder deploys. `files` maps files to folders. Raises CommandError."""
    found = layout.divide(files, tree, enable_helm=enable_helm)
    reader = _Reader(files, Renderer(tree, enable_helm))
    units = reader.resolve(found.units)
    built = [unit for unit in units if not unit.build.is_plain]
    with ThreadPoolExecutor(min(os.cpu_count() or 1, MAX_PROCESSES)) as pool:
        list(pool.map(reader.render, built))
    result = {folder: LoadedManifests() for folder in files.values()}
    for unit, top in units.items():
        result[files[top.path]].extend(reader.render(unit))
    used = {path for unit in units for path in unit.build.referenced}
    for path in (name for name in found.tool_files if name not in used):
        result[files[path]].skipped.append(tree.format_path(path))
    for path in (name for name in found.unlisted if name not in used):
        result[files[path]].unlisted.append(tree.format_path(path))
    return result


@dataclass
class _Reader:
    files: Mapping[str, str]
    renderer: Renderer
    _rendered: dict[Unit, LoadedManifests] = field(default_factory=dict)
    _children: dict[Unit, list[Unit]] = field(default_factory=dict)
    _followed: int = 0

    def render(self, unit: Unit) -> LoadedManifests:
        if unit not in self._rendered:
            self._rendered[unit] = self.renderer.render(unit)
        return self._rendered[unit]

    def resolve(self, units: Sequence[Unit]) -> dict[Unit, Unit]:
        """Replace the units that a deployer covers. Map each result to the unit it stems from."""
        children = (child for unit in units for child in self._list_children(unit))
        covered = {path for child in children for path in child.build.referenced}
        resolved: dict[Unit, Unit] = {}
        reached: set[str] = set()
        # The covered units come last. They remain if their deployer is itself never deployed.
        for top in sorted(units, key=lambda unit: unit.path in covered):
            if top.path not in reached or top.path not in covered:
                for unit in self._walk(top, ()):
                    resolved[unit] = top
                    reached |= unit.build.referenced
        return resolved

    def _walk(self, unit: Unit, ancestors: tuple[Unit, ...]) -> Iterator[Unit]:
        yield unit
        for child in self._list_children(unit):
            if not any(item.path in child.build.referenced for item in (*ancestors, unit)):
                yield from self._walk(child, (*ancestors, unit))

    def _list_children(self, unit: Unit) -> list[Unit]:
        """Return the units that the deployers among a unit's objects deploy."""
        if unit not in self._children:
            self._children[unit] = list(self._iter_children(unit))
        return self._children[unit]

    def _iter_children(self, unit: Unit) -> Iterator[Unit]:
        tree, resources = self.renderer.tree, unit.build.resources
        paths = {
            tree.format_path(item.path): item.path
            for item in resources
            if deployers.MENTION.search(item.data)
        }
        for document in self.render(unit).documents if paths else ():
            path = paths.get(document.origin.file, unit.path)
            for deployer in deployers.read(document.obj):
                self._followed += 1
                if self._followed > MAX_DEPLOYERS:
                    cause = (
                        f"more than {MAX_DEPLOYERS:,} Kustomizations and Applications are deployed"
                    )
                    raise CommandError.of(cause, "pass narrower paths", str(document.origin))
                found = layout.follow(deployer, path, tree, enable_helm=self.renderer.enable_helm)
                if found:
                    build, location = found[0], (*found[1], *unit.location)
                    substitution = self._find_variables(deployer, unit, location)
                    yield Unit(path, build, location, deployer.default_namespace, substitution)
                elif layout.is_misspelled(deployer, tree):
                    text = f"the path {deployer.path} is not in the repository, so it is not read"
                    remedy = "correct it, unless it is in another repository"
                    self.render(unit).notices.append(Diagnostic(text, remedy, document.origin))

    def _find_variables(
        self, deployer: Deployer, parent: Unit, location: tuple[str, ...]
    ) -> Substitution | None:
        if deployer.variables is None:
            return None
        values: dict[str, str] = {}
        is_partial = False
        for kind, name in deployer.variable_sources:
            siblings = (item.obj for item in self.render(parent).documents)
            beside = (obj for obj in siblings if ref_of(obj)[1::2] == (kind, name))
            # Each cluster tends to have its own ConfigMap of that name.
            candidates = self._config_maps.get(name, ())
            nearest = max(
                candidates, key=lambda item: len(set(item[0]) & set(location)), default=None
            )
            data = next((obj.get("data") for obj in beside), nearest and nearest[1])
            if kind == "ConfigMap" and data:
                values |= data
            else:
                is_partial = True
        return Substitution(values | dict(deployer.variables), is_partial)

    @cached_property
    def _config_maps(self) -> Mapping[str, list[tuple[list[str], dict[str, str]]]]:
        """The path components and data of the ConfigMaps in the files, by name."""
        found: dict[str, list[tuple[list[str], dict[str, str]]]] = {}
        for path in self.files:
            data = self.renderer.tree.read(path) or b""
            for item in loader.parse(data, path).documents if b"ConfigMap" in data else ():
                if (ref := ref_of(item.obj))[:2] == CONFIG_MAP:
                    entry = (path.split(os.sep), item.obj.get("data") or {})
                    found.setdefault(ref.name, []).append(entry)
        return found
