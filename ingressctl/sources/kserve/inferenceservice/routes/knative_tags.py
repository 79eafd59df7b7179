"""Select a Knative revision by tag header on the service's own hosts.

The request is forwarded to the tag's cluster-local host, so Knative's `tag-header-based-routing`
feature is not needed. Only tags in the status are routed, because Knative serves no others yet.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.core import naming
from ingressctl.core.model import RewriteHost, Rule
from ingressctl.core.routing import knative_hosts
from ingressctl.core.values import replace
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import variant_options, variant_rules

_TAGS = ("latest", "prev")


def expand(rule: Rule, component: str, context: RoutingContext) -> tuple[Rule, ...]:
    """Return a rule for each tag of the component, followed by the untagged rule."""
    service, reader = context.service, context.reader
    own = getattr(service.spec, component).annotations
    annotations = {**service.annotations, **own} if own else service.annotations
    if not variant_options.has_tag_routing(annotations, reader):
        return (rule,)
    hosts = dict(_iter_tag_hosts(component, context))
    header = variant_options.parse(service, reader).header
    variants = dict.fromkeys(hosts, rule.splits[0])
    tagged = variant_rules.build_header_rules(rule, variants, header, context)
    return (*(rewrite_host(item, hosts[item.tag]) for item in tagged), rule)


def _iter_tag_hosts(component: str, context: RoutingContext) -> Iterator[tuple[str, str]]:
    status = (context.draft.fields.get("components") or {}).get(component) or {}
    served = [target.get("tag") for target in status.get("traffic") or ()]
    name, namespace = context.service.object_name(component), context.service.namespace
    for tag in (tag for tag in _TAGS if tag in served):
        try:
            yield (
                tag,
                knative_hosts.list_local_hosts(name, namespace, reader=context.reader, tag=tag)[0],
            )
        except (
            naming.InvalidNameError
        ):  # Knative cannot serve tags with a broken tag-template either
            return


def rewrite_host(rule: Rule, host: str) -> Rule:
    """Return the rule with another Host header for the local gateway."""
    filters = (
        RewriteHost(host) if isinstance(item, RewriteHost) else item for item in rule.filters
    )
    return replace(rule, filters=tuple(filters))
