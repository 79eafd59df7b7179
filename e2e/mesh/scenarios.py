"""Install a release and deploy models in a mesh, as the manual describes."""

import base64
import json
import re
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from e2e import terminal
from e2e.addons import knative, manifests
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.terminal import Terminal

MESH_PAGE = terminal.ROOT / "docs" / "install" / "istio-mesh.md"
KUBEFLOW_INSTALL = "Install on Kubeflow"
KUBEFLOW_POLICIES = ("Serve a model on Kubeflow", "Serve a graph or transformer")

_FLAGS = (
    "--set replicas=1,knativeServing.activator.replicas=1"
    " --set knativeServing.config.autoscaler.scale-to-zero-grace-period=2s"
    " --set 'knativeServing.config.deployment.registries-skipping-tag-resolving=*'"
)
RUNTIME = """
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: echo}
spec:
  supportedModelFormats: [{name: echo, autoSelect: true}]
  containers: [{name: kserve-container, image: echo}]
"""


def install(
    bed: Bed, page: Path, flags: str = "", checkout: Path | None = None, heading: str = "Install"
) -> Terminal:
    """Run a page's installation, and add a runtime for the model format `echo`.

    `checkout` has the chart and the CRDs of another release.
    """
    shell = Terminal(bed)
    script, _ = terminal.read_commands(heading, page)
    script = f"cd {checkout or '.'}\n{script}"
    shell.run(re.sub(r"^helm install .*", rf"\g<0> {_FLAGS} {flags}", script, flags=re.MULTILINE))
    knative.wait_for_webhook(bed)
    bed.apply(RUNTIME)
    return shell


def build_model(version: str, **container: Any) -> dict[str, Any]:
    """Return a predictor's `model` that reports this version."""
    env = [{"name": "VERSION", "value": version}, *container.pop("env", ())]
    return {
        "modelFormat": {"name": "echo"},
        "storageUri": "gs://models/echo",
        "env": env,
        **container,
    }


def deploy(bed: Bed, name: str, mode: str, namespace: str = "default", **spec: Any) -> None:
    """Apply an InferenceService, or a graph if the spec has `nodes`, and wait until it is Ready."""
    version, kind = ("v1alpha1", "Graph") if "nodes" in spec else ("v1beta1", "Service")
    annotations = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
    }
    if mode == "Knative":
        annotations["autoscaling.knative.dev/window"] = "6s"
    obj = {
        "apiVersion": f"serving.kserve.io/{version}",
        "kind": f"Inference{kind}",
        "metadata": {"name": name, "namespace": namespace, "annotations": annotations},
        "spec": spec,
    }
    manifests.apply(bed, [obj])
    target = (f"Inference{kind}/{name}", "-n", namespace)
    bed.kubectl("wait", *target, "--for=create", "--timeout=10s")
    ready = "-o=jsonpath={.status.conditions[?(@.type=='Ready')].status}"
    poll.until(
        f"{name} is Ready",
        lambda: bed.kubectl("get", *target, ready) == "True",
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
    )


def wait_for_zero_pods(bed: Bed, name: str, namespace: str = "default") -> None:
    """Wait until an InferenceService has no pods."""
    selector = f"--selector=serving.kserve.io/inferenceservice={name}"
    poll.until(
        f"{name} has no pods",
        lambda: not bed.kubectl("get", "pods", "-n", namespace, selector, "-o=name"),
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
    )


def fetch(host: str, path: str = "/", data: bytes | None = None, **headers: str) -> tuple[int, str]:
    """Send a request through the ingress gateway, and return the status and body."""
    fields = {"Host": host, **{key.replace("_", "-"): value for key, value in headers.items()}}
    request = urllib.request.Request(f"http://{manifests.LOAD_BALANCER}{path}", data, fields)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(request, timeout=120) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def get_token(bed: Bed) -> tuple[str, dict[str, str]]:
    """Return a JWT that the API server issued, and the `jwtRules` entry that accepts it."""
    token = bed.kubectl("create", "token", "default", "-n", "default").strip()
    claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
    return token, {"issuer": claims["iss"], "jwks": bed.kubectl("get", "--raw=/openid/v1/jwks")}
