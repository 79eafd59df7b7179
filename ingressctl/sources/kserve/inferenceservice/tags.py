"""A service's tags: the names by which a request selects one version of the model.

In Standard mode, the tags are `stable` and the names of the canaries. In Knative mode, they are
Knative's `latest` and `prev`, and Knative gives them their hosts.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ingressctl.api.annotations import keys
from ingressctl.api.formats import annotation_values
from ingressctl.api.kserve.configmaps import LEGACY_MODES
from ingressctl.api.kserve.inferenceservices import (
    DEFAULT_TAG_HEADER,
    TAG_ANNOTATION,
    Canary,
    InferenceService,
    is_tag_routing_requested,
)
from ingressctl.api.refs import format_annotation_path
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import configuration, domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice import variant_options


class Tags(Value, frozen=True):
    """How a service's tags are routed: for which components, by which header and at which hosts.

    The tags' names are `stable` and those of the canaries. In Knative mode, they come from the
    components' traffic instead; see `routes.knative_tags`.
    """

    is_enabled: bool = False
    """Whether the service itself has tag routing."""
    components: frozenset[str] = frozenset()
    """The components that have it. In Knative mode, a component's own annotation overrides."""
    header: str = DEFAULT_TAG_HEADER
    hosts: Mapping[str, str] = {}
    """In Standard mode, the public host of each tag, whether its pods are ready or not."""
    findings: tuple[Finding, ...] = ()
    """One finding for each tag that cannot have a host."""


NO_TAGS = Tags()


def read(service: InferenceService, mode: str, reader: Reader) -> Tags:
    """Return the service's tags. Raises ConfigError."""
    is_enabled = is_tag_routing_requested(service.annotations)
    components = _select_components(service)
    if not ((is_enabled or components) and reader.is_enabled(Switch.TAG_ROUTING)):
        return NO_TAGS
    header = read_header(service)
    if not is_enabled or mode != "Standard":
        return Tags(is_enabled, components, header)
    if visibility.is_unexposed(service, configuration.load_ingress(reader), reader):
        return Tags(is_enabled, components, header)
    hosts, findings = {}, []
    for tag in (variant_options.STABLE, *(str(item.predictor.name) for item in service.canaries)):
        try:
            hosts[tag] = _render_host(service, tag, reader)
        except naming.InvalidNameError as error:
            findings.append(_report_invalid_host(service, tag, str(error), header))
    return Tags(is_enabled, components, header, hosts, tuple(findings))


def get_mode(service: InferenceService) -> str:
    """Return the deployment mode that the service's status reports, or ""."""
    mode = str(service.status.get("deploymentMode") or "")
    return LEGACY_MODES.get(mode, mode)


def list_service_hosts(
    service: InferenceService, canaries: Iterable[Canary], reader: Reader
) -> dict[str, str]:
    """Return the host of each variant's own Service in Standard mode, by its tag."""
    names = {variant_options.STABLE: service.object_name("predictor")}
    for canary in canaries:
        names.setdefault(str(canary.predictor.name), service.canary_name(canary))
    return {
        tag: domain_templates.format_internal_host(service, name, reader)
        for tag, name in names.items()
    }


def _select_components(service: InferenceService) -> frozenset[str]:
    shared = service.annotations
    return frozenset(
        name
        for name, spec in service.components
        if is_tag_routing_requested({**shared, **spec.annotations} if spec.annotations else shared)
    )


def read_header(service: InferenceService) -> str:
    """Return the name of the request header that selects a tag."""
    parse = annotation_values.parse_header_name
    return variant_options.read_annotation(service, keys.TAG_HEADER, parse) or DEFAULT_TAG_HEADER


def _render_host(service: InferenceService, tag: str, reader: Reader) -> str:
    name, ingress = f"{service.name}-predictor", configuration.load_ingress(reader)
    host = domain_templates.render_host(service, f"{tag}-{name}", ingress, reader)
    if host == domain_templates.render_host(service, name, ingress, reader):
        raise naming.InvalidNameError("domainTemplate does not use {{ .Name }}")
    return host


def _report_invalid_host(service: InferenceService, tag: str, text: str, header: str) -> Finding:
    return Finding.of(
        codes.TAG_HAS_NO_HOST,
        service.ref,
        path=format_annotation_path(TAG_ANNOTATION),
        difference=Switch.TAG_ROUTING,
        tag=tag,
        text=text,
        header=header,
    )
