"""Give each variant of a Standard-mode service its own host."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.kserve.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION, InferenceService
from ingressctl.api.refs import format_annotation_path
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import Host, HostGroup, Rule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import (
    canary_weights,
    variant_options,
    variant_rules,
)


class TagHosts(NamedTuple):
    """The public host of each tag, and a finding for each tag that cannot have one."""

    by_tag: dict[str, str]
    findings: list[Finding]


def render(service: InferenceService, ingress: IngressConfig, reader: Reader) -> TagHosts:
    """Return the hosts of all variants in the spec, ready or not. A private service has none."""
    hosts = TagHosts({}, [])
    has_tags = variant_options.has_tag_routing(service.annotations, reader)
    if not has_tags or visibility.is_unexposed(service, ingress, reader):
        return hosts
    canaries = (str(canary.predictor.name) for canary in service.canaries)
    for tag in (variant_options.STABLE, *canaries):
        try:
            hosts.by_tag[tag] = _render_host(service, tag, ingress, reader)
        except naming.InvalidNameError as error:
            hosts.findings.append(_report_invalid_host(service, tag, str(error), reader))
    return hosts


def build_groups(rules: tuple[Rule, ...], context: RoutingContext) -> Iterator[HostGroup]:
    """Yield a host group for each ready variant, given the predictor's unweighted rules."""
    hosts = render(context.service, context.ingress, context.reader).by_tag
    if not hosts:
        return
    entries = context.select_standard_gateways()
    variants = [canary_weights.list_variants(rule, context) for rule in rules]
    for tag, host in hosts.items():
        tagged = tuple(
            variant_rules.build_tag_rule(rule, tag, splits[tag], context)
            for rule, splits in zip(rules, variants, strict=True)
            if tag in splits
        )
        if tagged:
            yield HostGroup((Host(host, origin="tag"),), entries, tagged, f"tag-{tag}")


def _render_host(
    service: InferenceService, tag: str, ingress: IngressConfig, reader: Reader
) -> str:
    name = f"{service.name}-predictor"
    host = domain_templates.render_host(service, f"{tag}-{name}", ingress, reader)
    if host == domain_templates.render_host(service, name, ingress, reader):
        raise naming.InvalidNameError("domainTemplate does not use {{ .Name }}")
    return host


def _report_invalid_host(service: InferenceService, tag: str, text: str, reader: Reader) -> Finding:
    return Finding.of(
        codes.TAG_HAS_NO_HOST,
        service.ref,
        path=format_annotation_path(TAG_ANNOTATION),
        difference=Switch.TAG_ROUTING,
        tag=tag,
        text=text,
        header=variant_options.parse(service, reader).header,
    )
