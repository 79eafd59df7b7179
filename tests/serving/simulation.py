"""Simulate Knative Serving without an API server."""

from datetime import UTC, datetime

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests.kingress.builders import istio_gateways
from tests.serving.cluster import config_map

NOW = datetime(2026, 1, 1, tzinfo=UTC)
SETTINGS = Settings(write=frozenset({"routes", "workloads", "serving"}), assume="ready")
BASE = (config_map("config-deployment", {"queue-sidecar-image": "queue:1"}), *istio_gateways())


def simulate(*objects, world=None, settings=SETTINGS, **options):
    result = engine.run((world or Snapshot.of(BASE)).overlay(objects), settings, now=NOW, **options)
    assert result.passes < engine.MAX_PASSES // 2
    return result.snapshot
