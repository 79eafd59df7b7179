"""Determine which Gateway listeners accept an HTTPRoute, and for which hostnames.

This follows Gateway API's rules for parentRefs (sectionName, port), protocol, allowedRoutes and
hostname intersection. A Gateway missing from the snapshot is assumed to accept everything, and a
finding says so.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.model import MESH
from ingressctl.core.outcome import Finding
from ingressctl.core.table import Refusal, host_matches
from ingressctl.core.world import Kind, Reads
from ingressctl.providers.gateway_api import service_parents

GROUP = "gateway.networking.k8s.io"
GATEWAY: Kind = (GROUP, "Gateway")
NAMESPACE_NAME = "kubernetes.io/metadata.name"

ASSUMED_LISTENER: Mapping[str, Any] = {
    "name": "",
    "protocol": "HTTP",
    "allowedRoutes": {"namespaces": {"from": "All"}},
}
"""The listener assumed for a Gateway that is not in the snapshot."""


@dataclass(frozen=True, slots=True)
class Attachment:
    """A listener that accepts the route. `port` is 0 if it is unknown."""

    entry: str
    listener: str
    port: int
    scheme: Literal["", "http", "https"]
    hosts: tuple[str, ...]


AttachmentResult = Attachment | Refusal | Finding


def attach_route(route: Raw, *, reads: Reads) -> Iterator[AttachmentResult]:
    """Yield an attachment, a rejection or a finding for each parent's listeners."""
    ref = ref_of(route)
    spec = route.get("spec") or {}
    hostnames = tuple(str(host).lower() for host in spec.get("hostnames") or ())
    for parent in spec.get("parentRefs") or ():
        kind = (parent.get("group", GROUP), parent.get("kind") or "Gateway")
        if service_parents.is_producer(parent, ref):
            service = Ref("", "Service", ref.namespace, str(parent.get("name")))
            port = service_parents.resolve_port(parent, service, reads)
            yield Attachment(MESH.name, "", port, "", service_parents.list_hosts(service, reads))
            continue
        if kind != GATEWAY:
            yield Finding.of("IC3304", ref, what=f"parent {kind[1]} {parent.get('name')}")
            continue
        yield from _attach_to_parent(parent, ref, hostnames, reads)


def _attach_to_parent(
    parent: Mapping[str, Any], ref: Ref, hostnames: tuple[str, ...], reads: Reads
) -> Iterator[AttachmentResult]:
    gateway_ref = Ref(*GATEWAY, parent.get("namespace") or ref.namespace, str(parent.get("name")))
    entry = f"{gateway_ref.namespace}/{gateway_ref.name}"
    gateway = reads.get(gateway_ref)
    if gateway is None:
        yield Finding.of("IC5002", gateway_ref, gateway=entry)
        yield Attachment(entry, "", 0, "", hostnames or ("*",))
        return
    listeners = (gateway.get("spec") or {}).get("listeners") or ()
    chosen = [listener for listener in listeners if _is_selected(parent, listener)]
    if not chosen:
        required = parent.get("sectionName") or f"on port {parent.get('port')}"
        reason = f"Gateway {entry} has no listener {required}"
        yield Refusal(ref, entry, hostnames or ("*",), reason)
    for listener in chosen:
        reason = check_listener(listener, ref, gateway_ref.namespace, reads)
        hosts = intersect_hostnames(str(listener.get("hostname") or ""), hostnames)
        if not reason and not hosts:
            reason = f"admits only {listener.get('hostname')}"
        if reason:
            text = f"listener {listener.get('name')} of Gateway {entry} {reason}"
            yield Refusal(ref, entry, hostnames or ("*",), text)
        else:
            yield _build_attachment(entry, listener, hosts)


def _is_selected(parent: Mapping[str, Any], listener: Mapping[str, Any]) -> bool:
    section, port = parent.get("sectionName"), parent.get("port")
    return (not section or section == listener.get("name")) and (
        not port or port == listener.get("port")
    )


def _build_attachment(
    entry: str, listener: Mapping[str, Any], hosts: tuple[str, ...]
) -> Attachment:
    scheme: Literal["http", "https"] = "https" if listener.get("protocol") == "HTTPS" else "http"
    name, port = str(listener.get("name") or ""), int(listener.get("port") or 0)
    return Attachment(entry, name, port, scheme, hosts)


def check_listener(listener: Mapping[str, Any], ref: Ref, namespace: str, reads: Reads) -> str:
    """Return why a listener of a Gateway in `namespace` rejects the route, or ""."""
    if listener.get("protocol") not in ("HTTP", "HTTPS"):
        return f"uses protocol {listener.get('protocol')}, which does not support HTTPRoutes"
    allowed = listener.get("allowedRoutes") or {}
    kinds = allowed.get("kinds") or ()
    if kinds and not any(_is_http_route(kind) for kind in kinds):
        return f"allows only {', '.join(str(kind.get('kind')) for kind in kinds)}"
    return _check_namespace(allowed.get("namespaces") or {}, ref, namespace, reads)


def _is_http_route(kind: Mapping[str, Any]) -> bool:
    return kind.get("group", GROUP) == GROUP and kind.get("kind") == "HTTPRoute"


def _check_namespace(rule: Mapping[str, Any], ref: Ref, namespace: str, reads: Reads) -> str:
    source = rule.get("from") or "Same"
    if source == "All" or (source == "Same" and ref.namespace == namespace):
        return ""
    if source == "Same":
        return f"allows only routes of namespace {namespace}"
    if source != "Selector":
        return f"allows routes from {source}"
    obj = reads.get(Ref("", "Namespace", "", ref.namespace)) or {}
    labels = {NAMESPACE_NAME: ref.namespace, **labels_of(obj)}
    selector = rule.get("selector") or {}
    if is_selector_match(selector, labels):
        return ""
    return f"allows only namespaces with labels {dict(selector.get('matchLabels') or selector)}"


def is_selector_match(selector: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    """Return whether the labels satisfy matchLabels and matchExpressions."""
    required: Mapping[str, str] = selector.get("matchLabels") or {}
    return required.items() <= labels.items() and all(
        _is_expression_match(item, labels) for item in selector.get("matchExpressions") or ()
    )


def _is_expression_match(item: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    value, values = labels.get(str(item.get("key"))), item.get("values") or ()
    operator = item.get("operator")
    if operator == "In":
        return value in values
    if operator == "NotIn":
        return value not in values
    return (value is not None) == (operator == "Exists")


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
