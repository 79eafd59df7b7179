"""Install istiod and an ingress gateway pod, with the Services that Knative and KServe expect.

Unlike the Envoy of `e2e.bed.gateways`, this one is a real pod with cluster DNS. It authenticates to
istiod, which sends TLS certificates only to a verified identity.
"""

import json
from collections.abc import Iterator, Mapping
from pathlib import Path

from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import gateways, istiod
from e2e.bed.bed import Bed
from e2e.pods import objects
from e2e.pods.network import addresses

NAMESPACE = istiod.NAMESPACE
PUBLIC_SERVICE, LOCAL_SERVICE = "istio-ingressgateway", "knative-local-gateway"

_PERMISSIONS = f"""
apiVersion: v1
kind: ServiceAccount
metadata: {{name: {PUBLIC_SERVICE}, namespace: {NAMESPACE}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{name: {PUBLIC_SERVICE}, namespace: {NAMESPACE}}}
rules: [{{apiGroups: [""], resources: [secrets], verbs: [get, list, watch]}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{name: {PUBLIC_SERVICE}, namespace: {NAMESPACE}}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: {PUBLIC_SERVICE}}}
subjects: [{{kind: ServiceAccount, name: {PUBLIC_SERVICE}, namespace: {NAMESPACE}}}]
"""


def install(bed: Bed) -> str:
    """Start istiod and the gateway, and return the gateway's external IP."""
    manifests.apply(bed, [objects.build_namespace(NAMESPACE)])
    bed.apply(_PERMISSIONS)
    xds = bed.start_istiod(addresses.HOST, {"XDS_AUTH_PLAINTEXT": "true"})
    options = ("-n", NAMESPACE, "--audience=istio-ca", "--duration=24h")
    token = bed.kubectl("create", "token", PUBLIC_SERVICE, *options).strip()
    manifests.apply(bed, [*_build_services(), _build_gateway(xds, token)])
    manifests.wait_for_deployments(bed, NAMESPACE)
    return manifests.expose(bed, NAMESPACE, PUBLIC_SERVICE)


def add_counters(bed: Bed) -> None:
    """Replace the gateway's pod by one that has a stand-in for Istio's request counters."""
    container = {"name": "counters", "image": "istio-counters"}
    patch = json.dumps({"spec": {"template": {"spec": {"containers": [container]}}}})
    deployment = ("-n", NAMESPACE, f"deployment/{PUBLIC_SERVICE}")
    bed.kubectl("patch", *deployment, "-p", patch)
    bed.kubectl("rollout", "status", *deployment, "--timeout=3m")


def _build_services() -> Iterator[Object]:
    yield _build_service(PUBLIC_SERVICE, "LoadBalancer", {"http2": 8080, "https": 8443})
    yield _build_service(LOCAL_SERVICE, "ClusterIP", {"http2": 8081, "https": 8444})


def _build_service(name: str, kind: str, targets: Mapping[str, int]) -> Object:
    service_ports = [
        {"name": port_name, "port": port, "targetPort": targets[port_name]}
        for port_name, port in (("http2", 80), ("https", 443))
    ]
    return objects.build_service(
        name, namespace=NAMESPACE, type=kind, selector=gateways.LABELS, ports=service_ports
    )


def _build_gateway(xds: tuple[str, int], token: str) -> Object:
    """Return the gateway's Deployment. The kubelet expands the pod's name and IP in `args`."""
    settings = gateways.Settings(pod="$(POD_IP)", name="$(POD_NAME)")
    bootstrap = gateways.build_bootstrap(Path("admin.sock"), xds, settings)
    bootstrap["admin"] = {
        "address": {"socket_address": {"address": "0.0.0.0", "port_value": 15000}}
    }
    (ads,) = bootstrap["dynamic_resources"]["ads_config"]["grpc_services"]
    ads["initial_metadata"] = [{"key": "authorization", "value": f"Bearer {token}"}]
    fields = {"POD_NAME": "metadata.name", "POD_IP": "status.podIP"}
    container = {
        "name": "envoy",
        "image": "envoy",
        "args": [
            "--config-yaml",
            json.dumps(bootstrap),
            "--disable-hot-restart",
            "--concurrency",
            "2",
        ],
        "env": [
            {"name": name, "valueFrom": {"fieldRef": {"fieldPath": path}}}
            for name, path in fields.items()
        ],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 15000}},
    }
    pod = {"serviceAccountName": PUBLIC_SERVICE, "containers": [container]}
    return manifests.build_deployment(NAMESPACE, PUBLIC_SERVICE, gateways.LABELS, pod)
