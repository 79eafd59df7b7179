"""The manual's page on the second hop, for any gateway at the load balancer's address."""

import asyncio
import contextlib
import json
import re
from collections.abc import AsyncIterator
from typing import Any

import grpc
import openai
import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.knative import client
from e2e.load.traffic import ANY_HOST, Traffic
from e2e.mesh import scenarios
from e2e.mesh.scenarios import build_model, fetch
from e2e.terminal import Terminal
from ingressctl.api.access import settings

PAGE = terminal.ROOT / "docs" / "gateways" / "envoy.md"
MODEL_HOST = "models.example.com"
OLD_KEY, NEW_KEY = "the-key-before-the-rotation", "the-key-after-the-rotation"

_FLAGS = f"--set gateway.replicas=1,gateway.workers=1,configuration.ingress.modelHost={MODEL_HOST}"
_ROUTE_KINDS = ("virtualservices", "httproutes", "httpproxies")

each_mode = pytest.mark.parametrize("mode", ["Standard", "Knative"])


def add_hop(bed: Bed, shell: Terminal) -> None:
    """Add the hop to a running release, and require that an open service's routes stay."""
    deploy(shell, "open", "Standard", predictor={"model": build_model("one")})
    before = _list_route_versions(bed)
    shell.add_values("Add the hop", PAGE)
    script, _ = terminal.read_commands("Add the hop", PAGE)
    shell.run(re.sub(r"^helm upgrade .*", rf"\g<0> {_FLAGS}", script, flags=re.MULTILINE))
    chart.wait_for_release(bed)
    assert before
    assert _list_route_versions(bed) == before


def _list_route_versions(bed: Bed) -> str:
    served = bed.kubectl("api-resources", "-o=name")
    kinds = ",".join(kind for kind in _ROUTE_KINDS if kind in served)
    return bed.kubectl("get", kinds, "-n=default", "-o=jsonpath={.items[*].metadata.generation}")


def deploy(
    shell: Terminal, name: str, mode: str, annotations: dict[str, str] | None = None, **spec: Any
) -> None:
    """Apply an InferenceService, and wait until it is Ready."""
    annotations = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
        "autoscaling.knative.dev/window": "6s",
        **(annotations or {}),
    }
    obj = {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": "default", "annotations": annotations},
        "spec": spec,
    }
    (shell.folder / f"{name}.json").write_text(json.dumps(obj))
    shell.run(f"kubectl apply -f {name}.json")
    shell.run(f"ingressctl wait inferenceservice/{name} -n default --timeout=4m")


def put_keys(bed: Bed, name: str, *keys: str) -> dict[str, str]:
    """Store the keys of the client `alice`, and return the annotation that requires them."""
    metadata = {"name": name, "namespace": "default"}
    data = {"alice": "\n".join(keys)}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data}
    manifests.apply(bed, [secret])
    return {settings.API_KEYS: name}


def wait_for_status(host: str, status: int, **headers: str) -> None:
    """Poll until a request gets this status."""
    poll.until(
        f"{host} responds with {status}",
        lambda: fetch(host, "/", None, **headers)[0] == status,
        seconds=90,
        interval=0.3,
    )


@contextlib.asynccontextmanager
async def send_traffic(host: str, key: str) -> AsyncIterator[Traffic]:
    """Send requests with a key, and fail if any of them does."""
    address, versions = manifests.LOAD_BALANCER, ("one", "two")
    async with client.send_traffic(address, host, versions, backend_host=ANY_HOST) as traffic:
        traffic.headers = {"x-api-key": key}  # before the first request is sent
        yield traffic


class Scenarios:
    """The tests that every gateway passes. A subclass's module provides the fixture `shell`."""

    @each_mode
    async def test_keys_are_added_rotated_and_removed_under_load(
        self, bed: Bed, shell: Terminal, mode: str
    ) -> None:
        """The history test also sends requests while the keys are added."""
        name, run = f"live-{mode.lower()}", asyncio.to_thread
        host, predictor = f"{name}-default.example.com", {"model": build_model("one")}
        hosts = (host, f"{name}-predictor-default.example.com")
        await run(deploy, shell, name, mode, predictor=predictor)
        assert [fetch(host)[0] for host in hosts] == [200, 200]

        keys = put_keys(bed, name, OLD_KEY)
        await run(deploy, shell, name, mode, keys, predictor=predictor)
        assert {fetch(host)[0] for host in hosts for _ in range(20)} == {401}
        for item in hosts:
            status, body = fetch(item, x_api_key=OLD_KEY)
            assert status == 200, body
            headers = json.loads(body)["headers"]
            assert headers["x-ingressctl-client"] == "alice"
            assert headers["x-forwarded-for"].split(",")[0] == self.get_client_address()

        async with send_traffic(host, OLD_KEY) as traffic:
            put_keys(bed, name, OLD_KEY, NEW_KEY)
            await run(wait_for_status, host, 200, x_api_key=NEW_KEY)
            traffic.headers = {"x-api-key": NEW_KEY}
            await client.sample_versions(traffic)
            put_keys(bed, name, NEW_KEY)
            await run(wait_for_status, host, 401, x_api_key=OLD_KEY)

            spec, tag = _build_canary(mode)
            await run(deploy, shell, name, mode, keys, **spec)
            while set(await client.sample_versions(traffic)) != {"one", "two"}:
                pass
            tagged = [fetch(host, x_api_key=NEW_KEY, Knative_Serving_Tag=tag) for _ in range(10)]
            assert {json.loads(body)["version"] for _, body in tagged} == {"two"}
            assert fetch(f"{tag}-{name}-predictor-default.example.com")[0] == 401

            await run(deploy, shell, name, mode, **spec)
            await run(wait_for_status, host, 200)
            await client.sample_versions(traffic)
        await run(_check_findings, shell)

    def get_client_address(self) -> str:
        """Return this process's address, as the gateway reports it to a directly routed model."""
        forwarded = json.loads(fetch("open-default.example.com")[1])["headers"]["x-forwarded-for"]
        return str(forwarded.split(",")[0])

    @each_mode
    def test_grpc_needs_a_key(self, bed: Bed, shell: Terminal, mode: str) -> None:
        """The outer gateway must speak HTTP/2 to the hop."""
        name, ports = f"rpc-{mode.lower()}", [{"name": "h2c", "containerPort": 8080}]
        predictor = {"model": build_model("one", ports=ports)}
        deploy(shell, name, mode, put_keys(bed, name, OLD_KEY), predictor=predictor)
        options = [("grpc.default_authority", f"{name}-default.example.com")]
        address = f"{manifests.LOAD_BALANCER}:80"
        with grpc.insecure_channel(address, [*options, ("grpc.enable_http_proxy", 0)]) as channel:
            call = channel.unary_unary("/inference.GRPCInferenceService/ModelInfer")
            assert call(b"tensor", timeout=60, metadata=[("x-api-key", OLD_KEY)]) == b"tensor"
            with pytest.raises(grpc.RpcError, match="UNAUTHENTICATED"):
                call(b"tensor", timeout=60)

    def test_the_openai_client_streams_from_a_model_at_zero(
        self, bed: Bed, shell: Terminal
    ) -> None:
        """A refused request starts no pod."""
        annotations = put_keys(bed, "chat", OLD_KEY) | {"ingressctl.dev/models": "small"}
        predictor = {"model": build_model("one"), "minReplicas": 0}
        deploy(shell, "chat", "Knative", annotations, predictor=predictor)
        scenarios.wait_for_zero_pods(bed, "chat")

        def stream(key: str) -> str:
            url, headers = f"http://{manifests.LOAD_BALANCER}/v1", {"Host": MODEL_HOST}
            http = openai.DefaultHttpxClient(trust_env=False)
            with openai.OpenAI(
                base_url=url, api_key=key, max_retries=0, default_headers=headers, http_client=http
            ) as models:
                chunks = models.chat.completions.create(model="small", messages=[], stream=True)
                return "".join(chunk.choices[0].delta.content or "" for chunk in chunks)

        with pytest.raises(openai.AuthenticationError):
            stream("wrong")
        assert "chat-predictor" not in bed.kubectl("get", "pods", "-n=default", "-o=name")
        assert stream(OLD_KEY) == "one"
        trace = shell.run(
            f"ingressctl explain http://{MODEL_HOST}/v1/chat/completions -X POST"
            f""" -d '{{"model": "small"}}' -H 'x-api-key: {OLD_KEY}'"""
        )
        assert "at ingressctl/ingressctl-gateway (envoy)" in trace
        assert "ingressctl/ingressctl-gateway-internal, inside Envoy" in trace, trace
        assert "chat-predictor-00001" in trace, trace
        _check_findings(shell)
        chart.check_controllers(bed)

    def test_a_knative_mode_graph_is_not_ready_while_the_hop_has_no_pod(
        self, bed: Bed, shell: Terminal
    ) -> None:
        """Its KIngress was Ready, and is not probed again."""
        nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": "open"}]}}
        scenarios.deploy(bed, "chain", "Knative", nodes=nodes)
        shell.run(f"kubectl annotate inferencegraph chain {settings.RATE_LIMIT}=100/second")
        wait = "kubectl wait inferencegraph chain --timeout=2m --for=condition=Ready"
        scale = f"kubectl scale deployment ingressctl-gateway -n {charts.NAMESPACE} --replicas"
        poll.until(
            "the graph takes the hop",
            lambda: (
                "ingressctl-gateway" in shell.run("ingressctl explain chain-default.example.com")
            ),
            seconds=60,
            interval=1,
        )
        shell.run(f"{scale}=0 && {wait}=False")
        shell.run(f"{scale}=1 && {wait}")
        assert fetch("chain-default.example.com", data=b"{}")[0] == 200


def _check_findings(shell: Terminal) -> None:
    found = [item for item in shell.check() if item["level"] != "info"]
    assert not found, found


def _build_canary(mode: str) -> tuple[dict[str, Any], str]:
    """Return the spec of an even split, and the canary's tag."""
    if mode == "Knative":
        return {"predictor": {"model": build_model("two"), "canaryTrafficPercent": 50}}, "latest"
    canary = {"trafficPercent": 50, "predictor": {"name": "blue", "model": build_model("two")}}
    return {"predictor": {"model": build_model("one")}, "canary": [canary]}, "blue"
