"""Install a mesh with Kubeflow's gateways, dashboard, login policy and deny-all policy."""

import json
from collections.abc import Mapping

from e2e.addons import istio_mesh, manifests
from e2e.bed.bed import Bed

_PLATFORM = """
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: kubeflow-gateway, namespace: kubeflow}
spec:
  selector: {istio: ingressgateway}
  servers: [{hosts: ["*"], port: {name: http, number: 80, protocol: HTTP}}]
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: cluster-local-gateway, namespace: istio-system}
spec:
  selector: {istio: cluster-local-gateway}
  servers: [{hosts: ["*"], port: {name: http, number: 80, protocol: HTTP}}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: dashboard, namespace: kubeflow}
spec:
  hosts: ["*"]
  gateways: [kubeflow-gateway]
  http: [{match: [{uri: {prefix: /}}], directResponse: {status: 200, body: {string: dashboard}}}]
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata: {name: default, namespace: istio-system}
spec: {egress: [{hosts: ["./*", "kubeflow/*", "knative-serving/*", "istio-system/*"]}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: deny-all, namespace: istio-system}
spec: {}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: public-gateway, namespace: istio-system}
spec: {selector: {matchLabels: {istio: ingressgateway}}, rules: [{}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: local-gateway, namespace: istio-system}
spec: {selector: {matchLabels: {istio: cluster-local-gateway}}, rules: [{}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: require-jwt, namespace: istio-system}
spec:
  selector: {matchLabels: {istio: ingressgateway}}
  action: DENY
  rules: [{from: [{source: {notRequestPrincipals: ["*"]}}]}]
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata: {name: tokens, namespace: istio-system}
spec: {selector: {matchLabels: {istio: ingressgateway}}, jwtRules: [RULE]}
"""


def install(bed: Bed, jwt_rule: Mapping[str, str]) -> None:
    """Install it with a login that accepts the tokens of this `jwtRules` entry."""
    istio_mesh.install_control_plane(bed)
    istio_mesh.install_gateway(bed, istio_mesh.GATEWAY)
    istio_mesh.install_gateway(bed, "cluster-local-gateway", {"service": {"type": "ClusterIP"}})
    manifests.expose(bed, istio_mesh.NAMESPACE, istio_mesh.GATEWAY)
    istio_mesh.enable_injection(bed, "kubeflow")
    bed.apply(_PLATFORM.replace("RULE", json.dumps(jwt_rule)))
