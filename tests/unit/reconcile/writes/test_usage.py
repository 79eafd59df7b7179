"""A tag stays in a Knative Service while a gateway may still send requests to its host."""

import pytest

from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile.writes.propagation import ApplyContext
from ingressctl.reconcile.writes.usage import Usage
from tests.unit.reconcile.writes.plans import ALL, OWNER, step

LATEST = {"latestRevision": True, "percent": 100}
PREVIOUS = {"revisionName": "v1", "percent": 90, "tag": "prev"}


def build_service(*traffic):
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": {"name": "iris-predictor", "namespace": "team-a"},
        "spec": {"traffic": list(traffic)},
    }


@pytest.mark.parametrize(
    ("desired", "is_propagating", "expected"),
    [
        ([LATEST], True, [LATEST, PREVIOUS | {"percent": 0}]),
        ([LATEST], False, [LATEST]),
        # Knative's default applies only to an empty block, and a lone 0% target is invalid.
        ([], True, []),
    ],
)
def test_a_removed_tag_stays_without_traffic_while_routes_change(desired, is_propagating, expected):
    reader = Reader(Snapshot.of([]), ALL, providers={})
    usage = Usage(OWNER, step(), reader, (), ApplyContext(), is_propagating=is_propagating)
    stored = build_service(LATEST | {"percent": 10}, PREVIOUS)
    assert usage.keep_tags(build_service(*desired), stored) == build_service(*expected)
