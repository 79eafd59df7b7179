"""Decide whether the tag header of a request to a graph selects the predictors of its steps.

The router must forward the header, and the step's URL must lead to a route that reads it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from ingressctl.api.formats import header_patterns, re2, urls
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferencegraphs import Spec, Step
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.installed import find_traits, suggest_providers
from ingressctl.core.model import Rule
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
    domain_templates,
    gateways,
    private_hosts,
)
from ingressctl.sources.kserve.inferenceservice import tag_forwarding, tags
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.routes import tag_headers
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass

_SUFFIXES = ("", "-incluster", "-predictor", "-transformer")


class LostTag(Value, frozen=True):
    """A step with a canary at which the tag header of the graph's client has no effect."""

    service: Ref
    header: str
    hosts: dict[str, str]
    """The host of each tag that is not private."""
    remedy: str


def find_lost(spec: Spec, namespace: str, reader: Reader) -> Iterator[LostTag]:
    """Yield the steps of a graph that a tag would miss. Raises ConfigError."""
    for step, service, called in _iter_steps(spec, namespace, reader):
        if not _has_tagged_canary(service, reader):
            continue
        header, remedies = tags.read_header(service), []
        if not _is_forwarded(header, spec, step, reader):
            remedies.append(f"add {header} to router.headers.propagate in inferenceservice-config")
        if remedy := _check_address(service, called, reader):
            remedies.append(remedy)
        if remedies:
            hosts = _list_hosts(service, reader)
            yield LostTag(service.ref, header, hosts, "; also ".join(remedies))


def build_refusals(
    rule: Rule, spec: Spec, namespace: str, provider: str, reader: Reader
) -> list[Rule]:
    """Refuse at a graph's rule the tags that a step would miss, since any version would answer."""
    if not reader.providers[provider].capabilities.issuperset(("header-match", "refusals")):
        return []
    ingress = configuration.load_ingress(reader)
    has_regex = gateways.allows_regex(ingress, find_traits(provider, reader))
    refusals: dict[tuple[str, str], Rule] = {}
    for lost in find_lost(spec, namespace, reader):
        text = tag_headers.format_redirect("graph", lost.hosts)
        for tag in ("",) if has_regex else lost.hosts:
            refusal = tag_headers.build_refusal(rule, lost.header, text, tag)
            refusals.setdefault((lost.header.lower(), tag), refusal)
    return list(refusals.values())


def shares_graph_with_canary(service: InferenceService, reader: Reader) -> bool:
    """Return whether a graph may send a service without a canary the tags of another step."""
    if _has_canary(service):
        return False
    for graph in (
        reader.list(inferencegraphs.KIND, service.namespace)
        if inferencegraphs.KIND not in reader.settings.absent
        else ()
    ):
        spec = inferencegraphs.parse_lenient(graph)
        steps = _iter_steps(spec, service.namespace, reader) if spec else ()
        called = {other.ref: other for _, other, _ in steps}
        if service.ref in called and any(
            _has_tagged_canary(item, reader) for item in called.values()
        ):
            return True
    return False


def _iter_steps(
    spec: Spec, namespace: str, reader: Reader
) -> Iterator[tuple[Step, InferenceService, str]]:
    """Yield each step that calls a service of the namespace, with the Service that it calls."""
    for step in (step for node in spec.nodes.values() for step in node.steps or ()):
        name, _, domain = urls.get_host(step.serviceUrl or "").partition(".")
        if domain.partition(".")[0] not in ("", namespace):
            continue
        names = [name.removesuffix(suffix) for suffix in _SUFFIXES] if name else [step.serviceName]
        refs = (Ref(*inferenceservices.KIND, namespace, item) for item in names if item)
        obj = next(filter(None, map(reader.get, refs)), None)
        service = inferenceservices.parse_lenient(obj) if obj else None
        if service:
            address = urls.get_host(get_text(service.status, "address", "url"))
            yield step, service, name or address.partition(".")[0]


def _list_targets(service: InferenceService) -> list[Raw]:
    return list_items(get_mapping(service.status, "components", "predictor"), "traffic")


def _has_canary(service: InferenceService) -> bool:
    revisions = {get_text(target, "revisionName") for target in _list_targets(service)}
    return len(revisions) > 1 if tags.get_mode(service) == "Knative" else bool(service.canaries)


def _has_tagged_canary(service: InferenceService, reader: Reader) -> bool:
    return _has_canary(service) and tags.read(service, tags.get_mode(service), reader).is_enabled


def _list_hosts(service: InferenceService, reader: Reader) -> dict[str, str]:
    if tags.get_mode(service) == "Standard":
        public = tags.read(service, "Standard", reader).hosts
        return {**tags.list_service_hosts(service, service.canaries, reader), **public}
    predictor = service.object_name("predictor")
    hidden = private_hosts.list_private_tags(service.raw, "predictor", reader)
    return {
        tag: urls.get_host(get_text(target, "url"))
        or domain_templates.format_internal_host(service, f"{tag}-{predictor}", reader)
        for target in _list_targets(service)
        if (tag := get_text(target, "tag")) and tag not in hidden
    }


def _is_forwarded(header: str, spec: Spec, step: Step, reader: Reader) -> bool:
    """KServe's router has only the common patterns, and searches the canonical name for them."""
    patterns: Iterable[str] = configuration.load_router(reader).headers.propagate or ()
    is_own = reader.settings.controller.workloads.obeys_flags
    if is_own:
        patterns = (*patterns, *(spec.requestHeaders or ()), *(step.requestHeaders or ()))
    is_whole = is_own and reader.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH)
    for pattern in filter(None, patterns):
        with suppress(re2.PatternError):  # the router skips it too
            compiled = header_patterns.compile_pattern(pattern, whole=is_whole)
            if (compiled.fullmatch if is_whole else compiled.search)(header.title()):
                return True
    return False


def _has_own_host(reader: Reader) -> bool:
    """Return whether the provider of Knative mode serves a service's own in-cluster host."""
    name = deployment_modes.select_provider("Knative", configuration.load_ingress(reader), reader)
    return name not in reader.providers or "local-entry" in reader.providers[name].capabilities


def _check_address(service: InferenceService, called: str, reader: Reader) -> str:
    """Return the fix if the header selects nothing at the called Service, or else ""."""
    mode, alias = tags.get_mode(service), in_cluster.get_route_name(service)
    if mode == "Standard" and called == service.object_name("transformer"):
        return tag_forwarding.describe_remedy(service, mode, reader)
    if called in ("", alias, service.name):
        return ""
    if mode == "Standard":
        split = in_cluster.select(service, reader)
        if split.has_mesh_route and in_cluster.applies_mesh_routes(service, {}, {}, reader):
            return ""
        if split.gateway is None:
            return split_bypass.describe_remedy(service, reader)
    elif not _has_own_host(reader):
        return suggest_providers(lambda provider: "local-entry" in provider.capabilities)
    name = alias if mode == "Standard" else service.name
    host = domain_templates.format_internal_host(service, name, reader)
    return f"give the step a serviceUrl at {host}"
