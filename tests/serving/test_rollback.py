"""A canary that was rolled back gets no traffic while the next model starts."""

import pytest

from tests.apiserver.replica import eventually
from tests.controller.steps import SERVICE
from tests.serving.canaries import (
    ABANDONED,
    CANARY,
    CONFIG,
    NAME,
    SPLIT,
    STABLE,
    apply,
    build_service,
    list_splits,
    wait_for_split,
)
from tests.serving.cluster import KSERVICE, config_map

pytestmark = pytest.mark.virtual_clock


async def roll_back(server):
    for version, share, expected in (
        (1, None, {STABLE: 100}),
        (2, 10, {STABLE: 90, ABANDONED: 10}),
        (2, 0, {STABLE: 100}),
    ):
        apply(server, build_service(version, share))
        await wait_for_split(server, expected)


@pytest.mark.slow
@pytest.mark.parametrize(("percent", "split"), [(10, SPLIT), (None, {CANARY: 100})])
async def test_the_next_model_does_not_revive_it(cluster, percent, split):
    server = cluster.server
    async with cluster.run(CONFIG):
        await roll_back(server)
        since, obj = server.objects.version, build_service(3)
        obj["spec"]["predictor"]["canaryTrafficPercent"] = percent
        apply(server, obj)
        await wait_for_split(server, split)
    assert not any(found.get(ABANDONED) for found in list_splits(server, since))


@pytest.mark.slow
@pytest.mark.parametrize("percent", [100, None])
async def test_promoting_a_canary_that_is_still_starting_does_not_revive_it(cluster, percent):
    server, cluster.starting = cluster.server, CANARY
    async with cluster.run(CONFIG):
        await roll_back(server)
        since = server.objects.version
        apply(server, build_service(3, 10))
        await eventually("created", lambda: CANARY in str(server.get(KSERVICE, NAME)["status"]))
        server.patch(SERVICE, "iris", {"spec": {"predictor": {"canaryTrafficPercent": percent}}})
        await cluster.settle()
        cluster.starting = ""
        server.put(config_map("unrelated", {}))  # any write makes the fake cluster start the pod
        await wait_for_split(server, {CANARY: 100})
    assert not any(found.get(ABANDONED) for found in list_splits(server, since))
