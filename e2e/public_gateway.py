"""Drive a public gateway that runs as a pod, and the objects whose routes it serves."""

import asyncio
import contextlib
import http.client
import json
import socket
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from e2e import gateway_config
from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.load.traffic import Traffic
from ingressctl.api.knative import ingresses
from tests import tls

NAMESPACE = "team-a"
SECONDS = 90
CHALLENGE = "/.well-known/acme-challenge/token"
ORIGIN = "https://app.example.org"
PUBLIC_ACCESS = {"httpsRedirect": True, "cors": {"allowOrigins": ["https://*.example.org"]}}


class Response(NamedTuple):
    """A response. The status is 0 if the connection failed."""

    status: int
    headers: Mapping[str, str]
    version: str = ""
    """The version of the echo server that answered, or "" if the gateway did."""


@dataclass
class PublicGateway:
    """A client of the gateway at `address`, which trusts certificates from `authority`."""

    bed: Bed
    address: str
    authority: tls.Authority = field(default_factory=tls.Authority)

    def send(self, url: str, method: str = "POST", headers: Mapping[str, str] = {}) -> Response:
        """Send one request on a new connection."""
        scheme, _, rest = url.partition("://")
        host, _, path = rest.partition("/")
        connection = http.client.HTTPConnection(host)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.sock = self._connect(scheme, host)
            connection.request(method, f"/{path}", headers=dict(headers))
            with connection.getresponse() as response:
                received = {name.lower(): value for name, value in response.getheaders()}
                version = json.load(response)["version"] if "x-pod" in received else ""
                return Response(response.status, received, version)
        return Response(0, {})

    def wait(self, description: str, condition: Callable[[], object]) -> None:
        """Poll until the condition is true."""
        poll.until(description, condition, seconds=SECONDS, interval=0.3, watch=self.bed.check)

    def deploy(self, obj: Object, resource: str) -> None:
        """Apply an object and wait until its current generation is Ready."""
        manifests.apply(self.bed, [obj])
        name = obj["metadata"]["name"]

        def is_ready() -> bool:
            stored = json.loads(self.bed.kubectl("get", resource, name, "-n", NAMESPACE, "-o=json"))
            return ingresses.is_ready(stored)

        self.wait(f"{resource}/{name} is Ready", is_ready)

    def explain(self, url: str, method: str, headers: Mapping[str, str]) -> Object:
        """Return the attempt that `ingressctl explain` reports for a request."""
        flags = [f"--header={name}: {value}" for name, value in headers.items()]
        flags += [f"--method={method}", f"--kubeconfig={self.bed.kubeconfig}", "--output=json"]
        command = (sys.executable, "-m", "ingressctl", "explain", url, *flags)
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        assert result.stdout, result.stderr
        (attempt,) = json.loads(result.stdout)["attempts"]
        return dict(attempt)

    def _connect(self, scheme: str, host: str) -> socket.socket:
        plain = socket.create_connection((self.address, 443 if scheme == "https" else 80), 10)
        if scheme == "http":
            return plain
        secure: socket.socket = self.authority.client_context().wrap_socket(
            plain, server_hostname=host
        )
        return secure


def build_config(**ingress: Any) -> Object:
    """Return KServe's ConfigMap for Standard mode, with these ingress settings."""
    data = {
        "deploy": '{"defaultDeploymentMode": "Standard"}',
        "ingress": json.dumps(gateway_config.INGRESS | ingress),
    }
    return manifests.build_config_map("kserve", "inferenceservice-config", data)


def build_predictor(version: str) -> Object:
    """Return a predictor that echoes its version."""
    env = [{"name": "VERSION", "value": version}]
    return {"containers": [{"name": "kserve-container", "image": "echo", "env": env}]}


def build_service(annotations: Mapping[str, str], **spec: Any) -> Object:
    """Return the InferenceService `iris`, whose stable predictor is version v1."""
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "iris", "namespace": NAMESPACE, "annotations": dict(annotations)},
        "spec": {"predictor": build_predictor("v1"), **spec},
    }


def build_kingress(ingress_class: str, host: str, backend: str, **spec: Any) -> Object:
    """Return a public KIngress that is named after the first label of its host."""
    split = {"serviceNamespace": NAMESPACE, "serviceName": backend, "servicePort": 80}
    paths = [{"splits": [{**split, "percent": 100}]}]
    annotations = {ingresses.CLASS_ANNOTATION: ingresses.expand_class(ingress_class)}
    name = host.partition(".")[0]
    rule = {"hosts": [host], "visibility": "ExternalIP", "http": {"paths": paths}}
    return {
        "apiVersion": ingresses.API_VERSION,
        "kind": "Ingress",
        "metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations},
        "spec": {"httpOption": "Enabled", "rules": [rule], **spec},
    }


def check_public_access(gateway: PublicGateway, host: str) -> None:
    """Require the responses that PUBLIC_ACCESS asks for, from the gateway and from `explain`."""
    preflight = {"origin": ORIGIN, "access-control-request-method": "POST"}
    requests: Sequence[tuple[str, str, Mapping[str, str], int | None]] = (
        (f"http://{host}/v2?a=b", "POST", {}, 301),
        (f"http://{host}{CHALLENGE}", "GET", {}, None),
        (f"https://{host}/v2", "POST", {}, None),
        (f"https://{host}/v2", "OPTIONS", preflight, 200),
    )
    for url, method, headers, direct_status in requests:
        actual, predicted = (
            gateway.send(url, method, headers),
            gateway.explain(url, method, headers),
        )
        assert (actual.status, not actual.version) == (direct_status or 200, bool(direct_status))
        assert predicted["status"] == direct_status
        assert predicted.get("location") == actual.headers.get("location")
    for origin, allowed in ((ORIGIN, ORIGIN), ("https://example.net", None)):
        response = gateway.send(f"https://{host}/v2", headers={"origin": origin})
        assert response.headers.get("access-control-allow-origin") == allowed


def check_updates(gateway: PublicGateway, ingress_class: str, backends: Sequence[str]) -> None:
    """Move a KIngress from backend to backend under load. Each echoes its name as its version."""
    host = "moving.example.com"

    def move_to(backend: str) -> None:
        gateway.deploy(build_kingress(ingress_class, host, backend), "king")
        assert gateway.send(f"http://{host}/").version == backend

    async def move_under_load() -> None:
        traffic = Traffic(gateway.address, host, backends)
        await traffic.start()
        try:
            for backend in backends[1:]:
                await asyncio.to_thread(move_to, backend)
        finally:
            await traffic.stop()
        assert traffic.answered
        assert not traffic.failures

    move_to(backends[0])
    asyncio.run(move_under_load())
