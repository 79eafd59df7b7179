"""A service with a plan, as it is stored while KServe runs it in Knative mode."""

import copy

from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.rollouts import Observed, Progress
from tests.apiserver import builders

STAMP = "stored"
FIRST, SECOND = "m-predictor-00001", "m-predictor-00002"
WEIGHTS = {"Succeeded": (100, 0), "Progressing": (50, 50), "RolledBack": (0, 0)}
"""The progress's weight and the field in each phase."""


def build_manifest(
    image="v2", name="m", plan="steps: [{weight: 50}, {weight: 100}]", **annotations
):
    obj = builders.service(name, image=image)
    obj["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Knative", **annotations}
    if plan:
        obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = plan
    return obj


def build_stored(phase, name="m"):
    """Return the service after the rollout of its second revision has reached a phase."""
    weight, percent = WEIGHTS[phase]
    revisions = {
        "latestCreatedRevision": SECOND,
        "latestReadyRevision": SECOND,
        "latestRolledoutRevision": SECOND if phase == "Succeeded" else FIRST,
    }
    progress = Progress("predictor", phase, 1, 2, weight, kserve=Observed(STAMP, SECOND))
    status = rollouts.with_progress({"components": {"predictor": revisions}}, progress)
    obj = rollout_holds.with_hold(build_manifest(name=name), "predictor", percent, STAMP)
    return copy.deepcopy({**obj, "status": status})


def get_hold(obj):
    return rollout_holds.get_percent(obj, "predictor"), rollout_holds.get_stamp(obj, "predictor")
