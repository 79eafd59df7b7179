"""Who gets the traffic while canaries of Standard mode come, fail and go."""

from __future__ import annotations

import pytest

from ingressctl.api.refs import ref_of
from tests.unit.kserve.components import making
from tests.unit.plan.rollouts import STABLE, V2, Cluster

EVERY_PROVIDER = pytest.mark.parametrize("provider", ["gateway_api", "istio", "envoy"])


@EVERY_PROVIDER
@pytest.mark.parametrize("kind", ["Service", "Deployment"])
def test_a_canary_whose_name_is_taken_leaves_the_stable_routed(provider: str, kind: str) -> None:
    cluster = Cluster(provider)
    foreign = making.owned(kind, V2, metadata={"name": V2, "namespace": "team-a", "uid": "other"})
    cluster.objects[ref_of(foreign)] = foreign
    assert cluster.apply(v2=30) == {STABLE: 100}
    assert "IC3001" in {finding.code for finding in cluster.plan.findings}
    assert [ref.kind for ref in cluster.objects if ref.name == V2] == [kind]
    del cluster.objects[ref_of(foreign)]
    assert cluster.run() == {STABLE: 70, V2: 30}


@pytest.mark.parametrize("kind", ["Service", "Deployment"])
def test_a_canary_that_is_being_deleted_gets_nothing(kind: str) -> None:
    cluster = Cluster()
    assert cluster.apply(v2=30) == {STABLE: 70, V2: 30}
    cluster.get(kind, V2)["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    assert cluster.run() == {STABLE: 100}
