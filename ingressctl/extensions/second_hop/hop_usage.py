"""Decide whether an object's requests take the second hop, and when it can leave it."""

from collections.abc import Iterable
from datetime import datetime

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.model_host import lists_models
from ingressctl.api.refs import Owner, Raw, Ref, owner_of
from ingressctl.core import waits
from ingressctl.core.access import policy
from ingressctl.core.drift import managed_fields
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Access, Route
from ingressctl.core.passes import tenancy
from ingressctl.core.provider import Readiness
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record, stored_routes
from ingressctl.extensions.second_hop import envoy_hop, hop_routes
from ingressctl.extensions.second_hop.envoy_hop import EnvoyHop
from ingressctl.extensions.serving.resources import ENDPOINT_SLICE

UNAVAILABLE = "SecondHopUnavailable"

_SERVICE_LABEL = "kubernetes.io/service-name"


def select(obj: Raw, access: Access | None, provider: str, reader: Reader) -> EnvoyHop | None:
    """Return the hop to which the object's public hosts are forwarded, or None.

    Authentication takes the hop at once. Limits and models wait until it has a pod.
    """
    if access is None and not has_models(obj, reader):
        return None
    hop = envoy_hop.find(provider, reader)
    if hop is None or (access and access.requires_credentials):
        return hop
    return hop if is_served(obj, hop) or _has_pods(hop, reader) else None


def select_declared(obj: Raw, provider: str, reader: Reader) -> EnvoyHop | None:
    """Select the second hop by the object's own policy, for an object that inherits none."""
    if envoy_hop.find(provider, reader) is None:
        return None
    return select(obj, policy.read_declared(obj), provider, reader)


def has_models(obj: Raw, reader: Reader) -> bool:
    """Return whether the object asks for a model host that is configured."""
    return lists_models(obj) and bool(tenancy.get_model_host(reader))


def is_served(obj: Raw, hop: EnvoyHop) -> bool:
    """Return whether the object's record has routes at the hop."""
    return any(map(hop.serves, route_record.read(obj) or ()))


def list_forwarded(obj: Raw, reader: Reader) -> set[Ref]:
    """Return the hop's Services to which the object's stored route objects lead."""
    return list_hop_backends(stored_routes.list_objects(owner_of(obj), reader), reader)


def list_hop_backends(routes: Iterable[Raw], reader: Reader) -> set[Ref]:
    """Return the hop's Services to which these route objects lead."""
    backends = stored_routes.iter_object_backends(routes, reader.providers)
    return {backend.service for backend in backends if envoy_hop.is_hop(backend.service, reader)}


def is_bypassed(owner: Owner, hop: EnvoyHop, reader: Reader) -> bool:
    """Return whether one of the owner's stored routes serves a public host without the hop."""
    domain = reader.settings.cluster_domain
    stored = stored_routes.list_objects(owner, reader)
    formats = ((route, get_format(route, reader.providers)) for route in stored)
    return any(
        route_format.is_exposed(route, domain)
        and not route_format.forwards_only_to(route, hop.public)
        for route, route_format in formats
    )


def is_lingering(obj: Raw, hop: EnvoyHop, reader: Reader, now: datetime) -> bool:
    """Return whether a gateway may still forward an object that has left the hop."""
    if not is_served(obj, hop):
        return False
    if list_forwarded(obj, reader):
        reader.requeue_after(waits.LINGER_SECONDS)
        return True
    routes = stored_routes.list_objects(owner_of(obj), reader)
    written = max(filter(None, map(managed_fields.get_last_write_time, routes)), default=None)
    if waits.wait(waits.LINGER_SECONDS, written, reader, now):
        return True
    return waits.wait_for_gateways(routes, reader, now)


def is_warming(obj: Raw, deployment: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether the hop may not know a Deployment's pods yet.

    Envoy gets new weights from the controller at once, but its sidecar gets the endpoints later,
    from the mesh.
    """
    hop = envoy_hop.load(reader) if reader.snapshot.is_live else None
    if hop is None or not is_served(obj, hop):
        return False
    found = list_items(deployment.get("status"), "conditions")
    updates = (parse_timestamp(condition.get("lastUpdateTime")) for condition in found)
    updated = max(filter(None, updates), default=None)
    return bool(waits.wait(waits.WARMUP_SECONDS, updated, reader, now))


def check_readiness(obj: Raw, route: Route, provider: str, reader: Reader) -> Readiness:
    """Return whether the gateway has accepted what it gets for a route, and the hop has a pod."""
    hop = select_declared(obj, provider, reader)
    if hop is not None and any(group.has_public_entry for group in route.groups):
        if text := describe_outage(hop, reader):
            return Readiness.unready(UNAVAILABLE, text)
        route = hop_routes.build_outer(route, hop, find_traits(provider, reader))
    return reader.providers[provider].readiness(route, reads=reader)


def describe_outage(hop: EnvoyHop, reader: Reader) -> str:
    """Return why the hop cannot answer, or "" if it can."""
    text = f"route leads to the second hop, but {hop.public} has no ready pod"
    return "" if _has_pods(hop, reader) else text


def _has_pods(hop: EnvoyHop, reader: Reader) -> bool:
    if reader.settings.assume == "ready" or not presence.is_listed(ENDPOINT_SLICE.identity, reader):
        return True
    labels = {_SERVICE_LABEL: hop.public.name}
    kind, namespace = ENDPOINT_SLICE.identity, hop.public.namespace
    return any(reader.project_all(kind, namespace, _has_ready_endpoint, labels))


def _has_ready_endpoint(obj: Raw) -> bool:
    return any(
        (endpoint.get("conditions") or {}).get("ready") is not False
        for endpoint in obj.get("endpoints") or ()
    )
