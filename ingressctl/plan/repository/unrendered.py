"""Describe the input whose objects are unknown, so that a change to it can still be noticed."""

import json
import os.path
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import (
    folder_filter,
    helm_releases,
    kserve_chart,
    values,
    yaml_writer,
)
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.repository import capabilities, charts, deployer_fields, patches, relevance
from ingressctl.plan.repository.charts import Chart, RemoteDependency
from ingressctl.plan.repository.deployers import Deployer, get_revision
from ingressctl.plan.repository.kustomization import Build
from ingressctl.plan.repository.layout import Unit

Form = Literal[
    "Chart", "Plugin", "Release", "Remote", "Revision", "Setting", "Template", "Unit", "Values"
]
Locator = Callable[[str], Origin]
"""Returns the origin for a path of the repository."""

SUFFIXES = (".cue", ".gotmpl", ".j2", ".jsonnet", ".libsonnet", ".tf", ".tmpl", ".tpl")
"""The sources of manifests that are not YAML or JSON themselves."""

_LISTING_FIELDS = ("apiVersion", "kind", "namespace", "resources")
_PROGRAMS = (".cue", ".jsonnet", ".libsonnet", ".tf")
"""Languages in which any file of a directory can affect the objects of another."""
_IMPORT = re.compile(rb"""import(?:str)? +["']([^"'\n]+)["']""")
_ROUTING_VALUES = re.compile(
    rb"(?m)^ *(?:domainTemplate|enableGatewayApi|ingressDomain|knativeServing|kserve|secondHop):"
)
"""Keys that only the charts of KServe and ingressctl have."""
_SUPPORTING_KIND = re.compile(rb"Policy|Service|Namespace|Helm|Application|Kustomization|tls")
_CHART_FOLDERS = ("charts", "ci", "crds", "files", "templates", "tests")
_INSTALLER_FIELDS = (
    *("commonMetadata", "destination", "kubeConfig", "postRenderers", "releaseName"),
    *("storageNamespace", "targetNamespace"),
)


class Part(NamedTuple):
    """A file or setting of an unrendered item."""

    origin: Origin
    data: bytes
    scope: str | None = None
    """Set for a manifest, whose objects mean the same in any file of the same scope."""


class Unrendered(Record):
    """A Helm release, a template, a remote path, or a chart or unit that could not be built."""

    form: Form
    name: str
    parts: Mapping[str, Part]
    """The content, under names that do not depend on where the repository is."""
    source: str = ""
    """The names and URLs of what it installs from elsewhere."""
    reason: str = ""
    """Why a chart could not be rendered, or which settings are not evaluated."""
    has_models: bool = False
    is_edit_only: bool = False
    """Whether adding or removing it is evaluated, and only an edit is not."""
    location: tuple[str, ...] = ()
    cluster: str = ""
    """The location that deploys it, as for a `Document`."""
    release: helm_releases.Release | None = None

    def get_contents(self) -> Mapping[str, Any]:
        """Return the parts for comparison. Values are parsed, so that comments do not count."""
        return {
            name: (_is_values(name) and values.parse_documents(part.data)) or part.data
            for name, part in self.parts.items()
        }


def survey(files: Mapping[str, Part], skipped: Collection[str]) -> Iterator[Unrendered]:
    """Yield the templates outside charts among a folder's files, which have relative names.

    `skipped` are the files from which no object was read.
    """
    homes = {os.path.dirname(name) for name in files if os.path.basename(name) == charts.MANIFEST}
    loose = {
        name: part
        for name, part in files.items()
        if (name in skipped or name.endswith(SUFFIXES)) and not _is_in_chart(name, homes)
    }
    skeletons = folder_filter.find_skeletons({name: part.data for name, part in files.items()})
    groups: dict[str, dict[str, Part]] = {}
    for name in (name for name in loose if name not in skeletons):
        if name.endswith(_PROGRAMS):
            group = groups.setdefault(os.path.dirname(name) or ".", {})
            group |= _collect_imports(name, files)
        elif re.search(rb"""\bkind["']? *:""", loose[name].data):
            groups[name] = {name: loose[name]}
        elif name.endswith((".yaml", ".yml")) and _ROUTING_VALUES.search(loose[name].data):
            parts = {"values": loose[name]}
            yield Unrendered("Values", os.path.basename(name), parts, has_models=True)
    for name, parts in groups.items():
        parent, base = os.path.split(name)
        yield Unrendered("Template", base, _make_relative(parts, parent))


def from_chart(chart: Chart, reason: str, locate: Locator, installer: Origin) -> Unrendered:
    """Describe a chart that could not be rendered by everything that decides its output."""
    parts = {
        name: Part(locate(chart.paths[name]), data)
        for name, data in chart.files.items()
        if not charts.is_documentation(name)
    }
    fields = [chart.manifest.get(key) for key in ("name", "appVersion", "dependencies")]
    if charts.MANIFEST in parts:
        parts[charts.MANIFEST] = to_part(fields, parts[charts.MANIFEST].origin)
    parts |= {f"values {index}": Part(installer, data) for index, data in enumerate(chart.values)}
    settings = [chart.release, chart.namespace, chart.options, chart.value_names]
    parts["settings"] = to_part(settings, installer)
    source = " ".join(_describe_dependency(item) for _, item in chart.remote)
    return Unrendered("Chart", chart.name, parts, source, reason)


def from_dependencies(
    chart: Chart, missing: Sequence[RemoteDependency], locate: Locator
) -> Iterator[Unrendered]:
    """Describe the dependencies that a chart was rendered without, each with its values."""
    merged = chart.merge_values()
    for listing, dependency in missing:
        name = get_text(dependency, "alias") or get_text(dependency, "name")
        origin = locate(chart.paths[listing])
        release = helm_releases.Release(get_text(dependency, "name"), chart.namespace)
        release.version = get_text(dependency, "version")
        release.add(get_mapping(merged, name))
        release.add({"global": merged.get("global")})
        parts = {
            "values": to_part(kserve_chart.collect_unread_values(release), origin),
            "settings": to_part([dependency, chart.namespace, chart.options], origin),
        }
        yield Unrendered("Release", name, parts, _describe_dependency(dependency), release=release)


def from_unused_values(chart: Chart, files: Mapping[str, Part]) -> Iterator[Unrendered]:
    """Describe the files that a script may pass to a chart that was rendered with its defaults."""
    keys = chart.merge_values().keys() - {"global"}
    for path, part in files.items():
        is_inside = path.startswith(os.path.join(chart.directory, ""))
        if is_inside or not keys.isdisjoint(values.parse_mapping(part.data)):
            yield Unrendered("Values", os.path.basename(path), {"values": part}, has_models=True)


def from_unit(unit: Unit, origin: Origin) -> Unrendered:
    """Describe a unit with routing objects that could not be built."""
    build = unit.build
    settings: list[object] = [_describe_edits(build), build.remote, build.plugins]
    settings += (release.values for release in build.releases)
    settings += (
        unit.deployer and replace(unit.deployer, path=""),
        unit.substitution and unit.substitution.values,
    )
    for chart in build.local_charts.values():
        settings += (
            chart.release,
            chart.namespace,
            chart.options,
            list(chart.files),
            chart.unresolved,
        )
    parts = {
        "settings": Part(origin, repr(settings).encode()),
        "charts": Part(origin, b"\n".join(build.list_chart_contents())),
    }
    listed_in = {} if build.is_plain else _map_listing_directories(build)  # its patches apply
    for path, data, namespace in build.resources:
        if values.parse_objects(data) is None and not _may_route(data):
            continue
        name = f"{os.path.relpath(path, build.directory)} {namespace}"
        parts[name] = Part(origin, data, f"{namespace} {listed_in.get(path, '')}")
    return Unrendered("Unit", unit.key[-2], parts, has_models=relevance.has_models(build))


def _may_route(data: bytes) -> bool:
    return folder_filter.mentions_routing(data) or bool(_SUPPORTING_KIND.search(data))


def _describe_edits(build: Build) -> list[object]:
    """Return what a build's kustomizations do to its resources, and the files that they use."""
    resources = {item.path for item in build.resources}
    edits = [
        {key: value for key, value in content.items() if key not in _LISTING_FIELDS}
        for content in build.kustomizations.values()
    ]
    others = [data for path, data in build.files.items() if path not in resources]
    return [list(filter(None, edits)), others]


def _map_listing_directories(build: Build) -> dict[str, str]:
    """Map each resource to the directory of the kustomization that lists it."""
    return {
        os.path.normpath(os.path.join(directory, name)): os.path.relpath(directory, build.directory)
        for directory, content in build.kustomizations.items()
        for name in get_list(content, "resources")
    }


def from_unresolved(unit: Unit, names: Sequence[str], output: bytes, origin: Origin) -> Unrendered:
    """Describe a unit that was built without knowing some variables or facts of the cluster."""
    item = from_unit(unit, origin)
    parts = {**item.parts, "output": Part(origin, output)}
    return replace(item, form="Setting", parts=parts, reason=", ".join(dict.fromkeys(names)))


def from_variant(
    chart: Chart, variant: capabilities.Variant, assumed: bytes, other: bytes, origin: Origin
) -> Iterator[Unrendered]:
    """Describe how a chart's output for another cluster differs from the one that is checked."""
    checked, possible = list(values.iter_objects(assumed)), list(values.iter_objects(other))
    differing = [obj for obj in possible if obj not in checked]
    # It is no loss that an object is left out of a cluster which lacks its API.
    if variant.api_versions >= capabilities.list_assumed_apis():
        differing += ({"absent": obj} for obj in checked if obj not in possible)
    for obj in differing:
        parts = {"object": Part(origin, yaml_writer.dump(obj).encode())}
        yield Unrendered("Setting", chart.name, parts, reason=variant.question)


def from_unread_settings(deployer: Deployer, origin: Origin) -> Unrendered:
    """Describe the settings of a deployer of models that its build does not read."""
    parts = {name: to_part(value, origin) for name, value in deployer.unread.items() if value}
    return Unrendered(
        "Setting", deployer.name, parts, reason=", ".join(parts), has_models=True, is_edit_only=True
    )


def from_jsonnet(deployer: Deployer, programs: Sequence[bytes], origin: Origin) -> Unrendered:
    """Describe the Jsonnet of an Application together with the arguments that it is run with."""
    settings = [get_mapping(deployer.argo_source, "directory"), deployer.default_namespace]
    parts = {"settings": to_part(settings, origin)}
    return Unrendered(
        "Template", deployer.name, parts, has_models=relevance.mentions_models(programs)
    )


def from_patches(unit: Unit, origin: Origin) -> Unrendered:
    """Describe the kustomizations and patches of a unit of which only the resources were read."""
    build = unit.build
    parts = {"patches": to_part(_describe_edits(build), origin)}
    return Unrendered("Unit", unit.key[-2], parts, has_models=relevance.has_models(build))


def from_revision(deployer: Deployer, origin: Origin) -> Unrendered:
    """Describe the Git revision of a path with models, which is read as it is in the input."""
    parts = {"revision": to_part(get_revision(deployer.argo_source), origin)}
    return Unrendered("Revision", deployer.name, parts, has_models=True, is_edit_only=True)


def from_release(release: helm_releases.Release, installer: Document) -> Unrendered:
    """Describe a Helm release by its chart and the values that ingressctl does not read."""
    spec = get_mapping(installer.obj, "spec")
    settings = {key: spec.get(key) for key in _INSTALLER_FIELDS} | release.settings
    if installer.obj.get("kind") == "HelmRelease":
        settings |= deployer_fields.find_unknown(spec, deployer_fields.HELM_RELEASE)
    parts = {
        "values": to_part(kserve_chart.collect_unread_values(release), installer.origin),
        "settings": to_part([release.source, release.unknown, settings], installer.origin),
    }
    name, location = ref_of(installer.obj).name, installer.location
    return Unrendered(
        "Release",
        name,
        parts,
        release.source,
        location=location,
        cluster=installer.cluster,
        release=release,
    )


def from_unknown_values(deployer: Deployer, definitions: Raw, origin: Origin) -> Unrendered:
    """Describe the Secrets and ConfigMaps whose values a chart with models was rendered without."""
    parts = {"settings": to_part(definitions, origin)}
    return Unrendered("Release", deployer.name, parts, has_models=True)


def from_deployer(deployer: Deployer, origin: Origin) -> Unrendered:
    """Describe a deployer whose path is in another repository."""
    source = f"{deployer.repository}/{deployer.path}"
    overlay = {
        key: [item for item in value if not _is_config_patch(item)] if key == "patches" else value
        for key, value in deployer.overlay.items()
    }
    revision = get_revision(deployer.argo_source)
    variables = deployer.variables and deployer.variables.inline
    settings = [source, revision, overlay, deployer.default_namespace, variables]
    directory = get_mapping(deployer.argo_source, "directory")
    others = [
        deployer.components,
        deployer.metadata,
        directory,
        deployer.unsupported,
        deployer.unread,
    ]
    parts = {"settings": to_part([settings, others], origin)}
    return Unrendered("Remote", deployer.name, parts, source=source)


def from_build(unit: Unit, origin: Origin) -> Iterator[Unrendered]:
    """Describe the remote bases and charts that a build leaves out, and their patches."""
    build, name = unit.build, "/".join(unit.location[-1:]) or "."
    if not (build.remote or build.releases):
        return
    local = {
        (obj["kind"], get_text(obj, "metadata", "name"))
        for item in build.resources
        for obj in values.iter_objects(item.data)
    }
    dropped = [
        (patch.target, patch.bodies)
        for directory, content in build.kustomizations.items()
        for patch in patches.read(content, directory, build.files)
        if not (_is_config_patch(patch) or _is_local_patch(patch, local))
    ]
    if build.remote:
        # What a base installs also shows in the names of the objects that are patched.
        targets = (get_text(target, "name") for target, _ in dropped)
        source = ", ".join(dict.fromkeys((*build.remote, *targets)))
        parts = {"settings": to_part([build.remote, dropped], origin)}
        yield Unrendered("Remote", name, parts, source=source)
    for release in build.releases:
        obj = {"metadata": {"name": release.chart}, "spec": {"postRenderers": dropped}}
        yield from_release(release, Document(obj, origin))


def _is_config_patch(patch: Any) -> bool:
    return folder_filter.mentions_routing_config(repr(patch).encode())


def _is_local_patch(patch: patches.Patch, local: Collection[tuple[str, str]]) -> bool:
    body = next(iter(patch.bodies), None)
    kind = get_text(patch.target, "kind") or get_text(body, "kind")
    name = get_text(patch.target, "name") or get_text(body, "metadata", "name")
    return (kind, name) in local


def to_part(value: Any, origin: Origin) -> Part:
    """Return a part that has a value as JSON."""
    return Part(origin, json.dumps(value, default=str, skipkeys=True).encode())


def _is_values(name: str) -> bool:
    return "values" in name and "templates/" not in name


def _is_in_chart(name: str, homes: Collection[str]) -> bool:
    """Return whether a file is beside a Chart.yaml, or in one of the folders that Helm reads."""
    steps = name.split("/")
    return any(
        "/".join(steps[:depth]) in homes
        and (depth == len(steps) - 1 or steps[depth] in _CHART_FOLDERS)
        for depth in range(len(steps))
    )


def _describe_dependency(dependency: Raw) -> str:
    return " ".join(get_text(dependency, key) for key in ("name", "repository"))


def _make_relative(parts: Mapping[str, Part], directory: str) -> dict[str, Part]:
    return {os.path.relpath(f"/{name}", f"/{directory}"): part for name, part in parts.items()}


def _collect_imports(name: str, files: Mapping[str, Part]) -> dict[str, Part]:
    found, pending = {}, [name]
    while pending:
        if (path := pending.pop()) in files and path not in found:
            found[path] = files[path]
            imported = map(os.fsdecode, _IMPORT.findall(files[path].data))
            pending += (os.path.normpath(f"{os.path.dirname(path) or '.'}/{i}") for i in imported)
    return found
