"""The Envoy Gateway page of the manual, on Envoy Gateway from its own chart."""

import asyncio
import base64
import json
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
import yaml

from e2e import public_gateway, terminal
from e2e.addons import chart, envoy_gateway, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "gateways" / "envoy-gateway.md"
FLAGS = (
    "--set replicas=1,knativeServing.activator.replicas=1"
    " --set knativeServing.config.autoscaler.scale-to-zero-grace-period=2s"
    " --set 'knativeServing.config.deployment.registries-skipping-tag-resolving=*'"
    " --set-string knativeServing.config.network.autocreate-cluster-domain-claims=true"
    " --set configuration.ingress.disableHTTPRouteTimeout=true"
    " --set-json 'configuration.ingress.pathTemplate=\"/{{ .Namespace }}/{{ .Name }}\"'"
)
RUNTIME = """
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata: {name: echo, namespace: default}
spec:
  supportedModelFormats: [{name: echo, autoSelect: true}]
  containers: [{name: kserve-container, image: echo}]
"""
MODES = pytest.mark.parametrize("mode", ["Standard", "Knative"])
ADDRESS = manifests.LOAD_BALANCER


@pytest.fixture(scope="module")
def shell(bed, pods):
    shell = Terminal(bed)
    envoy_gateway.install(bed)
    script, _ = terminal.read_commands("Install", PAGE)
    shell.run(re.sub(r"^helm install .*", lambda m: f"{m[0]} {FLAGS}", script, flags=re.MULTILINE))
    envoy_gateway.expose(bed, "ingressctl")
    knative.wait_for_webhook(bed)
    bed.apply(RUNTIME)
    return shell


@pytest.fixture(scope="module")
def gateway(bed, shell):
    return public_gateway.PublicGateway(bed, ADDRESS)


def build_predictor(version, env=(), **fields):
    variables = [{"name": k, "value": v} for k, v in {"VERSION": version, **dict(env)}.items()]
    model = {"modelFormat": {"name": "echo"}, "storageUri": "gs://models/echo"}
    return {"model": {**model, "env": variables, **fields}}


def deploy(shell, name, mode, kind="InferenceService", annotations=(), **spec):
    annotations = {"serving.kserve.io/deploymentMode": mode, **dict(annotations)}
    version = "v1beta1" if kind == "InferenceService" else "v1alpha1"
    obj = {
        "apiVersion": f"serving.kserve.io/{version}",
        "kind": kind,
        "metadata": {"name": name, "namespace": "default", "annotations": annotations},
        "spec": spec,
    }
    (shell.folder / f"{name}.json").write_text(json.dumps(obj))
    shell.run(f"kubectl apply -f {name}.json")
    shell.run(f"ingressctl wait {kind.lower()}/{name} -n default --timeout=3m")


def curl(shell, name, path, *flags):
    host = f"{name}-default.example.com"
    return shell.run(
        f"curl -fksS --connect-to ::{ADDRESS}: {' '.join(flags)} 'https://{host}{path}'"
    )


@pytest.fixture(scope="module")
def iris(shell):
    deploy(shell, "iris", "Knative", predictor=build_predictor("v1"))


def test_the_manual_serves_a_model_and_protects_every_host(bed, shell, gateway, iris):
    script, _ = terminal.read_commands("Send a request", PAGE)
    echoed = json.loads(shell.run(script).splitlines()[-1])
    assert (echoed["version"], echoed["headers"]["x-forwarded-proto"]) == ("v1", "https")
    mapping = {
        "apiVersion": "serving.knative.dev/v1beta1",
        "kind": "DomainMapping",
        "metadata": {"name": "iris.example.org", "namespace": "default"},
        "spec": {
            "ref": {
                "apiVersion": "serving.knative.dev/v1",
                "kind": "Service",
                "name": "iris-predictor",
            }
        },
    }
    manifests.apply(bed, [mapping])
    shell.run("kubectl wait domainmapping --all --for=condition=Ready --timeout=2m")
    hosts = ("iris-default.example.com", "iris-predictor-default.example.com", "iris.example.org")
    urls = [f"http://{host}/" for host in (*hosts, "example.com/default/iris")]
    assert [gateway.send(url).version for url in urls] == ["v1"] * len(urls)
    assert not [item for item in shell.check() if item["level"] != "info"]

    policy = yaml.safe_load(terminal.read_block("Protect a service", "yaml", PAGE))
    (provider,) = policy["spec"]["jwt"]["providers"]
    del provider["remoteJWKS"]
    key = {"kty": "oct", "alg": "HS256", "k": base64.urlsafe_b64encode(b"k" * 33).decode()}
    provider["localJWKS"] = {"type": "Inline", "inline": json.dumps({"keys": [key]})}
    manifests.apply(bed, [policy])
    gateway.wait("every URL needs a token", lambda: {gateway.send(u).status for u in urls} == {401})
    assert "IC8041" not in {item["code"] for item in shell.check()}
    assert "SecurityPolicy default/iris (jwt)" in shell.run(f"ingressctl explain {urls[0]}")
    chart.check_controllers(bed)

    shell.run("kubectl delete domainmapping iris.example.org --cascade=foreground")
    manifests.apply(bed, [mapping])
    shell.run("kubectl wait domainmapping --all --for=condition=Ready --timeout=2m")
    assert gateway.send("http://iris.example.org/").status == 401


@MODES
def test_a_stream_and_a_graph(shell, mode):
    name = f"slow-{mode.lower()}"
    deploy(shell, name, mode, predictor=build_predictor("v1"))
    with ThreadPoolExecutor() as pool:
        stream = pool.submit(curl, shell, name, "/events?count=71&every=1")
        nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": name}]}}
        deploy(shell, f"graph-{name}", mode, "InferenceGraph", nodes=nodes)
        assert json.loads(curl(shell, f"graph-{name}", "/", "-d {}"))["version"] == "v1"
        assert stream.result().split()[-1] == "70"


@MODES
def test_grpc(shell, mode):
    name = f"rpc-{mode.lower()}"
    ports = [{"name": "h2c", "containerPort": 8080}]
    deploy(shell, name, mode, predictor=build_predictor("v1", ports=ports))
    options = [("grpc.default_authority", f"{name}-default.example.com")]
    with grpc.insecure_channel(
        f"{ADDRESS}:80", [*options, ("grpc.enable_http_proxy", 0)]
    ) as channel:
        call = channel.unary_unary("/inference.GRPCInferenceService/ModelInfer")
        assert call(b"tensor", timeout=30) == b"tensor"


def test_a_start_from_zero_may_take_20_seconds(shell):
    probe = {"httpGet": {"path": "/ready", "port": 8080}}
    predictor = build_predictor("v1", {"READY_AFTER": "20"}, readinessProbe=probe)
    window = {"autoscaling.knative.dev/window": "6s"}
    deploy(shell, "cold", "Knative", annotations=window, predictor={**predictor, "minReplicas": 0})
    shell.run(
        "kubectl wait pod -l serving.kserve.io/inferenceservice=cold --for=delete --timeout=4m"
    )
    assert json.loads(curl(shell, "cold", "/"))["version"] == "v1"


@MODES
def test_moving_a_canary_fails_no_request(shell, gateway, mode):
    name = f"move-{mode.lower()}"
    host, annotations = (
        f"{name}-default.example.com",
        {"serving.kserve.io/enable-tag-routing": "true"},
    )
    tag, backend_host = "next", ""
    if mode == "Knative":
        tag, backend_host = "latest", f"{name}-predictor.default.svc.cluster.local"

    def move(percent):
        spec = {"predictor": {**build_predictor("v2"), "canaryTrafficPercent": percent}}
        if mode == "Standard":
            canary = {
                "trafficPercent": percent,
                "predictor": {"name": tag, **build_predictor("v2")},
            }
            spec = {"predictor": build_predictor("v1"), "canary": [canary]}
        deploy(shell, name, mode, annotations=annotations, **spec)

    def sample(**headers):
        return Counter(gateway.send(f"http://{host}/", headers=headers).version for _ in range(40))

    async def move_under_load():
        versions = ("v1", "v2")
        async with client.send_traffic(ADDRESS, host, versions, backend_host=backend_host):
            for percent in (10, 90, 50):
                await asyncio.to_thread(move, percent)

    deploy(shell, name, mode, annotations=annotations, predictor=build_predictor("v1"))
    asyncio.run(move_under_load())
    assert set(sample()) == {"v1", "v2"}
    assert set(sample(**{"knative-serving-tag": tag})) == {"v2"}


def test_explain_predicts_the_listeners_own_responses(shell, gateway):
    deploy(shell, "slow-standard", "Standard", predictor=build_predictor("v1"))
    for path, headers in (("/a%2Fb", {}), ("/", {"a_b": "c"})):
        url = f"http://slow-standard-default.example.com{path}"
        flags = "".join(f" -H '{name}: {value}'" for name, value in headers.items())
        (attempt,) = json.loads(shell.run(f"ingressctl explain -ojson '{url}'{flags} || true"))[
            "attempts"
        ]
        actual = gateway.send(url, headers=headers)
        assert (attempt["status"], attempt.get("location")) == (
            actual.status,
            actual.headers.get("location"),
        )
