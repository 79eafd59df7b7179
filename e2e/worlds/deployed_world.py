"""A random world deployed to the cluster, with its routes and test requests."""

import random
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime

from e2e import gateway_config
from e2e.bed import gateways
from e2e.worlds import isolation
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.cli import plugins
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import Explanation
from ingressctl.plan.simulate import engine
from ingressctl.sources.knative.prediction import traffic
from tests import worlds

PROVIDERS = plugins.load_providers()
ROUTE_PROVIDERS = ("istio", "gateway_api")
"""Both providers render each world's routes, for gateways on different ports."""

REVISION_PORTS = (80, 81)

KINDS: tuple[Kind, ...] = (
    ("", "Service"),
    ("serving.kserve.io", "InferenceService"),
    ("serving.knative.dev", "Service"),
    ("networking.istio.io", "VirtualService"),
    ("networking.istio.io", "Gateway"),
    ("gateway.networking.k8s.io", "HTTPRoute"),
    ("gateway.networking.k8s.io", "Gateway"),
    ("gateway.networking.k8s.io", "GatewayClass"),
    ("gateway.networking.k8s.io", "ReferenceGrant"),
)
"""The kinds that `explain` needs, which are read back from the API server."""


@dataclass(frozen=True, slots=True)
class Listener:
    """An Envoy listener, with the matching gateway and port to pass to `explain`."""

    name: str
    listener: int
    entry: str
    port: int = 0

    def set_port(self, request: Request) -> Request:
        """Return a copy of the request with this listener's port."""
        return replace(request, port=self.port)


VIRTUAL_SERVICES = Listener("VirtualServices", gateways.PLAIN, f"gateway {gateway_config.PUBLIC}")
INSIDE = Listener("local gateway", gateways.LOCAL, f"gateway {gateway_config.LOCAL}")
HTTP_ROUTES = Listener(
    "HTTPRoutes",
    gateway_config.KSERVE_PORT,
    f"gateway {gateway_config.KSERVE}",
    port=gateway_config.KSERVE_PORT,
)


@dataclass(slots=True)
class DeployedWorld:
    """One world. `stored` holds its objects as the API server returned them."""

    made: worlds.GeneratedCluster
    stored: list[Raw] = field(default_factory=list)

    @classmethod
    def of(cls, seed: int) -> DeployedWorld:
        """Generate the world for a seed, without storing it."""
        return cls(isolation.generate(seed))

    @property
    def configuration(self) -> list[Raw]:
        """The configuration objects, which are kept in memory."""
        return [obj for obj in self.made.objects if ref_of(obj).kind in isolation.IN_MEMORY_KINDS]

    @property
    def written(self) -> list[Raw]:
        """The objects to create in the cluster."""
        return [
            obj for obj in self.made.objects if ref_of(obj).kind not in isolation.IN_MEMORY_KINDS
        ]

    def snapshot(self, shared: Iterable[Raw]) -> Snapshot:
        """Return ingressctl's snapshot of this world, including the shared Gateways."""
        return Snapshot.of([*self.configuration, *shared, *self.stored])

    def routes(self, shared: Iterable[Raw]) -> Iterator[Raw]:
        """Yield both providers' routes, and net-istio's routes for Knative Services."""
        world = self.snapshot(shared)
        for provider in ROUTE_PROVIDERS:
            settings = Settings(provider=provider, assume="ready")
            now = datetime.now(UTC)
            result = engine.run(world, settings, now=now, providers=PROVIDERS)
            for step in result.steps:
                yield from step.output.objects
        yield from _build_knative_routes(world)

    def explained(self, request: Request, listener: Listener, shared: Iterable[Raw]) -> Explanation:
        """Return the explanation of a request that arrives at a listener."""
        return tracer.explain(
            listener.set_port(request),
            self.snapshot(shared),
            Settings(),
            via=listener.entry,
            providers=PROVIDERS,
        )

    def questions(self, count: int) -> Iterator[tuple[Listener, Request]]:
        """Yield `count` requests per public listener and half as many cluster-local ones.

        Half of the public requests use a host that the listener is known to serve.
        """
        rng = random.Random(f"hosts of {self.made.seed}")
        for number, request in enumerate(self.made.requests(count)):
            for listener in (VIRTUAL_SERVICES, HTTP_ROUTES):
                hosts = self._list_hosts(listener) if number % 2 else []
                yield listener, replace(request, host=rng.choice(hosts)) if hosts else request
        for request in self.made.local_requests(count // 2):
            yield INSIDE, request

    def _list_hosts(self, listener: Listener) -> list[str]:
        """Return the hosts of the routes that are bound to a listener."""
        gateway = listener.entry.partition(" ")[2]
        specs = [obj.get("spec") or {} for obj in self.stored]
        if listener is HTTP_ROUTES:
            return [host for spec in specs for host in spec.get("hostnames") or ()]
        bound = (spec for spec in specs if gateway in (spec.get("gateways") or ()))
        return [host for spec in bound for host in spec["hosts"]]


def _build_knative_routes(world: Snapshot) -> Iterator[Raw]:
    reads = Reader(world, Settings(), providers=PROVIDERS)
    for service in world.list(KNATIVE_SERVICE):
        route = traffic.build_route(service, reader=reads)
        if route is not None:
            yield from PROVIDERS["istio"].emit((route,), reads=reads).objects


def build_revision_services(routes: Iterable[Raw]) -> Iterator[Raw]:
    """Yield a Service for each revision that net-istio's VirtualServices target."""
    seen: set[Ref] = set()
    for obj in routes:
        for http in (obj.get("spec") or {}).get("http") or ():
            for backend in http.get("route") or ():
                ref = _find_revision(backend)
                if ref is not None and ref not in seen:
                    seen.add(ref)
                    yield _build_service(ref)


def _find_revision(backend: Mapping[str, object]) -> Ref | None:
    """Return a backend's Service if it has the Knative revision header, otherwise None."""
    if "Knative-Serving-Revision" not in str(backend.get("headers")):
        return None
    destination = backend["destination"]
    assert isinstance(destination, Mapping)
    name, namespace, *_ = str(destination["host"]).split(".")
    return Ref("", "Service", namespace, name)


def _build_service(ref: Ref) -> Raw:
    names = dict(zip(REVISION_PORTS, ("http", "http2"), strict=True))
    ports = [{"name": names[port], "port": port} for port in REVISION_PORTS]
    metadata = {"name": ref.name, "namespace": ref.namespace}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"ports": ports}}
