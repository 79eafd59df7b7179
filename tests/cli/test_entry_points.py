"""`describe` lists every way to a service, and `preview` and `check` warn of unexpected ones."""

import json
import re

import pytest
import yaml

from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from tests import builders, tiers
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import DOMAIN, PRIVATE, service, virtual_service

KEYS = {"ingressctl.dev/api-keys": "keys"}
EXPOSED = {"networking.kserve.io/visibility": "exposed"}
MODES = ("Standard", "Knative")
LOCAL_GATEWAY = "knative-local-gateway.istio-system.svc.cluster.local"
MAPPING = yaml.safe_load("""
apiVersion: serving.knative.dev/v1beta1
kind: DomainMapping
metadata: {name: api.example.org, namespace: ns}
spec: {ref: {apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, name: iris}}
""")
SERVING = ("--setup=ingressctl", "--knative-serving")
NETWORK = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "config-network", "namespace": "knative-serving"},
    "data": {"autocreate-cluster-domain-claims": "true", "enable-mesh-pod-addressability": "true"},
}


def graph(name="chain", *, labels=None, **step):
    steps = [step or {"serviceName": "iris"}]
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": name, "namespace": "ns", "labels": labels or {}},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}},
    }


def own_service(**spec):
    metadata = {"name": "front", "namespace": "ns"}
    spec = {"ports": [{"port": 80}], **spec}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def route(backend, host="api.example.org", **kwargs):
    return virtual_service("api", host, backend=backend, **kwargs)


PODS = {"serving.kserve.io/inferenceservice": "iris"}
ALIAS = own_service(type="ExternalName", externalName="iris-predictor.ns.svc.cluster.local")
WAYS = {
    "mapping": ("Knative", [MAPPING]),
    "mapping-standard": ("Standard", [MAPPING]),
    "graph": ("Standard", [graph(labels=EXPOSED)]),
    "graph-knative": ("Knative", [graph()]),
    "step-url": ("Standard", [graph(labels=EXPOSED, serviceUrl="http://iris-predictor/v1")]),
    "step-url-knative": ("Knative", [graph(serviceUrl="http://iris-predictor.ns/v1")]),
    "nested-graph": (
        "Standard",
        [graph(labels=EXPOSED, graphName="inner"), graph("inner", labels=PRIVATE)],
    ),
    "route": ("Standard", [route("iris-predictor", prefix="/iris/")]),
    "route-to-graph": ("Standard", [route("inner"), graph("inner", labels=PRIVATE)]),
    "route-to-revision": ("Knative", [route("iris-predictor-00001")]),
    "route-to-alias": ("Standard", [route("front"), ALIAS]),
    "route-to-pods": ("Standard", [route("front"), own_service(selector=PODS)]),
    "any-host-to-local-gateway": ("Knative", [route(LOCAL_GATEWAY, "*")]),
    "external-ip": ("Standard", [own_service(externalIPs=["203.0.113.1"], selector=PODS)]),
    "load-balancer": ("Standard", [own_service(type="LoadBalancer", selector=PODS)]),
}
"""Each way's deployment mode and objects. The first object is the one that publishes the model."""
INTENDED = ("graph", "step-url", "nested-graph")
"""The other graphs run on Knative, whose hosts the default set-up cannot close."""


def write(folder, mode, objects):
    folder.mkdir(exist_ok=True)
    config = builders.config(mode, secondHop="ingressctl/ingressctl-gateway")
    config["data"]["router"] = json.dumps(KSERVE_DEFAULTS["router"])
    shared = [config, builders.runtime(), builders.autoscaler(), DOMAIN]
    (folder / "all.yaml").write_text(yaml.safe_dump_all([*shared, *objects]))
    return folder


def describe(folder, mode, objects, *flags):
    files = write(folder, mode, objects)
    return run("describe", "isvc/iris", "-n", "ns", "-f", files, "--against", "none", *flags).out


def list_ways(*args):
    section = describe(*args).partition("From outside the cluster:\n")[2].partition("\n\n")[0]
    return [re.split(r"   +", line.strip()) for line in section.splitlines()]


def compare(command, folder, mode, before, after):
    old, new = write(folder / "old", mode, before), write(folder / "new", mode, after)
    result = run(command, "-f", new, "--against", old)
    return " ".join((result.out + result.err).split())


def name(obj):
    return f"{obj['kind']} ns/{obj['metadata']['name']}"


@pytest.mark.parametrize("way", WAYS)
def test_describe_lists_a_way_to_a_private_service(tmp_path, way):
    mode, objects = WAYS[way]
    output = describe(tmp_path, mode, [service(labels=PRIVATE), *objects], "-o", "json")
    points = json.loads(output)["entryPoints"]
    assert {(item["through"][0], item["anonymous"]) for item in points} == {
        (name(objects[0]), True)
    }


@pytest.mark.parametrize("command", tiers.sample(["preview", "check"]))
@pytest.mark.parametrize("way", tiers.sample([way for way in WAYS if way not in INTENDED], 5))
def test_making_a_service_private_warns_of_a_way_that_remains(tmp_path, way, command):
    mode, objects = WAYS[way]
    before, after = [service(), *objects], [service(labels=PRIVATE), *objects]
    output = compare(command, tmp_path, mode, before, after)
    assert f"warning [IC3602] ({name(objects[0])}" in output
    assert "exposes InferenceService ns/iris" in output


@pytest.mark.parametrize("command", ["preview", "check"])
@pytest.mark.parametrize("way", ["mapping", "graph-knative", "route"])
def test_opening_a_way_to_a_private_service_warns(tmp_path, way, command):
    mode, objects = WAYS[way]
    before = [service(labels=PRIVATE)]
    output = compare(command, tmp_path, mode, before, [*before, *objects])
    assert f"warning [IC3602] ({name(objects[0])}" in output


@pytest.mark.parametrize("command", tiers.sample(["preview", "check"]))
@pytest.mark.parametrize(
    ("way", "code"),
    [("route", "IC3630"), ("route-to-graph", "IC3630"), ("graph-knative", "IC8008")],
)
def test_requiring_a_key_warns_once_of_a_way_without_one(tmp_path, way, code, command):
    mode, objects = WAYS[way]
    before, after = [service(), *objects], [builders.annotate(service(), KEYS), *objects]
    output = compare(command, tmp_path, mode, before, after)
    assert re.findall(r"warning \[(IC3630|IC8008)\]", output) == [code]


@pytest.mark.parametrize("way", INTENDED)
def test_an_exposed_graph_is_no_warning(tmp_path, way):
    mode, objects = WAYS[way]
    before, after = [service(), *objects], [service(labels=PRIVATE), *objects]
    assert "IC3602" not in compare("check", tmp_path, mode, before, after)


def test_describe_shows_which_ways_need_a_key(tmp_path):
    objects = [
        builders.annotate(service(), KEYS),
        graph(labels=EXPOSED),
        route("iris-predictor", prefix="/a/"),
    ]
    assert list_ways(tmp_path, "Standard", objects) == [
        ["http://iris-ns.example.com/", "API key"],
        ["http://iris-predictor-ns.example.com/", "API key"],
        ["http://api.example.org/a/", "no key", "through VirtualService ns/api"],
        ["http://chain-ns.example.com/", "no key", "through InferenceGraph ns/chain"],
    ]


def test_a_mapping_that_ingressctl_serves_inherits_the_key(tmp_path):
    objects = [builders.annotate(service(), KEYS), MAPPING]
    ways = list_ways(tmp_path, "Knative", objects, "--provider", "envoy")
    assert ["http://api.example.org/", "API key", f"through {name(MAPPING)}"] in ways


def test_a_graph_with_a_key_in_front_of_a_private_service_is_no_warning(tmp_path):
    objects = [service(labels=PRIVATE), builders.annotate(graph(), KEYS)]
    assert "info [IC3602]" in compare("check", tmp_path, "Standard", objects[:1], objects)


@pytest.mark.parametrize("mode", MODES)
def test_in_cluster_callers_and_other_services_are_no_way_in(tmp_path, mode):
    objects = [
        service(labels=PRIVATE),
        graph(labels=PRIVATE),
        route("iris-predictor", gateway="mesh"),
        service("iris-two"),
        graph("other", serviceName="iris-two"),
    ]
    assert list_ways(tmp_path, mode, objects) == [["not reachable"]]
    assert "IC3602" not in run("check", "-f", tmp_path, "--against", "none").out


def test_graphs_that_call_each_other_are_followed_once(tmp_path):
    first, second = graph(labels=EXPOSED, serviceUrl="http://inner"), graph("inner", labels=PRIVATE)
    second["spec"]["nodes"]["root"]["steps"].append({"serviceUrl": "http://front"})
    # Admission rejects a cycle, unless an alias hides it.
    alias = own_service(type="ExternalName", externalName="chain.ns.svc.cluster.local")
    (way,) = list_ways(tmp_path, "Standard", [service(labels=PRIVATE), first, second, alias])
    assert way[2] == "through InferenceGraph ns/chain -> InferenceGraph ns/inner"


def test_the_report_says_that_a_new_graph_makes_a_private_model_public(tmp_path):
    private = service(labels=PRIVATE)
    output = compare("preview", tmp_path, "Standard", [private], [private, graph(labels=EXPOSED)])
    assert "info [IC3502] (InferenceGraph ns/chain" in output


def test_an_export_without_its_routes_is_not_called_unreachable(tmp_path):
    exported = service() | {"status": {"url": "http://iris-ns.example.com"}}
    dump = write(tmp_path, "Standard", [exported])
    output = run("describe", "isvc/iris", "-n", "ns", "--against", dump).out
    assert "no way found\n  not checked: InferenceService ns/iris: the input has none" in output


def test_a_kingress_counts_without_its_route_objects(tmp_path):
    split = {"serviceName": "iris-predictor", "serviceNamespace": "ns", "servicePort": 80}
    rule = {"hosts": ["api.example.org"], "http": {"paths": [{"splits": [split]}]}}
    annotations = {"networking.knative.dev/ingress.class": "istio.ingress.networking.knative.dev"}
    ingress = {
        "apiVersion": "networking.internal.knative.dev/v1alpha1",
        "kind": "Ingress",
        "metadata": {"name": "api", "namespace": "ns", "annotations": annotations},
        "spec": {"rules": [rule | {"visibility": "ExternalIP"}]},
        "status": {"conditions": [{"type": "Ready", "status": "True"}]},
    }
    dump = write(tmp_path, "Standard", [service(labels=PRIVATE), ingress])
    output = run("describe", "isvc/iris", "-n", "ns", "--against", dump).out
    assert "through KIngress ns/api" in output


@pytest.mark.parametrize("command", ["preview", "check"])
def test_a_mapping_stays_a_way_in_where_ingressctl_runs_knative_serving(tmp_path, command):
    claim = {
        "apiVersion": "networking.internal.knative.dev/v1alpha1",
        "kind": "ClusterDomainClaim",
        "metadata": {"name": "api.example.org"},
        "spec": {"namespace": "ns"},
    }
    old = write(tmp_path / "old", "Knative", [service(), claim, MAPPING])
    new = write(tmp_path / "new", "Knative", [service(labels=PRIVATE)])
    result = run(command, "-f", new, "--against", old, "--setup=ingressctl", "--knative-serving")
    assert f"warning [IC3602] ({name(MAPPING)}" in result.out + result.err


def build_mapping(mode, name="iris-predictor"):
    version = "v1" if mode == "Standard" else "serving.knative.dev/v1"
    return MAPPING | {"spec": {"ref": {"apiVersion": version, "kind": "Service", "name": name}}}


def build_private_predictor():
    obj = service()
    obj["spec"]["predictor"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    return obj


def preview_mapped(folder, mode, before, *after):
    old = write(folder / "old", mode, [before, NETWORK, build_mapping(mode)])
    new = write(folder / "new", mode, after)
    result = run("preview", "-f", new, "--against", old, "-o", "human", "--show-all", *SERVING)
    return result.code, " ".join((result.out + result.err).split())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mode", "before"),
    [
        ("Standard", service(labels=PRIVATE)),
        ("Knative", service(labels=PRIVATE)),
        ("Knative", build_private_predictor()),
    ],
)
def test_removing_the_label_warns_although_the_service_is_mapped(tmp_path, mode, before):
    _, output = preview_mapped(tmp_path, mode, before, service(uri="gs://m/2"))
    assert "warning [IC3502] (InferenceService ns/iris" in output, output


def test_describe_warns_of_a_mapping_to_a_private_component(tmp_path):
    objects = [build_private_predictor(), NETWORK, build_mapping("Knative")]
    assert "IC3602" in describe(tmp_path, "Knative", objects, *SERVING)


@pytest.mark.parametrize("is_mapping_in_input", [False, True])
@pytest.mark.parametrize("mode", MODES)
def test_a_stop_ends_the_mapped_host(tmp_path, mode, is_mapping_in_input):
    stopped = builders.annotate(service(), {"serving.kserve.io/stop": "true"})
    mappings = [build_mapping(mode)] if is_mapping_in_input else []
    code, output = preview_mapped(tmp_path, mode, service(), stopped, *mappings)
    assert code == 1, output
    assert "api.example.org stops answering" in output, output
    assert "-private.ns" not in output


def test_a_misspelled_target_is_an_error(tmp_path):
    code, output = preview_mapped(
        tmp_path, "Standard", service(), build_mapping("Standard", "irsi")
    )
    assert code == 2
    assert "resolving reference" in output
