"""Reproduce KServe's Standard-mode Ingress, including its misrouted hosts.

KServe routes the transformer's host to the predictor, and gives an explainer the transformer's
host. This module is used only when the switch that fixes both is off.
"""

from ingressctl.api.records import replace
from ingressctl.core.model import Route
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import standard_routes


def build_routes(context: RoutingContext) -> tuple[Route, ...]:
    """Return the routes in KServe's rule order. Raises InvalidNameError."""
    spec = context.service.spec
    top = _drop_explain_rule(standard_routes.build_top_level_route(context))
    predictor = standard_routes.build_component_route(context, "predictor")
    if spec.transformer is None:
        if spec.explainer is None:
            return (top, predictor)
        return (top, standard_routes.build_component_route(context, "explainer"), predictor)
    transformer = standard_routes.build_component_route(context, "transformer")
    wrong = _combine_hosts_and_rules(transformer, predictor)
    if spec.explainer is None:
        return (top, wrong, predictor)
    explainer = _combine_hosts_and_rules(transformer, _route_to_explainer(context, transformer))
    return (explainer, top, wrong, predictor)


def _combine_hosts_and_rules(hosts: Route, rules: Route) -> Route:
    return hosts.with_groups((replace(hosts.groups[0], rules=rules.groups[0].rules),))


def _route_to_explainer(context: RoutingContext, route: Route) -> Route:
    rules = standard_routes.build_protocol_rules(context, "explainer")
    return route.with_groups((replace(route.groups[0], rules=rules),))


def _drop_explain_rule(route: Route) -> Route:
    group = route.groups[0]
    rules = tuple(rule for rule in group.rules if rule.name != "explain")
    return route.with_groups((replace(group, rules=rules), *route.groups[1:]))
