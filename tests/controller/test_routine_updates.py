"""Routine work causes no Warning Event and no repeated log line."""

import pytest

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.core.status.conditions import Conditions
from ingressctl.sources.kserve.inferenceservice import readiness
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable


@pytest.mark.parametrize(
    ("predictor", "ingress", "cause"),
    [
        ("Unknown", "Unknown", None),
        ("Unknown", "False", None),
        ("False", "False", "IngressReady, PredictorReady"),
    ],
)
def test_only_a_failure_ends_readiness_with_a_warning(predictor, ingress, cause):
    ready = {"conditions": [{"type": "Ready", "status": "True"}]}
    service = InferenceService({**builders.service("iris"), "status": ready})
    conditions = Conditions.load(("PredictorReady", "IngressReady"), ())
    conditions.set("Stopped", "False")
    conditions.set("PredictorReady", predictor)
    conditions.set("IngressReady", ingress, readiness.format_not_created_reason("predictor"))
    conditions.recompute_ready()
    causes = [
        event.message.rpartition(": ")[2] for event in readiness.build_events(service, conditions)
    ]
    assert causes == ([cause] if cause else [])


async def test_a_dry_run_logs_each_plan_once(server, kubeconfig, caplog):
    def count():
        return sum(line.message == "would write" for line in caplog.records)

    caplog.set_level("INFO", "ingressctl")
    server.put(builders.service("iris"))
    async with running_replica(kubeconfig, build_config(options=ControllerOptions(dry_run=True))):
        await eventually("the plan", count)
        for turn in range(3):
            status = {"status": {"observedGeneration": turn}}
            server.patch("InferenceService", "iris", status, subresource="status")
            await wait_until_stable(count)
        assert count() == 1
        server.patch("InferenceService", "iris", {"spec": {"predictor": {"minReplicas": 2}}})
        await eventually("the new plan", lambda: count() == 2)
