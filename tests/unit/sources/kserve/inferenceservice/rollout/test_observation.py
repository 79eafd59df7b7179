"""What a Standard-mode rollout reads from its Deployments and their pods."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.rollout import observation
from ingressctl.sources.kserve.pods.pod_health import TEMPLATE_LABEL
from tests.kingress.builders import build
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import (
    CRASHED,
    READY,
    UNSCHEDULABLE,
)
from tests.unit.sources.kserve.inferenceservice.rollout.standard_objects import (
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

OVER_QUOTA = {"conditions": [{"type": "ReplicaFailure", "status": "True", "message": "no quota"}]}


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
        (UNAVAILABLE, [UNSCHEDULABLE], "", "Capacity", "(no GPU)"),
        (OVER_QUOTA, [], "", "Capacity", "(no quota)"),
        (UNAVAILABLE, [CRASHED], "", "Crashed", "after a crash"),
        (UNAVAILABLE, [CRASHED], CANARY, "Crashed", "after a crash"),
        (UNAVAILABLE, [UNSCHEDULABLE], CANARY, "Unavailable", "an available pod"),
        (UPDATING, [READY, {}], CANARY, "Starting", "to finish updating"),
        (UPDATING, [READY, UNSCHEDULABLE], CANARY, "Capacity", "(no GPU)"),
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
        (UNAVAILABLE, [{}], "", False),
        (UNAVAILABLE, [CRASHED], "", True),
        (OVER_QUOTA, [], "", True),
        (UNAVAILABLE, [CRASHED], "Accepted", False),
    ],
)
def test_a_failed_stable_model_is_reported_until_a_fix_is_accepted(status, pods, shortcut, is_down):
    assert observe(STABLE, status, pods, shortcut=shortcut).is_stable_down == is_down
