"""A pod's download gets its credentials from the webhook, and a failure reaches the status."""

import json
import subprocess
import sys

import pytest

from e2e import charts, webhooks
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.raw_services import apply, get
from ingressctl.core.status import conditions
from tests.unit.sources.kserve.pods.builders import account, config, obj, secret

SECONDS = 90
DOWNLOAD = """
test "$HF_TOKEN" = token || { echo "no token"; exit 1; }
test "$(cat /etc/ssl/custom-certs/cabundle.crt)" = bundle || { echo "no CA"; exit 1; }
test "$0" = hf://org/iris || { echo Traceback; echo "OSError: $0 not found"; exit 1; }
"""


@pytest.fixture(scope="module")
def bed(make_bed):
    return make_bed((beds.CRDS, beds.CONTROLLERS), api=webhooks.API)


@pytest.fixture(scope="module")
def images():
    return {"storage-initializer": ["/bin/sh", "-c", DOWNLOAD]}


def service(uri):
    container = {"image": "echo", "env": [{"name": "STORAGE_URI", "value": uri}]}
    return {
        **obj("InferenceService", "iris"),
        "apiVersion": "serving.kserve.io/v1beta1",
        "spec": {"predictor": {"containers": [container], "serviceAccountName": "models"}},
    }


def test_a_failed_download_is_reported_and_recovers(bed, pods):
    def status():
        return get(bed, "inferenceservice", "iris").get("status", {})

    def predictor():
        return conditions.get_condition(status(), "PredictorReady")

    charts.require_helm()
    charts.make_namespaces(bed)
    settings = config(
        deploy={"defaultDeploymentMode": "Standard"},
        ingress={"enableGatewayApi": True, "kserveIngressGateway": "kserve/gateway"},
        storageInitializer={"caBundleConfigMapName": "ca"},
    )
    bundle = obj("ConfigMap", "ca", namespace="kserve", data={"cabundle.crt": "bundle"})
    apply(bed, settings, bundle, account("hf", name="models"), secret("hf", {"HF_TOKEN": "token"}))
    webhooks.start_controller(bed, webhooks.register(bed, webhooks.VALUES))

    apply(bed, service("hf://org/typo"))
    poll.until("the failure", lambda: "ModelLoadFailed" in str(predictor()), seconds=SECONDS)
    error = "OSError: hf://org/typo not found"
    assert status()["modelStatus"]["lastFailureInfo"]["message"] == error
    describe = ("describe", "isvc/iris", "-n", "team-a", f"--kubeconfig={bed.kubeconfig}")
    command = [sys.executable, "-m", "ingressctl", *describe]
    output = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    assert output.splitlines()[0].endswith(error)

    apply(bed, service("hf://org/iris"))
    poll.until("the model", lambda: predictor()["status"] == "True", seconds=SECONDS)
    assert status()["modelStatus"]["transitionStatus"] == "UpToDate", json.dumps(status())
