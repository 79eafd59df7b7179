"""`canary status` reads no metrics from before the current models."""

from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Ref
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import backend_series, ready_state
from ingressctl.plan.describe.traffic_splits import Share, TrafficSplit


def at(minute):
    return datetime(2026, 1, 1, 12, minute, tzinfo=UTC)


def build_backend(kind, name, minute):
    version, condition, field = {
        "Deployment": ("apps/v1", "Progressing", "lastUpdateTime"),
        "Revision": ("serving.knative.dev/v1", "Ready", "lastTransitionTime"),
    }[kind]
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"namespace": "a", "name": name},
        "status": {"conditions": [{"type": condition, field: at(minute).isoformat()}]},
    }


def find_start(*objects, rollout=None):
    shares = tuple(Share(name, 50, 50, ready_state.UNREPORTED, backend=name) for name in "xy")
    split = TrafficSplit(Ref("", "InferenceService", "a", "m"), shares)
    description = SimpleNamespace(splits=(split,), snapshot=Snapshot.of(objects), rollout=rollout)
    return backend_series.find_start(description)


@pytest.mark.parametrize("kind", ["Deployment", "Revision"])
def test_the_period_starts_with_the_newest_model_or_step(kind):
    backends = build_backend(kind, "x", 1), build_backend(kind, "y", 5)
    assert find_start(*backends) == at(5)
    step = Progress("y", "Progressing", 1, 2, 50, serving_since=at(7))
    assert find_start(*backends, rollout=step) == at(7)


def test_without_backends_the_period_is_not_limited():
    assert find_start() is None
