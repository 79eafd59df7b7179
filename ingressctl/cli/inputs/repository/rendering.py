"""Turn a unit of a repository into objects, each with the file and line that it came from."""

from __future__ import annotations

import os.path
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial

from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.repository import kustomize
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import (
    encoding,
    folder_filter,
    loader,
    variables,
    yaml_parser,
    yaml_size,
)
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.plan.repository import deployers
from ingressctl.plan.repository.kustomization import Build
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree

_ORIGIN_ANNOTATION = "config.kubernetes.io/origin"
_ORIGIN_PATH = re.compile(rb"config\.kubernetes\.io/origin: \|\n +path: (.+)")
_KIND_AND_NAME = re.compile(rb"^kind: (.+)$(?s:.*?)^metadata:$(?s:.*?)^  name: (.+)$", re.MULTILINE)


@dataclass(slots=True)
class Renderer:
    """Renders the units of one tree. `program` is () if there is no kustomize."""

    tree: Tree
    enable_helm: bool
    program: tuple[str, ...] = field(default_factory=kustomize.find_program)
    _lines: dict[str, dict[tuple[str, str], int]] = field(default_factory=dict)

    def render(self, unit: Unit) -> LoadedManifests:
        """Return the objects of a unit, and the problems with it."""
        loaded, build = LoadedManifests(), unit.build
        where = self.tree.format_path(unit.path)
        loaded.notices += _report_left_out(build, Origin(where))
        try:
            if build.errors:
                raise CommandError.of(build.errors[0], "correct the kustomization")
            if build.is_plain or not self._add_built(unit, loaded):
                for path, data, namespace in build.resources:
                    prepare = partial(_prepare, unit, namespace) if build.kustomizations else None
                    loaded.add_file(
                        data, self.tree.format_path(path), in_directory=True, prepare=prepare
                    )
        except CommandError as error:
            problem = replace(error.problems[0], where=where)
            if _may_affect_routing(build):
                loaded.problems.append(problem)
            else:
                text = f"skipped a kustomization without routes: {problem.cause}"
                loaded.notices.append(Diagnostic(text, "", Origin(where)))
        if unit.substitution and unit.substitution.assumed:
            pairs = ", ".join(f"{key}={text}" for key, text in unit.substitution.assumed.items())
            text = f"the values of some variables are not in the repository; assuming {pairs}"
            loaded.notices.append(Diagnostic(text, "", Origin(where)))
        if unit.substitution:
            loaded.warnings += _report_placeholders(loaded.documents)
        loaded.documents = [replace(item, location=unit.location) for item in loaded.documents]
        return loaded

    def _add_built(self, unit: Unit, loaded: LoadedManifests) -> bool:
        """Add the output of kustomize. Return False if only the namespaces can be applied."""
        try:
            if not self.program:
                raise CommandError.of("neither kustomize nor kubectl is on the PATH", "install one")
            output = kustomize.build_copy(unit.build, self.program, enable_helm=self.enable_helm)
        except CommandError as error:
            if self.program and not unit.build.is_partial:
                raise
            if _may_affect_routing(unit.build):
                text = f"only the namespace is applied, not the patches: {error}"
                remedy = "build it with -k" if self.program else error.problems[0].remedy
                origin = Origin(self.tree.format_path(unit.path))
                loaded.warnings.append(Diagnostic(text, remedy, origin))
            return False
        for chunk, _ in yaml_size.split_documents(output):
            origin = self._locate(chunk, unit, loaded)
            parsed = loader.parse(
                chunk,
                origin.file,
                prepare=partial(_prepare, unit, ""),
                is_optional=folder_filter.is_optional,
            )
            loaded.documents += (replace(item, origin=origin) for item in parsed.documents)
            loaded.notices += (replace(item, origin=origin) for item in parsed.notices)
            where = f"{origin}, as built by {self.tree.format_path(unit.path)}"
            loaded.problems += (
                Problem(item.text, item.remedy, f"{where}: {item.path}".removesuffix(": "))
                for item in parsed.errors
            )
        return True

    def _locate(self, chunk: bytes, unit: Unit, loaded: LoadedManifests) -> Origin:
        """Return where a built object is defined, or else the unit's own file."""
        source, identity = _ORIGIN_PATH.search(chunk), _KIND_AND_NAME.search(chunk)
        name = os.fsdecode(source[1]) if source else ""
        path = os.path.normpath(os.path.join(unit.build.directory, name))
        data = unit.build.files.get(path)
        if data is None or identity is None:
            return Origin(self.tree.format_path(unit.path))
        if path not in self._lines:
            self._lines[path] = {(ref[1], ref[3]): line for ref, line in _iter_lines(data)}
        kind, built = (os.fsdecode(text) for text in identity.groups())
        lines = self._lines[path]
        renamed = (line for key, line in lines.items() if key[0] == kind and key[1] in built)
        loaded.texts[self.tree.format_path(path)] = data
        return Origin(self.tree.format_path(path), lines.get((kind, built)) or next(renamed, 1))


def _iter_objects(data: bytes) -> Iterator[tuple[Raw, int]]:
    with suppress(yaml_parser.YamlError):
        for item in yaml_parser.load(encoding.to_utf8(data)):
            match item.value:
                case {"kind": str(), "metadata": {"name": str()}}:
                    yield item.value, item.line


def _iter_lines(data: bytes) -> Iterator[tuple[tuple[str, ...], int]]:
    return ((ref_of(obj), line) for obj, line in _iter_objects(data))


def _may_affect_routing(build: Build) -> bool:
    """Return False only if the build's files show that it deploys no route and no deployer."""
    return (
        not build.resources
        or any(deployers.MENTION.search(item.data) for item in build.resources)
        or any(map(folder_filter.mentions_routing, build.files.values()))
    )


def _prepare(unit: Unit, namespace: str, obj: Raw) -> Raw:
    """Apply what kustomize and the deployer do to one object."""
    if isinstance(obj.get("metadata"), dict):
        metadata = dict(obj["metadata"])
        if isinstance(annotations := metadata.pop("annotations", None), dict):
            annotations = {k: v for k, v in annotations.items() if k != _ORIGIN_ANNOTATION}
        metadata |= {"annotations": annotations} if annotations else {}
        if namespace:
            metadata["name" if obj.get("kind") == "Namespace" else "namespace"] = namespace
        elif unit.default_namespace and not metadata.get("namespace"):
            metadata["namespace"] = unit.default_namespace
        obj = {**obj, "metadata": metadata}
    if unit.substitution and deployers.is_substituted(obj):
        obj = unit.substitution.apply(obj)
    return obj


def _report_placeholders(documents: list[Document]) -> Iterator[Diagnostic]:
    for item in documents:
        found = variables.find_placeholder(annotations_of(item.obj))
        if found and deployers.is_substituted(item.obj):
            text = f"Flux's postBuild replaces the rollout placeholder {found} with an empty string"
            yield Diagnostic(text, f"write ${found}", item.origin)


def _report_left_out(build: Build, origin: Origin) -> Iterator[Diagnostic]:
    for names, text, remedy in (
        (build.remote, "remote bases are not fetched", "use -k to fetch them"),
        (build.charts, "charts are not rendered", kustomize.HELM_REMEDY),
        (build.plugins, "plugins are not run", ""),
    ):
        if names:
            listed = ", ".join(dict.fromkeys(names))
            yield Diagnostic(f"{text}, so their objects are unknown: {listed}", remedy, origin)
