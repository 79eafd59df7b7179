"""Build the objects that all owners share in the second hop's namespace.

They belong to the hop's Service, so Kubernetes deletes them with it.
"""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.refs import Raw, ref_of, uid_of
from ingressctl.core.installed import find_traits
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import Route
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.second_hop import hop_routes
from ingressctl.core.second_hop.envoy_hop import LABEL, EnvoyHop
from ingressctl.core.snapshot import Reader


def share_all(
    objects: Iterable[Raw], purpose: str, hop: EnvoyHop, reader: Reader
) -> tuple[SharedObject, ...]:
    """Return `share_at_hop` of each object, or nothing if the hop's Service is gone.

    A controller outlives that Service during an uninstall, and must not recreate them without it.
    """
    if reader.snapshot.is_live and not reader.exists(hop.public):
        return ()
    return tuple(share_at_hop(obj, purpose, hop, reader) for obj in objects)


def share_at_hop(obj: Raw, purpose: str, hop: EnvoyHop, reader: Reader) -> SharedObject:
    """Return the object with the hop's Service as its owner, and a label for its purpose."""
    meta = {key: value for key, value in obj["metadata"].items() if key != "ownerReferences"}
    meta["labels"] = {**meta.get("labels", {}), LABEL: purpose}
    if uid := uid_of(reader.get(hop.public) or {}):
        owner = {"apiVersion": "v1", "kind": "Service", "name": hop.public.name, "uid": uid}
        meta["ownerReferences"] = [owner]
    return SharedObject({**obj, "metadata": meta}, (LABEL,))


def forward(
    route: Route, purpose: str, hop: EnvoyHop, provider: str, reader: Reader
) -> SharedChanges:
    """Return the provider's objects for a shared route, and delete its earlier ones."""
    emitter = reader.providers[provider]
    output = emitter.emit(
        (hop_routes.build_outer(route, hop, find_traits(provider, reader)),), reads=reader
    )
    desired = set(map(ref_of, output.objects))
    stored = (
        ref_of(obj)
        for kind in emitter.kinds
        if kind != SERVICE
        for obj in reader.list(kind, hop.public.namespace, {LABEL: purpose})
    )
    return SharedChanges(
        share_all(output.objects, purpose, hop, reader),
        obsolete=tuple(ref for ref in stored if ref not in desired),
    ).merge(output.shared)
