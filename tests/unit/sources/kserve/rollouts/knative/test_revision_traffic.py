"""What a Route's status shows about the split that the gateways serve."""

import pytest

from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.sources.kserve.rollouts.knative import revision_state, revision_traffic
from tests.unit.sources.kserve.rollouts.knative_objects import READY, Service
from tests.unit.sources.kserve.rollouts.standard_objects import CANARY, build_state

ALONE = build_targets("v1", 100)
STANDBY = build_targets("v2", 0) + ALONE
HALVES = build_targets("v2", 50) + build_targets("v1", 50)


def build_route(desired=ALONE, served=ALONE, observed=2, **condition):
    conditions = [{"type": "Ready", "status": "True", **condition}]
    return {
        "metadata": {"generation": 2},
        "spec": {"traffic": desired},
        "status": {"traffic": served, "conditions": conditions, "observedGeneration": observed},
    }


@pytest.mark.parametrize(
    ("route", "is_routed", "is_settled"),
    [
        (build_route(), True, True),
        (build_route(type="RoutesReady"), True, True),
        (build_route(served=STANDBY), True, True),
        (build_route(served=HALVES), False, True),
        (build_route(desired=HALVES), False, True),
        (build_route(observed=1), False, False),
        (build_route(status="Unknown"), False, False),
        (build_route(status="False", reason="RevisionMissing"), True, True),
        (build_route(served=HALVES, status="False", reason="RevisionMissing"), False, True),
        (build_route(served=[], status="False", reason="RevisionMissing"), False, False),
    ],
)
def test_a_frozen_route_is_settled_at_its_last_split(route, is_routed, is_settled):
    assert revision_traffic.is_routed(route, ALONE) == is_routed
    assert revision_traffic.is_settled(route) == is_settled


@pytest.mark.parametrize(
    ("route", "stable_ready", "targets"),
    [
        (build_route(), "True", STANDBY),
        (build_route(status="Unknown"), "True", ALONE),
        (build_route(STANDBY, status="Unknown"), "True", STANDBY),
        (build_route(STANDBY, STANDBY), "True", STANDBY),
        (build_route(STANDBY, HALVES), "True", ALONE),
        (build_route(STANDBY, build_targets("retired", 0) + ALONE), "True", ALONE),
        (build_route(HALVES, HALVES), "False", STANDBY),
    ],
)
def test_a_starting_revision_is_named_once_it_can_freeze_no_other_split(
    route, stable_ready, targets
):
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.set_health("v1", stable_ready, READY)
    stable, *starting = (
        revision_state.read(service.build_scope(), name) for name in ("v1", "v2", "")
    )
    assert revision_traffic.add_standby(route, ALONE, stable, starting) == targets


@pytest.mark.parametrize(("model_of", "share"), [("v1", 30), ("missing", 10)])
def test_a_share_includes_other_revisions_of_the_same_model(model_of, share):
    scope = Service(predictor="v1").build_scope()
    served = (
        build_targets(CANARY, 10, ["a", "b"])
        + build_targets("v1", 20)
        + build_targets("missing", 70)
    )
    model = revision_state.read(scope, model_of).model
    assert (
        revision_traffic.add_share(
            scope, build_state(scope, ""), build_route(served=served), model
        ).share
        == share
    )


@pytest.mark.parametrize(("status", "is_quoted"), [("False", True), ("Unknown", False)])
def test_a_wait_quotes_only_a_refusal(status, is_quoted):
    wait = revision_traffic.describe_wait(build_route(status=status, message="no host"), "v2", 50)
    assert ("no host" in wait.subject) == is_quoted
