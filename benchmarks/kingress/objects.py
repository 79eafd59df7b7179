"""The benchmark's KIngresses, shaped like those of a Knative Service with two revisions."""

from collections.abc import Iterator, Mapping
from typing import Any

from benchmarks.kingress.traffic import REVISION_HEADER
from e2e.bed import gateways
from e2e.scale import cluster
from ingressctl.api.knative import ingresses

Object = dict[str, Any]

ADDRESS = gateways.DEFAULT_SETTINGS.pod
"""The address of the gateways and the backend, since an EndpointSlice cannot hold loopback."""
BACKEND_PORT = 8012
REVISIONS = (0, 1)


def get_host(number: int) -> str:
    """Return the public host of the numbered KIngress."""
    return f"{cluster.get_name(number)}.{cluster.get_namespace(number)}.example.com"


def get_revision(number: int, revision: int) -> str:
    """Return the name of a revision and of its Service."""
    return f"{cluster.get_name(number)}-{revision + 1:05d}"


def build_ingress(number: int, ingress_class: str, percents: Mapping[int, int]) -> Object:
    """Return a KIngress with three local hosts and a public one. `percents` is by revision."""
    name, namespace = cluster.get_name(number), cluster.get_namespace(number)
    splits = [
        {
            "serviceNamespace": namespace,
            "serviceName": get_revision(number, revision),
            "servicePort": 80,
            "percent": percent,
            "appendHeaders": {REVISION_HEADER: get_revision(number, revision)},
        }
        for revision, percent in percents.items()
    ]
    local = [f"{name}.{namespace}{suffix}" for suffix in ("", ".svc", ".svc.cluster.local")]
    hosts = {ingresses.CLUSTER_LOCAL: local, ingresses.EXTERNAL: [get_host(number)]}
    rules = [
        {"hosts": names, "visibility": visibility, "http": {"paths": [{"splits": splits}]}}
        for visibility, names in hosts.items()
    ]
    annotations = {ingresses.CLASS_ANNOTATION: ingresses.expand_class(ingress_class)}
    return {
        "apiVersion": ingresses.API_VERSION,
        "kind": "Ingress",
        "metadata": {"name": name, "namespace": namespace, "annotations": annotations},
        "spec": {"httpOption": "Enabled", "rules": rules},
    }


def build_backends(number: int, **spec: str) -> Iterator[Object]:
    """Yield a Service with one endpoint for each revision."""
    for revision in REVISIONS:
        name = get_revision(number, revision)
        yield from build_service(cluster.get_namespace(number), name, {80: BACKEND_PORT}, **spec)


def build_service(
    namespace: str, name: str, targets: Mapping[int, int], **spec: str
) -> Iterator[Object]:
    """Yield a Service whose ports lead to `ADDRESS`, and its EndpointSlice."""
    metadata = {"name": name, "namespace": namespace}
    ports = [
        {"name": f"http-{port}", "port": port, "targetPort": to} for port, to in targets.items()
    ]
    yield {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata,
        "spec": {"ports": ports, **spec},
    }
    yield {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {**metadata, "labels": {"kubernetes.io/service-name": name}},
        "addressType": "IPv4",
        "endpoints": [{"addresses": [ADDRESS], "conditions": {"ready": True}}],
        "ports": [{"name": port["name"], "port": port["targetPort"]} for port in ports],
    }
