"""A provider built from a `TemplateSet`."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import lru_cache, partial
from typing import Any

import jinja2
import yaml

from ingressctl.api import dns
from ingressctl.api.formats.go import durations
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core import emitting, lowering
from ingressctl.core.model import Route
from ingressctl.core.provider import (
    Capability,
    ProviderOutput,
    Readiness,
    concat_outputs,
    empty_output,
)
from ingressctl.core.provider_support.extensions import Extensions
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.finding_codes import codes
from ingressctl.providers.template import context, definition, expressions, sandbox, table_reader
from ingressctl.providers.template.definition import (
    Definition,
    ProviderDefinitionError,
    TemplateSet,
)
from ingressctl.providers.template.errors import ProviderTemplateError

READ = "read.yaml.j2"
_USE_ONE_PORT = "give all backends the same container port"


def _format_object_name(name: str, suffix: str = "") -> str:
    """Join a name and suffix, truncated to 63 characters.

    The separator is two dashes, so a suffixed object of route `a` cannot collide with the route
    `a-transformer`.
    """
    return dns.cut(f"{name}--{suffix}" if suffix else name)


_FILTERS: Mapping[str, Callable[..., Any]] = {
    "alternatives": expressions.list_alternatives,
    "objectName": _format_object_name,
    "regex_escape": re.escape,
    "regex_groups": table_reader.find_regex_groups,
    "seconds": durations.parse_seconds,
}


@lru_cache(maxsize=32)
def load(given: TemplateSet) -> TemplateProvider:
    """Compile a provider. Raises ProviderDefinitionError or ProviderTemplateError."""
    parsed = definition.parse_definition(given)
    environment = sandbox.create_environment(_FILTERS)
    compiled = {
        name: sandbox.compile_template(environment, text, f"{given.folder}/{name}")
        for name, text in given.files
        if name.endswith(".yaml.j2")
    }
    if READ not in compiled:
        raise ProviderDefinitionError(
            f"{given.folder}: {READ} is missing; add it so that explain can read the routes"
        )
    if len(compiled) == 1:
        raise ProviderDefinitionError(
            f"{given.folder}: no template besides {READ}; add a *.yaml.j2 file"
        )
    return TemplateProvider(parsed, given.folder, compiled)


class TemplateProvider(Extensions):
    """A provider that renders Jinja2 templates in a sandbox."""

    def __init__(
        self, parsed: Definition, folder: str, templates: Mapping[str, jinja2.Template]
    ) -> None:
        self.name = parsed.name
        self.kinds: tuple[Kind, ...] = tuple((kind.group, kind.kind) for kind in parsed.kinds)
        self.capabilities: frozenset[Capability] = frozenset(parsed.capabilities)
        self._definition = parsed
        self._folder = folder
        self._templates = {name: templates[name] for name in sorted(templates) if name != READ}
        self._read = templates[READ]

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Render one owner's objects. A template failure becomes an error finding."""
        if not routes:
            return empty_output()
        limits = lowering.Limits(self.name, self.capabilities, self._definition.maxBackends)
        lowered, findings = lowering.lower(routes, limits)
        owner = routes[0].owner
        losses: list[str] = []
        try:
            objects = tuple(self._render(lowered, _build_globals(reads, losses)))
        except ProviderTemplateError as error:
            failed = Finding.of(
                codes.PROVIDER_TEMPLATE_FAILED, owner.ref, provider=self.name, text=str(error)
            )
            return ProviderOutput(owner, findings=(*findings, failed), failure=str(error))
        findings += tuple(
            emitting.loss(routes[0], self.name, what, _USE_ONE_PORT).with_args(effects=("split",))
            for what in dict.fromkeys(losses)
        )
        return ProviderOutput(owner, objects, findings=findings)

    def _render(
        self, routes: tuple[Route, ...], shared: Mapping[str, Any]
    ) -> Iterator[dict[str, Any]]:
        seen: set[Ref] = set()
        namespace, owner = routes[0].ref.namespace, routes[0].owner
        for values in context.iter_contexts(routes, self._definition.unit):
            for name, template in self._templates.items():
                file = f"{self._folder}/{name}"
                text = sandbox.render(template, file, {**values, **shared})
                for obj in _parse_documents(text, file):
                    self._check(obj, namespace, file, seen)
                    obj["metadata"]["ownerReferences"] = [owner.reference()]
                    yield obj

    def _check(self, obj: dict[str, Any], namespace: str, file: str, seen: set[Ref]) -> None:
        """Require a declared kind, a valid and unique name, and the route's namespace."""
        ref = ref_of(obj)
        if ref.group_kind not in self.kinds:
            raise ProviderTemplateError(f"{file}: {ref} is not among the kinds of provider.yaml")
        if not ref.name or dns.subdomain_fault(ref.name):
            raise ProviderTemplateError(f"{file}: metadata.name {ref.name!r} is not a valid name")
        if ref.namespace != namespace:
            raise ProviderTemplateError(
                f"{file}: {ref} must be in the namespace {namespace} of its route"
            )
        if ref in seen:
            raise ProviderTemplateError(f"{file}: {ref} is rendered twice")
        seen.add(ref)

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Concatenate the outputs, since owners share no objects."""
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table by rendering read.yaml.j2 for each of the provider's objects."""
        matching = sorted((obj for obj in objects if kind_of(obj) in self.kinds), key=ref_of)
        file = f"{self._folder}/{READ}"
        peers = {
            f"{obj['kind']}/{ref.namespace}/{ref.name}": obj
            for obj in matching
            for ref in [ref_of(obj)]
        }
        shared = {"peers": peers, **_build_globals(reads, losses=[])}

        def describe(obj: Raw) -> list[dict[str, Any]]:
            text = sandbox.render(self._read, file, {"object": obj, **shared})
            return _parse_documents(text, file)

        return table_reader.read_objects(self.name, matching, describe, file)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Check the conditions named in provider.yaml on the owner's objects, which must exist."""
        for rule in self._definition.readiness:
            if not rule.condition:
                continue
            kind = next((group, name) for group, name in self.kinds if name == rule.kind)
            owned = list(filter(route.owner.controls, reads.list(kind, route.ref.namespace)))
            for obj in owned:
                verdict = table_reader.check_readiness(obj, rule)
                if verdict.ready is not True:
                    return verdict
            if missing := self._find_missing(route, kind, owned, reads):
                reason, message = f"{rule.kind}NotCreated", f"{missing} is not created yet"
                return Readiness.unknown(reason, message, 1.0, wait=GatewayWait.FIRST_REPORT)
        return Readiness.accepted()

    def _find_missing(
        self, route: Route, kind: Kind, owned: list[Raw], reader: Reader
    ) -> Ref | None:
        """Return an object of this kind that the route needs, but that its owner does not have."""
        if reader.assumes_ready(route.owner.ref):
            return None
        if owned and self._definition.unit == "owner":  # names may depend on the other routes
            return None
        stored = set(map(ref_of, owned))
        desired = map(ref_of, self.emit((route,), reads=reader).objects)
        return next((ref for ref in desired if ref.group_kind == kind and ref not in stored), None)


def _build_globals(reader: Reader, losses: list[str]) -> dict[str, Any]:
    """Return the variables that are available in every template."""
    return {
        "settings": {"clusterDomain": reader.settings.cluster_domain},
        "targetPort": partial(context.resolve_target_port, reader),
        "sharedPort": partial(context.resolve_shared_port, reader, losses),
        "servicePort": partial(context.resolve_service_port, reader),
    }


def _parse_documents(text: str, file: str) -> list[dict[str, Any]]:
    try:
        found = [item for item in yaml.load_all(text, yaml.CSafeLoader) if item is not None]
    except yaml.YAMLError as error:
        problem = getattr(error, "problem", None) or str(error).splitlines()[0]
        mark = getattr(error, "problem_mark", None)
        location = f" at its line {mark.line + 1}" if mark else ""
        message = f"{file}: the output is not valid YAML{location}: {problem}"
        raise ProviderTemplateError(message) from None
    for item in found:
        if not isinstance(item, dict) or not isinstance(item.get("metadata", {}), dict):
            raise ProviderTemplateError(f"{file}: the output is not an object")
    return found
