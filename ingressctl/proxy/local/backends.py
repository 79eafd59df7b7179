"""Resolve route targets to local addresses: --backend, --run, EndpointSlices or echo servers."""

import re
import socket
from collections.abc import Iterable, Iterator

from ingressctl.api.records import Record
from ingressctl.core.model import External, Service
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.upstream.service_discovery import Address, EndpointSliceResolver
from ingressctl.proxy.local.command_backends import CommandBackends
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from ingressctl.proxy.local.graph_routers import RouterPool

_BACKEND = re.compile(
    r"(?P<name>[a-z0-9][-a-z0-9.]*?)(?:\.(?P<namespace>[a-z0-9][-a-z0-9]*))?"
    r"=(?P<host>\[[0-9a-fA-F:]+\]|[^\s:=]+):(?P<port>\d{1,5})"
)


class InvalidBackendError(ValueError):
    """An invalid ``--backend`` value. The message is user-facing."""


class Backend(Record):
    """A ``SERVICE[.NAMESPACE]=HOST:PORT`` override. An empty namespace matches all."""

    name: str
    namespace: str
    addresses: tuple[Address, ...]

    def matches(self, service: Service) -> bool:
        """Return whether this backend receives the Service's requests."""
        return self.name == service.name and self.namespace in ("", service.namespace)


def parse(text: str) -> Backend:
    """Parse a ``--backend`` value and resolve its host. Raises InvalidBackendError."""
    match = _BACKEND.fullmatch(text.strip())
    if match is None:
        raise InvalidBackendError(f"{text!r} is not SERVICE[.NAMESPACE]=HOST:PORT")
    port = int(match["port"])
    if not 0 < port < 65536:
        raise InvalidBackendError(f"{text!r}: port {port} is not between 1 and 65535")
    host = match["host"].strip("[]")
    try:
        resolved = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    except OSError:
        raise InvalidBackendError(
            f"{text!r}: cannot resolve host {host!r}; use an IP address or a resolvable name"
        ) from None
    addresses = dict.fromkeys(Address(str(item[4][0]), port) for item in resolved)
    # Use only the IPv4 addresses if there are any, because local servers often lack IPv6.
    ipv4 = [address for address in addresses if ":" not in address.host]
    return Backend(match["name"], match["namespace"] or "", tuple(ipv4 or addresses))


class LocalFacts(Record):
    """Backend addresses and protocols from the snapshot, with command-line overrides."""

    snapshot: EndpointSliceResolver
    backends: tuple[Backend, ...] = ()
    stubs: EchoServers | None = None
    routers: RouterPool | None = None
    commands: CommandBackends | None = None

    def h2(self, service: Service, port: int) -> bool:
        """Return whether the Service port uses HTTP/2. Overrides do not change this."""
        return self.snapshot.h2(service, port)

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        """Resolve a target by --backend, --run, graph router, EndpointSlices, then echo server."""
        if isinstance(target, External):
            return ()
        override = next((item for item in self.backends if item.matches(target)), None)
        if override is not None:
            return override.addresses
        return (
            self._find_process_address(target)
            or self.snapshot.addresses(target, port)
            or self._find_echo_address(target, port)
        )

    def needs_echo_server(self, service: Service, port: int) -> bool:
        """Return whether nothing else serves the Service port."""
        overridden = any(item.matches(service) for item in self.backends)
        is_local = self._find_process_address(service)
        return not (overridden or is_local or self.snapshot.addresses(service, port))

    def _find_process_address(self, service: Service) -> tuple[Address, ...]:
        found = (pool.get_address(service) for pool in (self.commands, self.routers) if pool)
        return tuple(address for address in found if address)[:1]

    def _find_echo_address(self, service: Service, port: int) -> tuple[Address, ...]:
        if self.stubs is None:
            return ()
        choices = (EchoIdentity(service.name, service.namespace, port, h2) for h2 in (False, True))
        found = (self.stubs.get_address(identity) for identity in choices)
        return tuple(address for address in found if address)[:1]


def list_echo_identities(
    upstreams: Iterable[names.Upstream], facts: LocalFacts
) -> Iterator[EchoIdentity]:
    """Yield the identity of each echo server that the upstreams need."""
    for target, port, h2, *_ in upstreams:
        if isinstance(target, Service) and facts.needs_echo_server(target, port):
            yield EchoIdentity(target.name, target.namespace, port, h2)


def list_unused(upstreams: Iterable[names.Upstream], facts: LocalFacts) -> Iterator[str]:
    """Yield ``SERVICE[.NAMESPACE]`` for each --backend that no route targets."""
    services = [target for target, *_ in upstreams if isinstance(target, Service)]
    for backend in facts.backends:
        if not any(backend.matches(service) for service in services):
            yield f"{backend.name}.{backend.namespace}" if backend.namespace else backend.name


def list_unserved(upstreams: Iterable[names.Upstream], facts: LocalFacts) -> Iterator[str]:
    """Yield ``SERVICE.NAMESPACE:PORT`` for each target that has no address."""
    for target, port, *_ in upstreams:
        if isinstance(target, Service) and not facts.addresses(target, port):
            yield f"{target.name}.{target.namespace}:{port}"
