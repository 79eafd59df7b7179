"""`canary promote` refuses a Knative-mode canary that its plan rolled back."""

import pytest
import yaml

from ingressctl.api.kserve import rollouts
from tests.builders import inference_service
from tests.cli.cli_runner import run


@pytest.mark.parametrize("phase", ["RolledBack", "Progressing"])
def test_promote_is_refused_after_a_rollback(tmp_path, phase):
    annotations = {
        "serving.kserve.io/deploymentMode": "Knative",
        rollouts.PLAN_ANNOTATION: "steps: [{weight: 10}]",
    }
    progress = rollouts.Progress(
        canary="predictor",
        revision="r",
        phase=phase,
        step=1,
        steps=1,
        weight=0,
        message="gate up failed",
    )
    model = {
        **inference_service(
            {"predictor": {"containers": [{"name": "kserve-container", "image": "m:1"}]}},
            name="m",
            annotations=annotations,
        ),
        "status": rollouts.with_progress({}, progress),
    }
    path = tmp_path / "model.yaml"
    path.write_text(yaml.safe_dump(model))
    result = run("canary", "m", "promote", "-f", path)
    assert result.code == (2 if phase == "RolledBack" else 0), result.err
    cause = "canary latest (predictor) was rolled back: gate up failed"
    assert (cause in result.err) is (phase == "RolledBack")
