"""The manual's installation serves both deployment modes in a STRICT Istio mesh."""

import asyncio
import json

import grpc
import pytest

from e2e import comparison_gate, terminal
from e2e.addons import chart, istio_mesh, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.knative import client
from e2e.mesh import scenarios
from e2e.mesh.scenarios import MESH_PAGE, build_model, deploy, fetch

PARTS = (beds.CONTROLLERS,)
UPGRADE = "helm upgrade ingressctl templates/chart -n ingressctl --reuse-values"
ENVOY = "--set 'providers={istio,envoy},gateway.enabled=true,gateway.replicas=1'"

each_mode = pytest.mark.parametrize("mode", ["Standard", "Knative"])


@pytest.fixture(scope="module", autouse=True)
def shell(bed, pods):
    istio_mesh.install(bed)
    istio_mesh.enable_injection(bed, "default")
    yield scenarios.install(bed, MESH_PAGE)
    chart.check_controllers(bed)


def get_host(name):
    return f"{name}-default.example.com"


def wait_for(description, condition):
    return poll.until(description, condition, seconds=120, interval=0.5)


def test_the_first_model_wakes_from_zero_over_https(bed, shell):
    manifest = terminal.read_block("A model", "yaml", terminal.SCALE_TO_ZERO)
    window = "  annotations: {autoscaling.knative.dev/window: 6s}\nspec:\n"
    (shell.folder / "iris.yaml").write_text(manifest.replace("spec:\n", window, 1))
    script, _ = terminal.read_commands("Serve a model", MESH_PAGE)
    assert "iris-predictor-00001" in shell.run(script)
    assert shell.check() == []
    scenarios.wait_for_zero_pods(bed, "iris")
    assert "iris-predictor-00001" in shell.run(script)


@each_mode
def test_grpc_over_tls_and_a_graph(bed, shell, mode):
    name = f"rpc-{mode.lower()}"
    ports = [{"name": "h2c", "containerPort": 8080}]
    deploy(bed, name, mode, predictor={"model": build_model("one", ports=ports)})
    secret = "-n istio-system get secret ingressctl-ingressctl-self-signed"
    pem = shell.run(rf"kubectl {secret} -o jsonpath='{{.data.tls\.crt}}' | base64 -d").encode()
    options = [("grpc.ssl_target_name_override", get_host(name)), ("grpc.enable_http_proxy", 0)]
    address, credentials = f"{manifests.LOAD_BALANCER}:443", grpc.ssl_channel_credentials(pem)
    with grpc.secure_channel(address, credentials, options) as channel:
        assert channel.unary_unary("/echo.Echo/Echo")(b"ping", timeout=30) == b"ping"

    step, graph = f"grpc-{mode.lower()}", f"tcp-graph-{mode.lower()}"  # the names set no protocol
    deploy(
        bed, step, mode, predictor={"containers": [{"name": "kserve-container", "image": "stub"}]}
    )
    deploy(
        bed,
        graph,
        mode,
        nodes={"root": {"routerType": "Sequence", "steps": [{"serviceName": step}]}},
    )
    for host in (step, graph):
        status, body = fetch(get_host(host), "/", b"{}", Content_Type="application/json")
        assert (status, f"{step}-predictor" in body) == (200, True), body


@each_mode
def test_only_a_canary_with_the_right_answers_gets_traffic(bed, shell, mode):
    def build(version, name):
        return build_model(version, env=[{"name": "BUILD", "value": name}])

    comparison_gate.Rollout(bed, shell, mode, build).check()


def build_canary(mode, percent):
    if mode == "Knative":
        return {"predictor": {"model": build_model("two"), "canaryTrafficPercent": percent}}
    canary = {"trafficPercent": percent, "predictor": {"name": "blue", "model": build_model("two")}}
    return {"predictor": {"model": build_model("one")}, "canary": [canary]}


@each_mode
async def test_a_canary_moves_under_load_and_has_a_tag(bed, mode):
    name = f"split-{mode.lower()}"
    host, tag = get_host(name), "latest" if mode == "Knative" else "blue"
    backend = f"{name}-predictor.default.svc.cluster.local" if mode == "Knative" else ""
    deploy(bed, name, mode, predictor={"model": build_model("one")})

    def is_tagged():
        return '"version": "two"' in fetch(host, Knative_Serving_Tag=tag)[1]

    gateway, versions = manifests.LOAD_BALANCER, ("one", "two")
    async with client.send_traffic(gateway, host, versions, backend_host=backend) as traffic:
        for percent in (0, 50, 90, 10):
            await asyncio.to_thread(deploy, bed, name, mode, **build_canary(mode, percent))
            await asyncio.to_thread(wait_for, "the canary's tag", is_tagged)
            async with asyncio.timeout(120):
                while True:
                    counts = await client.sample_versions(traffic)
                    if abs(100 * counts["two"] / counts.total() - percent) < client.TOLERANCE:
                        break
    assert json.loads(fetch(get_host(f"{tag}-{name}-predictor"))[1])["version"] == "two"


async def test_a_70_second_stream_and_a_20_second_cold_start(bed):
    names = {mode: f"stream-{mode.lower()}" for mode in ("Standard", "Knative")}
    slow = build_model(
        "one",
        env=[{"name": "READY_AFTER", "value": "20"}],
        readinessProbe={"httpGet": {"path": "/ready", "port": 8080}},
    )

    def stream(mode):
        deploy(bed, names[mode], mode, predictor={"model": build_model("one"), "timeout": 120})
        return fetch(get_host(names[mode]), "/events?count=15&every=5")[1].count("data:")

    def start_from_zero():
        deploy(bed, "slow", "Knative", predictor={"model": slow, "minReplicas": 0})
        scenarios.wait_for_zero_pods(bed, "slow")
        return fetch(get_host("slow"))[0]

    calls = (
        *(asyncio.to_thread(stream, mode) for mode in names),
        asyncio.to_thread(start_from_zero),
    )
    assert await asyncio.gather(*calls) == [15, 15, 200]


def test_a_domain_outside_the_gateways_hosts_is_not_ready(bed, shell):
    deploy(bed, "mapped", "Knative", predictor={"model": build_model("one")})
    domain = "mapped.example.org"
    bed.apply(f"""
        apiVersion: networking.internal.knative.dev/v1alpha1
        kind: ClusterDomainClaim
        metadata: {{name: {domain}}}
        spec: {{namespace: default}}
    """)
    bed.apply(f"""
        apiVersion: serving.knative.dev/v1beta1
        kind: DomainMapping
        metadata: {{name: {domain}, namespace: default}}
        spec:
          ref: {{apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, name: mapped}}
    """)
    wait = f"kubectl wait domainmapping {domain} --timeout=2m --for=condition=Ready"
    shell.run(f"{wait}=False")
    assert "HostNotOnGateway" in bed.kubectl("get", "domainmappings")
    gateway = ("gateways.networking.istio.io/ingressctl-ingressctl", "-n", istio_mesh.NAMESPACE)
    hosts = json.loads(bed.kubectl("get", *gateway, "-o=jsonpath={.spec.servers[0].hosts}"))
    shell.run(f"{UPGRADE} --set-json 'gatewayResource.hosts={json.dumps([*hosts, domain])}'")
    chart.wait_for_release(bed)
    shell.run(wait)
    assert fetch(domain)[0] == 200


def test_the_documented_policy_covers_every_host(bed):
    token, rule = scenarios.get_token(bed)
    policies = terminal.read_block("Protect a service", "yaml", MESH_PAGE)
    policies = policies.replace("jwksUri: https://id.example.com/keys", f"jwks: '{rule['jwks']}'")
    bed.apply(policies.replace("https://id.example.com", rule["issuer"]).replace("iris", "locked"))
    deploy(bed, "locked", "Knative", predictor={"model": build_model("one")})
    for host in map(get_host, ("locked", "locked-predictor", "latest-locked-predictor")):
        assert fetch(host)[0] == 403
        assert fetch(host, Authorization=f"Bearer {token}")[0] == 200


def test_the_envoy_gateway_gets_its_configuration_through_the_sidecars(bed, shell):
    shell.run(f"{UPGRADE} {ENVOY},gateway.service.type=ClusterIP")
    chart.wait_for_release(bed)  # the gateway is ready once it has its xDS configuration
    pods = bed.kubectl(
        "get", "pods", "-n=ingressctl", "-l=app.kubernetes.io/component=gateway", "-o=json"
    )
    assert '"istio-proxy"' in pods
