"""Beside KServe, privacy and keys that Knative's own hosts would bypass are errors."""

from datetime import UTC, datetime

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY, KSERVE_VISIBILITY
from ingressctl.api.refs import kind_of, owner_of
from ingressctl.core import findings
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.admission import decisions
from tests.access.builders import KEYS, POD, graph, secret
from tests.unit.plan.checks import objects

NOW = datetime(2026, 1, 1, tzinfo=UTC)
NET_ISTIO = Settings(beside_kserve=True, has_second_hop=True, ingress_classes=frozenset())
OWN_LAYER = Settings(
    beside_kserve=True,
    has_second_hop=True,
    ingress_classes=frozenset({ingresses.expand_class("istio")}),
)
KSERVE_LABEL = {KSERVE_VISIBILITY: "cluster-local"}
KNATIVE_LABEL = {KNATIVE_VISIBILITY: "cluster-local"}
KINDS = pytest.mark.parametrize("kind", ["InferenceService", "InferenceGraph"])


def build(kind, mode="Knative", labels=None, annotations=None):
    obj = graph("iris", annotations or {}, mode)
    obj["metadata"] |= {"labels": labels or {}, "uid": "1"}
    if kind == "InferenceService":
        obj |= {"apiVersion": "serving.kserve.io/v1beta1", "kind": kind, "spec": {"predictor": POD}}
    return obj


def review(obj, old=None, settings=NET_ISTIO):
    reader = Reader(Snapshot.of([]), settings, providers=registry.load_providers())
    return decisions.review_object(obj, old, reader)


def read_ready(obj, name="", settings=NET_ISTIO):
    """Return the Ready condition that commands show while a Knative Service is public."""
    name = name or ("iris" if obj["kind"] == "InferenceGraph" else "iris-predictor")
    child = objects.obj("serving.knative.dev/v1", "Service", name, spec={})
    child["metadata"]["ownerReferences"] = [owner_of(obj).reference()]
    snapshot = Snapshot.of([obj, child, secret()])
    source = pipeline.SOURCES[kind_of(obj)]
    result = pipeline.reconcile_one(obj, source, snapshot, settings, now=NOW)
    stored = route_status.decode({**obj, "status": route_status.encode(obj, result.status)})
    return conditions.get_condition(stored["status"], "Ready")


@KINDS
@pytest.mark.parametrize(
    ("metadata", "code"), [({"labels": KSERVE_LABEL}, "IC1111"), ({"annotations": KEYS}, "IC8053")]
)
def test_the_webhook_refuses_to_add_what_cannot_be_enforced(kind, metadata, code):
    obj = build(kind, **metadata)
    for old in (None, build(kind)):
        (error,) = review(obj, old).errors
        assert error.code == code
        assert KNATIVE_VISIBILITY in findings.format_help(error)
    assert not review(obj, obj).errors
    assert not review(obj, settings=OWN_LAYER).errors
    assert not review(build(kind, "Standard", **metadata)).errors


def test_a_private_service_with_keys_cannot_become_public():
    private = build("InferenceService", labels=KNATIVE_LABEL, annotations=KEYS)
    assert not review(private).errors
    (error,) = review(build("InferenceService", annotations=KEYS), private).errors
    assert error.code == "IC8053"


@KINDS
def test_the_status_names_the_label_that_works(kind):
    obj = build(kind, labels=KSERVE_LABEL)
    ready = read_ready(obj)
    assert (ready["status"], ready["reason"]) == ("False", "VisibilityNotEnforced")
    assert KNATIVE_VISIBILITY in ready["message"]
    assert read_ready(obj, settings=OWN_LAYER).get("reason") != "VisibilityNotEnforced"


@KINDS
def test_the_status_reports_keys_that_knative_bypasses(kind):
    ready = read_ready(build(kind, annotations=KEYS))
    assert (ready["status"], ready["reason"]) == ("False", "AccessPolicyNotEnforced")


def test_the_status_reports_a_public_leftover():
    obj = build("InferenceService", labels=KNATIVE_LABEL)
    assert "iris-transformer is still public" in read_ready(obj, "iris-transformer")["message"]
    assert read_ready(obj)["reason"] != "VisibilityNotEnforced"
