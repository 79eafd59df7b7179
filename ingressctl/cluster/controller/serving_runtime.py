"""The parts of the controller that run only in place of Knative Serving."""

import asyncio
from collections.abc import Iterable

from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.cluster.autoscaler.runtime import AutoscalerRuntime
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.controller.serving_gate import ServingGate
from ingressctl.cluster.images.resolver import DigestResolver
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.cluster.workqueue import Priority, WorkQueue
from ingressctl.reconcile.pipeline import ReconcileResult


class ServingTasks(BackgroundTask):
    """Runs the autoscaler and the image resolver, whose results reconcilers read from the cache."""

    def __init__(
        self,
        client: RestClient,
        cache: ClusterCache,
        queue: WorkQueue,
        *,
        kinds: Iterable[Kind],
        recorder: EventRecorder,
        metrics: Metrics,
        dry_run: bool,
        allowed_registries: tuple[str, ...] = (),
    ) -> None:
        self._store = cache.store
        self._queue = queue
        self._kinds = tuple(kinds)
        self._gate = ServingGate(
            cache, recorder, metrics, now=client.now, on_change=self._requeue_all
        )
        self._autoscaler = cache.store.autoscaler = AutoscalerRuntime(
            cache.store,
            cache.settings,
            requeue=lambda ref: queue.add(ref, Priority.CHANGE),
            expedite=lambda ref: queue.add(ref, Priority.EDIT),  # requests may be waiting
            registry=metrics.registry,
        )
        self._resolver = DigestResolver(
            client, lambda ref: queue.add(ref, Priority.CHANGE), allowed_registries
        )
        cache.store.digests = None if dry_run else self._resolver

    async def run(self) -> None:
        """Run until cancelled."""
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(self._gate.run())
                group.create_task(self._autoscaler.run())
        finally:
            await self._resolver.stop()

    def is_suspended(self, ref: Ref) -> bool:
        """Return whether an object must be left to Knative's own controller."""
        return not self._gate.is_open and ref.group_kind in self._kinds

    def before_write(self, obj: Raw, result: ReconcileResult, *, is_active: bool) -> None:
        """Start or stop the requested measurements and image lookups, even if the writes fail."""
        self._autoscaler.watch(obj, result.outcome.scaling if is_active else None)
        self._resolver.watch(obj, result.outcome.digests if is_active else None)

    def forget(self, ref: Ref) -> None:
        """Stop the work for an object that is no longer reconciled."""
        self._autoscaler.forget(ref)
        self._resolver.forget(ref)

    def step_down(self) -> None:
        """Drop all measurements, because this replica is no longer the leader."""
        self._autoscaler.reset()

    def _requeue_all(self) -> None:
        for kind in self._kinds:
            for ref in self._store.index.list_refs(kind, None):
                self._queue.add(ref, Priority.BULK)
