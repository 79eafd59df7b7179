"""The running autoscaler, with an activator and a queue-proxy on loopback."""

import asyncio
from unittest.mock import Mock

import pytest
from prometheus_client import CollectorRegistry

from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.refs import ref_of
from ingressctl.cluster.autoscaler.activator_streams import list_activators
from ingressctl.cluster.autoscaler.runtime import AutoscalerRuntime
from ingressctl.core.results.scaling import Pod, ScalingRequest, ScrapeTarget
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.autoscaling import spec
from ingressctl.extensions.autoscaling.collector import Usage
from ingressctl.extensions.serving.activator.stats_stream import Report, Stat
from tests.unit.cluster.autoscaler.conftest import encode_stat
from tests.unit.cluster.autoscaler.endpoint_slices import build_slice
from tests.unit.sources.knative.pod_autoscaler.cluster import Cluster

pytestmark = pytest.mark.virtual_clock

SPEC = spec.resolve(Annotations({}), AutoscalerConfig(), container_concurrency=10)
RUNNING = ScalingRequest(SPEC, 1, (Pod("127.0.0.1"),), ScrapeTarget("private", "127.0.0.1"))
AT_ZERO = ScalingRequest(SPEC, 0, is_proxied=True)
OBJ = Cluster().autoscaler


class Harness:
    def __init__(self):
        self.registry, self.requeued, self.expedited = CollectorRegistry(), [], []
        world = Snapshot.of([build_slice("IPv4", ("activator", "127.0.0.1", {}))])
        self.runtime = AutoscalerRuntime(
            world,
            Settings(),
            requeue=self.requeued.append,
            expedite=self.expedited.append,
            registry=self.registry,
        )

    @property
    def decision(self):
        return self.runtime.get_state(OBJ).decision

    def read(self, name, **labels):
        labels = (
            labels if "state" in labels else {"namespace": "team", "revision": "model", **labels}
        )
        return self.registry.get_sample_value(f"ingressctl_autoscaler_{name}", labels)


@pytest.fixture
async def harness(peers):
    result = Harness()
    task = asyncio.create_task(result.runtime.run())
    yield result
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


async def wait_until(condition):
    async with asyncio.timeout(30):
        while not condition():
            await asyncio.sleep(0.01)


@pytest.mark.parametrize("kind", ["arrival", "snapshot", "period"])
async def test_a_revision_at_zero_sleeps_until_an_activator_has_a_request(harness, peers, kind):
    before = asyncio.all_tasks()
    harness.runtime.watch(OBJ, AT_ZERO)
    assert asyncio.all_tasks() == before

    peers.reports.put_nowait(Report(kind, (Stat("team", "model", 30, 0, 30),)))
    await wait_until(lambda: harness.expedited)

    assert (harness.expedited[0], harness.decision.replicas) == (ref_of(OBJ), 5)


@pytest.mark.parametrize("kind", ["arrival", "snapshot", "period"])
async def test_a_revision_that_a_period_omits_has_no_load(harness, kind):
    """The last report of warm requests is followed by no report of zero."""
    harness.runtime.watch(OBJ, RUNNING)
    collector = harness.runtime.scalers[ref_of(OBJ)].collector

    def measure(second, report):
        harness.runtime._handle_report("activator", report)
        collector.clear()
        collector.sample(second, Usage(), is_complete=True)
        return collector.compute_load(second).stable

    assert measure(1, Report(kind, (Stat("team", "model", 2, 1, 0),))) == 2
    assert measure(2, Report("arrival", (Stat("team", "other", 1, 1, 1),))) == 2
    assert measure(3, Report("period")) == 0


async def test_scraped_load_scales_up_and_is_exported_until_the_revision_is_gone(harness, peers):
    peers.set_stat(encode_stat(concurrency=20))
    harness.runtime.watch(OBJ, RUNNING)

    await wait_until(lambda: harness.decision)

    assert harness.decision.replicas == 3
    assert (harness.read("stable_load", metric="concurrency"), harness.read("panic")) == (20, 1)
    assert harness.registry.get_sample_value("ingressctl_autoscaler_lateness_seconds_count") >= 1
    harness.runtime.forget(ref_of(OBJ))
    assert harness.read("panic") is None


async def test_a_stream_is_reopened_after_an_internal_error(harness, peers, monkeypatch):
    harness.runtime.watch(OBJ, AT_ZERO)
    failing = Mock(side_effect=ArithmeticError)
    with monkeypatch.context() as patch:
        patch.setattr(harness.runtime.scalers[ref_of(OBJ)], "report", failing)
        peers.snapshot = Report("snapshot", (Stat("team", "model", 1, 0, 1),))
        await wait_until(lambda: failing.called)

    await wait_until(lambda: harness.decision and harness.decision.replicas)


async def test_a_lost_stream_holds_the_size_and_is_reopened(harness, peers):
    harness.runtime.watch(OBJ, RUNNING)
    # Metrics are also missing before the first connection.
    await wait_until(lambda: harness.decision and harness.decision.limit == "warm-up")
    peers.accepts_streams = False
    peers.reports.put_nowait(None)

    await wait_until(lambda: harness.decision and harness.decision.limit == "missing-metrics")

    assert (harness.decision.replicas, harness.read("activators", state="missing")) == (1, 1)
    peers.accepts_streams = True
    await wait_until(lambda: harness.read("activators", state="connected"))


async def test_failing_scrapes_requeue_the_metric(harness, peers):
    peers.set_stat(b"", status=500)
    metric = ref_of(OBJ)._replace(kind="Metric")
    harness.runtime.watch(OBJ, RUNNING)

    await wait_until(lambda: metric in harness.requeued)

    assert harness.runtime.get_scrape_failure(metric).message.endswith("answered 500")


async def test_a_recreated_autoscaler_does_not_inherit_the_decision(harness):
    harness.runtime.watch(OBJ, AT_ZERO)
    recreated = {**OBJ, "metadata": {**OBJ["metadata"], "uid": "new"}}
    assert harness.decision.replicas == 0
    assert harness.runtime.get_state(recreated).decision is None


def test_each_activator_is_listed_once_including_those_that_drain_or_start():
    draining = {"ready": False, "serving": True, "terminating": True}
    world = Snapshot.of(
        [
            build_slice("IPv6", ("a", "fd00::1", {})),
            build_slice("IPv4", ("a", "10.0.0.1", draining), ("b", "10.0.0.2", {"ready": False})),
        ]
    )
    activators = list_activators(world, Settings().activator_service)
    assert activators == {"10.0.0.1": True, "10.0.0.2": False}
