"""An InferenceService and an InferenceGraph with the same name in Knative mode."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.compat.differences import Compat
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from tests.unit.plan.checks.objects import config_map, knative
from tests.unit.sources.kserve.inferencegraph.builders import KNATIVE, config
from tests.unit.sources.kserve.inferencegraph.builders import graph as graph_of

NOW = datetime(2026, 1, 1, tzinfo=UTC)
OLD, NEW = "2025-01-01T00:00:00Z", "2025-06-01T00:00:00Z"
PRIVATE = {"networking.knative.dev/visibility": "cluster-local"}
ISTIO = {
    "enableGatewayApi": False,
    "localGateway": "knative-serving/knative-local-gateway",
    "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
}
HOST = "iris.team-a.example.com"
SERVICE = Ref("serving.kserve.io", "InferenceService", "team-a", "iris")
GRAPH = Ref("serving.kserve.io", "InferenceGraph", "team-a", "iris")
ROUTER = Ref("serving.knative.dev", "Service", "team-a", "iris")


def model(**parts: Any) -> Raw:
    made = knative("iris", annotations=KNATIVE, **parts)
    return {key: value for key, value in made.items() if key != "status"}


def pipe(name: str = "iris", **parts: Any) -> Raw:
    return graph_of(name=name, annotations=KNATIVE, **parts)


def run(*objects: Raw, compat: str = "better") -> tuple[engine.Simulation, tuple[Finding, ...]]:
    domain = config_map("config-domain", {"example.com": ""})
    world = Snapshot.of((config(**ISTIO), domain, *objects))
    settings = Settings(
        compat=Compat.parse(compat), assume="ready", write=frozenset({"routes", "workloads"})
    )
    done = engine.run(world, settings, now=NOW)
    return done, runner.collect_findings(done, base=world, settings=settings)


def list_collisions(found: tuple[Finding, ...]) -> list[tuple[Ref, Ref]]:
    return [(item.refs[0], item.refs[1]) for item in found if item.code == "IC2101"]


def conditions(done: engine.Simulation, ref: Ref) -> dict[str, tuple[str, str]]:
    status = (done.snapshot.get(ref) or {})["status"]
    return {item["type"]: (item["status"], item.get("reason", "")) for item in status["conditions"]}


def test_older_service_keeps_the_host_and_no_router_is_created() -> None:
    done, found = run(model(created=OLD), pipe(created=NEW))
    assert list_collisions(found) == [(GRAPH, SERVICE)]
    assert conditions(done, GRAPH)["RouteReady"] == ("False", "HostInUse")
    assert conditions(done, GRAPH)["Ready"][0] == "False"
    assert "url" not in done.snapshot.get(GRAPH)["status"]  # type: ignore[index]
    assert done.snapshot.get(ROUTER) is None


def test_older_graph_keeps_the_host_and_the_service_reports_the_conflict() -> None:
    done, found = run(model(created=NEW), pipe(created=OLD))
    assert list_collisions(found) == [(SERVICE, GRAPH)]
    assert conditions(done, SERVICE)["IngressReady"] == ("False", "HostInUse")
    assert conditions(done, GRAPH)["Ready"][0] == "True"
    assert done.snapshot.get(GRAPH)["status"]["url"] == f"http://{HOST}"  # type: ignore[index]
    assert done.snapshot.get(ROUTER) is not None


def test_conflict_between_two_new_objects_converges() -> None:
    done, found = run(model(), pipe(created=""))
    assert list_collisions(found) == [(GRAPH, SERVICE)]
    assert done.passes < engine.MAX_PASSES


def test_a_router_that_is_there_stays_while_its_graph_has_lost_the_host() -> None:
    before, _ = run(pipe(created=NEW))
    router = before.snapshot.get(ROUTER)
    assert router is not None
    after, found = run(model(created=OLD), pipe(created=NEW), router)
    assert list_collisions(found) == [(GRAPH, SERVICE)]
    assert after.snapshot.get(ROUTER) is not None


def test_private_graph_conflicts_on_the_service_but_not_the_host() -> None:
    done, found = run(model(created=OLD), pipe(created=NEW, labels=PRIVATE))
    assert list_collisions(found) == []
    assert conditions(done, GRAPH)["Ready"][0] == "True"
    clashes = [item for item in found if item.code == "IC2004"]
    assert {(item.refs, dict(item.args)["kind"]) for item in clashes} == {
        ((GRAPH, SERVICE), "Service")
    }


@pytest.mark.parametrize(
    ("objects", "compat"),
    [
        ((model(created=OLD), pipe("other", created=NEW)), "better"),
        ((model(created=OLD), pipe(created=NEW)), "better,-Q15"),
    ],
)
def test_no_conflict_for_distinct_hosts_or_without_host_ownership(
    objects: tuple[Raw, ...], compat: str
) -> None:
    _, found = run(*objects, compat=compat)
    assert list_collisions(found) == []
