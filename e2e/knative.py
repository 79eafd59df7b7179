"""A fake Knative Serving that does just enough for routing tests.

Each revision becomes a Deployment and a Service. A VirtualService like net-istio's routes both
gateways to the revisions, and the status is updated to match. Tests call `serve` after a Knative
Service is created or changed.
"""

from __future__ import annotations

import json
from typing import Any

import yaml

from e2e import gateway_config
from e2e.bed import poll
from e2e.bed.bed import Bed

SECONDS = 60
KIND = "services.serving.knative.dev"


def serve(bed: Bed, name: str, namespace: str, *, revision: int, domain: str) -> None:
    """Roll out `revision` as the latest one, and route to it once its pods are ready."""
    ready = f"{name}-{revision:05d}"
    stored = poll.until(
        f"Knative Service {name}", lambda: _get_service(bed, name, namespace), seconds=SECONDS
    )
    _apply(bed, *_build_revision(stored, ready))
    available = ("wait", f"deployment/{ready}", "-n", namespace, "--for=condition=Available")
    bed.kubectl(*available, f"--timeout={SECONDS}s")
    hosts = {
        gateway_config.LOCAL: f"{name}.{namespace}.svc.cluster.local",
        gateway_config.PUBLIC: f"{name}.{namespace}.{domain}",
    }
    traffic = _resolve_traffic(stored, ready)
    _apply(bed, _build_virtual_service(name, namespace, hosts, traffic))
    status = {
        "observedGeneration": stored["metadata"]["generation"],
        "url": f"http://{hosts[gateway_config.PUBLIC]}",
        "address": {"url": f"http://{hosts[gateway_config.LOCAL]}"},
        "latestReadyRevisionName": ready,
        "latestCreatedRevisionName": ready,
        "traffic": traffic,
        "conditions": [
            {"type": kind, "status": "True"}
            for kind in ("ConfigurationsReady", "RoutesReady", "Ready")
        ],
    }
    args = ("patch", KIND, name, "-n", namespace, "--subresource=status", "--type=merge")
    bed.kubectl(*args, "-p", json.dumps({"status": status}))


def _get_service(bed: Bed, name: str, namespace: str) -> dict[str, Any]:
    text = bed.kubectl("get", KIND, name, "-n", namespace, "-o=json", "--ignore-not-found")
    return dict(json.loads(text)) if text.strip() else {}


def _resolve_traffic(stored: dict[str, Any], ready: str) -> list[dict[str, Any]]:
    """Return the traffic targets with every revision name resolved."""
    targets = stored["spec"].get("traffic") or [{"latestRevision": True, "percent": 100}]
    return [{**entry, "revisionName": entry.get("revisionName") or ready} for entry in targets]


def _build_revision(stored: dict[str, Any], name: str) -> list[dict[str, Any]]:
    metadata = {"name": name, "namespace": stored["metadata"]["namespace"]}
    labels = {"serving.knative.dev/revision": name}
    container = dict(stored["spec"]["template"]["spec"]["containers"][0])
    container.setdefault("name", "user-container")
    container["readinessProbe"] = {"tcpSocket": {"port": 8080}, "periodSeconds": 1}
    return [
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": metadata,
            "spec": {
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
            },
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": metadata,
            "spec": {
                "selector": labels,
                "ports": [{"name": "http", "port": 80, "targetPort": 8080}],
            },
        },
    ]


def _build_virtual_service(
    name: str, namespace: str, hosts: dict[str, str], traffic: list[dict[str, Any]]
) -> dict[str, Any]:
    """Return a VirtualService that splits each gateway's host across the revisions."""
    route = [
        {
            "destination": {
                "host": f"{entry['revisionName']}.{namespace}.svc.cluster.local",
                "port": {"number": 80},
            },
            "headers": {"request": {"set": {"Knative-Serving-Revision": entry["revisionName"]}}},
            "weight": entry["percent"],
        }
        for entry in traffic
        if entry.get("percent")
    ]
    return {
        "apiVersion": "networking.istio.io/v1",
        "kind": "VirtualService",
        "metadata": {"name": f"{name}-ingress", "namespace": namespace},
        "spec": {
            "gateways": list(hosts),
            "hosts": list(hosts.values()),
            "http": [
                {
                    "match": [{"authority": {"prefix": host}, "gateways": [gateway]}],
                    "retries": {},
                    "route": route,
                }
                for gateway, host in hosts.items()
            ],
        },
    }


def _apply(bed: Bed, *objects: dict[str, Any]) -> None:
    bed.apply(yaml.safe_dump_all(objects))
