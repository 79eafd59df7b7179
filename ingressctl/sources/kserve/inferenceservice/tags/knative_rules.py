"""Select a Knative revision by tag header on the service's own hosts.

The request is forwarded to the tag's cluster-local host, so Knative's `tag-header-based-routing`
feature is not needed. Only tags in the status are routed, because Knative serves no others yet.

While the predictor has several revisions, a tag means one of those, also at the transformer and the
explainer. Otherwise it selects a revision of the component that receives the request.

The header works on the service's hosts and path routes without Knative's
`tag-header-based-routing`. Where ingressctl replaces Knative Serving, it works on the predictor's
hosts too. Only the service's responses to requests with this header have `X-Ingressctl-Variant`.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.inferenceservices import KNATIVE_TAGS, PREVIOUS_TAG
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import RewriteHost, Rule
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import conditions, stored_routes
from ingressctl.core.status.host_record import Target
from ingressctl.sources.kserve.common import private_hosts
from ingressctl.sources.kserve.inferenceservice import component_hosts
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.tags import header_rules, sole_version


def expand(rule: Rule, component: str, context: RoutingContext) -> tuple[Rule, ...]:
    """Return the rules for the tag header, followed by the component's untagged rule."""
    if context.tags.components.isdisjoint((component, "predictor")):
        return (rule,)
    if component == "predictor" or not _has_several_models(context):
        tagged = _build_revision_rules(rule, component, context) or [
            header_rules.build_forwarding_rule(rule, tag) for tag in _list_shared_tags(context)
        ]
    else:
        tagged = list(_build_forwarding_rules(rule, context)) if component == "transformer" else []
        if not tagged:
            error = header_rules.format_redirect(component, _list_hosts(context))
            passed = _build_sole_version_rules(rule, component, context)
            return (*header_rules.select(rule, passed, context, error), rule)
    return (*header_rules.select(rule, tagged, context), rule)


def expand_for_alias(rule: Rule, context: RoutingContext) -> tuple[Rule, ...]:
    """Return the predictor's rules for the requests that the transformer passes on.

    A tag that only the transformer has must pass, unless it could mean one of several models.
    """
    if "predictor" not in context.tags.components:
        return (rule,)
    shared = _list_shared_tags(context)
    tagged = _build_revision_rules(rule, "predictor", context)
    tagged = [item for item in tagged if item.tag in shared]
    if not _has_several_models(context):
        own = _select_tag_hosts("transformer", context)
        tagged += (
            header_rules.build_forwarding_rule(rule, tag) for tag in own if tag not in shared
        )
    return (*header_rules.select(rule, tagged, context), rule)


def adapt_to_graphs(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    """Return the rules of the service's in-cluster host, to which routers forward the header.

    A private tag is left to its own host, so that no public graph leads to it.
    """
    rules = header_rules.admit_other_steps(rules, context)
    if context.tag_callers.has_public_graph:
        service, reader = context.service, context.reader
        private = {
            tag
            for component, _ in service.components
            for tag in private_hosts.list_private_tags(service.raw, component, reader)
        }
        rules = tuple(rule for rule in rules if rule.tag not in private)
    return rules


def must_refuse_tags(context: RoutingContext) -> bool:
    """Return whether a stored route may still let tags pass a component that drops them."""
    service = context.service
    drops_tags = service.spec.explainer is not None or (
        service.spec.transformer is not None and not context.tag_callers.is_forwarded
    )
    is_routed = bool(context.tags.components) and "address" in context.draft.fields
    return drops_tags and is_routed and _has_several_models(context)


def _build_revision_rules(rule: Rule, component: str, context: RoutingContext) -> list[Rule]:
    return [
        rewrite_host(header_rules.build_tag_rule(rule, tag, rule.splits[0], context), host)
        for tag, host in _select_tag_hosts(component, context).items()
    ]


def _build_sole_version_rules(rule: Rule, component: str, context: RoutingContext) -> list[Rule]:
    """Build rules that accept the tag of the revision with all traffic.

    That tag reaches its revision even through a component that drops the header.
    """
    sole = sole_version.list_knative_tags(context.service, context.draft.fields)
    own = {item.tag: item for item in _build_revision_rules(rule, component, context)}
    private = private_hosts.list_private_tags(context.service.raw, "predictor", context.reader)
    passed = sorted(sole.difference(private))  # they need no host of the predictor's to be ready
    return [own.get(tag) or header_rules.build_forwarding_rule(rule, tag) for tag in passed]


def _build_forwarding_rules(rule: Rule, context: RoutingContext) -> Iterator[Rule]:
    """Yield a rule for each tag that the transformer forwards to the predictor.

    A tag selects the transformer's revision too, if that has a canary of its own.
    """
    if not isinstance(context.tag_callers.gateway, LocalGateway):
        return
    targets = list_items(_get_status("transformer", context), "traffic")
    revisions = {get_text(target, "revisionName") for target in targets}
    own = _select_tag_hosts("transformer", context) if len(revisions) > 1 else {}
    for tag in _list_shared_tags(context):
        names = revisions
        if tag in own:
            names = {get_text(item, "revisionName") for item in targets if item.get("tag") == tag}
        if names and all(map(context.tag_callers.does_revision_forward, names)):
            forwarding = header_rules.build_forwarding_rule(rule, tag)
            yield rewrite_host(forwarding, own[tag]) if tag in own else forwarding


def _list_shared_tags(context: RoutingContext) -> list[str]:
    """Return the predictor's tags that are not private, since the transformer may be public."""
    private = private_hosts.list_private_tags(context.service.raw, "predictor", context.reader)
    return [tag for tag in _select_tag_hosts("predictor", context) if tag not in private]


def _list_hosts(context: RoutingContext) -> dict[str, str]:
    """Return the host of each of the predictor's tags that a refusal may name."""
    service, reader = context.service, context.reader
    hidden = private_hosts.list_private_tags(service.raw, "predictor", reader)
    named = (tag for tag in _list_tags(_get_status("predictor", context)) if tag not in hidden)
    hosts = _render_hosts(named, "predictor", context)
    public = dict(component_hosts.iter_knative_hosts("predictor", context))
    private = private_hosts.list_private_targets(service.raw, reader)
    if "" not in public or Target("predictor") in private:
        return hosts
    render = partial(component_hosts.render_knative_host, service, "predictor", reader)
    for tag in hosts:
        with suppress(naming.InvalidNameError):  # a predicted status has no URLs of tags
            hosts[tag] = public.get(tag) or render(tag)
    return hosts


def _has_several_models(context: RoutingContext) -> bool:
    return sole_version.has_several_revisions(context.service, context.draft.fields)


def _get_status(component: str, context: RoutingContext) -> Raw:
    return get_mapping(context.draft.fields, "components", component)


def has_withdrawn_tag(context: RoutingContext) -> bool:
    """Return whether the stored route leads to a tag that KServe removes without waiting for it."""
    if not _is_following_kserve(context):
        return False
    for component, _ in context.service.components:
        selected = _select_tag_hosts(component, context)
        others = _render_hosts(
            (tag for tag in KNATIVE_TAGS if tag not in selected), component, context
        )
        if any(_is_routed(host, context) for host in others.values()):
            return True
    return False


def _select_tag_hosts(component: str, context: RoutingContext) -> dict[str, str]:
    """Return the cluster-local host of each tag that gets a rule."""
    if component not in context.tags.components:
        return {}
    served = _list_tags(_get_status(component, context))
    hosts = _render_hosts(served, component, context)
    if not _is_following_kserve(context):
        return hosts
    return {tag: host for tag, host in hosts.items() if _is_lasting(tag, host, component, context)}


def _is_following_kserve(context: RoutingContext) -> bool:
    return context.reader.settings.controller.follows_workloads and context.reader.snapshot.is_live


def _is_lasting(tag: str, host: str, component: str, context: RoutingContext) -> bool:
    """Return whether a tag in the status is served already, and KServe is not about to drop it."""
    service = context.service
    if tag == PREVIOUS_TAG and rollout_pins.get_pinned(service.raw, component):
        return True  # the pinned Route has it, whatever KServe writes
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
    return any(backend.leads_to(service_hosts.get_name(host)) for backend in backends)


def _list_tags(parent: object) -> list[str]:
    present = [target.get("tag") for target in list_items(parent, "traffic")]
    return [tag for tag in KNATIVE_TAGS if tag in present]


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
