"""The Gateways that KServe and Knative expect, all served by the test cluster's Envoy.

There are two Istio Gateways (public and local) and one Gateway API Gateway. As in a real cluster, a
Service fronts the local one. Its endpoint is a WorkloadEntry, because EndpointSlices reject
loopback addresses.
"""

from typing import Any

from e2e.bed import gateways, ports

PUBLIC = "knative-serving/knative-ingress-gateway"
LOCAL = "knative-serving/knative-local-gateway"
KSERVE = "kserve/kserve-ingress-gateway"
LOCAL_SERVICE = "knative-local-gateway.istio-system.svc.cluster.local"
CLASS = "istio"
KSERVE_PORT = 8090
"""A separate port, so that each routing API is tested in isolation."""

INGRESS: dict[str, Any] = {
    "enableGatewayApi": True,
    "kserveIngressGateway": KSERVE,
    "ingressGateway": PUBLIC,
    "localGateway": LOCAL,
    "localGatewayService": LOCAL_SERVICE,
    "knativeLocalGatewayService": LOCAL_SERVICE,
    "ingressDomain": "example.com",
    "ingressClassName": CLASS,
    "domainTemplate": "{{ .Name }}.{{ .Namespace }}.{{ .IngressDomain }}",
    "urlScheme": "http",
}
"""The `ingress` section of KServe's ConfigMap for these Gateways."""


def build_settings() -> gateways.Settings:
    """Return settings that run Envoy on free ports in the namespace of KServe's Gateway."""
    listener_ports = (gateways.PLAIN, gateways.LOCAL, KSERVE_PORT)
    free = dict(zip(listener_ports, ports.allocate(len(listener_ports)), strict=True))
    return gateways.Settings(namespace="kserve", ports=free)


def build_objects(gateway: gateways.Gateway) -> list[dict[str, Any]]:
    """Return the objects needed for ingress and gateway-to-gateway traffic."""
    return [
        build_istio_gateway(PUBLIC, gateways.PLAIN),
        build_istio_gateway(LOCAL, gateways.LOCAL),
        build_gateway_api_gateway(
            KSERVE, KSERVE_PORT, gateways.Settings(namespace="kserve").hostname
        ),
        *_build_local_service(gateway.ports[gateways.LOCAL]),
    ]


def build_istio_gateway(name: str, port: int) -> dict[str, Any]:
    """Return an Istio Gateway, named NAMESPACE/NAME, that serves HTTP for all hosts."""
    namespace, _, short_name = name.partition("/")
    server = {"port": {"number": port, "name": "http", "protocol": "HTTP"}, "hosts": ["*"]}
    return {
        "apiVersion": "networking.istio.io/v1",
        "kind": "Gateway",
        "metadata": {"name": short_name, "namespace": namespace},
        "spec": {"selector": gateways.LABELS, "servers": [server]},
    }


def build_gateway_api_gateway(name: str, port: int, hostname: str) -> dict[str, Any]:
    """Return a Gateway, named NAMESPACE/NAME, that the pods of the Service `hostname` serve."""
    namespace, _, short_name = name.partition("/")
    listener = {
        "name": "http",
        "port": port,
        "protocol": "HTTP",
        "allowedRoutes": {"namespaces": {"from": "All"}},
    }
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "Gateway",
        "metadata": {"name": short_name, "namespace": namespace},
        "spec": {
            "gatewayClassName": CLASS,
            "addresses": [{"type": "Hostname", "value": hostname}],
            "listeners": [listener],
        },
    }


def _build_local_service(port: int) -> list[dict[str, Any]]:
    name, namespace, *_ = LOCAL_SERVICE.split(".")
    metadata = {"name": name, "namespace": namespace}
    labels = {"app": name}
    return [
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": metadata,
            "spec": {"selector": labels, "ports": [{"name": "http2", "port": 80}]},
        },
        {
            "apiVersion": "networking.istio.io/v1",
            "kind": "WorkloadEntry",
            "metadata": metadata,
            "spec": {"address": "127.0.0.1", "labels": labels, "ports": {"http2": port}},
        },
    ]
