"""Rollouts, visibility and configuration errors, with all of Serving's reconcilers running."""

import re
from dataclasses import replace

import pytest

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.refs import ref_of
from ingressctl.sources.knative.route import rollout
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.serving.cluster import KINGRESS, KSERVICE, config_map, kservice
from tests.serving.simulation import SETTINGS, simulate

pytestmark = pytest.mark.virtual_clock

INVALID = config_map("config-network", {"rollout-duration": "soon"})


def list_rules(server):
    return ingresses.parse_rules(server.get(KINGRESS, "hello"))


def get_percents(server):
    return [split.percent for split in list_rules(server)[0].paths[0].splits]


@pytest.mark.slow
@pytest.mark.asyncio
async def test_another_controller_finishes_a_rollout(cluster):
    server = cluster.server
    server.put(config_map("config-network", {"rollout-duration": "86400"}))
    async with cluster.run():
        await cluster.deploy(kservice())
        server.put(kservice(version="2"))
        await eventually("the rollout starts", lambda: get_percents(server) == [99, 1])
        await cluster.settle()
    # Remove the schedule and shorten the duration, so that the timer ends the rollout in a second.
    annotations = server.get(KINGRESS, "hello")["metadata"]["annotations"]
    started = re.sub(r',"nextStepTime[^}]*', "", annotations[rollout.ANNOTATION])
    server.patch(KINGRESS, "hello", {"metadata": {"annotations": {rollout.ANNOTATION: started}}})
    server.put(config_map("config-network", {"rollout-duration": "1"}))
    async with cluster.run():
        await eventually("the rollout ends", lambda: get_percents(server) == [100])


@pytest.mark.asyncio
async def test_a_service_becomes_private_despite_an_invalid_configuration(cluster):
    server = cluster.server
    async with cluster.run():
        await cluster.deploy(kservice())
        server.put(INVALID)
        await eventually("it fails", lambda: "ErrorConfig" in str(server.get(KSERVICE, "hello")))
        assert not list_rules(server)[-1].is_local
        server.patch(
            KSERVICE, "hello", {"metadata": {"labels": {keys.VISIBILITY: "cluster-local"}}}
        )
        await eventually("it is private", lambda: list_rules(server)[-1].is_local)


def test_an_invalid_configuration_removes_nothing_from_an_inference_service():
    model = builders.service("iris", annotations={"serving.kserve.io/deploymentMode": "Knative"})
    ready = simulate(model, builders.config(enableGatewayApi=False))
    observed = replace(SETTINGS, assume="observed")
    valid, invalid = (simulate(*extra, world=ready, settings=observed) for extra in ((), [INVALID]))
    assert "ErrorConfig" in str(invalid.get(ref_of(model))["status"])
    assert get_specs(invalid) == get_specs(valid)


def get_specs(world):
    return {ref_of(obj): obj["spec"] for obj in world if "spec" in obj}
