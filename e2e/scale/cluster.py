"""Populate a cluster with InferenceServices and fake their readiness.

No pods run. Deployments are marked available and HTTPRoutes accepted as soon as they appear, as
they were when KServe was measured for comparison.
"""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Callable, Iterable
from pathlib import Path
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.cache.informers import Informer, InformerState, InformerTiming
from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import APPLY_PATCH, MERGE_PATCH, RestClient, TransportError
from ingressctl.core.kinds import Resource
from ingressctl.core.status.conditions import get_status
from ingressctl.core.store import serialization
from ingressctl.reconcile.resources.kind_names import BY_IDENTITY
from tests.apiserver import builders

MAX_CONCURRENCY = 48
TLS_CLOSE_SECONDS = 0.25
"""Time for TLS connections to close, so that they do not outlive their event loop."""
STATUS_WORKERS = 8
"""Kept low so that the fake status updates do not saturate the API server."""
STALL_SECONDS = 600.0
"""Time without progress after which a wait fails."""
NAMESPACES = 20
CANARIES = 100
"""The number of services that have a canary."""
INFERENCE_SERVICE = ("serving.kserve.io", "InferenceService")
DEPLOYMENT = ("apps", "Deployment")
HTTP_ROUTE = ("gateway.networking.k8s.io", "HTTPRoute")

AVAILABLE = builders.AVAILABLE["status"]


def get_namespace(number: int) -> str:
    """Return the namespace of the numbered service."""
    return f"team-{number % NAMESPACES:02d}"


def get_name(number: int) -> str:
    """Return the name of the numbered service."""
    return f"model-{number:05d}"


def build_service(number: int) -> dict[str, Any]:
    """Return a single-container InferenceService; the first `CANARIES` have a canary."""
    spec: dict[str, Any] = {"predictor": _build_predictor("model:v1")}
    if number < CANARIES:
        spec["canary"] = build_canary(0)
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {
            "name": get_name(number),
            "namespace": get_namespace(number),
            "labels": {"team": get_namespace(number)},
            "annotations": {"owner": "ml@example.com"},
        },
        "spec": spec,
    }


def build_canary(percent: int) -> list[dict[str, Any]]:
    """Return a `spec.canary` list with one canary at this traffic percentage."""
    return [
        {"trafficPercent": percent, "predictor": {"name": "v2", **_build_predictor("model:v2")}}
    ]


def _build_predictor(image: str) -> dict[str, Any]:
    ports = [{"containerPort": 8080}]
    return {"containers": [{"name": "kserve-container", "image": image, "ports": ports}]}


@contextlib.asynccontextmanager
async def connect(kubeconfig: Path) -> AsyncIterator[RestClient]:
    """Open a client for the kubeconfig."""
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig)), seconds=60) as client:
        yield client
    await asyncio.sleep(TLS_CLOSE_SECONDS)


def get_object_path(ref: Ref, version: str = "") -> str:
    """Return the URL path of an object."""
    resource = BY_IDENTITY[ref.group, ref.kind]
    return f"{get_list_path(resource, ref.namespace, version)}/{ref.name}"


def get_list_path(resource: Resource, space: str = "", version: str = "") -> str:
    """Return the URL path of a kind, in one namespace or in all."""
    served = version or resource.versions[0]
    start = f"/apis/{resource.group}/{served}" if resource.group else f"/api/{served}"
    return (
        f"{start}/namespaces/{space}/{resource.plural}" if space else f"{start}/{resource.plural}"
    )


async def run_concurrently(jobs: Iterable[Any]) -> None:
    """Await jobs with bounded concurrency."""
    limit = asyncio.Semaphore(MAX_CONCURRENCY)

    async def run_one(job: Any) -> None:
        async with limit:
            await job

    await asyncio.gather(*(run_one(job) for job in jobs))


async def create(client: RestClient, obj: Raw) -> None:
    """Create an object, unless an earlier attempt already did."""
    ref = ref_of(obj)
    collection = get_list_path(BY_IDENTITY[ref.group, ref.kind], ref.namespace)
    with contextlib.suppress(_AlreadyExistsError):
        await _send_with_retry(client, "POST", collection, None, obj)


async def apply(client: RestClient, obj: Raw) -> None:
    """Write an object with server-side apply, as the controller does."""
    version = obj["apiVersion"].rpartition("/")[2]
    query = {"fieldManager": "loop", "fieldValidation": "Ignore"}
    await _send_with_retry(
        client, "PATCH", get_object_path(ref_of(obj), version), query, obj, APPLY_PATCH
    )


class _AlreadyExistsError(Exception):
    """An object with this name already exists."""


async def _send_with_retry(client: RestClient, *request: Any) -> None:
    """Send a write, retrying transient errors. Raises _AlreadyExistsError, ApiStatusError."""
    while True:
        try:
            await client.send(*request)
        except ApiStatusError as error:
            if error.status == api_errors.CONFLICT:
                raise _AlreadyExistsError from None
            if not error.is_transient:
                raise
            await asyncio.sleep(0.2)
        else:
            return


class _Watcher:
    """The part of an `InformerHandler` that caches nothing."""

    def remove(self, ref: Ref, version: str) -> None:
        """Ignore deletions."""

    def known(self, resource: Resource, space: str, selector: str) -> tuple[Ref, ...]:
        """Return nothing, as no objects are cached."""
        return ()

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        """Ignore informer state changes."""


class _ReadyServices(_Watcher):
    """An `InformerHandler` that collects the InferenceServices that became Ready."""

    def __init__(self) -> None:
        self.refs: set[Ref] = set()

    def put(self, item: serialization.StoreItem, *, allow_older: bool = False) -> None:
        """Record a service if it is Ready."""
        obj = serialization.deserialize(item)
        if get_status(obj.get("status") or {}, "Ready") == "True":
            self.refs.add(ref_of(obj))


async def time_new_services(
    client: RestClient, size: int, build: Callable[[int], Raw] = build_service
) -> float:
    """Create services and return the seconds until all are Ready. Raises TimeoutError."""
    ready, began = _ReadyServices(), time.monotonic()
    informer = Informer(client, BY_IDENTITY[INFERENCE_SERVICE], "", ready, InformerTiming())
    watching = asyncio.create_task(informer.run(asyncio.Event()))
    try:
        await run_concurrently(create(client, build(number)) for number in range(size))
        await wait_for_count(lambda: len(ready.refs), size, "services are Ready")
    finally:
        watching.cancel()
    return time.monotonic() - began


async def wait_for_count(count: Callable[[], int], expected: int, description: str) -> None:
    """Wait until a count reaches `expected`. Raises TimeoutError if it stops growing."""
    highest, grew_at = 0, time.monotonic()
    while (number := count()) < expected:
        if number > highest:
            highest, grew_at = number, time.monotonic()
        elif time.monotonic() - grew_at > STALL_SECONDS:
            raise TimeoutError(f"only {number} of {expected} {description}")
        await asyncio.sleep(0.2)


class ReadinessMarker(_Watcher):
    """An `InformerHandler` that marks every Deployment and HTTPRoute as ready."""

    def __init__(self, client: RestClient) -> None:
        self._client = client
        self._queue: asyncio.Queue[Raw] = asyncio.Queue()
        self.hosts: dict[Ref, tuple[str, ...]] = {}
        """The hostnames of each HTTPRoute, so that waiting for routes needs no lists."""

    async def run(self) -> None:
        """Watch and mark objects until cancelled."""
        stop = asyncio.Event()
        async with asyncio.TaskGroup() as group:
            for kind in (DEPLOYMENT, HTTP_ROUTE):
                informer = Informer(self._client, BY_IDENTITY[kind], "", self, InformerTiming())
                group.create_task(informer.run(stop))
            for _ in range(STATUS_WORKERS):
                group.create_task(self._work())

    def put(self, item: serialization.StoreItem, *, allow_older: bool = False) -> None:
        """Queue an object that is not ready yet."""
        obj = serialization.deserialize(item)
        status = obj.get("status") or {}
        is_deployment = ref_of(obj)[:2] == DEPLOYMENT
        if not is_deployment:
            self.hosts[ref_of(obj)] = tuple(obj["spec"].get("hostnames") or ())
        ready = status.get("conditions") if is_deployment else _is_status_current(obj)
        if not ready:
            self._queue.put_nowait(obj)

    def skip_backlog(self) -> None:
        """Leave the queued objects unmarked."""
        while not self._queue.empty():
            self._queue.get_nowait()

    async def wait_until_idle(self) -> None:
        """Wait until every queued object has been marked."""
        while not self._queue.empty():
            await asyncio.sleep(0.1)
        await asyncio.sleep(1)

    async def _work(self) -> None:
        while True:
            obj = await self._queue.get()
            ref = ref_of(obj)
            status = AVAILABLE if ref[:2] == DEPLOYMENT else build_accepted_status(obj)
            with contextlib.suppress(ApiStatusError, TransportError):
                await self._client.send(
                    "PATCH", f"{get_object_path(ref)}/status", None, {"status": status}, MERGE_PATCH
                )


def _is_status_current(route: Raw) -> bool:
    """Return whether a route's status is for its current generation."""
    generation = route["metadata"].get("generation") or 1
    conditions = [
        condition
        for parent in (route.get("status") or {}).get("parents") or ()
        for condition in parent["conditions"]
    ]
    return bool(conditions) and all(
        condition["observedGeneration"] == generation for condition in conditions
    )


def build_accepted_status(obj: Raw) -> dict[str, Any]:
    """Return the status that a gateway writes when it accepts a route."""
    generation = int(obj["metadata"].get("generation") or 1)
    conditions = [
        {
            "type": kind,
            "status": "True",
            "reason": kind,
            "message": "",
            "observedGeneration": generation,
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        }
        for kind in ("Accepted", "ResolvedRefs")
    ]
    parents = [
        {
            "parentRef": parent,
            "controllerName": "example.com/gateway",
            "conditions": conditions,
        }
        for parent in obj["spec"].get("parentRefs") or ()
    ]
    return {"parents": parents}
