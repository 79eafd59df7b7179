"""`release-rollouts` strands no accepted model, and releases no other."""

import asyncio

import pytest

from ingressctl.api.kserve import rollout_holds
from tests.cli.cli_runner import run
from tests.webhook.rollout_objects import SECOND, STAMP, build_manifest, build_stored, get_hold

pytestmark = pytest.mark.asyncio


def build_revision(stamp):
    annotations = {rollout_holds.STAMP_ANNOTATION: stamp}
    metadata = {"name": SECOND, "namespace": "team-a", "annotations": annotations}
    return {"apiVersion": "serving.knative.dev/v1", "kind": "Revision", "metadata": metadata}


async def release(kubeconfig):
    return await asyncio.to_thread(run, "release-rollouts", "--kubeconfig", kubeconfig)


async def test_only_an_accepted_model_is_released(server, kubeconfig):
    phases = {"rested": "Succeeded", "midway": "Progressing", "rejected": "RolledBack"}
    manual = rollout_holds.with_hold(build_manifest(name="manual", plan=""), "predictor", 0, "")
    server.put(manual, *(build_stored(phase, name) for name, phase in phases.items()))
    result = await release(kubeconfig)
    assert (result.code, result.out) == (0, "released InferenceService team-a/rested\n")
    holds = {name: get_hold(server.get("InferenceService", name)) for name in (*phases, "manual")}
    assert holds == {
        "rested": (None, STAMP),
        "midway": (0, STAMP),
        "rejected": (0, STAMP),
        "manual": (0, ""),
    }
    assert {event["regarding"]["name"] for event in server.list_events()} == {"midway", "rejected"}
    assert "team-a/midway" in result.err


@pytest.mark.parametrize(("stamp", "percent"), [(STAMP, None), ("earlier", 0)])
async def test_without_progress_the_stable_revision_decides(server, kubeconfig, stamp, percent):
    obj = build_stored("Succeeded")
    del obj["status"]["annotations"]
    server.put(obj, build_revision(stamp))
    assert (await release(kubeconfig)).code == 0
    assert get_hold(server.get("InferenceService", "m")) == (percent, STAMP)
