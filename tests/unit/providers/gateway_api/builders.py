"""Build Gateways, HTTPRoutes and Services."""

from typing import Any

from ingressctl.api.refs import Raw


def listener(name: str = "http", **more: Any) -> dict[str, Any]:
    everywhere = {"namespaces": {"from": "All"}}
    return {"name": name, "port": 80, "protocol": "HTTP", "allowedRoutes": everywhere, **more}


def gateway(*listeners: dict[str, Any], class_name: str = "envoy") -> Raw:
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "Gateway",
        "metadata": {"name": "public", "namespace": "edge"},
        "spec": {"gatewayClassName": class_name, "listeners": list(listeners or (listener(),))},
    }


def route(
    *rules: dict[str, Any],
    name: str = "r",
    namespace: str = "shop",
    hostnames: tuple[str, ...] = ("shop.example.com",),
    parent: dict[str, Any] | None = None,
    created: str = "2026-01-01T00:00:00Z",
) -> Raw:
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": name, "namespace": namespace, "creationTimestamp": created},
        "spec": {
            "parentRefs": [{"name": "public", "namespace": "edge", **(parent or {})}],
            "hostnames": list(hostnames),
            "rules": list(rules),
        },
    }


def rule(name: str, *matches: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {
        **({"matches": list(matches)} if matches else {}),
        "backendRefs": [{"name": name, "port": 80}],
        **more,
    }


def prefix(path: str, **more: Any) -> dict[str, Any]:
    return {"path": {"type": "PathPrefix", "value": path}, **more}


def service(name: str, namespace: str = "shop", port: int = 80) -> Raw:
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"ports": [{"port": port}]},
    }
