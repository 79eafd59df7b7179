"""Collect the files of a kustomization, so that it can be built without trusting it.

Kustomize never sees the repository. It gets a copy in which every path has been resolved and
rewritten, and from which plugins and remote bases are removed. A build therefore runs no code,
uses no network and reads no other file, although bases may lie anywhere, as Flux allows.
"""

import json
import os.path
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.plan.manifests import (
    encoding,
    folder_filter,
    helm_releases,
    kserve_chart,
    yaml_parser,
    yaml_size,
)
from ingressctl.plan.manifests.folder_filter import KUSTOMIZATIONS
from ingressctl.plan.repository import charts, partial_build, patches
from ingressctl.plan.repository.charts import Chart
from ingressctl.plan.repository.tree import Tree

MAX_VISITS = 20_000
"""Bounds a build whose bases include each other many times over."""
MAX_DEPTH = 50

_RESOURCE_FIELDS = ("resources", "bases", "components")
_PLUGIN_FIELDS = ("generators", "transformers", "validators")
_GENERATOR_FIELDS = ("configMapGenerator", "secretGenerator")
_ENTRY_FIELDS = (*_GENERATOR_FIELDS, "patches", "patchesJson6902", "replacements", "openapi")
_FILE_FIELDS = ("crds", "configurations", "patchesStrategicMerge")
_HELM_FIELDS = ("helmCharts", "helmGlobals", "helmChartInflationGenerator")
_CANONICAL = {
    name.casefold(): name
    for name in (*_RESOURCE_FIELDS, *_PLUGIN_FIELDS, *_ENTRY_FIELDS, *_FILE_FIELDS, *_HELM_FIELDS)
}
"""Kustomize matches field names in any case."""
_PATH_KEYS = frozenset(
    (
        "path",
        "paths",
        "files",
        "env",
        "envs",
        "targetfilepath",
        "valuesfile",
        "additionalvaluesfiles",
    )
)
_PLAIN_FIELDS = frozenset(("apiVersion", "kind", "metadata", "namespace", *_RESOURCE_FIELDS))
_DEFINITION_KIND = b"CustomResourceDefinition"
_EMPTY_SCHEMA = ".inline-schema.json"
_PATH = re.compile(r"[\w./@+-]{1,255}")
_REMOTE = re.compile(r"[a-z]+://|git::|[a-z][a-z0-9-]*@|github\.com[/:]", re.IGNORECASE)


class Resource(NamedTuple):
    """A manifest file, and the namespace that kustomizations set on its objects."""

    path: str
    data: bytes
    namespace: str


@dataclass(slots=True)
class Build:
    """The input of one build. If it `is_plain`, `resources` is already its result."""

    directory: str
    kustomizations: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The rewritten kustomizations, by directory."""
    files: dict[str, bytes] = field(default_factory=dict)
    resources: list[Resource] = field(default_factory=list)
    referenced: set[str] = field(default_factory=set)
    """The files that the build uses, including the kustomizations of its bases."""
    remote: list[str] = field(default_factory=list)
    charts: list[str] = field(default_factory=list)
    plugins: list[str] = field(default_factory=list)
    """The omitted inputs. Remote charts are included if downloads are enabled."""
    plugin_inputs: dict[str, bytes] = field(default_factory=dict)
    """The configuration of the plugins, and the files that they may read."""
    plugin_configs: set[str] = field(default_factory=set)
    """The paths of that configuration."""
    errors: list[str] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)
    """The paths that its kustomizations or deployers name, and that do not exist."""
    unsafe: list[str] = field(default_factory=list)
    """The chart settings that Helm would take for options, such as --post-renderer."""
    unknown_values: list[str] = field(default_factory=list)
    """The values files of KServe's chart that are not in the repository."""
    releases: list[helm_releases.Release] = field(default_factory=list)
    """The charts from other repositories that are not rendered."""
    local_charts: dict[str, Chart] = field(default_factory=dict)
    """The charts to render first, each by the path of the resource that takes its output."""
    is_plain: bool = True
    renders_charts: bool = False

    @property
    def is_partial(self) -> bool:
        """Whether objects may be missing from the result."""
        return bool(self.remote or self.charts or self.plugins)

    def list_contents(self) -> list[bytes]:
        """Return the files and values that the objects can come from."""
        return [*self.files.values(), *self.list_chart_contents()]

    def select_plugin_inputs(self) -> dict[str, bytes]:
        """Return the files that only a plugin may turn into objects."""
        built = {item.path for item in self.resources}
        return {
            path: data
            for path, data in self.plugin_inputs.items()
            if path not in built and not self._is_own_kustomization(path)
        }

    def _is_own_kustomization(self, path: str) -> bool:
        directory, name = os.path.split(path)
        return name in KUSTOMIZATIONS and directory in self.kustomizations

    def list_chart_contents(self) -> list[bytes]:
        """Return the files and values of the local charts."""
        return [data for chart in self.local_charts.values() for data in chart.list_contents()]

    def add_chart(self, chart: Chart, directory: str) -> str:
        """Add a chart, and return the name of its output for a kustomization in `directory`."""
        name = f".inline-chart-{len(self.local_charts)}.yaml"
        self.local_charts[os.path.join(directory, name)] = chart
        self.referenced.update(chart.list_referenced())
        self.is_plain = False
        return f"./{name}"

    def stage(self) -> dict[str, bytes]:
        """Return the files to give to kustomize."""
        staged = dict(self.files)
        if not self._may_edit_definitions():
            staged |= {path: _shrink_definitions(staged[path]) for path, _, _ in self.resources}
        kustomizations = self.kustomizations
        if self.is_partial:
            kustomizations = partial_build.adapt(kustomizations, staged)
        extra: dict[str, Any] = {"buildMetadata": ["originAnnotations"]}
        if not self._needs_schema():
            staged[os.path.join(self.directory, _EMPTY_SCHEMA)] = b'{"definitions": {}}'
            extra["openapi"] = {"path": _EMPTY_SCHEMA}
        for directory, content in kustomizations.items():
            for name in KUSTOMIZATIONS:
                staged.pop(os.path.join(directory, name), None)
            written = content | extra if directory == self.directory else content
            path = os.path.join(directory, KUSTOMIZATIONS[0])
            staged[path] = json.dumps(written, ensure_ascii=False).encode()
        return staged

    def _may_edit_definitions(self) -> bool:
        """Return whether a patch or another setting may refer to a CustomResourceDefinition."""
        resources = {item.path for item in self.resources}
        others = (data for path, data in self.files.items() if path not in resources)
        settings = json.dumps(list(self.kustomizations.values())).encode()
        return any(_DEFINITION_KIND in data for data in (settings, *others))

    def _needs_schema(self) -> bool:
        """Return whether kustomize needs Kubernetes' OpenAPI schema for this build.

        Parsing Kubernetes' schema takes most of kustomize's time, and only merges need it.
        """
        return any(
            any(map(content.get, ("openapi", *_PLUGIN_FIELDS)))
            or any(p.may_merge_built_in_kind() for p in patches.read(content, name, self.files))
            for name, content in self.kustomizations.items()
        )


def find(directory: str, tree: Tree) -> str:
    """Return the path of a directory's kustomization file, or ""."""
    paths = (os.path.join(directory, name) for name in KUSTOMIZATIONS)
    return next((path for path in paths if tree.read(path) is not None), "")


def parse(data: bytes) -> dict[str, Any] | None:
    """Return a kustomization's fields, or None if the file is something else. Raises YamlError."""
    first = _load_first(data)
    if not isinstance(first, dict):
        return None
    if not str(first.get("apiVersion", "kustomize.config.")).startswith("kustomize.config."):
        return None  # Flux's kind of the same name
    return {_CANONICAL.get(key.casefold(), str(key)): value for key, value in first.items()}


@lru_cache(maxsize=4096)
def _load_first(data: bytes) -> Any:
    """Parse a file and return its first non-empty document.

    The result is cached, because each overlay reads its bases, in the baseline and in the input.
    """
    documents = [item.value for item in yaml_parser.load(encoding.to_utf8(data)) if item.value]
    return documents[0] if documents else None


def has_content(content: dict[str, Any]) -> bool:
    """Return whether a kustomization lists what is deployed, even if that is nothing."""
    return not content.keys().isdisjoint(
        (*_RESOURCE_FIELDS, *_GENERATOR_FIELDS, "generators", "helmCharts")
    )


def collect(directory: str, content: dict[str, Any], tree: Tree, *, enable_helm: bool) -> Build:
    """Follow the references of a kustomization in `directory`."""
    collector = _Collector(Build(directory), tree, enable_helm)
    collector.visit(content, "", (directory,))
    return collector.build


def from_chart(chart: Chart, post_renderers: Sequence[Any] = ()) -> Build:
    """Return the build of one chart. The post-renderers of a HelmRelease become a kustomization."""
    build = Build(chart.directory)
    name = build.add_chart(chart, chart.directory)
    steps = [get_mapping(item, "kustomize") for item in post_renderers]
    # A patch is rewritten, because kustomize would also accept a path in it.
    entries = [
        {"patch": get_text(item, "patch"), "target": get_mapping(item, "target") or None}
        for step in steps
        for item in get_list(step, "patches")
    ]
    images = [item for step in steps for item in get_list(step, "images")]
    if entries or images:
        content = {"resources": [name], "patches": entries, "images": images}
        build.kustomizations[chart.directory] = content
    return build


@lru_cache(maxsize=4096)
def _shrink_definitions(data: bytes) -> bytes:
    """Cut the schemas from CustomResourceDefinitions. They route nothing, but are slow to build."""
    if _DEFINITION_KIND not in data:
        return data
    chunks = []
    for chunk, _ in yaml_size.split_documents(data):
        head, separator, _ = chunk.partition(b"\nspec:\n")
        is_definition = b"\nkind: %s\n" % _DEFINITION_KIND in head and b"\nmetadata:" in head
        chunks.append(head + b"\n" if separator and is_definition else chunk)
    return b"".join(chunks)


def _to_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [] if value is None else [value]


def _to_relative(path: str, directory: str) -> str:
    """Make a path relative to a directory, starting with `./`.

    The leading dot keeps kustomize from taking the path for a URL.
    """
    if path.startswith(directory + os.sep):
        return f".{path.removeprefix(directory)}"
    return f"./{os.path.relpath(path, directory)}"


@dataclass(slots=True)
class _Collector:
    build: Build
    tree: Tree
    enable_helm: bool
    visits: int = 0

    def visit(self, content: dict[str, Any], namespace: str, chain: tuple[str, ...]) -> None:
        """Add the kustomization of the last directory in `chain`. An outer `namespace` wins."""
        directory, own = chain[-1], str(content.get("namespace") or "")
        is_component = content.get("kind") == "Component"
        if any(content[key] for key in content.keys() - _PLAIN_FIELDS) or (own and is_component):
            self.build.is_plain = False
        staged = {key: value for key, value in content.items() if key not in _HELM_FIELDS}
        for key, value in content.items():
            if key in _RESOURCE_FIELDS:
                added = (
                    self._add_resource(str(item), namespace or own, chain)
                    for item in _to_list(value)
                )
                staged[key] = list(filter(None, added))
            elif key in _PLUGIN_FIELDS:
                staged[key] = [
                    text
                    for item in _to_list(value)
                    for text in self._add_builtins(str(item), key, chain)
                ]
            elif key in _ENTRY_FIELDS:
                staged[key] = self._rewrite(value, directory, is_optional=key in _GENERATOR_FIELDS)
            elif key in _FILE_FIELDS:
                staged[key] = [self._add_file(str(item), directory) for item in _to_list(value)]
        self.build.kustomizations[directory] = staged | self._add_charts(content, staged, directory)

    def _add_resource(self, name: str, namespace: str, chain: tuple[str, ...]) -> str:
        """Add a file or a base, and return its new name, or "" if it is left out."""
        path = os.path.normpath(os.path.join(chain[-1], name))
        self.visits += 1
        if not name:
            self.build.errors.append("an entry of resources is empty")
            return ""
        if _REMOTE.match(name):
            self.build.remote.append(name)
            return ""
        if path in chain or len(chain) > MAX_DEPTH or self.visits > MAX_VISITS:
            self.build.errors.append(f"{name} includes itself, or too many bases")
            return ""
        if file := find(path, self.tree):
            self.build.referenced.add(file)
            try:
                self.visit(parse(self.tree.read(file) or b"") or {}, namespace, (*chain, path))
            except yaml_parser.YamlError as error:
                where = f"{self.tree.format_path(file)}:{error.line}"
                self.build.errors.append(f"{where} is not valid YAML: {error}")
            return _to_relative(path, chain[-1])
        if (data := self._read(name, chain[-1])) is not None:
            self.build.resources.append(Resource(path, data, namespace))
        return _to_relative(path, chain[-1])

    def _read(self, name: str, directory: str, *, is_optional: bool = False) -> bytes | None:
        path = os.path.normpath(os.path.join(directory, name))
        data = None if os.path.isabs(name) else self.tree.read(path)
        if data is not None:
            self.build.referenced.add(path)
            self.build.files[path] = encoding.to_utf8(data)
        elif not is_optional:
            where = self.tree.format_path(directory)
            self.build.missing.append(path)
            self.build.errors.append(
                f"{name.removeprefix('./')}, listed in {where}, is not in the repository"
            )
        return data

    def _add_inline(self, text: str, directory: str) -> str:
        """Move inline content to a file, because kustomize may also try it as a path."""
        name = f".inline-{len(self.build.files)}.yaml"
        self.build.files[os.path.join(directory, name)] = text.encode()
        return f"./{name}"

    def _add_file(self, name: str, directory: str, *, is_optional: bool = False) -> str:
        """Add a file and return its new name. An optional one, often kept out of Git, is empty."""
        if "\n" in name or name.startswith("{"):
            return self._add_inline(name, directory)
        path = os.path.normpath(os.path.join(directory, name))
        if _REMOTE.match(name):
            self.build.remote.append(name)
        elif self._read(name, directory, is_optional=is_optional) is not None:
            return _to_relative(path, directory)
        path = os.path.join(directory, ".missing", os.path.basename(path) or "file")
        self.build.files[path] = b""
        return _to_relative(path, directory)

    def _rewrite(self, value: Any, directory: str, *, is_optional: bool = False) -> Any:
        """Add the files of a patch, generator or similar entry, or of a list of them."""
        if isinstance(value, list):
            return [self._rewrite(item, directory, is_optional=is_optional) for item in value]
        if not isinstance(value, dict):
            return value and self._add_file(str(value), directory)
        result = dict(value)
        for key, item in value.items():
            folded = key.casefold()
            if folded == "replacements":
                result[key] = self._rewrite(item, directory)
            elif folded in _PATH_KEYS and item:
                names = [
                    self._add_named(name, folded, directory, is_optional) for name in _to_list(item)
                ]
                result[key] = names if isinstance(item, list) else names[0]
        return result

    def _add_named(self, entry: Any, key: str, directory: str, is_optional: bool) -> str:
        """Add a path, which in a generator's `files` may be written ``KEY=PATH``."""
        label, equals, name = str(entry).rpartition("=") if key == "files" else ("", "", str(entry))
        return label + equals + self._add_file(name, directory, is_optional=is_optional)

    def _add_builtins(self, entry: str, role: str, chain: tuple[str, ...]) -> Iterator[str]:
        """Add an entry's built-in generators or transformers. Plugins are left out."""
        is_inline, directory = "\n" in entry, chain[-1]
        data = entry.encode() if is_inline else self._read(entry, directory, is_optional=True)
        try:
            configs = [item.value for item in yaml_parser.load(data or b"") if item.value]
        except yaml_parser.YamlError:
            configs = []
        if not (configs and all(map(_is_builtin, configs))):
            self.build.plugins.append("an inline plugin" if is_inline else entry)
            path = os.path.normpath(os.path.join(directory, ".inline" if is_inline else entry))
            self.build.plugin_inputs[path] = data or b""
            self.build.plugin_configs.add(path)
            if role == "generators":
                for name in (".", entry, *_iter_texts(configs)):
                    self._add_plugin_input(name, chain)
            return
        for item in configs:
            yield self._add_inline(
                json.dumps(self._rewrite(item, directory), ensure_ascii=False), directory
            )

    def _add_plugin_input(self, name: str, chain: tuple[str, ...]) -> None:
        """Record the files that a generator may deploy, if `name` is a file or a directory."""
        path = os.path.normpath(os.path.join(chain[-1], name))
        if not name or os.path.isabs(name) or not _PATH.fullmatch(name):
            return
        inputs = self.build.plugin_inputs
        for file in (path, *filter(folder_filter.is_candidate, self.tree.list_files(path))):
            if file in inputs or (data := self.tree.read(file)) is None:
                continue
            inputs[file] = data
            if os.path.basename(file) in KUSTOMIZATIONS:
                self._add_plugin_base(file, chain)

    def _add_plugin_base(self, file: str, chain: tuple[str, ...]) -> None:
        """Record the files of a kustomization that a generator may build."""
        directory = os.path.dirname(file)
        if directory in chain:
            return
        other = _Collector(Build(directory), self.tree, enable_helm=False, visits=self.visits)
        other.build.plugin_inputs = self.build.plugin_inputs
        other.build.plugin_configs = self.build.plugin_configs
        with suppress(yaml_parser.YamlError):
            other.visit(parse(self.build.plugin_inputs[file]) or {}, "", (*chain, directory))
        self.visits = other.visits
        for path in sorted(other.build.referenced):
            self.build.plugin_inputs[path] = self.tree.read(path) or b""

    def _add_charts(
        self, content: dict[str, Any], staged: dict[str, Any], directory: str
    ) -> dict[str, Any]:
        """Return the fields that stand for the charts of a kustomization."""
        entries = [item for item in _to_list(content.get("helmCharts")) if isinstance(item, dict)]
        legacy = _to_list(content.get("helmChartInflationGenerator"))
        self.build.plugins += ["helmChartInflationGenerator"] if legacy else []
        self.build.unsafe += _list_options([*entries, *legacy])
        home = os.path.join(directory, get_text(content, "helmGlobals", "chartHome") or "charts")
        resources, downloads = [], []
        for entry in entries:
            if chart := charts.collect_for_kustomize(entry, home, directory, self.tree):
                resources.append(self.build.add_chart(chart, directory))
            elif self.enable_helm:
                downloads.append(entry)
            else:
                resources += self._leave_out_chart(entry, directory)
        fields = {"resources": [*staged.get("resources", ()), *resources]} if resources else {}
        if downloads:
            self.build.renders_charts = True
            fields["helmCharts"] = self._rewrite(downloads, directory)
        return fields

    def _leave_out_chart(self, entry: dict[str, Any], directory: str) -> Iterator[str]:
        """Record a remote chart. For KServe's, add the ConfigMap that it would render."""
        release = helm_releases.read_kustomize_chart(
            entry, lambda name: self.tree.read(os.path.normpath(os.path.join(directory, name)))
        )
        self.build.charts.append(str(entry.get("name")))
        self.build.releases.append(release)
        self.build.unknown_values += release.unknown if kserve_chart.is_kserve(release) else ()
        if config_map := kserve_chart.build_config_map(release):
            yield self._add_inline(json.dumps(config_map), directory)


def _iter_texts(value: Any) -> Iterator[str]:
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _iter_texts(item)
    elif isinstance(value, str):
        yield value


def _is_builtin(config: Any) -> bool:
    return (
        isinstance(config, dict)
        and config.get("apiVersion") == "builtin"
        and "helm" not in str(config.get("kind")).casefold()
    )


def _list_options(entries: list[Any]) -> Iterator[str]:
    for chart in entries:
        for key, value in chart.items() if isinstance(chart, dict) else ():
            for text in map(str, () if isinstance(value, dict) else _to_list(value)):
                leaves_home = key.casefold() == "name" and (".." in text or os.path.isabs(text))
                if leaves_home or text.startswith("-"):
                    yield f"{key}: {text}"
