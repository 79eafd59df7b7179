"""The documented standalone installation serves a real model over HTTPS on an empty cluster."""

from __future__ import annotations

import functools
import re
import subprocess
import threading
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests
from e2e.bed import bed as beds
from e2e.pods.network import addresses
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
IMAGES = terminal.ROOT / "e2e" / "pods" / "images"
TRAIN = """
import joblib
from sklearn import datasets, svm
joblib.dump(svm.SVC().fit(*datasets.load_iris(return_X_y=True)), "model.joblib")
"""


@pytest.fixture(scope="module")
def images(kserve):
    return {
        "kserve/storage-initializer:*": [str(kserve), str(IMAGES / "storage_initializer.py")],
        "kserve/sklearnserver:*": [str(kserve), str(IMAGES / "sklearn_server.py")],
    }


@pytest.fixture(scope="module")
def storage_uri(kserve, pods, tmp_path_factory):
    """Train a model and serve its file to the pod network."""
    folder = tmp_path_factory.mktemp("model")
    subprocess.run([kserve, "-c", TRAIN], cwd=folder, check=True)
    handler = functools.partial(SimpleHTTPRequestHandler, directory=folder)
    with ThreadingHTTPServer((addresses.HOST, 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://{addresses.HOST}:{server.server_port}/model.joblib"
        server.shutdown()


@pytest.fixture(scope="module")
def shell(bed, pods):
    charts.require_helm()
    shell = Terminal(bed)
    assert list_codes(shell) == ["IC5701"], "an empty cluster lacks the CRDs"
    shell.run(terminal.read_commands("Standalone")[0])
    manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
    return shell


def list_codes(shell, *flags):
    return [finding["code"] for finding in shell.check(*flags)]


def test_a_model_with_a_storage_uri_predicts_over_https(bed, shell, storage_uri):
    manifest = terminal.read_block("Serve a model", "yaml")
    (shell.folder / "iris.yaml").write_text(re.sub(r"gs://\S+", storage_uri, manifest))
    script, prediction = terminal.read_commands("Serve a model")
    assert shell.run(script).splitlines()[-1] == prediction
    url = bed.kubectl("get", "isvc", "iris", "-o=jsonpath={.status.url}")
    assert url == "https://iris-default.example.com"
    assert shell.check() == []
    chart.check_controllers(bed)


def test_an_upgrade_keeps_the_certificate_until_the_domain_changes(shell):
    upgrade = "helm upgrade ingressctl templates/chart -n ingressctl --reuse-values"
    read = "kubectl -n ingressctl get secret ingressctl-self-signed -o jsonpath='{.data.tls\\.crt}'"
    first = shell.run(read)
    shell.run(upgrade)
    assert shell.run(read) == first
    shell.run(f"{upgrade} --set 'configuration.ingress.additionalIngressDomains={{example.org}}'")
    assert shell.run(read) != first


def test_check_tells_a_viewer_what_it_cannot_verify(shell):
    shell.run(
        "kubectl create clusterrole viewer --verb=list --resource='*.*'\n"
        "kubectl create clusterrolebinding viewer --clusterrole=viewer --user=viewer"
    )
    (finding,) = shell.check("--as=viewer")
    assert "permissions: no permission to create subjectaccessreviews" in finding["message"]


def test_check_reports_a_permission_that_the_controller_lost(shell):
    shell.run("kubectl delete clusterrolebinding ingressctl-ingressctl-provider-envoy")
    (finding,) = shell.check()
    assert finding["message"] == (
        "ServiceAccount ingressctl may not get, list, watch "
        "endpointslices.discovery.k8s.io cluster-wide"
    )
