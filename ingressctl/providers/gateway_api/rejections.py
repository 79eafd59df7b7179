"""Decide whether a gateway refuses a route that its listeners admit."""

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import InvalidBackend, TableRule
from ingressctl.providers.gateway_api import backends, features, implementations, route_conditions


def find_reason(route: Raw, parent: Raw, entry: str, reader: Reader) -> str:
    """Return why the Gateway `entry` has rejected the route, or will reject it, or else ""."""
    for failure in route_conditions.list_failures(route, parent):
        if failure.is_rejection:
            return f"the gateway reports {failure}"
    served_by = implementations.load_class(entry, reader)
    known = served_by.implementation
    is_modeled = known.rejected and route.get("kind") == HTTP_ROUTE[1]
    if is_modeled and not route_conditions.is_accepted(route, parent):
        for feature, path in features.locate_features(route, parent).items():
            if feature in known.rejected and served_by.lacks(feature):
                return f"{known.title} rejects {feature.description} in {path}"
    return ""


def refuse_unresolved(
    rules: tuple[TableRule, ...], route: Raw, parent: Raw
) -> tuple[TableRule, ...]:
    """Mark the rules as failing if ResolvedRefs is False and the route has only one backend."""
    unresolved = [
        failure
        for failure in route_conditions.list_failures(route, parent)
        if failure.is_current and failure.condition["type"] == "ResolvedRefs"
    ]
    if not unresolved or any(rule.refused or rule.mirrors or rule.note for rule in rules):
        return rules
    targets = {(split.target, split.port) for rule in rules for split in rule.splits}
    if len(targets) != 1 or not all(isinstance(target, Service) for target, _ in targets):
        return rules
    return tuple(_refuse(rule, f"the gateway reports {unresolved[0]}") for rule in rules)


def _refuse(rule: TableRule, reason: str) -> TableRule:
    status = backends.INVALID_BACKEND_STATUS
    refused = tuple(InvalidBackend(split, status, reason) for split in rule.splits)
    return replace(rule, splits=(), backend_filters=(), refused=refused)
