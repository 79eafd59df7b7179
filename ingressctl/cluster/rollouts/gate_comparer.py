"""Compare a canary with its stable version for a rollout, within bounds that all rollouts share.

A comparison starts when both versions are ready and neither has a pod of an earlier model, for
which it waits up to its `timeout`. It starts over if the controller restarts, or if either version
or `compare` is edited meanwhile. It is inconclusive if such a pod has appeared by the end, or if
the controller's sidecar reached no pod of the canary. A result belongs to the canary's model, and
survives restarts and restores.

Comparisons beyond the limits of this module wait for their turn. One that turns out to be large
starts over once it has its turn.
"""

import asyncio
import logging
from collections.abc import Callable, Mapping
from functools import partial
from http import HTTPStatus

from yarl import URL

from ingressctl.api.comparison.requests import Request, RequestError
from ingressctl.api.comparison.responses import Response
from ingressctl.api.kserve import comparison_gate, rollout_plans
from ingressctl.api.kserve.rollouts import ComparedBackend, Comparison, ComparisonJob
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.fairness import NestedLimiter
from ingressctl.cluster.rollouts.comparison import answering_pods
from ingressctl.cluster.rollouts.comparison.recordings import NoMemoryError, Recording
from ingressctl.cluster.rollouts.comparison.replay import CANARY, STABLE, Bounds, Replay
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from ingressctl.cluster.rollouts.comparison.worker import Worker, WorkerError
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.reconcile.resources import kinds

LOG = logging.getLogger("ingressctl.run")

REQUESTS_PER_SECOND = 200
"""The rate of all comparisons together, which leaves most of the event loop to reconciles."""
CONNECT_SECONDS = 10.0
"""A NetworkPolicy drops packets. Without this timeout, that would look like a slow start."""
MAX_SMALL, MAX_SMALL_PER_NAMESPACE = 100, 25
MAX_LARGE, MAX_LARGE_PER_NAMESPACE = 4, 2
SMALL_RESPONSE_BYTES, LARGE_RESPONSE_BYTES = 64 << 10, 4 << 20
SMALL_REQUESTS_BYTES = 1 << 20
_REQUEST_OVERHEAD_BYTES = 200
WAKE_INTERVAL_SECONDS = 10.0

ReportWait = Callable[[str], None]
"""Receives what a comparison is waiting for, and "" when that wait is over."""


class _UnknownPodsError(Exception):
    """It is not certain which pods answer. The message is for the status."""


class _TooLargeError(Exception):
    """A comparison needs more memory than each of the many small ones may use."""


class GateComparer:
    """Runs comparisons. Many may wait for slow models, but only a few may hold large bodies."""

    def __init__(self, client: RestClient, settle: float, mesh_proxy_port: int = 0) -> None:
        self._client, self._settle, self._mesh_proxy_port = client, settle, mesh_proxy_port
        self._small_slots = NestedLimiter(MAX_SMALL, MAX_SMALL_PER_NAMESPACE)
        self._large_slots = NestedLimiter(MAX_LARGE, MAX_LARGE_PER_NAMESPACE)
        self._turns = NestedLimiter(1, 1)
        self._worker = Worker()

    async def compare(
        self,
        owner: Ref,
        job: ComparisonJob,
        report_wait: ReportWait = lambda _: None,
        recording: Recording | None = None,
    ) -> Comparison:
        """Return the result of one comparison. Every failure is a result.

        To fill a `recording`, the stable version is compared with its own answers. That passes only
        if they are good enough to judge another model by.
        """
        try:
            result = await self._run_on_known_pods(owner.namespace, job, report_wait, recording)
        except (_UnknownPodsError, NoMemoryError) as error:
            result = Comparison("Inconclusive", str(error))
        except (ApiStatusError, TransportError, RequestError, WorkerError) as error:
            summary = _describe_unreadable(job.spec.config_map, error)
            result = Comparison("Inconclusive", summary, unreadable=True)
        except Exception as bug:  # its text may quote a body
            result = Comparison("Inconclusive", f"internal error ({type(bug).__name__})")
        if recording and job.answers == "record":
            recording.is_complete = result.result == "Passed"
            result = result if recording.is_complete else replace(result, result="Inconclusive")
        action = "recorded a stable version" if job.answers == "record" else "compared a canary"
        keys = {"object": str(owner), "result": result.result, "summary": result.summary}
        LOG.info(action, extra={"keys": keys})
        return result

    async def wake(self, namespace: str, backend: ComparedBackend) -> None:
        """Send requests until cancelled, so that the activator starts a revision's first pod."""
        endpoint = self._build_endpoint(backend, {})
        endpoint = replace(endpoint, headers={**endpoint.headers, "Host": endpoint.host})
        async with Sender((endpoint,), max_bytes=SMALL_RESPONSE_BYTES) as sender:
            while True:
                await self._take_turn(namespace)
                await sender.fetch(endpoint, "GET", "/")
                await asyncio.sleep(WAKE_INTERVAL_SECONDS)

    async def close(self) -> None:
        """End the process that parses large bodies."""
        await self._worker.close()

    async def _run_on_known_pods(
        self,
        namespace: str,
        job: ComparisonJob,
        report_wait: ReportWait,
        recording: Recording | None,
    ) -> Comparison:
        """Return a result only if each Service had the pods of one template before and after."""
        backends = (job.stable, job.canary) if job.answers == "live" else (job.canary,)
        deadline = asyncio.get_running_loop().time() + job.spec.timeout.total_seconds()
        templates = [
            await self._wait_for_one_template(namespace, backend, deadline, report_wait)
            for backend in backends
        ]
        report_wait("")
        await asyncio.sleep(self._settle)  # a proxy that lacks the new pods would waste an attempt
        result = await self._run_in_slot(namespace, job, recording)
        for backend, template in zip(backends, templates, strict=True):
            pods = await self._list_pods(namespace, backend)
            if name := answering_pods.find_other_pod(pods, template):
                raise _UnknownPodsError(f"pod {name} has another template, and may have answered")
        return result

    async def _wait_for_one_template(
        self, namespace: str, backend: ComparedBackend, deadline: float, report_wait: ReportWait
    ) -> str | None:
        while True:
            pods = await self._list_pods(namespace, backend)
            template = answering_pods.find_current_template(pods)
            name = answering_pods.find_other_pod(pods, template)
            if not name:
                return template
            awaited = f"pod {name} to terminate, because it could answer with another model"
            if asyncio.get_running_loop().time() >= deadline:
                raise _UnknownPodsError(f"timed out waiting for {awaited}")
            report_wait(awaited)
            await asyncio.sleep(answering_pods.POLL_SECONDS)

    async def _list_pods(self, namespace: str, backend: ComparedBackend) -> list[Raw]:
        await self._take_turn(namespace)
        try:
            return await answering_pods.list_pods(self._client, namespace, backend.selector)
        except (ApiStatusError, TransportError) as error:
            raise _UnknownPodsError(f"cannot list the pods of {backend.host}: {error}") from None

    async def _run_in_slot(
        self, namespace: str, job: ComparisonJob, recording: Recording | None
    ) -> Comparison:
        try:
            async with self._small_slots.hold(namespace):
                return await self._run(namespace, job, recording, is_small=True)
        except _TooLargeError:
            pass  # leaving this block frees the requests, which the traceback refers to
        async with self._large_slots.hold(namespace):
            return await self._run(namespace, job, recording, is_small=False)

    async def _run(
        self, namespace: str, job: ComparisonJob, recording: Recording | None, *, is_small: bool
    ) -> Comparison:
        spec = job.spec
        if recording and job.answers == "replay":
            loaded, skipped = recording.requests, ""
        else:
            loaded, skipped = await self._load_requests(namespace, job)
        requests = comparison_gate.select_component(loaded, job.component)
        size = sum(len(request.content) + _REQUEST_OVERHEAD_BYTES for request in loaded)
        if is_small and size > SMALL_REQUESTS_BYTES:
            raise _TooLargeError
        if recording and job.answers == "record":
            recording.start(requests)
        sender = Sender(
            (
                self._build_endpoint(job.stable, job.paths),
                self._build_endpoint(job.canary, job.paths),
            ),
            response_seconds=spec.response_timeout.total_seconds(),
            max_bytes=SMALL_RESPONSE_BYTES if is_small else LARGE_RESPONSE_BYTES,
            connect_seconds=CONNECT_SECONDS,
        )

        async def send(side: int, request: Request) -> Response:
            if recording and job.answers == "record":
                return await recording.record(request, partial(call, STABLE, request))
            if recording and side == STABLE:
                return recording.replay(request)
            return await call(side, request)

        async def call(side: int, request: Request) -> Response:
            await self._take_turn(namespace)
            response = await sender.send(side, request)
            if is_small and response.status and response.failure:  # it exceeds `max_bytes`
                raise _TooLargeError
            if side == CANARY and self._mesh_proxy_port and _is_from_sidecar(response):
                return replace(response, failure="the sidecar reached no pod", is_from_proxy=True)
            return response

        bounds = Bounds(spec.concurrency, spec.rate, spec.timeout.total_seconds())
        criteria = rollout_plans.parse_criteria(spec)
        replay = Replay(send, criteria, bounds, self._worker)
        async with sender:
            verdict = await replay.run(requests, len(requests))
        connections = [
            comparison_gate.describe_connection(backend, has_sidecar=bool(self._mesh_proxy_port))
            for backend in (job.stable, job.canary)
        ]
        result = comparison_gate.summarize(verdict, replay.tally, criteria, connections)
        return replace(result, summary=f"{result.summary}; {skipped}") if skipped else result

    async def _take_turn(self, namespace: str) -> None:
        """Wait for a share of `REQUESTS_PER_SECOND`. Namespaces take turns."""
        async with self._turns.hold(namespace):
            await asyncio.sleep(1 / REQUESTS_PER_SECOND)

    async def _load_requests(self, namespace: str, job: ComparisonJob) -> tuple[list[Request], str]:
        """Fetch and parse the ConfigMap with a comparison's requests.

        It is fetched for each run, so that the cache need not hold every ConfigMap.
        """
        await self._take_turn(namespace)
        path = kinds.BY_IDENTITY[CONFIG_MAP].path("v1", namespace)
        config_map = await self._client.get(f"{path}/{job.spec.config_map}")
        size = sum(map(len, (config_map.get("data") or {}).values()))
        if config_map.get("binaryData"):  # it may be compressed
            size = comparison_gate.MAX_REQUEST_BYTES
        return await self._worker.run(
            size, comparison_gate.load_requests, config_map, job.spec.status_only
        )

    def _build_endpoint(self, backend: ComparedBackend, paths: Mapping[str, str]) -> Endpoint:
        if self._mesh_proxy_port:  # the sidecar selects the Service by the Host header
            origin = URL.build(scheme="http", host="127.0.0.1", port=self._mesh_proxy_port)
        else:
            origin = URL.build(scheme="http", host=backend.address, port=backend.port)
        return Endpoint(origin, f"{backend.host}:{backend.port}", paths, backend.headers)


def _is_from_sidecar(response: Response) -> bool:
    """Return whether a 502 or 503 comes from Envoy itself, as with stale endpoints.

    Such an error is no evidence about the model.
    """
    is_unavailable = response.status in (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE)
    return is_unavailable and "x-envoy-upstream-service-time" not in response.headers


def _describe_unreadable(name: str, error: Exception) -> str:
    if isinstance(error, ApiStatusError) and error.status == api_errors.NOT_FOUND:
        return f"ConfigMap {name} does not exist"
    return f"cannot read ConfigMap {name}: {error}"
