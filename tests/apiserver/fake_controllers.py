"""Simulate the Deployment controller, a gateway controller and the garbage collector."""

import asyncio
import contextlib
from collections.abc import AsyncIterator
from unittest import mock

from ingressctl.api.comparison.responses import Response
from ingressctl.cluster.controller.probes import alias_client
from tests.apiserver import builders
from tests.apiserver.server import ApiServer
from tests.apiserver.store import Object, key_of

_DEPLOYMENTS = ("apps", "deployments")
_ROUTES = ("gateway.networking.k8s.io", "httproutes")


@contextlib.asynccontextmanager
async def run(server: ApiServer) -> AsyncIterator[None]:
    """Run the fake controllers for the duration of the block."""
    task = asyncio.ensure_future(_reconcile_forever(server))
    try:
        with mock.patch.object(alias_client, "send", _answer_probe):
            yield
        if task.done():
            task.result()
    finally:
        task.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await task


async def _answer_probe(probe):
    """Stand in for a gateway and for model pods, which let an alias pass its probe."""
    return [Response(200)] * (1 + len(probe.backends)) if probe.backends else [Response(302)]


async def _reconcile_forever(server: ApiServer) -> None:
    while True:
        changed = server.objects.changed
        for obj in server.objects.select(_DEPLOYMENTS, ""):
            _patch_status(server, obj, builders.AVAILABLE["status"])
        for obj in server.objects.select(_ROUTES, ""):
            accept(server, obj)
        _collect_garbage(server)
        await changed.wait()
        await asyncio.sleep(0.005)  # batch changes that arrive together


def accept(server: ApiServer, route: Object) -> None:
    """Mark a route as accepted by its gateways."""
    _patch_status(server, route, _build_accepted_status(route))


def _collect_garbage(server: ApiServer) -> None:
    everything = server.objects.everything()
    alive = {obj["metadata"]["uid"] for obj in everything}
    for obj in everything:
        owners = {owner["uid"] for owner in obj["metadata"].get("ownerReferences") or ()}
        if owners and not owners & alive:
            server.objects.delete(key_of(obj), {})


def _patch_status(server: ApiServer, obj: Object, status: Object) -> None:
    meta = obj["metadata"]
    desired = {**status, "observedGeneration": meta["generation"]}
    if obj.get("status") != desired:
        server.patch(
            obj["kind"],
            meta["name"],
            {"status": desired},
            namespace=meta["namespace"],
            subresource="status",
            manager="robot",
        )


def _build_accepted_status(route: Object) -> Object:
    conditions = [
        {
            "type": kind,
            "status": "True",
            "reason": kind,
            "observedGeneration": route["metadata"]["generation"],
        }
        for kind in ("Accepted", "ResolvedRefs")
    ]
    parents = [
        {"parentRef": ref, "controllerName": "robot/gateway", "conditions": conditions}
        for ref in route["spec"].get("parentRefs") or ()
    ]
    return {"parents": parents}
