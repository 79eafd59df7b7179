"""A simulated cluster for rollout tests, in which Deployment statuses can be pinned.

Only objects persist between passes, so each pass acts like a restarted controller.
"""

from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import Route, Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.writes import planner
from ingressctl.sources.kserve.inferenceservice import reconcile as kserve
from tests.unit.sources.kserve.inferenceservice import builders

STABLE, V2, V3 = "iris-predictor", "iris-v2-predictor", "iris-v3-predictor"
FIXED = {"serving.kserve.io/autoscalerClass": "none"}
ROLLING = {"replicas": 2, "updatedReplicas": 1, "availableReplicas": 1}
IRIS = ref_of(builders.service({}))


def unavailable_status(pods: int) -> Raw:
    """Build the status of a Deployment that has too few available pods."""
    return {"availableReplicas": pods, "conditions": [{"type": "Available", "status": "False"}]}


def predictor(version: str, **fields: Any) -> Raw:
    return {"model": builders.model(image=version), **fields}


class Cluster:
    """A cluster with one InferenceService, `iris`, annotated with `notes`."""

    def __init__(
        self, provider: str = "gateway_api", notes: Raw | None = None, compat: str = "better"
    ) -> None:
        service = builders.service({}, annotations=notes or {})
        initial = (builders.config("Standard"), builders.runtime("rt", builders.SKLEARN), service)
        self.objects: dict[Ref, Any] = {ref_of(obj): obj for obj in initial}
        self.settings = builders.settings(compat, provider=provider)
        self.bearings = planner.ApplyContext()
        self.now = builders.NOW
        self.held: dict[str, Raw] = {}
        self.others: Raw = {}
        """Transformer and explainer of the next spec."""
        self.refused: set[str] = set()
        self.carried: tuple[Route, ...] = ()

    def apply(self, stable: Raw | None = None, **percents: int) -> dict[str, int]:
        """Update the spec and return the resulting traffic split."""
        canaries = [
            {"trafficPercent": percent, "predictor": predictor(name, name=name)}
            for name, percent in percents.items()
        ]
        spec = {"predictor": stable or predictor("v1"), "canary": canaries}
        self.objects[IRIS]["spec"] = {**spec, **self.others}
        return self.run()

    def hold(self, name: str, status: Raw) -> dict[str, int]:
        """Pin fields of a Deployment's status and return the resulting traffic split."""
        self.held[name] = status
        return self.run()

    def run(self) -> dict[str, int]:
        """Reconcile until converged and return the split on the service's main host."""
        for _ in range(8):
            self._update_deployment_statuses()
            self._reconcile()
            if self.plan.is_empty:
                break
        assert self.plan.is_empty or self.refused
        found = self._list_weights()
        return {name: 100 if weight is None else weight for name, weight in found if weight != 0}

    def get(self, kind: str, name: str) -> Any:
        found = (obj for ref, obj in self.objects.items() if (ref.kind, ref.name) == (kind, name))
        return next(found, None)

    def route(self) -> Any:
        return self.get("HTTPRoute", "iris") or self.get("VirtualService", "iris")

    def backends(self) -> Any:
        """Return the backends of the stored route's last rule."""
        spec = self.route()["spec"]
        return spec["http"][-1]["route"] if "http" in spec else spec["rules"][-1]["backendRefs"]

    def _list_weights(self) -> list[tuple[str, int | None]]:
        if self.route():
            return [
                (item.get("name") or item["destination"]["host"].split(".")[0], item.get("weight"))
                for item in self.backends()
            ]
        return [
            (split.target.name, split.weight)
            for route in self.carried
            for split in route.groups[0].rules[-1].splits
            if route.ref.name == "iris" and isinstance(split.target, Service)
        ]

    def _update_deployment_statuses(self) -> None:
        for ref, obj in self.objects.items():
            if ref.kind == "Deployment":
                counts = dict.fromkeys(ROLLING, obj["spec"].get("replicas", 1))
                obj["status"] = {**builders.AVAILABLE, **counts, **self.held.get(ref.name, {})}

    def _reconcile(self) -> None:
        obj, world = self.objects[IRIS], Snapshot.of(self.objects.values())
        step = pipeline.reconcile_one(obj, kserve.reconcile, world, self.settings, now=self.now)
        kinds = registry.list_routing_kinds(registry.load_providers())
        self.plan = planner.build_plan(
            obj, step, world, self.settings, kinds=kinds, context=self.bearings, now=self.now
        )
        self.carried = sum(step.outcome.keep.select(self.carried, step.output.routes), ())
        for item in (item for stage in self.plan.stages for item in stage):
            if item.ref.kind not in self.refused:
                meta = {**item.body["metadata"], "uid": str(item.ref)}
                self.objects[item.ref] = {**item.body, "metadata": meta}
        if self.plan.status is not None:
            obj["status"] = self.plan.status
        for deletion in self.plan.deletes:
            del self.objects[deletion.ref]
