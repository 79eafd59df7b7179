"""A revision is `reserve` only once no Route sends it traffic or is about to."""

import pytest

from ingressctl.api.knative import keys
from ingressctl.api.refs import annotations_of
from ingressctl.extensions.serving.resources import (
    CONFIGURATION,
    KINGRESS,
    KSERVICE,
    REVISION,
    ROUTE,
)
from tests.unit.sources.knative.service.cluster import Cluster, pinned, template

ACTIVE, RESERVE = ("active", "model"), ("reserve", None)


def test_the_old_revision_is_active_until_the_route_is_ready(cluster):
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.settle()
    cluster.report(REVISION, "model-00002")
    traffic = [pinned("model-00002", latestRevision=True)]
    cluster.report(ROUTE, ready="Unknown", traffic=traffic)
    cluster.settle()
    assert cluster.get_routing("model-00001") == ACTIVE
    cluster.report(ROUTE, traffic=traffic)
    cluster.settle()
    assert cluster.get_routing("model-00001") == RESERVE


@pytest.mark.parametrize(
    ("ready", "backend", "expected"),
    [
        ("False", "model-00002", ACTIVE),
        ("True", "model-00001", ACTIVE),
        ("True", "model-00002", RESERVE),
    ],
)
def test_failed_route_keeps_revisions_active_until_the_kingress_drops_them(
    cluster, ready, backend, expected
):
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.put(KINGRESS, rules=[{"http": {"paths": [{"splits": [{"serviceName": backend}]}]}}])
    cluster.report(KINGRESS, ready=ready)
    cluster.settle()
    cluster.report(REVISION, "model-00002")
    cluster.report(ROUTE, ready="False", traffic=[pinned("model-00002", latestRevision=True)])
    cluster.settle()
    assert cluster.get_routing("model-00001") == expected


def test_a_new_revision_stays_active_while_the_configurations_status_lags(cluster):
    status = cluster.get(CONFIGURATION)["status"]
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.reconcile(KSERVICE)
    cluster.reconcile(CONFIGURATION)
    cluster.get(CONFIGURATION)["status"] = status
    assert not cluster.reconcile(REVISION, "model-00002").patches


@pytest.mark.parametrize("is_first", [True, False])
def test_a_named_revision_stays_active_until_its_route_is_written(cluster, is_first):
    cluster = Cluster() if is_first else cluster
    cluster.put(KSERVICE, template=template("app:2", "model-b"), traffic=[pinned("model-b")])
    cluster.reconcile(KSERVICE)
    cluster.reconcile(CONFIGURATION)
    cluster.reconcile(REVISION, "model-b")
    assert cluster.get_routing("model-b") == ACTIVE


def test_a_revision_without_traffic_becomes_reserve(cluster):
    traffic = [pinned("model-00001")]
    cluster.put(KSERVICE, template=template("app:2"), traffic=traffic)
    cluster.settle()
    cluster.report(ROUTE, traffic=traffic)
    cluster.settle()
    assert cluster.get_routing("model-00002") == RESERVE


def test_each_route_holds_a_revision_until_it_is_deleted(cluster):
    cluster.put(ROUTE, "extra", traffic=[pinned("model-00001")])
    cluster.report(ROUTE, "extra")
    cluster.settle()
    assert cluster.get_routing("model-00001") == ("active", "extra,model")
    cluster.deploy("app:2")
    assert cluster.get_routing("model-00001") == ("active", "extra")
    assert annotations_of(cluster.get(CONFIGURATION))[keys.ROUTES] == "extra,model"
    cluster.delete(ROUTE, "extra")
    cluster.settle()
    assert cluster.get_routing("model-00001") == RESERVE
    assert annotations_of(cluster.get(CONFIGURATION))[keys.ROUTES] == "model"


def test_a_route_to_a_missing_revision_causes_no_write_loop():
    cluster = Cluster()
    cluster.put(KSERVICE, template=template(), traffic=[pinned("model-missing")])
    cluster.settle()
    cluster.report(ROUTE, ready="False")
    assert not cluster.reconcile(CONFIGURATION).patches
