"""The chart's gateway values: draining, overload protection, the internal Service, upgrades."""

import asyncio
import json
import re
import shutil

import aiohttp
import pytest
import yaml
from aiohttp import web

from e2e import charts
from e2e.bed import helm
from e2e.chart_polling import until
from e2e.gateway_pod import build_rig
from ingressctl.cli import plugins
from ingressctl.core.model import Access, RateLimit, Service
from tests.envoy.backends import HOST, TokenStream, infer, route_to, serve
from tests.envoy.credentials import HOLDER, protect

RELEASED_KEYS = ("enabled", "image", "address", "replicas", "resources", "service")


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(**gateway):
    values = {"providers": ["envoy"], "provider": "envoy", "gateway": {"enabled": True, **gateway}}
    return charts.render({**charts.SETS["own configuration"], **values})


def get_pod(objects, name):
    return charts.find_object(objects, "Deployment", name)["spec"]["template"]["spec"]


async def has_readiness(rig, status):
    async with rig.client.get(f"http://127.0.0.1:{rig.gateway.envoy.health_port}/ready") as reply:
        return reply.status == status


async def test_a_token_stream_survives_pod_termination():
    model = TokenStream()
    async with build_rig(drain={"delaySeconds": 0}) as rig, serve(model.handle) as address:
        await route_to(rig, address)
        await until(lambda: has_readiness(rig, 200))
        async with rig.client.get(f"{rig.base}/stream", headers={"Host": HOST}) as stream:
            terminating = asyncio.create_task(rig.gateway.envoy.terminate())
            await until(lambda: has_readiness(rig, 503))
            await asyncio.sleep(1.5)
            model.finish.set()
            await asyncio.wait_for(terminating, 60)
            assert await stream.read() == b"first\nlast\n"


async def test_an_overloaded_pod_sheds_clients_but_answers_probes_and_terminates():
    async with build_rig(limits={"maxHeapMiB": 1}, drain={"delaySeconds": 0}) as rig:

        async def is_shedding():
            try:
                return await infer(rig) != 404
            except aiohttp.ClientConnectionError:
                return True

        await until(lambda: has_readiness(rig, 200))
        await until(is_shedding)
        assert await has_readiness(rig, 200)
        await asyncio.wait_for(rig.gateway.envoy.terminate(), 60)


@pytest.mark.parametrize(
    ("memory", "heap"),
    [("2.5Gi", [2 << 30]), ("400M", [3.2e8]), (4_000_000_000, [3.2e9]), (None, [])],
)
def test_the_heap_budget_follows_the_memory_limit(memory, heap):
    objects = render(resources={"limits": {"memory": memory}})
    text = charts.find_object(objects, "ConfigMap", "ingressctl-gateway")["data"]["envoy.yaml"]
    _, *monitors = yaml.safe_load(text)["overload_manager"]["resource_monitors"]
    assert [monitor["typed_config"]["max_heap_size_bytes"] for monitor in monitors] == heap


def test_a_heap_budget_above_the_memory_limit_is_rejected():
    with pytest.raises(helm.HelmError, match="maxHeapMiB must be below"):
        render(limits={"maxHeapMiB": 2048})


def test_only_a_cluster_ip_service_targets_the_internal_port():
    objects = render()
    public = charts.find_object(objects, "Service", "ingressctl-gateway")["spec"]
    internal = charts.find_object(objects, "Service", "ingressctl-gateway-internal")["spec"]
    assert [port["targetPort"] for port in public["ports"]] == ["http"]
    assert (internal["type"], internal["ports"][0]["targetPort"]) == ("ClusterIP", "internal")
    config = charts.find_object(objects, "ConfigMap", "inferenceservice-config")["data"]
    assert json.loads(config["ingress"])["localGatewayService"] == (
        f"ingressctl-gateway-internal.{charts.NAMESPACE}.svc.cluster.local"
    )


def test_values_override_defaults_even_when_zero_or_false():
    objects = render(
        workers=8,
        accessLog=False,
        internal={"enabled": False},
        limits={"idleTimeoutSeconds": 0},
        trustedProxies={"cidrs": ["10.0.0.0/8"]},
        drain={"delaySeconds": 0, "timeoutSeconds": 900},
    )
    args = set(get_pod(objects, "ingressctl")["containers"][0]["args"])
    assert {"--gateway-idle-timeout-seconds=0", "--gateway-trusted-cidr=10.0.0.0/8"} <= args
    assert "--gateway-access-log" not in args
    assert "gateway-internal" not in json.dumps(objects)
    pod = get_pod(objects, "ingressctl-gateway")
    assert "--concurrency 8" in " ".join(pod["containers"][0]["args"])
    assert pod["terminationGracePeriodSeconds"] > 900


@pytest.mark.parametrize("overrides", [{}, {"drain": {"timeoutSeconds": 60}, "accessLog": False}])
def test_an_upgrade_with_reused_values_gets_the_defaults(tmp_path, monkeypatch, overrides):
    """--reuse-values replaces the chart's values.yaml with that of the installed release."""
    expected = render(**overrides)
    chart = shutil.copytree(helm.CHART, tmp_path / "chart")
    values = yaml.safe_load((chart / "values.yaml").read_text())
    values["gateway"] = {key: values["gateway"][key] for key in RELEASED_KEYS}
    (chart / "values.yaml").write_text(yaml.safe_dump(values))
    monkeypatch.setattr(helm, "CHART", chart)
    assert render(**overrides) == expected


@pytest.mark.parametrize(
    ("gateway", "uploads", "requests"),
    [
        ({}, 512, 5120),
        ({"resources": {"limits": {"memory": "4Gi"}}}, 2048, 20480),
        ({"limits": {"maxBackendUploads": 7, "maxBackendRequests": 2_000_000}}, 7, 2_000_000),
    ],
)
def test_the_limits_per_backend_follow_the_memory_limit(gateway, uploads, requests):
    args = get_pod(render(**gateway), "ingressctl")["containers"][0]["args"]
    assert f"--gateway-max-backend-uploads={uploads}" in args
    assert f"--gateway-max-backend-requests={requests}" in args


async def test_minimal_metrics_keep_what_the_chart_and_the_gates_read():
    statuses = iter((200, 404, 500))

    async def respond(_):
        return web.Response(status=next(statuses))

    async with build_rig(minimalMetrics=True) as rig, serve(respond) as address:
        await route_to(rig, address)
        await until(lambda: has_readiness(rig, 200))
        for _ in range(3):
            await rig.get("/", HOST)
        url = f"http://127.0.0.1:{rig.gateway.envoy.health_port}/stats/prometheus"
        async with rig.client.get(url) as response:
            lines = (await response.text()).splitlines()
    kept = [line.partition("{")[0] for line in lines if 'envoy_cluster_name="ns/' in line]
    (series,) = plugins.load_providers()["envoy"].meter.locate(Service("ns", "m"), (), None).series
    queries = [repr(series), *(path.read_text() for path in (helm.CHART / "files").iterdir())]
    assert set(re.findall(r"envoy_cluster_upstream\w+", "".join(queries))) <= set(kept)
    assert len(kept) <= 60
    assert any(line.startswith("envoy_http_downstream_rq_active") for line in lines)


async def test_minimal_metrics_keep_those_of_rate_limits():
    async with build_rig(minimalMetrics=True) as rig:
        await rig.serve(protect(Access(HOLDER, limit=RateLimit(1, 3600))))
        url = f"http://127.0.0.1:{rig.gateway.envoy.health_port}/stats/prometheus"
        async with rig.client.get(url) as response:
            assert set(re.findall("client_limit|service_limit", await response.text())) == {
                "client_limit",
                "service_limit",
            }


@pytest.mark.parametrize("url", ["", "http://prometheus:9090"])
def test_only_the_configured_peers_and_the_gates_may_read_the_metrics(url):
    peers = [{"namespaceSelector": {"matchLabels": {"team": "monitoring"}}}]
    values = {**charts.SETS["standalone"], "networkPolicy": {"metricsFrom": peers}}
    objects = charts.render({**values, "prometheusUrl": url})
    policy = charts.find_object(objects, "NetworkPolicy", "ingressctl-gateway")
    controller = charts.find_object(objects, "Deployment", "ingressctl")["spec"]["selector"]
    rules = [rule for rule in policy["spec"]["ingress"] if {"port": "health"} in rule["ports"]]
    kubelet = ("169.254.7.127/32", "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128")  # in ambient mode
    sources = [*peers, *({"ipBlock": {"cidr": cidr}} for cidr in kubelet)]
    sources += [] if url else [{"podSelector": controller}]
    assert rules == [{"ports": [{"port": "health"}], "from": sources}]


@pytest.mark.parametrize(
    ("changes", "granted"),
    [
        ({}, {charts.NAMESPACE: ["ingressctl-gateway"], "edge": ["a", "b"]}),
        ({"namespaces": ["edge", charts.NAMESPACE]}, {}),
        ({"namespaces": []}, {}),
        ({"prometheusUrl": "http://prometheus:9090"}, {}),
    ],
)
def test_gates_may_find_the_gateway_pods_only_where_they_must(changes, granted):
    values = {"namespaces": ["team"], "rolloutGateways": ["edge/a", "edge/b"], **changes}
    roles = {
        obj["metadata"]["namespace"]: obj["rules"]
        for obj in charts.render({**charts.SETS["standalone"], **values})
        if obj["kind"] == "Role" and obj["metadata"]["name"].endswith("-gateway-pods")
    }
    assert roles == {
        namespace: [
            {
                "apiGroups": [""],
                "resources": ["services"],
                "verbs": ["get"],
                "resourceNames": names,
            },
            {"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]},
        ]
        for namespace, names in granted.items()
    }


def test_a_second_hop_renders_what_an_enabled_gateway_does() -> None:
    """Helm renders the templates in an order of its own, and each must see the implied values."""
    implied = charts.SETS["second hop"]
    gateway = {**implied["gateway"], "enabled": True, "internal": {"enabled": True}}
    explicit = {**implied, "gateway": gateway, "providers": [*implied["providers"], "envoy"]}
    objects = charts.render(implied)
    assert objects == charts.render(explicit)
    assert charts.find_object(objects, "Service", "ingressctl-xds")
    assert (
        charts.find_object(objects, "Service", "ingressctl-gateway")["spec"]["type"] == "ClusterIP"
    )
