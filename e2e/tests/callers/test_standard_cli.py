"""The CLI alone compares and measures a canary, on the real KServe with Envoy Gateway and Flux.

These tests need those programs and their manifests; see `e2e.addons.kserve`.
"""

import contextlib
import json
import re
import threading
import urllib.request

import pytest
import yaml

from e2e import terminal
from e2e.addons import flux, kserve, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster

PARTS = (beds.CONTROLLERS,)
ROWS = 50
BODY = b'{"instances": [[1, 2]]}'
RUNTIME = """
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata: {name: identity, namespace: shop}
spec:
  supportedModelFormats: [{name: identity, autoSelect: true}]
  containers:
    - {name: kserve-container, image: "registry.example.com/kserve:1", args: [--model_name=iris]}
"""


def build_service(percent):
    def build_model(version):
        return {"name": "", "modelFormat": {"name": "identity"}, "storageUri": f"gs://m/{version}"}

    canary = {"trafficPercent": percent, "predictor": {"name": "blue", "model": build_model(2)}}
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "iris", "namespace": "shop"},
        "spec": {"predictor": {"model": build_model(1)}, "canary": [canary]},
    }


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install_standard(bed)
    bed.kubectl("create", "namespace", "shop")
    bed.apply(RUNTIME)
    shell = terminal.Terminal(bed)
    (shell.folder / "apps").mkdir()
    (shell.folder / "apps" / "iris.yaml").write_text(yaml.safe_dump(build_service(0)))
    (shell.folder / "input.json").write_bytes(BODY)
    rows = (json.dumps({"instances": [[row]]}) for row in range(ROWS))
    (shell.folder / "rows.jsonl").write_text("\n".join(rows))
    return shell


@pytest.fixture(scope="module")
def deploy(bed, shell):
    """Return a function that commits the manifest, and waits until Flux has synced it."""
    with flux.run(bed) as repository:
        repository.deploy("shop", {"interval": "1h"})

        def commit():
            repository.push(yaml.safe_load((shell.folder / "apps" / "iris.yaml").read_text()))
            verdict = poll.until("Flux has synced", repository.read_verdict, seconds=120)
            assert verdict == "ReconciliationSucceeded"

        yield commit


def test_a_canary_without_traffic_is_compared_in_three_commands(shell, deploy):
    deploy()
    output = shell.run("""exec 2>&1
        ingressctl wait -f apps
        ingressctl canary iris compare -n shop -d @rows.jsonl
    """)
    assert f"{ROWS} of {ROWS} responses agree" in output
    assert not re.search("(?i)knative|istio", output)
    for backend in ("iris-predictor", "iris-blue-predictor"):
        path = f"/api/v1/namespaces/shop/services/{backend}:80/proxy/metrics"
        counter = r'request_predict_seconds_count\{model_name="iris"\} (\d+)'
        assert int(re.search(counter, shell.run(f"kubectl get --raw {path}"))[1]) > ROWS


def test_the_printed_request_works_through_kubectl_proxy(shell):
    listed = json.loads(shell.run("ingressctl canary iris tags -n shop -o json"))
    (command,) = (item["command"] for item in listed["throughApiServer"] if item["tag"] == "blue")
    output = shell.run(f"""
        kubectl proxy >proxy.log 2>&1 & trap "kill $!" EXIT
        until grep -q Starting proxy.log; do sleep 1; done
        {command}
    """)
    assert '{"predictions":[[1,2]]}' in output


@contextlib.contextmanager
def send_requests(url, host):
    """Send requests in turn, for as long as the block runs."""
    is_done = threading.Event()

    def send():
        headers = {"Host": host, "Content-Type": "application/json"}
        while not is_done.wait(0.02):
            request = urllib.request.Request(f"{url}/v1/models/iris:predict", BODY, headers)
            urllib.request.urlopen(request, timeout=60).close()

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield
    finally:
        is_done.set()
        thread.join()


def measure(shell):
    command = "ingressctl canary iris status --measure --window 20s -n shop -o json"
    *lines, code = shell.run(f"{command} && echo 0 || echo $?").splitlines()
    found = json.loads("\n".join(lines))["measurement"]
    print(found)
    return int(code), [item["result"] for item in (*found["total"], *found["addresses"])]


def test_status_notices_a_caller_that_stays_at_the_stable_version(shell, deploy):
    shell.run("ingressctl canary iris set 50 -f apps/iris.yaml")
    deploy()
    shell.run("ingressctl wait -f apps")
    with send_requests(f"http://{manifests.LOAD_BALANCER}", "iris-shop.example.com"):
        assert measure(shell) == (0, ["ok"] * 3)
    address = shell.run("kubectl get service iris-predictor -n shop -o=jsonpath={.spec.clusterIP}")
    with send_requests(f"http://{address}", "iris-predictor.shop"):
        assert measure(shell) == (1, ["wrong", "ok", "ok"])
