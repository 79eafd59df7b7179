"""Install Contour with its own RBAC rules, in one pod with its Envoy."""

from collections.abc import Iterator

from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import go_modules, programs
from e2e.bed.bed import Bed
from e2e.pods import objects

SERVICE = "envoy"
LABELS = {"app": "envoy"}
ACCOUNT = "contour"
FILES = "/var/tmp"
# Knative routes rewritten hosts through ExternalName Services, which Contour ignores by default.
CONFIG = "enableExternalNameService: true\n"


def install(bed: Bed, name: str, *, is_public: bool = True) -> str:
    """Install an instance whose namespace and ingress class are `name`.

    Return the IP at which its Service `envoy` listens on ports 80 and 443. Only one instance of a
    cluster can be public.
    """
    ports = [
        {"name": "http", "port": 80, "targetPort": 8080},
        {"name": "https", "port": 443, "targetPort": 8443},
    ]
    kind = "LoadBalancer" if is_public else "ClusterIP"
    manifests.apply(
        bed,
        [
            objects.build_namespace(name),
            *_build_permissions(name),
            manifests.build_config_map(name, "contour", {"contour.yaml": CONFIG}),
            objects.build_service(SERVICE, namespace=name, type=kind, selector=LABELS, ports=ports),
            manifests.build_deployment(name, "contour", LABELS, _build_pod(name)),
        ],
    )
    manifests.wait_for_deployments(bed, name)
    if is_public:
        return manifests.expose(bed, name, SERVICE)
    return bed.kubectl("get", "service", SERVICE, "-n", name, "-o=jsonpath={.spec.clusterIP}")


def _build_permissions(namespace: str) -> Iterator[Object]:
    roles = go_modules.load_manifests(go_modules.CONTOUR, "examples/contour/02-role-contour.yaml")
    yield from (role for role in roles if role["kind"] == "ClusterRole")
    account = {"name": ACCOUNT, "namespace": namespace}
    yield {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": account}
    yield {
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": namespace},
        "roleRef": {
            "apiGroup": "rbac.authorization.k8s.io",
            "kind": "ClusterRole",
            "name": "contour",
        },
        "subjects": [{"kind": "ServiceAccount", **account}],
    }


def _build_pod(name: str) -> Object:
    files = {"volumeMounts": [{"name": "files", "mountPath": FILES}]}
    bootstrap = {
        "name": "bootstrap",
        "image": programs.CONTOUR.image,
        "args": ["bootstrap", f"{FILES}/envoy.json", f"--admin-address={FILES}/admin.sock"],
        **files,
    }
    contour = {
        "name": "contour",
        "image": programs.CONTOUR.image,
        "args": [
            *("serve", "--incluster", "--insecure", "--disable-leader-election"),
            f"--config-path={FILES}/contour.yaml",
            f"--ingress-class-name={name}",
            f"--envoy-service-namespace={name}",
        ],
        "volumeMounts": [{"name": "config", "mountPath": FILES}],
    }
    envoy = {
        "name": "envoy",
        "image": "envoy",
        "args": [
            *("--config-path", f"{FILES}/envoy.json", "--disable-hot-restart"),
            *("--service-cluster", name, "--service-node", name, "--concurrency", "2"),
        ],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8002}},
        **files,
    }
    return {
        "serviceAccountName": ACCOUNT,
        "initContainers": [bootstrap],
        "containers": [contour, envoy],
        "volumes": [
            {"name": "files", "emptyDir": {}},
            {"name": "config", "configMap": {"name": "contour"}},
        ],
    }
