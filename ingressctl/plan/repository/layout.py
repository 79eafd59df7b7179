"""Divide the files of a repository into the units that are deployed.

A unit is a kustomization or a chart that no other includes, a path that Flux or Argo CD deploys, or
a manifest that belongs to none of them.
"""

import hashlib
import os.path
import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ingressctl.api.records import Record
from ingressctl.plan.manifests import encoding, folder_filter, values, yaml_parser
from ingressctl.plan.manifests.variables import Substitution
from ingressctl.plan.repository import charts, kustomization
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.kustomization import Build, Resource
from ingressctl.plan.repository.tree import Tree

UnitKey = tuple[str, ...]

_KIND = re.compile(rb"""^kind:|"kind"\s*:""", re.MULTILINE)
_API_VERSION = re.compile(rb"""^apiVersion:|"apiVersion"\s*:""", re.MULTILINE)


class ReadSettings(Record):
    """The options for reading a repository."""

    enable_helm: bool = False
    """Whether charts may be downloaded."""
    roots: tuple[str, ...] = ()
    """The absolute paths from which deployment starts, or () to infer them."""
    namespace: str = ""
    """The namespace of the charts that no release names."""


@dataclass(frozen=True, slots=True, eq=False)
class Unit:
    """Manifests that are deployed together. `path` is the file that causes this."""

    path: str
    build: Build
    location: tuple[str, ...]
    deployer: Deployer | None = None
    cluster: str = ""
    substitution: Substitution | None = None
    excluded: frozenset[str] = frozenset()
    """The files in a deployer's path that it skips."""

    @property
    def default_namespace(self) -> str:
        """The namespace of the objects that name none."""
        return self.deployer.default_namespace if self.deployer else ""

    @property
    def is_single_file(self) -> bool:
        """Whether the unit is a manifest that is read as it is written."""
        return not (self.build.kustomizations or self.build.local_charts or self.build.errors)

    @property
    def key(self) -> UnitKey:
        """The key that matches the unit with its counterpart in another Git revision."""
        name = self.deployer.name if self.deployer else os.path.basename(self.path)
        return (*self.location, name, self.cluster)

    def list_inputs(self) -> list[str]:
        """Return the files that the unit reads, with that of its deployer."""
        build = self.build
        of_charts = (path for item in build.local_charts.values() for path in item.paths.values())
        return sorted({self.path, *build.referenced, *build.plugin_inputs, *of_charts})

    @property
    def digest(self) -> bytes:
        """The hash of everything that determines the unit's objects."""
        build = self.build
        settings: list[object] = [*build.kustomizations.values(), self.deployer]
        settings += (release.values for release in build.releases)
        settings += (build.remote, build.plugins, bool(build.errors))
        settings.append(self.substitution and self.substitution.values)
        files = [*build.files.values(), *(item.data for item in build.resources)]
        files += build.plugin_inputs.values()
        for chart in build.local_charts.values():
            settings += (chart.release, chart.namespace, chart.options, list(chart.files))
            settings += chart.unresolved
            files += (*chart.files.values(), *chart.values)
        return hashlib.sha256(b"\0".join((repr(settings).encode(), *files))).digest()


@dataclass(slots=True)
class Layout:
    """The units of some files, before any deployer is followed, and the files in no unit."""

    units: list[Unit] = field(default_factory=list)
    tool_files: list[str] = field(default_factory=list)
    """Chart templates, unused patches and the like."""
    unlisted: list[str] = field(default_factory=list)
    """The files below a kustomization that none lists."""


def divide(files: Mapping[str, str], tree: Tree, settings: ReadSettings) -> Layout:
    """Divide files, each given with the folder that it was found in."""
    contents = {path: tree.read(path) or b"" for path in files}
    builds, components, others = _collect_builds(contents, tree, enable_helm=settings.enable_helm)
    claimed = {build.directory for build in builds.values()}
    chart_builds = _collect_charts(contents, claimed, tree, settings.namespace)
    referenced = {path for build in builds.values() for path in build.referenced}
    referenced.update(
        path for own, build in chart_builds.items() for path in build.referenced if path != own
    )
    referenced -= _list_declared(settings.roots)
    tool_files = folder_filter.find_tool_files(contents) - others
    templates = folder_filter.find_templates(contents)
    layout = Layout()
    for path, folder in files.items():
        location = tuple(filter(None, path.removeprefix(folder).split(os.sep)[:-1]))
        if path in builds and (path not in referenced or _is_in_cycle(path, builds)):
            resources = {item.path for item in builds[path].resources}
            if path in templates or (resources and resources <= templates):
                layout.tool_files.append(path)
            elif path not in components:
                layout.units.append(Unit(path, builds[path], location))
        elif path in referenced:
            continue
        elif path in chart_builds:
            layout.units.append(Unit(path, chart_builds[path], location))
        elif path in tool_files:
            layout.tool_files.append(path)
        elif folder_filter.is_below(path, claimed) and path not in settings.roots:
            (layout.unlisted if is_manifest(contents[path]) else layout.tool_files).append(path)
        else:
            build = Build(os.path.dirname(path), resources=[Resource(path, contents[path], "")])
            layout.units.append(Unit(path, build, location))
    return layout


def _list_declared(roots: Collection[str]) -> set[str]:
    """Return the files that can stand for a root. It is a unit even if another includes it."""
    names = (*folder_filter.KUSTOMIZATIONS, charts.MANIFEST)
    return {*roots, *(os.path.join(root, name) for root in roots for name in names)}


def _collect_charts(
    contents: Mapping[str, bytes], kustomizations: Collection[str], tree: Tree, namespace: str
) -> dict[str, Build]:
    """Return the builds of the charts with their default values, by the path of Chart.yaml."""
    builds = {}
    for path, data in contents.items():
        directory, name = os.path.split(path)
        if name != charts.MANIFEST or directory in kustomizations or "{{" in path:
            continue
        if values.parse_mapping(data).get("type") != "library":
            chart = charts.collect(directory, tree, release="", namespace=namespace)
            chart.uses_defaults = True
            builds[path] = kustomization.from_chart(chart)
    return builds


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
