"""Which unrouted revisions are deleted, and when."""

from datetime import timedelta

import pytest

from ingressctl.api.knative import keys
from ingressctl.extensions.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from tests.unit.sources.knative.service.cluster import pinned, template

CREATED, LAST_ACTIVE = "retain-since-create-time", "retain-since-last-active-time"
MINIMUM, MAXIMUM = "min-non-active-revisions", "max-non-active-revisions"
NO_HISTORY = {MINIMUM: "0", MAXIMUM: "0"}


@pytest.fixture
def history(cluster):
    """Five revisions, an hour apart. The last has just taken over the traffic."""
    for number in range(2, 6):
        cluster.deploy(f"app:{number}")
    return cluster


def collect(cluster, config):
    cluster.configure("config-gc", config)
    outcome = cluster.reconcile(CONFIGURATION)
    return [int(name[-1]) for name in cluster.list_names(REVISION)], outcome.requeue_after


@pytest.mark.parametrize(
    ("config", "kept", "minutes"),
    [
        ({}, [1, 2, 3, 4, 5], None),
        (NO_HISTORY, [5], None),
        ({MINIMUM: "1", MAXIMUM: "2"}, [3, 4, 5], 46 * 60),
        ({MINIMUM: "0", CREATED: "150m", LAST_ACTIVE: "disabled"}, [3, 4, 5], 30),
        ({MINIMUM: "0", CREATED: "1s", LAST_ACTIVE: "150m"}, [2, 3, 4, 5], 30),
        ({MINIMUM: "3", CREATED: "0s", LAST_ACTIVE: "0s"}, [2, 3, 4, 5], None),
        (
            {MINIMUM: "0", **dict.fromkeys((CREATED, LAST_ACTIVE, MAXIMUM), "Disabled")},
            [1, 2, 3, 4, 5],
            None,
        ),
    ],
)
def test_the_policy(history, config, kept, minutes):
    assert collect(history, config) == (kept, minutes and minutes * 60)


def test_a_revision_is_deleted_at_the_requeue(history):
    config = {MINIMUM: "0"}
    _, delay = collect(history, config)
    history.now += timedelta(seconds=delay)
    assert collect(history, config)[0] == [2, 3, 4, 5]


@pytest.mark.parametrize("key", [CREATED, LAST_ACTIVE, MINIMUM, MAXIMUM])
@pytest.mark.parametrize("value", ["-1", "-1h", "soon"])
def test_an_invalid_policy_deletes_nothing(history, key, value):
    assert collect(history, {**NO_HISTORY, key: value})[0] == [1, 2, 3, 4, 5]
    (event,) = history.reconcile(CONFIGURATION).events
    assert key in event.message


def test_revisions_are_protected_before_their_label_changes(history):
    history.get(REVISION, "model-00001")["metadata"]["annotations"][keys.NO_GC] = "True"
    history.put(ROUTE, "extra", traffic=[pinned("model-00002")])
    history.put(KSERVICE, template=template("app:5"), traffic=[pinned("model-00003")])
    assert collect(history, NO_HISTORY)[0] == [1, 2, 3, 5]


def test_the_latest_revision_is_kept_without_traffic(cluster):
    traffic = [pinned("model-00001")]
    cluster.put(KSERVICE, template=template("app:2"), traffic=traffic)
    cluster.settle()
    cluster.report(ROUTE, traffic=traffic)
    cluster.settle()
    assert collect(cluster, NO_HISTORY)[0] == [1, 2]
