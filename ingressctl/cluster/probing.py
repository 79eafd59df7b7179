"""Send the requests of `ingressctl probe` at a bounded rate, and look up hosts in DNS."""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Callable, Collection, Mapping, Sequence

from yarl import URL

from ingressctl import __version__
from ingressctl.api.comparison.responses import Response
from ingressctl.api.records import Record, replace
from ingressctl.cluster.comparison.sender import Endpoint, Sender
from ingressctl.core.table import Request
from ingressctl.plan.probe import observations
from ingressctl.plan.probe.observations import Observation, Outcome, Signature
from ingressctl.plan.probe.probes import KNATIVE_HEADERS, Probe

CONCURRENCY = 16
"""The requests in progress at each port of an address."""
MAX_BODY_BYTES = 64 << 10
MAX_SILENT = 8
"""A port is given up if this many requests fail to connect or time out before any succeeds."""
RETRY_SECONDS = 2.0
"""A gateway may need a second to load a route that is already reported as ready."""

_CONTROL_LABEL = "ingressctl-probe-no-such-host"
_USER_AGENT = {"User-Agent": f"ingressctl-probe/{__version__}"}
_TRANSIENT = (
    Outcome.NO_ROUTE,
    Outcome.SERVER_ERROR,
    Outcome.NO_RESPONSE,
    Outcome.TIMEOUT,
    Outcome.THROTTLED,
)


class Options(Record):
    """How to send the probes. `rate` is per second, for each port of an address."""

    rate: float
    response_seconds: float
    tls: ssl.SSLContext | bool
    wakes: bool


def create_sender(response_seconds: float) -> Sender:
    """Return a client that reads little, and makes a new connection for each request."""
    return Sender((), response_seconds, MAX_BODY_BYTES, reuses_connections=False)


async def send_all(
    probes: Sequence[Probe], options: Options, on_done: Callable[[], object]
) -> list[Observation]:
    """Return an observation for each probe. `on_done` is called after each first attempt."""
    by_origin: dict[str, list[Probe]] = {}
    for probe in probes:
        if probe.origin:
            by_origin.setdefault(probe.origin, []).append(probe)
    async with create_sender(options.response_seconds) as sender:
        ports = [_Port(own, sender, options) for own in by_origin.values()]
        signatures = await asyncio.gather(*(port.sign_unknown_host() for port in ports))
        controls: dict[str, set[Signature]] = {port.address: set() for port in ports}
        for port, signature in zip(ports, signatures, strict=True):
            controls[port.address].update(filter(None, [signature]))
        await asyncio.gather(*(port.run(controls[port.address], on_done) for port in ports))
    observed = {probe: item for port in ports for probe, item in port.observed.items()}
    return [observed.get(probe, observations.NOT_SENT) for probe in probes]


class _Port:
    """Sends the probes for one port of an address."""

    def __init__(self, probes: Sequence[Probe], sender: Sender, options: Options) -> None:
        self._probes, self._sender, self._options = probes, sender, options
        self._origin, self.address = URL(probes[0].origin), str(probes[0].address)
        self._sample = min(probes, key=lambda item: (item.url.is_in_cluster, item.url.is_private))
        self._next_turn = 0.0
        self._silences: list[Response] = []
        self._has_responded = False
        self.observed: dict[Probe, Observation] = {}

    async def run(self, controls: Collection[Signature], on_done: Callable[[], object]) -> None:
        """Fill `observed`, with a second attempt for each URL that does not answer."""
        await self._send_each(self._probes, controls, on_done)
        required = (probe for probe in self._probes if probe.is_required and not probe.is_witness)
        failed = [probe for probe in required if self.observed[probe].outcome in _TRANSIENT]
        if failed and self._has_responded:
            await asyncio.sleep(RETRY_SECONDS)
            await self._send_each(failed, controls, lambda: None)

    async def _send_each(
        self,
        probes: Sequence[Probe],
        controls: Collection[Signature],
        on_done: Callable[[], object],
    ) -> None:
        pending = iter(probes)

        async def work() -> None:
            for probe in pending:
                self.observed[probe] = await self._observe(probe, controls)
                on_done()

        await asyncio.gather(*(work() for _ in range(CONCURRENCY)))

    async def sign_unknown_host(self, path: str = f"/{_CONTROL_LABEL}") -> Signature | None:
        """Return how the port treats a host without a route, in the domain of the public ones."""
        domain = self._sample.url.host.partition(".")[2] or "invalid"
        request = replace(self._sample.request, host=f"{_CONTROL_LABEL}.{domain}", path=path)
        response = await self._send(request, KNATIVE_HEADERS, tls=False)
        return observations.sign(request, response) if response.status else None

    async def _observe(self, probe: Probe, controls: Collection[Signature]) -> Observation:
        """Send a probe. A bad certificate must not hide an open host, so it is sent regardless."""
        request, is_public = probe.request, not probe.url.is_private
        headers = {} if self._options.wakes else KNATIVE_HEADERS
        response = await self._send(request, headers, tls=is_public and self._options.tls)
        certificate_error = response.failure if response.is_untrusted else ""
        if certificate_error:
            response = await self._send(request, headers, tls=False)
        if response.is_timeout and not self._has_responded:  # a firewall drops the port's packets
            response = replace(response, is_timeout=False)
        observed = observations.observe(request, response, controls)
        # Another application's wildcard route may treat each path differently.
        if probe.expected.has_catch_all and observed.status and not observed.is_generic:
            same_path = filter(None, [await self.sign_unknown_host(request.path)])
            observed = observations.observe(request, response, [*controls, *same_path])
        return replace(observed, certificate_error=certificate_error)

    async def _send(
        self, request: Request, headers: Mapping[str, str], *, tls: ssl.SSLContext | bool
    ) -> Response:
        if not self._has_responded and len(self._silences) >= MAX_SILENT:
            return self._silences[0]
        now = asyncio.get_running_loop().time()
        turn = max(now, self._next_turn)
        self._next_turn = turn + 1 / self._options.rate
        await asyncio.sleep(turn - now)
        endpoint = Endpoint(self._origin, request.host, {}, {**_USER_AGENT, **headers}, tls)
        response = await self._sender.fetch(endpoint, request.method, request.path)
        if response.is_unreachable or response.is_timeout:
            self._silences.append(response)
        else:
            self._has_responded = True
        return response


async def resolve(hosts: Collection[str], seconds: float) -> dict[str, frozenset[str]]:
    """Return the addresses of each host, and its canonical name if that is another one."""
    limit = asyncio.Semaphore(4)  # fewer than the resolver's threads, so no lookup waits for one

    async def look_up(host: str) -> frozenset[str]:
        loop = asyncio.get_running_loop()
        try:
            async with limit, asyncio.timeout(seconds):
                found = await loop.getaddrinfo(
                    host, None, type=socket.SOCK_STREAM, flags=socket.AI_CANONNAME
                )
        except (OSError, UnicodeError):
            return frozenset()
        aliases = {name for _, _, _, name, _ in found} - {"", host}
        return frozenset({*aliases, *(str(address[0]) for *_, address in found)})

    return dict(zip(hosts, await asyncio.gather(*map(look_up, hosts)), strict=True))
