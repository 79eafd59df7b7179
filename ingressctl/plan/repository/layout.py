"""Divide the files of a repository into the units that are deployed.

A unit is a kustomization that no other includes, a path that Flux or Argo CD deploys, or a
manifest that belongs to neither.
"""

from __future__ import annotations

import os.path
import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import PurePath

from ingressctl.plan.manifests import encoding, folder_filter, yaml_parser
from ingressctl.plan.manifests.variables import Substitution
from ingressctl.plan.repository import kustomization
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.kustomization import Build, Resource
from ingressctl.plan.repository.tree import Tree

_WRAPPER_DIRECTORY = "/.deployer"
"""The staging folder of a deployer's kustomization. A base must not contain its overlay."""
_KIND = re.compile(rb"""^kind:|"kind"\s*:""", re.MULTILINE)
_API_VERSION = re.compile(rb"""^apiVersion:|"apiVersion"\s*:""", re.MULTILINE)


@dataclass(frozen=True, slots=True, eq=False)
class Unit:
    """Manifests that are deployed together. `path` is the file that causes this."""

    path: str
    build: Build
    location: tuple[str, ...]
    default_namespace: str = ""
    substitution: Substitution | None = None


@dataclass(slots=True)
class Layout:
    """The units of some files, before any deployer is followed, and the files in no unit."""

    units: list[Unit] = field(default_factory=list)
    tool_files: list[str] = field(default_factory=list)
    """Chart templates, unused patches and the like."""
    unlisted: list[str] = field(default_factory=list)
    """The files below a kustomization that none lists."""


def divide(files: Mapping[str, str], tree: Tree, *, enable_helm: bool) -> Layout:
    """Divide files, each given with the folder that it was found in."""
    contents = {path: tree.read(path) or b"" for path in files}
    builds, components, others = _collect_builds(contents, tree, enable_helm=enable_helm)
    referenced = {path for build in builds.values() for path in build.referenced}
    tool_files = folder_filter.find_tool_files(contents) - others
    claimed = {build.directory for build in builds.values()}
    layout = Layout()
    for path, folder in files.items():
        location = PurePath(os.path.relpath(os.path.dirname(path), folder)).parts
        if path in builds and (path not in referenced or _is_in_cycle(path, builds)):
            if path not in components and not _is_chart_file(path, contents):
                layout.units.append(Unit(path, builds[path], location))
        elif path in referenced:
            continue
        elif path in tool_files:
            layout.tool_files.append(path)
        elif _is_below(path, claimed):
            (layout.unlisted if is_manifest(contents[path]) else layout.tool_files).append(path)
        else:
            build = Build(os.path.dirname(path), resources=[Resource(path, contents[path], "")])
            layout.units.append(Unit(path, build, location))
    return layout


def _collect_builds(
    contents: Mapping[str, bytes], tree: Tree, *, enable_helm: bool
) -> tuple[dict[str, Build], set[str], set[str]]:
    """Return the builds by file, the Components among them, and the files only named like them."""
    builds: dict[str, Build] = {}
    components, others = set(), set()
    for path, data in contents.items():
        directory, name = os.path.split(path)
        if name not in folder_filter.KUSTOMIZATIONS:
            continue
        try:
            content = kustomization.parse(data)
        except yaml_parser.YamlError as error:
            builds[path] = Build(
                directory, errors=[f"line {error.line} is not valid YAML: {error}"]
            )
            continue
        if content is None:
            others.add(path)
            continue
        if content.get("kind") == "Component":
            components.add(path)
        if path in components or kustomization.has_content(content):
            builds[path] = kustomization.collect(directory, content, tree, enable_helm=enable_helm)
    return builds, components, others


def is_manifest(data: bytes) -> bool:
    """Return whether a file appears to contain Kubernetes objects, without parsing it."""
    data = encoding.to_utf8(data)
    return bool(_KIND.search(data) and _API_VERSION.search(data))


def _is_in_cycle(path: str, builds: Mapping[str, Build]) -> bool:
    bases = (builds[name] for name in builds[path].referenced if name in builds)
    return bool(builds[path].errors) and any(path in base.referenced for base in bases)


def _is_chart_file(path: str, files: Container[str]) -> bool:
    parents = (parent.parent for parent in PurePath(path).parents if parent.name == "templates")
    return any(str(parent / "Chart.yaml") in files for parent in parents)


def _is_below(path: str, directories: set[str]) -> bool:
    return bool(directories) and not directories.isdisjoint(map(str, PurePath(path).parents))


def follow(
    deployer: Deployer, path: str, tree: Tree, *, enable_helm: bool
) -> tuple[Build, tuple[str, ...]] | None:
    """Return the build and location of what the deployer in a file deploys, if the tree has it."""
    for root in tree.list_roots():
        target = os.path.normpath(os.path.join(root, deployer.path.lstrip("/")))
        if PurePath(path).is_relative_to(target):
            return None  # it manages itself, or another repository from its root
        if resources := _list_resources(target, tree, is_recursive=deployer.is_recursive):
            components = (os.path.join(target, name) for name in deployer.components)
            content = {
                **deployer.overlay,
                "resources": [os.path.relpath(name, _WRAPPER_DIRECTORY) for name in resources],
                "components": [os.path.relpath(name, _WRAPPER_DIRECTORY) for name in components],
            }
            build = kustomization.collect(
                _WRAPPER_DIRECTORY, content, tree, enable_helm=enable_helm
            )
            return build, PurePath(os.path.relpath(target, root)).parts
    return None


def is_misspelled(deployer: Deployer, tree: Tree) -> bool:
    """Return whether the tree has the parent directory of a deployer's path, but not the path."""
    path = os.path.normpath(deployer.path.lstrip("/"))

    def exists(name: str) -> bool:
        targets = (os.path.normpath(os.path.join(root, name)) for root in tree.list_roots())
        return any(map(tree.list_files, targets))

    parent = os.path.dirname(path)
    return bool(parent) and not exists(path) and exists(parent)


def _list_resources(directory: str, tree: Tree, *, is_recursive: bool) -> Sequence[str]:
    """Return what a controller lists in the kustomization that it generates for a directory."""
    if kustomization.find(directory, tree):
        return [directory]
    paths = [path for path in tree.list_files(directory) if path.endswith(folder_filter.SUFFIXES)]
    contents = {path: tree.read(path) or b"" for path in paths}
    if is_recursive:
        return list(_iter_nested(contents))
    manifests = _iter_nested(contents)
    return [path for path in manifests if path in contents and os.path.dirname(path) == directory]


def _iter_nested(contents: Mapping[str, bytes]) -> Iterator[str]:
    """Yield the outermost kustomizations, and the manifests outside them."""
    bases = {
        os.path.dirname(path)
        for path in contents
        if os.path.basename(path) in folder_filter.KUSTOMIZATIONS
    }
    yield from (base for base in sorted(bases) if not _is_below(base, bases))
    tool_files = folder_filter.find_tool_files(contents)
    for path, data in contents.items():
        if path not in tool_files and not _is_below(path, bases) and is_manifest(data):
            yield path
