"""Resolve and validate the backendRefs of an HTTPRoute rule.

A backend returns 500 for its share of requests if its Service or port is missing, or if it is in
another namespace without a ReferenceGrant. Offline input often has no Services, so one counts as
missing only if its namespace has others.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.model import External, Service, Split, Target
from ingressctl.core.table import Refused
from ingressctl.core.world import Kind, Reads

REFERENCE_GRANT: Kind = ("gateway.networking.k8s.io", "ReferenceGrant")
SERVICE: Kind = ("", "Service")
INVALID_BACKEND_STATUS = 500


def read(rule: Mapping[str, Any], ref: Ref, *, reads: Reads) -> Iterator[Split | Refused]:
    """Yield each backendRef as valid or rejected. The default weight is 1."""
    for backend in rule.get("backendRefs") or ():
        kind = (backend.get("group") or "", backend.get("kind") or "Service")
        namespace, name = str(backend.get("namespace") or ref.namespace), str(backend.get("name"))
        service = kind == SERVICE
        target: Target = (
            Service(namespace, name) if service else External(f"{kind[1]} {namespace}/{name}")
        )
        weight = backend.get("weight")
        split = Split(
            target,
            int(backend.get("port") or 0),
            1 if weight is None else int(weight),
            _read_headers(backend),
        )
        reason = _check_backend(split, kind, namespace, name, ref, reads)
        yield Refused(split, INVALID_BACKEND_STATUS, reason) if reason else split


def read_mirrors(
    rule: Mapping[str, Any], ref: Ref, *, reads: Reads
) -> Iterator[tuple[Split, float]]:
    """Yield each valid mirror backend with the fraction of requests that it receives."""
    for item in rule.get("filters") or ():
        mirror = item.get("requestMirror") or {}
        if not mirror.get("backendRef"):
            continue
        (backend,) = read({"backendRefs": [mirror["backendRef"]]}, ref, reads=reads)
        fraction = mirror.get("fraction") or {"numerator": mirror.get("percent")}
        numerator, denominator = fraction.get("numerator"), fraction.get("denominator") or 100
        if isinstance(backend, Split):
            yield backend, 1.0 if numerator is None else numerator / denominator


def _read_headers(backend: Mapping[str, Any]) -> tuple[tuple[str, str], ...]:
    return tuple(
        (str(header.get("name")), str(header.get("value")))
        for item in backend.get("filters") or ()
        for header in (item.get("requestHeaderModifier") or {}).get("set") or ()
    )


def _check_backend(
    split: Split, kind: Kind, namespace: str, name: str, ref: Ref, reads: Reads
) -> str:
    if namespace != ref.namespace and not is_granted(kind, namespace, name, ref, reads):
        return (
            f"no ReferenceGrant in namespace {namespace} lets HTTPRoutes of {ref.namespace} "
            f"refer to {kind[1]} {name}"
        )
    if kind != SERVICE or not reads.holds(SERVICE, namespace):
        return ""
    obj = reads.get(Ref(*SERVICE, namespace, name))
    if obj is None:
        return f"there is no Service {namespace}/{name}"
    ports = _list_ports(obj)
    if ports and split.port not in ports:
        return f"Service {namespace}/{name} has no port {split.port}"
    return ""


def _list_ports(service: Raw) -> tuple[int, ...]:
    listed = (service.get("spec") or {}).get("ports") or ()
    return tuple(int(port.get("port") or 0) for port in listed)


def is_granted(kind: Kind, namespace: str, name: str, ref: Ref, reads: Reads) -> bool:
    """Return whether a ReferenceGrant allows the route to reference the object."""
    for grant in reads.list(REFERENCE_GRANT, namespace):
        spec = grant.get("spec") or {}
        source = any(
            (item.get("group"), item.get("kind"), item.get("namespace"))
            == (ref.group, ref.kind, ref.namespace)
            for item in spec.get("from") or ()
        )
        target = any(
            ((item.get("group") or ""), item.get("kind")) == kind
            and item.get("name") in (None, "", name)
            for item in spec.get("to") or ()
        )
        if source and target:
            return True
    return False
