"""Which edits make a new model, and which retry a canary that never started."""

import pytest

from ingressctl.sources.kserve.inferenceservice.rollout import model_identity
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.standard_objects import build_scope


@pytest.mark.parametrize(("edited", "is_retried"), [("xgboost", True), ("sklearn", False)])
def test_only_an_edit_of_its_own_runtime_retries_a_canary(edited, is_retried):
    canary = {"predictor": {"name": "next", "model": builders.model("xgboost")}}
    obj = builders.service({"predictor": {"model": builders.model("sklearn")}, "canary": [canary]})
    runtimes = {
        "sklearn": builders.runtime("sklearn", builders.SKLEARN),
        "xgboost": builders.runtime("xgboost", builders.XGBOOST),
    }
    before = model_identity.hash_spec(build_scope(obj, *runtimes.values()), "next")
    runtimes[edited]["spec"]["containers"][0]["resources"] = {"limits": {"memory": "8Gi"}}
    after = model_identity.hash_spec(build_scope(obj, *runtimes.values()), "next")
    assert (after != before) == is_retried
