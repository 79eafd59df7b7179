import pytest

from ingressctl.api.kinds import SERVICE
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Ref
from ingressctl.core.calls import backends, callers
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot

OWNER = "serving.kserve.io/inferenceservice"


def build(kind, name, spec, namespace="ml", labels=None):
    version = "v1" if kind == "Service" else "serving.kserve.io/v1beta1"
    metadata = {"name": name, "namespace": namespace, "labels": labels or {}}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


MODEL = build(
    "InferenceService",
    "a",
    {"predictor": {"name": "p"}, "transformer": {}, "canary": [{"predictor": {"name": "b"}}]},
)


def read(*objects):
    return Reader(Snapshot.of(objects), Settings(), providers={})


def identify(name, *objects):
    found = backends.identify(Ref(*SERVICE, "ml", name), read(MODEL, *objects))
    return found and (found.owner.name, found.role, found.component, found.variant)


@pytest.mark.parametrize(
    ("name", "identity"),
    [
        ("a", ("a", "address", "", "")),
        ("a-p-predictor", ("a", "component", "predictor", "p")),
        ("a-b-predictor", ("a", "canary", "predictor", "b")),
        ("a-predictor", ("a", "former", "predictor", "")),
        ("a-transformer-default", ("a", "component", "transformer", "")),
        ("a-incluster", ("a", "alias", "predictor", "")),
        ("prev-a-p-predictor", ("a", "tag", "predictor", "prev")),
        ("a-transformer-00002-private", ("a", "revision", "transformer", "a-transformer-00002")),
        ("a-c-predictor", None),
        ("a-cache", None),
    ],
)
def test_a_service_is_identified_before_it_exists(name, identity):
    assert identify(name) == identity


def test_labels_decide_between_two_services_that_give_out_one_name():
    other = build("InferenceService", "a-b", {"predictor": {}})
    stored = build("Service", "a-b-predictor", {}, labels={OWNER: "a"})
    assert identify("a-b-predictor", other) == ("a-b", "component", "predictor", "")
    assert identify("a-b-predictor", other, stored) == ("a", "canary", "predictor", "b")


@pytest.mark.parametrize(
    "spec",
    [
        {"selector": {"app": "isvc.a-b-predictor"}},
        {"type": "ExternalName", "externalName": "a-b-predictor.ml.svc.cluster.local"},
    ],
)
def test_a_users_own_service_has_the_identity_of_what_it_leads_to(spec):
    assert identify("own", build("Service", "own", spec)) == ("a", "canary", "predictor", "b")


def test_callers_are_found_in_other_namespaces_and_in_other_services():
    step = {"serviceUrl": "http://a-p-predictor.ml/"}
    graph = build("InferenceGraph", "g", {"nodes": {"root": {"steps": [step, step]}}}, "apps")
    container = {"args": ["--predictor_host=a-p-predictor"]}
    other = build("InferenceService", "o", {"explainer": {"containers": [container]}})
    found = callers.list_callers(InferenceService(MODEL), "a-p-predictor", read(graph, other))
    assert [(call.kind, call.ref.name) for call in found] == [
        ("transformer", "a"),
        ("graph", "g"),
        ("explainer", "o"),
    ]
