"""What is stored when Knative writes a Route that a rollout has pinned."""

import pytest

from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.route_pins import build_targets

LATEST = [{"configurationName": "m", "latestRevision": True, "percent": 100, "tag": "latest"}]
HALVES = [*build_targets("b", 50), *build_targets("a", 50)]
ALONE = build_targets("a", 100, ["prev", "latest"])
STANDBY = [*build_targets("b", 0), *ALONE]


def build_route(traffic, stable="a", **labels):
    annotations = {route_pins.ANNOTATION: stable} if stable else {}
    return {
        "metadata": {"annotations": annotations, "labels": labels},
        "spec": {"traffic": traffic},
    }


@pytest.mark.parametrize(
    ("written", "stored", "traffic"),
    [
        pytest.param(build_route(LATEST), build_route(HALVES), HALVES, id="update"),
        pytest.param(build_route(LATEST, ""), build_route(HALVES), HALVES, id="mark dropped"),
        pytest.param(build_route(LATEST, "old"), build_route(STANDBY), STANDBY, id="stale mark"),
        pytest.param(build_route(LATEST, private="x"), build_route(STANDBY), ALONE, id="new label"),
        pytest.param(build_route(LATEST), None, build_targets("a", 100, ["latest"]), id="created"),
        pytest.param(build_route(HALVES), None, build_targets("a", 100), id="restored"),
        pytest.param(build_route(HALVES), build_route(LATEST), build_targets("a", 100), id="lost"),
    ],
)
def test_no_other_writer_moves_traffic(written, stored, traffic):
    kept = route_pins.keep(written, stored)
    assert kept == build_route(traffic, **written["metadata"]["labels"])
    assert route_pins.keep(kept, stored) == kept


def test_a_route_without_the_mark_is_left_alone():
    assert route_pins.keep(build_route(LATEST, ""), build_route(HALVES, "")) == build_route(
        LATEST, ""
    )
