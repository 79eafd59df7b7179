"""The driver exports each rollout that it advances."""

import asyncio
from datetime import timedelta

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.cluster.rollouts import progress_writes, prometheus
from ingressctl.cluster.rollouts.driver import RolloutDriver
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.reconcile.writes.write_plan import WritePlan
from tests.unit.plan.simulate.gated_rollouts import BUILT_IN, reconcile, start
from tests.unit.plan.simulate.simulation import NOW

LABELS = {"namespace": "team-a", "name": "iris", "canary": "c0"}


async def test_gate_values_last_until_the_rollout_is_forgotten(monkeypatch):
    async def query(*_, **__):
        return [prometheus.Sample({}, 0.25)]

    def advance(progress, share=10):
        state = replace(result.outcome.rollout, progress=progress, share=share)
        current = replace(result, outcome=replace(result.outcome, rollout=state))
        plan = driver.advance(obj, current, WritePlan(), delay=0, now=NOW + timedelta(minutes=1))
        return rollouts.read_progress({"status": plan.status})

    def read(name, **labels):
        return metrics.registry.get_sample_value(f"ingressctl_rollout_{name}", LABELS | labels)

    monkeypatch.setattr(prometheus, "query", query)
    monkeypatch.setattr(progress_writes, "wait_for_routes", lambda state, *_: state)
    cluster, metrics, checked = (
        start("envoy", BUILT_IN + "\nfailureLimit: 1"),
        Metrics(),
        asyncio.Event(),
    )
    result, obj = reconcile(cluster), cluster.snapshot.get(cluster.ref)
    driver = RolloutDriver(
        GateReader("http://prometheus"), lambda _: checked.set(), metrics=metrics.rollouts
    )
    serving = replace(result.outcome.rollout.progress, serving_since=NOW)
    advance(serving)
    assert (read("weight", phase="Progressing"), read("gate_value", gate="error-rate")) == (
        10,
        None,
    )
    await checked.wait()
    checked.clear()
    serving = replace(serving, model="another")
    assert advance(serving).failures == 0  # the finished check was about the earlier model
    await checked.wait()
    rejected = advance(serving)
    assert (read("weight", phase="RolledBack"), read("stage", stage="RollingBack", wait="")) == (
        10,
        1,
    )
    advance(rejected, share=0)
    assert (read("weight", phase="RolledBack"), read("failed_checks")) == (0, 1)
    assert read("gate_value", gate="error-rate") == 0.25
    driver.step_down()
    assert read("failed_checks") is None
