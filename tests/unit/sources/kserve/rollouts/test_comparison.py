"""The addresses that a comparison calls, and what it waits for."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Comparison
from ingressctl.api.records import replace
from ingressctl.core.model import ROUTED
from ingressctl.sources.kserve.rollouts import comparison
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import COMPARE, REJECTED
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
    build_state,
)

SPEC = {"clusterIP": "192.0.2.1", "ports": [{"name": "http", "port": 80, "targetPort": 8080}]}


def add_job(canary_patch, stable_status=AVAILABLE):
    scope = build_scope(
        build_service(),
        builders.owned("Deployment", STABLE, stable_status),
        builders.owned("Service", STABLE, spec=SPEC),
        apply_merge_patch(builders.owned("Service", CANARY, spec=SPEC), canary_patch),
    )
    state = build_state(scope, "compare: {configMap: requests}", comparison=Comparison("Pending"))
    return comparison.add_job(scope, state)


@pytest.mark.parametrize(
    ("cluster_ip", "address", "port"),
    [("192.0.2.2", "192.0.2.2", 80), ("None", f"{CANARY}.team-a.svc.cluster.local", 8080)],
)
def test_a_headless_service_is_called_at_the_port_of_its_pods(cluster_ip, address, port):
    canary = add_job({"spec": {"clusterIP": cluster_ip}}).comparison_job.canary
    assert (canary.address, canary.port) == (address, port)


@pytest.mark.parametrize(
    ("patch", "text"),
    [
        ({"metadata": {"name": "other"}}, "to be created"),
        ({"metadata": {"ownerReferences": None}}, "to be created"),
        ({"spec": {"type": "ExternalName", "externalName": "example.com"}}, "to be created"),
        ({"spec": {"ports": [{"name": "https", "port": 443}]}}, "an HTTP port"),
        ({"spec": {"ports": [{"name": "grpc", "port": 81}]}}, "an HTTP port"),
    ],
)
def test_only_an_http_port_of_the_canarys_own_service_is_called(patch, text):
    state = add_job(patch)
    assert (state.comparison_job, state.wait.reason) == (None, "Configuration")
    assert text in state.wait.subject


@pytest.mark.parametrize(
    ("status", "reason"), [(AVAILABLE, None), (UNAVAILABLE, "Stable"), (UPDATING, "Stable")]
)
def test_the_stable_service_must_lead_to_one_model(status, reason):
    wait = add_job({}, status).wait
    assert (wait and wait.reason) == reason


def test_a_deployment_is_compared_with_its_template_and_selector():
    service = ManagedService("Standard", predictor="v1")
    service.commit(COMPARE, canary="v2")
    job = service.state.comparison_job
    for backend, name in ((job.stable, STABLE), (job.canary, CANARY)):
        assert backend.pod_template == service.objects["Deployment", name]["spec"]["template"]
        assert backend.selector == service.objects["Service", name]["spec"]["selector"]
        assert backend.headers == {ROUTED.name: ROUTED.value}
    assert (job.component, job.paths[""]) == ("predictor", "/v1/models/iris:predict")


def add_revision_job(wait=None, stable="v1", label="v2", result="Pending", **changes):
    services = [
        apply_merge_patch(
            builders.owned("Service", name, spec=SPEC),
            {"metadata": {"labels": {keys.REVISION: value}}},
        )
        for name, value in (("v1", "v1"), ("v2", label))
    ]
    scope = replace(build_scope(build_service(), *services), mode="Knative")
    state = build_state(
        scope,
        "compare: {configMap: requests, path: /score}",
        canary="transformer",
        comparison=Comparison(result),
        **changes,
    )
    state = replace(state, names={"stable": stable, "canary": "v2"}, wait=wait and Wait(wait, "it"))
    return comparison.add_job(scope, state)


def test_a_revision_is_called_with_the_activators_headers():
    job = add_revision_job().comparison_job
    assert job.canary.headers == {
        "knative-serving-namespace": "team-a",
        "knative-serving-revision": "v2",
    }
    assert (job.component, job.paths) == ("transformer", {"": "/score"})


@pytest.mark.parametrize(
    ("facts", "action", "reason"),
    [
        ({}, "compare", None),
        ({"wait": Reason.CRASHED}, "compare", "Crashed"),
        ({"result": "Passed"}, "", None),
        (REJECTED, "", None),
        ({"stable": ""}, "", "Configuration"),
        ({"label": "other"}, "", "Configuration"),
        ({"wait": Reason.IDLE}, "wake", "Idle"),
        ({"wait": Reason.IDLE, "label": "other"}, "", "Idle"),
        ({"wait": Reason.IDLE, **REJECTED}, "", "Idle"),
    ],
)
def test_only_a_running_rollout_wakes_or_compares_its_own_revision(facts, action, reason):
    state = add_revision_job(**facts)
    assert (bool(state.comparison_job), state.wait and state.wait.reason) == (
        action == "compare",
        reason,
    )
    woken = state.idle_canary and state.idle_canary.host
    assert woken == ("v2.team-a.svc.cluster.local" if action == "wake" else None)


@pytest.mark.parametrize(("status", "is_advised"), [(UNAVAILABLE, False), (UPDATING, True)])
def test_a_stable_version_that_is_updating_can_be_reverted(status, is_advised):
    assert ("put the previous model back" in add_job({}, status).wait.subject) == is_advised


@pytest.mark.parametrize("phase", ["Succeeded", "RolledBack"])
def test_adding_a_comparison_reopens_no_rollout(phase):
    progress = replace(SERVING, phase=phase)
    assert comparison.hold(rollout_plans.parse(STEPS + COMPARE), progress) == progress


@pytest.mark.parametrize(("target_port", "port"), [(8080, 8080), ("http", 80)])
def test_only_the_http_ports_own_numeric_target_is_used(target_port, port):
    ports = [
        {"name": "grpc", "port": 81, "targetPort": 8081},
        {"name": "http", "port": 80, "targetPort": target_port},
    ]
    assert (
        add_job({"spec": {"clusterIP": "None", "ports": ports}}).comparison_job.canary.port == port
    )
