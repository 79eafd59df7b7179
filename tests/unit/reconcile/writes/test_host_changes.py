"""When hosts or backends change, the old ones serve until the new ones do."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.reconcile import registry
from ingressctl.reconcile.writes import planner
from ingressctl.reconcile.writes.planner import ApplyContext, WritePlan
from tests.unit.sources.kserve.inferenceservice import builders

OLD, NEW = "iris-team-a.old.test", "iris-team-a.example.com"
RUNTIME = builders.runtime("rt", builders.SKLEARN)
SPEC = {"predictor": {"model": builders.model()}}
SETTLE = 5.0


def status(host: str, component: str = "") -> dict[str, Any]:
    conditions = [{"type": kind, "status": "True"} for kind in ("IngressReady", "Ready")]
    return {
        "url": f"http://{host}",
        "components": {"predictor": {"url": f"http://{component or host}"}},
        "conditions": conditions,
    }


def served(**fields: Any) -> Raw:
    """A service whose only Deployment is available."""
    return {**builders.service(SPEC), "status": fields or status(OLD)}


def route(name: str, backend: str, *hosts: str) -> Raw:
    """A stored route of the service."""
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": builders.owned("Service", name)["metadata"],
        "spec": {
            "hostnames": list(hosts),
            "rules": [{"backendRefs": [{"name": backend, "port": 80}]}],
        },
    }


def hostnames(obj: Raw, *others: Raw, compat: str = "better", provider: str = "") -> list[str]:
    chosen = builders.settings(compat, provider=provider, assume="ready")
    outcome = builders.reconcile(obj, RUNTIME, *others, chosen=chosen)
    (top,) = [item for item in outcome.routes if item.ref.name == "iris"]
    return [host.name for host in top.hosts()]


FORMER = route("iris", "iris-predictor", OLD)


@pytest.mark.parametrize("provider", ["gateway_api", "istio", "ingress", "envoy"])
def test_old_host_is_served_while_it_is_in_the_status(provider: str) -> None:
    assert hostnames(served(), FORMER, provider=provider) == [NEW, OLD]
    assert hostnames(served(**status(NEW)), FORMER, provider=provider) == [NEW]


@pytest.mark.parametrize("others", [(), (route("iris", "x", f"x-{OLD}", "team-a.old.test"),)])
def test_status_url_alone_does_not_claim_a_host(others: tuple[Raw, ...]) -> None:
    assert hostnames(served(), *others, provider="gateway_api") == [NEW]
    foreign = {**FORMER, "metadata": {**FORMER["metadata"], "ownerReferences": []}}
    assert hostnames(served(), *others, foreign, provider="gateway_api") == [NEW]


def test_a_component_has_its_own_old_host() -> None:
    own_host = "iris-predictor-team-a.old.test"
    outcome = builders.reconcile(
        served(**status(OLD, own_host)),
        RUNTIME,
        route("iris-predictor", "iris-predictor", own_host),
        chosen=builders.settings(assume="ready"),
    )
    (own,) = [item for item in outcome.routes if item.ref.name == "iris-predictor"]
    assert [host.name for host in own.hosts()] == [
        "iris-predictor-team-a.example.com",
        "iris-predictor-team-a.old.test",
    ]


@pytest.mark.parametrize(
    "url", ["http://example.org/serving/team-a/iris", "http://iris.team-a.svc.cluster.local", ""]
)
def test_a_shared_or_private_host_is_never_added(url: str) -> None:
    assert hostnames(served(**{**status(OLD), "url": url})) == [NEW]


def test_old_host_is_dropped_immediately_under_kserve() -> None:
    assert hostnames(served(), compat="kserve") == [NEW]


def planned(obj: Raw, *others: Raw, settle: float = SETTLE) -> WritePlan:
    chosen = builders.settings(assume="ready", provider="gateway_api")
    stored = (builders.config("Standard"), obj, RUNTIME, *others)
    return planner.build_plan(
        obj,
        builders.step(obj, *stored[2:], chosen=chosen),
        Snapshot.of(stored),
        chosen,
        kinds=registry.list_routing_kinds(registry.load_providers()),
        context=ApplyContext(settle=settle),
        now=builders.NOW,
    )


def urls(plan: WritePlan) -> set[str]:
    assert plan.status is not None
    return {plan.status["url"], plan.status["components"]["predictor"]["url"]}


def test_status_url_changes_after_the_settle_delay() -> None:
    old_urls = {"http://iris-team-a.old.test"}
    plan = planned(served(), FORMER)
    assert urls(plan) == old_urls
    assert plan.requeue_after == SETTLE
    assert old_urls.isdisjoint(urls(planned(served(), FORMER, settle=0.0)))


ROLLED = {
    **builders.AVAILABLE,
    "observedGeneration": 2,
    "replicas": 1,
    "updatedReplicas": 1,
    "availableReplicas": 1,
}


def deployment(name: str, obj: Raw, **fields: Any) -> Raw:
    """The desired Deployment of a service, with this rollout status."""
    wanted = builders.child(builders.reconcile(obj, RUNTIME), "apps/Deployment", name)
    stored = builders.owned("Deployment", name, {**ROLLED, **fields}, spec=wanted["spec"])
    return {**stored, "metadata": {**stored["metadata"], "generation": 2}}


def promoted() -> tuple[Raw, ...]:
    """A service whose predictor was renamed, with the old predictor's objects."""
    spec = {"predictor": {**SPEC["predictor"], "name": "next"}}
    return (
        {**builders.service(spec), "status": status(NEW)},
        builders.owned("Deployment", "iris-predictor", builders.AVAILABLE),
        builders.owned("Service", "iris-predictor"),
        route("iris", "iris-predictor"),
        route("iris-predictor", "iris-predictor"),
    )


def test_backends_of_retained_routes_are_not_deleted() -> None:
    """The new predictor is not available, so the routes still lead to the old one."""
    unavailable = {"conditions": [{"type": "Available", "status": "False"}]}
    plan = planned(*promoted(), builders.owned("Deployment", "iris-next-predictor", unavailable))
    assert not plan.deletes
    assert {(ref.kind, ref.name) for ref in plan.waiting} == {
        ("Deployment", "iris-predictor"),
        ("Service", "iris-predictor"),
    }


def test_backend_is_deleted_once_no_route_targets_it() -> None:
    objects = promoted()
    rolled = deployment("iris-next-predictor", objects[0])
    assert planned(*objects, rolled).waiting
    gone = planned(*objects, rolled, settle=0.0)
    assert {(item.ref.kind, item.ref.name) for item in gone.deletes} == {
        ("Deployment", "iris-predictor"),
        ("Service", "iris-predictor"),
    }


def in_place(**fields: Any) -> WritePlan:
    """Promote a canary while the predictor's Deployment has this status."""
    canary = {"name": "next", "ready": True, "trafficPercent": 100}
    predictor = deployment("iris-predictor", builders.service(SPEC), **fields)
    return planned(
        served(**status(NEW), canaryStatuses=[canary]),
        predictor,
        builders.owned(
            "Deployment", "iris-next-predictor", builders.AVAILABLE, spec=predictor["spec"]
        ),
        builders.owned("Service", "iris-next-predictor"),
        route("iris", "iris-next-predictor"),
        route("iris-predictor", "iris-next-predictor"),
        settle=0.0,
    )


def led_to(plan: WritePlan) -> set[str]:
    """The backends that have weight in the routes that are written."""
    specs = [apply.body["spec"] for stage in plan.stages for apply in stage]
    rules = [rule for spec in specs for rule in spec.get("rules", ())]
    return {
        backend["name"]
        for rule in rules
        for backend in rule["backendRefs"]
        if backend.get("weight", 1)
    }


def written(plan: WritePlan) -> set[str]:
    return {apply.ref.name for stage in plan.stages for apply in stage if "Route" in apply.ref.kind}


@pytest.mark.parametrize(
    "fields",
    [{"observedGeneration": 1}, {"updatedReplicas": 0}, {"replicas": 2}, {"availableReplicas": 0}],
)
def test_a_canary_serves_until_the_predictor_has_rolled(fields: dict[str, int]) -> None:
    """It does so with a settle time of zero too. The status records when the wait began."""
    plan = in_place(**fields)
    assert not plan.deletes
    assert led_to(plan) == {"iris-next-predictor"}
    assert plan.waiting
    assert conditions.get_unsettled_since(plan.status)


def test_the_predictor_takes_over_when_it_has_rolled() -> None:
    plan = in_place()
    assert written(plan) == {"iris", "iris-predictor"}
    assert led_to(plan) == {"iris-predictor"}
    assert {item.ref.name for item in plan.deletes} == {"iris-next-predictor"}
