"""Describe how pods reach the tags of a private Standard-mode service without a gateway.

Each variant has a Service of its own, and a transformer that forwards the tag header has one too.
"""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api import service_hosts
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.model import (
    HeaderMatch,
    Host,
    HostGroup,
    Match,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import configuration, domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice import service_ports
from ingressctl.sources.kserve.inferenceservice.tags import names, transformers


def list_routes(obj: Raw, reader: Reader) -> tuple[Route, ...]:
    """Return a route that no provider writes, with a rule for each way to reach a tag."""
    service = inferenceservices.parse_lenient(obj)
    if service is None or service.stopped or service.recorded_mode != "Standard":
        return ()
    with suppress(ConfigError):  # has its own finding
        is_private = visibility.is_unexposed(service, configuration.load_ingress(reader), reader)
        if is_private and names.read(service, "Standard", reader).is_enabled:
            return (Route(service.ref, service.owner, tuple(_build_groups(service, reader))),)
    return ()


def _build_groups(service: InferenceService, reader: Reader) -> Iterator[HostGroup]:
    statuses = list_items(service.status, "canaryStatuses")
    ready = [item.get("name") for item in statuses if item.get("ready")]
    canaries = (canary for canary in service.canaries if canary.predictor.name in ready)
    is_forwarded = transformers.does_deployment_forward(service, reader)
    name = service.object_name("transformer")
    transformer = domain_templates.format_internal_host(service, name, reader)
    for tag, host in names.list_service_hosts(service, canaries, reader).items():
        yield _build_group(service, host, tag, Match())
        if is_forwarded:
            match = Match(
                headers=(HeaderMatch(read_tag_header(service.annotations), "exact", tag),)
            )
            yield _build_group(service, transformer, tag, match)


def _build_group(service: InferenceService, host: str, tag: str, match: Match) -> HostGroup:
    target = Service(service.namespace, service_hosts.get_name(host))
    rule = Rule("direct", (WeightedBackend(target, service_ports.COMMON_PORT),), (match,), tag=tag)
    return HostGroup((Host(host, reach="local"),), (), (rule,))
