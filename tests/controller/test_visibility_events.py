"""A stored object with a mistaken visibility label stays Ready, is closed and gets a Warning."""

import pytest

from ingressctl.api.kserve.inferenceservices import KSERVE_VISIBILITY
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.controller.steps import PART, list_kind, wait_until_ready

pytestmark = pytest.mark.virtual_clock


async def test_a_stored_mistake_gets_a_warning_event(server, kubeconfig):
    def list_warnings():
        return [
            item for item in list_kind(server, "Event") if item["reason"] == "VisibilityIgnored"
        ]

    obj = builders.service("iris", labels={KSERVE_VISIBILITY: "ClusterLocal"})
    server.put({**obj, "spec": {"predictor": PART}})
    config = build_config(options=ControllerOptions(settle=0))
    async with fake_controllers.run(server), running_replica(kubeconfig, config):
        await wait_until_ready(server)
        (event,) = await eventually("the Event", list_warnings)
    assert event["type"] == "Warning"
    assert "'ClusterLocal', which is not a valid way to make the object private" in event["note"]
    assert not list_kind(server, "HTTPRoute")
