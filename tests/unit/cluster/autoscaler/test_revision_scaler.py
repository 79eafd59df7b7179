"""One revision's scaler, with a clock that the test advances."""

import pytest

from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.cluster.autoscaler.revision_scaler import Callbacks, RevisionScaler
from ingressctl.core.results.scaling import Pod, ScalingRequest
from ingressctl.extensions.autoscaling import spec
from ingressctl.extensions.autoscaling.collector import Usage

SPEC = spec.resolve(Annotations({}), AutoscalerConfig(), container_concurrency=1)


class ManualScaler(RevisionScaler):
    now = 0

    def _now(self):
        return self.now

    def tick(self):
        self.now += 1
        self.collector.sample(self.now, Usage(), is_complete=True)
        self.decide(is_complete=True)


@pytest.fixture
async def idle():
    """Provide a scaler that has decided on zero, while its pod is still running."""
    request = ScalingRequest(SPEC, 1, (Pod("pod"),), is_proxied=True)
    scaler = ManualScaler("uid", request, None, Callbacks(lambda: True, lambda _: None, None, None))
    for _ in range(SPEC.stable_window):
        scaler.tick()
    assert scaler.decider.state.decision.replicas == 0
    yield scaler
    scaler.stop()


async def test_one_request_after_an_idle_time_adds_no_pod_to_a_running_revision(idle):
    idle.now += 1
    idle.report("activator", Usage(1, 1), is_busy=True)
    assert idle.decider.state.decision.replicas == 1
