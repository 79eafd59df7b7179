"""Merge the listeners of a Gateway with those of its ListenerSets."""

from collections.abc import Iterable
from typing import NamedTuple

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY, LISTENER_SET, X_LISTENER_SET
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.checks import get_age_key
from ingressctl.core.table import host_matches

LISTENER_SETS: tuple[Kind, ...] = (LISTENER_SET, X_LISTENER_SET)


class Listener(NamedTuple):
    """A listener and the object that declares it. `conflict` explains why it is not served."""

    owner: Ref
    spec: Raw
    port: int
    protocol: str
    hostname: str
    conflict: str = ""

    def __str__(self) -> str:
        owner = self.owner
        return f"listener {self.spec.get('name')} of {owner.kind} {owner.namespace}/{owner.name}"


def get_gateway_ref(listener_set: Raw) -> Ref:
    """Return the Gateway that a ListenerSet extends."""
    parent = (listener_set.get("spec") or {}).get("parentRef") or {}
    namespace = parent.get("namespace") or ref_of(listener_set).namespace
    return Ref(*GATEWAY, namespace, str(parent.get("name")))


def merge(gateway: Raw, listener_sets: Iterable[Raw]) -> list[Listener]:
    """Return all listeners. In a conflict the Gateway wins, then the oldest ListenerSet.

    If the Gateway's own listeners conflict with each other, none of them is served.
    """
    own = _read(gateway)
    merged = [_mark_conflict(item, (other for other in own if other is not item)) for item in own]
    for obj in sorted(listener_sets, key=get_age_key):
        for listener in _read(obj):
            merged.append(_mark_conflict(listener, merged))
    return merged


def _mark_conflict(listener: Listener, others: Iterable[Listener]) -> Listener:
    rival = next((other for other in others if _is_conflict(listener, other)), None)
    return listener._replace(conflict=f"conflicts with {rival}") if rival else listener


def _read(obj: Raw) -> list[Listener]:
    return [
        Listener(
            ref_of(obj),
            spec,
            int(spec.get("port") or 0),
            str(spec.get("protocol")),
            str(spec.get("hostname") or "*").lower(),
        )
        for spec in (obj.get("spec") or {}).get("listeners") or ()
    ]


def _is_conflict(listener: Listener, other: Listener) -> bool:
    if other.conflict or listener.port != other.port:
        return False
    protocols = {listener.protocol, other.protocol}
    if len(protocols) == 1 or protocols == {"HTTPS", "TLS"}:
        return listener.hostname == other.hostname
    return "UDP" not in protocols


def list_narrower(listener: Listener, others: Iterable[Listener]) -> list[Listener]:
    """Return the listeners that take some of this one's requests by being more specific."""
    return [
        other
        for other in others
        if other.port == listener.port
        and other.protocol == listener.protocol
        and other.hostname != listener.hostname
        and not other.conflict
        and host_matches(listener.hostname, other.hostname)
    ]
