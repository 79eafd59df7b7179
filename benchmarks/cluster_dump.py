"""Generate the dump of a small cluster with ingressctl in place of Knative Serving.

It has seven services in both modes, two graphs and five DomainMappings, with everything that the
controller derives from them.
"""

import copy
import json
import uuid
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from tests import builders

NAMESPACE = "models"
FLAGS = ("--knative-serving", "--write", "routes,workloads")
_MODES = ("Knative", "Knative", "Knative", "Knative", "Standard", "Standard", "Standard")
_KNATIVE = "knative-serving"


def _build(api_version: str, kind: str, name: str, namespace: str, **rest: Any) -> dict[str, Any]:
    metadata = {"name": name, **({"namespace": namespace} if namespace else {})}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **rest}


def _build_service(number: int, canary_percent: int = 10) -> dict[str, Any]:
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"gs://models/{number}"}
    spec: dict[str, Any] = {"predictor": {"model": model}}
    mode = _MODES[number % len(_MODES)]
    if mode == "Standard" and number % 2:
        canary = {"name": "next", "model": model}
        spec["canary"] = [{"trafficPercent": canary_percent, "predictor": canary}]
    obj = _build(
        "serving.kserve.io/v1beta1", "InferenceService", f"m{number}", NAMESPACE, spec=spec
    )
    obj["metadata"]["annotations"] = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
    }
    return obj


def _build_gateway(name: str, provider: str) -> dict[str, Any]:
    if provider == "istio":
        server = {"hosts": ["*"], "port": {"name": "http", "number": 80, "protocol": "HTTP"}}
        servers = {"selector": {"istio": name}, "servers": [server]}
        return _build("networking.istio.io/v1", "Gateway", name, "gateways", spec=servers)
    everyone = {"namespaces": {"from": "All"}}
    listener = {"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": everyone}
    spec = {"gatewayClassName": "eg", "listeners": [listener]}
    return _build("gateway.networking.k8s.io/v1", "Gateway", name, "gateways", spec=spec)


def _build_manifests(provider: str, services: int, canary_percent: int) -> list[dict[str, Any]]:
    def describe(name: str) -> str:
        features = {"supported-features": ["HTTPRouteRequestTimeout"]}
        return json.dumps([{"class": "eg", "gateway": f"gateways/{name}", **features}])

    network = {
        "ingress-class": f"{provider.replace('_', '-')}.ingress.networking.knative.dev",
        "autocreate-cluster-domain-claims": "true",
    }
    gateways = {"external-gateways": describe("public"), "local-gateways": describe("local")}
    istio = {
        "gateway.gateways.public": "public.gateways.svc.cluster.local",
        "local-gateway.gateways.local": "local.gateways.svc.cluster.local",
    }
    ingress = {
        "kserveIngressGateway": "gateways/public",
        "ingressGateway": "gateways/public",
        "localGateway": "gateways/local",
        "localGatewayService": "local.gateways.svc.cluster.local",
    }
    routes = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": NAMESPACE}
    grant = {"from": [routes], "to": [{"group": "", "kind": "Service"}]}
    objects = [
        _build("v1", "Service", "local", "gateways", spec={"ports": [{"port": 80}]}),
        _build(
            "gateway.networking.k8s.io/v1beta1", "ReferenceGrant", "all", "gateways", spec=grant
        ),
        builders.config("Standard", **ingress),
        builders.autoscaler(),
        builders.runtime(),
        _build("v1", "ConfigMap", "config-network", _KNATIVE, data=network),
        _build("v1", "ConfigMap", "config-gateway", _KNATIVE, data=gateways),
        _build("v1", "ConfigMap", "config-domain", _KNATIVE, data={"example.com": ""}),
        _build("v1", "ConfigMap", "config-istio", _KNATIVE, data=istio),
        *(_build_gateway(name, provider) for name in ("public", "local")),
        *(_build_service(number, canary_percent) for number in range(services)),
    ]
    for number in (4, 6):
        root = {"routerType": "Sequence", "steps": [{"serviceName": f"m{number}"}]}
        spec = {"nodes": {"root": root}}
        kind = ("serving.kserve.io/v1alpha1", "InferenceGraph")
        objects.append(_build(*kind, f"g{number}", NAMESPACE, spec=spec))
    for number in range(5):
        name = f"m{number % 4}-predictor"
        ref = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": name}
        kind = ("serving.knative.dev/v1beta1", "DomainMapping")
        objects.append(_build(*kind, f"d{number}.example.org", NAMESPACE, spec={"ref": ref}))
    return objects


def build_dump(provider: str, services: int = len(_MODES), canary_percent: int = 10) -> list[Raw]:
    """Return the objects as the API server would list them once all are ready.

    `provider` is gateway_api or istio.
    """
    parts = frozenset({"routes", "workloads", "serving"})
    settings = Settings(provider=provider, write=parts, assume="ready")
    written = Snapshot.of(map(_add_uids, _build_manifests(provider, services, canary_percent)))
    stored = (
        admission_review.review(obj, old=None, snapshot=written, settings=settings).stored
        for obj in written
    )
    simulation = engine.run(
        Snapshot.of(stored), settings, now=datetime.now(UTC), providers=registry.load_providers()
    )
    return [_add_uids(obj) for obj in simulation.snapshot]


def _add_uids(obj: Raw) -> Raw:
    def compute(kind: str, name: str) -> str:
        return str(uuid.uuid5(uuid.NAMESPACE_URL, f"{kind}/{name}"))

    result: Any = copy.deepcopy(obj)
    result["metadata"]["uid"] = compute(obj["apiVersion"] + obj["kind"], ref_of(obj).name)
    for owner in result["metadata"].get("ownerReferences", ()):
        owner["uid"] = compute(owner["apiVersion"] + owner["kind"], owner["name"])
    return dict(result)


def build_edit() -> Raw:
    """Return a manifest that makes one of the Knative-mode services private."""
    obj = _build_service(0)
    obj["metadata"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    return obj
