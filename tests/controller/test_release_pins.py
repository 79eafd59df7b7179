"""`release-rollouts` removes a pin only once KServe would keep an unaccepted model from traffic."""

import shlex
from datetime import UTC, datetime

import pytest

from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.kserve import rollout_holds, rollouts, route_labels
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.cluster.rollouts import release_hook
from ingressctl.rollouts import last_pod
from tests.apiserver import builders
from tests.controller.pinned_objects import (
    CONFIGURATION,
    KSERVICE,
    ROUTE,
    Cluster,
)

pytestmark = pytest.mark.asyncio


@pytest.fixture
def cluster(server, kubeconfig, monkeypatch):
    monkeypatch.setattr(release_hook, "POLL_SECONDS", 0.01)
    return Cluster(server, kubeconfig)


@pytest.mark.parametrize(
    ("phase", "predictor", "transformer", "percents"),
    [
        ("Succeeded", 2, 2, [None, None]),
        ("Succeeded", 2, 3, [None, None]),
        ("Succeeded", 3, 3, [0, 0]),  # the pair has yet to be switched
        ("Progressing", 2, 2, [0, None]),  # the new model has no Revision yet
        ("Progressing", 3, 2, [0, None]),
        ("RolledBack", 3, 3, [0, 0]),
    ],
)
async def test_a_hold_replaces_the_pin_of_an_unaccepted_model(
    cluster, phase, predictor, transformer, percents
):
    cluster.store(phase, predictor=predictor, transformer=transformer)
    for _ in range(2):
        result = await cluster.release(cluster.run_kserve, cluster.run_knative)
        assert (result.code, cluster.is_pinned()) == (0, False), result.err
        assert list(cluster.get_percents().values()) == percents
        assert ("stay at 0%" in result.err) == (0 in percents)
    for name in cluster.components:
        assert rollout_pins.get_stable(cluster.service, name) == f"m-{name}-2"
    observed = rollouts.read_progress(cluster.service).kserve
    assert (observed.edit, observed.pins) == ("", {})
    assert rollout_holds.has_own_percent(cluster.service, "predictor") == (0 in percents)


@pytest.mark.parametrize("missing", [0, 1])
async def test_a_stable_revision_that_has_given_up_pods_draws_a_warning(cluster, missing):
    cluster.store("Progressing", predictor=3)
    progress = rollouts.read_progress(cluster.service)
    cluster.set_progress(replace(progress, size=Size(needed=3, missing=missing)))
    result = await cluster.release(cluster.run_kserve, cluster.run_knative)
    assert (result.code, cluster.is_pinned()) == (0, False), result.err
    assert ("of the 3 ready pods" in " ".join(result.err.split())) == bool(missing)


async def test_an_edit_that_no_controller_has_seen_is_held(cluster):
    cluster.store("Succeeded", predictor=2, transformer=2)
    cluster.server.patch("InferenceService", "m", {"spec": {"predictor": {"timeout": 5}}})
    for _ in range(2):
        await cluster.release(cluster.run_kserve)
        assert cluster.get_percents() == {"predictor": 0, "transformer": 0}


@pytest.mark.parametrize("stopped", ["KServe", "Knative"])
async def test_the_pin_stays_until_both_controllers_follow(cluster, monkeypatch, stopped):
    monkeypatch.setattr(release_hook, "TIMEOUT_SECONDS", 0)
    cluster.store("Progressing", predictor=3, transformer=2)
    await cluster.release()
    controllers = {"KServe": cluster.run_kserve, "Knative": cluster.run_knative}
    start = controllers.pop(stopped)
    controllers.popitem()[1]()
    result = await cluster.release()
    assert (result.code, cluster.is_pinned()) == (2, True)
    assert f"{stopped} has not" in " ".join(result.err.split())
    targets = route_pins.list_targets(cluster.server.get(ROUTE, "m-predictor"))
    assert targets == route_pins.build_targets("m-predictor-2", 100)
    assert rollout_holds.has_own_percent(cluster.service, "predictor")

    start()
    assert ((await cluster.release()).code, cluster.is_pinned()) == (0, False)
    assert cluster.get_percents() == {"predictor": 0, "transformer": None}


async def test_under_a_full_quota_the_command_writes_the_hold_that_kserve_cannot(cluster):
    cluster.store("RolledBack", predictor=3)
    refusal = {"type": "Ready", "status": "False", "message": "forbidden: exceeded quota: gpus"}
    cluster.set_status("InferenceService", "m", {"conditions": [refusal]})
    assert ((await cluster.release(cluster.run_knative)).code, cluster.is_pinned()) == (0, False)
    targets = route_pins.list_targets(cluster.server.get(KSERVICE, "m-predictor"))
    assert targets == route_pins.build_targets("m-predictor-2", 100)
    assert cluster.get_percents() == {"predictor": 0}


async def test_a_name_too_long_for_a_hold_keeps_its_pin(cluster):
    cluster.store("RolledBack", predictor=3)
    cluster.set_status(ROUTE, "m-predictor", {"url": f"http://{'m' * 59}.example.com"})
    result = await cluster.release(cluster.run_kserve)
    assert (result.code, cluster.is_pinned()) == (2, True)
    assert cluster.get_percents() == {"predictor": None}


@pytest.mark.parametrize(("latest", "percent"), [(2, None), (3, 0)])
async def test_without_progress_the_revisions_decide(cluster, latest, percent):
    cluster.store("Succeeded", predictor=latest)
    cluster.set_status("InferenceService", "m", {"annotations": None})
    await cluster.release(cluster.run_kserve)
    assert (cluster.is_pinned(), cluster.get_percents()) == (False, {"predictor": percent})


async def test_a_running_release_keeps_its_pins(cluster):
    cluster.store("Succeeded", predictor=2)
    cluster.add_configuration("release", "rollouts", {})
    assert ((await cluster.release()).code, cluster.is_pinned()) == (2, True)


async def test_only_the_pins_of_its_own_release_keep_a_webhook(cluster):
    cluster.store("Succeeded", predictor=2)
    cluster.add_configuration("b-route-pins", "route-pins", {"ingressctl.dev/selector": "team=b"})
    result = await cluster.run("release-rollouts", "-n", "team-b")
    assert (result.out, cluster.is_pinned()) == (f"deleted {CONFIGURATION} b-route-pins\n", True)


async def test_the_remedy_of_check_removes_a_stranded_pin(cluster):
    cluster.store("Succeeded", predictor=2)
    (remedy,) = await cluster.check()
    await cluster.run(*shlex.split(remedy.partition("run: ingressctl ")[2]))
    assert (cluster.is_pinned(), await cluster.check()) == (False, [])


def raise_minimum(cluster, api_version="serving.knative.dev/v1", kind="Revision"):
    own = {"metadata": {"annotations": {revision_overrides.MIN_SCALE: "1"}}}
    metadata = {
        "name": "m-predictor-2",
        "namespace": "team-a",
        "labels": {route_labels.SERVICE_LABEL: "m"},
        "annotations": revision_overrides.diff_overrides(own, {revision_overrides.MIN_SCALE: "6"}),
    }
    cluster.server.put({"apiVersion": api_version, "kind": kind, "metadata": metadata})


async def test_a_parked_revision_of_an_hpa_gets_a_pod(cluster):
    cluster.store("Succeeded", predictor=2)
    own = {"metadata": {"annotations": {revision_overrides.CLASS: "hpa.autoscaling.knative.dev"}}}
    parked = {revision_overrides.CLASS: revision_overrides.PARKED}
    metadata = {
        "name": "m-predictor-0",
        "namespace": "team-a",
        "labels": {route_labels.SERVICE_LABEL: "m"},
        "annotations": revision_overrides.diff_overrides(own, parked),
    }
    server, name = cluster.server, "m-predictor-0-deployment"
    server.put({"apiVersion": "serving.knative.dev/v1", "kind": "Revision", "metadata": metadata})
    deployment = {"metadata": {"name": name, "namespace": "team-a"}, "spec": {"replicas": 0}}
    server.put({"apiVersion": "apps/v1", "kind": "Deployment", **deployment})
    await cluster.release()
    assert server.get("Deployment", name)["spec"]["replicas"] == 1
    assert not revision_overrides.is_parked(server.get("Revision", "m-predictor-0"))


async def test_a_refused_patch_does_not_keep_the_other_minima(cluster):
    cluster.store("Succeeded", predictor=2)
    raise_minimum(cluster)
    raise_minimum(cluster, "autoscaling.internal.knative.dev/v1alpha1", "PodAutoscaler")
    cluster.server.forbidden.add(("patch", "revisions"))
    result = await cluster.release()
    stored = cluster.server.get("PodAutoscaler", "m-predictor-2")["metadata"]["annotations"]
    assert stored[revision_overrides.MIN_SCALE] == "1"
    assert "a revision may keep the minimum size" in result.err


@pytest.mark.parametrize(("controller", "minimum"), [(False, "1"), (True, "6")])
async def test_a_raised_minimum_is_restored_unless_its_controller_runs(
    cluster, controller, minimum
):
    cluster.store("Succeeded", predictor=2)
    raise_minimum(cluster)
    if controller:
        cluster.add_configuration("release", "rollouts", {})
    result = await cluster.release()
    stored = cluster.server.get("Revision", "m-predictor-2")["metadata"]["annotations"]
    assert stored[revision_overrides.MIN_SCALE] == minimum
    assert (result.code, cluster.is_pinned()) == (2 if controller else 0, controller)


def put_deployment(cluster, name, replicas):
    deployment = {"metadata": {"name": name, "namespace": "team-a"}, "spec": {"replicas": replicas}}
    cluster.server.put({"apiVersion": "apps/v1", "kind": "Deployment", **deployment})


NO_SPARE = {rollouts.PLAN_ANNOTATION: "{maxSurge: 0, steps: [{weight: 100}]}"}


async def test_a_stopped_stable_revision_gets_the_only_pod_back(cluster):
    cluster.store("Progressing", predictor=3)
    server = cluster.server
    server.patch("InferenceService", "m", {"metadata": {"annotations": NO_SPARE}})
    parked = revision_overrides.diff_overrides(
        {}, {revision_overrides.CLASS: revision_overrides.PARKED}
    )
    labels = {route_labels.SERVICE_LABEL: "m", keys.SERVICE: "m-predictor"}
    for name, annotations, replicas in (("m-predictor-2", parked, 0), ("m-predictor-3", {}, 1)):
        metadata = {
            "name": name,
            "namespace": "team-a",
            "labels": labels,
            "annotations": annotations,
        }
        server.put(
            {"apiVersion": "serving.knative.dev/v1", "kind": "Revision", "metadata": metadata}
        )
        put_deployment(cluster, f"{name}-deployment", replicas)
    await cluster.release(cluster.run_kserve, cluster.run_knative)
    assert not revision_overrides.is_parked(server.get("Revision", "m-predictor-2"))
    assert revision_overrides.is_parked(server.get("Revision", "m-predictor-3"))
    assert server.get("Deployment", "m-predictor-3-deployment")["spec"]["replicas"] == 0


@pytest.mark.parametrize(("is_serving", "sizes"), [(False, [1, 0]), (True, [0, 1])])
async def test_a_stopped_predictor_starts_unless_the_canary_serves(cluster, is_serving, sizes):
    obj = builders.service("m")
    obj["metadata"]["annotations"] = NO_SPARE
    obj["spec"]["canary"] = [{"trafficPercent": 0, "predictor": {"name": "next"}}]
    cluster.server.put(obj)
    size = last_pod.stop_stable(Size(1), datetime(2030, 1, 1, tzinfo=UTC))
    size = replace(size, outage_since=None) if is_serving else size
    cluster.set_progress(Progress("next", "Progressing", 1, 1, 100, size=size))
    names = ("m-predictor", "m-next-predictor")
    for name, replicas in zip(names, (0, 1), strict=True):
        put_deployment(cluster, name, replicas)
    await cluster.run("release-rollouts", "--only-pods")
    assert [cluster.server.get("Deployment", name)["spec"]["replicas"] for name in names] == sizes
