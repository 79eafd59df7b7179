"""Run InferencePools on Istio, with the inference extension's own endpoint picker.

KServe's controller does not run here. A test stores what ingressctl predicts that it would write,
which `tests/cases/test_llm_services.py` compares with recordings of the real one.
"""

import json
from collections.abc import Mapping

from e2e.addons import istio_mesh, manifests
from e2e.bed import crds, go_modules, programs
from e2e.bed.bed import Bed
from e2e.pods.objects import Object

NAMESPACE = "lab"
ISTIO_FLAG = "ENABLE_GATEWAY_API_INFERENCE_EXTENSION"

_LLM_SERVICE = crds.Schemaless(
    "serving.kserve.io", "LLMInferenceService", "llminferenceservices", "v1alpha2"
)
_PICKER_CONFIG = {
    "apiVersion": "inference.networking.x-k8s.io/v1alpha1",
    "kind": "EndpointPickerConfig",
    "plugins": [{"type": "random-picker"}],
    "schedulingProfiles": [{"name": "default", "plugins": [{"pluginRef": "random-picker"}]}],
}
_PICKER_ROLE = f"""
apiVersion: v1
kind: Namespace
metadata: {{name: {NAMESPACE}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{name: picker, namespace: {NAMESPACE}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{name: picker, namespace: {NAMESPACE}}}
rules:
- apiGroups: ["", inference.networking.k8s.io]
  resources: [pods, inferencepools]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{name: picker, namespace: {NAMESPACE}}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: picker}}
subjects: [{{kind: ServiceAccount, name: picker, namespace: {NAMESPACE}}}]
"""


def install(bed: Bed) -> None:
    """Install the CRDs and istiod, whose support for pools is off by default."""
    pattern = "config/crd/bases/inference.networking.k8s.io_inferencepools.yaml"
    definitions = (
        *crds.load_vendor_crds([go_modules.GATEWAY_API]),
        *go_modules.load_manifests(go_modules.INFERENCE_EXTENSION, pattern),
        crds.build_schemaless(_LLM_SERVICE),
    )
    manifests.apply(bed, definitions)
    istio_mesh.install_control_plane(bed)
    bed.apply(_PICKER_ROLE)


def enable_pools(bed: Bed) -> None:
    """Restart istiod with support for pools."""
    bed.kubectl("set", "env", "deployment/istiod", "-n", istio_mesh.NAMESPACE, f"{ISTIO_FLAG}=true")
    manifests.wait_for_deployments(bed, istio_mesh.NAMESPACE)


def build_servers(name: str, labels: Mapping[str, str], replicas: int = 2) -> Object:
    """Return a Deployment of echo servers, which stream their Deployment's name."""
    container = {
        "name": "main",
        "image": "echo",
        "env": [{"name": "PORT", "value": "8000"}, {"name": "VERSION", "value": name}],
        "ports": [{"containerPort": 8000}],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8000}, "periodSeconds": 1},
    }
    deployment = manifests.build_deployment(NAMESPACE, name, labels, {"containers": [container]})
    return {**deployment, "spec": {**deployment["spec"], "replicas": replicas}}


def build_picker(name: str, labels: Mapping[str, str], pool: str, *flags: str) -> Object:
    """Return the Deployment of a pool's picker, which serves TLS unless a flag turns that off."""
    container = {
        "name": "main",
        "image": programs.ENDPOINT_PICKER.image,
        "args": [
            *("--pool-name", pool, "--pool-namespace", NAMESPACE),
            *("--tracing=false", "--metrics-endpoint-auth=false"),
            *("--config-text", json.dumps(_PICKER_CONFIG), *flags),
        ],
        "ports": [{"name": "grpc", "containerPort": 9002}],
        "readinessProbe": {"tcpSocket": {"port": 9002}, "periodSeconds": 1},
    }
    pod = {"serviceAccountName": "picker", "containers": [container]}
    return manifests.build_deployment(NAMESPACE, name, labels, pod)
