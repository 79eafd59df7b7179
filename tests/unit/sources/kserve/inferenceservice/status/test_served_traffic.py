"""A tag is in the status only while its host answers."""

import pytest

from ingressctl.sources.kserve.inferenceservice.status import served_traffic

UNTAGGED = {"revisionName": "v2", "percent": 100}
TAGGED = UNTAGGED | {"tag": "latest", "url": "http://latest-iris.example.com"}


def build_service(target, routes_ready="True"):
    status = {"traffic": [target], "conditions": [{"type": "RoutesReady", "status": routes_ready}]}
    return {"metadata": {}, "spec": {"traffic": [target]}, "status": status}


@pytest.mark.parametrize(
    ("published", "routes_ready", "desired", "expected"),
    [
        (UNTAGGED, "True", TAGGED, TAGGED),
        (UNTAGGED, "Unknown", TAGGED, UNTAGGED),
        (TAGGED, "Unknown", TAGGED, TAGGED),
        (TAGGED, "True", UNTAGGED, UNTAGGED),
    ],
    ids=["routed", "not routed yet", "already published", "being removed"],
)
def test_a_tag_is_published_late_and_withdrawn_early(published, routes_ready, desired, expected):
    stored = build_service(TAGGED, routes_ready)
    previous = {"traffic": [published]}
    assert served_traffic.select_served(previous, stored, build_service(desired)) == [expected]


@pytest.mark.parametrize(("stays_ready", "percent"), [(True, 0), (False, 30)])
def test_a_ready_component_reports_new_shares_only_once_they_are_served(stays_ready, percent):
    stored = build_service(TAGGED | {"percent": 30}, routes_ready="Unknown")
    previous = {"traffic": [TAGGED | {"percent": 0}]}
    served = served_traffic.select_served(previous, stored, stored, stays_ready=stays_ready)
    assert served == [TAGGED | {"percent": percent}]
