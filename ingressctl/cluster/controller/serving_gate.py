"""Suspend Serving's reconcilers while Knative's own controller or autoscaler runs.

Two controllers would undo each other's writes and scale the same Deployments.

The reconcilers resume within a second of Knative's clean shutdown. After a crash, they wait until
its Leases expire, by default for 60 seconds.
"""

import asyncio
import logging
from collections.abc import Callable
from datetime import datetime

from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core import findings
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.plan.installation import knative_leases
from ingressctl.reconcile.resources import kinds

LOG = logging.getLogger("ingressctl.run")

POLL_SECONDS = 1.0
"""A Lease expires without a watch event, so the cached Leases are polled."""

_LEASE = kinds.LEASES.identity


class ServingGate:
    """Decides whether Serving's kinds may be reconciled, and calls `on_change` after a change."""

    def __init__(
        self,
        cache: ClusterCache,
        recorder: EventRecorder,
        metrics: Metrics,
        *,
        now: Callable[[], datetime],
        on_change: Callable[[], None],
    ) -> None:
        self._cache = cache
        self._recorder = recorder
        self._metrics = metrics
        self._now = now
        self._on_change = on_change
        self._conflict: Finding | None = None
        self.is_open = False

    async def run(self) -> None:
        """Follow Knative's Leases until cancelled."""
        while True:
            self.refresh()
            await asyncio.sleep(POLL_SECONDS)

    def refresh(self) -> None:
        """Read the cached Leases. If they cannot be listed, Knative may be running."""
        leases = self._cache.store.list(_LEASE, self._cache.settings.knative_namespace)
        self._report(knative_leases.find_conflict(leases, self._now()))
        is_open = self._conflict is None and self._cache.has_complete_lists((_LEASE,))
        if is_open != self.is_open:
            self.is_open = is_open
            LOG.info("reconciling Knative Serving" if is_open else "suspending Knative Serving")
            self._on_change()

    def _report(self, conflict: Finding | None) -> None:
        previous, self._conflict = self._conflict, conflict
        if previous is not None:
            self._metrics.routes.forget(previous.refs[0])
        if conflict is None:
            return
        self._metrics.routes.record(conflict.refs[0], (), None, (conflict,))
        text = findings.format_with_help(conflict)
        if conflict != previous:
            keys = {"code": conflict.code, "text": text}
            LOG.error("Knative Serving is already running", extra={"keys": keys})
        if lease := self._cache.store.get(conflict.refs[0]):
            self._recorder.record(lease, Event("Warning", "KnativeServingRunning", text))
