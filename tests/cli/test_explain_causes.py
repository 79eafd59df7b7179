"""`explain` names the cause and the fix of a 404, in both deployment modes."""

import json

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.traced_services import DOMAINS, MODEL, PRIVATE, build, config, service

TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
SERVER = {"containers": [{"name": "kserve-container", "image": "server:1"}]}
KNOWN_TAGS = {"Standard": "blue", "Knative": "latest"}
STANDARD, KNATIVE = "churn-growth.example.com", "churn.growth.example.com"

slow = pytest.mark.slow
setups = pytest.mark.parametrize(
    ("mode", "provider"),
    [
        ("Standard", "gateway_api"),
        ("Knative", "istio"),
        *(
            pytest.param("Standard", provider, marks=slow)
            for provider in ("istio", "ingress", "contour", "envoy", "traefik", "openshift")
        ),
        *(
            pytest.param("Knative", name, marks=slow)
            for name in ("gateway_api", "contour", "envoy")
        ),
    ],
)


@pytest.fixture
def explain(tmp_path):
    def explain(url, objects, *flags):
        (path := tmp_path / "input.yaml").write_text(yaml.safe_dump_all(objects))
        result = run("explain", url, "-f", path, "--against", "none", *flags)
        assert result.code == 0, result.err + result.out
        return result.out

    return explain


@setups
def test_a_cluster_local_service_is_named_with_a_url_that_works(explain, mode, provider):
    objects, path = [service(mode, labels=PRIVATE)], "/v1/models/churn:predict"
    out = explain(f"churn{DOMAINS[mode]}{path}", objects, "--provider", provider)
    assert "growth/churn is cluster-local" in out
    assert "the label networking.kserve.io/visibility" in out
    url = out.partition("help: call ")[2].split()[0]
    assert url.endswith(f".growth.svc.cluster.local{path}")
    inside = explain(url, objects, "--provider", provider)
    has_alias = mode == "Standard" and provider in ("istio", "gateway_api", "envoy")
    assert f"{80 if has_alias else 100} %  churn-predictor" in inside
    assert "is cluster-local" not in inside


@pytest.mark.parametrize(
    ("settings", "url"),
    [
        ({"domainTemplate": "{{.Namespace}}.{{.Name}}.example.org"}, "growth.churn.example.org"),
        ({"pathTemplate": "/ml/{{.Namespace}}/{{.Name}}"}, "example.com/ml/growth/churn/v2/health"),
    ],
)
def test_a_cluster_local_service_is_found_under_any_template(explain, settings, url):
    private, public = service("Standard", labels=PRIVATE), service("Standard", name="growth")
    objects = [config(ingressDomain="example.com", **settings), private, public]
    assert "growth/churn is cluster-local" in explain(url, objects, "--provider", "istio")


def test_a_private_service_does_not_answer_for_one_with_a_longer_name(explain):
    objects = [service("Standard", labels=PRIVATE), service("Standard", name="churn-v2")]
    out = explain("churn-v2-growth.example.org", objects)
    assert "cluster-local" not in out
    assert "similar hosts: churn-v2-growth.example.com" in out


def test_other_ways_to_be_private_are_named(explain):
    objects = [config(disableIngressCreation=True), service("Standard")]
    out = explain(STANDARD, objects)
    assert "a gateway would respond with 404" in out
    assert "sets ingress.disableIngressCreation" in out
    labels = {"networking.knative.dev/visibility": "cluster-local"}
    out = explain(KNATIVE, [service("Knative", predictor={"model": MODEL, "labels": labels})])
    assert "spec.predictor.labels has networking.knative.dev/visibility" in out
    assert "IC2011" not in out
    spec = {"template": {"spec": {"containers": [{"image": "server:1"}]}}}
    standalone = build("serving.knative.dev/v1", "Service", "churn", labels=labels, spec=spec)
    assert "call http://churn.growth.svc.cluster.local/" in explain(KNATIVE, [standalone])


@setups
@pytest.mark.parametrize("is_header", [False, True], ids=["host", "header"])
def test_a_tag_needs_the_annotation_and_a_known_name(explain, mode, provider, is_header):
    def ask(tag, annotations):
        host = "churn" if is_header else f"{tag}-churn-predictor"
        flags = ("--provider", provider, *(("-H", f"Knative-Serving-Tag: {tag}") * is_header))
        return explain(host + DOMAINS[mode], [service(mode, annotations=annotations)], *flags)

    tag = KNOWN_TAGS[mode]
    assert "lacks the annotation serving.kserve.io/enable-tag-routing" in ask(tag, {})
    unknown = ask("green", TAGS)
    assert "growth/churn has no tag 'green'" in unknown
    assert tag in unknown.partition("use one of its tags: ")[2]
    can_refuse = provider not in ("ingress", "openshift", "traefik")
    assert ("is refused" in unknown) == (is_header and can_refuse)
    valid = ask(tag, TAGS)
    assert "has no tag" not in valid
    lacks_headers = provider in ("ingress", "openshift")
    assert ("cannot route by header" in valid) == (is_header and lacks_headers)


def test_a_tag_in_the_wrong_place_is_redirected(explain):
    objects = [service("Standard", annotations={**TAGS, "ingressctl.dev/tag-header": "X-Tag"})]
    flags = ("--provider", "istio")
    assert "served at blue-churn-predictor-growth" in explain(f"blue-{STANDARD}", objects, *flags)
    assert "has no tag" not in explain(f"my-{STANDARD}", objects, *flags)
    out = explain(STANDARD, objects, *flags, "-H", "Knative-Serving-Tag: blue")
    assert "send -H 'X-Tag: blue'" in out


def test_prev_needs_a_canary(explain):
    out = explain("prev-churn-predictor.growth.example.com", [service("Knative")])
    assert "only while an earlier revision serves beside a canary" in out
    first = service("Knative", predictor={"model": MODEL, "canaryTrafficPercent": 10})
    out = explain("prev-churn-predictor.growth.example.com", [first])
    assert "no earlier revision is known" in out


@pytest.mark.parametrize("flags", [(), ("--knative-serving",)], ids=["", "serving"])
def test_prev_of_a_first_revision_names_the_baseline(explain, flags):
    predictor = {"model": MODEL, "canaryTrafficPercent": 10}
    objects = [service("Knative", annotations=TAGS, predictor=predictor)]
    by_host = explain("prev-churn-predictor.growth.example.com", objects, *flags)
    by_header = explain(KNATIVE, objects, *flags, "-H", "Knative-Serving-Tag: prev")
    assert ("is refused" in by_header) == (not flags)
    for out in (by_host, by_header):
        assert "no earlier revision is known" in out
        assert "pass --against" in out


@pytest.fixture
def explain_canary(tmp_path):
    """Explain a request while a Knative-mode predictor moves from one model to another."""

    def explain_canary(url, *flags, uri="gs://models/churn-2", **components):
        canary = {"model": {**MODEL, "storageUri": uri}, "canaryTrafficPercent": 10}
        for name, predictor in (("old", None), ("new", canary)):
            isvc = service("Knative", annotations=TAGS, predictor=predictor)
            isvc["spec"] |= components
            (tmp_path / name).mkdir(exist_ok=True)
            (tmp_path / name / "input.yaml").write_text(yaml.safe_dump(isvc))
        result = run("explain", url, "-f", tmp_path / "new", "--against", tmp_path / "old", *flags)
        assert result.code == 0, result.err + result.out
        return result.out

    return explain_canary


@pytest.mark.parametrize(
    ("host", "flags", "cause"),
    [
        ("churn", ("-H", "Knative-Serving-Tag: prev"), "would not pass it to the predictor"),
        ("prev-churn-transformer", (), "the host selects a revision of the transformer"),
        ("prev-churn", (), "is served at prev-churn-predictor"),
    ],
)
def test_a_tag_of_the_predictor_is_not_one_of_the_transformer(explain_canary, host, flags, cause):
    out = explain_canary(host + DOMAINS["Knative"], *flags, transformer=SERVER)
    assert cause in out
    assert "http://prev-churn-predictor.growth.example.com, which bypasses the transformer" in out


@pytest.mark.parametrize(
    ("provider", "is_split", "cause"),
    [
        ("istio", "false", "also remove the annotation ingressctl.dev/split-in-cluster"),
        ("ingress", "false", "is ignored: the request goes to the transformer"),
        ("istio", "true", "with the variable PROPAGATE_HEADERS=Knative-Serving-Tag"),
    ],
)
def test_a_standard_mode_tag_stops_at_the_transformer(explain, provider, is_split, cause):
    isvc = service("Standard", annotations={**TAGS, "ingressctl.dev/split-in-cluster": is_split})
    isvc["spec"]["transformer"] = {**SERVER, "labels": {"sidecar.istio.io/inject": is_split}}
    out = explain(STANDARD, [isvc], "--provider", provider, "-H", "Knative-Serving-Tag: blue")
    assert cause in out
    assert "http://blue-churn-predictor-growth.example.com, which bypasses the transformer" in out


def test_each_revision_is_shown_with_its_model_and_without_credentials(explain_canary):
    out = explain_canary(KNATIVE, uri="https://me:secret@models.example.com/churn-2")
    lines = {line.split()[0]: line for line in out.splitlines() if " %  churn-predictor" in line}
    assert lines["90"].endswith(":80  gs://models/churn")
    assert lines["10"].endswith("models.example.com/churn-2")
    assert "secret" not in out


def test_a_standard_mode_split_names_its_models_in_json(explain):
    isvc = service("Standard", predictor={"model": {**MODEL, "storageUri": "gs://models/old"}})
    (attempt,) = json.loads(explain(STANDARD, [isvc], "--provider", "istio", "-ojson"))["attempts"]
    models = [backend["model"] for backend in attempt["backends"]]
    assert models == ["gs://models/old", "gs://models/churn"]


def test_a_tag_host_of_a_stopped_service_names_the_annotation(explain):
    stopped = service("Standard", annotations={**TAGS, "serving.kserve.io/stop": "true"})
    out = explain("blue-churn-predictor-growth.example.com", [stopped])
    assert "is stopped by the annotation" in out


def test_a_withdrawn_route_names_its_finding(explain):
    protected = service("Standard", annotations={"ingressctl.dev/api-keys": "keys"})
    out = explain(STANDARD, [protected], "--provider", "istio")
    assert "growth/churn: no public route is published" in out


def test_knative_mode_reads_the_tag_annotation_only_in_lower_case(explain):
    objects = [service("Knative", annotations=dict.fromkeys(TAGS, "True"))]
    out = explain("latest-churn-predictor.growth.example.com", objects)
    assert 'lacks the annotation serving.kserve.io/enable-tag-routing: "true"' in out


def test_mistakes_of_in_cluster_clients_are_named(explain):
    objects = [service("Standard", annotations=TAGS, labels=PRIVATE)]
    address = "churn-predictor.growth.svc.cluster.local"
    assert f"answers at http://{address}" in explain("churn.growth.svc.cluster.local", objects)
    tagged = (address, objects, "-H", "Knative-Serving-Tag: blue")
    assert "the header to http://churn-incluster.growth.svc" in explain(*tagged, "--provider=istio")
    assert "send the request to http://churn-blue-predictor.growth.svc" in explain(*tagged)
    out = explain(f"latest-{address}", [service("Knative", labels=PRIVATE)])
    assert "lacks the annotation" in out


def runtime():
    container = {**SERVER["containers"][0], "args": ["--model_name={{ .Name }}"]}
    spec = {
        "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
        "containers": [container],
    }
    return build("serving.kserve.io/v1alpha1", "ServingRuntime", "sklearn", spec=spec)


def deployment(name, status):
    condition = {"type": "Available", "status": status}
    counts = dict.fromkeys(("readyReplicas", "availableReplicas"), int(status == "True"))
    return build("apps/v1", "Deployment", name, status={"conditions": [condition], **counts})


@pytest.mark.parametrize("provider", ["gateway_api", pytest.param("envoy", marks=slow)])
def test_a_canary_without_a_ready_pod_is_named(explain, provider):
    objects = [
        service("Standard", annotations=TAGS),
        runtime(),
        deployment("churn-predictor", "True"),
        deployment("churn-blue-predictor", "False"),
    ]
    flags = ("--provider", provider, "--assume", "observed")
    cause = "canary blue of InferenceService growth/churn has no ready pod"
    by_host = explain("blue-churn-predictor-growth.example.com", objects, *flags)
    assert cause in by_host
    assert "ingressctl describe isvc/churn -n growth" in by_host
    by_header = explain(STANDARD, objects, *flags, "-H", "Knative-Serving-Tag: blue")
    assert f"is {'ignored' if provider == 'ingress' else 'refused'}: {cause}" in by_header
    assert f"{cause}, so the stable predictor gets its 20%" in explain(STANDARD, objects, *flags)


def test_a_new_revision_without_a_ready_pod_is_named(explain):
    old, new = "churn-predictor-00001", "churn-predictor-00002"
    status = {
        "url": "http://churn-predictor.growth.example.com",
        "address": {"url": "http://churn-predictor.growth.svc.cluster.local"},
        "latestCreatedRevisionName": new,
        "latestReadyRevisionName": old,
        "traffic": [{"revisionName": old, "percent": 100, "tag": "latest"}],
        "conditions": [{"type": "Ready", "status": "True"}],
    }
    child = build("serving.knative.dev/v1", "Service", "churn-predictor", status=status)
    child["spec"] = {"template": {"spec": SERVER}}
    isvc = service("Knative", annotations=TAGS, predictor=SERVER)
    isvc["metadata"]["uid"] = "1"
    owner = {key: isvc[key] for key in ("apiVersion", "kind")}
    child["metadata"]["ownerReferences"] = [
        {**owner, "name": "churn", "uid": "1", "controller": True}
    ]
    out = explain(KNATIVE, [isvc, child], "--assume", "observed")
    assert f"the new revision {new} of InferenceService growth/churn has no ready pod" in out


@setups
def test_a_wrong_model_name_is_corrected(explain, mode, provider):
    container = {**SERVER["containers"][0], "args": ["--model_name", "attrition"]}
    isvc = service(mode, predictor={"containers": [container]})
    isvc["spec"].pop("canary", None)
    url = f"churn{DOMAINS[mode]}/v2/models/{{}}/infer"
    out = explain(url.format("churn"), [isvc], "--provider", provider)
    assert "serves 'attrition' (--model_name), so its model server responds with 404" in out
    assert "help: use the path /v2/models/attrition/infer" in out
    assert "404" not in explain(url.format("attrition"), [isvc], "--provider", provider)


@pytest.mark.parametrize("mode", DOMAINS)
def test_the_model_name_may_come_from_the_runtime(explain, mode):
    out = explain(f"churn{DOMAINS[mode]}/v1/models/chrun", [service(mode), runtime()])
    assert out.count("serves 'churn' (--model_name)") == 1


def test_a_model_name_that_no_flag_sets_is_not_stated_as_certain(explain):
    objects = [
        config(ingressDomain="example.com", pathTemplate="/ml/{{.Namespace}}/{{.Name}}"),
        service("Standard"),
    ]
    url = "example.com/ml/growth/churn/v1/models/chrun:predict"
    out = explain(url, objects, "--provider", "istio")
    assert "404 unless its own files or code add that name" in out
    assert "help: use the path /ml/growth/churn/v1/models/churn:predict" in out


def gateway(provider):
    if provider == "istio":
        servers = [
            {"port": {"number": 80, "name": "http", "protocol": "HTTP"}, "hosts": ["*"]},
            {
                "port": {"number": 443, "name": "https", "protocol": "HTTPS"},
                "hosts": ["*.example.org"],
                "tls": {"mode": "SIMPLE", "credentialName": "edge"},
            },
        ]
        spec = {"selector": {"istio": "ingressgateway"}, "servers": servers}
        return build("networking.istio.io/v1", "Gateway", "edge", namespace="kserve", spec=spec)
    shared = {"allowedRoutes": {"namespaces": {"from": "All"}}}
    tls = {"hostname": "*.example.org", "tls": {"certificateRefs": [{"name": "edge"}]}}
    listeners = [
        {"name": "http", "port": 80, "protocol": "HTTP", **shared},
        {"name": "https", "port": 443, "protocol": "HTTPS", **tls, **shared},
    ]
    spec = {"gatewayClassName": "eg", "listeners": listeners}
    return build("gateway.networking.k8s.io/v1", "Gateway", "edge", namespace="kserve", spec=spec)


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "contour"])
@pytest.mark.parametrize(
    ("url", "error"),
    [
        (f"http://{STANDARD}:8080", "connection refused: no listener is open on port 8080"),
        (f"https://{STANDARD}:80", "connection fails: port 80 does not accept HTTPS"),
        (f"https://{STANDARD}", "TLS handshake fails: no listener on port 443 accepts churn"),
    ],
)
def test_a_request_without_a_listener_gets_no_status(explain, provider, url, error):
    objects = [config(kserveIngressGateway="kserve/edge"), gateway(provider), service("Standard")]
    result = json.loads(explain(url, objects, "--provider", provider, "-o", "json"))
    attempt = result["attempts"][0]
    assert attempt["connectionError"].startswith(error)
    assert (attempt["status"], result["hints"]) == (None, [])


def test_an_open_port_without_the_host_is_a_404(explain):
    objects = [config(kserveIngressGateway="kserve/edge"), gateway("gateway_api")]
    assert "404: " in explain("https://other.example.org", objects, "--provider", "gateway_api")
