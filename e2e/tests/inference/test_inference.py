"""From creating an InferenceService to a model's response through Envoy.

The client is KServe's SDK, and the model is KServe's server in a pod. Nothing waits or retries
after the first Ready, so the first request must succeed.
"""

import http.client
import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from e2e import charts, controllers, gateway_config
from e2e.bed import bed as beds
from e2e.bed import gateways, poll
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.pods.runtime import PodRuntime
from e2e.sdk.client import Sdk

SECONDS = 90
NAMESPACE, DOMAIN = "team-a", gateway_config.INGRESS["ingressDomain"]
VALUES = [3, 1, 4]
ROUTES = {"gateway_api": "httproutes", "istio": "virtualservices"}
ASKED = "asked"


@pytest.fixture(scope="module")
def bed(make_bed: Callable[..., Bed]) -> Bed:
    made = make_bed((beds.GATEWAY,), envoy=gateway_config.build_settings())
    charts.make_namespaces(made)
    apply(made, *_configuration(), *gateway_config.build_objects(made.gateway))
    return made


@pytest.fixture(scope="module")
def sdk(bed: Bed, pods: PodRuntime, kserve: Path) -> Sdk:
    client = Sdk(kserve, bed.kubeconfig, log=bed.logs / "sdk.log")
    client.start()
    bed.processes.append(client)
    return client


@pytest.fixture(scope="module", params=ROUTES)
def provider(bed: Bed, request: pytest.FixtureRequest) -> Iterator[str]:
    """Run a controller for each provider, with the default settle time.

    ASKED is gateway_api with gateway probing, and a settle time longer than any test.
    """
    charts.require_helm()
    name, flags = str(request.param), []
    if name == ASKED:
        name = "gateway_api"
        address = at(bed, gateway_config.KSERVE_PORT)
        flags = [
            f"--settle-seconds={2 * SECONDS}",
            f"--probe-gateway={gateway_config.KSERVE}={address}",
        ]
    controller = _controller(bed, name, *flags)
    yield name
    bed.processes.remove(controller)
    try:
        controller.check()
    finally:
        controller.stop()


def _controller(bed: Bed, provider: str, *flags: str) -> Controller:
    return controllers.start_controller(
        bed,
        *flags,
        "--config-namespace=kserve",
        "--write=routes,workloads",
        "--providers=gateway_api,istio",
        f"--provider={provider}",
        values={
            "providers": ["gateway_api", "istio"],
            "provider": provider,
            "write": ["routes", "workloads"],
            "beside": "",
        },
        pod=f"controller-{provider.replace('_', '-')}",
    )


def _configuration() -> list[dict[str, Any]]:
    def config_map(namespace: str, name: str, data: dict[str, str]) -> dict[str, Any]:
        place = {"name": name, "namespace": namespace}
        return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": place, "data": data}

    return [
        config_map(
            "kserve",
            "inferenceservice-config",
            {
                "deploy": '{"defaultDeploymentMode": "Standard"}',
                "ingress": json.dumps(gateway_config.INGRESS),
            },
        ),
        config_map("knative-serving", "config-domain", {DOMAIN: ""}),
    ]


def service(name: str, mode: str, container: dict[str, Any], **predictor: Any) -> dict[str, Any]:
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {
            "name": name,
            "namespace": NAMESPACE,
            "annotations": {"serving.kserve.io/deploymentMode": mode},
        },
        "spec": {"predictor": {"containers": [container], **predictor}},
    }


def model(name: str, *, grpc: bool) -> dict[str, Any]:
    """KServe's model server, with a model that echoes its input."""
    ports = [{"containerPort": 8080, "name": "http1", "protocol": "TCP"}]
    if grpc:
        ports.append({"containerPort": 8081, "name": "grpc", "protocol": "TCP"})
    ready = {"httpGet": {"path": f"/v2/models/{name}/ready", "port": 8080}}
    often = {"periodSeconds": 1, "timeoutSeconds": 5, "failureThreshold": 60}
    return {
        "name": "kserve-container",
        "image": "kserve",
        "args": [f"--model_name={name}", "--http_port=8080", "--grpc_port=8081"],
        "ports": ports,
        "readinessProbe": {**ready, **often},
    }


def stub(**env: str) -> dict[str, Any]:
    """A server that responds with its pod's name."""
    return {
        "name": "kserve-container",
        "image": "echo",
        "env": [{"name": name, "value": value} for name, value in env.items()],
        "ports": [{"containerPort": 8080, "name": "http1", "protocol": "TCP"}],
    }


def apply(bed: Bed, *objects: dict[str, Any]) -> None:
    bed.apply(yaml.safe_dump_all(objects))


def at(bed: Bed, listener: int) -> str:
    """Return Envoy's address for a Gateway's port."""
    return f"{bed.gateway.reached}:{bed.gateway.ports[listener]}"


def entry(bed: Bed, provider: str) -> str:
    return at(bed, gateway_config.KSERVE_PORT if provider == "gateway_api" else gateways.PLAIN)


def public(name: str) -> str:
    return f"{name}.{NAMESPACE}.{DOMAIN}"


def ask(address: str, host: str, path: str = "/v2/health/live") -> tuple[int, str]:
    connection = http.client.HTTPConnection(address, timeout=10)
    try:
        connection.request("GET", path, headers={"Host": host})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def test_the_sdk_is_answered_at_the_first_ready(bed: Bed, sdk: Sdk, provider: str) -> None:
    """KServe's SDK creates, queries (v1, v2 and gRPC), patches and deletes the service."""
    name = f"iris-{provider.replace('_', '-')}"
    address = entry(bed, provider)
    sdk.create(service(name, "Standard", model(name, grpc=True)))
    sdk.wait(name, NAMESPACE, seconds=SECONDS)
    for protocol in ("v1", "v2", "grpc"):
        answer = sdk.predict(protocol, address, public(name), VALUES, model=name)
        assert answer == VALUES, protocol
    sdk.patch(service(name, "Standard", model(name, grpc=True), timeout=17))
    poll.until("17 s", lambda: "17s" in _routes(bed, provider, name), seconds=SECONDS)
    sdk.wait(name, NAMESPACE, seconds=SECONDS)
    assert sdk.predict("v1", address, public(name), VALUES, model=name) == VALUES
    sdk.delete(name, NAMESPACE)
    poll.until("404", lambda: ask(address, public(name))[0] == 404, seconds=SECONDS)


def _routes(bed: Bed, provider: str, name: str) -> str:
    return bed.kubectl("get", ROUTES[provider], name, "-n", NAMESPACE, "-o=yaml")


@pytest.mark.usefixtures("pods")
def test_kubectl_apply_is_answered_at_the_first_ready(bed: Bed, provider: str) -> None:
    name = f"wine-{provider.replace('_', '-')}"
    apply(bed, service(name, "Standard", stub()))
    _wait_ready(bed, name)
    for host in (public(name), public(f"{name}-predictor")):
        status, body = ask(entry(bed, provider), host, "/v1/models/x")
        assert (status, json.loads(body or "{}").get("path")) == (200, "/v1/models/x"), host


def _wait_ready(bed: Bed, name: str) -> None:
    words = ("wait", f"isvc/{name}", "-n", NAMESPACE, "--for=condition=Ready")
    bed.kubectl(*words, f"--timeout={SECONDS // 2}s")


@pytest.mark.parametrize("provider", [ASKED], indirect=True)
@pytest.mark.usefixtures("pods")
def test_a_gateway_that_is_asked_needs_no_settle_time(bed: Bed, provider: str) -> None:
    """With probing, Ready follows the gateway's first response and not the settle time."""
    apply(bed, service("asked", "Standard", stub()))
    _wait_ready(bed, "asked")
    assert ask(entry(bed, provider), public("asked"), "/")[0] == 200
