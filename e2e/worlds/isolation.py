"""Give each random world its own namespaces and domains."""

import json
from typing import Any

from e2e import gateway_config
from ingressctl.api.refs import Raw, ref_of
from tests import worlds

SHARED_KINDS = frozenset({"Gateway", "GatewayClass"})
"""Kinds that the test cluster provides for all worlds."""
IN_MEMORY_KINDS = frozenset({"ConfigMap", "ClusterServingRuntime"})
"""Kinds that only ingressctl reads, of which each world has its own copy."""


def generate(seed: int) -> worlds.GeneratedCluster:
    """Generate the world for a seed, with unique namespaces and domains."""
    generated = worlds.generate(seed)
    parts = {
        "objects": generated.objects,
        "public": generated.public,
        "local": generated.local,
        "paths": generated.paths,
        "likely": generated.likely,
    }
    text = json.dumps(parts)
    for namespace in worlds.NAMESPACES:
        text = text.replace(namespace, f"{namespace}-{seed}")
    for domain in ("example.com", "example.org"):
        text = text.replace(domain, f"w{seed}.{domain}")
    text = text.replace('"to-knative"', f'"to-knative-{seed}"')
    fields = json.loads(text)
    fields["objects"] = [obj for obj in fields["objects"] if not _is_shared(obj)]
    fields["likely"] = [tuple(pair) for pair in fields["likely"]]
    return worlds.GeneratedCluster(seed, **fields)


def list_namespaces(seed: int) -> list[str]:
    """Return the namespaces of the world for a seed."""
    return [f"{namespace}-{seed}" for namespace in worlds.NAMESPACES]


def _is_shared(obj: Raw) -> bool:
    name, namespace, *_ = gateway_config.LOCAL_SERVICE.split(".")
    ref = ref_of(obj)
    return ref.kind in SHARED_KINDS or (ref.namespace, ref.name) == (namespace, name)


def attach_stub(service: Raw, address: str, ports: dict[int, int]) -> list[dict[str, Any]]:
    """Return the Service with a selector, and a WorkloadEntry for a stub at `address`."""
    name, namespace = service["metadata"]["name"], service["metadata"]["namespace"]
    labels = {"stub": name}
    entry_ports = {port["name"]: ports[port["port"]] for port in service["spec"]["ports"]}
    return [
        {**service, "spec": {**service["spec"], "selector": labels}},
        {
            "apiVersion": "networking.istio.io/v1",
            "kind": "WorkloadEntry",
            "metadata": {"name": name, "namespace": namespace},
            "spec": {"address": address, "labels": labels, "ports": entry_ports},
        },
    ]
