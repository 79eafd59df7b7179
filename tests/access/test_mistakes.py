"""A misspelled or misplaced access annotation is refused, and never leaves a model open."""

import copy
from dataclasses import replace

import pytest

from ingressctl.api.access import settings
from ingressctl.api.refs import ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.checks import inputs
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import annotation_checks, decisions
from tests.access import builders
from tests.access.builders import EVERYTHING, KEYS, POD
from tests.access.results import ENVOY, KSERVICE, Result
from tests.unit.plan.checks import objects

SERVING = "serving.knative.dev/v1"
MODEL = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://models/a"}}
APP = builders.knative_service(annotations={})
TEMPLATE = APP["spec"]["template"]
TRAFFIC = [{"configurationName": "app", "percent": 100}]
CANARY = {"trafficPercent": 10, "predictor": {"name": "blue", **MODEL}}
ROUTED = {
    "standard": builders.service(annotations={}, predictor=MODEL, canary=[CANARY]),
    "knative": builders.service(annotations={}, mode="Knative", transformer={**POD}),
    "graph": builders.graph("chain", {}),
    "ksvc": builders.knative_service("other", {}),
    "route": objects.obj(SERVING, "Route", "second", spec={"traffic": TRAFFIC}),
    "mapping": builders.mapping("app.example.org", *KSERVICE, "app"),
}
UNROUTED = {
    "configuration": objects.obj(SERVING, "Configuration", "alone", spec={"template": TEMPLATE}),
    "runtime": objects.obj("serving.kserve.io/v1alpha1", "ServingRuntime", "runtime", spec=POD),
}
MISSPELLED = (
    "ingressctl.dev/api-kyes",
    "ingressctl.dev/api-keys-secret",
    "ingressctl.dev/requireApiKey",
    "ingressctl.dev/api-kyes-secret",
    "ingressctl.dev/auth",
    "ingressctl.dev/jtw",
    "ingressctl.dev/jwt-issuer",
    "ingresctl.dev/api-keys",
    "ingress-ctl.dev/api-keys",
    "ingress.dev/api-keys",
    "auth.ingressctl.dev/jwt",
    "ingressctl.dev.api-keys",
    "ingresctl.io/api-kyes",
)
MISTAKES = (
    *(("standard", "metadata.annotations", key) for key in MISSPELLED),
    *((name, "metadata.annotations", MISSPELLED[0]) for name in ROUTED if name != "standard"),
    *((name, "metadata.labels", settings.API_KEYS) for name in ROUTED),
    ("standard", "spec.canary.0.predictor.annotations", settings.API_KEYS),
    ("standard", "spec.canary.0.predictor.labels", MISSPELLED[0]),
    ("standard", "spec.predictor.annotations", settings.JWT),
    ("knative", "spec.transformer.labels", settings.API_KEYS),
    ("ksvc", "spec.template.metadata.annotations", settings.API_KEYS),
)


def add(obj, path, key, value="keys"):
    parent = obj = copy.deepcopy(obj)
    for step in path.split("."):
        parent = parent[int(step)] if step.isdigit() else parent.setdefault(step, {})
    parent[key] = value
    return obj


def review(obj, old=None, others=()):
    snapshot = Snapshot.of((*builders.configure(), *others))
    reader = Reader(snapshot, EVERYTHING, providers=registry.load_providers())
    return decisions.review_object(obj, old, reader)


def list_codes(found):
    return [finding.code for finding in found]


def serve(obj, options=ENVOY):
    """Return the simulation, and the policies of the public hosts that the object adds."""
    context = [*builders.configure(), APP, builders.secret()]
    result = Result([*context, obj], options)
    return result, [
        one for host, one in result.public.items() if ".team-a." not in host or "app." not in host
    ]


@pytest.mark.parametrize(
    ("name", "path", "key"),
    [
        *MISTAKES,
        *((name, "metadata.annotations", settings.API_KEYS) for name in UNROUTED),
        ("runtime", "spec.annotations", settings.API_KEYS),
        ("standard", "metadata.annotations", "ingressctl.dev/rate-limt"),
        ("standard", "metadata.labels", settings.IN_CLUSTER),
    ],
)
def test_the_webhook_and_check_refuse_a_mistake_that_is_not_stored_yet(name, path, key):
    valid = (ROUTED | UNROUTED)[name]
    obj = add(valid, path, key, "hunter2")
    [error] = review(obj, valid).errors
    assert (error.code, error.path.endswith(f'["{key}"]')) == ("IC8011", True)
    assert "hunter2" not in repr(error)
    assert error in inputs.check_objects([obj], Settings())
    update = review(add(obj, "metadata.labels", "team", "a"), obj)
    assert (update.errors, update.existing) == ((), (error,))
    assert [event.reason for event in annotation_checks.build_events(obj)] == ["AnnotationIgnored"]


@pytest.mark.parametrize(("name", "path", "key"), MISTAKES[len(MISSPELLED) - 1 :])
def test_a_stored_mistake_denies_every_request(name, path, key):
    obj = add(ROUTED[name], path, key)
    result, policies = serve(obj)
    assert policies
    assert all(key in access.error for access in policies)
    assert result.get_reason(obj) == "AccessPolicyInvalid"


def test_a_gateway_that_cannot_deny_requests_loses_the_route_and_the_pods_stay():
    obj = add(ROUTED["standard"], "metadata.annotations", MISSPELLED[0])
    result, policies = serve(obj, replace(ENVOY, provider="istio"))
    assert not policies
    assert MISSPELLED[0] in result.messages["IC8001"]
    assert "iris-predictor" in {
        ref_of(item).name for item in result.snapshot.list(("apps", "Deployment"))
    }


@pytest.mark.parametrize("name", ["standard", "knative", "ksvc"])
@pytest.mark.parametrize(
    ("path", "key"),
    [("metadata.labels", "ingresctl.dev/api-keys"), ("metadata.annotations", "ingresctl.dev/jwt")],
)
def test_a_stored_service_with_valid_keys_keeps_accepting_them(name, path, key):
    obj = add(add(ROUTED[name], "metadata.annotations", settings.API_KEYS), path, key)
    _, policies = serve(obj)
    assert {(access.api_keys, access.error) for access in policies} == {("keys", "")}


def test_a_stored_service_with_a_misspelled_limit_keeps_serving():
    obj = add(ROUTED["standard"], "metadata.annotations", "ingressctl.dev/rate-limt", "5/s")
    assert set(serve(obj)[1]) == {None}


@pytest.mark.parametrize(
    ("key", "value", "warnings"),
    [
        ("example.com/api-keys", "keys", []),
        ("nginx.ingress.kubernetes.io/auth-realm", "a", []),
        ("ingress.kubernetes.io/rate-limit", "1", []),
        ("ingressclass.kubernetes.io/jwt", "a", []),
        ("ingressctl.dev/author", "a", ["IC1150"]),
        ("ingressctl.dev/cache-key", "a", ["IC1150"]),
        ("ingressctl.dev/auth", "false", ["IC1150"]),
        ("serving.kserve.io/api-keys", "keys", ["IC1150"]),
        ("ingresctl.dev/mirror", "blue", ["IC1150"]),
        ("ingressctl.dev/model-affinity", "yes", ["IC1160"]),
    ],
)
def test_other_keys_close_nothing(key, value, warnings):
    obj = add(ROUTED["standard"], "metadata.annotations", key, value)
    decision = review(obj)
    assert (decision.errors, list_codes(decision.warnings)) == ((), warnings)
    assert set(serve(obj)[1]) == {None}


def test_generated_objects_are_not_blamed_even_without_their_owner_references():
    app = builders.knative_service()
    domain = builders.mapping("app.example.org", *KSERVICE, "app", KEYS)
    for obj in Result([*builders.configure(), app, domain, builders.secret()]).snapshot:
        restored = {**obj, "metadata": {**obj["metadata"], "ownerReferences": []}}
        assert not annotation_checks.find_mistakes(obj), ref_of(obj)
        assert not annotation_checks.find_mistakes(restored), ref_of(obj)


@pytest.mark.parametrize("name", ROUTED)
@pytest.mark.parametrize(
    ("key", "value"), [(settings.RATE_LIMIT, "5/day"), ("ingressctl.io/apiKey", "keys")]
)
def test_an_invalid_annotation_is_refused_on_every_kind(name, key, value):
    [error] = review(add(ROUTED[name], "metadata.annotations", key, value)).errors
    assert (error.code, error.path) == ("IC1302", f'metadata.annotations["{key}"]')


def test_the_webhook_warns_about_a_closed_graph_whichever_is_applied_last():
    step = {"serviceName": "iris"}
    graph, service = builders.graph("chain", {}, step=step), builders.service()
    assert list_codes(review(graph, others=[service]).warnings) == ["IC6010"]
    assert list_codes(review(service, others=[graph]).warnings) == ["IC8004", "IC6010"]
    protected = builders.graph("chain", step=step)
    assert list_codes(review(protected, others=[service]).warnings) == ["IC8004"]
    assert list_codes(review(builders.service("other"), others=[graph]).warnings) == ["IC8004"]
