"""Revision tracking, step by step through a rollout."""

from collections.abc import Mapping
from typing import Any

import pytest

from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic

URL = "http://iris-predictor.team-a.example.com"


class Knative:
    """The parts of Knative that the walk needs: it serves what the table asks for."""

    def __init__(self) -> None:
        self.latest = ""
        self.component: dict[str, Any] = {}

    def make(self, revision: str) -> None:
        self.latest = revision

    def serve(self, percent: int | None) -> tuple[str, str]:
        """Reconcile at `percent`, serve it, and return the latest and previous revisions."""
        rolled_out = self.component.get("latestRolledoutRevision") or ""
        table = knative_traffic.build_targets(percent, rolled_out, {})
        served = [
            {**target, "revisionName": target.get("revisionName") or self.latest}
            for target in table
        ]
        self.component = revisions.track(self.component, self._status(served))
        return self.rolled_out

    def _status(self, served: list[dict[str, Any]]) -> Mapping[str, Any]:
        return {
            "conditions": [{"type": "Ready", "status": "True"}],
            "latestCreatedRevisionName": self.latest,
            "latestReadyRevisionName": self.latest,
            "url": URL,
            "traffic": served,
        }

    @property
    def rolled_out(self) -> tuple[str, str]:
        component = self.component
        return (
            component.get("latestRolledoutRevision") or "",
            component.get("previousRolledoutRevision") or "",
        )


def test_the_walk_through() -> None:
    knative = Knative()
    knative.make("r1")
    assert knative.serve(None) == ("r1", "")
    knative.make("r2")
    assert knative.serve(20) == ("r1", ""), "a split moves nothing"
    assert [target["percent"] for target in knative.component["traffic"]] == [20, 80]
    assert knative.serve(None) == ("r2", "r1"), "all traffic: promoted"
    assert knative.serve(0) == ("r1", "r1"), "lowered after promotion: rolled back"
    assert knative.serve(0) == ("r1", "r1")
    assert knative.component["traffic"][1]["revisionName"] == "r1", "prev names the older one"
    assert knative.serve(None) == ("r2", "r1"), "forward again"


def test_percent_on_the_very_first_rollout_has_no_effect() -> None:
    knative = Knative()
    knative.make("r1")
    assert knative.serve(20) == ("r1", "")
    assert knative.component["traffic"][0]["percent"] == 100


@pytest.mark.parametrize(
    ("created", "configured", "stable"),
    [("r3", "True", "r2"), ("r2", "Unknown", "r2"), ("r2", "False", "r2"), ("r2", "True", "r1")],
)
def test_no_rollback_while_a_newer_revision_is_pending(created, configured, stable) -> None:
    stored = {"latestRolledoutRevision": "r2", "previousRolledoutRevision": "r1"}
    status = {
        "conditions": [{"type": "ConfigurationsReady", "status": configured}],
        "latestCreatedRevisionName": created,
        "latestReadyRevisionName": "r2",
        "traffic": [
            {"latestRevision": True, "revisionName": "r2", "percent": 10},
            {"revisionName": "r2", "percent": 90, "tag": "prev"},
        ],
    }
    assert revisions.track(stored, status)["latestRolledoutRevision"] == stable


def test_url_and_address_stay_while_the_service_is_not_ready() -> None:
    stored = {"url": "http://old", "address": {"url": "http://old.svc"}}
    status = {"url": URL, "conditions": [{"type": "Ready", "status": "False"}]}
    assert revisions.track(stored, status) == stored


def test_the_newest_revision_is_reported_before_it_is_ready():
    knative = {"latestCreatedRevisionName": "v2", "latestReadyRevisionName": "v1"}
    assert revisions.track({}, knative) == {
        "latestCreatedRevision": "v2",
        "latestReadyRevision": "v1",
    }
