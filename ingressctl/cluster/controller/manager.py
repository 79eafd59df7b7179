"""Wire up `ingressctl run`: client, informers, leader election, controller, servers.

Shutdown is ordered: reject new writes, let in-flight ones finish, release the Lease, stop
everything else, then drain the webhooks. A second signal exits immediately.
"""

import asyncio
import gc
import logging
import math
import os
import signal
import socket
import time
import uuid
from collections.abc import Callable, Coroutine, Iterator, Sequence
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from ingressctl.api.refs import Ref
from ingressctl.cluster.cache.informers import Informer
from ingressctl.cluster.client import server_version
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RequestObserver, RestClient
from ingressctl.cluster.controller.cache_reporter import CacheReporter
from ingressctl.cluster.controller.last_valid_store import GatewayState, LastValidStore
from ingressctl.cluster.controller.leader_election import LeaderElector
from ingressctl.cluster.controller.manager_config import (
    CertificateHolder,
    ManagerConfig,
    RouteServer,
    build_admission_config,
    build_options,
    list_shared_namespaces,
    list_watches,
    needs_kserve_config,
    resolve_settings,
)
from ingressctl.cluster.controller.reconcile_loop import Controller
from ingressctl.cluster.controller.secret_watches import SecretWatches
from ingressctl.cluster.tasks import cancel_all
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.health import HealthServer
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.cluster.webhook.metrics import WebhookMetrics
from ingressctl.core.kinds import CONFIG_MAP, SECRET, Resource
from ingressctl.reconcile.resources import cache_filter, kinds, rbac

if TYPE_CHECKING:
    from ingressctl.cluster.pki.rotation import CertificateRotator
    from ingressctl.cluster.webhook.thread import AdmissionThread

LOG = logging.getLogger("ingressctl.run")

LEASE = rbac.LEASE
GC_THRESHOLDS = (50_000, 50, 1000)
"""Cached objects are long-lived.

With the default thresholds the garbage collector rescans them so often that it takes half of the
CPU time at startup.
"""

SHUTDOWN_GRACE_SECONDS = 0.5
"""Time that in-flight writes get to finish before the Lease is released."""

XDS_READINESS_SECONDS = 5.0
"""The longest time that a replica with webhooks stays unready while its xDS server starts.

The API server calls only ready pods. The short wait keeps an ordinary rolling update from removing
the last replica that serves the proxies.
"""


async def run(
    config: ManagerConfig, kube_options: KubeOptions, route_server: RouteServer | None = None
) -> None:
    """Run the controller until a signal arrives. Raises ClusterAccessError or ListenError."""
    gc.set_threshold(*GC_THRESHOLDS)
    metrics = Metrics()
    create_client = partial(RestClient, kube_options, seconds=config.request_seconds)
    async with create_client() as client:
        client.observe = _build_request_counter(metrics, client.host)
        create_client = partial(create_client, observe=client.observe)
        await _Manager(config, client, metrics, route_server, create_client).run()


def _build_request_counter(metrics: Metrics, host: str) -> RequestObserver:
    counter, host = cache(metrics.requests.labels), host.partition("://")[2]

    def observe(verb: str, path: str, status: int) -> None:
        counter(str(status or "<error>"), verb, host).inc()

    return observe


class _Manager:
    """Owns the components of the controller process and their lifecycle."""

    def __init__(
        self,
        config: ManagerConfig,
        client: RestClient,
        metrics: Metrics,
        route_server: RouteServer | None,
        create_client: Callable[[], RestClient],
    ) -> None:
        self._config = config
        self._client = client
        self._metrics = metrics
        self._route_server = route_server
        self._stop = asyncio.Event()
        self._writes_stopped = asyncio.Event()
        self._identity = config.identity or f"{socket.gethostname()}_{uuid.uuid4().hex[:8]}"
        self._namespace = (
            config.lease_namespace or client.namespace or config.settings.config_namespace
        )
        self._elector = LeaderElector(
            client,
            namespace=self._namespace,
            name=LEASE,
            identity=self._identity,
            on_change=self._handle_leadership_change,
            timing=config.lease_timing,
        )
        recorder = EventRecorder(
            client,
            controller="ingressctl.dev/controller",
            instance=self._identity,
            may_write=self._may_write,
        )
        self._recorder = recorder
        self._cache_reporter = CacheReporter(config.settings, metrics, recorder, route_server)
        self._controller = Controller(
            client,
            resolve_settings(config),
            providers=config.providers,
            sources=config.sources,
            options=build_options(config, self._namespace),
            metrics=metrics,
            observer=self._cache_reporter,
            recorder=recorder,
            may_write=self._may_write,
            route_sink=route_server,
        )
        self._last_valid = self._create_last_valid_store()
        self._informers = tuple(self._create_informer(*watch) for watch in list_watches(config))
        self._secret_watches = self._create_secret_watches()
        self._admission = self._create_admission(create_client)
        self._started_at = math.inf
        self._catch_up_task: asyncio.Task[None] | None = None
        if route_server is not None:
            metrics.register_xds_server(lambda: not route_server.unready)
        if isinstance(route_server, CertificateHolder):
            metrics.register_certificates(route_server.list_certificate_expiries)

    async def run(self) -> None:
        """Run all components until a signal arrives, then shut them down in order."""
        health_server = HealthServer(self._metrics, self._list_unready_reasons)
        await health_server.start(
            health_port=self._config.health_port, metrics_port=self._config.metrics_port
        )
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(number, self._handle_signal)
        loop.add_signal_handler(signal.SIGHUP, self._controller.resync)
        LOG.info("started", extra={"keys": {"identity": self._identity, "host": self._client.host}})
        tasks: list[asyncio.Task[None]] = [
            asyncio.create_task(component) for component in self._create_components()
        ]
        admitting = [asyncio.create_task(self._admission.run())] if self._admission else []
        election = asyncio.create_task(self._run_election())
        stopped = asyncio.create_task(self._stop.wait())
        electing = {election} if self._is_election_enabled else set()
        try:
            done, _ = await asyncio.wait(
                {*tasks, *admitting, *electing, stopped}, return_when=asyncio.FIRST_COMPLETED
            )
            for task in done - {stopped}:
                task.result()  # a component only exits early because of a bug
        finally:
            self._stop.set()
            await self._controller.close(SHUTDOWN_GRACE_SECONDS)
            self._writes_stopped.set()
            await election
            await cancel_all(tasks)
            if self._route_server is not None:
                await self._route_server.stop()
            await cancel_all(admitting)
            await health_server.stop()
            LOG.info("stopped", extra={"keys": {"identity": self._identity}})

    def _create_components(self) -> Iterator[Coroutine[Any, Any, None]]:
        yield from map(self._run_informer, self._informers)
        if self._secret_watches is not None:
            yield self._secret_watches.run(self._stop)
        yield self._recorder.run()
        yield self._run_controller()
        if self._route_server is not None:
            yield self._route_server.serve()
            yield self._create_rotator(self._route_server).run()
        if self._last_valid is not None:
            yield self._last_valid.run()
        if self._config.resync:
            yield self._resync_periodically()

    async def _run_informer(self, informer: Informer) -> None:
        """List after the first election attempt, so that its winner need not list twice."""
        if self._is_election_enabled:
            await self._elector.attempted.wait()
        await informer.run(self._stop)

    async def _run_controller(self) -> None:
        """Run the controller once the cache has synced and the ConfigMap exists."""
        cluster_cache = self._controller.cache
        if self._secret_watches is not None:
            await self._secret_watches.started.wait()
        while not cluster_cache.has_synced:
            await asyncio.sleep(0.02)
        if "workloads" in cluster_cache.settings.write:
            cluster_cache.set_sleep_hooks(await server_version.has_sleep_hooks(self._client))
        if self._last_valid is not None:
            await self._last_valid.restore()
        config, logged = cache_filter.get_config_map_ref(self._config.settings), False
        while needs_kserve_config(self._config) and cluster_cache.store.get(config) is None:
            if not logged:
                logged = True
                LOG.warning(
                    "waiting for the configuration", extra={"keys": {"object": str(config)}}
                )
            await asyncio.sleep(0.2)
        gc.collect(1)  # a full collection would delay the Lease renewal
        gc.freeze()
        self._started_at = time.monotonic()
        if self._route_server is not None:
            self._route_server.start(cluster_cache.store, self._controller.requeue)
        await self._controller.run()

    def _create_rotator(self, route_server: RouteServer) -> CertificateRotator:
        """Create the rotator of the certificates that authenticate proxies and replicas."""
        from ingressctl.cluster.pki.rotation import CertificateRotator  # noqa: PLC0415 - only proxies need it

        host = f"{rbac.XDS_SERVICE}.{self._namespace}.svc"
        return CertificateRotator(
            self._client,
            namespace=self._namespace,
            name=rbac.CERTIFICATES,
            hosts=(host, f"{host}.cluster.local"),
            on_change=route_server.set_certificates,
        )

    def _create_last_valid_store(self) -> LastValidStore | None:
        if not isinstance(self._route_server, GatewayState):
            return None
        return LastValidStore(
            self._client,
            self._controller.cache,
            self._route_server,
            namespace=self._namespace,
            may_write=self._may_write,
        )

    def _create_admission(self, create_client: Callable[[], RestClient]) -> AdmissionThread | None:
        if self._config.webhook is None:
            return None
        from ingressctl.cluster.webhook import service, thread  # noqa: PLC0415 - they load cryptography

        config = build_admission_config(self._config, self._config.webhook, self._namespace)
        admission = service.AdmissionService(config, WebhookMetrics(self._metrics.registry))
        return thread.AdmissionThread(admission, create_client)

    async def _resync_periodically(self) -> None:
        while True:
            await asyncio.sleep(self._config.resync)
            self._controller.resync()

    async def _run_election(self) -> None:
        if self._is_election_enabled:
            await self._elector.run(self._writes_stopped)

    @property
    def _is_election_enabled(self) -> bool:
        return self._config.elect and not self._config.options.dry_run

    def _create_informer(self, resource: Resource, namespace: str, selector: str = "") -> Informer:
        """Create an informer, and register it with the cache."""
        cluster_cache = self._controller.cache
        is_shared = namespace in list_shared_namespaces(self._config, self._namespace)
        informer = Informer(
            self._client,
            resource,
            namespace,
            cluster_cache,
            self._config.timing,
            selector,
            is_server_healthy=None if is_shared else cluster_cache.is_server_healthy,
        )
        cluster_cache.register(informer)
        return informer

    def _create_secret_watches(self) -> SecretWatches | None:
        name, secrets = self._config.secret_namespaces_config_map, kinds.BY_IDENTITY[SECRET]
        watched = {
            other.namespace for other in self._informers if other.resource.identity == SECRET
        }
        if not name or "" in watched:
            return None
        return SecretWatches(
            Ref(*CONFIG_MAP, self._config.settings.config_namespace, name),
            self._controller.cache,
            watched=watched,
            create_informer=partial(self._create_informer, secrets),
            on_stop=lambda informer: self._cache_reporter.forget(secrets, informer.namespace),
        )

    def _may_write(self) -> bool:
        if self._config.options.dry_run:
            return False
        return not self._config.elect or (self._elector.is_leader and self._catch_up_task is None)

    def _handle_leadership_change(self, leading: bool) -> None:
        self._metrics.leading.labels(LEASE).set(float(leading))
        LOG.info(
            "leading" if leading else "not leading", extra={"keys": {"identity": self._identity}}
        )
        if self._catch_up_task is not None:
            self._catch_up_task.cancel()
        if not leading:
            self._controller.abort_writes()
        elif not self._elector.attempted.is_set():  # nothing has been listed yet
            self._take_over()
        else:
            self._catch_up_task = asyncio.create_task(self._catch_up())

    async def _catch_up(self) -> None:
        """Refresh every cache before the first write: stale data would undo the previous
        leader's work, and could publish a service that has become private."""
        async with asyncio.TaskGroup() as group:
            added = self._secret_watches.informers if self._secret_watches else ()
            informers = (*self._informers, *added)
            lists = [group.create_task(informer.catch_up()) for informer in informers]
            while (await asyncio.wait(lists, timeout=self._config.timing.catch_up_timeout))[1]:
                stale = {
                    informer.resource.plural for informer in informers if not informer.is_fresh
                }
                LOG.warning(
                    "the new leader does not write until these resources have been listed",
                    extra={"keys": {"resources": sorted(stale)}},
                )
        self._catch_up_task = None
        self._take_over()

    def _take_over(self) -> None:
        """Emit the Events and writes that fell due while there may have been no leader."""
        self._cache_reporter.record_config_events()
        self._controller.take_over()

    def _list_unready_reasons(self) -> Sequence[str]:
        proxies = self._route_server.unready if self._route_server is not None else ""
        webhooks = self._admission.service.unready if self._admission is not None else ""
        is_overdue = time.monotonic() - self._started_at > XDS_READINESS_SECONDS
        if self._admission is not None and is_overdue:
            proxies = ""
        return [reason for reason in (self._describe_startup_wait(), proxies, webhooks) if reason]

    def _describe_startup_wait(self) -> str:
        """Return the reason why reconciling has not started, or "" once it has."""
        if self._started_at < math.inf:
            return ""
        if not self._controller.cache.has_synced:
            return f"caches not synced: {', '.join(self._controller.cache.unsynced_kinds)}"
        return f"waiting for {cache_filter.get_config_map_ref(self._config.settings)}"

    def _handle_signal(self) -> None:
        if self._stop.is_set():
            os._exit(1)
        self._stop.set()
