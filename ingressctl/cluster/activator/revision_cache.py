"""Watch the objects that the activator needs, and keep only the few fields that it uses."""

import asyncio
import logging
from collections.abc import Callable, Sequence
from functools import partial

from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.cluster.cache.informers import Informer, InformerState, InformerTiming
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.kinds import Resource
from ingressctl.core.store import serialization
from ingressctl.core.store.serialization import StoreItem
from ingressctl.extensions.serving import resources
from ingressctl.extensions.serving.activator import parsing
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    Position,
    PrivateService,
    RevisionKey,
    RevisionState,
)

_CONFIG_MAP = Resource("", "ConfigMap", "configmaps", ("v1",))
_NETWORK_CONFIG = "config-network"
_PRIVATE = f"{keys.SERVICE_TYPE}=Private"
_PUBLIC = f"{keys.SERVICE_TYPE}=Public"
_TIMING = InformerTiming(max_retry=5)
"""A stale cache hides new pods, so the watches reconnect sooner than the controller's."""

_log = logging.getLogger(__name__)


class _Index[T]:
    """An informer handler that parses the objects of one kind and groups them by revision.

    If `parse` returns None, the object's previous value is kept.
    """

    def __init__(
        self, parse: Callable[[Raw], T | None], on_change: Callable[[RevisionKey], None]
    ) -> None:
        self._parse, self._on_change = parse, on_change
        self._keys: dict[Ref, RevisionKey] = {}
        self.values: dict[RevisionKey, dict[str, T]] = {}

    def find(self, key: RevisionKey) -> T | None:
        """Return the value of a revision's only object."""
        return next(iter(self.values.get(key, {}).values()), None)

    def put(self, item: StoreItem, *, allow_older: bool = False) -> None:
        """Parse an added or modified object."""
        obj = serialization.deserialize(item)
        ref = ref_of(obj)
        try:
            value = self._parse(obj)
        except AttributeError, TypeError:
            _log.warning("ignoring a malformed object", extra={"keys": {"object": str(ref)}})
            return
        if value is None:
            return
        key = self._keys.setdefault(ref, _find_revision(obj))
        self.values.setdefault(key, {})[ref.name] = value
        self._on_change(key)

    def remove(self, ref: Ref, version: str) -> None:
        """Forget a deleted object."""
        if key := self._keys.pop(ref, None):
            del self.values[key][ref.name]
            if not self.values[key]:
                del self.values[key]
            self._on_change(key)

    def known(self, resource: Resource, namespace: str, selector: str) -> tuple[Ref, ...]:
        """Return the objects in a namespace, or all of them."""
        return tuple(ref for ref in self._keys if namespace in ("", ref.namespace))

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        """Log a watch that stopped working."""
        if state != "live":
            fields = {"kind": informer.resource.kind, "state": state, "error": message}
            _log.warning("cannot watch a resource", extra={"keys": fields})


def _find_revision(obj: Raw) -> RevisionKey:
    """Return the key of the revision that an object belongs to.

    A ServerlessService has its revision's name, and labels its Services with it.
    """
    ref = ref_of(obj)
    owner = None if ref.kind == "Revision" else labels_of(obj).get(keys.SERVERLESS_SERVICE)
    return RevisionKey(ref.namespace, owner or ref.name)


def _parse_config_map(obj: Raw) -> MeshConfig | None:
    is_relevant = ref_of(obj).name == _NETWORK_CONFIG
    return parsing.parse_mesh_config(obj) if is_relevant else None


class RevisionCache:
    """Implements `RevisionSource`. While the API server is down, the last state is served."""

    def __init__(self, own_ip: str, knative_namespace: str, namespaces: Sequence[str]) -> None:
        self._namespaces = tuple(dict.fromkeys(namespaces)) or ("",)
        self._config_key = RevisionKey(knative_namespace, _NETWORK_CONFIG)
        self._subscribers: list[Callable[[RevisionKey], None]] = []
        self._informers: list[Informer] = []
        self._is_synced = False
        self._specs = _Index(parsing.parse_revision, self._notify)
        self._slices = _Index(parsing.parse_endpoint_slice, self._notify)
        self._services = _Index(parsing.parse_private_service, self._notify)
        # An activator that leaves the Endpoints keeps its share for the requests that it holds.
        self._positions = _Index(
            lambda endpoints: parsing.find_position(endpoints, own_ip), self._notify
        )
        self._configs = _Index(_parse_config_map, self._handle_config_change)

    @property
    def is_synced(self) -> bool:
        """Whether every kind has been listed once, in all namespaces that can be read."""
        if not self._is_synced:
            states = {informer.state for informer in self._informers}
            self._is_synced = states - {"isolated"} == {"live"}
        return self._is_synced

    def get(self, key: RevisionKey) -> RevisionState | None:
        """Return a revision's state, or None if it does not exist."""
        spec = self._specs.find(key)
        if spec is None:
            return None
        return RevisionState(
            spec,
            parsing.merge_pods(self._slices.values.get(key, {}).values()),
            self._services.find(key) or PrivateService(),
            self._positions.find(key) or Position(),
            self._configs.find(self._config_key) or MeshConfig(),
        )

    def subscribe(self, on_change: Callable[[RevisionKey], None]) -> None:
        """Call `on_change` whenever the state of a revision may have changed."""
        self._subscribers.append(on_change)

    async def run(self, client: RestClient) -> None:
        """Watch until cancelled."""
        config = Informer(client, _CONFIG_MAP, self._config_key.namespace, self._configs, _TIMING)
        self._informers = [config]
        for namespace in self._namespaces:
            # One team's namespace may be isolated, but a cluster-wide watch may not.
            is_healthy = (lambda: config.state == "live") if namespace else None
            create = partial(Informer, client, is_server_healthy=is_healthy)
            self._informers += [
                create(resources.REVISION, namespace, self._specs, _TIMING),
                create(resources.ENDPOINT_SLICE, namespace, self._slices, _TIMING, _PRIVATE),
                create(resources.SERVICE, namespace, self._services, _TIMING, _PRIVATE),
                create(resources.ENDPOINTS, namespace, self._positions, _TIMING, _PUBLIC),
            ]
        async with asyncio.TaskGroup() as tasks:
            for informer in self._informers:
                tasks.create_task(informer.run(asyncio.Event()))

    def _notify(self, key: RevisionKey) -> None:
        for on_change in self._subscribers:
            on_change(key)

    def _handle_config_change(self, _: RevisionKey) -> None:
        for revision in self._specs.values:
            self._notify(revision)
