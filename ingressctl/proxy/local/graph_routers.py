"""Run one local router process for each InferenceGraph.

Step URLs are rewritten to local addresses: a Service to its backend or echo server, another graph
to its router, and an InferenceService reachable only through a gateway to Envoy. A graph is updated
by rewriting the file that its router watches.
"""

import asyncio
import contextlib
import os
import shutil
import sys
import tempfile
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlunsplit

import msgspec

from ingressctl.api import service_hosts
from ingressctl.api.formats.network import urls
from ingressctl.api.records import Record
from ingressctl.core.model import Service
from ingressctl.plan.explain import graph_resolver
from ingressctl.plan.explain.graph_resolver import ResolvedGraph
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local import envoy, launcher

START_SECONDS = 20.0
RETIRE_SECONDS = 3.0
"""Time a router keeps running after its graph is removed, until Envoy has the update."""

RESTART_SECONDS = 1.0
"""Delay before a router that exited is restarted."""

HEADERS_ENV = "PROPAGATE_HEADERS"


@dataclass(slots=True)
class _RouterProcess:
    """A router process. `folder` holds its graph and its log."""

    port: int
    folder: Path
    command: tuple[str, ...]
    environment: Mapping[str, str]
    task: asyncio.Task[None] | None = None


@dataclass(slots=True)
class RouterPool:
    """The router processes, keyed by the Service of their graph."""

    warn: Callable[[str], None]
    _routers: dict[Service, _RouterProcess] = field(default_factory=dict)
    _retired: list[_RouterProcess] = field(default_factory=list)
    _stop_tasks: set[asyncio.Task[None]] = field(default_factory=set)
    _folder: Path | None = None

    @property
    def has_graphs(self) -> bool:
        """Whether any graph is being served."""
        return bool(self._routers)

    def allocate(self, desired: Iterable[Service]) -> None:
        """Allocate each Service's address up front, so that graphs can refer to each other."""
        for service in desired:
            if service not in self._routers:
                self._routers[service] = self._create_router(service)

    def get_address(self, service: Service) -> Address | None:
        """Return the address of a Service's router, or None if it is not a graph."""
        router = self._routers.get(service) or self._routers.get(
            graph_resolver.strip_revision(service)
        )
        return Address("127.0.0.1", router.port) if router is not None else None

    async def serve(self, desired: Mapping[Service, ResolvedGraph], *, compat: str) -> None:
        """Run these graphs. Others keep running until `retire_unused`. Raises EnvoyError."""
        self._retired += [
            self._routers.pop(removed) for removed in self._routers.keys() - desired.keys()
        ]
        for service, graph in desired.items():
            router = self._routers[service]
            _write_if_changed(router.folder / "graph.json", msgspec.json.encode(graph.spec))
            environment = _build_environment(graph, compat)
            if router.task is not None and router.environment != environment:
                await self._stop_process(router)  # a new environment requires a restart
            if router.task is None:
                router.environment = environment
                router.task = asyncio.create_task(self._supervise(service, router))
                await self._wait_until_ready(service, router)

    def retire_unused(self) -> None:
        """Stop the routers of removed graphs after a grace period."""
        retired, self._retired = self._retired, []
        for router in retired:
            self._stop_tasks.add(
                asyncio.create_task(self._remove_after_delay(router, after=RETIRE_SECONDS))
            )

    async def stop(self) -> None:
        """Stop all routers."""
        for task in self._stop_tasks:
            task.cancel()
        await asyncio.gather(*self._stop_tasks, return_exceptions=True)
        for router in (*self._routers.values(), *self._retired):
            await self._remove_after_delay(router)
        self._routers.clear()
        if self._folder is not None:
            shutil.rmtree(self._folder, ignore_errors=True)

    def _create_router(self, service: Service) -> _RouterProcess:
        if self._folder is None:
            self._folder = Path(tempfile.mkdtemp(prefix="ingressctl-graphs-"))
        # Use a unique name, as a previous router of this graph may still be shutting down.
        prefix = f"{service.namespace}.{service.name}-"
        folder = Path(tempfile.mkdtemp(prefix=prefix, dir=self._folder))
        port = envoy.claim_port(0)
        command = (
            *(sys.executable, "-I", "-S", launcher.__file__, str(os.getpid()), sys.executable),
            *("-m", "ingressctl", "router", "--graph-file", str(folder / "graph.json")),
            *("--address", "127.0.0.1"),
            *("--port", str(port), "--metrics-port", "0", "--drain-seconds", "0"),
            *("--log-format", "text"),
        )
        return _RouterProcess(port, folder, command, {})

    async def _supervise(self, service: Service, router: _RouterProcess) -> None:
        """Run the process, restarting it whenever it exits, until cancelled."""
        while True:
            with (router.folder / "log").open("ab") as log:
                process = await asyncio.create_subprocess_exec(
                    *router.command,
                    env=router.environment,
                    stdin=asyncio.subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    start_new_session=True,  # the parent handles Ctrl-C
                )
            try:
                code = await process.wait()
            except asyncio.CancelledError:
                with contextlib.suppress(ProcessLookupError):
                    process.terminate()
                await process.wait()
                raise
            self.warn(f"router {service.name} exited with code {code}: {_tail_log(router)}")
            await asyncio.sleep(RESTART_SECONDS)

    async def _wait_until_ready(self, service: Service, router: _RouterProcess) -> None:
        deadline = asyncio.get_running_loop().time() + START_SECONDS
        while not await asyncio.to_thread(_is_ready, router.port):
            if asyncio.get_running_loop().time() > deadline:
                raise envoy.EnvoyError(
                    f"router {service.name} failed to start: {_tail_log(router)}",
                    "run ingressctl check on the InferenceGraph",
                )
            await asyncio.sleep(0.05)

    async def _remove_after_delay(self, router: _RouterProcess, *, after: float = 0.0) -> None:
        try:
            await asyncio.sleep(after)
        finally:
            await self._stop_process(router)
            shutil.rmtree(router.folder, ignore_errors=True)

    async def _stop_process(self, router: _RouterProcess) -> None:
        task, router.task = router.task, None
        if task is not None:
            task.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await task


class StepResolver(Record):
    """Maps the URLs of graph steps to local addresses.

    `addresses` resolves a Service and port. `public` returns the public host of an InferenceService
    or graph, or "" if it has none.
    """

    addresses: Callable[[Service, int], tuple[Address, ...]]
    public: Callable[[Service], str]
    envoy_port: int
    cluster_domain: str
    aliases: frozenset[Service]
    """The Services that Envoy serves at `internal_port`."""
    internal_port: int

    def rewrite_url(self, url: str) -> str:
        """Return the local URL for an in-cluster URL. Other URLs are unchanged."""
        target = parse_service_url(url, self.cluster_domain)
        if target is None:
            return url
        service, _ = target
        if service in self.aliases:
            netloc = f"{service.name}.{service.namespace}.localhost:{self.internal_port}"
        elif addresses := self.addresses(*target):
            netloc = urls.join_host_port(*addresses[0])
        elif host := self.public(service):
            netloc = f"{host}.localhost:{self.envoy_port}"
        else:
            return url
        parts = urls.parse(url)
        login = f"{parts.userinfo}@" if parts.userinfo else ""
        return urlunsplit(("http", f"{login}{netloc}", parts.path, parts.query, ""))


def list_called_services(
    desired: Iterable[ResolvedGraph], cluster_domain: str
) -> Iterator[tuple[Service, int]]:
    """Yield each in-cluster Service and port that the graphs call."""
    for graph in desired:
        target = (
            parse_service_url(url, cluster_domain) for url in graph_resolver.list_urls(graph.spec)
        )
        yield from filter(None, target)


def parse_service_url(url: str, cluster_domain: str) -> tuple[Service, int] | None:
    """Return the Service and port of a URL, or None if its host is outside the cluster."""
    try:
        parsed = urls.parse(url)
    except urls.InvalidUrlError:
        return None
    host = parsed.host.lower().removesuffix(f".{cluster_domain}")
    name, namespace, rest = service_hosts.split(host)
    return (Service(namespace, name), parsed.port) if rest == ".svc" else None


def _build_environment(graph: ResolvedGraph, compat: str) -> dict[str, str]:
    """Return a router's environment. PROPAGATE_HEADERS is set by the graph, not inherited."""
    inherited = {name: text for name, text in os.environ.items() if name != HEADERS_ENV}
    overrides = {} if graph.propagate is None else {HEADERS_ENV: graph.propagate}
    return {**inherited, **overrides, "INGRESSCTL_COMPAT": compat}


def _write_if_changed(path: Path, text: bytes) -> None:
    """Replace a file atomically, because the router may read it at any time."""
    if path.exists() and path.read_bytes() == text:
        return
    new = path.with_suffix(".new")
    new.write_bytes(text)
    new.replace(path)


def _is_ready(port: int) -> bool:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # ignores http_proxy
    try:
        with direct.open(f"http://127.0.0.1:{port}/readyz", timeout=1) as response:
            return bool(response.status == 200)
    except urllib.error.URLError, OSError:
        return False


def _tail_log(router: _RouterProcess) -> str:
    try:
        lines = (router.folder / "log").read_text("utf-8", "replace").strip().splitlines()
    except OSError:
        lines = []
    return " ".join(lines[-3:]) or "no log output"
