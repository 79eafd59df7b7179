"""Simulate each case of `manifests.yaml`, and record the routes that a provider would get.

Providers may not import sources, so the contract cannot build these routes itself.
"""

import json
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import msgspec
import yaml

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.model import Route
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine

MANIFESTS = Path(__file__).with_name("manifests.yaml")
OUTPUT = Path(__file__).parents[2] / "ingressctl/providers/contract/recorded.jsonl"

_NOW = datetime(2026, 1, 1, tzinfo=UTC)
_SERVICE = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
_IDENTITY = {"name": "iris", "namespace": "models", "uid": "iris-uid"}
_INGRESS = {
    "ingressDomain": "example.com",
    "enableGatewayApi": True,
    "kserveIngressGateway": "gateways/public",
    "ingressGateway": "gateways/public",
    "localGateway": "gateways/local",
    "localGatewayService": "local.gateways.svc.cluster.local",
}


def record_all() -> str:
    """Return a line of JSON for each route: the name of its case, and the route."""
    cases = yaml.safe_load(MANIFESTS.read_text("utf-8"))["cases"]
    lines = ([case["name"], _encode(route)] for case in cases for route in _simulate(case))
    return "".join(json.dumps(line, separators=(",", ":")) + "\n" for line in lines)


def _simulate(case: Raw) -> tuple[Route, ...]:
    """Apply the versions of the service in turn."""
    provider = case.get("provider", "istio")
    settings = Settings(provider=provider, assume="ready", write=frozenset({"routes", "workloads"}))
    snapshot = Snapshot.of(_iter_config_maps(case))
    for version in case["versions"]:
        service = _SERVICE | version | {"metadata": _IDENTITY | version.get("metadata", {})}
        ref = ref_of(service)
        if stored := snapshot.get(ref):
            service["status"] = stored["status"]
        result = engine.run(snapshot.overlay([service]), settings, now=_NOW)
        snapshot = result.snapshot
    [step] = (step for step in result.steps if step.ref == ref)
    if not step.outcome.routes:
        raise ValueError(f"{MANIFESTS}: {case['name']} has no routes: {step.findings}")
    return tuple(map(_drop_refusals, step.outcome.routes))


def _drop_refusals(route: Route) -> Route:
    """Only a provider that declares the capability gets them, and they have a case of their own."""
    groups = (
        replace(group, rules=tuple(rule for rule in group.rules if not rule.refusal))
        for group in route.groups
    )
    return route.with_groups(tuple(groups))


def _iter_config_maps(case: Raw) -> Iterator[Raw]:
    kserve = {
        "ingress": json.dumps(_INGRESS | case.get("ingress", {})),
        "deploy": json.dumps({"defaultDeploymentMode": case["mode"]}),
    }
    for namespace, name, data in (
        ("kserve", "inferenceservice-config", kserve),
        ("knative-serving", "config-domain", {"example.com": ""}),
        ("knative-serving", "config-autoscaler", {}),
    ):
        metadata = {"namespace": namespace, "name": name}
        yield {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def _encode(value: Any) -> Any:
    """Leave out defaults, so that a new field of the model does not change the recording."""
    if isinstance(value, tuple):
        return [_encode(item) for item in value]
    if not isinstance(value, msgspec.Struct):
        return value
    tag = value.__struct_config__.tag
    return ({"type": tag} if tag else {}) | {
        field.name: _encode(getattr(value, field.name))
        for field in msgspec.structs.fields(value)
        if getattr(value, field.name) != field.default
    }
