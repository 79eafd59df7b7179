"""The autoscaler inside the controller's leader.

It writes nothing. It measures the revisions that the PodAutoscaler reconciler asks for, and
requeues a PodAutoscaler when the decision for it changes.
"""

import asyncio
from collections.abc import Callable, Mapping
from functools import partial

import aiohttp
from prometheus_client import CollectorRegistry

from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.cluster.autoscaler import scraper
from ingressctl.cluster.autoscaler.activator_streams import ActivatorStreams, list_activators
from ingressctl.cluster.autoscaler.metrics import AutoscalerMetrics, create_lateness_histogram
from ingressctl.cluster.autoscaler.revision_scaler import Callbacks, RevisionScaler
from ingressctl.core.results.scaling import ScalingRequest, ScalingState, ScrapeFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.autoscaling.collector import Usage
from ingressctl.extensions.serving import resources
from ingressctl.extensions.serving.activator import stats_stream
from ingressctl.extensions.serving.activator.stats_stream import Report

DISCOVERY_SECONDS = 0.25
"""The interval at which the cache is checked for new activators."""


class AutoscalerRuntime:
    """Implements `AutoscalerView`. Revisions are measured between `watch` and `forget`.

    `expedite` requeues an object ahead of other work, and is used for adding capacity.
    """

    def __init__(
        self,
        snapshot: Snapshot,
        settings: Settings,
        *,
        requeue: Callable[[Ref], None],
        expedite: Callable[[Ref], None],
        registry: CollectorRegistry,
    ) -> None:
        self._list_activators = partial(list_activators, snapshot, settings.activator_service)
        self._requeue, self._expedite = requeue, expedite
        self.scalers: dict[Ref, RevisionScaler] = {}
        self._reported: dict[str, set[tuple[str, str]]] = {}
        """The namespace and name of the revisions for which each activator last reported load."""
        self._has_revisions = asyncio.Event()
        connector = aiohttp.TCPConnector(limit=0)
        self._session = aiohttp.ClientSession(
            connector=connector, cookie_jar=aiohttp.DummyCookieJar(), auto_decompress=False
        )
        self._scrape_client = scraper.create_client()
        self._streams = ActivatorStreams(self._session, self._handle_report, self._handle_loss)
        registry.register(AutoscalerMetrics(self.scalers, self._count_streams))
        self._lateness = create_lateness_histogram(registry)

    async def run(self) -> None:
        """Read the activators' streams whenever there are revisions, until cancelled."""
        try:
            while await self._has_revisions.wait():
                while self.scalers:
                    self._streams.update(self._list_activators())
                    await asyncio.sleep(DISCOVERY_SECONDS)
                self._has_revisions.clear()
                await self._streams.stop()
        finally:
            self.reset()
            await self._streams.stop()
            await self._session.close()
            self._scrape_client.close()

    def get_state(self, autoscaler: Raw) -> ScalingState:
        """Return the result. That of a deleted object with the same name does not count."""
        scaler = self.scalers.get(ref_of(autoscaler))
        is_current = scaler is not None and scaler.uid == uid_of(autoscaler)
        return scaler.decider.state if scaler and is_current else ScalingState()

    def get_scrape_failure(self, metric: Ref) -> ScrapeFailure | None:
        """Return why the pods of a Metric's revision cannot be scraped, or None."""
        scaler = self._find(metric.namespace, metric.name)
        return scaler.failure if scaler else None

    def watch(self, autoscaler: Raw, request: ScalingRequest | None) -> None:
        """Start or continue to measure a revision, or stop if there is no `request`."""
        ref, uid = ref_of(autoscaler), uid_of(autoscaler)
        scaler = self.scalers.get(ref)
        if request is not None and scaler is not None and scaler.uid == uid:
            scaler.update(request)
            return
        self.forget(ref)
        if request is not None:
            self.scalers[ref] = scaler = self._create_scaler(ref, uid, request)
            self._has_revisions.set()
            if scaler.decider.is_at_zero and request.spec.lower_bound:
                self._requeue(ref)  # no tick will report this first decision

    def forget(self, ref: Ref) -> None:
        """Stop measuring a revision and drop its metrics."""
        if (scaler := self.scalers.pop(ref, None)) is not None:
            scaler.stop()

    def reset(self) -> None:
        """Forget every revision, because the measurements will have a gap."""
        for ref in tuple(self.scalers):
            self.forget(ref)

    def _create_scaler(self, ref: Ref, uid: str, request: ScalingRequest) -> RevisionScaler:
        callbacks = Callbacks(
            has_all_activators=self._has_all_activators,
            on_decision=lambda is_urgent: (self._expedite if is_urgent else self._requeue)(ref),
            on_scrape_status=partial(self._requeue, ref._replace(kind=resources.METRIC.kind)),
            observe_lateness=self._lateness.observe,
        )
        pods = scraper.Scraper(partial(scraper.fetch, self._scrape_client))
        return RevisionScaler(uid, request, pods, callbacks)

    def _find(self, namespace: str, name: str) -> RevisionScaler | None:
        return self.scalers.get(Ref(*resources.POD_AUTOSCALER.identity, namespace, name))

    def _has_all_activators(self) -> bool:
        return not self._streams.missing

    def _count_streams(self) -> Mapping[str, int]:
        return {"connected": len(self._streams.connected), "missing": self._streams.missing}

    def _handle_report(self, activator: str, report: Report) -> None:
        seconds = report.seconds or stats_stream.PERIOD_SECONDS
        for stat in report.stats:
            if (scaler := self._find(stat.namespace, stat.name)) is not None:
                usage = Usage(stat.concurrency, stat.requests / seconds)
                scaler.report(activator, usage, is_busy=stat.active > 0)
        self._clear_omitted(activator, report)

    def _clear_omitted(self, activator: str, report: Report) -> None:
        """Clear an activator's load for the revisions that its report no longer lists.

        A report applies until the next one, so they would otherwise never become idle.
        """
        listed = {(stat.namespace, stat.name) for stat in report.stats}
        if report.kind == "arrival":
            self._reported.setdefault(activator, set()).update(listed)
            return
        for revision in self._reported.get(activator, set()) - listed:
            if (scaler := self._find(*revision)) is not None:
                scaler.collector.remove_activator(activator)
        self._reported[activator] = listed

    def _handle_loss(self, activator: str) -> None:
        self._reported.pop(activator, None)
        for scaler in self.scalers.values():
            scaler.collector.remove_activator(activator)
