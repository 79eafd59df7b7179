"""Install Istio from its own charts: validating webhook, sidecar injection and mutual TLS.

The proxies are upstream Envoy under the real pilot-agent, so the features that need Istio's own
build of Envoy are off: metadata exchange, its ALPN filter and telemetry.
"""

import json
import subprocess
from collections.abc import Mapping
from typing import Any

from e2e.addons import manifests
from e2e.bed import gateways, go_build, go_modules, helm, poll, programs
from e2e.bed.bed import Bed
from e2e.bed.kubectl import KubectlError
from e2e.pods import objects

NAMESPACE = "istio-system"
GATEWAY = "istio-ingressgateway"

STRICT = f"""
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {{name: default, namespace: {NAMESPACE}}}
spec: {{mtls: {{mode: STRICT}}}}
"""

# Istio derives a pod's identity from this field. The test cluster's API server does not default it.
_DEFAULT_SERVICE_ACCOUNT = """
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: default-service-account}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions: [{name: unset, expression: "!has(object.spec.serviceAccountName)"}]
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: '[JSONPatch{op: "add", path: "/spec/serviceAccountName", value: "default"}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: default-service-account}
spec: {policyName: default-service-account}
"""

_WITHOUT_ROUTES = """
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: trial, namespace: default}
spec: {hosts: [trial.example.com]}
"""


def install(bed: Bed) -> str:
    """Install a STRICT mesh with an ingress gateway, and return the gateway's external IP.

    The cluster must run pods, and must not have Istio's CRDs yet.
    """
    install_control_plane(bed)
    bed.apply(STRICT)
    install_gateway(bed, GATEWAY)
    return manifests.expose(bed, NAMESPACE, GATEWAY)


def install_control_plane(bed: Bed) -> None:
    """Install the CRDs and istiod, and wait until its webhook rejects invalid objects."""
    bed.apply(_DEFAULT_SERVICE_ACCOUNT)
    _install_chart(bed, "istio-base", "base", {})
    _install_chart(bed, "istiod", "istio-control/istio-discovery", _build_istiod_values())
    manifests.wait_for_deployments(bed, NAMESPACE)
    poll.until(
        "Istio's validating webhook",
        lambda: _is_validating(bed),
        seconds=manifests.ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
    )


def install_gateway(bed: Bed, name: str, values: Mapping[str, Any] | None = None) -> None:
    """Install gateway pods. Their `istio` label is the name without the prefix `istio-`."""
    _install_chart(bed, name, "gateway", {"autoscaling": {"enabled": False}, **(values or {})})
    manifests.wait_for_deployments(bed, NAMESPACE)


def enable_injection(bed: Bed, *namespaces: str) -> None:
    """Create or label namespaces, so that their new pods get a sidecar."""
    manifests.apply(bed, map(objects.build_namespace, namespaces))
    bed.kubectl("label", "--overwrite", "namespace", *namespaces, "istio-injection=enabled")


def _build_istiod_values() -> dict[str, Any]:
    bootstrap = (
        go_modules.download(go_modules.ISTIO) / "tools/packaging/common/envoy_bootstrap.json"
    )
    return {
        "autoscaleEnabled": False,
        "env": {
            "PILOT_ENABLE_METADATA_EXCHANGE": "false",
            "PILOT_ENABLE_ALPN_FILTER": "false",
            "PILOT_DISABLE_MX_ALPN": "true",
            "ENABLE_NATIVE_SIDECARS": "true",  # detected from the kubelet's version otherwise
        },
        # An Envoy that gets new clusters while it starts can wait forever for their endpoints.
        # Istio's default lets the kubelet restart it only after ten minutes.
        "global": {"proxy": {"startupProbe": {"failureThreshold": 90}}},
        "telemetry": {"enabled": False},
        "meshConfig": {
            "accessLogFile": "/dev/stdout",
            "enableTracing": False,
            "enablePrometheusMerge": False,
            "defaultConfig": {
                "concurrency": 1,
                "binaryPath": str(gateways.find_envoy()),
                "proxyBootstrapTemplatePath": str(bootstrap),
            },
        },
    }


def _install_chart(bed: Bed, release: str, chart: str, values: Mapping[str, Any]) -> None:
    path = go_modules.download(go_modules.ISTIO) / "manifests" / "charts" / chart
    flags = ("-n", NAMESPACE, "--create-namespace", "--kubeconfig", bed.kubeconfig, "--values=-")
    result = subprocess.run(
        [go_build.ensure_built(programs.HELM), "install", release, path, *flags],
        input=json.dumps(values),
        capture_output=True,
        text=True,
        timeout=manifests.ROLLOUT_SECONDS,
        check=False,
    )
    if result.returncode:
        raise helm.HelmError(f"{result.stdout}{result.stderr}")


def _is_validating(bed: Bed) -> bool:
    try:
        bed.kubectl("create", "--dry-run=server", "-f", "-", stdin=_WITHOUT_ROUTES)
    except KubectlError as error:
        return "denied the request" in str(error)
    return False
