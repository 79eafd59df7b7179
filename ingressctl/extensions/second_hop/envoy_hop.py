"""The second hop's Services, their ports, and the objects that they own.

Providers import this module, so it must not import the rest of the package.
"""

from collections.abc import Iterable

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.shared_objects import SharedObject
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

ENVOY = "envoy"
HTTP_PORT, GRPC_PORT = 80, 81
"""Both lead to the same listener. A gateway speaks HTTP/1.1 to the first, as WebSockets need."""

GRPC_TYPES = ("application/grpc", "application/grpc+proto")
"""The content types that go to `GRPC_PORT`. Some gateways match headers only by exact value."""


LABEL = "ingressctl.dev/second-hop"
"""Marks the objects that the controller writes in the hop's namespace."""
MODEL_HOST_PURPOSE = "model-host"
"""The value of `LABEL` on the route that all models share."""

CHART_VALUE = "gateway.secondHop.enabled"


class EnvoyHop(Value, frozen=True):
    """The Services of Envoy's public and cluster-local listeners."""

    public: Ref
    local: Ref

    @property
    def services(self) -> tuple[Ref, Ref]:
        """The public and the local Service."""
        return self.public, self.local

    @property
    def public_entry(self) -> GatewayRef:
        """The public listener's name in route tables."""
        return GatewayRef("gateway", f"{self.public.namespace}/{self.public.name}")

    @property
    def local_entry(self) -> GatewayRef:
        """The cluster-local listener's name in route tables."""
        return GatewayRef("gateway", f"{self.local.namespace}/{self.local.name}", reach="local")

    def serves(self, route: Route) -> bool:
        """Return whether a route is one that Envoy serves as the hop."""
        own = {self.public_entry, self.local_entry}
        return any(not own.isdisjoint(group.entries) for group in route.groups)


def load(reader: Reader) -> EnvoyHop | None:
    """Return the configured hop, or None. --second-hop takes precedence over the ConfigMap."""
    settings = reader.settings
    if not settings.controller.routes.has_providers:
        return None
    if settings.has_second_hop:
        name = settings.gateway_service
    else:
        text = reader.config(settings.config_namespace, configmaps.NAME, "ingress")
        name = configmaps.find_second_hop(text)
    if not name:
        return None
    public = Ref(*SERVICE, *name.split("/"))
    return EnvoyHop(public, public._replace(name=f"{public.name}-internal"))


def find(provider: str, reader: Reader) -> EnvoyHop | None:
    """Return the hop to which a provider's gateway can forward, or None."""
    can_forward = find_traits(provider, reader).forwards_to_hop
    return load(reader) if can_forward and ENVOY in reader.providers else None


def reaches_model_host(provider: str, reader: Reader) -> bool:
    """Return whether a provider's requests can be routed by model, by itself or at the hop."""
    traits = find_traits(provider, reader)
    return traits.has_model_host or (traits.forwards_to_hop and load(reader) is not None)


def is_hop(service: Ref, reader: Reader) -> bool:
    """Return whether a Service is one of the hop's."""
    hop = load(reader)
    return hop is not None and service in hop.services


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
    """Label an object with its purpose, and let Kubernetes delete it with the hop's Service."""
    meta = {key: value for key, value in obj["metadata"].items() if key != "ownerReferences"}
    meta["labels"] = {**meta.get("labels", {}), LABEL: purpose}
    if uid := uid_of(reader.get(hop.public) or {}):
        owner = {"apiVersion": "v1", "kind": "Service", "name": hop.public.name, "uid": uid}
        meta["ownerReferences"] = [owner]
    return SharedObject({**obj, "metadata": meta}, (LABEL,))
