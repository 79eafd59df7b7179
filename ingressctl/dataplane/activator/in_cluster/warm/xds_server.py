"""Serve incremental xDS to the one Envoy beside the activator."""

import asyncio
import itertools
import logging
from collections.abc import Callable, Hashable, Mapping

from envoy.service.discovery.v3.discovery_pb2 import DeltaDiscoveryRequest, DeltaDiscoveryResponse

from ingressctl.dataplane.activator.grpc_server import Call
from ingressctl.providers.envoy.activation.warm_resources import Resource, ResourceId, Resources
from ingressctl.providers.envoy.names import CLUSTER, ENDPOINTS, ROUTES, SCOPE

LINGER_SECONDS = 10
"""A cluster outlives its routes by this long, because their requests need it for a retry."""

_TYPES = (CLUSTER, ENDPOINTS, SCOPE, ROUTES)
_WILDCARD_TYPES = (CLUSTER, SCOPE)
"""Envoy gets all resources of these types, and subscribes to those that they refer to."""

_POLL_SECONDS = 0.05

_log = logging.getLogger(__name__)


class _Session:
    """Tracks what Envoy has on one stream, and sends it what is missing."""

    def __init__(self, call: Call, resources: Mapping[ResourceId, Resource]) -> None:
        self._call, self._resources = call, resources
        self._started: set[str] = set()
        self._subscribed: set[ResourceId] = set()
        self._accepted: set[ResourceId] = set()
        self._outdated = set(resources)
        self._unanswered: dict[str, list[ResourceId]] = {}
        self._unanswered_removals: dict[str, list[ResourceId]] = {}
        self._nonces = map(str, itertools.count())
        self._is_scheduled = False

    def handle_request(self, request: DeltaDiscoveryRequest) -> None:
        """Apply Envoy's subscriptions, and its answer to an update."""
        kind = request.type_url
        sent = self._unanswered.pop(request.response_nonce, ())
        self._unanswered_removals.pop(request.response_nonce, None)
        if request.HasField("error_detail"):
            keys = {"type": kind, "error": request.error_detail.message}
            _log.error("Envoy rejected an update of the warm routes", extra={"keys": keys})
        else:
            self._accepted.update(
                resource_id for resource_id in sent if resource_id in self._resources
            )
        if kind not in _WILDCARD_TYPES:
            removed = {ResourceId(kind, name) for name in request.resource_names_unsubscribe}
            added = {ResourceId(kind, name) for name in request.resource_names_subscribe}
            self._subscribed -= removed
            self._subscribed |= added
            self._outdated |= added
        if kind not in self._started:
            self._started.add(kind)
            self._send(kind, even_if_empty=kind in _WILDCARD_TYPES)
        self._schedule()

    def invalidate(self, resource: ResourceId) -> None:
        """Send a resource that changed, or its removal."""
        self._outdated.add(resource)
        if resource not in self._resources:
            self._accepted.discard(resource)
        self._schedule()

    def is_removing(self, resource: ResourceId) -> bool:
        """Return whether Envoy has yet to confirm that it dropped a removed resource."""
        return any(resource in ids for ids in (self._outdated, *self._unanswered_removals.values()))

    def _schedule(self) -> None:
        if self._outdated and not self._is_scheduled:
            self._is_scheduled = True
            asyncio.get_running_loop().call_soon(self._send_all)

    def _send_all(self) -> None:
        self._is_scheduled = False
        for kind in filter(self._started.__contains__, _TYPES):
            self._send(kind)

    def _send(self, kind: str, *, even_if_empty: bool = False) -> None:
        nonce, sent = next(self._nonces), []
        response = DeltaDiscoveryResponse(type_url=kind, nonce=nonce)
        for resource_id in [item for item in self._outdated if item.type_url == kind]:
            resource = self._resources.get(resource_id)
            if resource is None:
                if kind in _WILDCARD_TYPES:
                    response.removed_resources.append(resource_id.name)
                    self._unanswered_removals.setdefault(nonce, []).append(resource_id)
            elif kind in _WILDCARD_TYPES or resource_id in self._subscribed:
                if not resource.needs <= self._accepted:
                    continue
                body = {"type_url": kind, "value": resource.body}
                response.resources.add(name=resource_id.name, version=nonce, resource=body)
                sent.append(resource_id)
            self._outdated.remove(resource_id)
        if sent or response.removed_resources or even_if_empty:
            self._unanswered[nonce] = sent
            self._call.write(response.SerializeToString())


class XdsServer:
    """Holds the resources of each owner.

    An Envoy that has routes from a previous process keeps them until `is_synced` is true.
    `on_new_envoy` is called for an Envoy that has none.
    """

    def __init__(self, is_synced: Callable[[], bool], on_new_envoy: Callable[[], None]) -> None:
        self._is_synced, self._on_new_envoy = is_synced, on_new_envoy
        self._resources: Resources = {}
        self._owned: dict[Hashable, frozenset[ResourceId]] = {}
        self._lingering: dict[ResourceId, asyncio.TimerHandle] = {}
        self._sessions: set[_Session] = set()

    def publish(self, owner: Hashable, resources: Resources) -> None:
        """Replace the resources of an owner."""
        for resource_id in self._owned.pop(owner, frozenset()) - resources.keys():
            self._retire(resource_id)
        if resources:
            self._owned[owner] = frozenset(resources)
        for resource_id, resource in resources.items():
            if timer := self._lingering.pop(resource_id, None):
                timer.cancel()
            if self._resources.get(resource_id) != resource:
                self._resources[resource_id] = resource
                self._invalidate(resource_id)

    def is_removed(self, resource: ResourceId) -> bool:
        """Return whether Envoy has confirmed that it dropped a resource."""
        is_removing = any(session.is_removing(resource) for session in self._sessions)
        return bool(self._sessions) and not is_removing and resource not in self._resources

    async def handle(self, call: Call) -> None:
        """Serve a stream until it ends."""
        session, has_seen_scopes = _Session(call, self._resources), False
        self._sessions.add(session)
        try:
            while True:
                request = DeltaDiscoveryRequest.FromString(await call.read())
                kind, inherited = request.type_url, request.initial_resource_versions
                while inherited and not self._is_synced():
                    await asyncio.sleep(_POLL_SECONDS)
                if kind == SCOPE and not has_seen_scopes:
                    has_seen_scopes = True
                    if not inherited:
                        self._on_new_envoy()
                for resource_id in (ResourceId(kind, name) for name in inherited):
                    if resource_id not in self._resources:
                        self._retire(resource_id)
                session.handle_request(request)
        finally:
            self._sessions.remove(session)

    def _retire(self, resource: ResourceId) -> None:
        if resource.type_url in (SCOPE, ROUTES):
            self._remove(resource)
        elif resource not in self._lingering:
            loop = asyncio.get_running_loop()
            self._lingering[resource] = loop.call_later(LINGER_SECONDS, self._remove, resource)

    def _remove(self, resource: ResourceId) -> None:
        self._lingering.pop(resource, None)
        self._resources.pop(resource, None)
        self._invalidate(resource)

    def _invalidate(self, resource: ResourceId) -> None:
        for session in self._sessions:
            session.invalidate(resource)
