"""Send the requests of `ingressctl probe` at a bounded rate, and look up hosts in DNS."""

import asyncio
import socket
import ssl
import sys
from collections.abc import Awaitable, Callable, Collection, Coroutine, Mapping, Sequence
from typing import Any

from yarl import URL

from ingressctl import __version__
from ingressctl.api.comparison.responses import Response
from ingressctl.api.records import Record, replace
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from ingressctl.core.table import Request
from ingressctl.plan.probe import observations, samples
from ingressctl.plan.probe.observations import Observation, Outcome, Signature
from ingressctl.plan.probe.probes import KNATIVE_HEADERS, Probe

if sys.platform == "win32":
    from asyncio import SelectorEventLoop as Loop
else:
    from uvloop import Loop  # it needs less CPU for each TLS connection

CONCURRENCY = 16
"""The requests in progress at each port of an address."""
MAX_BODY_BYTES = 64 << 10
MAX_SILENT = 8
"""A port is given up if this many requests fail to connect or time out before any succeeds."""
MAX_DROPPED = 3
"""A dropped connection shows that a host is closed only if it is dropped this often in a row."""
RETRY_SECONDS = 2.0
"""A gateway may need a second to load a route that is already reported as ready."""
MIN_RETRY_SAMPLES = 10
"""A URL that failed must then answer this often in a row, since one of its pods may be broken."""


_CONTROL_LABEL = "ingressctl-probe-no-such-host"
_USER_AGENT = {"User-Agent": f"ingressctl-probe/{__version__}"}


class Options(Record):
    """The options for sending probes. `rate` is per second, for each port of an address."""

    rate: float
    response_seconds: float
    tls: ssl.SSLContext | bool
    wakes: bool


class _TrackingLoop(Loop):
    """An event loop that knows its TLS connections, and ends those that are closing."""

    def __init__(self) -> None:
        super().__init__()
        self.connections: set[asyncio.Transport] = set()

    async def create_connection(self, *args: Any, **options: Any) -> Any:
        transport: Any  # uvloop's stubs declare it as a protocol
        transport, protocol = await super().create_connection(*args, **options)
        if options.get("ssl"):
            for finished in [item for item in self.connections if item.is_closing()]:
                finished.abort()
                self.connections.remove(finished)
            self.connections.add(transport)
        return transport, protocol


def run[T](requests: Coroutine[Any, Any, T]) -> T:
    """Run a coroutine as `asyncio.run` does, but leave no socket open.

    aiohttp forgets a TLS connection once it starts to close it, although the socket stays open
    until the server confirms that.
    """
    loop = _TrackingLoop()
    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        try:
            return runner.run(requests)
        finally:
            for transport in loop.connections:
                transport.abort()


def create_sender(response_seconds: float) -> Sender:
    """Return a client that reads little, and makes a new connection for each request."""
    return Sender((), response_seconds, MAX_BODY_BYTES, reuses_connections=False)


def build_control(request: Request) -> Request:
    """Return an anonymous GET for a host that has no route, in the domain of a request's host."""
    host = f"{_CONTROL_LABEL}.{request.bare_host.partition('.')[2] or 'invalid'}"
    return replace(request, method="GET", host=host, path=f"/{_CONTROL_LABEL}", headers={})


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
        public = min(probes, key=lambda item: (item.url.is_in_cluster, item.url.is_private))
        self._control = build_control(public.request)
        self._slots = asyncio.Semaphore(CONCURRENCY)
        self._next_turn = 0.0
        self._dropped: list[tuple[Probe, Observation]] = []
        """The requests that `_insist` repeated, each with the probe whose row reports it."""
        self._silences: list[Response] = []
        self._has_responded = False
        self.observed: dict[Probe, Observation] = {}

    async def run(self, controls: Collection[Signature], on_done: Callable[[], object]) -> None:
        """Fill `observed`, with a second sample for each URL that fails."""

        async def send(probe: Probe) -> None:
            self.observed[probe] = await self._sample(probe, controls, probe.sample_size)
            on_done()

        async def retry(probe: Probe) -> None:
            first = self.observed[probe]
            if first.outcome is Outcome.THROTTLED:
                second = samples.summarize(probe, [await self._observe(probe, controls)])
            else:
                size = max(2 * probe.sample_size, MIN_RETRY_SAMPLES)
                second = await self._sample(probe, controls, size)
            self.observed[probe] = samples.combine(first, second)

        await _run_each(send, self._probes)
        required = (probe for probe in self._probes if probe.is_required and not probe.is_witness)
        failed = [probe for probe in required if self.observed[probe].failures]
        if failed and self._has_responded:
            await asyncio.sleep(RETRY_SECONDS)
            await _run_each(retry, failed)
        for probe, dropped in self._dropped:
            self.observed[probe] = samples.combine(dropped, self.observed[probe])

    async def sign_unknown_host(self) -> Signature | None:
        """Return how the port treats a host without a route, in the domain of the public ones."""
        return await self._sign(self._probes[0], self._control)

    async def _sign(self, probe: Probe, request: Request) -> Signature | None:
        response, dropped = await self._insist(request, KNATIVE_HEADERS, tls=False)
        if not response.status:  # the gateway drops the connections for unknown hosts
            return None
        self._dropped += ((probe, item) for item in dropped)
        return observations.sign(request, response)

    async def _sample(
        self, probe: Probe, controls: Collection[Signature], size: int
    ) -> Observation:
        """Send one request, and then batches of them while all are answered."""
        seen = [await self._observe(probe, controls)]
        while missing := samples.count_missing(probe, seen, size):
            batch = (self._observe(probe, controls) for _ in range(min(missing, CONCURRENCY)))
            seen += await asyncio.gather(*batch)
        return samples.summarize(probe, seen)

    async def _observe(self, probe: Probe, controls: Collection[Signature]) -> Observation:
        """Send a probe. A bad certificate must not hide an open host, so it is sent regardless."""
        request, is_public = probe.request, not probe.url.is_private
        response = await self._fetch(probe, tls=is_public and self._options.tls)
        certificate_error = response.failure if response.is_untrusted else ""
        if certificate_error:
            response = await self._fetch(probe, tls=False)
        if response.is_timeout and not self._has_responded:  # a firewall drops the port's packets
            response = replace(response, is_timeout=False)
        observed = observations.observe(request, response, controls)
        observed = observations.identify(probe, response, observed)
        if _may_be_catch_all(probe, observed):
            similar = filter(None, [await self._sign(probe, self._build_similar(probe))])
            observed = observations.observe(request, response, [*controls, *similar])
            observed = observations.identify(probe, response, observed)
        return replace(observed, certificate_error=certificate_error)

    def _build_similar(self, probe: Probe) -> Request:
        """Return a probe's request as it would be for a service that does not exist."""
        url = probe.url
        start, name, end = url.prefix.rpartition(url.service.name)
        if not name:
            return replace(self._control, path=url.path)
        path = f"{start}{_CONTROL_LABEL}{end}{url.path.removeprefix(url.prefix)}"
        return replace(probe.request, path=path)

    async def _fetch(self, probe: Probe, *, tls: ssl.SSLContext | bool) -> Response:
        headers = {} if self._options.wakes or probe.url.is_standard else KNATIVE_HEADERS
        if probe.is_required and not probe.is_witness:  # `run` repeats its failures
            return await self._send(probe.request, headers, tls=tls)
        response, dropped = await self._insist(probe.request, headers, tls=tls)
        self._dropped += ((probe, item) for item in dropped)
        return response

    async def _insist(
        self, request: Request, headers: Mapping[str, str], *, tls: ssl.SSLContext | bool
    ) -> tuple[Response, list[Observation]]:
        """Repeat a request while its connection is dropped. Also return the earlier attempts."""
        dropped: list[Observation] = []
        response = await self._send(request, headers, tls=tls)
        while len(dropped) + 1 < MAX_DROPPED and observations.is_dropped(response):
            dropped.append(replace(observations.observe(request, response, ()), failures=1))
            response = await self._send(request, headers, tls=tls)
        return response, dropped

    async def _send(
        self, request: Request, headers: Mapping[str, str], *, tls: ssl.SSLContext | bool
    ) -> Response:
        async with self._slots:
            return await self._send_in_turn(request, headers, tls=tls)

    async def _send_in_turn(
        self, request: Request, headers: Mapping[str, str], *, tls: ssl.SSLContext | bool
    ) -> Response:
        if not self._has_responded and len(self._silences) >= MAX_SILENT:
            return self._silences[0]
        now = asyncio.get_running_loop().time()
        turn = max(now, self._next_turn)
        self._next_turn = turn + 1 / self._options.rate
        await asyncio.sleep(turn - now)
        headers = {**_USER_AGENT, **request.headers, **headers}
        endpoint = Endpoint(self._origin, request.host, {}, headers, tls)
        response = await self._sender.fetch(endpoint, request.method, request.path)
        if response.is_unreachable or response.is_timeout:
            self._silences.append(response)
        else:
            self._has_responded = True
        return response


async def _run_each(send: Callable[[Probe], Awaitable[None]], probes: Sequence[Probe]) -> None:
    pending = iter(probes)

    async def work() -> None:
        for probe in pending:
            await send(probe)

    await asyncio.gather(*(work() for _ in range(CONCURRENCY)))


def _may_be_catch_all(probe: Probe, observed: Observation) -> bool:
    """Return whether another application, which treats each path differently, may have answered."""
    if not observed.status or observed.is_generic or observed.is_from_model:
        return False
    is_unexpected = not probe.expected.is_served and observed.outcome is not Outcome.NO_ROUTE
    is_shared = observed.is_page or bool(probe.url.prefix)
    return probe.expected.has_catch_all or (is_unexpected and is_shared)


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
        except OSError, UnicodeError:
            return frozenset()
        aliases = {name for _, _, _, name, _ in found} - {"", host}
        return frozenset({*aliases, *(str(address[0]) for *_, address in found)})

    return dict(zip(hosts, await asyncio.gather(*map(look_up, hosts)), strict=True))
