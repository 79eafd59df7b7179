"""The move guide works as typed, with HTTPS and a protected service, there and back."""

import contextlib
import http.client
import ssl
import time

import pytest
import yaml

from e2e import terminal
from e2e.addons import chart, envoy_gateway, manifests, traefik
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history.installations import ENVOY_GATEWAY_PAGE
from e2e.history.moves import (
    NEW_ADDRESS,
    OLD_ADDRESS,
    PAGE,
    add_documented,
    wait_for_approval_command,
)
from e2e.mesh import scenarios
from ingressctl.finding_codes import codes

PARTS = (beds.CONTROLLERS,)
ON_NGINX = (
    "--set provider=ingress,gatewayResource.create=false,tls.enabled=false"
    " --set knativeServing.enabled=false --set 'providers={ingress}'"
    " --set configuration.ingress.ingressClassName=nginx,configuration.ingress.urlScheme=https"
    " --set configuration.ingress.ingressTLSSecretName=models-tls"
)
CERTIFICATE = """
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=models \
  -addext 'subjectAltName=DNS:*.example.com' -keyout tls.key -out tls.crt
for namespace in demo ingressctl; do
  kubectl -n $namespace create secret tls models-tls --cert tls.crt --key tls.key
done
"""
OFFICE = "192.0.2.0/24"
ALLOW_LIST = "nginx.ingress.kubernetes.io/whitelist-source-range"
OPEN, PROTECTED = "open-demo.example.com", "iris-demo.example.com"


@pytest.fixture(scope="module")
def images():
    return traefik.build_images()


class Reader:
    """Types the guide's values and commands into a terminal."""

    def __init__(self, bed, shell):
        self.bed, self.shell = bed, shell
        self.certificate = str(shell.folder / "tls.crt")
        shell.environment["SSL_CERT_FILE"] = self.certificate
        shell.run(terminal.read_commands("Change a setting")[0])

    def run(self, heading):
        print(self.shell.run(f"exec 2>&1\n{terminal.read_block(heading, 'sh', PAGE)}"))

    def apply(self, heading=None, **values):
        """Merge a section's values, and return the output of the preview and the upgrade."""
        path = self.shell.folder / "serving" / "values.yaml"
        merged = add_documented(yaml.safe_load(path.read_text()), *filter(None, [heading]))
        path.write_text(yaml.safe_dump(merged | values))
        commands = terminal.read_block("Apply a step", "sh", PAGE)
        # The preview's exit status is that of a diff.
        output = self.shell.run(f"exec 2>&1; set +e\n{commands}")
        print(time.strftime("%H:%M:%S"), heading or values, output, flush=True)
        chart.wait_for_release(self.bed)
        return output

    def connect(self, address):
        context = ssl.create_default_context(cafile=self.certificate)
        connection = http.client.HTTPConnection(address, 443, timeout=20)
        connection.connect()
        connection.sock = context.wrap_socket(connection.sock, server_hostname=OPEN)
        return connection

    def wait_for(self, address, host, status):
        def is_answered():
            try:
                return call_once(self.connect(address), host) == status
            except OSError:
                return False

        poll.until(f"{host} gets {status} at {address}", is_answered, seconds=180, interval=1)

    def wait_until_gone(self, resource):
        command = ("get", resource, "-A", "-o=name")
        poll.until(
            f"no {resource}", lambda: not self.bed.kubectl(*command), seconds=120, interval=1
        )


def call(connection, host):
    connection.request("POST", "/v1/models/m:predict", "{}", {"Host": host})
    response = connection.getresponse()
    response.read()
    return response.status


def call_once(connection, host):
    with contextlib.closing(connection):
        return call(connection, host)


def build_policy():
    policy = yaml.safe_load(terminal.read_block("Protect a service", "yaml", ENVOY_GATEWAY_PAGE))
    rule = {"action": "Allow", "principal": {"clientCIDRs": [OFFICE]}}
    policy["metadata"]["namespace"] = "demo"
    policy["spec"]["authorization"] = {"defaultAction": "Deny", "rules": [rule]}
    del policy["spec"]["jwt"]
    return policy


def waive_with_open_connections(reader):
    """Connections that are older than the policy's first route must not reach the model."""
    manifests.apply(reader.bed, [build_policy()])
    connections = [reader.connect(NEW_ADDRESS) for _ in range(8)]
    assert {call(connection, OPEN) for connection in connections} == {200}
    reader.run("Keep a service's protection")
    statuses = set()
    for connection in connections:  # each is used once, since a response may close it
        time.sleep(12)
        with contextlib.suppress(OSError):
            statuses.add(call_once(connection, PROTECTED))
    assert statuses - {403} == {404}
    reader.wait_for(NEW_ADDRESS, PROTECTED, 403)


def move_there(reader):
    reader.run("Before you start")
    output = reader.apply("1. Add the new gateway")
    expected = (codes.MOVE_LOSES_HTTPS, codes.MOVE_NOT_CHECKED, codes.UNPROTECTED_ROUTE_WITHHELD)
    assert all(code in output for code in expected)
    envoy_gateway.expose(reader.bed, "ingressctl", NEW_ADDRESS)
    reader.apply("Keep the redirect to HTTPS")
    reader.wait_for(NEW_ADDRESS, OPEN, 200)
    waive_with_open_connections(reader)
    reader.run("2. Move DNS")
    reader.apply("3. Make it the primary provider")
    reader.apply("4. Drop the old provider")
    reader.shell.run(wait_for_approval_command(reader.shell))
    reader.wait_until_gone("ingresses.networking.k8s.io")
    assert "; 0 warnings" in reader.apply("5. Clean up")


def move_back(reader):
    annotate = "kubectl annotate isvc/iris -n demo"
    reader.shell.run(f"{annotate} {ALLOW_LIST}-")
    assert codes.UNPROTECTED_ROUTE_WITHHELD in reader.apply("Go back")
    reader.wait_for(OLD_ADDRESS, OPEN, 200)
    assert call_once(reader.connect(OLD_ADDRESS), PROTECTED) == 404
    reader.shell.run(f"{annotate} {ALLOW_LIST}={OFFICE}")
    reader.run("2. Move DNS")
    reader.apply(provider="ingress")
    reader.apply("4. Drop the old provider")
    reader.shell.run(wait_for_approval_command(reader.shell))
    reader.wait_until_gone("httproutes")
    reader.apply("Remove the new gateway")
    reader.wait_until_gone("gateways.gateway.networking.k8s.io")
    reader.wait_for(OLD_ADDRESS, OPEN, 200)
    reader.wait_for(OLD_ADDRESS, PROTECTED, 403)


def test_there_and_back(bed, pods):
    envoy_gateway.install(bed)
    traefik.install_as_nginx(bed)
    shell = scenarios.install(bed, ENVOY_GATEWAY_PAGE, ON_NGINX)
    shell.run(f"kubectl create namespace demo\n{CERTIFICATE}")
    for name in ("open", "iris"):
        scenarios.deploy(
            bed, name, "Standard", "demo", predictor={"model": scenarios.build_model("v1")}
        )
    shell.run(f"kubectl annotate isvc/iris -n demo {ALLOW_LIST}={OFFICE}")
    reader = Reader(bed, shell)
    reader.wait_for(OLD_ADDRESS, PROTECTED, 403)
    move_there(reader)
    move_back(reader)
    chart.check_controllers(bed)
