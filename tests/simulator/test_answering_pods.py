"""A comparison sends no request while a pod of another template could answer it."""

import pytest

from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.kinds import SERVICE
from tests.kingress.builders import build
from tests.simulator import manifests
from tests.simulator.comparisons import COMPARE
from tests.simulator.rollout import RIGHT, Rollout

NAMESPACE = manifests.SERVICE.namespace
STABLE, CANARY = "m-predictor", "m-blue-predictor"


def start_loading(cluster, **plan):
    rollout = Rollout(cluster)
    cluster.pods.start_seconds[RIGHT] = 20
    rollout.start(RIGHT, **plan)
    rollout.reach("available pod")
    return rollout


def add_pod(cluster, service, name, template, *, is_terminating=True, phase="Running"):
    selector = cluster.api.objects[Ref(*SERVICE, NAMESPACE, service)]["spec"]["selector"]
    meta = {"labels": {**selector, "pod-template-hash": template}}
    if is_terminating:
        meta["deletionTimestamp"] = "2026-01-01T01:00:00Z"
    cluster.api.put(pod := build("v1", "Pod", name, NAMESPACE, meta=meta, status={"phase": phase}))
    return ref_of(pod)


@pytest.mark.parametrize("service", [STABLE, CANARY])
def test_the_comparison_waits_for_a_terminating_pod_of_an_earlier_model(cluster, service):
    rollout = start_loading(cluster, readyTimeout="1m")
    old = add_pod(cluster, service, "old", "a")
    cluster.run(200)
    assert rollout.progress.message.startswith("waiting for pod old to terminate")
    assert (cluster.compared, rollout.reached) == ([], {"v1"})
    cluster.api.remove(old)
    assert rollout.reach("pausing").comparison.result == "Passed"


def test_neither_a_scale_down_nor_an_evicted_pod_delays_it(cluster):
    rollout = start_loading(cluster)
    (pods,) = cluster.pods.list_all(RIGHT)
    add_pod(
        cluster, CANARY, "surplus", labels_of(cluster.api.objects[pods.ref])["pod-template-hash"]
    )
    add_pod(cluster, CANARY, "evicted", "a", is_terminating=False, phase="Failed")
    assert rollout.reach("pausing").comparison.result == "Passed"


def test_a_pod_that_never_terminates_makes_it_inconclusive(cluster):
    rollout = start_loading(cluster, compare={**COMPARE, "timeout": "30s"})
    add_pod(cluster, CANARY, "old", "a")
    assert "timed out waiting for pod old" in rollout.reach("inconclusive").message


def test_a_pod_that_appears_meanwhile_voids_the_result(cluster):
    rollout = start_loading(cluster)
    rollout.run_until(lambda: cluster.compared)
    add_pod(cluster, CANARY, "other", "c", is_terminating=False)
    assert "pod other has another template" in rollout.reach("inconclusive").message
