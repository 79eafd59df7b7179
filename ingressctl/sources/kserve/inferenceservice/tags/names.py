"""A service's tags: the names by which a request selects one version of the model.

In Standard mode, the tags are `stable` and the names of the predictor and the canaries, so a
canary that is promoted by name keeps its tag. In Knative mode, they are Knative's `latest` and
`prev`, and Knative gives them their hosts.
"""

from collections.abc import Iterable

from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve.inferenceservices import (
    KIND,
    STABLE_TAG,
    TAG_ANNOTATION,
    Canary,
    InferenceService,
    is_tag_routing_requested,
)
from ingressctl.api.refs import Raw, Ref, format_annotation_path
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import configuration, domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice.reconcile_state import Tags

NO_TAGS = Tags()


def read(service: InferenceService, mode: str, reader: Reader) -> Tags:
    """Return the service's tags. Raises ConfigError."""
    is_enabled = is_tag_routing_requested(service.annotations)
    components = _select_components(service)
    if not ((is_enabled or components) and reader.is_enabled(Switch.TAG_ROUTING)):
        return NO_TAGS
    header = read_tag_header(service.annotations)
    if not is_enabled or mode != "Standard":
        return Tags(is_enabled, components, header)
    if visibility.is_unexposed(service, configuration.load_ingress(reader), reader):
        return Tags(is_enabled, components, header)
    hosts, findings = {}, []
    for tag in dict.fromkeys((STABLE_TAG, *service.list_variant_names())):
        if tag == service.spec.predictor.name and _is_other_service(service, tag, reader):
            continue
        try:
            hosts[tag] = _render_host(service, tag, reader)
        except naming.InvalidNameError as error:
            findings.append(_report_invalid_host(service, tag, str(error), header))
    return Tags(is_enabled, components, header, hosts, tuple(findings))


def list_stable_tags(service: InferenceService, status: Raw) -> tuple[str, ...]:
    """Return the predictor's tags. Its name is a canary's until a promotion has ended."""
    name = service.spec.predictor.name
    canaries = (item.get("name") for item in list_items(status, "canaryStatuses"))
    return (STABLE_TAG, name) if name and name not in canaries else (STABLE_TAG,)


def list_service_hosts(
    service: InferenceService, canaries: Iterable[Canary], reader: Reader
) -> dict[str, str]:
    """Return the host of each variant's own Service in Standard mode, by its tag."""
    names = {STABLE_TAG: service.object_name("predictor")}
    for canary in canaries:
        names.setdefault(str(canary.predictor.name), service.canary_name(canary))
    if own := service.spec.predictor.name:
        names.setdefault(own, names[STABLE_TAG])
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


def _is_other_service(service: InferenceService, tag: str, reader: Reader) -> bool:
    """Return whether the tag's host would be that of another service's predictor."""
    return reader.exists(Ref(*KIND, service.namespace, f"{tag}-{service.name}"))


def _render_host(service: InferenceService, tag: str, reader: Reader) -> str:
    name, ingress = f"{service.name}-predictor", configuration.load_ingress(reader)
    host = domain_templates.render_host(service, service.build_tag_name(tag), ingress, reader)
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
