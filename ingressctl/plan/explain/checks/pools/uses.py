"""List the HTTPRoutes that send requests to InferencePools, with their Gateways."""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.kinds import HTTP_ROUTE, POOLS
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.model import MESH
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import backends, route_attachment, route_rules


class PoolUse(NamedTuple):
    """A route that sends requests to a pool through the Gateway `entry`."""

    route: Ref
    entry: str
    pool: Ref


def list_uses(reader: Reader) -> list[PoolUse]:
    """Return each use once. The pool need not exist."""
    found: dict[PoolUse, None] = {}
    for route in reader.list(HTTP_ROUTE):
        rules = route_rules.list_specs(route)
        pools = [ref for rule in rules for ref in list_backends(rule, route) if is_pool(ref)]
        for attached in iter_attachments(route, reader) if pools else ():
            found.update((PoolUse(ref_of(route), attached.entry, pool), None) for pool in pools)
    return list(found)


def is_pool(ref: Ref) -> bool:
    """Return whether a backend is an InferencePool."""
    return ref.group_kind in POOLS


def list_backends(rule: Raw, route: Raw) -> list[Ref]:
    """Return the backends that get a share of a rule's requests, in their order."""
    return [
        backends.to_ref(backend, ref_of(route))
        for backend in rule.get("backendRefs") or ()
        if backend.get("weight") != 0
    ]


def iter_attachments(route: Raw, reader: Reader) -> Iterator[route_attachment.Attachment]:
    """Yield the listeners of Gateways that accept a route."""
    results = route_attachment.attach_route(route, reader=reader)
    return (
        result
        for result in results
        if isinstance(result, route_attachment.Attachment) and result.entry != MESH.name
    )


def with_owners(reader: Reader, *refs: Ref) -> tuple[Ref, ...]:
    """Return the objects of a finding, each after the service that it is generated from."""
    pairs = ((controller_ref(obj) if (obj := reader.get(ref)) else None, ref) for ref in refs)
    return tuple(dict.fromkeys(ref for pair in pairs for ref in pair if ref))
