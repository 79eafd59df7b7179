"""Collect a chart of the repository and its values, so that Helm can render it from a copy.

Helm never sees the repository. Local dependencies are placed inside the copy, and those that would
have to be downloaded are recorded, so that the rest of the chart can still be rendered.

What a chart is rendered with depends on what names it:

- An Application: its destination namespace, and its `releaseName`, `valueFiles` (also patterns),
  `values`, `valuesObject`, `parameters`, `fileParameters`, `kubeVersion` and `apiVersions`.
- A HelmRelease with a GitRepository: its namespace, `releaseName`, `valuesFiles`, `values`,
  `commonMetadata`, the `patches` and `images` of `postRenderers`, and the ConfigMaps of its
  namespace in `valuesFrom`. Secrets are left out, with a notice.
- `helmCharts` in a kustomization: the settings of that entry.
- Nothing: its default values, under its own name and in the namespace of `-n`. A change to another
  values file for it is not checked.

`.Capabilities` has the routing APIs of Kubernetes, KServe, Knative, Istio and Gateway API, and
`values.schema.json` is not applied.
"""

import json
import os.path
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.core.deferred import DeferredModule
from ingressctl.plan.manifests import flux_values, helm_values, values
from ingressctl.plan.manifests.helm_assignments import Assignment
from ingressctl.plan.repository import deployer_fields
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.tree import Tree

if TYPE_CHECKING:
    from ingressctl.plan.repository import argo_sources
else:
    argo_sources = DeferredModule("ingressctl.plan.repository.argo_sources")

MANIFEST = "Chart.yaml"
MAX_BYTES = 64 << 20
"""The size of a chart's files, with its dependencies, above which it is not rendered."""
MAX_DEPTH = 8

_DEPENDENCY_LISTS = (MANIFEST, "requirements.yaml")
_STANDARD_FILE = re.compile(r"(?:templates|charts|crds|ci)/|Chart\.yaml$|values\.yaml$")
_MAX_RELEASE_LENGTH = 53
_LOCAL_SCHEME = "file://"


class RemoteDependency(NamedTuple):
    """A dependency of a chart that is not in the repository."""

    listed_in: str
    """The name in the copy of the Chart.yaml or requirements.yaml that lists it."""
    entry: Raw


@dataclass(slots=True)
class Chart:
    """The input of one ``helm template``."""

    directory: str
    release: str = ""
    namespace: str = ""
    files: dict[str, bytes] = field(default_factory=dict)
    paths: dict[str, str] = field(default_factory=dict)
    """The content of each file and its path in the repository, by its name in the copy."""
    values: list[bytes] = field(default_factory=list)
    """The values that override the chart's own, weakest first."""
    value_files: list[str] = field(default_factory=list)
    value_names: list[str] = field(default_factory=list)
    """The values files as an Application lists them, including URLs and patterns."""
    options: list[str] = field(default_factory=list)
    """Further flags for Helm, each in the form ``--name=value``."""
    remote: list[RemoteDependency] = field(default_factory=list)
    error: str = ""
    """Why the chart cannot be rendered."""
    unresolved: list[str] = field(default_factory=list)
    """The settings that may make the deployed objects differ from the rendered ones."""
    uses_defaults: bool = False
    """Whether no release names the chart, so that its real values may differ."""

    @property
    def name(self) -> str:
        """The name that the chart gives itself."""
        return get_text(self.manifest, "name") or os.path.basename(self.directory)

    @property
    def manifest(self) -> Raw:
        """The fields of Chart.yaml."""
        return values.parse_mapping(self.files.get(MANIFEST))

    def list_referenced(self) -> list[str]:
        """Return the paths that belong to the chart, and so are no manifests of their own."""
        templates = (data for name, data in self.files.items() if name.startswith("templates/"))
        reads_files = any(b".Files" in data for data in templates)
        own = (
            path for name, path in self.paths.items() if reads_files or _STANDARD_FILE.match(name)
        )
        return [*own, *self.value_files]

    def list_contents(self) -> list[bytes]:
        """Return the files that can contribute objects, and the values."""
        files = (data for name, data in self.files.items() if not is_documentation(name))
        return [*files, *self.values]

    def merge_values(self) -> Raw:
        """Return the chart's values with its values files applied."""
        return helm_values.merge((self.files.get("values.yaml"), *self.values))

    def add_values(self, *layers: helm_values.Layer) -> None:
        """Add values, each layer on its own so that Helm merges them."""
        for layer in layers:
            if isinstance(layer, Assignment):
                self.options.append(layer.format_flag())
            elif isinstance(layer, bytes):
                self.values.append(layer)
            elif layer:
                self.values.append(
                    layer.encode(errors="replace") if isinstance(layer, str) else _encode(layer)
                )

    def add_flux_values(
        self, references: Sequence[flux_values.ValuesReference], inline: Raw
    ) -> None:
        """Add the values of a HelmRelease."""
        self.add_values(*helm_values.iter_flux_layers(references, inline))
        contested = flux_values.iter_contested_paths(references, inline)
        self.unresolved += (f"the precedence of the targetPath {path}" for path in contested)

    def add_value_file(self, path: str, tree: Tree, *, is_optional: bool = False) -> None:
        """Add a values file."""
        self.add_values(self.read_value_file(path, tree, is_optional=is_optional))

    def read_value_file(self, path: str, tree: Tree, *, is_optional: bool = False) -> bytes | None:
        """Read and record a file. One that is missing keeps the chart from being rendered."""
        path = os.path.normpath(path)
        if (data := tree.read(path)) is not None:
            self.value_files.append(path)
        elif not is_optional:
            self.error = f"the values file {os.path.basename(path)} is not in the repository"
        return data

    def add_capabilities(self, settings: Raw) -> None:
        """Add the `kubeVersion` and `apiVersions` that Argo CD and kustomize accept."""
        if version := get_text(settings, "kubeVersion"):
            self.options.append(f"--kube-version={version}")
        self.options += (f"--api-versions={name}" for name in get_list(settings, "apiVersions"))

    def list_missing(self, *, may_download: bool) -> list[RemoteDependency]:
        """Return the remote dependencies that are left out. Helm downloads none for a subchart."""
        if not may_download:
            return list(self.remote)
        return [item for item in self.remote if item.listed_in not in _DEPENDENCY_LISTS]

    def stage(self, *, may_download: bool) -> dict[str, bytes]:
        """Return the files for Helm, in which no dependency is missing or outside the copy."""
        files, missing = dict(self.files), self.list_missing(may_download=may_download)
        for name in {dependency.listed_in for dependency in self.remote}:
            content = values.parse_mapping(files[name])
            kept = []
            for entry in get_list(content, "dependencies"):
                dependency = RemoteDependency(name, entry)
                if dependency not in self.remote:
                    # Without a repository, Helm takes a dependency from the charts/ folder.
                    kept.append({**get_mapping(entry), "repository": ""})
                elif dependency not in missing:
                    kept.append(entry)
            files[name] = _encode({**content, "dependencies": kept})
        return files


def is_chart(directory: str, tree: Tree) -> bool:
    """Return whether a directory holds a chart."""
    return tree.read(os.path.join(directory, MANIFEST)) is not None


def is_documentation(name: str) -> bool:
    """Return whether a file of a chart only describes or tests it."""
    return name.endswith((".md", ".md.gotmpl", "NOTES.txt")) or name.startswith(("ci/", "tests/"))


def may_be_values(path: str, folder: str, tree: Tree) -> bool:
    """Return whether a file is named like values, and is not part of a chart's own content."""
    name = path.removeprefix(folder)
    directory, base = os.path.split(path)
    is_own = base == "values.yaml" and is_chart(directory, tree)
    is_other = is_own or bool(re.search(r"/(?:ci|templates|tests)/", name))
    return "values" in name and name.endswith((".yaml", ".yml")) and not is_other


def collect(directory: str, tree: Tree, *, release: str, namespace: str) -> Chart:
    """Read a chart and its local dependencies. The release is named after it by default."""
    chart = Chart(directory, namespace=namespace)
    _add_directory(chart, directory, "", tree, depth=0)
    default_name = re.sub(r"[^a-z0-9]+", "-", chart.name.lower())[:_MAX_RELEASE_LENGTH].strip("-")
    chart.release = release or default_name or "release"
    return chart


def collect_for_argo(deployer: Deployer, root: str, directory: str, tree: Tree) -> Chart:
    """Read a chart with the `helm` settings of an Application's source."""
    helm = get_mapping(deployer.argo_source, "helm")
    release = get_text(helm, "releaseName") or deployer.name
    namespace = get_text(helm, "namespace") or deployer.default_namespace
    chart = collect(directory, tree, release=release, namespace=namespace)
    _add_argo_value_files(chart, helm, root, tree)

    def read(name: str) -> bytes | None:
        return chart.read_value_file(argo_sources.locate(name, directory, root), tree)

    chart.add_values(*helm_values.iter_argo_layers(helm, read))
    chart.add_capabilities(helm)
    return chart


def collect_for_flux(deployer: Deployer, root: str, directory: str, tree: Tree) -> Chart:
    """Read the chart of a HelmRelease, with the values files but not yet the release's values."""
    spec = get_mapping(deployer.helm_release, "spec")
    default_name = "-".join(filter(None, (get_text(spec, "targetNamespace"), deployer.name)))
    release = get_text(spec, "releaseName") or default_name
    chart = collect(directory, tree, release=release, namespace=deployer.default_namespace)
    template = get_mapping(spec, "chart", "spec")
    if files := get_list(template, "valuesFiles"):
        chart.files.pop("values.yaml", None)  # Flux replaces it with these files
    is_optional = template.get("ignoreMissingValuesFiles") is True
    for name in files:
        chart.add_value_file(f"{root}/{name}", tree, is_optional=is_optional)
    return chart


def collect_for_kustomize(entry: Raw, home: str, directory: str, tree: Tree) -> Chart | None:
    """Read an entry of `helmCharts`, or return None if its chart is not below `home`."""
    name, version = get_text(entry, "name"), get_text(entry, "version")
    parent = f"{home}/{name}-{version}" if version and entry.get("repo") else home
    path = os.path.normpath(f"{parent}/{name}")
    if not is_chart(path, tree):
        return None
    release = get_text(entry, "releaseName") or "release-name"
    chart = collect(path, tree, release=release, namespace=get_text(entry, "namespace"))

    def read(file: str) -> bytes | None:
        return chart.read_value_file(os.path.join(directory, file), tree)

    chart.add_values(
        *helm_values.iter_kustomize_layers(entry, read, chart.files.get("values.yaml"))
    )
    chart.add_capabilities(entry)
    unknown = deployer_fields.find_unknown(entry, deployer_fields.KUSTOMIZE_CHART)
    chart.unresolved += (f"helmCharts.{key}={found[0]}" for key, found in unknown.items())
    return chart


def _encode(content: Any) -> bytes:
    """Encode a value as JSON without Unicode escapes.

    Helm reads JSON as YAML, which has no escapes for surrogate pairs.
    """
    return json.dumps(content, default=str, ensure_ascii=False).encode(errors="replace")


def _add_argo_value_files(chart: Chart, helm: Raw, root: str, tree: Tree) -> None:
    """Add each file once. One that is listed by name takes that position, not a pattern's."""
    names = map(str, get_list(helm, "valueFiles"))
    listed = {argo_sources.locate(name, chart.directory, root): name for name in names}
    is_optional = helm.get("ignoreMissingValueFiles") is True
    for path, name in listed.items():
        matches = argo_sources.list_matches(path, root, tree)
        if not matches:
            chart.add_value_file(path, tree, is_optional=is_optional and "://" not in name)
        elif argo_sources.is_undetermined(name):
            chart.error = f"it is unknown which files {name} stands for"
        for file in matches:
            is_placed_elsewhere = file in listed and file != path
            if not is_placed_elsewhere and file not in chart.value_files:
                chart.add_value_file(file, tree)
    chart.value_names = list(listed.values())


def _add_directory(chart: Chart, directory: str, prefix: str, tree: Tree, *, depth: int) -> None:
    """Copy a chart to `prefix`, and then its dependencies below it."""
    size = sum(map(len, chart.files.values()))
    for name, path in _list_files(directory, tree):
        if (data := tree.read(path)) is not None:
            chart.files[prefix + name], chart.paths[prefix + name] = data, path
            size += len(data)
        if size > MAX_BYTES:
            chart.error = f"it is larger than {MAX_BYTES >> 20} MiB"
            return
    # Record the remote dependencies, and copy the local ones.
    for listing in (prefix + name for name in _DEPENDENCY_LISTS):
        for item in get_list(values.parse_mapping(chart.files.get(listing)), "dependencies"):
            name, url = get_text(item, "name"), get_text(item, "repository")
            source = os.path.normpath(os.path.join(directory, url.removeprefix(_LOCAL_SCHEME)))
            target = f"{prefix}charts/{name}"
            if chart.error or _is_vendored(target, chart.files):
                continue
            if not url.startswith(_LOCAL_SCHEME):
                chart.remote.append(RemoteDependency(listing, get_mapping(item)))
            elif depth < MAX_DEPTH and re.fullmatch(r"\w[\w.-]*", name) and is_chart(source, tree):
                _add_directory(chart, source, f"{target}/", tree, depth=depth + 1)
            else:
                chart.error = f"the dependency {url} is not in the repository, or includes itself"


def _list_files(directory: str, tree: Tree) -> Iterator[tuple[str, str]]:
    """Yield names and paths. A chart at the root of a repository has tools' hidden folders."""
    for path in tree.list_files(directory):
        name = path.removeprefix(os.path.join(directory, ""))
        if not (name.startswith(".") and "/" in name):
            yield name, path


def _is_vendored(target: str, names: Iterable[str]) -> bool:
    """Return whether a dependency is present, as in ``charts/a/`` or ``charts/a-1.2.0.tgz``."""
    pattern = re.compile(rf"{re.escape(target)}(?:-v?\d[^/]*)?(?:\.tgz|/Chart\.yaml)")
    return any(map(pattern.fullmatch, names))
