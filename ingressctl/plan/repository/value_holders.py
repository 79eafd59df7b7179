"""Find the ConfigMaps and Secrets from which Flux takes variables and chart values."""

import os
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import flux_values, values
from ingressctl.plan.repository import patches
from ingressctl.plan.repository.kustomization import Build
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree

_GENERATOR_FIELDS = {"ConfigMap": "configMapGenerator", "Secret": "secretGenerator"}


class Referrer(NamedTuple):
    """A Flux Kustomization or HelmRelease that refers to a ConfigMap or Secret by name."""

    namespace: str
    location: tuple[str, ...]
    """The directories from the input folder down to its file, kustomization or chart."""
    neighbors: Sequence[Raw]
    """The objects that are built together with it, which are searched first."""


@dataclass
class ValueHolders:
    """Finds ConfigMaps and Secrets by name in one version of a repository."""

    files: Collection[str]
    tops: Sequence[Unit]
    tree: Tree
    _mentions: dict[tuple[str, str], list[str]] = field(default_factory=dict)

    def find_config_map(self, name: str, referrer: Referrer) -> Raw | None:
        """Return the ConfigMap that is built with the referrer, or else the nearest one."""
        found = self._list_built(name, referrer) or self._list_nearest(name, referrer)
        return found[0] if found else None

    def list_overrides(self, name: str, referrer: Referrer) -> list[Any]:
        """Return what may change a ConfigMap that `find_config_map` has read without a build."""
        if self._list_built(name, referrer):
            return []
        found: list[Any] = self._list_nearest(name, referrer)[1:]
        for directory, build in self._builds.items():
            for patch in patches.read(build.kustomizations[directory], directory, build.files):
                names = (get_text(body, "metadata", "name") for body in patch.bodies)
                if name in (get_text(patch.target, "name"), *names) and "ConfigMap" in repr(patch):
                    found.append(patch.bodies)
        return [*found, *self._iter_generated("ConfigMap", name)]

    def _list_built(self, name: str, referrer: Referrer) -> list[Raw]:
        return flux_values.select_holders(referrer.neighbors, "ConfigMap", name, referrer.namespace)

    def _list_nearest(self, name: str, referrer: Referrer) -> list[Raw]:
        """Return the ConfigMaps of a name whose path shares the most folders with the referrer.

        Each cluster tends to have its own ConfigMap of a name, in a folder named after it.
        """
        by_likeness: dict[int, list[Raw]] = {}
        for path, obj in self._iter_written("ConfigMap", name, referrer.namespace):
            shared = set(referrer.location).intersection(path.split(os.sep))
            by_likeness.setdefault(len(shared), []).append(obj)
        return by_likeness[max(by_likeness)] if by_likeness else []

    @cached_property
    def _builds(self) -> dict[str, Build]:
        """The builds, by the directory of each kustomization that they include."""
        return {directory: top.build for top in self.tops for directory in top.build.kustomizations}

    def list_unread(self, kind: str, name: str, keys: Collection[str], namespace: str) -> list[Any]:
        """Return what defines some keys of a holder that is not read, so that an edit shows."""
        found: list[Any] = []
        for _, obj in self._iter_written(kind, name, namespace):
            data = {**get_mapping(obj, "data"), **get_mapping(obj, "stringData")}
            found += ([key, data[key]] for key in sorted(keys) if key in data)
        return [*found, *self._iter_generated(kind, name)]

    def _iter_written(self, kind: str, name: str, namespace: str) -> Iterator[tuple[str, Raw]]:
        """Yield the definitions in all files, unpatched and each with its path."""
        if (kind, name) not in self._mentions:
            contents = ((path, self.tree.read(path) or b"") for path in self.files)
            self._mentions[kind, name] = [
                path for path, data in contents if name.encode() in data and kind.encode() in data
            ]
        for path in self._mentions[kind, name]:
            objects = values.iter_objects(self.tree.read(path) or b"")
            for obj in flux_values.select_holders(objects, kind, name, namespace):
                yield path, obj

    def _iter_generated(self, kind: str, name: str) -> Iterator[Any]:
        """Yield the literals and the files from which a kustomization generates the holder."""
        for directory, build in self._builds.items():
            content = build.kustomizations[directory]
            for entry in get_list(content, _GENERATOR_FIELDS.get(kind, "")):
                if get_text(entry, "name") != name:
                    continue
                yield from get_list(entry, "literals")
                for file in (*get_list(entry, "files"), *get_list(entry, "envs")):
                    path = os.path.join(directory, file.rpartition("=")[2])
                    yield self.tree.read(os.path.normpath(path))
