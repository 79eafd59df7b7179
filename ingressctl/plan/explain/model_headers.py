"""Explain the routes that select a model by a request header.

No route can match on the body. Clients either send the header, or an extension of the gateway
copies the body's `model` into it before the route is chosen.

The known extensions are Envoy AI Gateway, and a body-based router in an EnvoyFilter,
EnvoyExtensionPolicy, GCPRoutingExtension or AgentgatewayPolicy. An AIGatewayRoute in files is not
evaluated.
"""

import json
import re
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.kserve.llm_services import DEFAULT_MODEL_HEADER
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.model import HeaderMatch, Match
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import MODEL_HEADER, Request, TableMatch, mismatch
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.routing.host_tables import HostTables

_AI_GATEWAY_HEADER = "x-ai-eg-model"
_EXTENSION_KINDS = frozenset(
    ("AgentgatewayPolicy", "EnvoyExtensionPolicy", "EnvoyFilter", "GCPRoutingExtension")
)
_BODY_ROUTER = re.compile(r"body-?based|\bbbr\b|payload-(?:pre-)?process")
"""The names under which the inference extension and llm-d install their processor."""
_MAX_LISTED = 10


class ModelHeader(Record):
    """A header on which a Gateway's rules match. `source` derives it from the body, if any does."""

    name: str
    entry: str
    values: tuple[str, ...]
    source: str

    def describe(self, request: Request) -> Iterator[str]:
        """Yield the hints for a request that has its final headers."""
        value, listed = request.header(self.name), ", ".join(self.values[:_MAX_LISTED])
        if self.source:
            yield f"At {self.entry}, {self.source} sets the header {self.name} to the body's model."
        elif value is None:
            yield (
                f"Rules at {self.entry} select a model by the header {self.name}. Nothing in the "
                "input derives it from the body, so clients must send it."
            )
        if value is None or (self.values and value not in self.values):
            more = ", ..." if self.values[_MAX_LISTED:] else ""
            option = """-d '{"model": "NAME"}'""" if self.source else f"-H '{self.name}: NAME'"
            yield f"Name a model with {option}" + (f": {listed}{more}" if listed else ".")


def find(explanation: Explanation, tables: HostTables) -> ModelHeader | None:
    """Return the model header of the rules for a request's host and path."""
    for attempt in explanation.attempts:
        if matches := list(_iter_matches(attempt.request, tables)):
            name = matches[0].name
            same = [header for header in matches if header.name.lower() == name.lower()]
            is_exact = all(header.kind == "exact" for header in same)
            values = tuple(sorted({header.value for header in same if is_exact}))
            source = _find_source(name.lower(), attempt.entry, tables.reader)
            return ModelHeader(name, attempt.entry, values, source)
    return None


def _iter_matches(request: Request, tables: HostTables) -> Iterator[HeaderMatch]:
    found = (
        table for table in tables.get_for_host(request.bare_host) if table.provider == "gateway_api"
    )
    hosts = (host for table in found for _, host in table.candidates(request))
    for match in (match for host in hosts for rule in host.rules for match in rule.matches):
        headers = [header for header in match.match.headers if _names_model(header.name.lower())]
        path = match.match.path
        is_plain = path is None or path.kind != "regex"
        if headers and is_plain and not mismatch(TableMatch(Match(path)), request):
            yield headers[0]


def _names_model(header: str) -> bool:
    return header != MODEL_HEADER and header.endswith(("model", "model-name"))


def add_header(request: Request, header: ModelHeader, model: str) -> Request:
    """Return the request as the gateway's extension leaves it."""
    return replace(request, headers={**request.headers, header.name.lower(): model})


def _find_source(header: str, entry: str, reader: Reader) -> str:
    if header == _AI_GATEWAY_HEADER:
        return "Envoy AI Gateway"
    for obj in reader.snapshot:
        if obj["kind"] in _EXTENSION_KINDS and _applies_to(obj, entry):
            text = json.dumps(obj.get("spec"), default=str).lower()
            is_stock = header == DEFAULT_MODEL_HEADER.lower() and _BODY_ROUTER.search(text)
            if is_stock or (header in text and "body" in text):
                return str(ref_of(obj))
    return ""


def _applies_to(extension: Raw, entry: str) -> bool:
    """Return whether an extension applies to a gateway.

    Instead of naming it in `targetRefs`, an EnvoyFilter may select pods, in its own namespace or
    from Istio's.
    """
    namespace, _, name = entry.partition("/")
    spec, own = get_mapping(extension, "spec"), ref_of(extension).namespace
    targets = [*get_list(spec, "targetRefs"), *filter(None, [spec.get("targetRef")])]
    if targets:
        return own == namespace and any(
            get_mapping(target).get("name") == name for target in targets
        )
    labels = get_mapping(spec, "workloadSelector", "labels")
    named = [value for key, value in labels.items() if str(key).endswith("gateway-name")]
    return own in (namespace, "istio-system") and named in ([], [name])
