"""Measure a rollout's gates: in Prometheus, or without one at the gateway's pods."""

import asyncio
from collections.abc import Sequence
from datetime import datetime

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.kserve.rollout_plans import DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.fairness import NestedLimiter
from ingressctl.cluster.rollouts import prometheus
from ingressctl.cluster.rollouts.gateway_scraper import GatewayScraper
from ingressctl.rollouts import gate_checks
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.gateway_counts import FirstRead, RequestLog

QUERY_TIMEOUT_SECONDS = 10.0
MAX_CONCURRENT_QUERIES, MAX_QUERIES_PER_NAMESPACE = 32, 8
MAX_ERROR_LENGTH = 300


class GateReader:
    """Answers the step machine's requests for a check. `client` finds the gateway's pods."""

    def __init__(
        self,
        url: str,
        credentials: prometheus.Credentials = prometheus.NO_CREDENTIALS,
        client: RestClient | None = None,
    ) -> None:
        self._url, self._credentials = url, credentials
        self._slots = NestedLimiter(MAX_CONCURRENT_QUERIES, MAX_QUERIES_PER_NAMESPACE)
        self._scraper = GatewayScraper(client, self._slots) if client else None
        self._logs: dict[Ref, FirstRead | RequestLog] = {}

    def forget(self, ref: Ref) -> None:
        """Drop a rollout's readings."""
        self._logs.pop(ref, None)

    def clear(self) -> None:
        """Drop all readings."""
        self._logs.clear()

    def needs_baseline(self, ref: Ref, state: RolloutState) -> bool:
        """Return whether the gateway's pods must be read now, so that a later check can count."""
        progress = state.progress
        if not (self._scraper and state.gateways and progress.is_open) or progress.held:
            return False
        log = self._logs.get(ref)
        return (log if isinstance(log, RequestLog) else RequestLog()).needs_baseline(state)

    async def check(self, ref: Ref, state: RolloutState, now: datetime) -> GateCheck | None:
        """Return the results of the gates, or None after the reading of a baseline.

        For a held canary, the only result is whether the gates can see the stable version.
        """
        if self._scraper and state.gateways:
            return await self._read_gateways(self._scraper, ref, state, now)
        if state.progress.held:
            return GateCheck(now, (await self._try_prometheus(ref.namespace, state, now),))
        # This comes first, so that the gates count every request that had ended by then.
        is_idle = await self._is_idle(ref.namespace, state)
        indexes = range(len(state.plan.gates))
        queries = (self._check_gate(ref.namespace, index, state, now) for index in indexes)
        return GateCheck(now, tuple(await asyncio.gather(*queries)), is_idle)

    async def _read_gateways(
        self, scraper: GatewayScraper, ref: Ref, state: RolloutState, now: datetime
    ) -> GateCheck | None:
        scrape = await scraper.scrape(ref.namespace, state)
        log = self._logs.get(ref)
        if state.progress.held:
            if not isinstance(log, FirstRead):
                log = self._logs[ref] = FirstRead()
            return GateCheck(now, (log.check(state, scrape, now),))
        if not isinstance(log, RequestLog):
            log = self._logs[ref] = RequestLog()
        if log.needs_baseline(state):
            log.set_baseline(state, scrape, now)
            return None
        return log.check(state, scrape, now)

    async def _try_prometheus(
        self, namespace: str, state: RolloutState, now: datetime
    ) -> GateResult:
        """Check that Prometheus accepts the gates' queries and has data for the stable version.

        A user's own query need not have data yet.
        """
        stable, watched, has_risen = state.stable_series, None, False
        try:
            for gate in state.plan.gates:
                query = gate_checks.build_query(gate, state, now) if gate.query else "vector(1)"
                await self._query(namespace, query)
            if stable and await self._is_scraped(namespace, state):
                watched = gate_checks.get_time_without_probes(state, now)
                query = request_metrics.build_rise(stable, watched.total_seconds())
                has_risen = bool(await self._query(namespace, query))
                seconds = min(watched, DEFAULT_WINDOW).total_seconds()
                if gap := await self._find_gap(namespace, stable, seconds, state.plan.gates):
                    return gap
        except prometheus.PrometheusError as error:
            problem = f"{str(error)[:MAX_ERROR_LENGTH]}; check prometheusUrl and the plan's gates"
            return GateResult("inconclusive", problem)
        advice = "if it has traffic, make Prometheus scrape the gateway and the callers' sidecars"
        return gate_checks.evaluate_stable(state, advice, watched, has_risen=has_risen)

    async def _find_gap(
        self, namespace: str, series: Sequence[Series], seconds: float, gates: Sequence[Gate]
    ) -> GateResult | None:
        """Return why Prometheus shows only part of what the gates need, if it does."""
        query = request_metrics.build_gaps(series, seconds, gate_checks.list_needs(gates))
        found = {labels.get("gap"): labels for labels, _ in await self._query(namespace, query)}
        for gap, problem in gate_checks.GAPS.items():
            if gap in found:
                return GateResult("inconclusive", problem)
        if labels := found.get("target"):
            pod = labels.get("pod") or labels.get("instance")
            problem = f"Prometheus fails to scrape {pod}, which has had requests; check its targets"
            return GateResult("unproven", problem)
        return None

    async def _is_scraped(self, namespace: str, state: RolloutState) -> bool:
        for query in request_metrics.build_scrape_tests((*state.series, *state.stable_series)):
            if await self._query(namespace, query):
                return True
        return False

    async def _is_idle(self, namespace: str, state: RolloutState) -> bool:
        """Return whether the canary is known to have no request in progress."""
        expression = request_metrics.build_open_requests(state.series)
        if not expression:
            return False
        try:
            samples = await self._query(namespace, expression)
        except prometheus.PrometheusError:  # the gates report it
            return False
        return [sample.value for sample in samples] == [0]

    async def _check_gate(
        self, namespace: str, index: int, state: RolloutState, now: datetime
    ) -> GateResult:
        gate = state.plan.gates[index]
        try:
            samples = await self._query(namespace, gate_checks.build_query(gate, state, now))
            result = gate_checks.evaluate_gate(gate, [sample.value for sample in samples])
            if result.verdict == "quiet" and not await self._is_scraped(namespace, state):
                problem = "Prometheus has no series of either version; make it scrape the gateway"
                return GateResult("inconclusive", f"gate {gate.title}: {problem}")
            queries = gate_checks.build_evidence_queries(index, result, state, now)
            counters = [await self._query(namespace, expression) for expression in queries]
            result = gate_checks.add_evidence(gate, result, state, *counters)
            if gate.metric:
                seconds = gate_checks.get_window(gate, state, now)
                both = (*state.series, *state.stable_series)
                if gap := await self._find_gap(namespace, both, seconds, [gate]):
                    return gate_checks.withhold_pass(gate, result, gap)
        except prometheus.PrometheusError as error:
            return GateResult("inconclusive", f"gate {gate.title}: {error}"[:MAX_ERROR_LENGTH])
        return result

    async def _query(self, namespace: str, expression: str) -> list[prometheus.Sample]:
        if not self._url:
            raise prometheus.PrometheusError(
                "Prometheus is not configured; set --prometheus-url or the chart's prometheusUrl"
            )
        async with self._slots.hold(namespace):
            return await prometheus.query(
                self._url, expression, timeout=QUERY_TIMEOUT_SECONDS, credentials=self._credentials
            )
