"""A cluster without I/O in which plans are carried out and Deployments can be held in a state.

Nothing but objects lasts from one pass to the next: each is that of a controller just started.
"""

from __future__ import annotations

from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import Route, Service
from ingressctl.core.world import World
from ingressctl.plan import cascade, registry, writes
from ingressctl.sources.kserve import reconcile as kserve
from tests.unit.kserve.components import making

STABLE, V2, V3 = "iris-predictor", "iris-v2-predictor", "iris-v3-predictor"
FIXED = {"serving.kserve.io/autoscalerClass": "none"}
ROLLING = {"replicas": 2, "updatedReplicas": 1, "availableReplicas": 1}
IRIS = ref_of(making.service({}))


def only(pods: int) -> Raw:
    """What a Deployment tells that has too few pods."""
    return {"availableReplicas": pods, "conditions": [{"type": "Available", "status": "False"}]}


def predictor(version: str, **fields: Any) -> Raw:
    return {"model": making.model(image=version), **fields}


class Cluster:
    """With the one service `iris`, which has these annotations."""

    def __init__(
        self, provider: str = "gateway_api", notes: Raw | None = None, compat: str = "better"
    ) -> None:
        service = making.service({}, annotations=notes or {})
        given = (making.config("Standard"), making.runtime("rt", making.SKLEARN), service)
        self.objects: dict[Ref, Any] = {ref_of(obj): obj for obj in given}
        self.settings = making.settings(compat, provider=provider)
        self.bearings = writes.Bearings()
        self.now = making.NOW
        self.held: dict[str, Raw] = {}
        self.others: Raw = {}
        """Transformer and explainer of the next spec."""
        self.refused: set[str] = set()
        self.carried: tuple[Route, ...] = ()

    def apply(self, stable: Raw | None = None, **percents: int) -> dict[str, int]:
        """The shares after an edit of the spec."""
        canaries = [
            {"trafficPercent": percent, "predictor": predictor(name, name=name)}
            for name, percent in percents.items()
        ]
        spec = {"predictor": stable or predictor("v1"), "canary": canaries}
        self.objects[IRIS]["spec"] = {**spec, **self.others}
        return self.run()

    def hold(self, name: str, status: Raw) -> dict[str, int]:
        """The shares once a Deployment tells this, and else that all is well."""
        self.held[name] = status
        return self.run()

    def run(self) -> dict[str, int]:
        """The shares of the service's own host when nothing is left to write."""
        for _ in range(8):
            self._tell()
            self._pass()
            if self.plan.quiet:
                break
        assert self.plan.quiet or self.refused
        found = self._weights()
        return {name: 100 if weight is None else weight for name, weight in found if weight != 0}

    def get(self, kind: str, name: str) -> Any:
        found = (obj for ref, obj in self.objects.items() if (ref.kind, ref.name) == (kind, name))
        return next(found, None)

    def route(self) -> Any:
        return self.get("HTTPRoute", "iris") or self.get("VirtualService", "iris")

    def backends(self) -> Any:
        """Those of the last rule of the stored route."""
        spec = self.route()["spec"]
        return spec["http"][-1]["route"] if "http" in spec else spec["rules"][-1]["backendRefs"]

    def _weights(self) -> list[tuple[str, int | None]]:
        if self.route():
            return [
                (one.get("name") or one["destination"]["host"].split(".")[0], one.get("weight"))
                for one in self.backends()
            ]
        return [
            (split.target.name, split.weight)
            for route in self.carried
            for split in route.groups[0].rules[-1].splits
            if route.ref.name == "iris" and isinstance(split.target, Service)
        ]

    def _tell(self) -> None:
        for ref, obj in self.objects.items():
            if ref.kind == "Deployment":
                counts = dict.fromkeys(ROLLING, obj["spec"].get("replicas", 1))
                obj["status"] = {**making.AVAILABLE, **counts, **self.held.get(ref.name, {})}

    def _pass(self) -> None:
        obj, world = self.objects[IRIS], World.of(self.objects.values())
        step = cascade.reconcile_one(obj, kserve.reconcile, world, self.settings, now=self.now)
        kinds = registry.routing_kinds(registry.providers())
        self.plan = writes.plan(
            obj, step, world, self.settings, kinds=kinds, bearings=self.bearings, now=self.now
        )
        self.carried = step.outcome.keep.among(self.carried, step.emission.routes)
        for one in (one for stage in self.plan.stages for one in stage):
            if one.ref.kind not in self.refused:
                meta = {**one.body["metadata"], "uid": str(one.ref)}
                self.objects[one.ref] = {**one.body, "metadata": meta}
        if self.plan.status is not None:
            obj["status"] = self.plan.status
        for gone in self.plan.deletes:
            del self.objects[gone.ref]
