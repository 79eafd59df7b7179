"""When KServe's status is too old to say whether a rollout has ended."""

import pytest

from ingressctl.api.kinds import KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import Ref
from ingressctl.plan.describe import rollout_state
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState


@pytest.mark.parametrize(
    ("status", "route", "is_outdated"),
    [({"url": "http://m"}, None, True), ({}, {"spec": {}}, True), ({}, None, False)],
)
def test_a_status_is_passed_over_only_if_the_service_has_an_address(status, route, is_outdated):
    pinned = {
        "metadata": {"annotations": {route_pins.ANNOTATION: "m-00002"}},
        "status": {"traffic": [{"revisionName": "m-00002", "percent": 100}]},
    }
    children = (
        OwnerNode(Ref(*KNATIVE_SERVICE, "a", "m"), pinned, ReadyState("True")),
        OwnerNode(Ref(*VIRTUAL_SERVICE, "a", "m"), route, ReadyState("")),
    )
    ref = Ref(*inferenceservices.KIND, "a", "m")
    service = OwnerNode(ref, {"status": status}, ReadyState("False"), children)
    assert rollout_state.has_outdated_copy(service) == is_outdated
