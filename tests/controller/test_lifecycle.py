"""The lifecycle of an InferenceService's objects, without redundant requests."""

import asyncio
import copy
import itertools
import time
from collections import Counter
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest

from ingressctl.api.kserve.inferenceservices import KIND
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.cluster.controller.delays import status_delay
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer, too_many_requests
from tests.controller import steps

pytestmark = pytest.mark.virtual_clock

MANAGER = "ingressctl-inferenceservice"


def ready(server: ApiServer, name: str) -> bool:
    return builders.get_condition_status(server.get("InferenceService", name), "Ready") == "True"


async def test_a_service_becomes_ready_by_six_writes(server: ApiServer, kubeconfig: Path) -> None:
    """Workloads, status, routes and status are each written once, under our field manager."""
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("ready", lambda: ready(server, "iris"))
        await wait_until_stable(lambda: len(server.written))
        by_plural = [asked.plural for asked in server.written]
        assert by_plural.count("deployments") == by_plural.count("services") == 1
        assert by_plural.count("httproutes") == 2
        managers = {asked.manager for asked in server.written}
        assert managers == {MANAGER, "ingressctl-baseline-kserve"}
        assert {asked.status for asked in server.written} <= {200, 201}
        deployment = server.get("Deployment", "iris-predictor")
        assert deployment is not None
        owner = deployment["metadata"]["ownerReferences"][0]
        assert (owner["kind"], owner["name"], owner["controller"]) == (
            "InferenceService",
            "iris",
            True,
        )


async def start_without_gateway(server: ApiServer) -> None:
    """Create a service, and make its Deployment available once the first status is stored."""
    server.put(builders.service("iris"))
    await eventually("first status", lambda: server.get("InferenceService", "iris").get("status"))
    server.patch("Deployment", "iris-predictor", builders.AVAILABLE, subresource="status")
    await eventually("route", lambda: server.get("HTTPRoute", "iris"))
    await wait_until_stable(lambda: len(server.written))


def count_writes(server: ApiServer) -> tuple[int, int]:
    plurals = [request.plural for request in server.written]
    return plurals.count("inferenceservices"), len(server.list_events())


async def test_new_service_does_not_report_a_short_wait_for_the_gateway(
    server: ApiServer, kubeconfig: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(status_delay, "MIN_SECONDS", 60.0)
    async with running_replica(kubeconfig, build_config(options=ControllerOptions(settle=0.0))):
        await start_without_gateway(server)
        assert server.get("InferenceService", "iris")["status"]["deploymentMode"] == "Standard"
        async with fake_controllers.run(server):
            await eventually("ready", lambda: ready(server, "iris"))
            await wait_until_stable(lambda: len(server.written))
    assert count_writes(server) == (2, 1)


@pytest.mark.parametrize("restarts", [False, True])
async def test_new_service_reports_a_gateway_that_stays_silent(
    server: ApiServer, kubeconfig: Path, monkeypatch: pytest.MonkeyPatch, restarts: bool
) -> None:
    monkeypatch.setattr(status_delay, "MIN_SECONDS", 60.0 if restarts else 0.3)
    if restarts:
        async with running_replica(kubeconfig):
            await start_without_gateway(server)
    async with running_replica(kubeconfig):
        if not restarts:
            await start_without_gateway(server)
        await eventually("a Warning", server.list_events)
    # The first status, one that says that the gateway is awaited, and the failure.
    assert count_writes(server) in ((2, 1), (3, 1))
    status = server.get("InferenceService", "iris")["status"]
    assert conditions.get_reason(status, "IngressReady") == "ParentStatusNotAvailable"
    assert conditions.get_status(status, "Ready") == "False"
    assert conditions.get_status(status, "PredictorReady") == "True"


async def test_deleted_route_is_recreated(server: ApiServer, kubeconfig: Path) -> None:
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("ready", lambda: ready(server, "iris"))
        before = server.get("HTTPRoute", "iris")
        assert before is not None
        server.delete("HTTPRoute", "iris")
        again = await eventually("route", lambda: server.get("HTTPRoute", "iris"))
        assert again["spec"] == before["spec"]
        assert again["metadata"]["uid"] != before["metadata"]["uid"]


async def test_a_deleted_service_leaves_nothing(server: ApiServer, kubeconfig: Path) -> None:
    """The garbage collector deletes the children, and the controller does not recreate them."""
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("ready", lambda: ready(server, "iris"))
        server.delete("InferenceService", "iris")
        await wait_until_stable(lambda: server.work)
        for kind in ("Deployment", "Service", "HTTPRoute"):
            assert server.get(kind, "iris-predictor") is None, kind
            assert server.get(kind, "iris") is None, kind


async def test_a_restart_writes_nothing(server: ApiServer, kubeconfig: Path) -> None:
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(builders.service("iris"), builders.service("rose", "team-b"))
            await eventually("ready", lambda: ready(server, "iris"))
            await wait_until_stable(lambda: len(server.written))
        before = len(server.written)
        async with running_replica(kubeconfig):
            await eventually("lists", lambda: server.counts["list", "httproutes"] > 1)
            await wait_until_stable(lambda: server.work)
        assert server.written[before:] == []


@pytest.mark.slow
async def test_startup_recreates_all_routes_before_writing_statuses(
    server: ApiServer, kubeconfig: Path
) -> None:
    """By then the gateway has accepted most routes, so most statuses need no write."""
    names = [f"model-{number}" for number in range(40)]
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(*map(builders.service, names))
            for name in names:
                await eventually("ready", lambda name=name: ready(server, name))
            await wait_until_stable(lambda: len(server.written))
        for name in names:
            server.delete("HTTPRoute", name)
            server.delete("HTTPRoute", f"{name}-predictor")
        before = len(server.written)
        async with running_replica(kubeconfig):
            await eventually("routes", lambda: server.get("HTTPRoute", names[-1]))
            await wait_until_stable(lambda: len(server.written))
        written = [asked.plural for asked in server.written[before:]]
        assert written[:80] == ["httproutes"] * 80
        assert all(ready(server, name) for name in names)


@pytest.mark.slow
async def test_status_conflict_with_another_controller_ends(
    server: ApiServer, kubeconfig: Path
) -> None:
    """The other controller reverts Ready after every write."""
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(builders.service("iris"))
        await eventually("ready", lambda: ready(server, "iris"))
        await wait_until_stable(lambda: len(server.written))
        before = len(server.written)
        for _ in range(20):
            stored = server.get("InferenceService", "iris")
            assert stored is not None
            turned = [{**item, "status": "False"} for item in stored["status"]["conditions"]]
            patch = {"status": {"conditions": turned}}
            server.patch("InferenceService", "iris", patch, subresource="status")
            await wait_until_stable(lambda: len(server.written), for_seconds=0.1)
        after = [asked.plural for asked in server.written[before:]]
        assert 1 <= len(after) <= 4
        assert set(after) == {"inferenceservices"}
        assert server.get("HTTPRoute", "iris") is not None


@pytest.mark.slow
async def test_a_switch_of_providers_comes_to_its_end_in_both_directions(
    server: ApiServer, kubeconfig: Path
) -> None:
    """The old provider's routes are deleted after the settle time of the new ones."""
    options = ControllerOptions(settle=0.2, guard=GuardOptions(enabled=False))  # it would hold both
    given = build_config("gateway_api", "ingress", options=options)

    def routes() -> set[str]:
        return {obj["kind"] for obj in server.objects.everything()} & {"HTTPRoute", "Ingress"}

    async with fake_controllers.run(server), running_replica(kubeconfig, given):
        server.put(builders.service("iris"))
        await eventually("ready", lambda: ready(server, "iris"))
        for former, new in ((True, {"Ingress"}), (False, {"HTTPRoute"})):
            server.put(builders.config(enableGatewayApi=not former))
            await eventually("both", lambda: routes() == {"HTTPRoute", "Ingress"})
            await eventually("the new one alone", lambda new=new: routes() == new)
        await wait_until_stable(lambda: len(server.written), for_seconds=1.5)
        status = builders.get_condition_status(
            server.get("InferenceService", "iris"), "TrafficSettled"
        )
        assert status == "True"


@pytest.mark.slow
async def test_knative_mode_without_knative_is_rejected_once(
    server: ApiServer, kubeconfig: Path
) -> None:
    mode = {"serving.kserve.io/deploymentMode": "Knative"}
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(builders.service("iris", annotations=mode))
            await eventually(
                "reported", lambda: (server.get("InferenceService", "iris") or {}).get("status")
            )
            await wait_until_stable(lambda: len(server.written))
        written = {(asked.plural, asked.name) for asked in server.written}
        assert written == {("inferenceservices", "iris"), ("configmaps", rbac.BASELINE)}
        reasons = [event["reason"] for event in server.list_events()]
        assert reasons == ["ServerlessModeRejected", "ReconcileFailed"]
        before = len(server.written)
        async with running_replica(kubeconfig):
            await eventually("lists", lambda: server.counts["list", "httproutes"] > 1)
            await wait_until_stable(lambda: server.work)
        assert server.written[before:] == []


@pytest.mark.slow
async def test_bulk_status_writes_wait_for_the_gateway_until_a_timeout(
    server: ApiServer, kubeconfig: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Ready does not flap if the gateway accepts the routes within the delay."""
    names = [f"model-{number}" for number in range(40)]

    def routes_again() -> int:
        for name in names:
            server.delete("HTTPRoute", f"{name}-predictor")
        return len(server.written)

    def list_reported() -> list[str]:
        return [asked.plural for asked in server.written[before:] if asked.plural != "httproutes"]

    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(*map(builders.service, names))
        for name in names:
            await eventually("ready", lambda name=name: ready(server, name))
        await eventually("baseline", lambda: server.get("ConfigMap", rbac.BASELINE, "kserve"))
        await wait_until_stable(lambda: len(server.written))
    before = routes_again()
    monkeypatch.setattr(status_delay, "MIN_SECONDS", 60.0)  # independent of the machine's speed
    async with running_replica(kubeconfig):
        await eventually("routes", lambda: len(server.written) - before >= 40)
        await wait_until_stable(lambda: len(server.written), for_seconds=0.5)
        async with fake_controllers.run(server):
            await wait_until_stable(lambda: server.work, for_seconds=2.5)
        assert list_reported() == []
    monkeypatch.undo()
    before = routes_again()
    async with running_replica(kubeconfig):
        await eventually("reported", lambda: len(list_reported()) >= 40)
        assert not any(ready(server, name) for name in names)


@pytest.mark.slow
async def test_bulk_route_status_updates_are_coalesced(server: ApiServer, kubeconfig: Path) -> None:
    names = [f"model-{number}" for number in range(3)]
    reconciles: Counter[str] = Counter()

    def counted(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        reconciles[obj["metadata"]["name"]] += 1
        return pipeline.SOURCES[KIND](obj, reader=reader, now=now)

    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(*map(builders.service, names))
        for name in names:
            await eventually("ready", lambda name=name: ready(server, name))
        await wait_until_stable(lambda: len(server.written))
    routes = [route for name in names for route in (name, f"{name}-predictor")]
    for route in routes:
        server.delete("HTTPRoute", route)
    async with running_replica(kubeconfig, build_config(sources={KIND: counted})):
        for route in routes:
            obj = await eventually("made", lambda route=route: server.get("HTTPRoute", route))
            fake_controllers.accept(server, obj)
            await asyncio.sleep(0.06)
        await wait_until_stable(reconciles.total, for_seconds=1.0)
    assert reconciles == dict.fromkeys(names, 2)
    assert all(ready(server, name) for name in names)


@pytest.mark.slow
async def test_in_bulk_work_a_refused_write_is_tried_again_when_the_server_asks(
    server: ApiServer, kubeconfig: Path
) -> None:
    """A deferred status update must not bring the retry forward."""
    tried: list[float] = []

    def busy(verb: str, plural: str) -> Any:
        if (verb, plural) != ("patch", "httproutes"):
            return None
        tried.append(time.monotonic())
        return too_many_requests(1)

    async with fake_controllers.run(server):
        async with running_replica(kubeconfig):
            server.put(builders.service("iris"))
            await eventually("ready", lambda: ready(server, "iris"))
            await wait_until_stable(lambda: len(server.written))
        server.delete("HTTPRoute", "iris")
        server.faults.append(busy)
        async with running_replica(kubeconfig):
            await eventually("three tries", lambda: len(tried) >= 3)
    pauses = [later - sooner for sooner, later in itertools.pairwise(tried)]
    assert min(pauses) >= 0.95


@pytest.mark.slow
async def test_route_abandoned_after_a_conflict_is_recreated_when_deleted(
    server: ApiServer, kubeconfig: Path
) -> None:
    theirs = ["other.example"]
    server.put(builders.service("iris"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await steps.wait_until_ready(server)
        while server.get("HTTPRoute", "iris")["spec"]["hostnames"] != theirs:
            server.patch("HTTPRoute", "iris", {"spec": {"hostnames": theirs}})
            assert await wait_until_stable(lambda: server.counts["patch", "httproutes"]) < 10
        server.delete("HTTPRoute", "iris")
        await eventually("back", lambda: server.get("HTTPRoute", "iris"))


async def test_a_weight_that_is_steered_while_a_route_is_written_stays(
    server: ApiServer, kubeconfig: Path
) -> None:
    def steer(verb: str, plural: str) -> None:
        if (verb, plural) == ("patch", "httproutes"):
            server.faults.clear()
            rules = copy.deepcopy(server.get("HTTPRoute", "iris")["spec"]["rules"])
            rules[0]["backendRefs"][0]["weight"] = 7
            server.patch("HTTPRoute", "iris", {"spec": {"rules": rules}}, manager="argo")

    server.put(builders.service("iris", annotations={"ingressctl.dev/weights": "external"}))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await steps.wait_until_ready(server)
        server.faults.append(steer)
        steps.annotate(server, "note", "new")
        await eventually(
            "written", lambda: "note" in annotations_of(server.get("HTTPRoute", "iris"))
        )
    assert server.get("HTTPRoute", "iris")["spec"]["rules"][0]["backendRefs"][0].get("weight") == 7


async def test_each_reconcile_has_an_id_of_its_own_in_the_log(
    server: ApiServer, kubeconfig: Path, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level("INFO", "ingressctl")
    server.put(builders.service("iris"), builders.service("rose"))
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await steps.wait_until_ready(server)
    ids = [line.keys["reconcileID"] for line in caplog.records if line.message == "writing"]
    assert len(ids) == len(set(ids)) > 2


async def test_ready_again_is_an_event_again(server: ApiServer, kubeconfig: Path) -> None:
    def count_events(reason: str) -> int:
        return sum(event["reason"] == reason for event in steps.list_kind(server, "Event"))

    server.put(builders.service("iris"))
    async with running_replica(kubeconfig):
        async with fake_controllers.run(server):
            await steps.wait_until_ready(server)
        down = {"availableReplicas": 0, "conditions": [{"type": "Available", "status": "False"}]}
        server.patch("Deployment", "iris-predictor", {"status": down}, subresource="status")
        await eventually("not ready", lambda: count_events("InferenceServiceNotReady"))
        builders.mark_available(server, "iris-predictor")
        await eventually("ready again", lambda: count_events("InferenceServiceReady") == 2)
