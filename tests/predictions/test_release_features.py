"""Each feature of KServe is predicted from the release that adds it, and reported before that."""

import json
import re

import pytest

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import Feature
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.admission import admission_review
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions.releases import (
    CANARY,
    MODE,
    MODEL,
    config,
    manager,
    select,
    service,
    simulate,
    stored,
    write,
)

GATEWAY_API = config(enableGatewayApi=True)
HEADLESS = config(keys={"service": {"serviceClusterIPNone": True}})
STOP = {"serving.kserve.io/stop": "true"}
CONTAINER = {"name": "kserve-container", "image": "m:1"}
PORTS = [{"name": "http", "containerPort": 7000}, {"name": "grpc", "containerPort": 9000}]
DUAL = service(predictor={"containers": [{**CONTAINER, "ports": PORTS}]})
KNATIVE = service("Serverless")
EXPLAINED = service("Serverless", explainer={"containers": [CONTAINER]})
PATHS = config(pathTemplate="/{{ .Namespace }}/{{ .Name }}")
LISTS = config(keys={"inferenceService": {"serviceAnnotationDisallowedList": ["team"]}})
NO_TOKEN = config(keys={"security": {"autoMountServiceAccountToken": False}})
NO_TIMEOUT = config(enableGatewayApi=True, disableHTTPRouteTimeout=True)
OWN_GATEWAY = config(knativeLocalGatewayService="own.a.svc.cluster.local")
VLLM = service(predictor={"model": {**MODEL, "modelFormat": {"name": "vLLM"}}})


def graph(annotations=None, **spec):
    steps = [{"serviceUrl": "http://m.a/v1/models/m:predict", "weight": 100}]
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {
            "name": "g",
            "namespace": "a",
            "annotations": {MODE: "RawDeployment", **(annotations or {})},
        },
        "spec": {"nodes": {"root": {"routerType": "Splitter", "steps": steps}}, **spec},
    }


def get_since(feature):
    """Return the release of a feature. A field is given by the name of its release."""
    return feature if isinstance(feature, str) else feature.since


def find_previous(feature):
    return releases.RELEASES[releases.RELEASES.index(releases.find(get_since(feature))) - 1].name


def test_a_feature_can_be_missing_from_a_range_of_releases():
    feature = Feature.ROUTE_LENGTH_COMPARISON
    names = [row.name for row in releases.RELEASES if feature in row.lacking]
    assert (names[0], names[-1], feature.since) == ("0.16", "0.20", "0.21")


def test_each_feature_is_added_by_a_release():
    names = {release.name for release in releases.RELEASES}
    assert {feature.since for feature in Feature} <= names
    assert {feature for feature in Feature if feature.dropped_in} == releases.NEWEST.lacking


def test_an_unstated_release_is_the_stable_one_and_master_is_the_newest():
    assert releases.find("") == releases.STABLE
    assert "-" not in releases.STABLE.tag
    assert releases.find(releases.DEVELOPMENT) == releases.find("0.99") == releases.NEWEST
    for release in releases.RELEASES:
        assert releases.find(release.tag) == release


# A pattern that the object has with the feature, or with "!" only without it.
EFFECTS = [
    (Feature.CANARY_WEIGHTS, [GATEWAY_API, service(canary=CANARY)], "HTTPRoute m", '"weight": 30'),
    (
        Feature.FIXED_PREDICTOR_HOST,
        [GATEWAY_API, service(predictor={"name": "blue", "model": MODEL})],
        "HTTPRoute m-blue-predictor",
        "!m-blue-predictor-a.example.com",
    ),
    (Feature.HEADLESS_TARGET_PORT, [HEADLESS, DUAL], "InferenceService m", "local:7000"),
    (Feature.HEADLESS_PORT, [HEADLESS, DUAL], "InferenceService m", "local:8080"),
    (Feature.HEADLESS_SERVICES, [HEADLESS, DUAL], "Service m-predictor", '"clusterIP": "None"'),
    (Feature.CANARY_FIELDS, [service(canary=CANARY)], "Deployment m-blue-predictor", "blue"),
    (Feature.GRPC_RULE, [GATEWAY_API, DUAL], "HTTPRoute m", '"port": 9000'),
    (Feature.OPTIONAL_ROUTE_TIMEOUT, [NO_TIMEOUT, service()], "HTTPRoute m", "!60s"),
    (
        Feature.HTTP_ADDRESS,
        [config(urlScheme="https"), service()],
        "InferenceService m",
        "!https://m-predictor.a.svc",
    ),
    (Feature.NEW_MODE_NAMES, [service("Standard")], "Ingress m", "m-a.example.com"),
    (Feature.FULL_STOP, [service(annotations=STOP)], "Ingress m", "!m-a.example.com"),
    (Feature.FULL_STOP, [graph(STOP)], "Deployment g", "!router"),
    (Feature.KNATIVE_STOP, [service("Serverless", STOP)], "VirtualService m", "!m.a"),
    ("0.16", [graph(routerTimeouts={"serverRead": 7})], "Deployment g", "serverRead"),
    (
        Feature.RECORDED_MODE,
        [stored(service(None), deploymentMode="RawDeployment")],
        "Ingress m",
        "m-a.example.com",
    ),
    (Feature.GATEWAY_API, [GATEWAY_API, service()], "Ingress m", "!m-a.example.com"),
    (
        Feature.METADATA_LISTS,
        [LISTS, service(annotations={"team": "x"})],
        "Deployment m-predictor",
        "!team",
    ),
    (Feature.PATH_EXPLAIN, [PATHS, EXPLAINED], "VirtualService m", r"/a/m\(/v1/models"),
    (Feature.MESH_GATEWAY, [KNATIVE], "VirtualService m", '"mesh"'),
    (Feature.SERVICE_HEADERS, [KNATIVE], "VirtualService m", "KServe-Isvc-Name"),
    (Feature.KNATIVE_GATEWAY_SERVICE, [OWN_GATEWAY, KNATIVE], "VirtualService m", "own.a.svc"),
]


@pytest.mark.parametrize(("feature", "objects", "name", "pattern"), EFFECTS)
def test_a_feature_has_its_effect_from_its_release_on(feature, objects, name, pattern):
    def has_effect(release):
        result = simulate(release, config(), *objects).get(tuple(name.split()))
        return bool(re.search(pattern.lstrip("!"), json.dumps(result))) != pattern.startswith("!")

    assert (has_effect(find_previous(feature)), has_effect(get_since(feature))) == (False, True)


def test_an_unready_canary_takes_replicas_on_0_20():
    obj = service(predictor={"model": MODEL, "minReplicas": 10}, canary=CANARY)
    starting = {"conditions": [{"type": "Available", "status": "False"}]}
    objects = simulate("0.20", config(), obj)
    canary = {**objects["Deployment", "m-blue-predictor"], "status": starting}
    replicas = [
        simulate(release, config(), obj, canary)["HorizontalPodAutoscaler", "m-predictor"]["spec"]
        for release in ("0.20", "master")
    ]
    assert [spec["minReplicas"] for spec in replicas] == [7, 10]


@pytest.mark.parametrize("setup", ["kserve", "beside"])
@pytest.mark.parametrize(
    ("release", "name"), [("0.15", "m-predictor-default"), ("0.16", "m-predictor")]
)
def test_an_old_name_stays_in_use_up_to_0_15(setup, release, name):
    metadata = {"name": "m-predictor-default", "namespace": "a"}
    owner = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService", "name": "m"}
    metadata["ownerReferences"] = [{**owner, "controller": True}]
    old = {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {}}
    rules = simulate(release, config(), service(), old, setup=setup)["Ingress", "m"]["spec"][
        "rules"
    ]
    assert {rule["host"] for rule in rules} == {"m-a.example.com", f"{name}-a.example.com"}
    assert {rule["http"]["paths"][0]["backend"]["service"]["name"] for rule in rules} == {name}


def test_ingressctl_beside_kserve_supplies_only_the_features_of_routes():
    def list_backends(release):
        objects = simulate(release, GATEWAY_API, service(canary=CANARY), setup="beside")
        return [
            item["name"] for item in objects["HTTPRoute", "m"]["spec"]["rules"][0]["backendRefs"]
        ]

    assert list_backends("0.20") == ["m-predictor", "m-blue-predictor"]
    assert list_backends("0.14") == ["m-predictor"]


@pytest.fixture
def check(tmp_path):
    def check(release, *objects):
        has_config = any(obj["kind"] == "ConfigMap" for obj in objects)
        path = write(tmp_path / "input.json", objects if has_config else [config(), *objects])
        flags = ("--against", "none", "--kserve-release", release, "-o", "json")
        found = json.loads(run("check", "-f", path, *flags).out)["findings"]
        return [(item["code"], f"{item['message']} {item['help']}") for item in found]

    return check


def llm(**router):
    spec = {"model": {"uri": "hf://m/1"}, "router": {"route": {}, **router}}
    kind = {"apiVersion": "serving.kserve.io/v1alpha2", "kind": "LLMInferenceService"}
    return {**kind, "metadata": {"name": "chat", "namespace": "a"}, "spec": spec}


STEPS = [
    {"serviceUrl": "http://m.org"},
    {"serviceUrl": "http://n.org", "mapPredictionsToInstances": True},
]
MAPPING = graph(nodes={"root": {"routerType": "Sequence", "steps": STEPS}})
USES = [
    (Feature.CANARY_WEIGHTS, [GATEWAY_API, service("Standard", canary=CANARY)]),
    (Feature.CANARY_FIELDS, [service("Standard", canary=CANARY)]),
    (Feature.CANARY_FIELDS, [service(predictor={"name": "blue", "model": MODEL})]),
    (Feature.HEADLESS_TARGET_PORT, [HEADLESS, DUAL]),
    (Feature.VLLM_RUNTIME, [VLLM]),
    (Feature.COMPLETE_SPLITTER, [graph()]),
    (Feature.GRPC_RULE, [GATEWAY_API, DUAL]),
    (Feature.OPTIONAL_ROUTE_TIMEOUT, [NO_TIMEOUT, service()]),
    (Feature.NEW_MODE_NAMES, [service("Standard")]),
    (Feature.NEW_MODE_NAMES, [config("Standard"), service(None)]),
    (Feature.FULL_STOP, [service(annotations=STOP)]),
    (Feature.FULL_STOP, [graph(STOP)]),
    (
        Feature.OPTIONAL_AUTO_UPDATE,
        [service(annotations={"serving.kserve.io/disable-auto-update": "true"})],
    ),
    ("0.16", [graph(routerTimeouts={"serverRead": 7})]),
    (Feature.KNATIVE_STOP, [service("Serverless", STOP)]),
    ("0.15.0", [graph(serviceAccountName="router")]),
    ("0.16", [MAPPING]),
    ("0.15.0", [service(predictor={"model": MODEL, "autoScaling": {"metrics": []}})]),
    (
        "0.20",
        [service(predictor={"model": MODEL, "storageContainerName": "s"})],
    ),
    ("0.18", [llm(gateway={"refs": [{"name": "edge", "sectionName": "tls"}]})]),
    ("0.20", [llm(route={"group": "chat", "weight": 0})]),
    ("0.21", [service(tracing={})]),
    ("0.20", [service(predictor={"model": {**MODEL, "confidential": {"enabled": True}}})]),
    ("0.22", [service(predictor={"model": MODEL, "evictionResponders": [{"name": "a.org/b"}]})]),
    ("0.22", [config(routeRuleNaming="unique"), service()]),
    ("0.22", [service(annotations={"serving.kserve.io/kernelcache-supported": "true"})]),
    (Feature.GATEWAY_API, [GATEWAY_API, service()]),
    (Feature.METADATA_LISTS, [LISTS, service()]),
    (Feature.HEADLESS_SERVICES, [HEADLESS, service()]),
    (Feature.PATH_EXPLAIN, [PATHS, EXPLAINED]),
    (Feature.KNATIVE_GATEWAY_SERVICE, [OWN_GATEWAY, KNATIVE]),
    (Feature.TOKEN_AUTOMOUNT, [NO_TOKEN, service()]),
    (Feature.OPTIONAL_INGRESS_SERVICE, [config(ingressService=""), service()]),
]


@pytest.mark.parametrize(("feature", "objects"), USES)
def test_one_finding_names_the_release_that_adds_a_feature(check, feature, objects):
    since = get_since(feature)
    pattern = re.compile(rf"(needs|before|since)( KServe)? {re.escape(since)}")
    found = [check(release, *objects) for release in (find_previous(feature), since)]
    assert [sum(bool(pattern.search(text)) for _, text in part) for part in found] == [1, 0], found


def test_a_required_key_is_not_called_retired(check):
    assert not [text for _, text in check("0.13", service()) if "ingressService" in text]


def test_kserve_ignores_the_configuration_keys_of_ingressctl(check):
    own = config(
        ingressGateways=["edge/a"], tenants=[{"namespaces": ["a"], "hostSuffixes": ["x.org"]}]
    )
    assert (
        simulate("0.20", own, KNATIVE)["VirtualService", "m"]
        == simulate("0.20", config(), KNATIVE)["VirtualService", "m"]
    )
    assert [code for code, text in check("0.20", own, KNATIVE) if "ignores" in text] == [
        "IC7407"
    ] * 2


def review(release, obj, old=None, configuration=None):
    snapshot = Snapshot.of([configuration or config()])
    return admission_review.review(obj, old=old, snapshot=snapshot, settings=select(release))


@pytest.mark.parametrize(
    ("release", "annotations"),
    [
        ("0.15", {MODE: "RawDeployment"}),
        ("0.16", {MODE: "Standard"}),
        ("0.17", {MODE: "Standard", "modelFormat": "sklearn"}),
    ],
)
def test_the_webhook_adds_the_annotations_of_its_release(release, annotations):
    result = review(release, service(None), configuration=config("RawDeployment"))
    assert result.stored["metadata"]["annotations"] == annotations


@pytest.mark.parametrize(
    ("feature", "obj", "field"),
    [
        (Feature.TOKEN_AUTOMOUNT, service(), "automountServiceAccountToken"),
        (Feature.VLLM_RUNTIME, VLLM, "protocolVersion"),
    ],
)
def test_the_webhook_sets_a_default_from_its_release_on(feature, obj, field):
    results = [
        review(name, obj, None, NO_TOKEN) for name in (find_previous(feature), feature.since)
    ]
    assert [field in str(result.stored) for result in results] == [False, True]


def test_a_models_name_is_rejected_since_0_16():
    obj = service(predictor={"model": {**MODEL, "name": "x"}})
    assert [len(review(release, obj).rejections) for release in ("0.15", "0.16")] == [0, 1]


@pytest.mark.parametrize(
    ("release", "recorded", "annotated", "remedy"),
    [
        ("0.15.0", "", "Serverless", ""),
        ("0.15.2", "RawDeployment", "RawDeployment", ""),
        ("0.15.2", "Serverless", "Knative", "to Serverless, which names the same mode"),
        ("0.15.2", "Serverless", "Standard", "to Serverless; .* second service with RawDeployment"),
        ("0.16", "RawDeployment", "RawDeployment", ""),
        ("0.16", "Standard", "RawDeployment", "to Standard, which"),
        ("0.17", "Standard", "RawDeployment", ""),
        ("0.18", "RawDeployment", "RawDeployment", "kubectl patch .*--subresource status"),
        ("0.19", "RawDeployment", "RawDeployment", ""),
        ("0.19", "RawDeployment", "Knative", "to Standard; .* second service with Knative"),
    ],
)
def test_an_update_is_judged_by_the_mode_rule_of_its_release(release, recorded, annotated, remedy):
    old = stored(service(annotated), deploymentMode=recorded)
    new = {**old, "spec": {"predictor": {"model": MODEL, "maxReplicas": 3}}}
    remedies = [dict(finding.args)["remedy"] for finding in review(release, new, old).rejections]
    assert len(remedies) == bool(remedy)
    assert re.search(remedy, "".join(remedies))


def test_a_service_that_cannot_be_updated_is_reported_but_not_rejected_unchanged(check):
    old = stored(service(), deploymentMode="Standard")
    assert not review("0.16", old, old).rejections
    assert "IC7453" in dict(check("0.16", service()))
    assert "IC7453" not in dict(check("0.17", service()))


@pytest.fixture
def ask(tmp_path):
    def ask(release, obj, command):
        image = manager(f"kserve/kserve-controller:v{release}")
        objects = simulate(release, GATEWAY_API, stored(obj), image)
        dump = write(tmp_path / "dump.json", objects.values())
        flags = ["-f", write(tmp_path / "m.json", [obj])] if command.startswith("canary") else []
        return run(*command.split(), *flags, "--against", dump)

    return ask


@pytest.mark.parametrize(
    ("release", "command", "code", "text"),
    [
        ("0.20.0", "canary m set blue=50 --dry-run", 2, "sends no traffic to a canary"),
        ("0.20.0", "canary m set blue=0 --dry-run", 0, "blue 0%"),
        ("0.20.0", "canary m abort --dry-run", 0, "blue 0%"),
        ("0.20.0", "canary m promote --dry-run", 2, "has not served its share"),
        ("0.19.0", "canary m abort --dry-run", 2, "spec.canary needs KServe 0.20"),
        ("0.20.0", "wait m --for rollout", 3, "a canary gets no traffic"),
        ("0.19.0", "wait m --for rollout", 3, "spec.canary needs KServe 0.20"),
    ],
)
def test_commands_know_that_a_canary_gets_no_traffic(ask, release, command, code, text):
    result = ask(release, service("Standard", canary=CANARY), f"{command} -n a")
    assert (result.code, text in result.out + result.err) == (code, True), result.err


def test_wait_names_an_ignored_stop(ask):
    result = ask("0.15.2", service(annotations=STOP), "wait m -n a --for condition=Stopped")
    assert (result.code, "needs KServe 0.16" in result.err) == (3, True), result.err


def test_an_edit_of_a_runtime_is_reported_before_0_16(tmp_path):
    objects = simulate(
        "0.15", config(), stored(service()), manager("kserve/kserve-controller:v0.15.2")
    )
    runtime = builders.runtime()
    runtime["spec"]["containers"][0]["image"] = "other:2"
    paths = write(tmp_path / "new.json", [runtime]), write(tmp_path / "old.json", objects.values())
    result = run("preview", "-f", paths[0], "--against", paths[1], "-o", "human")
    assert "IC7450" in result.err + result.out
    assert "pods restart" not in result.out


def test_kserve_copies_an_annotation_that_it_does_not_read():
    annotations = {"serving.kserve.io/ingress-gateways": "edge/a"}
    route = simulate("0.20", config(), service("Knative", annotations))["VirtualService", "m"]
    assert annotations.items() <= route["metadata"]["annotations"].items()
    assert "edge/a" not in route["spec"]["gateways"]


@pytest.mark.parametrize(("uri", "is_reported"), [("s3://m/1", False), ("s3://m/2", True)])
def test_a_template_of_another_release_is_no_new_revision(tmp_path, uri, is_reported):
    old = service("Serverless", predictor={"model": MODEL, "canaryTrafficPercent": 30})
    revisions = {"latestRolledoutRevision": "m-predictor-00001"}
    image = manager("kserve/kserve-controller:v0.15.2")
    objects = simulate("0.15", config(), stored(old, components={"predictor": revisions}), image)
    objects["Service", "m-predictor"]["spec"]["template"]["spec"]["containers"][0]["args"] = ["old"]
    status = objects["InferenceService", "m"]["status"]["components"]["predictor"]
    status |= revisions | dict.fromkeys(
        ("latestReadyRevision", "latestCreatedRevision"), "m-predictor-00002"
    )
    new = service("Serverless", predictor={"model": {**MODEL, "storageUri": uri}})
    paths = write(tmp_path / "new.json", [new]), write(tmp_path / "old.json", objects.values())
    result = run("preview", "-f", paths[0], "--against", paths[1], "-o", "human")
    assert ("IC7290" in result.err) == is_reported, result.err


@pytest.mark.parametrize("release", ["0.15", "0.16"])
def test_a_stored_service_with_an_old_mode_name_stays_valid_beside_kserve(release):
    obj = service(predictor={"model": MODEL, "scaleMetric": "cpu"})
    assert ("Ingress", "m") in simulate(release, config(), obj, setup="beside")


@pytest.mark.parametrize(("canary", "code"), [([], "IC7401"), (CANARY, "IC7403")])
def test_a_rename_on_0_20_is_not_advised_to_shift_traffic_first(tmp_path, canary, code):
    image = manager("kserve/kserve-controller:v0.20.0")
    objects = simulate("0.20", GATEWAY_API, stored(service("Standard", canary=canary)), image)
    new = service(
        "Standard", predictor={"name": "blue", "model": {**MODEL, "storageUri": "s3://m/2"}}
    )
    new["spec"]["canary"] = []
    paths = write(tmp_path / "new.json", [new]), write(tmp_path / "old.json", objects.values())
    result = run("preview", "-f", paths[0], "--against", paths[1], "-o", "traffic-json")
    helps = {item["code"]: item["help"] for item in json.loads(result.out)["findings"]}
    assert helps[code].startswith("keep the predictor's name")
