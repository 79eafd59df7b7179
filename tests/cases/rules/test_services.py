"""Routes, workloads and status of an InferenceService under `--compat kserve`."""

import json

import pytest

from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile import pipeline
from ingressctl.sources.kserve.common import initial_scale
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests import phases
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import condition, configmap, owned

CUSTOM = {"containers": [{"name": "kserve-container", "image": "example/ranker:4"}]}
KNATIVE = {MODE_ANNOTATION: "Knative"}
EXTRA_DOMAINS = ["eu.test", "not a domain", "us.test", "eu.test"]


def service(*components, url="http://iris-predictor.team-a.shop.test", **meta):
    """Build a service whose predictor and further components are ready."""
    names = ("predictor", *components)
    status = {
        "conditions": [{"type": f"{name.title()}Ready", "status": "True"} for name in names],
        "components": {name: {"url": url.replace("predictor", name)} for name in names},
    }
    return {**builders.service(dict.fromkeys(names, CUSTOM), **meta), "status": status}


def reconcile(obj, *others, source=phases.reconcile_routes, data=None, **ingress):
    config = builders.config("Standard")
    ingress = builders.INGRESS | {"ingressDomain": "shop.test"} | ingress
    config["data"].update({"ingress": json.dumps(ingress)} | (data or {}))
    world = Snapshot.of((config, obj, *others))
    return pipeline.reconcile_one(obj, source, world, builders.settings("kserve"), now=builders.NOW)


def get_spec(result, kind, name="iris"):
    objects = {(obj["kind"], obj["metadata"]["name"]): obj for obj in result.changes.created}
    return objects[kind, name]["spec"]


def test_httproute_skips_invalid_and_repeated_additional_domains():
    spec = get_spec(reconcile(service(), additionalIngressDomains=EXTRA_DOMAINS), "HTTPRoute")
    assert spec["hostnames"] == [f"iris-team-a.{name}.test" for name in ("shop", "eu", "us")]


@pytest.mark.parametrize(
    ("domain", "expected"), [("shop.test", {"shop", "eu", "us"}), ("other.test", {"shop"})]
)
def test_additional_hosts_need_a_matching_knative_domain(domain, expected):
    domains = configmap("config-domain", "knative-serving", {domain: ""})
    result = reconcile(
        service(annotations=KNATIVE), domains, additionalIngressDomains=EXTRA_DOMAINS
    )
    _, *public = get_spec(result, "VirtualService")["hosts"]
    assert sorted(public) == sorted(f"iris.team-a.{name}.test" for name in expected)


def test_virtual_service_is_optional():
    obj = service(annotations=KNATIVE)
    result = reconcile(obj, disableIstioVirtualHost=True)
    assert result.changes.is_empty
    assert result.status["url"] == obj["status"]["components"]["predictor"]["url"]


def test_legacy_default_suffix_is_removed_from_the_url():
    obj = service(url="http://iris-predictor-default.team-a.shop.test", annotations=KNATIVE)
    assert reconcile(obj).status["url"] == "http://iris.team-a.shop.test"


@pytest.mark.parametrize(
    ("components", "backends"),
    [((), ["predictor"]), (("transformer", "explainer"), ["explainer", "transformer"])],
)
def test_path_template_adds_a_shared_host_and_rules(components, backends):
    result = reconcile(service(*components), pathTemplate="/ml/{{ .Name }}")
    spec = get_spec(result, "HTTPRoute")
    assert spec["hostnames"] == ["iris-team-a.shop.test", "shop.test"]
    rules = [rule for rule in spec["rules"] if "/ml/iris" in rule["matches"][0]["path"]["value"]]
    assert [rule["backendRefs"][0]["name"] for rule in rules] == [
        f"iris-{name}" for name in backends
    ]
    assert rules[-1]["matches"][0]["path"] == {"type": "RegularExpression", "value": "/ml/iris/"}


@pytest.mark.parametrize(
    ("ingress", "message"),
    [
        ({"pathTemplate": "ftp://files/{{ .Name }}"}, "a scheme or a host"),
        ({"pathTemplate": "//files/{{ .Name }}"}, "a scheme or a host"),
        ({"pathTemplate": "/{{ .Team }}"}, "Team"),
        ({"pathTemplate": "/ml/{{ .Name"}, "pathTemplate"),
        ({"domainTemplate": "{{ .Name }}!.shop.test"}, "!.shop.test"),
        ({"domainTemplate": "{{ .Team }}.shop.test"}, "Team"),
        ({"domainTemplate": "{{ .Team }}.shop.test", "enableGatewayApi": False}, "Team"),
        ({"data": {"deploy": "Standard"}}, "deploy"),
        ({"ingressGateway": ""}, "ingressGateway"),
    ],
)
def test_invalid_config_creates_no_routes(ingress, message):
    result = reconcile(service(), **ingress)
    (error,) = result.errors
    assert message in error.message
    assert result.changes.is_empty


@pytest.mark.parametrize(("disabled", "expected"), [(False, {"request": "45s"}), (True, None)])
def test_route_timeout_can_be_disabled(disabled, expected):
    obj = service() | {"spec": {"predictor": CUSTOM | {"timeout": 45}}}
    (rule,) = get_spec(reconcile(obj, disableHTTPRouteTimeout=disabled), "HTTPRoute")["rules"]
    assert rule.get("timeouts") == expected


@pytest.mark.parametrize("resolved", ["True", "False"])
def test_ingress_is_ready_unless_a_route_condition_is_false(resolved):
    conditions = [
        {"type": "Accepted", "status": "True"},
        {"type": "ResolvedRefs", "status": resolved},
    ]
    status = {"parents": [{"conditions": conditions}]}
    routes = [{**route, "status": status} for route in reconcile(service()).changes.created]
    result = reconcile(service(), owned("Service", "iris-predictor"), *routes)
    assert condition(result, "IngressReady")["status"] == resolved


@pytest.mark.parametrize(
    ("ports", "expected"),
    [({}, 8080), ({"http": "web"}, 8080), ({"grpc": 7001, "http": 7002}, 7002)],
)
def test_address_of_a_headless_service_has_its_http_port(ports, expected):
    listed = [{"name": name, "port": 80, "targetPort": port} for name, port in ports.items()]
    headless = owned("Service", "iris-predictor", spec={"clusterIP": "None", "ports": listed})
    result = reconcile(service(), headless, enableGatewayApi=False, disableIngressCreation=True)
    assert (
        result.status["address"]["url"]
        == f"http://iris-predictor.team-a.svc.cluster.local:{expected}"
    )
    assert result.changes.is_empty


@pytest.mark.parametrize(("headless", "expected"), [(True, "None"), (False, None)])
def test_config_makes_services_headless(headless, expected):
    data = {"service": json.dumps({"serviceClusterIPNone": headless})}
    result = reconcile(service(), source=kserve.reconcile, data=data)
    assert get_spec(result, "Service", "iris-predictor").get("clusterIP") == expected


def test_modelmesh_service_only_gets_its_mode_recorded():
    result = reconcile(service(annotations={MODE_ANNOTATION: "ModelMesh"}), source=kserve.reconcile)
    assert result.status["deploymentMode"] == "ModelMesh"
    assert result.changes.is_empty


def test_unknown_mode_in_the_status_is_an_error():
    (error,) = reconcile(service() | {"status": {"deploymentMode": "Batch"}}).errors
    assert "unsupported deployment mode for ingress: Batch" in error.message


@pytest.mark.parametrize(
    ("scale", "allow_zero", "expected"),
    [("0", "true", "0"), ("0", "false", None), ("6", "false", "6"), ("many", "true", None)],
)
def test_invalid_initial_scale_is_dropped(scale, allow_zero, expected):
    autoscaler = configmap(initial_scale.NAME, "knative-serving", {initial_scale.KEY: allow_zero})
    obj = service(annotations=KNATIVE | {initial_scale.ANNOTATION: scale})
    result = reconcile(obj, autoscaler, source=kserve.reconcile)
    annotations = get_spec(result, "Service", "iris-predictor")["template"]["metadata"][
        "annotations"
    ]
    assert annotations.get(initial_scale.ANNOTATION) == expected


def test_stop_deletes_the_stable_and_canary_deployments():
    predictor = {"model": builders.model()}
    canary = {"trafficPercent": 15, "predictor": predictor | {"name": "blue"}}
    obj = builders.service(
        {"predictor": predictor, "canary": [canary]}, annotations={"serving.kserve.io/stop": "true"}
    )
    names = {"iris-predictor", "iris-blue-predictor"}
    result = reconcile(obj, *(owned("Deployment", name) for name in names), source=kserve.reconcile)
    assert {ref.name for ref in result.changes.deleted} == names
    assert condition(result, "CanaryPredictorReady")["reason"] == "Stopped"


def workload(name, *conditions, kind="Deployment"):
    """Build a workload from conditions written as "TYPE STATUS REASON"."""
    listed = [
        {"type": type_, "status": status, "reason": reason, "message": f"about {reason}"}
        for type_, status, reason in map(str.split, conditions)
    ]
    return owned(kind, name, {"observedGeneration": 9, "conditions": listed})


@pytest.mark.parametrize(
    ("conditions", "expected"),
    [
        (["Progressing True Rolling"], ("Unknown", "Rolling")),
        (["Progressing True NewReplicaSetAvailable"], ("True", "NewReplicaSetAvailable")),
        (["Available True Up", "Progressing True Rolling"], ("True", "Up")),
        (["Available True Up", "Progressing False Stuck"], ("False", "Stuck")),
        (["Available False Down", "Progressing True Rolling"], ("False", "Down")),
        (["Available True Up", "ReplicaFailure True Quota"], ("False", "Quota")),
    ],
)
def test_readiness_follows_the_deployment_conditions(conditions, expected):
    deployment = workload("iris-predictor", *conditions)
    result = reconcile(service(), deployment, source=phases.reconcile_status)
    ready = condition(result, "PredictorReady")
    assert (ready["status"], ready["reason"]) == expected
    assert result.status["observedGeneration"] == 9


@pytest.mark.parametrize(
    ("worker", "expected"),
    [
        ("Available True Up", ("True", "Up")),
        ("Available False Down", ("False", "predictor-container: Up, worker-container: Down")),
    ],
)
def test_multi_node_readiness_combines_head_and_worker(worker, expected):
    obj = builders.service({"predictor": {"model": builders.model(), "workerSpec": {}}})
    head = workload("iris-predictor", "Available True Up")
    result = reconcile(
        obj, head, workload("iris-predictor-worker", worker), source=phases.reconcile_status
    )
    ready = condition(result, "PredictorReady")
    assert (ready["status"], ready["reason"]) == expected


def test_only_known_knative_conditions_are_copied():
    knative = workload(
        "iris-predictor", "Audited True Yes", "RoutesReady False Lost", kind="KService"
    )
    result = reconcile(service(annotations=KNATIVE), knative, source=phases.reconcile_status)
    assert condition(result, "PredictorRouteReady")["reason"] == "Lost"
    assert condition(result, "RoutesReady")["status"] == "False"
    assert not condition(result, "Audited")
