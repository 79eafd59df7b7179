"""Conflicts over hosts and objects, on a real API server.

One service owns each, and the others report the conflict and take over when it is deleted.
tests/properties tries every order.
"""

import asyncio
import json
from collections.abc import Iterator
from threading import Event, Thread
from typing import Any

import pytest

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.raw_services import FLAGS, VALUES, apply, eventually, get
from e2e.scale import cluster
from tests.apiserver.builders import config, gateway, get_condition_status, service

PARTS = (beds.CRDS,)
"""No other controller runs, so the tests mark Deployments available and delete owned objects."""

A, B = "team-a", "team-b"
ORDERS = (
    ((A, "iris"), (A, "iris-predictor"), (B, "iris"), (B, "iris-predictor")),
    ((B, "iris-predictor"), (A, "iris"), (B, "iris"), (A, "iris-predictor")),
    ((A, "iris-predictor"), (B, "iris"), (B, "iris-predictor"), (A, "iris")),
)
"""Two namespaces with the same hosts; the route of one's predictor is named as the other."""

Place = tuple[str, str]


@pytest.fixture(scope="module")
def controller(bed: Bed) -> Controller:
    charts.require_helm()
    charts.make_namespaces(bed)
    apply(bed, config(domainTemplate="{{ .Name }}.{{ .IngressDomain }}"), gateway())
    return controllers.start_controller(bed, *FLAGS, values=VALUES)


@pytest.fixture(scope="module", autouse=True)
def _others(bed: Bed) -> Iterator[None]:
    """Mark Deployments as available and routes as accepted as soon as they exist."""
    ended = Event()

    async def mark() -> None:
        async with cluster.connect(bed.kubeconfig) as client:
            marking = asyncio.create_task(cluster.ReadinessMarker(client).run())
            while not ended.is_set():
                await asyncio.sleep(0.1)
            marking.cancel()
            await asyncio.gather(marking, return_exceptions=True)

    thread = Thread(target=lambda: asyncio.run(mark()))
    thread.start()
    yield
    ended.set()
    thread.join()


def holders(bed: Bed) -> dict[str, set[Place]]:
    found: dict[str, set[Place]] = {}
    for route in json.loads(bed.kubectl("get", "httproutes", "-A", "-o=json"))["items"]:
        meta = route["metadata"]
        for host in route["spec"]["hostnames"]:
            if host.endswith(".example.com"):
                owner = (meta["namespace"], meta["ownerReferences"][0]["name"])
                found.setdefault(host, set()).add(owner)
    return found


def reports(bed: Bed, place: Place) -> str:
    """Return the reason why a service's routes are not ready, or "" if they are."""
    obj: dict[str, Any] = get(bed, "inferenceservice", place[1], place[0]) or {}
    if get_condition_status(obj, "IngressReady") == "True":
        return ""
    conditions = (obj.get("status") or {}).get("conditions") or ()
    return next((str(item) for item in conditions if item["type"] == "IngressReady"), "nothing yet")


def settled(bed: Bed, there: list[Place]) -> bool:
    hosts = holders(bed)
    texts = {place: reports(bed, place) for place in there}
    return all(
        len(hosts.get(f"{name}.example.com", ())) == 1
        and (not texts[space, name] or any(word in texts[space, name] for word in REASONS))
        and ((space, name) in hosts[f"{name}.example.com"] or bool(texts[space, name]))
        for space, name in there
    )


def remove(bed: Bed, place: Place) -> None:
    namespace, name = place
    uid = get(bed, "inferenceservice", name, namespace)["metadata"]["uid"]
    bed.kubectl("delete", "inferenceservice", name, "-n", namespace)
    kinds = "httproutes.gateway.networking.k8s.io,services,deployments"
    for obj in json.loads(bed.kubectl("get", kinds, "-n", namespace, "-o=json"))["items"]:
        meta = obj["metadata"]
        if any(owner["uid"] == uid for owner in meta.get("ownerReferences") or ()):
            bed.kubectl("delete", obj["kind"], meta["name"], "-n", namespace, "--ignore-not-found")


REASONS = ("HostInUse", "ObjectNotOwned")


@pytest.mark.parametrize("order", ORDERS, ids=lambda order: "-".join("/".join(p) for p in order))
def test_four_that_collide(bed: Bed, controller: Controller, order: tuple[Place, ...]) -> None:
    there: list[Place] = []
    for space, name in order:
        before = holders(bed)
        apply(bed, service(name, space))
        there.append((space, name))
        eventually(f"rest with {there}", lambda: settled(bed, there))
        assert before.items() <= holders(bed).items()
    for space, name in order:
        remove(bed, (space, name))
        there.remove((space, name))
        eventually(f"take over by {there}", lambda: settled(bed, there))
    eventually("nothing is left", lambda: not holders(bed))
    controller.check()
