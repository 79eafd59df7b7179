"""Models of the gateways. Each serves the routes that it last loaded, not the stored ones."""

from collections import defaultdict

from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, ISTIO_GATEWAY, SERVICE
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import stored_routes


class ObjectGateway:
    """Istio, or an implementation of Gateway API. It loads each route object after its own delay.

    While `is_away`, its controller neither loads nor reports anything.
    """

    def __init__(self, cluster, provider=""):
        self.is_away = False
        self.pending = {}
        self._cluster, self._api = cluster, cluster.api
        self._installation = cluster.installation
        self._provider = self._installation.providers[provider or self._installation.provider]
        self._kinds = set(self._provider.kinds) - {SERVICE}
        self._loaded, self._by_host, self._tables = {}, defaultdict(set), {}
        self._api.watchers.append(self._watch)

    def find_table(self, host):
        """Return the table of the loaded objects that name the host."""
        refs = tuple(sorted(self._by_host[host]))
        if refs not in self._tables:
            gateways = (*self._api.list_kind(GATEWAY), *self._api.list_kind(ISTIO_GATEWAY))
            snapshot = Snapshot.of((*gateways, *map(self._loaded.get, refs)))
            reader = Reader(snapshot, self._installation.settings, providers={})
            self._tables[refs] = self._provider.read(snapshot, reads=reader)
        return self._tables[refs]

    def list_loaded(self):
        return [host for host, refs in self._by_host.items() if refs]

    def load_stored(self):
        """Load the routes that were stored without a watch event."""
        for kind in self._kinds:
            for obj in self._api.list_kind(kind):
                self.pending[ref_of(obj)] = None
                self._load(ref_of(obj))

    def come_back(self):
        self.is_away = False
        for ref in self.pending:
            self._cluster.loop.call_later(self._cluster.timing.draw_load(), self._load, ref)

    def _watch(self, ref, obj, is_deleted):
        if ref.group_kind in self._kinds:
            if is_deleted or self._loaded.get(ref, {}).get("spec") != obj["spec"]:
                self._schedule(ref)
        elif ref.group_kind == SERVICE and HTTP_ROUTE in self._kinds:  # ResolvedRefs may change
            for route_ref, route in self._loaded.items():
                if ref in self._list_backends(route):
                    self._schedule(route_ref)

    def _schedule(self, ref):
        if ref not in self.pending:
            self.pending[ref] = None
            self._cluster.loop.call_later(self._cluster.timing.draw_load(), self._load, ref)

    def _load(self, ref):
        if self.is_away or ref not in self.pending:
            return
        del self.pending[ref]
        old, new = self._loaded.pop(ref, None), self._api.objects.get(ref)
        for host in self._list_hosts(old):
            self._by_host[host].discard(ref)
        for host in self._list_hosts(new):
            self._by_host[host].add(ref)
        if (old and old["spec"]) != (new and new["spec"]):
            self._tables = {refs: table for refs, table in self._tables.items() if ref not in refs}
            self._cluster.record_change()
        if new is not None:
            self._loaded[ref] = new
            if ref.group_kind == HTTP_ROUTE:
                self._report(new)

    def _report(self, route):
        is_resolved = all(ref in self._api.objects for ref in self._list_backends(route))
        observed = {"observedGeneration": route["metadata"]["generation"]}
        reason = "ResolvedRefs" if is_resolved else "BackendNotFound"
        conditions = [
            {"type": "Accepted", "status": "True", "reason": "Accepted", **observed},
            {"type": "ResolvedRefs", "status": str(is_resolved), "reason": reason, **observed},
        ]
        is_envoy_gateway = self._installation.name == "envoy_gateway"
        name = ENVOY_GATEWAY.controller if is_envoy_gateway else "example.test/gateway"
        parents = [
            {"parentRef": parent, "controllerName": name, "conditions": conditions}
            for parent in route["spec"]["parentRefs"]
        ]
        self._api.set_status(route, {"parents": parents}, "gateway")

    def _list_hosts(self, obj):
        return get_format(obj, self._installation.providers).list_hosts(obj) if obj else ()

    def _list_backends(self, route):
        namespace = ref_of(route).namespace
        return [
            Ref(*SERVICE, backend.get("namespace") or namespace, backend["name"])
            for rule in route["spec"]["rules"]
            for backend in rule.get("backendRefs") or ()
        ]


class Envoy:
    """The built-in gateway or the second hop, and the `RouteSink` of its xDS server.

    Envoy keeps its routes while there is no controller, and until a new one has all of them.
    """

    def __init__(self, cluster):
        self.loaded = {}
        self._cluster = cluster
        self._published, self._sent, self._waiting = {}, {}, {}
        self._requeue, self._is_complete = None, False
        self._tables = {}

    @property
    def has_unsent_routes(self):
        return self._published != self._sent

    @property
    def is_behind(self):
        return not self._is_complete or self._published != self.loaded

    def find_table(self, host):
        """Return the table of the loaded routes that name the host."""
        routes = tuple(
            route
            for found in self.loaded.values()
            for route in found
            if any(item.name == host for item in route.hosts())
        )
        key = tuple(map(id, routes))
        if key not in self._tables:  # the entry keeps its routes, so that no ID is reused
            provider = self._cluster.installation.providers["envoy"]
            self._tables[key] = provider.build_table(routes), routes
        return self._tables[key][0]

    def list_loaded(self):
        routes = (route for found in self.loaded.values() for route in found)
        return [host.name for route in routes for host in route.hosts()]

    def connect(self, requeue):
        self._requeue, self._published, self._waiting = requeue, {}, {}
        return self

    def disconnect(self):
        self._is_complete = False

    def set_routes(self, owner, routes, keep, *, hosts):
        if keep.retains_any and not routes and not keep.remove_public:
            routes = self.loaded.get(owner, ())
        if routes != self.get_routes(owner):
            self._published[owner] = routes
            self._published = {ref: found for ref, found in self._published.items() if found}
            self._schedule()

    def get_routes(self, owner):
        return self._published.get(owner, ())

    def forget(self, owner):
        if self._published.pop(owner, None):
            self._schedule()

    def complete(self):
        self._is_complete = True
        self._schedule()

    def has_unacked_routes(self, owner):
        is_unacked = self.get_routes(owner) != self.loaded.get(owner, ())
        if is_unacked:
            self._waiting[owner] = None
        return is_unacked

    def is_draining(self, owner, service):
        routes = (route for found in self.loaded.values() for route in found)
        is_routed = any(
            backend.service[2:] == service for backend in stored_routes.iter_route_backends(routes)
        )
        if is_routed:
            self._waiting[owner] = None
        return is_routed

    def _schedule(self):
        if self._is_complete:  # what has been sent arrives even if the controller crashes
            self._sent = dict(self._published)
            self._cluster.loop.call_later(self._cluster.timing.draw_xds(), self._load)

    def _load(self):
        if self.loaded == self._sent:
            return
        self.loaded = self._sent
        self._cluster.record_change()
        waiting, self._waiting = self._waiting, {}
        for owner in waiting:
            self._requeue(owner)
