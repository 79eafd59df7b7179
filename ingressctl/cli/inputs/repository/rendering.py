"""Turn a unit of a repository into objects, each with the file and line that it came from."""

import os.path
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache, partial

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests, RenderedChart
from ingressctl.cli.inputs.repository import helm, kustomize
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import (
    folder_filter,
    kserve_chart,
    loader,
    values,
    variables,
    yaml_parser,
    yaml_size,
)
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.plan.repository import (
    capabilities,
    charts,
    deployers,
    plugins,
    relevance,
    unrendered,
)
from ingressctl.plan.repository.charts import Chart
from ingressctl.plan.repository.kustomization import Build, Resource
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree

_ORIGIN_ANNOTATION = "config.kubernetes.io/origin"
_ORIGIN_PATH = re.compile(rb"config\.kubernetes\.io/origin: \|\n +path: (.+)")
"""Captures the source file in the annotation that kustomize adds to a built object."""
_TEMPLATE_PATH = re.compile(rb"^# Source: [^/\n]*/(.+)$", re.MULTILINE)
"""Captures the template in Helm's comment, as in ``# Source: iris/templates/route.yaml``."""
_CONTENT_LINE = re.compile(rb"^[^\s#-]", re.MULTILINE)
_KIND_AND_NAME = re.compile(
    rb"^kind: (.+)$(?s:.*?)^metadata:\n(?:(?:[ #].*)?\n)*?  name: (.+)$", re.MULTILINE
)
"""Captures the kind and the name of a document in block style that has its kind first."""


@dataclass(slots=True)
class Renderer:
    """Renders the units of one tree. `program` is () if there is no kustomize."""

    tree: Tree
    enable_helm: bool
    program: tuple[str, ...] = field(default_factory=kustomize.find_program)

    def render(self, unit: Unit) -> LoadedManifests:
        """Return the objects of a unit, and the problems with it."""
        loaded, origin = LoadedManifests(), self._to_origin(unit.path)
        # Record the parts of the unit that cannot be rendered.
        loaded.notices += _report_left_out(unit.build, origin)
        loaded.unrendered += unrendered.from_build(unit, origin)
        loaded.unrendered += plugins.describe(unit, self.tree, self._render_parts)
        if unit.deployer and relevance.has_models(unit.build):
            loaded.unrendered.append(unrendered.from_revision(unit.deployer, origin))
            loaded.unrendered.append(unrendered.from_unread_settings(unit.deployer, origin))
        if unit.deployer and unit.deployer.unsupported:
            text = "the objects are unknown, because a setting is not supported"
            detail = f"{', '.join(unit.deployer.unsupported)} of {unit.deployer.name}"
            remedy = "pass the rendered manifests with -f"
            notice = Diagnostic(text, remedy, origin, detail=detail)
            loaded.notices.append(replace(notice, has_model=relevance.builds_model(unit.build)))
            self.mark_unknown(unit, loaded)
            return loaded
        # Build it. A failure is an error only if the unit may have routes.
        try:
            self._add_objects(unit, loaded)
        except CommandError as error:
            problem = replace(error.problems[0], where=str(origin))
            if relevance.has_routing(unit.build) or relevance.may_hide_routing(unit.build):
                loaded.problems.append(problem)
                loaded.units.failed.add(unit.key)
            else:
                text = "skipped a kustomization without routes"
                loaded.notices.append(Diagnostic(text, "", origin, detail=problem.cause))
                loaded.units.skipped[unit.key] = problem
        # Report the variables and parameters whose values are unknown.
        if names := list(_iter_unresolved(unit)):
            output = repr([item.obj for item in loaded.documents]).encode()
            loaded.unrendered.append(unrendered.from_unresolved(unit, names, output, origin))
        if unit.substitution and unit.substitution.assumed:
            pairs = ", ".join(f"{key}={text}" for key, text in unit.substitution.assumed.items())
            text = f"the values of some variables are not in the repository; assuming {pairs}"
            loaded.notices.append(Diagnostic(text, "", origin))
        if unit.substitution:
            loaded.warnings += _report_placeholders(loaded.documents)
        if deployers.UNRESOLVED in unit.default_namespace:
            self._drop_unplaced(unit, loaded)
        loaded.documents = list(_annotate(loaded.documents, unit))
        return loaded

    def render_installers(self, unit: Unit) -> LoadedManifests:
        """Return only the unpatched Helm releases, which make objects in a namespace unknown."""
        loaded, origin = LoadedManifests(), self._to_origin(unit.path)
        loaded.notices += _report_left_out(unit.build, origin)
        found = (
            Document(_prepare(unit, namespace, obj), Origin(self.tree.format_path(path), 1))
            for path, data, namespace in unit.build.resources
            for obj in (values.iter_objects(data) if b"Helm" in data else ())
            if obj["kind"] in relevance.INSTALLER_KINDS and _is_valid_installer(obj)
        )
        loaded.documents = list(_annotate(list(found), unit))
        return loaded

    def mark_unknown(self, unit: Unit, loaded: LoadedManifests) -> None:
        """Record a unit whose objects are left out, so that a change to it is not called safe."""
        loaded.unrendered.append(unrendered.from_unit(unit, self._to_origin(unit.path)))

    def _render_parts(self, unit: Unit) -> dict[str, unrendered.Part]:
        """Return the objects of a kustomization that a plugin may build, and what stays unknown."""
        loaded = self.render(unit)
        if loaded.problems or loaded.units.skipped:
            self.mark_unknown(unit, loaded)
        parts = {
            str(ref_of(item.obj)): unrendered.to_part(item.obj, item.origin)._replace(scope="")
            for item in loaded.documents
        }
        for index, item in enumerate(loaded.unrendered):
            parts |= {f"{index} {name}": part for name, part in item.parts.items()}
        return parts

    def _add_objects(self, unit: Unit, loaded: LoadedManifests) -> None:
        build = unit.build
        if build.errors:
            raise CommandError.of(build.errors[0], "correct the kustomization")
        if build.local_charts and not build.kustomizations:
            self._add_chart(unit, loaded)
            return
        if build.local_charts:
            unit = replace(unit, build=self._include_charts(unit, loaded))
        if build.is_plain or not self._add_built(unit, loaded):
            for path, data, namespace in unit.build.resources:
                prepare = partial(_prepare, unit, namespace) if build.kustomizations else None
                name = self.tree.format_path(unit.path if path in build.local_charts else path)
                loaded.add_file(
                    data, name, in_directory=True, is_built=_is_built(unit), prepare=prepare
                )

    def _add_chart(self, unit: Unit, loaded: LoadedManifests) -> None:
        """Add the objects of a unit that is one chart, each with its template as the origin."""
        (chart,) = unit.build.local_charts.values()
        rendered = self._render_chart(chart, unit, loaded)
        found, origin = LoadedManifests(), self._to_origin(unit.path)
        for chunk, _ in yaml_size.split_documents(rendered.output):
            if template := _TEMPLATE_PATH.search(chunk):
                path = chart.paths.get(os.fsdecode(template[1]), unit.path)
                origin = Origin(self.tree.format_path(path), 1)
            self._add_chunk(chunk, origin, unit, found)
        reason = rendered.error
        if found.problems and chart.uses_defaults:  # its real values may well be valid
            reason = f"its default values yield an invalid object: {found.problems[0].cause}"
            self._mark_unrendered(chart, reason, unit, loaded)
        if not reason:
            loaded.extend(found)
        describe = partial(self._describe_chart, chart, reason, unit)
        loaded.units.charts[unit.key] = RenderedChart(bool(reason), chart.uses_defaults, describe)

    def _include_charts(self, unit: Unit, loaded: LoadedManifests) -> Build:
        """Return a unit's build with the output of its charts among the resources."""
        build = unit.build
        files, resources, missing = dict(build.files), list(build.resources), list(build.charts)
        for path, chart in build.local_charts.items():
            rendered = self._render_chart(chart, unit, loaded)
            files[path] = rendered.output
            resources.append(Resource(path, rendered.output, ""))
            if rendered.error or chart.remote:
                missing.append(chart.name)
        return replace(build, files=files, resources=resources, charts=missing)

    def _render_chart(self, chart: Chart, unit: Unit, loaded: LoadedManifests) -> helm.Rendered:
        """Run Helm, and record what stays unknown."""
        rendered = helm.render(chart, may_download=self.enable_helm)
        if rendered.error:
            self._mark_unrendered(chart, rendered.error, unit, loaded)
            return rendered
        origin = self._to_origin(unit.path)
        for variant in capabilities.iter_variants(chart):
            other = helm.render(chart, may_download=self.enable_helm, variant=variant)
            if not other.error:  # a chart that refuses a cluster changes nothing in it
                loaded.unrendered += unrendered.from_variant(
                    chart, variant, rendered.output, other.output, origin
                )
        if missing := chart.list_missing(may_download=self.enable_helm):
            left_out = list(unrendered.from_dependencies(chart, missing, self._to_origin))
            loaded.unrendered += left_out
            text = "remote dependencies are not fetched, so their objects are unknown"
            names = ", ".join(item.name for item in left_out)
            loaded.notices.append(Diagnostic(text, kustomize.HELM_REMEDY, origin, detail=names))
        return rendered

    def _mark_unrendered(
        self, chart: Chart, reason: str, unit: Unit, loaded: LoadedManifests
    ) -> None:
        loaded.unrendered.append(self._describe_chart(chart, reason, unit))
        origin = self._to_origin(os.path.join(chart.directory, charts.MANIFEST))
        text = "a chart is not rendered, so its objects are unknown"
        loaded.notices.append(Diagnostic(text, "", origin, detail=reason, is_routine=True))

    def _describe_chart(self, chart: Chart, reason: str, unit: Unit) -> unrendered.Unrendered:
        return unrendered.from_chart(chart, reason, self._to_origin, self._to_origin(unit.path))

    def _to_origin(self, path: str) -> Origin:
        return Origin(self.tree.format_path(path))

    def _drop_unplaced(self, unit: Unit, loaded: LoadedManifests) -> None:
        """Leave out the objects that get their namespace from an unknown parameter."""
        kept = [item for item in loaded.documents if ref_of(item.obj).namespace]
        if len(kept) < len(loaded.documents):
            text = "the objects without a namespace are unknown, because a generator sets it"
            origin = self._to_origin(unit.path)
            loaded.notices.append(Diagnostic(text, "", origin, detail=unit.default_namespace))
            loaded.documents = kept
            self.mark_unknown(unit, loaded)

    def _add_built(self, unit: Unit, loaded: LoadedManifests) -> bool:
        """Add the output of kustomize. Return False if only the namespaces can be applied."""
        try:
            if not self.program:
                raise CommandError.of("neither kustomize nor kubectl is on the PATH", "install one")
            output = kustomize.build_copy(unit.build, self.program, enable_helm=self.enable_helm)
        except CommandError as error:
            if self.program and not unit.build.is_partial:
                raise
            origin = self._to_origin(unit.path)
            if self.program:
                text = "the objects are unknown, because the build needs what was left out"
                note = Diagnostic(text, "use -k", origin, detail=str(error))
                loaded.warnings.append(replace(note, has_model=relevance.builds_model(unit.build)))
                self.mark_unknown(unit, loaded)
            elif relevance.has_routing(unit.build):
                text = f"only the namespace is applied, not the patches: {error}"
                loaded.warnings.append(Diagnostic(text, error.problems[0].remedy, origin))
                loaded.unrendered.append(unrendered.from_patches(unit, origin))
            return bool(self.program)
        for chunk, _ in yaml_size.split_documents(output):
            self._add_chunk(chunk, self._locate(chunk, unit, loaded), unit, loaded)
        return True

    def _add_chunk(self, chunk: bytes, origin: Origin, unit: Unit, loaded: LoadedManifests) -> None:
        """Add one document of a program's output. Those of Helm may have only comments."""
        parsed = loader.parse(
            chunk,
            origin.file,
            prepare=partial(_prepare, unit, ""),
            is_optional=folder_filter.is_optional,
            is_repeated=True,
        )
        _add_output(parsed, origin, self.tree.format_path(unit.path), loaded)

    def _locate(self, chunk: bytes, unit: Unit, loaded: LoadedManifests) -> Origin:
        """Return where a built object is defined, or else the unit's own file."""
        source, identity = _ORIGIN_PATH.search(chunk), _KIND_AND_NAME.search(chunk)
        name = os.fsdecode(source[1]) if source else ""
        path = os.path.normpath(os.path.join(unit.build.directory, name))
        data = unit.build.files.get(path)
        if data is None or identity is None or ".inline-" in name:
            return self._to_origin(unit.path)
        kind, built = (os.fsdecode(text) for text in identity.groups())
        lines = _map_lines(data)
        # kustomize may have added a prefix or a suffix to the name.
        renamed = (
            line
            for (written_kind, written_name), line in lines.items()
            if written_kind == kind and written_name in built
        )
        loaded.texts[self.tree.format_path(path)] = data
        return Origin(self.tree.format_path(path), lines.get((kind, built)) or next(renamed, 1))


def render_in_place(directory: str, *, enable_helm: bool) -> LoadedManifests:
    """Return the objects of -k, each with the manifest that defines it. Raises CommandError."""
    built = kustomize.build_in_place(directory, enable_helm=enable_helm)
    loaded = LoadedManifests(notices=built.notices, texts=built.sources)
    if not built.output.strip():
        loaded.add_file(built.output, directory)  # reports it as empty
    defined: dict[str, list[tuple[str, Origin]]] = {}
    for file, data in built.sources.items():
        for (kind, name), line in _map_lines(data).items():
            defined.setdefault(kind, []).append((name, Origin(file, line)))
    for chunk, _ in yaml_size.split_documents(built.output):
        origin = _find_definition(chunk, defined) or Origin(built.file)
        _add_output(loader.parse(chunk, origin.file), origin, built.file, loaded)
    return loaded


def _find_definition(chunk: bytes, defined: dict[str, list[tuple[str, Origin]]]) -> Origin | None:
    """Return the only manifest that a built object can stem from, by its kind and its name."""
    if (identity := _KIND_AND_NAME.search(chunk)) is None:
        return None
    kind, built = (os.fsdecode(text).strip("\"'") for text in identity.groups())
    # kustomize may have added a prefix or a suffix to the name.
    similar = [(name, origin) for name, origin in defined.get(kind, ()) if name and name in built]
    longest = max((len(name) for name, _ in similar), default=0)
    origins = [origin for name, origin in similar if len(name) == longest]
    return origins[0] if len(origins) == 1 else None


def _add_output(
    parsed: loader.ParseResult, origin: Origin, builder: str, loaded: LoadedManifests
) -> None:
    """Add a parsed document of a program's output, whose own lines exist in no file."""
    loaded.documents += (replace(item, origin=origin) for item in parsed.documents)
    loaded.notices += (replace(item, origin=origin) for item in parsed.notices)
    where = f"{origin}, as built by {builder}"
    loaded.problems += (
        Problem(item.text, item.remedy, f"{where}: {item.path}".removesuffix(": "))
        for item in parsed.errors
        if item.text != loader.EMPTY_FILE_MESSAGE
    )


def _iter_unresolved(unit: Unit) -> Iterator[str]:
    """Yield the variables and the questions about the cluster that a unit is built without."""
    if unit.deployer:
        yield from unit.deployer.unresolved
    for chart in unit.build.local_charts.values():
        yield from chart.unresolved
        yield from capabilities.list_open_questions(chart)


def _is_built(unit: Unit) -> bool:
    """Return whether kustomize reads a unit's files when it is deployed, as it does in Flux."""
    if unit.deployer is None:
        return bool(unit.build.kustomizations)
    names = map(os.path.basename, unit.build.referenced)
    has_kustomization = any(name in folder_filter.KUSTOMIZATIONS for name in names)
    return has_kustomization or unit.deployer.argo_source is None


@lru_cache(maxsize=4096)
def _map_lines(data: bytes) -> dict[tuple[str, str], int]:
    """Return the first line of each object in a file, by its kind and name."""
    lines = {}
    for chunk, offset in yaml_size.split_documents(data):
        if identity := _KIND_AND_NAME.search(chunk):  # the usual layout needs no parser
            kind, name = (
                os.fsdecode(text).partition(" #")[0].strip("\"' \r") for text in identity.groups()
            )
            first = _CONTENT_LINE.search(chunk)
            lines[kind, name] = offset + 1 + chunk.count(b"\n", 0, first.start() if first else 0)
            continue
        with suppress(yaml_parser.YamlError):
            for item in yaml_parser.load(chunk):
                key = (get_text(item.value, "kind"), get_text(item.value, "metadata", "name"))
                lines[key] = offset + item.line
    return lines


def _is_valid_installer(obj: Raw) -> bool:
    metadata = obj["metadata"]
    texts = (metadata.get("name"), metadata.get("namespace", ""))
    maps = (metadata.get("labels", {}), metadata.get("annotations", {}), obj.get("spec", {}))
    has_texts = all(isinstance(item, str) for item in texts)
    return has_texts and all(isinstance(item, dict) for item in maps)


def _annotate(documents: list[Document], unit: Unit) -> Iterator[Document]:
    """Record where the objects are deployed, and which variables make Flux refuse their unit."""
    is_strict = unit.substitution is not None and not unit.substitution.is_partial
    is_strict = is_strict and any(folder_filter.defines_routing(item.obj) for item in documents)
    for item in documents:
        found = _iter_undefined(item.obj) if is_strict else ()
        yield replace(
            item,
            location=unit.location,
            cluster=unit.cluster,
            undefined=tuple(found),
            is_in_repository=True,
            ignore_rules=unit.deployer.ignore_rules if unit.deployer else (),
        )


def _iter_undefined(obj: Raw) -> Iterator[tuple[str, str]]:
    is_checked = folder_filter.defines_routing(obj)
    reported = set(variables.iter_unsubstituted(obj)) if is_checked else set()
    for path, variable in variables.iter_all(obj) if deployers.is_substituted(obj) else ():
        if (path, variable) not in reported:
            yield loader.format_path(path), variable


def _prepare(unit: Unit, namespace: str, obj: Raw) -> Raw:
    """Apply what kustomize and the deployer do to one object."""
    if isinstance(obj.get("metadata"), dict):
        obj = {**obj, "metadata": _prepare_metadata(unit, namespace, obj)}
    if unit.substitution and deployers.is_substituted(obj):
        obj = unit.substitution.apply(obj)
    return obj


def _prepare_metadata(unit: Unit, namespace: str, obj: Raw) -> Raw:
    """Return the metadata as it is deployed. `namespace` is that of the kustomization."""
    metadata = dict(obj["metadata"])
    # Remove the annotation that was requested only to locate the object.
    annotations = metadata.pop("annotations", None)
    if isinstance(annotations, dict):
        annotations = {key: text for key, text in annotations.items() if key != _ORIGIN_ANNOTATION}
    if annotations:
        metadata["annotations"] = annotations
    # The kustomization's namespace overrides the object's. The deployer's is only a default.
    has_default = unit.default_namespace and deployers.UNRESOLVED not in unit.default_namespace
    if namespace:
        metadata["name" if obj.get("kind") == "Namespace" else "namespace"] = namespace
    elif has_default and not metadata.get("namespace"):
        metadata["namespace"] = unit.default_namespace
    # Add the deployer's common labels and annotations.
    if unit.deployer:
        for key in ("labels", "annotations"):
            if common := get_mapping(unit.deployer.metadata, key):
                metadata[key] = {**get_mapping(metadata, key), **common}
    return metadata


def _report_placeholders(documents: list[Document]) -> Iterator[Diagnostic]:
    for item in documents:
        found = variables.find_placeholder(annotations_of(item.obj))
        if found and deployers.is_substituted(item.obj):
            text = (
                f"Flux's postBuild takes the rollout placeholder {found} for an undefined variable"
            )
            yield Diagnostic(text, f"write ${found}", item.origin)


def _report_left_out(build: Build, origin: Origin) -> Iterator[Diagnostic]:
    for names, text, remedy in (
        (build.remote, "remote bases are not fetched", "use -k to fetch them"),
        (build.charts, "remote charts are not rendered", kustomize.HELM_REMEDY),
        (build.plugins, "plugins are not run", ""),
    ):
        if names:
            listed = ", ".join(dict.fromkeys(names))
            yield Diagnostic(f"{text}, so their objects are unknown", remedy, origin, detail=listed)
    for name in build.unknown_values:
        yield Diagnostic(kserve_chart.UNKNOWN_VALUES, "", origin, detail=name)
