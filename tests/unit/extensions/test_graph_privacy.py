"""A step reaches a private model by any of its names, and the webhook knows what cannot close."""

import pytest

from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY, KSERVE_VISIBILITY
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.graph_privacy import publication
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from tests.access import builders
from tests.unit.plan.checks import objects

PRIVATE = {KNATIVE_VISIBILITY: "cluster-local", KSERVE_VISIBILITY: "cluster-local"}
MODEL = builders.service(annotations={}, labels=PRIVATE)
OWNED = {"serving.kserve.io/inferenceservice": "iris"}
SERVICES = [
    objects.obj("v1", "Service", "iris-blue-predictor", labels=OWNED, spec={}),
    objects.obj("v1", "Service", "by-label", spec={"selector": OWNED}),
    objects.obj("v1", "Service", "by-app", spec={"selector": {"app": "isvc.iris-predictor"}}),
    objects.obj(
        "v1", "Service", "alias", spec={"type": "ExternalName", "externalName": "by-app.team-a.svc"}
    ),
    objects.obj(
        "v1", "Service", "loop", spec={"type": "ExternalName", "externalName": "loop.team-a"}
    ),
]


def is_withheld(step, *stored):
    reader = Reader(Snapshot.of([objects.config(), *stored]), Settings(), providers={})
    return publication.decide(builders.graph("chain", {}, step=step), reader).obstacle is not None


@pytest.mark.parametrize(
    ("host", "expected"),
    [
        ("iris-predictor", True),
        ("IRIS.team-a.svc.cluster.local.:80", True),
        ("iris-predictor.team-a.svc.corp.lan", True),
        ("10-0-0-1.iris-predictor.team-a.svc", True),
        ("prev-iris-predictor.team-a", True),
        ("iris-predictor-00002-private.team-a", True),
        ("iris-blue-predictor", True),
        ("by-label", True),
        ("by-app", True),
        ("alias", True),
        ("loop", False),
        ("iris-predictor.team-b", False),
        ("iris-two-predictor", False),
        ("iris.team-a.example.com", False),  # the gateway decides on a public host
    ],
)
def test_the_host_of_a_step(host, expected):
    assert is_withheld({"serviceUrl": f"http://{host}/v1"}, MODEL, *SERVICES) == expected


def test_a_fallback_counts_as_a_step():
    step = {"serviceUrl": "http://example.org", "fallback": {"serviceName": "iris"}}
    assert is_withheld(step, MODEL)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize(("verb", "expected"), [("predict", False), ("explain", True)])
def test_a_private_explainer_closes_the_graphs_that_ask_it(verb, expected, mode):
    model = builders.service("iris", {}, mode, explainer={**builders.POD, "labels": PRIVATE})
    step = {"serviceName": "iris", "path": f"/v1/models/iris:{verb}"}
    assert is_withheld(step, model) == expected


def test_graphs_that_call_each_other_are_followed_once():
    other = builders.graph("other", {}, step={"serviceUrl": "http://chain"})
    chain = builders.graph("chain", {}, step={"graphName": "other"})
    assert not is_withheld({"graphName": "other"}, other, chain)


@pytest.mark.parametrize(
    ("labels", "expected"), [({}, ["IC6012"]), (PRIVATE, []), ({KSERVE_VISIBILITY: "exposed"}, [])]
)
def test_the_webhook_refuses_a_graph_that_another_networking_layer_would_publish(labels, expected):
    settings = Settings(beside_kserve=True, ingress_classes=frozenset())
    world = Snapshot.of([objects.config(), MODEL])
    graph = builders.graph("chain", {}, "Knative", {"serviceName": "iris"})
    graph["metadata"]["labels"] = labels
    reader = Reader(world, settings, providers=registry.load_providers())
    assert [item.code for item in decisions.review_object(graph, None, reader).errors] == expected
