"""Beside the real KServe, a tag selects the predictor through the guide's transformer, or fails.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import contextlib
import http.client
import json
from collections import Counter

import pytest

from e2e import gateway_config, terminal
from e2e.addons import chart, kserve, manifests
from e2e.bed import bed as beds
from e2e.history import kserve_cluster
from e2e.knative import client
from e2e.mesh import scenarios
from e2e.pods import objects
from e2e.pods.images import kserve_home

PARTS = (beds.CONTROLLERS,)
HEADER, BODY, SAMPLE = "Knative-Serving-Tag", '{"instances": [[1]]}', 100
TAGS = {"Standard": ("stable", "blue"), "Knative": ("prev", "latest")}


@pytest.fixture(scope="module")
def images():
    program = terminal.ROOT / "examples/tag_transformer.py"
    command = [str(kserve_home.ensure_python()), str(program)]
    return kserve.list_images() | {"tag-transformer": command}


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install(bed)
    kserve_cluster.take_over(bed)
    yield terminal.Terminal(bed)
    chart.check_controller_logs(bed)


def build_service(namespace, mode, *, has_canary=False, is_forwarding=False):
    container = {"name": "kserve-container", "image": "relay"}
    if is_forwarding:
        container |= {
            "image": "tag-transformer",
            "args": [f"--predictor_host=m-incluster.{namespace}"],
            "env": [{"name": "PROPAGATE_HEADERS", "value": HEADER}],
        }
    old, new = ({"model": scenarios.build_model(version)} for version in ("v1", "v2"))
    spec = {"predictor": old, "transformer": {"containers": [container]}}
    if has_canary and mode == "Knative":
        spec["predictor"] = new | {"canaryTrafficPercent": 30}
    elif has_canary:
        spec["canary"] = [{"trafficPercent": 0, "predictor": {"name": "blue", **new}}]
    annotations = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
    }
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "m", "namespace": namespace, "annotations": annotations},
        "spec": spec,
    }


def send(host, tag=""):
    """Return the model's version and the variant header, or the status and the error."""
    headers = {"Host": host, "Content-Type": "application/json", **({HEADER: tag} if tag else {})}
    with contextlib.closing(http.client.HTTPConnection(manifests.LOAD_BALANCER, timeout=60)) as to:
        to.request("POST", "/v1/models/m:predict", BODY, headers)
        response = to.getresponse()
        text = response.read().decode()
    if response.status != 200:
        return response.status, response.getheader("X-Ingressctl-Error") or text
    return json.loads(text)["version"], response.getheader("X-Ingressctl-Variant")


@pytest.mark.parametrize(
    ("mode", "provider", "refusal"),
    [("Knative", "istio", 400), ("Standard", "gateway_api", 500), ("Standard", "istio", 400)],
)
def test_a_tag_is_refused_until_the_transformer_forwards_it(bed, shell, mode, provider, refusal):
    namespace = f"{mode}-{provider}".lower().replace("_", "-")
    host, (old, new) = f"m-{namespace}.example.com", TAGS[mode]
    kserve.configure(bed, provider={"Standard": provider}, localGateway=gateway_config.LOCAL)
    manifests.apply(bed, [objects.build_namespace(namespace)])

    def deploy(**options):
        manifests.apply(bed, [build_service(namespace, mode, **options)])
        shell.run(f"ingressctl wait isvc/m -n {namespace} --timeout 6m")

    deploy()
    client.wait_until("the first answer", lambda: send(host)[0] == "v1")
    deploy(has_canary=True)
    new_host = f"{new}-m-predictor-{namespace}.example.com"
    client.wait_until("the tag's host", lambda: send(new_host)[0] == "v2")
    [(status, error)] = {send(host, new) for _ in range(SAMPLE)}
    assert (status, f"{new_host} for {new}" in error) == (refusal, True), error

    deploy(has_canary=True, is_forwarding=True)
    pods = ("get", "pods", "-n", namespace, "-o=jsonpath={..containers[*].image}")
    client.wait_until("the new transformer", lambda: send(host, new) == ("v2", new))
    if mode == "Standard":
        client.wait_until("the old transformer's end", lambda: "relay" not in bed.kubectl(*pods))
    for tag, version in ((old, "v1"), (new, "v2")):
        assert Counter(send(host, tag) for _ in range(SAMPLE)) == {(version, tag): SAMPLE}
    versions = {send(host)[0] for _ in range(SAMPLE)}
    assert versions == ({"v1", "v2"} if mode == "Knative" else {"v1"})
    status, error = send(host, "red")
    assert (status, "names no version" in error) == (refusal, True), error

    flags = f"-n {namespace} --gateway {manifests.LOAD_BALANCER}"
    output = shell.run(f"ingressctl canary m compare {flags} --status-only -d '{BODY}' 2>&1")
    assert "bypass" not in output
    traced = shell.run(f"ingressctl explain http://{host}/ -n {namespace} -H '{HEADER}: {new}'")
    backend = "m-predictor-00002" if mode == "Knative" else "m-blue-predictor"
    assert f"100 %  {backend}." in traced
    shell.run(f"ingressctl probe isvc/m {flags}")
    bed.kubectl("delete", "namespace", namespace, "--wait=false")
