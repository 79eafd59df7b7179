"""Determine which Gateway listeners accept a route, and for which hostnames.

This follows Gateway API's rules for parentRefs (sectionName, port), protocol, allowedRoutes and
hostname intersection. A Gateway missing from the snapshot is assumed to accept everything, and a
missing Namespace to have the labels that a listener selects. A finding reports that.
"""

from collections.abc import Iterator, Mapping
from typing import Any, Literal

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of, without_status
from ingressctl.core.missing_objects import namespace_selectors
from ingressctl.core.model import MESH
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import RejectedRoute, host_matches
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import (
    certificate_refs,
    implementations,
    listeners,
    service_parents,
)
from ingressctl.providers.gateway_api.listeners import Listener

GROUP = "gateway.networking.k8s.io"
GATEWAY: Kind = (GROUP, "Gateway")
NAMESPACE_NAME = namespace_selectors.NAME_LABEL


class Attachment(Record):
    """A listener that accepts the route. `port` is 0 if it is unknown."""

    entry: str
    listener: str
    port: int
    scheme: Literal["", "http", "https"]
    hosts: tuple[str, ...]
    owner: Ref | None = None
    """The Gateway, ListenerSet or Service that the route names as its parent."""
    hostname: str = ""
    """The listener's hostname."""
    excluded_hosts: tuple[str, ...] = ()
    """Hostnames within `hosts` whose requests go to a more specific listener."""


AttachmentResult = Attachment | RejectedRoute | Finding


ListenerCache = dict[Ref, list[Listener]]
"""The merged listeners of each Gateway."""


def attach_route(
    route: Raw, *, reader: Reader, cache: ListenerCache | None = None, only: Raw | None = None
) -> Iterator[AttachmentResult]:
    """Yield an attachment, a rejection or a finding for the listeners of each parent, or one."""
    cache = {} if cache is None else cache
    ref = ref_of(route)
    spec = route.get("spec") or {}
    hostnames = tuple(str(host).lower() for host in spec.get("hostnames") or ())
    for parent in [only] if only is not None else spec.get("parentRefs") or ():
        owner = _resolve_parent(parent, ref)
        if service_parents.is_service(parent):
            yield from _attach_to_service(parent, ref, reader)
        elif owner.group_kind in (GATEWAY, *listeners.LISTENER_SETS):
            yield from _attach_to_gateway(parent, ref, hostnames, reader, cache)
        else:
            yield Finding.of(codes.NOT_EVALUATED, ref, what=f"parent {owner.kind} {owner.name}")


def list_own_listeners(entry: str, reader: Reader) -> list[Listener] | None:
    """Return the listeners in a Gateway's own spec, or None if it is not in the snapshot."""
    namespace, _, name = entry.partition("/")
    gateway = reader.get_manifest(Ref(*GATEWAY, namespace, name))
    return None if gateway is None else listeners.merge(gateway, ())


def list_all_listeners(gateway: Raw, reader: Reader) -> list[Listener]:
    """Return the listeners of a Gateway and of the ListenerSets that it allows."""
    return listeners.merge(gateway, _iter_listener_sets(gateway, reader))


def _resolve_parent(parent: Raw, route: Ref) -> Ref:
    group = GROUP if parent.get("group") is None else parent["group"]
    namespace = parent.get("namespace") or route.namespace
    return Ref(group, parent.get("kind") or "Gateway", namespace, str(parent.get("name")))


def _attach_to_service(parent: Raw, ref: Ref, reader: Reader) -> Iterator[AttachmentResult]:
    service = _resolve_parent(parent, ref)._replace(group="")
    port = service_parents.resolve_port(parent, service, reader)
    yield Attachment(MESH.name, "", port, "", service_parents.list_hosts(service, reader), service)
    if service.namespace != ref.namespace:
        what = f"the client's namespace is unknown: this route for clients in {ref.namespace}"
        yield Finding.of(codes.NOT_EVALUATED, ref, what=what)


def _attach_to_gateway(
    parent: Raw, ref: Ref, hostnames: tuple[str, ...], reader: Reader, cache: ListenerCache
) -> Iterator[AttachmentResult]:
    owner = _resolve_parent(parent, ref)
    listener_set = None if owner.group_kind == GATEWAY else reader.get_manifest(owner)
    gateway_ref = listeners.get_gateway_ref(listener_set) if listener_set else owner
    entry = f"{gateway_ref.namespace}/{gateway_ref.name}"
    gateway = reader.get_manifest(gateway_ref)
    if gateway is None:
        yield Finding.of(codes.GATEWAY_NOT_IN_INPUT, gateway_ref, gateway=entry)
        if listener_set is None:
            yield Attachment(entry, "", 0, "", hostnames or ("*",))
            return
    elif gateway_ref not in cache:
        cache[gateway_ref] = list_all_listeners(gateway, reader)
    merged = cache[gateway_ref] if gateway else listeners.merge(listener_set or {}, ())
    chosen = [item for item in merged if item.owner == owner and _is_selected(parent, item.spec)]
    if not chosen:
        name = f"{owner.kind} {owner.namespace}/{owner.name}"
        required = parent.get("sectionName") or f"on port {parent.get('port')}"
        reason = f"{name} has no listener {required}"
        if gateway and listener_set and not _is_allowed(owner, gateway, reader):
            reason = f"spec.allowedListeners of Gateway {entry} does not allow {name}"
        yield RejectedRoute(ref, entry, hostnames or ("*",), reason)
    for listener in chosen:
        yield from _attach_to_listener(listener, merged, entry, ref, hostnames, reader)


def _iter_listener_sets(gateway: Raw, reader: Reader) -> Iterator[Raw]:
    if not (gateway.get("spec") or {}).get("allowedListeners"):
        return
    for obj in (
        obj
        for kind in listeners.LISTENER_SETS
        for obj in reader.project_all(kind, None, without_status)
    ):
        is_child = listeners.get_gateway_ref(obj) == ref_of(gateway)
        if is_child and _is_allowed(ref_of(obj), gateway, reader):
            yield obj


def _is_allowed(listener_set: Ref, gateway: Raw, reader: Reader) -> bool:
    rule = ((gateway.get("spec") or {}).get("allowedListeners") or {}).get("namespaces") or {}
    namespace = ref_of(gateway).namespace
    return bool(rule.get("from")) and not _check_namespace(rule, listener_set, namespace, reader)


def _attach_to_listener(
    listener: Listener,
    merged: list[Listener],
    entry: str,
    ref: Ref,
    hostnames: tuple[str, ...],
    reader: Reader,
) -> Iterator[AttachmentResult]:
    owner, hostname = listener.owner, str(listener.spec.get("hostname") or "")
    reason = listener.conflict or check_listener(listener.spec, ref, owner.namespace, reader)
    reason = reason or certificate_refs.check_listener(listener.spec, owner, reader)
    hosts = intersect_hostnames(hostname, hostnames)
    if reason or not hosts:
        reason = reason or f"admits only {hostname}"
        yield RejectedRoute(ref, entry, hostnames or ("*",), f"{listener} {reason}")
        return
    yield from _report_assumed_labels(listener, entry, ref.namespace, reader)
    excluded = []
    for other in listeners.list_narrower(listener, merged):
        # Istio serves all plaintext listeners of a port from one table, and isolates them partly.
        is_shared = listener.protocol == "HTTP" and implementations.is_istio(entry, reader)
        taken = tuple(host for host in hosts if host_matches(other.hostname, host))
        if taken and (other.owner == owner or not is_shared):
            yield RejectedRoute(ref, entry, taken, f"{listener} is less specific than {other}")
            hosts = tuple(host for host in hosts if host not in taken)
        if not is_shared and any(host_matches(host, other.hostname) for host in hosts):
            excluded.append(other.hostname)
    scheme: Literal["http", "https"] = "https" if listener.protocol == "HTTPS" else "http"
    name = str(listener.spec.get("name") or "")
    yield Attachment(entry, name, listener.port, scheme, hosts, owner, hostname, tuple(excluded))


def _report_assumed_labels(
    listener: Listener, entry: str, namespace: str, reader: Reader
) -> Iterator[Finding]:
    rule = (listener.spec.get("allowedRoutes") or {}).get("namespaces") or {}
    selector = (rule.get("selector") or {}) if rule.get("from") == "Selector" else None
    if selector and namespace_selectors.match(selector, namespace, reader) is None:
        yield Finding.of(
            codes.NAMESPACE_NOT_IN_INPUT, listener.owner, namespace=namespace, gateway=entry
        )


def _is_selected(parent: Mapping[str, Any], listener: Mapping[str, Any]) -> bool:
    section, port = parent.get("sectionName"), parent.get("port")
    return (not section or section == listener.get("name")) and (
        not port or port == listener.get("port")
    )


def check_listener(listener: Mapping[str, Any], ref: Ref, namespace: str, reader: Reader) -> str:
    """Return why a listener of a Gateway in `namespace` rejects the route, or ""."""
    if listener.get("protocol") not in ("HTTP", "HTTPS"):
        return f"uses protocol {listener.get('protocol')}, which does not support {ref.kind}s"
    allowed = listener.get("allowedRoutes") or {}
    kinds = allowed.get("kinds") or ()
    if kinds and not any(
        (kind.get("group", GROUP), kind.get("kind")) == ref.group_kind for kind in kinds
    ):
        return f"allows only {', '.join(str(kind.get('kind')) for kind in kinds)}"
    return _check_namespace(allowed.get("namespaces") or {}, ref, namespace, reader)


def _check_namespace(rule: Mapping[str, Any], ref: Ref, namespace: str, reader: Reader) -> str:
    source = rule.get("from") or "Same"
    if source == "All" or (source == "Same" and ref.namespace == namespace):
        return ""
    if source == "Same":
        return f"allows only routes of namespace {namespace}"
    if source != "Selector":
        return f"allows routes from {source}"
    selector = rule.get("selector") or {}
    if namespace_selectors.match(selector, ref.namespace, reader) is not False:
        return ""
    return f"allows only namespaces with labels {dict(selector.get('matchLabels') or selector)}"


def intersect_hostnames(listener: str, hostnames: tuple[str, ...]) -> tuple[str, ...]:
    """Return the hostnames that both the listener and the route accept."""
    listener = listener.lower()
    if not listener:
        return hostnames or ("*",)
    if not hostnames:
        return (listener,)
    common = (pick_narrower(listener, host) for host in hostnames)
    return tuple(dict.fromkeys(host for host in common if host))


def pick_narrower(first: str, second: str) -> str:
    """Return the more specific of two host patterns, or "" if they do not overlap."""
    if first == second or (
        first.startswith("*.") and host_matches(first, second.removeprefix("*"))
    ):
        return second
    if second.startswith("*.") and host_matches(second, first.removeprefix("*")):
        return first
    return ""
