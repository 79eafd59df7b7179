"""Check that the implementation behind each Gateway serves the features of its HTTPRoutes."""

from collections.abc import Iterator

from ingressctl.api.gateway_features import Feature, Implementation
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.controllers import remedies
from ingressctl.core.controllers.controller import Controller
from ingressctl.core.kinds import (
    GATEWAY,
    GRPC_ROUTE,
    HTTP_ROUTE,
    LISTENER_SET,
    LLM_INFERENCE_SERVICE,
    SERVICE,
    X_LISTENER_SET,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.infrastructure import health_checks
from ingressctl.providers.gateway_api import (
    backends,
    features,
    implementations,
    listeners,
    route_conditions,
)
from ingressctl.providers.gateway_api.implementations import GatewayClass

_KINGRESS_GROUP = "networking.internal.knative.dev"
_REPLACE_GATEWAY_OR_ROUTES = (
    "use a Gateway of another class, or install ingressctl beside KServe to adapt the routes"
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report stored failures, and each missing feature once for a class and a route's owner."""
    reported: set[tuple[Ref, str, Feature]] = set()
    for _, route in (*context.list_objects(HTTP_ROUTE), *context.list_objects(GRPC_ROUTE)):
        yield from route_conditions.report(route)
    for ref, route in context.list_objects(HTTP_ROUTE):
        owner = context.get_owner(ref)
        yield from _check_cors_filter(ref, route, context)
        for parent in get_spec(route).get("parentRefs") or ():
            served_by = _find_class(parent, ref, context)
            if served_by is None:
                continue
            used = features.locate_features(route, parent)
            for path, service, port in _iter_services(route, context):
                yield from health_checks.check(service, owner, served_by.implementation, context)
                if port.get("appProtocol") == "kubernetes.io/h2c":
                    used.setdefault(Feature.H2C_BACKEND, path)
            is_served = _is_served(route, parent)
            for feature, path in used.items():
                if is_served and feature in served_by.implementation.rejected:
                    continue
                key = (owner, served_by.name, feature)
                if served_by.lacks(feature) and key not in reported:
                    reported.add(key)
                    yield _build_finding(
                        ref, owner, path, feature, served_by, context.settings.controller
                    )


def _check_cors_filter(ref: Ref, route: Raw, context: CheckContext) -> Iterator[Finding]:
    """Report a new CORS filter in a cluster whose HTTPRoute CRD does not know it.

    The filter entered each release channel together with that channel's kind of ListenerSet.
    """
    if not context.settings.absent >= {LISTENER_SET, X_LISTENER_SET}:
        return
    path = features.locate_features(route, {}).get(Feature.CORS)
    stored = (context.base.previous or context.base).get(ref) or {}
    if path and Feature.CORS not in features.locate_features(stored, {}):
        yield Finding.of(
            codes.INVALID_ROUTE,
            *dict.fromkeys((ref, context.get_owner(ref))),
            path=path,
            judge="the API server",
            text="the CORS filter; like ListenerSets, which this cluster lacks, it has been in the "
            "standard channel only since Gateway API 1.5",
            remedy="upgrade the CRDs of Gateway API, or remove the CORS setting",
        )


def _is_served(route: Raw, parent: Raw) -> bool:
    """Return whether the gateway's own report shows that it rejects no part of the route."""
    has_failed = route_conditions.list_failures(route, parent)
    return route_conditions.is_accepted(route, parent) and not has_failed


def _iter_services(route: Raw, context: CheckContext) -> Iterator[tuple[str, Raw, Raw]]:
    """Yield the field, the Service and the Service's port of each backend in the snapshot."""
    for index, rule in enumerate(get_spec(route).get("rules") or ()):
        for backend in rule.get("backendRefs") or ():
            ref = backends.to_ref(backend, ref_of(route))
            service = context.snapshot.get(ref) or {}
            for port in list_ports(service) if ref.group_kind == SERVICE else ():
                if port.get("port") == backend.get("port"):
                    yield f"spec.rules[{index}].backendRefs", service, port


def _find_class(parent: Raw, route: Ref, context: CheckContext) -> GatewayClass | None:
    """Return the class of a parent Gateway, unless nothing is known about its features."""
    namespace, name = parent.get("namespace") or route.namespace, str(parent.get("name"))
    kind = parent.get("kind") or GATEWAY[1]
    if kind == LISTENER_SET[1] and (
        obj := context.snapshot.get(Ref(*LISTENER_SET, namespace, name))
    ):
        _, kind, namespace, name = listeners.get_gateway_ref(obj)
    if kind != GATEWAY[1]:
        return None
    found = implementations.load_class(f"{namespace}/{name}", context.reader)
    return found if found.listed or found.implementation.name else None


def _build_finding(
    route: Ref,
    owner: Ref,
    path: str,
    feature: Feature,
    served_by: GatewayClass,
    controller: Controller,
) -> Finding:
    known = served_by.implementation
    reason = f"status.supportedFeatures does not list {feature.standard_name}"
    if known.lacks(feature):
        reason = f"it belongs to {known.title}"
    return Finding.of(
        codes.REJECTED_BY_GATEWAY_CLASS
        if feature in known.rejected
        else codes.UNSUPPORTED_BY_GATEWAY_CLASS,
        *dict.fromkeys((route, owner)),
        path=path,
        name=served_by.name,
        feature=feature.description,
        reason=reason,
        remedy=_suggest_fix(route, owner, feature, known, controller),
    )


def _suggest_fix(
    route: Ref, owner: Ref, feature: Feature, known: Implementation, controller: Controller
) -> str:
    if feature is Feature.H2C_BACKEND:
        return "remove the gRPC port, or use a Gateway whose class lists " + feature.standard_name
    if route == owner:
        return "remove the field, or use a Gateway of another class"
    if owner.group_kind == LLM_INFERENCE_SERVICE:  # KServe writes the route, not ingressctl
        return "remove the field from KServe's route preset, or set spec.router.route.http.spec"
    is_kingress = owner.group == _KINGRESS_GROUP
    if known.lacks(feature) and feature is not Feature.PORT_REDIRECT:
        if is_kingress and controller.routes.reads_extensions:
            return f"add `implementation: {known.name}` to the Gateway's entry in config-gateway"
        if remedy := remedies.offer(controller, remedies.NAME_IMPLEMENTATION.fill(name=known.name)):
            return remedy
        if feature is not Feature.TIMEOUT:
            return _REPLACE_GATEWAY_OR_ROUTES
    if feature is Feature.TIMEOUT and not is_kingress:
        return remedies.offer(
            controller, remedies.DISABLE_ROUTE_TIMEOUT, otherwise=_REPLACE_GATEWAY_OR_ROUTES
        )
    return "turn off the setting that needs it, or use a Gateway of another class"
