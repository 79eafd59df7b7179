"""What a Standard-mode rollout reads from its Deployments and their pods."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.records import replace
from ingressctl.sources.kserve.pods.pod_health import TEMPLATE_LABEL
from ingressctl.sources.kserve.rollouts.deployments import observation
from tests.kingress.builders import build
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    CRASHED,
    READY,
    UNSCHEDULABLE,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.standard_objects import (
    AVAILABLE,
    CANARY,
    SERVING,
    STABLE,
    STEPS,
    UNAVAILABLE,
    UPDATING,
    build_scope,
    build_service,
)

OVER_QUOTA = {
    "conditions": [{"type": "ReplicaFailure", "status": "True", "message": "exceeded quota: gpus"}]
}


def build_pod(deployment, number, status):
    meta = {
        "labels": {"app": f"isvc.{deployment}", TEMPLATE_LABEL: str(number)},
        "creationTimestamp": f"2025-01-01T00:00:0{number}Z",
    }
    return build("v1", "Pod", f"pod-{number}", "team-a", meta=meta, status=status)


def observe(deployment, status, pods=(), **changes):
    """The other Deployment is available. Each of the pods has a newer template than the last."""
    obj = build_service()
    desired = builders.reconcile(obj)
    objects = [build_pod(deployment, number, pod) for number, pod in enumerate(pods)]
    for name, stored in {STABLE: AVAILABLE, CANARY: AVAILABLE, deployment: status}.items():
        spec = builders.child(desired, "apps/Deployment", name)["spec"]
        objects.append(builders.owned("Deployment", name, stored, spec=spec))
    scope, outcome = build_scope(obj, *objects), builders.reconcile(obj, *objects)
    return observation.observe(
        scope, rollout_plans.parse(STEPS), replace(SERVING, **changes), outcome
    )


@pytest.mark.parametrize(
    ("status", "pods", "started", "reason", "text"),
    [
        (UNAVAILABLE, [{}], "", "Starting", "an available pod"),
        (UNAVAILABLE, [UNSCHEDULABLE], "", "Capacity", "no GPU; add a node"),
        (OVER_QUOTA, [], "", "Capacity", "exceeded quota: gpus; raise"),
        (UNAVAILABLE, [CRASHED], "", "Crashed", "after a crash"),
        (UNAVAILABLE, [CRASHED], CANARY, "Crashed", "after a crash"),
        (UNAVAILABLE, [UNSCHEDULABLE], CANARY, "Unavailable", "an available pod"),
        (UPDATING, [READY, {}], CANARY, "Starting", "to finish updating"),
        (UPDATING, [READY, UNSCHEDULABLE], CANARY, "Capacity", "no GPU; add a node"),
    ],
)
def test_the_wait_names_what_keeps_the_canary_from_serving(status, pods, started, reason, text):
    state = observe(CANARY, status, pods, started=started)
    assert (state.wait.reason, state.has_started) == (reason, bool(started))
    assert text in state.wait.subject


@pytest.mark.parametrize(
    ("status", "weight", "share", "reason"),
    [(AVAILABLE, 10, 10, None), (AVAILABLE, 50, 10, "Gateway"), (UNAVAILABLE, 10, 0, "Starting")],
)
def test_the_share_is_read_from_the_routes(status, weight, share, reason):
    state = observe(CANARY, status, weight=weight)
    assert (state.share, state.wait and state.wait.reason) == (share, reason)


@pytest.mark.parametrize(
    ("status", "pods", "crashes"),
    [
        (UNAVAILABLE, [CRASHED], {"pod-0": 1}),
        (UPDATING, [READY, CRASHED], {"pod-1": 1}),
        (UPDATING, [CRASHED, READY], {}),
        pytest.param(UNAVAILABLE, [{"phase": "Failed"}, CRASHED], {"pod-1": 1}, id="evicted"),
        pytest.param(UPDATING, [CRASHED], None, id="the cache lacks the new pod"),
        pytest.param(AVAILABLE, [CRASHED, READY], None, id="the cache still has the old pod"),
    ],
)
def test_only_crashes_of_the_current_template_count(status, pods, crashes):
    assert observe(CANARY, status, pods).pod_crashes == crashes


@pytest.mark.parametrize(
    ("status", "pods", "shortcut", "is_down"),
    [
        (AVAILABLE, [READY], "", False),
        (AVAILABLE, [CRASHED], "", False),
        (UNAVAILABLE, [{}], "", False),
        (UNAVAILABLE, [CRASHED], "", True),
        (OVER_QUOTA, [], "", True),
        (UNAVAILABLE, [CRASHED], "Accepted", False),
    ],
)
def test_a_failed_stable_model_is_reported_until_a_fix_is_accepted(status, pods, shortcut, is_down):
    assert observe(STABLE, status, pods, shortcut=shortcut).is_stable_down == is_down


@pytest.fixture
def service():
    service = ManagedService("Standard", predictor="v1")
    service.commit(canary="v2")
    return service


@pytest.mark.parametrize(
    ("image", "generation", "is_current"), [("v2", 1, True), ("v2", 2, False), ("v3", 1, False)]
)
def test_only_the_status_of_the_desired_template_counts(service, image, generation, is_current):
    service.edit(canary=image)
    service.put(
        "apps/v1",
        "Deployment",
        CANARY,
        meta={"generation": generation},
        status={"observedGeneration": 1},
    )
    service.reconcile()
    state = service.state
    assert state.is_updated == state.has_started == (state.pod_crashes is not None) == is_current


@pytest.mark.parametrize(("image", "reason"), [("v2", None), ("v3", "KServe")])
def test_a_deployment_of_kserve_must_have_the_model_of_the_spec(service, image, reason):
    service.settings = builders.settings().with_setup("beside")
    service.edit(canary=image)
    service.reconcile()
    assert service.reason == reason
    assert service.state.is_updated == (service.state.pod_crashes is not None) == (reason is None)


@pytest.mark.parametrize(
    ("settings", "reason", "share"),
    [
        ({"provider": "ingress"}, "Configuration", 0),
        ({"write": frozenset({"workloads"})}, "Gateway", 50),
    ],
)
def test_a_step_needs_routes_with_weights(service, settings, reason, share):
    service.settings = builders.settings(**settings)
    service.reconcile()
    assert (service.reason, service.state.share) == (reason, share)


def test_a_private_service_waits_for_an_in_cluster_split(service):
    service.patch(metadata={"labels": {"networking.kserve.io/visibility": "cluster-local"}})
    service.settle()
    assert (service.reason, service.state.share) == ("Gateway", 0)
    assert "set ingress.localGateway" in service.state.wait.subject


def test_a_stable_model_that_is_scaled_to_zero_is_not_down(service):
    service.put(
        "apps/v1",
        "Deployment",
        STABLE,
        spec={"replicas": 0},
        status={**OVER_QUOTA, "availableReplicas": 0},
    )
    service.reconcile()
    assert not service.state.is_stable_down


@pytest.mark.parametrize(("mode", "component"), [("Standard", "canary"), ("Knative", "predictor")])
def test_the_step_machine_gets_each_pods_highest_count_and_its_cause(mode, component):
    service = ManagedService(mode, predictor="v1")
    service.commit(**{component: "v2"})
    service.store(pod_crashes={"v2": 2})
    rebooted = {
        "conditions": [],
        "containerStatuses": [{"state": {"terminated": {"reason": "Unknown"}}}],
    }
    service.put("v1", "Pod", "v2", meta={"labels": {"app": f"isvc.{CANARY}"}}, status=rebooted)
    service.reconcile()
    assert (service.state.pod_crashes, service.state.interrupted_pods) == ({"v2": 2}, {"v2"})


def test_a_deployment_of_kserve_is_not_trusted_without_the_runtime(service):
    service.settings = builders.settings().with_setup("beside")
    service.obj["spec"]["predictor"] = {"model": builders.model("unknown")}
    state = observation.observe(
        service.build_scope(), service.state.plan, service.progress, service.outcome
    )
    assert state.wait.reason == "KServe"


def test_a_route_by_tag_is_no_share(service):
    service.annotate({"serving.kserve.io/enable-tag-routing": "true"})
    service.settle()
    assert service.state.share == 50
