"""Compute the traffic weights of the stable predictor and canaries in Standard mode.

A canary also gets no traffic if its Service or Deployment is being deleted or belongs to another
owner (IC3001). The rest of the service is still reconciled.
"""

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import STABLE_TAG, Canary
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.model import Rule, Service, WeightedBackend
from ingressctl.sources.kserve.inferenceservice import service_ports, variant_options
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import variant_rules
from ingressctl.sources.kserve.inferenceservice.tags import standard_rules
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import canary_updates


def list_ready_canaries(context: RoutingContext) -> tuple[Canary, ...]:
    """Return the canaries that receive traffic.

    Ready canaries come first, in spec order. Removed canaries that still serve follow, with their
    percentages capped so that the total stays within 100.
    """
    if not context.reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        return ()
    statuses = context.draft.fields.get("canaryStatuses") or ()
    ready = {str(item.get("name")) for item in statuses if item.get("ready")}
    canaries = [item for item in context.service.canaries if str(item.predictor.name) in ready]
    active = canary_updates.apply_limits(canaries, context.draft.weight_limits)
    for canary in context.draft.leaving:
        remaining = max(100 - sum(other.trafficPercent for other in active), 0)
        active.append(replace(canary, trafficPercent=min(canary.trafficPercent, remaining)))
    return tuple(active)


def apply_weights(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    """Split each rule's traffic between its backend and the ready canaries.

    Only the rules whose backend is the predictor are split. They also get the service's tag
    headers, sticky cookie and mirrors.
    """
    weighted = _split_rules(rules, context)
    if not context.tags.is_enabled and context.variants is variant_options.UNSET:
        return weighted
    expanded: list[Rule] = []
    for rule in weighted:
        variants = _name_splits(rule, context)
        if context.tags.is_enabled and variants:
            expanded += standard_rules.build_predictor_rules(rule, variants, context)
        else:
            expanded += build_component_tag_rules(rule, context)
        expanded += variant_rules.expand(rule, variants, context)
    return tuple(expanded)


def build_component_tag_rules(rule: Rule, context: RoutingContext) -> Iterator[Rule]:
    """Yield the rules for the tag header that precede a transformer's or an explainer's."""
    if context.tags.is_enabled:
        yield from standard_rules.build_component_rules(rule, list_ready_canaries(context), context)


def list_variants(rule: Rule, context: RoutingContext) -> dict[str, WeightedBackend]:
    """Return the ready backends for an unweighted rule of the predictor, by variant name."""
    return _name_splits(_split_rule(rule, context), context)


def _name_splits(rule: Rule, context: RoutingContext) -> dict[str, WeightedBackend]:
    if not rule.splits or rule.splits[0].role != "stable":
        return {}
    variants = {STABLE_TAG: rule.splits[0]}
    for canary, split in zip(list_ready_canaries(context), rule.splits[1:], strict=True):
        # A removed canary that is still serving may be named "stable".
        variants.setdefault(str(canary.predictor.name), split)
    return variants


def _split_rules(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    if not (context.service.canaries or context.draft.leaving):
        return rules
    if not context.reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        return rules
    # Releases before 0.21 split no rule at all, so there is no defect to copy for them either.
    is_declined = Switch.SPLIT_PREDICTOR_ONLY in context.reader.settings.compat.declined
    only_predictor = context.reader.is_enabled(Switch.SPLIT_PREDICTOR_ONLY) or not is_declined
    return tuple(
        _split_rule(rule, context)
        if rule.splits and (rule.splits[0].role == "stable" or not only_predictor)
        else rule
        for rule in rules
    )


def _split_rule(rule: Rule, context: RoutingContext) -> Rule:
    stable = rule.splits[0]
    canaries = list_ready_canaries(context)
    stable_weight = 100 - sum(canary.trafficPercent for canary in canaries)
    splits = [replace(stable, weight=stable_weight)]
    splits += [_build_canary_split(canary, stable, context) for canary in canaries]
    return replace(rule, splits=tuple(splits))


def _build_canary_split(
    canary: Canary, stable: WeightedBackend, context: RoutingContext
) -> WeightedBackend:
    service = context.service
    name = service.canary_name(canary)
    port = stable.port
    if context.reader.is_enabled(Switch.CANARY_SERVICE_PORTS):
        canary_ports = service_ports.get_ports(service.namespace, name, context.reader)
        port = _find_matching_port(canary_ports, stable, context)
    return WeightedBackend(
        Service(service.namespace, name), port, canary.trafficPercent, role="canary"
    )


def _find_matching_port(
    canary_ports: service_ports.ServicePorts, stable: WeightedBackend, context: RoutingContext
) -> int:
    """Return the canary's port with the same protocol as the stable port."""
    if not isinstance(stable.target, Service):
        return stable.port
    stable_ports = service_ports.get_ports(
        stable.target.namespace, stable.target.name, context.reader
    )
    if stable.port == stable_ports.grpc:
        return canary_ports.grpc or stable.port
    if stable.port == stable_ports.rest:
        return canary_ports.rest or stable.port
    return stable.port
