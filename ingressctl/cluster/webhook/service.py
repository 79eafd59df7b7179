"""Assemble the admission service: its cache, certificate and server.

The service has its own client and a small cache without the reconciled services. It shares no
state with the controller, so it can run on another thread (see `thread`).
"""

import asyncio
import socket
from collections.abc import Mapping, Sequence

from ingressctl.api.records import Record
from ingressctl.cluster.cache.cluster_cache import CacheObserver, ClusterCache
from ingressctl.cluster.cache.informers import Informer, InformerTiming
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.webhook import certificate_sources
from ingressctl.cluster.webhook.metrics import WebhookMetrics
from ingressctl.cluster.webhook.options import WebhookOptions
from ingressctl.cluster.webhook.pods import PodWebhook
from ingressctl.cluster.webhook.references import ReferenceFetcher
from ingressctl.cluster.webhook.resources import ResourceWebhooks
from ingressctl.cluster.webhook.server import Webhook, WebhookServer
from ingressctl.cluster.webhook.tls import ServingCertificate
from ingressctl.core.kinds import Resource
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.source.interface import Source

_REPORTER = "ingressctl.dev/webhook"


class AdmissionConfig(Record, kw_only=True):
    """The objects that the admission service reviews and watches."""

    options: WebhookOptions
    settings: Settings
    providers: Mapping[str, Provider]
    sources: Sequence[Source]
    mutates_pods: bool
    own_namespace: str
    namespaces: tuple[str, ...]
    """The namespaces whose objects are reviewed; empty means all."""
    shared_namespaces: frozenset[str] = frozenset({""})
    """The watched namespaces that must be readable. The others are tenants'."""
    watches: Sequence[tuple[Resource, str, str]]
    """The resources to cache, each with its namespace and selector."""
    timing: InformerTiming


class AdmissionService:
    """Serves the webhooks. `unready` may be read from any thread."""

    def __init__(self, config: AdmissionConfig, metrics: WebhookMetrics) -> None:
        self._config = config
        self._metrics = metrics
        self._certificate = ServingCertificate()
        self._cache = ClusterCache(
            config.settings,
            claimants=(),
            sources=(),
            enqueue=lambda *_: None,
            observer=CacheObserver(),  # the controller reports on the same objects
        )

    @property
    def unready(self) -> str:
        """The reason why requests cannot be reviewed, or ""."""
        return self._certificate.unready or (
            "" if self._cache.running else "the webhook's cache has not synced"
        )

    async def run(self, client: RestClient, stop: asyncio.Event) -> None:
        """Serve until `stop` is set and the drain period has passed. Raises ListenError."""
        options = self._config.options
        recorder = EventRecorder(
            client, controller=_REPORTER, instance=socket.gethostname(), may_write=lambda: True
        )
        webhooks = self._create_webhooks(client, recorder)
        server = WebhookServer(webhooks, self._metrics, lambda: self.unready)
        try:
            await server.start(options.port, self._certificate.context)
            async with asyncio.TaskGroup() as group:
                tasks = (
                    group.create_task(self._run_cache(client)),
                    group.create_task(self._refresh_certificate(client)),
                    group.create_task(recorder.run()),
                )
                await stop.wait()
                # API servers keep calling until they see that this pod has left the Service.
                server.drain()
                await asyncio.sleep(0 if self.unready else options.drain_seconds)
                for task in tasks:
                    task.cancel()
        finally:
            await server.stop()

    def _create_webhooks(self, client: RestClient, recorder: EventRecorder) -> dict[str, Webhook]:
        config = self._config
        references = ReferenceFetcher(client, config.sources, config.namespaces)
        resources = ResourceWebhooks(
            self._cache,
            config.providers,
            config.sources,
            config.namespaces,
            references,
            recorder,
            client.now,
        )
        webhooks: dict[str, Webhook] = {
            "/mutate": resources.mutate,
            "/mutate-gateway": resources.mutate_gateway,
            "/validate": resources.validate,
        }
        if config.settings.controller.shares_admission:
            webhooks["/mutate-traffic"] = resources.mutate_traffic
        if config.settings.controller.completes_canaries:
            webhooks["/mutate-canaries"] = resources.mutate_canaries
        if config.settings.controller.drives_revisions:
            webhooks["/mutate-rollouts"] = resources.mutate_rollout
            webhooks["/mutate-routes"] = resources.mutate_route
            webhooks["/validate-rollouts"] = resources.validate_rollout
        if config.mutates_pods:
            mutators = list(
                filter(None, (source.admission.pod_mutator for source in config.sources))
            )
            webhooks["/mutate-pods"] = PodWebhook(client, self._cache, mutators).mutate
        return webhooks

    async def _run_cache(self, client: RestClient) -> None:
        cache, never = self._cache, asyncio.Event()
        async with asyncio.TaskGroup() as group:
            for resource, namespace, selector in self._config.watches:
                is_shared = namespace in self._config.shared_namespaces
                informer = Informer(
                    client,
                    resource,
                    namespace,
                    cache,
                    self._config.timing,
                    selector,
                    is_server_healthy=None if is_shared else cache.is_server_healthy,
                )
                cache.register(informer)
                group.create_task(informer.run(never))
            while not cache.has_synced:
                await asyncio.sleep(0.02)
            await cache.start()

    async def _refresh_certificate(self, client: RestClient) -> None:
        options = self._config.options
        source: certificate_sources.CertificateSource
        if options.cert_dir is not None:
            source = certificate_sources.FileSource(options.cert_dir)
        else:
            source = certificate_sources.SecretSource(
                client,
                self._config.own_namespace,
                options.configuration,
                pins_routes=self._config.settings.controller.drives_revisions,
            )
        await certificate_sources.keep_current(
            source, self._certificate, self._metrics, options.poll_seconds
        )
