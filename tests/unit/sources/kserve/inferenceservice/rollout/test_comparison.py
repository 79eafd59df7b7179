"""The addresses that a comparison calls, and what it waits for."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.rollouts import Comparison
from ingressctl.sources.kserve.inferenceservice.rollout import comparison
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.standard_objects import (
    AVAILABLE,
    CANARY,
    STABLE,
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
