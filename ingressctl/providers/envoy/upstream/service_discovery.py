"""Resolve route backends to their protocols and endpoint addresses.

The provider does no I/O, so this data comes from a snapshot or from the flags of `up`.
"""

from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple, Protocol

import msgspec

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import ENDPOINT_SLICE, SERVICE
from ingressctl.core.model import External, Service
from ingressctl.core.routing.service_protocols import is_h2, list_ports
from ingressctl.core.snapshot import Snapshot

SERVICE_NAME = "kubernetes.io/service-name"
KNATIVE_H2C_PORT = 81

UNDECLARED_PORT = 0
"""Stands for a port that the Service does not have. Kourier connects to port 80 of its pods."""


class Address(NamedTuple):
    """An endpoint's IP address and port."""

    host: str
    port: int


class BackendResolver(Protocol):
    """A source of protocols and endpoints for backends."""

    def h2(self, service: Service, port: int) -> bool:
        """Return whether the port uses cleartext HTTP/2 (gRPC, h2c)."""
        ...

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        """Return the target's endpoints, if any."""
        ...


class NullResolver:
    """A resolver without endpoints, for evaluating routes without serving traffic."""

    def h2(self, service: Service, port: int) -> bool:
        """Assume HTTP/1.1."""
        return False

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        """Return no endpoints."""
        return ()


class EndpointSliceResolver(Record):
    """A resolver backed by Services and EndpointSlices.

    Slices are indexed once. Call `handle_change` to keep the index current with a live store.
    """

    snapshot: Snapshot
    _slices: dict[Service, dict[Ref, None]] = msgspec.field(default_factory=dict)
    _services: dict[Ref, Service] = msgspec.field(default_factory=dict)
    uses_cluster_ips: bool = False
    """Whether a Service's own address stands for its endpoints, as a sidecar requires."""

    @classmethod
    def of(cls, snapshot: Snapshot, *, uses_cluster_ips: bool = False) -> EndpointSliceResolver:
        """Build a resolver from a snapshot."""
        resolver = cls(snapshot, uses_cluster_ips=uses_cluster_ips)
        for obj in snapshot.list(ENDPOINT_SLICE):
            resolver._index_slice(ref_of(obj), obj)
        return resolver

    def handle_change(self, ref: Ref) -> tuple[Service, ...]:
        """Process a changed Service or EndpointSlice and return the affected Services."""
        if ref.kind == "Service":
            return (Service(ref.namespace, ref.name),)
        before = self._services.get(ref)
        after = self._index_slice(ref, self.snapshot.get(ref))
        return tuple(dict.fromkeys(service for service in (before, after) if service is not None))

    def _index_slice(self, ref: Ref, obj: Raw | None) -> Service | None:
        """Index a slice by its Service, or remove it if `obj` is None."""
        before = self._services.pop(ref, None)
        if before is not None:
            self._slices[before].pop(ref, None)
        if obj is None:
            return None
        service = Service(ref.namespace, labels_of(obj).get(SERVICE_NAME, ""))
        self._services[ref] = service
        self._slices.setdefault(service, {})[ref] = None
        return service

    def h2(self, service: Service, port: int) -> bool:
        """Detect HTTP/2 from appProtocol or the port name, as KServe and Istio do.

        Revision Services are often missing from the snapshot, so Knative's h2c port is the
        fallback.
        """
        obj = self.snapshot.get(Ref(*SERVICE, service.namespace, service.name))
        if obj is None:
            return port == KNATIVE_H2C_PORT
        return any(
            is_h2(item, service.name) for item in list_ports(obj) if item.get("port") == port
        )

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        """Return the ready endpoints of a Service port.

        As in Kubernetes, terminating endpoints that are still serving are used if none is ready.
        """
        if isinstance(target, External):
            return ()
        service = self.snapshot.get(Ref(*SERVICE, target.namespace, target.name)) or {}
        cluster_ip = (service.get("spec") or {}).get("clusterIP") or "None"
        if self.uses_cluster_ips and cluster_ip != "None":
            return (Address(cluster_ip, port),)
        service_port = next(
            (item for item in list_ports(service) if item.get("port") == port), None
        )
        refs = sorted(self._slices.get(target, ()))
        slices = [obj for ref in refs if (obj := self.snapshot.get(ref)) is not None]
        for is_eligible in (is_ready, _is_draining):
            found = (
                address
                for obj in slices
                for address in _iter_slice_addresses(obj, service_port, is_eligible, port=port)
            )
            if addresses := tuple(dict.fromkeys(found)):
                return addresses
        return ()


def is_ready(conditions: Mapping[str, Any]) -> bool:
    """Return whether an endpoint is ready, treating an unset condition as ready."""
    return conditions.get("ready") is not False


def _is_draining(conditions: Mapping[str, Any]) -> bool:
    return bool(conditions.get("terminating") and conditions.get("serving"))


def _iter_slice_addresses(
    obj: Raw,
    service_port: Mapping[str, Any] | None,
    is_eligible: Callable[[Mapping[str, Any]], bool],
    *,
    port: int,
) -> Iterator[Address]:
    number = _find_slice_port(obj, service_port, port)
    if not number or obj.get("addressType") == "FQDN":  # EDS accepts only IP addresses
        return
    for endpoint in obj.get("endpoints") or ():
        if not is_eligible(endpoint.get("conditions") or {}):
            continue
        for address in endpoint.get("addresses") or ():
            yield Address(str(address), number)


def _find_slice_port(obj: Raw, service_port: Mapping[str, Any] | None, port: int) -> int:
    """Match a slice port by name, then by number, and fall back to its only port."""
    ports = tuple(obj.get("ports") or ())
    name = str((service_port or {}).get("name") or "")
    target = (service_port or {}).get("targetPort") or port or 80
    if not ports:  # the slice covers all ports
        return target if isinstance(target, int) else 0
    for item in ports:
        if str(item.get("name") or "") == name and (name or service_port is not None):
            return int(item.get("port") or 0)
    for item in ports:
        if item.get("port") == target:
            return int(target)
    return int(ports[0].get("port") or 0) if len(ports) == 1 else 0
