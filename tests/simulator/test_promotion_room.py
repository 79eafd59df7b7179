"""A promotion without room moves the canary's pods to the predictor, and overloads neither."""

from collections import Counter

import pytest

from tests import tiers
from tests.simulator.admitted_edits import build_canary, build_model, build_service
from tests.simulator.cluster import Cluster
from tests.simulator.installations import ISTIO
from tests.simulator.manifests import PREREQUISITES

HOST = "m-team-a.example.com"


def build(version, size, canary=None):
    return build_service(build_model(version, minReplicas=size), canary=canary)


def count_carrying(cluster):
    """Return the pods that would carry all traffic at the load of the busiest pod."""
    loads = Counter()
    for answer in cluster.network.send(HOST):
        assert answer.status == 200
        loads[answer.deployment] += answer.share
    ready = Counter(pod.deployment for pod in cluster.pods.list_all() if pod.is_ready)
    return min(ready[name] / share for name, share in loads.items())


@pytest.mark.parametrize("room", tiers.sample(["quota", "nodes"]))
@pytest.mark.parametrize(
    ("size", "spare", "percent", "rest"),
    tiers.sample(
        [
            (8, 2, 100, None),
            (8, 1, 100, None),
            (4, 1, 50, None),
            (1, 1, 100, None),
            (4, 2, 100, "v3"),
        ],
        2,
    ),
)
def test_the_traffic_follows_the_pods(room, size, spare, percent, rest):
    with Cluster(ISTIO, 1) as cluster:
        cluster.apply(*PREREQUISITES, build("v1", size))
        cluster.settle()
        cluster.pods.limit(**{room: size + spare})
        cluster.apply(build("v1", size, build_canary("v2", percent)))
        cluster.run(2400)
        cluster.pods.default_start_seconds, writes = 60, len(cluster.api.writes)
        cluster.apply(build("v2", size, rest and build_canary(rest, 0)))
        for _ in range(150):
            cluster.run(5)
            assert count_carrying(cluster) >= size * 0.7
            assert percent < 100 or {item.text for item in cluster.network.send(HOST)} == {"v2"}
        assert len(cluster.api.writes) - writes < 200
        ready = Counter(pod.deployment.name for pod in cluster.pods.list_all("v2") if pod.is_ready)
        assert (ready, cluster.pods.list_all("v1")) == ({"m-predictor": size}, [])
