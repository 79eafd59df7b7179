"""Delete the shared objects of a provider once the last route that needs them is gone.

ReferenceGrants and the model host's route have no owner in their namespace. After a move, the
services that now use another provider clean them up.
"""

from collections.abc import Collection, Iterator
from datetime import datetime

from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve import modes
from ingressctl.api.refs import Kind, Raw, controller_ref, kind_of, ref_of
from ingressctl.core import waits
from ingressctl.core.kinds import (
    HTTP_ROUTE,
    KNATIVE_INGRESS,
    LLM_INFERENCE_SERVICE,
    REFERENCE_GRANT,
    SERVICE,
)
from ingressctl.core.provider import get_traits
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.gateway_api.knative import route_grants
from ingressctl.reconcile.served.state import Served

_OWNER_KINDS = (*KSERVE, KNATIVE_INGRESS)


def remove(served: Served, used: Collection[str], reader: Reader, now: datetime) -> Served:
    """Mark what is left of other providers than the `used` ones as obsolete."""
    if len(reader.providers) <= len(used):
        return served
    is_routed = served.outcome.provider and "routes" in reader.settings.write
    if not is_routed or kind_of(served.obj) not in KSERVE:
        return served
    found = (*_iter_grants(served, used, reader), *_iter_model_routes(served, used, reader))
    obsolete = tuple(ref_of(obj) for obj in found if not _is_new(obj, reader, now))
    if not obsolete:
        return served
    return served.with_outcome(shared=served.outcome.shared.merge(SharedChanges(obsolete=obsolete)))


def _iter_grants(served: Served, used: Collection[str], reader: Reader) -> Iterator[Raw]:
    is_dropped = "gateway_api" in reader.providers and "gateway_api" not in used
    if not (is_dropped and reader.has_any(REFERENCE_GRANT)):
        return
    namespace = ref_of(served.obj).namespace
    grants = route_grants.list_written(namespace, reader)
    if grants and not _has_generated_route(HTTP_ROUTE, namespace, reader):
        yield from (grant for grant in grants if not route_grants.is_used(grant, namespace, reader))


def _iter_model_routes(served: Served, used: Collection[str], reader: Reader) -> Iterator[Raw]:
    hop = envoy_hop.load(reader)
    if hop is None:
        return
    # An LLMInferenceService needs the shared route without having one of its own. Only a
    # Standard-mode service at the second hop is certain to use the same provider.
    mode = modes.read_recorded(served.obj.get("status"))
    if reader.snapshot.has_any(LLM_INFERENCE_SERVICE) and not (served.hop and mode == "Standard"):
        return
    for name, provider in reader.providers.items():
        if name in used or not get_traits(provider).forwards_to_hop:
            continue
        for kind in set(provider.kinds) - {SERVICE}:
            routes = reader.snapshot.list(
                kind, hop.public.namespace, {envoy_hop.LABEL: envoy_hop.MODEL_HOST_PURPOSE}
            )
            if routes and not _has_generated_route(kind, None, reader):
                yield from routes


def _has_generated_route(kind: Kind, namespace: str | None, reader: Reader) -> bool:
    def is_generated(route: Raw) -> bool:
        owner = controller_ref(route)
        return owner is not None and owner.group_kind in _OWNER_KINDS

    return stored_routes.has_matching(kind, namespace, is_generated, reader)


def _is_new(obj: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a shared object is too new to delete.

    Another owner may have created the object for a route that it is about to write.
    """
    created = parse_timestamp(obj["metadata"].get("creationTimestamp"))
    return reader.snapshot.is_live and bool(waits.wait(waits.LINGER_SECONDS, created, reader, now))
