"""Select a Knative revision by tag header on the service's own hosts.

The request is forwarded to the tag's cluster-local host, so Knative's `tag-header-based-routing`
feature is not needed. Only tags in the status are routed, because Knative serves no others yet.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import RewriteHost, Rule
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import conditions, stored_routes
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import variant_rules

_TAGS = ("latest", "prev")


def expand(rule: Rule, component: str, context: RoutingContext) -> tuple[Rule, ...]:
    """Return a rule for each tag of the component, followed by the untagged rule."""
    hosts = _select_tag_hosts(component, context)
    if not hosts:
        return (rule,)
    variants = dict.fromkeys(hosts, rule.splits[0])
    tagged = variant_rules.build_header_rules(rule, variants, context)
    return (*(rewrite_host(item, hosts[item.tag]) for item in tagged), rule)


def has_withdrawn_tag(context: RoutingContext) -> bool:
    """Return whether the stored route leads to a tag that KServe removes without waiting for it."""
    if not _is_following_kserve(context):
        return False
    for component, _ in context.service.components:
        selected = _select_tag_hosts(component, context)
        others = _render_hosts((tag for tag in _TAGS if tag not in selected), component, context)
        if any(_is_routed(host, context) for host in others.values()):
            return True
    return False


def _select_tag_hosts(component: str, context: RoutingContext) -> dict[str, str]:
    """Return the cluster-local host of each tag that gets a rule."""
    if component not in context.tags.components:
        return {}
    served = _list_tags(get_mapping(context.draft.fields, "components", component))
    hosts = _render_hosts(served, component, context)
    if not _is_following_kserve(context):
        return hosts
    return {tag: host for tag, host in hosts.items() if _is_lasting(tag, host, component, context)}


def _is_following_kserve(context: RoutingContext) -> bool:
    return context.reader.settings.controller.follows_workloads and context.reader.snapshot.is_live


def _is_lasting(tag: str, host: str, component: str, context: RoutingContext) -> bool:
    """Return whether a tag in the status is served already, and KServe is not about to drop it."""
    service = context.service
    percent = getattr(service.spec, component).canaryTrafficPercent
    if tag == PREVIOUS_TAG and percent in (None, FULL_PERCENT):
        return False
    ref = Ref(*KNATIVE_SERVICE, service.namespace, service.object_name(component))
    stored = context.reader.get(ref)
    if stored is None or tag not in _list_tags(stored.get("spec")):
        return False
    is_ready = conditions.get_status(get_mapping(stored, "status"), "RoutesReady") == "True"
    return (is_ready and not is_outdated(stored)) or _is_routed(host, context)


def _is_routed(host: str, context: RoutingContext) -> bool:
    backends = stored_routes.iter_backends(context.service.raw, context.reader)
    return any(backend.leads_to(host.partition(".")[0]) for backend in backends)


def _list_tags(parent: object) -> list[str]:
    present = [target.get("tag") for target in list_items(parent, "traffic")]
    return [tag for tag in _TAGS if tag in present]


def _render_hosts(tags: Iterable[str], component: str, context: RoutingContext) -> dict[str, str]:
    name, namespace = context.service.object_name(component), context.service.namespace
    hosts = {}
    with suppress(naming.InvalidNameError):  # Knative cannot serve such a tag either
        for tag in tags:
            names = knative_hosts.list_local_hosts(name, namespace, reader=context.reader, tag=tag)
            hosts[tag] = names[0]
    return hosts


def rewrite_host(rule: Rule, host: str) -> Rule:
    """Return the rule with another Host header for the local gateway."""
    filters = (
        RewriteHost(host) if isinstance(item, RewriteHost) else item for item in rule.filters
    )
    return replace(rule, filters=tuple(filters))
