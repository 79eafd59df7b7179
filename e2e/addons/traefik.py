"""Install Traefik as a Gateway API implementation, and as a stand-in for ingress-nginx."""

from e2e.addons import manifests
from e2e.bed import conda
from e2e.bed.bed import Bed
from e2e.pods import objects

NAME = "traefik"
"""The name of its namespace, image, Service and GatewayClass."""
LABELS = {"app": NAME}

_OBJECTS = f"""
apiVersion: v1
kind: ServiceAccount
metadata: {{name: {NAME}, namespace: {NAME}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{name: {NAME}}}
rules:
- apiGroups: ["", discovery.k8s.io]
  resources: [configmaps, endpointslices, namespaces, nodes, pods, secrets, services]
  verbs: [get, list, watch]
- {{apiGroups: [gateway.networking.k8s.io], resources: ["*"], verbs: [get, list, watch, update]}}
- {{apiGroups: [networking.k8s.io], resources: ["*"], verbs: [get, list, watch, update]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{name: {NAME}}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {NAME}}}
subjects: [{{kind: ServiceAccount, name: {NAME}, namespace: {NAME}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {{name: {NAME}}}
spec: {{controllerName: traefik.io/gateway-controller}}
"""
_NGINX_CLASS = """
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec: {controller: k8s.io/ingress-nginx}
"""


def build_images() -> dict[str, list[str]]:
    """Return the command for Traefik's image. Raises UnavailableError."""
    return {NAME: [str(conda.ensure_program(conda.TRAEFIK))]}


def install_as_nginx(bed: Bed, *flags: str) -> str:
    """Like `install`, and serve the IngressClass `nginx`, with ingress-nginx's annotations."""
    bed.apply(_NGINX_CLASS)
    provider = "--providers.kubernetesingressnginx"
    return install(bed, f"{provider}.publishstatusaddress={manifests.LOAD_BALANCER}", *flags)


def install(bed: Bed, *flags: str) -> str:
    """Start Traefik, and return the IP at which it listens on ports 80 and 443."""
    container = {
        "name": NAME,
        "image": NAME,
        "args": [
            *("--entrypoints.http.address=:80", "--entrypoints.https.address=:443"),
            *("--providers.kubernetesgateway", "--providers.providersthrottleduration=100ms"),
            f"--providers.kubernetesgateway.statusaddress.ip={manifests.LOAD_BALANCER}",
            *("--global.checknewversion=false", "--global.sendanonymoususage=false", "--ping"),
            *flags,
        ],
        "readinessProbe": {"httpGet": {"path": "/ping", "port": 8080}, "periodSeconds": 1},
    }
    pod = {"serviceAccountName": NAME, "containers": [container]}
    ports = [{"name": "http", "port": 80}, {"name": "https", "port": 443}]
    service = objects.build_service(
        NAME, namespace=NAME, type="LoadBalancer", selector=LABELS, ports=ports
    )
    manifests.apply(bed, [objects.build_namespace(NAME)])
    bed.apply(_OBJECTS)
    manifests.apply(bed, [service, manifests.build_deployment(NAME, NAME, LABELS, pod)])
    manifests.wait_for_deployments(bed, NAME)
    return manifests.expose(bed, NAME, NAME)
