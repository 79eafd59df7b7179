"""Check generated and user-written routes for backends whose Service or port is missing."""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, Ref, is_alias
from ingressctl.core.kinds import HTTP_PROXY, HTTP_ROUTE, INGRESS, SERVICE, VIRTUAL_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import missing_gateways
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import missing_services
from ingressctl.plan.simulate import openshift_ai

NO_BACKEND = 500
"""HTTP status that Gateway API implementations return for a missing backend."""


class RouteBackend(NamedTuple):
    """A route and the Service and port it targets. `port` is 0 if unspecified."""

    source: Ref
    service: Ref
    port: int


def check(context: CheckContext) -> Iterator[Finding]:
    """Report missing Services and ports."""
    yield from _check_services(context)
    yield from _check_ports(context)


def list_backends(context: CheckContext) -> Iterator[RouteBackend]:
    """Yield the backends of every route in the snapshot."""
    for ref, obj in context.list_objects(HTTP_ROUTE):
        for rule in get_spec(obj).get("rules") or ():
            for backend in rule.get("backendRefs") or ():
                if backend.get("kind", "Service") == "Service" and not backend.get("group"):
                    namespace = str(backend.get("namespace") or ref.namespace)
                    target = Ref(*SERVICE, namespace, str(backend.get("name")))
                    yield RouteBackend(ref, target, int(backend.get("port") or 0))
    for ref, obj in context.list_objects(INGRESS):
        for rule in get_spec(obj).get("rules") or ():
            for path in (rule.get("http") or {}).get("paths") or ():
                service = (path.get("backend") or {}).get("service") or {}
                target = Ref(*SERVICE, ref.namespace, str(service.get("name")))
                yield RouteBackend(ref, target, int((service.get("port") or {}).get("number") or 0))
    for ref, obj in context.list_objects(HTTP_PROXY):
        yield from _list_proxy_services(ref, obj)
    for ref, obj in context.list_objects(VIRTUAL_SERVICE):
        yield from _list_istio_destinations(ref, obj, context)


def _list_proxy_services(ref: Ref, obj: Raw) -> Iterator[RouteBackend]:
    for route in get_spec(obj).get("routes") or ():
        for service in route.get("services") or ():
            target = Ref(*SERVICE, ref.namespace, str(service.get("name")))
            yield RouteBackend(ref, target, int(service.get("port") or 0))


def _list_istio_destinations(ref: Ref, obj: Raw, context: CheckContext) -> Iterator[RouteBackend]:
    suffix = f".svc.{context.settings.cluster_domain}"
    spec = get_spec(obj)
    for rule in (item for key in ("http", "tls", "tcp") for item in spec.get(key) or ()):
        for route in rule.get("route") or ():
            destination = route.get("destination") or {}
            host = str(destination.get("host") or "").removesuffix(suffix)
            if service_hosts.split(host)[2] not in ("", ".svc"):
                continue
            target = service_hosts.parse(host, ref.namespace)
            yield RouteBackend(ref, target, int((destination.get("port") or {}).get("number") or 0))


def _check_services(context: CheckContext) -> Iterator[Finding]:
    """Report the Services that are known to be missing."""
    for source, target, port in dict.fromkeys(list_backends(context)):
        if not target.name and source in context.owners:
            continue  # IC3329 names the setting that is missing
        if missing_gateways.find_missing_service(Service(*target[2:]), context.reader):
            yield missing_gateways.report(target, source, context.get_owner(source), context.reader)
        elif text := missing_services.describe_if_missing(
            target.namespace, target.name, context.snapshot, port=port, settings=context.settings
        ):
            is_gateway_api = source.group_kind == HTTP_ROUTE
            status = NO_BACKEND if is_gateway_api else missing_services.UNAVAILABLE_STATUS
            refs = (source, context.get_owner(source))
            yield missing_services.report(Service(*target[2:]), text, status, *refs, is_absent=True)


def _check_ports(context: CheckContext) -> Iterator[Finding]:
    for source, target, port in dict.fromkeys(list_backends(context)):
        obj = context.snapshot.get(target)
        if obj is None or not port or is_alias(obj):
            continue
        present = [int(item.get("port") or 0) for item in get_spec(obj).get("ports") or ()]
        is_proxied = openshift_ai.is_proxy_port(obj, port, context.snapshot, context.settings)
        if present and port not in present and not is_proxied:
            yield Finding.of(
                codes.BACKEND_PORT_NOT_FOUND,
                source,
                target,
                context.get_owner(source),
                service=str(target),
                port=port,
                present=", ".join(map(str, sorted(present))),
            )
