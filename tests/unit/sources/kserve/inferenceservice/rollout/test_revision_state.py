"""When a revision with restarted pods counts as available."""

from datetime import timedelta

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import keys
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.rollout import revision_state, scopes
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import API, READY, Service


def build_restarted(seconds_ago):
    running = {"startedAt": format_timestamp(builders.NOW - timedelta(seconds=seconds_ago))}
    server = {"ready": True, "restartCount": 1, "state": {"running": running}}
    return {**READY, "containerStatuses": [server]}


@pytest.mark.parametrize(
    ("other_pod", "probe", "is_available"),
    [
        pytest.param(READY, {}, True, id="never restarted"),
        pytest.param({}, {}, False, id="not ready"),
        (build_restarted(34), {}, False),
        (build_restarted(35), {}, True),
        (build_restarted(12), {"periodSeconds": 2, "failureThreshold": 4}, False),
        (build_restarted(13), {"periodSeconds": 2, "failureThreshold": 4}, True),
    ],
)
def test_one_trusted_pod_is_enough_while_another_has_just_restarted(other_pod, probe, is_available):
    service = Service(predictor="v1")
    service.set_health("v1", "True", build_restarted(1))
    service.put("v1", "Pod", "other", meta={"labels": {keys.REVISION: "v1"}}, status=other_pod)
    service.put(API, "Revision", "v1", spec={"containers": [{"readinessProbe": probe}]})
    reader = builders.reads([builders.config("Knative"), *service.objects.values()])
    scope = replace(scopes.build(service.obj, reader), now=builders.NOW)
    assert revision_state.read(scope, "v1").is_available == is_available
