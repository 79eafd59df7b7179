"""Check that the gateways and classes that routes refer to exist and are usable.

A missing gateway is an error only on a cluster, or if the input has other gateways of that kind
in its namespace and no chart that may add it. Otherwise it may be installed separately, as
Knative's gateways are. Controllers install their own classes, so files never prove one missing.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import (
    GATEWAY,
    GATEWAY_CLASS,
    GRPC_ROUTE,
    HTTP_ROUTE,
    INGRESS,
    INGRESS_CLASS,
    ISTIO_GATEWAY,
    LISTENER_SET,
    VIRTUAL_SERVICE,
)
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import missing_gateways
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.providers.istio import gateways as istio


def check(context: CheckContext) -> Iterator[Finding]:
    """Report missing or unhealthy gateways and missing classes."""
    for kind in (ISTIO_GATEWAY, GATEWAY, LISTENER_SET):
        yield from _check_parents_exist(kind, context)
    yield from _check_ingress_classes(context)
    yield from _check_gateway_health(context)


def check_deleted(deleted: frozenset[Ref], context: CheckContext) -> Iterator[Finding]:
    """Report routes whose Gateway is deleted, even if it was the last in its namespace."""
    for kind in (ISTIO_GATEWAY, GATEWAY):
        for route, gateway in _list_parents(kind, context):
            if gateway in deleted:
                yield _report_missing(route, gateway, context)


def check_any_exists(listed: frozenset[Kind], context: CheckContext) -> Iterator[Finding]:
    """Warn of routes whose cluster has no gateway. `listed` has the kinds that were listed."""
    for kind in (ISTIO_GATEWAY, GATEWAY):
        if kind in listed and not context.snapshot.has_any(kind):
            for route, ref in _list_parents(kind, context):
                owner, name = context.get_owner(route), f"{ref.namespace}/{ref.name}"
                yield Finding.of(codes.GATEWAY_NOT_CREATED, owner, kind=ref.kind, gateway=name)


def _report_missing(route: Ref, gateway: Ref, context: CheckContext) -> Finding:
    return missing_gateways.report(gateway, route, context.get_owner(route), context.reader)


def _list_parents(kind: Kind, context: CheckContext) -> Iterator[tuple[Ref, Ref]]:
    """Yield each route with each gateway of this kind that it names."""
    is_istio = kind == ISTIO_GATEWAY
    named = _list_istio_parents(context) if is_istio else _list_gateway_api_parents(context, kind)
    for route, gateway in named:
        namespace, _, name = gateway.rpartition("/")
        yield route, Ref(*kind, namespace, name)


def _list_istio_parents(context: CheckContext) -> Iterator[tuple[Ref, str]]:
    for ref, obj in context.list_objects(VIRTUAL_SERVICE):
        for gateway in get_spec(obj).get("gateways") or ():
            if gateway != istio.MESH:
                yield ref, istio.qualify_name(str(gateway), ref.namespace)


def _list_gateway_api_parents(context: CheckContext, kind: Kind) -> Iterator[tuple[Ref, str]]:
    children = (HTTP_ROUTE, GRPC_ROUTE, LISTENER_SET)
    for ref, obj in (item for child in children for item in context.list_objects(child)):
        spec = get_spec(obj)
        parents = (
            [spec.get("parentRef")] if ref.group_kind == LISTENER_SET else spec.get("parentRefs")
        )
        for parent in parents or ():
            if parent and parent.get("kind", "Gateway") == kind[1]:
                yield ref, f"{parent.get('namespace') or ref.namespace}/{parent.get('name')}"


def _check_parents_exist(kind: Kind, context: CheckContext) -> Iterator[Finding]:
    """Report an error per route, or a note per gateway that may exist outside the input."""
    absent: dict[Ref, dict[Ref, None]] = {}
    for route, ref in _list_parents(kind, context):
        if context.snapshot.get(ref) is None:
            absent.setdefault(ref, {})[route] = None
    for ref, routes in absent.items():
        if any(missing_gateways.is_missing(ref, route, context.reader) for route in routes):
            yield from (_report_missing(route, ref, context) for route in routes)
        else:
            yield Finding.of(codes.GATEWAY_NOT_IN_INPUT, ref, gateway=f"{ref.namespace}/{ref.name}")


def _check_ingress_classes(context: CheckContext) -> Iterator[Finding]:
    """Report missing IngressClasses, unless the snapshot has none at all."""
    if not context.snapshot.list(INGRESS_CLASS):
        return
    for ref, obj in context.list_objects(INGRESS):
        name = str(get_spec(obj).get("ingressClassName") or "")
        wanted, owner = Ref(*INGRESS_CLASS, "", name), context.get_owner(ref)
        if name and context.snapshot.get(wanted) is None:
            setting = "spec.ingressClassName" if owner == ref else "ingress.ingressClassName"
            yield _report_class(
                codes.INGRESS_CLASS_NOT_FOUND, wanted, context, ref, owner, setting=setting
            )


def _report_class(
    code: str, wanted: Ref, context: CheckContext, *refs: Ref, **args: str
) -> Finding:
    is_known = wanted in context.settings.pruned or presence.is_complete(
        wanted.group_kind, "", context.reader
    )
    state = "does not exist, so" if is_known else "is not in the input; unless it is installed,"
    return Finding.of(code, *refs, name=wanted.name, state=state, **args).lower_if(not is_known)


def _check_gateway_health(context: CheckContext) -> Iterator[Finding]:
    """Report used Gateways that lack a class or are not accepted or programmed."""
    referenced = (gateway for _, gateway in _list_parents(GATEWAY, context))
    installed = context.snapshot.list(GATEWAY, None, {"app.kubernetes.io/name": "ingressctl"})
    knows_classes = GATEWAY_CLASS in context.settings.listed or context.snapshot.has_any(
        GATEWAY_CLASS
    )
    for ref in dict.fromkeys((*referenced, *map(ref_of, installed))):
        gateway = f"{ref.namespace}/{ref.name}"
        obj = context.snapshot.get(ref)
        if obj is None:
            continue
        class_name = str(get_spec(obj).get("gatewayClassName") or "")
        wanted = Ref(*GATEWAY_CLASS, "", class_name)
        if knows_classes and context.snapshot.get(wanted) is None:
            yield _report_class(
                codes.GATEWAY_CLASS_NOT_FOUND, wanted, context, ref, gateway=gateway
            )
        for condition in (obj.get("status") or {}).get("conditions") or ():
            if condition.get("type") in ("Accepted", "Programmed") and (
                condition.get("status") == "False"
            ):
                yield Finding.of(
                    codes.GATEWAY_NOT_PROGRAMMED,
                    ref,
                    gateway=gateway,
                    condition=condition["type"],
                    text=condition.get("message") or condition.get("reason") or "",
                )
