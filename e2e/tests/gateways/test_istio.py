"""TLS, HTTPS redirects and CORS on a real Istio gateway, for KIngresses and InferenceServices."""

import contextlib
import http.client
import json
import socket
import ssl
import subprocess
import sys

import pytest
import yaml

from e2e import charts, controllers, gateway_config
from e2e.addons import istio, manifests
from e2e.bed import bed as beds
from e2e.bed import gateways, poll
from e2e.istio_settings import FLAGS, VALUES
from e2e.pods import objects
from tests.unit.providers.istio.knative.builders import AUTHORITY, kingress, path, rule, tls_for

PARTS = (beds.CRDS, beds.CONTROLLERS)
SECONDS = 90
CHALLENGE = "/.well-known/acme-challenge/token"
ORIGIN = "https://app.example.org"


class Gateway:
    """A client of the public gateway, which verifies its certificates."""

    def __init__(self, bed, address):
        self.bed, self.address = bed, address

    def connect(self, scheme, host):
        plain = socket.create_connection((self.address, 443 if scheme == "https" else 80), 10)
        if scheme == "http":
            return plain
        return AUTHORITY.client_context().wrap_socket(plain, server_hostname=host)

    def send(self, url, method="GET", **headers):
        """Return the status and the headers. The status is 0 if the connection fails."""
        scheme, _, rest = url.partition("://")
        host, _, target = rest.partition("/")
        connection = http.client.HTTPConnection(host)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.sock = self.connect(scheme, host)
            named = {name.replace("_", "-"): value for name, value in headers.items()}
            connection.request(method, f"/{target}", headers=named)
            with connection.getresponse() as response:
                return response.status, response.headers
        return 0, {}

    def read_certificate(self, host):
        with self.connect("https", host) as connection:
            return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True))

    def wait(self, description, condition):
        return poll.until(
            description, condition, seconds=SECONDS, interval=0.3, watch=self.bed.check
        )

    def deploy(self, ingress):
        """Apply a KIngress and wait until it is Ready."""
        manifests.apply(self.bed, [ingress])
        name = ingress["metadata"]["name"]
        self.wait(f"{name} is Ready", lambda: self.get_ready(name).get("status") == "True")

    def get_ready(self, name):
        obj = json.loads(self.bed.kubectl("get", "king", name, "-n", "shop", "-o=json"))
        status = obj.get("status", {})
        is_current = status.get("observedGeneration") == obj["metadata"]["generation"]
        conditions = status["conditions"] if is_current else []
        return next((item for item in conditions if item["type"] == "Ready"), {})

    def list_copies(self):
        return self.bed.kubectl("get", "secrets", "-n", istio.NAMESPACE, "-o=name").split()


@pytest.fixture(scope="module")
def gateway(bed, pods):
    charts.require_helm()
    charts.make_namespaces(bed)
    listeners = {gateway_config.PUBLIC: gateways.PLAIN, gateway_config.LOCAL: gateways.LOCAL}
    manifests.apply(
        bed,
        [
            objects.build_namespace("shop"),
            *objects.build_echo("iris-00001", namespace="shop"),
            *(gateway_config.build_istio_gateway(*item) for item in listeners.items()),
        ],
    )
    address = istio.install(bed)
    controllers.start_controller(bed, *FLAGS, values=VALUES)
    return Gateway(bed, address)


def test_a_certificate_is_served_rotated_and_removed(gateway, bed):
    host = "secure.shop.example.com"
    manifests.apply(bed, [AUTHORITY.issue_secret("shop", "secure", host)])
    public = rule(host, path(path=CHALLENGE), path())
    tls = tls_for(host, "secure")
    gateway.deploy(kingress(public, name="secure", httpOption="Redirected", tls=tls))
    assert gateway.send(f"https://{host}/")[0] == 200
    status, headers = gateway.send(f"http://{host}/a?b")
    assert (status, headers["location"]) == (301, f"https://{host}/a?b")
    assert gateway.send(f"http://{host}{CHALLENGE}")[0] == 200

    first = gateway.read_certificate(host)
    manifests.apply(bed, [AUTHORITY.issue_secret("shop", "secure", host)])
    gateway.wait("the new certificate", lambda: gateway.read_certificate(host) != first)

    broken = AUTHORITY.issue_secret("shop", "secure", host)
    manifests.apply(bed, [{**broken, "data": {**broken["data"], "tls.key": "YQ=="}}])
    gateway.wait("a condition", lambda: "tls.key" in gateway.get_ready("secure").get("message", ""))
    assert gateway.send(f"https://{host}/")[0] == 200

    bed.kubectl("delete", "king", "secure", "-n", "shop", f"--timeout={SECONDS}s")
    assert not [name for name in gateway.list_copies() if name.startswith("secret/secure-")]


def test_a_wildcard_certificate_outlives_one_of_its_kingresses(gateway, bed):
    manifests.apply(bed, [AUTHORITY.issue_secret("shop", "wild", "*.wild.example.com")])
    for name in ("first", "second"):
        host = f"{name}.wild.example.com"
        gateway.deploy(kingress(rule(host), name=name, tls=tls_for(host, "wild")))
    uid = ("get", "secret", "shop--wild-wildcard", "-n", istio.NAMESPACE, "-o=jsonpath={..uid}")
    before = bed.kubectl(*uid)
    bed.kubectl("delete", "king", "first", "-n", "shop", f"--timeout={SECONDS}s")
    assert bed.kubectl(*uid) == before
    assert gateway.send("https://second.wild.example.com/")[0] == 200
    assert gateway.send("http://second.wild.example.com/")[0] == 200


def test_removing_a_redirect_restores_plain_http(gateway):
    host = "plain.shop.example.com"
    gateway.deploy(kingress(rule(host), name="plain", httpOption="Redirected"))
    assert gateway.send(f"http://{host}/")[0] == 301
    gateway.deploy(kingress(rule(host), name="plain"))
    assert gateway.send(f"http://{host}/")[0] == 200


def run_cli(*arguments, stdin=""):
    command = (sys.executable, "-m", "ingressctl", *arguments, "--output=json")
    result = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    assert result.stdout, result.stderr
    return json.loads(result.stdout)


@pytest.fixture(scope="module")
def model(gateway, bed):
    """Route an InferenceService in Knative mode over both gateways, and return its host."""
    host = "iris.shop.example.com"
    public = gateway_config.build_istio_gateway(gateway_config.PUBLIC, gateways.PLAIN)
    public["spec"]["servers"].append(
        {
            "hosts": [host],
            "port": {"name": "https", "number": gateways.SECURE, "protocol": "HTTPS"},
            "tls": {"mode": "SIMPLE", "credentialName": "models"},
        }
    )
    ingress = {
        **gateway_config.INGRESS,
        "enableGatewayApi": False,
        "httpsRedirect": True,
        "cors": {"allowOrigins": ["https://*.example.org"], "allowMethods": ["POST"]},
    }
    data = {"ingress": json.dumps(ingress), "deploy": '{"defaultDeploymentMode": "Knative"}'}
    service = {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "iris", "namespace": "shop"},
        "spec": {"predictor": {"containers": [{"name": "kserve-container", "image": "echo"}]}},
    }
    config = manifests.build_config_map("kserve", "inferenceservice-config", data)
    text = yaml.safe_dump_all([config, service])
    rendered = run_cli("render", "-f", "-", "--against=none", stdin=text)["items"]
    gateway.deploy(kingress(rule("iris-predictor.shop.svc.cluster.local"), name="iris-predictor"))
    secret = AUTHORITY.issue_secret(istio.NAMESPACE, "models", host)
    manifests.apply(bed, [config, secret, public, *rendered])
    gateway.wait("the model answers", lambda: gateway.send(f"https://{host}/")[0] == 200)
    return host


@pytest.mark.parametrize(
    ("url", "origin", "status", "is_forwarded"),
    [
        ("http://{}/v1/models/iris?a=b", "", 308, False),
        (f"http://{{}}{CHALLENGE}", "", 200, True),
        ("https://{}/v1/models/iris", "", 200, True),
        ("https://{}/v1/models/iris", ORIGIN, 200, False),
        ("https://{}/v1/models/iris", "https://example.org", 200, True),
    ],
)
def test_explain_agrees_with_the_gateway(gateway, model, url, origin, status, is_forwarded):
    url, method = url.format(model), "OPTIONS" if origin else "POST"
    preflight = {"origin": origin, "access-control-request-method": "POST"} if origin else {}
    actual, headers = gateway.send(url, method, **preflight)
    assert (actual, "x-envoy-upstream-service-time" in headers) == (status, is_forwarded)

    flags = [f"--header={name}: {value}" for name, value in preflight.items()]
    cluster = f"--kubeconfig={gateway.bed.kubeconfig}"
    (attempt,) = run_cli("explain", url, f"--method={method}", cluster, *flags)["attempts"]
    assert attempt["status"] == (None if is_forwarded else status)
    assert attempt.get("location") == headers.get("location")


def test_cors_headers_are_added_once_and_only_for_allowed_origins(gateway, model):
    url, allowed = f"https://{model}/", "access-control-allow-origin"
    assert gateway.send(url, "POST", origin=ORIGIN)[1].get_all(allowed) == [ORIGIN]
    assert allowed not in gateway.send(url, "POST", origin="https://example.net")[1]
    _, headers = gateway.send(url, "OPTIONS", origin=ORIGIN, access_control_request_method="POST")
    assert headers["access-control-allow-methods"] == "POST"
