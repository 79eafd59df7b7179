"""Read the chart, the version and the values of a Helm release from the object that installs it.

That is Flux's HelmRelease, k3s's HelmChart, a source of an Argo CD Application, or an entry of a
kustomization's `helmCharts`.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import FLUX_HELM_RELEASE, K3S_HELM_CHART
from ingressctl.plan.manifests import flux_values, helm_values, partial_config, values

PatternReader = Callable[[str], list[bytes]]
"""Returns the content of each file that a name or a pattern stands for."""


@dataclass(slots=True)
class Release:
    """An installation of some chart. `unknown` names the values that could not be read."""

    chart: str
    namespace: str
    values: Raw = field(default_factory=dict)
    unknown: list[str] = field(default_factory=list)
    source: str = ""
    """The chart's repository, name and version."""
    version: str = ""
    """The chart's version as it is written, which may be a range or a branch."""
    is_local: bool = False
    """Whether the chart is in this repository."""
    settings: dict[str, Any] = field(default_factory=dict)
    """Anything else that decides the objects."""

    def add(self, *layers: helm_values.Layer) -> None:
        """Add values that override the earlier ones."""
        self.values = helm_values.merge((self.values, *layers))

    @property
    def chart_name(self) -> str:
        """The chart's name, without its registry or folder."""
        return self.chart.rstrip("/").rpartition("/")[2]


def read_release(obj: Raw, neighbors: Sequence[Raw]) -> Release | None:
    """Read a HelmRelease or a HelmChart. `neighbors` has the ConfigMaps that it may refer to."""
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    namespace = get_text(spec, "targetNamespace") or ref.namespace
    if ref.group_kind == K3S_HELM_CHART:
        source = _describe_source(spec, "repo", "chart", "version")
        release = Release(
            get_text(spec, "chart"), namespace, source=source, version=get_text(spec, "version")
        )
        release.add(*helm_values.iter_k3s_layers(spec))
        return release
    if ref.group_kind == FLUX_HELM_RELEASE:
        return _read_flux_release(obj, namespace, neighbors)
    return None


def _read_flux_release(obj: Raw, namespace: str, neighbors: Sequence[Raw]) -> Release:
    spec = get_mapping(obj, "spec")
    chart = get_text(spec, "chart", "spec", "chart") or get_text(spec, "chartRef", "name")
    template = get_mapping(spec, "chart", "spec")
    repository = get_mapping(template, "sourceRef")
    is_inline = get_text(spec, "chart", "kind") == "OCIRepository"
    artifact = template if is_inline else _find_oci_repository(spec, neighbors)
    version = get_text(artifact, "ref", "semver") or get_text(artifact, "ref", "tag")
    release = Release(
        get_text(artifact, "url") or chart,
        namespace,
        version=version or get_text(template, "version"),
    )
    names = (get_text(repository, "name"), chart, get_text(template, "version"))
    release.source = " ".join((*names, *map(str, get_list(template, "valuesFiles"))))
    if is_inline:  # an OCIRepository of its own is compared as an object
        revision = _describe_source(get_mapping(artifact, "ref"), "semver", "tag", "digest")
        release.source = f"{release.chart} {revision}"
        release.settings["semverFilter"] = get_text(artifact, "ref", "semverFilter")
    references = flux_values.read_references(obj, neighbors)
    release.unknown += (item.holder for item in references if item.text is None)
    release.add(*helm_values.iter_flux_layers(references, get_mapping(spec, "values")))
    if partial_config.NAME in str(spec.get("postRenderers")):
        release.unknown.append("postRenderers")
    return release


def _find_oci_repository(spec: Raw, neighbors: Sequence[Raw]) -> Raw:
    """Return the spec of the OCIRepository that a HelmRelease takes its chart from, or {}."""
    name = get_text(spec, "chartRef", "name")
    sources = (obj for obj in neighbors if obj["kind"] == "OCIRepository")
    found = next((obj for obj in sources if ref_of(obj).name == name), None)
    return get_mapping(found, "spec")


def read_source(source: Raw, namespace: str, read: PatternReader) -> Release | None:
    """Read an Application's source, if it is a chart. `read` takes paths from the root."""
    helm, path = get_mapping(source, "helm"), get_text(source, "path")
    is_local = bool(path and read(f"{path}/Chart.yaml"))
    is_registry = get_text(source, "repoURL").startswith("oci://")
    if not (helm or is_local or is_registry or source.get("chart")):
        return None

    def read_named(name: str) -> list[bytes]:
        if name.startswith("$"):  # a file of another source
            return read(name.partition("/")[2])
        if not is_local:
            return []
        return read(name if name.startswith("/") else f"{path}/{name}")

    chart = get_text(source, "chart") or (get_text(source, "repoURL") if is_registry else path)
    release = Release("" if is_local else chart, namespace, is_local=is_local)
    release.source = _describe_source(
        source, "repoURL", "chart", "path", "targetRevision", "tagPrefix"
    )
    release.source += f" {get_text(helm, 'releaseName')}"
    release.version = get_text(source, "targetRevision")
    _add_helm_settings(release, helm, read_named)
    return release


def _add_helm_settings(release: Release, helm: Raw, read: PatternReader) -> None:
    """Add the values of an Application's source, weakest first."""
    release.settings = {key: helm.get(key) for key in ("apiVersions", "kubeVersion", "namespace")}
    release.add(*read("values.yaml"))
    for name in map(str, get_list(helm, "valueFiles")):
        contents = list(map(values.parse_mapping, read(name)))
        release.add(*contents)
        if len(contents) != 1:  # the merged values do not show every edit of this entry
            release.settings[name] = contents
        if not contents and not helm.get("ignoreMissingValueFiles"):
            release.unknown.append(name)
    release.add(*helm_values.iter_argo_layers(helm, lambda name: next(iter(read(name)), None)))
    for item in get_list(helm, "fileParameters"):
        name = get_text(item, "path")
        release.settings[get_text(item, "name")] = read(name) or name


def read_kustomize_chart(chart: Raw, read: helm_values.FileReader) -> Release:
    """Read an entry of `helmCharts`. `read` takes a path from the kustomization."""
    release = Release(get_text(chart, "name"), get_text(chart, "namespace"))
    release.source = _describe_source(chart, "repo", "name", "version", "releaseName")
    release.version = get_text(chart, "version")

    def read_or_note(name: str) -> bytes | None:
        if (data := read(name)) is None:
            release.unknown.append(name)
        return data

    release.add(*helm_values.iter_kustomize_layers(chart, read_or_note))
    return release


def _describe_source(settings: Raw, *keys: str) -> str:
    return " ".join(filter(None, (get_text(settings, key) for key in keys)))
