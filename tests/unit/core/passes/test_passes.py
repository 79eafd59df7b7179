"""Host ownership and forwarded hosts, which involve more than one service."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.compat.differences import BETTER, Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import phases
from tests.unit.plan.checks.objects import Obj, config, knative, standard

NOW = datetime(2026, 1, 1, tzinfo=UTC)
SOURCES = {("serving.kserve.io", "InferenceService"): phases.reconcile_routes}
HOST = "a-b-c.example.com"
OLD, NEW = "2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"


def run(*objects: Obj, compat: Compat = BETTER) -> Snapshot:
    settings = Settings(compat=compat, assume="ready")
    return engine.run(Snapshot.of(objects), settings, now=NOW, sources=SOURCES).snapshot


def service(world: Snapshot, namespace: str, name: str) -> Raw:
    found = world.get(Ref("serving.kserve.io", "InferenceService", namespace, name))
    assert found is not None
    return found


def condition(obj: Raw) -> dict[str, Any]:
    conditions = obj["status"]["conditions"]
    return next(item for item in conditions if item["type"] == "IngressReady")


def hosts(world: Snapshot, namespace: str, name: str) -> list[str]:
    obj = world.get(Ref("networking.k8s.io", "Ingress", namespace, name))
    return [rule["host"] for rule in (obj or {"spec": {"rules": []}})["spec"]["rules"]]


def two(first: str, second: str, **parts: Any) -> tuple[Obj, Obj]:
    """Two services of one host, created at these times; `parts` are the second's."""
    return (standard("a-b", "c", created=first), standard("a", "b-c", created=second, **parts))


def test_the_older_service_keeps_the_host() -> None:
    world = run(config(), *two(OLD, NEW))
    assert HOST in hosts(world, "c", "a-b")
    assert hosts(world, "b-c", "a") == ["a-predictor-b-c.example.com"]
    lost = condition(service(world, "b-c", "a"))
    assert (lost["status"], lost["reason"]) == ("False", "HostInUse")
    assert "InferenceService c/a-b, which is older" in lost["message"]
    assert "url" not in service(world, "b-c", "a")["status"]


def test_serving_owner_keeps_its_host_against_an_older_service() -> None:
    world = run(config(), *two(OLD, NEW, status={"url": f"http://{HOST}"}))
    assert HOST in hosts(world, "b-c", "a")
    assert HOST not in hosts(world, "c", "a-b")


def test_names_decide_where_nothing_else_does() -> None:
    world = run(config(), *two(OLD, OLD))
    assert HOST in hosts(world, "b-c", "a")


def test_stopped_service_releases_its_host() -> None:
    first, second = two(OLD, NEW)
    first["metadata"]["annotations"]["serving.kserve.io/stop"] = "true"
    world = run(config(), first, second)
    assert HOST in hosts(world, "b-c", "a")
    assert condition(service(world, "b-c", "a"))["status"] == "True"


def test_shared_host_of_path_rules_has_no_single_owner() -> None:
    template = "/serving/{{ .Namespace }}/{{ .Name }}"
    world = run(config(pathTemplate=template), knative("a"), knative("b"))
    for name in ("a", "b"):
        obj = world.get(Ref("networking.istio.io", "VirtualService", "team-a", name))
        assert obj is not None
        assert "example.com" in obj["spec"]["hosts"]


def test_both_services_are_routed_without_the_host_ownership_switch() -> None:
    world = run(config(), *two(OLD, NEW), compat=Compat.parse("better,-Q15"))
    assert HOST in hosts(world, "c", "a-b")
    assert HOST in hosts(world, "b-c", "a")


def test_a_transition_keeps_its_time_when_nothing_changes() -> None:
    """A condition that changes and changes back within one reconcile has no transition."""
    world = run(config(), *two(OLD, NEW))
    lost = service(world, "b-c", "a")
    stamped = [{**item, "lastTransitionTime": OLD} for item in lost["status"]["conditions"]]
    lost = {**lost, "status": {**lost["status"], "conditions": stamped}}
    again = engine.run(world.overlay([lost]), Settings(assume="ready"), now=NOW, sources=SOURCES)
    assert service(again.snapshot, "b-c", "a")["status"]["conditions"] == stamped


@pytest.mark.parametrize(("compat", "is_forwarded"), [("better", True), ("better,-F119", False)])
def test_a_model_learns_its_public_host(compat: str, is_forwarded: bool) -> None:
    """Only public requests get the header, and each additional host sends its own name."""
    extra = config(additionalIngressDomains=["models.example.org"])
    maps = {"apiVersion": "v1", "kind": "ConfigMap", "data": {"example.com": ""}}
    domains = {**maps, "metadata": {"name": "config-domain", "namespace": "knative-serving"}}
    world = run(extra, domains, knative(), compat=Compat.parse(compat))
    obj = world.get(Ref("networking.istio.io", "VirtualService", "team-a", "iris"))
    assert obj is not None
    seen = {
        http["headers"]["request"]["set"].get("X-Forwarded-Host") for http in obj["spec"]["http"]
    }
    public = {"iris.team-a.example.com", "iris.team-a.models.example.org"}
    assert seen == ({None} | public if is_forwarded else {None})
