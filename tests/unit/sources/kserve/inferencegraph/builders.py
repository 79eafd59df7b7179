"""Object builders and a simulated cluster for InferenceGraph tests."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine, serving_storage
from ingressctl.reconcile import pipeline, registry
from ingressctl.sources.kserve.inferencegraph import reconcile as graphs
from tests.builders import inference_service

NOW = datetime(2026, 1, 1, tzinfo=UTC)
BOTH: frozenset[Part] = frozenset({"routes", "workloads"})
ROUTES: frozenset[Part] = frozenset({"routes"})
STANDARD = {"serving.kserve.io/deploymentMode": "Standard"}
KNATIVE = {"serving.kserve.io/deploymentMode": "Knative"}
GRAPH = Ref("serving.kserve.io", "InferenceGraph", "team-a", "pipe")
DEPLOYMENT = Ref("apps", "Deployment", "team-a", "pipe")
SERVICE = Ref("", "Service", "team-a", "pipe")
KSERVICE = Ref("serving.knative.dev", "Service", "team-a", "pipe")
HPA = Ref("autoscaling", "HorizontalPodAutoscaler", "team-a", "pipe")
SCALED = Ref("keda.sh", "ScaledObject", "team-a", "pipe")
MOUNTED = Ref("", "ConfigMap", "team-a", "pipe-graph")
ROUTE = Ref("gateway.networking.k8s.io", "HTTPRoute", "team-a", "pipe-graph")
ROUTER = {
    "image": "router:1",
    "memoryRequest": "100Mi",
    "memoryLimit": "1Gi",
    "cpuRequest": "100m",
    "cpuLimit": "1",
}
INGRESS = {
    "enableGatewayApi": True,
    "kserveIngressGateway": "kserve/gateway",
    "ingressGateway": "a/b",
    "ingressDomain": "example.com",
    "urlScheme": "https",
}


def config(router: Mapping[str, Any] | None = None, **ingress: Any) -> Raw:
    """Build inferenceservice-config, overriding keys of `router` and `ingress`."""
    data = {
        "ingress": json.dumps(INGRESS | ingress),
        "deploy": json.dumps({"defaultDeploymentMode": "Standard"}),
        "router": json.dumps(ROUTER | dict(router or {})),
    }
    meta = {"name": "inferenceservice-config", "namespace": "kserve"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": data}


def graph(
    *steps: Mapping[str, Any],
    name: str = "pipe",
    annotations: Mapping[str, str] = STANDARD,
    labels: Mapping[str, str] | None = None,
    status: Mapping[str, Any] | None = None,
    created: str = "2026-01-01T00:00:00Z",
    **spec: Any,
) -> dict[str, Any]:
    """Build a Sequence graph, by default with one step that calls a URL."""
    listed = [*steps] or [{"serviceUrl": "http://model.elsewhere/"}]
    obj: dict[str, Any] = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {
            "name": name,
            "namespace": "team-a",
            "uid": f"uid-{name}",
            "generation": 3,
            "creationTimestamp": created,
            "annotations": dict(annotations),
            "labels": dict(labels or {}),
        },
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": listed}}, **spec},
    }
    return obj | ({"status": status} if status is not None else {})


def service(name: str = "iris", address: str = "http://iris.team-a.svc", **model: Any) -> Raw:
    """Build an InferenceService. An empty `address` leaves its status empty."""
    predictor = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://x", **model}}
    return {
        **inference_service(
            {"predictor": predictor}, name=name, namespace="team-a", annotations=dict(STANDARD)
        ),
        "status": {"address": {"url": address}} if address else {},
    }


@dataclass
class Cluster:
    """A simulated cluster in which the test plays the other controllers."""

    snapshot: Snapshot
    settings: Settings

    @classmethod
    def of(
        cls, *objects: Raw, compat: str = "better", write: frozenset[Part] = BOTH, **more: Any
    ) -> Cluster:
        return cls(Snapshot.of(objects), Settings(compat=Compat.parse(compat), write=write, **more))

    def put(self, *objects: Raw) -> None:
        self.snapshot = self.snapshot.overlay(objects)

    def get(self, ref: Ref) -> Any:
        return self.snapshot.get(ref)

    def reconcile(self, ref: Ref = GRAPH) -> pipeline.ReconcileResult:
        """Reconcile a graph once and apply the result."""
        obj = self.snapshot.get(ref)
        assert obj is not None
        step = pipeline.reconcile_one(
            obj,
            graphs.reconcile,
            self.snapshot,
            self.settings,
            now=NOW,
            providers=registry.load_providers(),
        )
        patched = serving_storage.apply_patches({}, step.patches, self.snapshot)
        applied = (*patched.values(), *step.changes.created, *step.changes.changed)
        new = engine.with_status(obj, step.status)
        written = (*applied, *([new] if new is not None else []))
        self.snapshot = self.snapshot.overlay(written, without=step.changes.deleted)
        return step

    def available(self, status: str = "True", reason: str = "") -> None:
        """Set the Available condition of the router's Deployment."""
        condition = {"type": "Available", "status": status, "reason": reason}
        self.put({**self.get(DEPLOYMENT), "status": {"conditions": [condition]}})

    def accepted(self) -> None:
        """Mark the route as accepted by its gateway."""
        conditions = [{"type": kind, "status": "True"} for kind in ("Accepted", "ResolvedRefs")]
        route = self.get(ROUTE)
        parent = {
            "parentRef": route["spec"]["parentRefs"][0],
            "controllerName": "x",
            "conditions": conditions,
        }
        self.put({**route, "status": {"parents": [parent]}})

    def condition(self, kind: str, ref: Ref = GRAPH) -> tuple[str, str, str]:
        """Status, reason and message of a condition of a graph."""
        found = [item for item in self.get(ref)["status"]["conditions"] if item["type"] == kind]
        (condition,) = found
        return condition["status"], condition.get("reason", ""), condition.get("message", "")

    def url(self) -> str:
        return str(self.get(GRAPH)["status"].get("url", ""))


def build_ready_cluster(*objects: Raw, **settings: Any) -> Cluster:
    """Build a cluster whose graph has an available router and an accepted route."""
    cluster = Cluster.of(*(objects or (config(), graph())), **settings)
    cluster.reconcile()
    cluster.available()
    cluster.reconcile()
    cluster.accepted()
    cluster.reconcile()
    return cluster


def parse_graph_argument(obj: Raw) -> Any:
    """Return the graph passed to the router of a Deployment or Knative Service."""
    (router,) = obj["spec"]["template"]["spec"]["containers"]
    return json.loads(router["args"][1])


def kinds(refs: Iterable[Ref]) -> set[str]:
    return {ref.kind for ref in refs}
