"""Check for backends whose Service or port is missing or has been renamed.

User-written routes are checked as well as generated ones, because renaming a component breaks both.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, is_alias, labels_of
from ingressctl.core import naming
from ingressctl.core.outcome import Finding
from ingressctl.core.world import Kind
from ingressctl.plan.checks import missing_services
from ingressctl.plan.checks.snapshot import (
    HTTP_ROUTE,
    INGRESS,
    KNATIVE_SERVICE,
    SERVICE,
    VIRTUAL_SERVICE,
    CheckContext,
    get_spec,
)

NO_BACKEND = 500
"""HTTP status that Gateway API implementations return for a missing backend."""

OWNER_LABEL = "serving.kserve.io/inferenceservice"


class RouteBackend(NamedTuple):
    """A route and the Service and port it targets. `port` is 0 if unspecified."""

    source: Ref
    service: Ref
    port: int


def check(context: CheckContext) -> Iterator[Finding]:
    """Report missing Services and ports, and references left over from a rename."""
    yield from _check_services(context)
    yield from _check_ports(context)
    labelled = _group_by_inference_service(context)
    for service in context.services:
        owned = labelled.get((service.namespace, service.name), ())
        for old, new in _find_renames(service, owned):
            yield from _report_rename(service, old, new, context)


def _group_by_inference_service(context: CheckContext) -> Mapping[tuple[str, str], list[Raw]]:
    """Group Knative Services by namespace and InferenceService label."""
    found: dict[tuple[str, str], list[Raw]] = defaultdict(list)
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        found[ref.namespace, labels_of(obj).get(OWNER_LABEL, "")].append(obj)
    return found


def list_backends(context: CheckContext) -> Iterator[RouteBackend]:
    """Yield the backends of every route in the snapshot."""
    for ref, obj in context.list_objects(HTTP_ROUTE):
        for rule in get_spec(obj).get("rules") or ():
            for backend in rule.get("backendRefs") or ():
                if backend.get("kind", "Service") == "Service":
                    namespace = str(backend.get("namespace") or ref.namespace)
                    target = Ref(*SERVICE, namespace, str(backend.get("name")))
                    yield RouteBackend(ref, target, int(backend.get("port") or 0))
    for ref, obj in context.list_objects(INGRESS):
        for rule in get_spec(obj).get("rules") or ():
            for path in (rule.get("http") or {}).get("paths") or ():
                service = (path.get("backend") or {}).get("service") or {}
                target = Ref(*SERVICE, ref.namespace, str(service.get("name")))
                yield RouteBackend(ref, target, int((service.get("port") or {}).get("number") or 0))
    for ref, obj in context.list_objects(VIRTUAL_SERVICE):
        yield from _list_istio_destinations(ref, obj, context)


def _list_istio_destinations(ref: Ref, obj: Raw, context: CheckContext) -> Iterator[RouteBackend]:
    suffix = f".svc.{context.settings.cluster_domain}"
    for http in get_spec(obj).get("http") or ():
        for route in http.get("route") or ():
            destination = route.get("destination") or {}
            name, dot, namespace = (
                str(destination.get("host") or "").removesuffix(suffix).partition(".")
            )
            namespace = namespace.removesuffix(".svc")
            if "." in namespace:
                continue
            target = Ref(*SERVICE, namespace if dot else ref.namespace, name)
            yield RouteBackend(ref, target, int((destination.get("port") or {}).get("number") or 0))


def _check_services(context: CheckContext) -> Iterator[Finding]:
    """Report missing Services in namespaces whose Services are in the snapshot."""
    for source, target in dict.fromkeys(
        (source, target) for source, target, _ in list_backends(context)
    ):
        if text := missing_services.describe_if_missing(
            target.namespace, target.name, context.world
        ):
            status = NO_BACKEND if source[:2] == HTTP_ROUTE else missing_services.UNAVAILABLE_STATUS
            yield Finding.of(
                "IC3307", source, context.get_owner(source), backend=text, status=status
            )


def _check_ports(context: CheckContext) -> Iterator[Finding]:
    for source, target, port in dict.fromkeys(list_backends(context)):
        obj = context.world.get(target)
        if obj is None or not port or is_alias(obj):
            continue
        present = [int(item.get("port") or 0) for item in get_spec(obj).get("ports") or ()]
        if present and port not in present:
            yield Finding.of(
                "IC3401",
                source,
                target,
                context.get_owner(source),
                service=str(target),
                port=port,
                present=", ".join(map(str, sorted(present))),
            )


def _find_renames(service: InferenceService, owned: Iterable[Raw]) -> Iterator[tuple[str, str]]:
    """Yield the old and new name of each Knative Service whose component was renamed.

    Older KServe releases used `NAME-predictor-default`. Setting `predictor.name` also renames it.
    """
    names = {service.object_name(component): component for component, _ in service.components}
    for obj in owned:
        old = str(obj["metadata"]["name"])
        if old in names:
            continue
        component = str(labels_of(obj).get("component") or _parse_component(old, service))
        if component in names.values():
            yield old, service.object_name(component)


def _parse_component(name: str, service: InferenceService) -> str:
    rest = name.removeprefix(service.name).removesuffix("-default")
    return rest.rpartition("-")[2]


def _report_rename(
    service: InferenceService, old: str, new: str, context: CheckContext
) -> Iterator[Finding]:
    """Report the orphaned Knative Service, the updated routes and the outdated routes."""
    namespace, domain = service.namespace, context.settings.cluster_domain
    before, after = (naming.internal_host(name, namespace, domain) for name in (old, new))
    orphan = Ref(*KNATIVE_SERVICE, namespace, old)
    yield Finding.of("IC3404", orphan, service.ref, old=old, new=new)
    for kind in (VIRTUAL_SERVICE, HTTP_ROUTE, INGRESS):
        for ref, obj in context.list_objects(kind):
            if context.get_owner(ref) == service.ref:
                yield from _report_updated_route(ref, obj, before, after, kind)
            elif _has_reference(get_spec(obj), before, old if ref.namespace == namespace else ""):
                yield Finding.of("IC3403", ref, orphan, old=before, new=after)


def _report_updated_route(
    ref: Ref, obj: Raw, before: str, after: str, kind: Kind
) -> Iterator[Finding]:
    new = after if kind == VIRTUAL_SERVICE else after.partition(".")[0]
    if _has_reference(get_spec(obj), new, ""):
        yield Finding.of("IC3402", ref, old=before, new=after)


def _has_reference(value: Any, host: str, name: str) -> bool:
    """Return whether any string in `value` equals the host or the bare Service name."""
    if isinstance(value, Mapping):
        return any(_has_reference(item, host, name) for item in value.values())
    if isinstance(value, list | tuple):
        return any(_has_reference(item, host, name) for item in value)
    return isinstance(value, str) and value in (host, name) and value != ""
