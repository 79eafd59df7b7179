"""The edit of a frozen Route's KIngress, and the shares that are read back from it."""

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.sources.kserve.rollouts.knative import frozen_routes
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    READY,
    ROUTE,
    Service,
)

FROZEN = {"conditions": [{"type": "Ready", "status": "False", "reason": "RevisionMissing"}]}


def build_rule(host, **shares):
    splits = [
        ingresses.build_split("team-a", name, 80, percent)
        | {"appendHeaders": {"Knative-Serving-Revision": name}}
        for name, percent in shares.items()
    ]
    return ingresses.build_rule([f"{host}.team-a.svc"], "ClusterLocal", [{"splits": splits}])


def freeze(desired, **served):
    service = Service(predictor="v1")
    status = FROZEN | {"traffic": build_targets("v2", 50) + build_targets("v1", 50)}
    service.put(API, *ROUTE, spec={"traffic": desired}, status=status)
    rules = [build_rule("iris-predictor", **served), build_rule("latest-iris-predictor", v2=100)]
    service.put(ingresses.API_VERSION, "Ingress", ROUTE[1], spec={"rules": rules}, status=READY)
    return service


def lower(service):
    patches = frozen_routes.lower_shares(service.build_scope(), service.objects[ROUTE], "v1")
    return [rule for patch in patches for rule in patch.body["spec"]["rules"]]


@pytest.mark.parametrize("served", [{"v2": 50, "v1": 50}, {"v2": 100}])
def test_an_abort_gives_every_host_to_the_stable_revision(served):
    assert lower(freeze(build_targets("v1", 100), **served)) == [
        build_rule("iris-predictor", v1=100),
        build_rule("latest-iris-predictor", v1=100),
    ]


def test_a_lower_share_leaves_the_canary_its_tag():
    assert lower(freeze(build_targets("v2", 25, ["latest"]) + build_targets("v1", 75), v2=100)) == [
        build_rule("iris-predictor", v2=25, v1=75),
        build_rule("latest-iris-predictor", v2=100),
    ]


def test_a_share_is_never_raised_and_a_healthy_route_is_left_to_knative():
    assert lower(freeze(build_targets("v2", 80) + build_targets("v1", 20), v2=50, v1=50)) == []
    service = freeze(build_targets("v1", 100), v2=100)
    service.put(API, *ROUTE, status=READY)
    assert lower(service) == []


@pytest.mark.parametrize(("ready", "shares"), [("True", [0, 100]), ("Unknown", [50, 50])])
def test_the_edit_counts_once_the_gateways_have_it(ready, shares):
    service = freeze(build_targets("v1", 100), v1=100)
    status = {"conditions": [{"type": "Ready", "status": ready}]}
    service.put(ingresses.API_VERSION, "Ingress", ROUTE[1], status=status)
    route = frozen_routes.with_served_shares(service.build_scope(), service.objects[ROUTE])
    assert [target["percent"] for target in route_pins.list_targets(route, "status")] == shares
