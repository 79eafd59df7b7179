"""A planned service whose workloads ingressctl writes. They are ready as soon as they exist."""

from ingressctl.api.knative import keys
from ingressctl.api.kserve.pins import route_pins
from ingressctl.sources.kserve.inferenceservice.reconcile import reconcile
from ingressctl.sources.kserve.pods import names
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    READY,
    Service,
)
from tests.unit.sources.kserve.rollouts.standard_objects import AVAILABLE

_CONDITIONS = [
    {"type": name, "status": "True"} for name in ("Ready", "ConfigurationsReady", "RoutesReady")
]


class ManagedService(Service):
    """It starts at rest, with the given images. `canary` is that of the canary `next`."""

    def __init__(self, mode, **images):
        self.mode, self.settings, self.is_live = mode, builders.settings(), True
        super().__init__(**images)

    def create(self, **images):
        self.commit(**images)

    def edit(self, plan="", canary="", **images):
        super().edit(plan, **images)
        if canary:
            predictor = {"name": "next", "containers": [{"name": names.MAIN, "image": canary}]}
            self.patch(spec={"canary": [{"trafficPercent": 0, "predictor": predictor}]})

    def commit(self, plan="", **images):
        self.edit(plan, **images)
        return self.settle()

    def build_reader(self):
        reader = super().build_reader()
        reader.snapshot.is_live = self.is_live
        return reader

    def reconcile(self):
        """Store the status, but write no workload."""
        self.outcome = reconcile(self.obj, reader=self.build_reader(), now=NOW)
        self.obj["status"] = self.outcome.status

    def settle(self):
        """Reconcile and write the workloads. Return the revisions that have traffic."""
        for _ in range(3):
            self.reconcile()
            for child in self.outcome.children:
                body = child.interim or child.body
                status = self._serve(body) if body["apiVersion"] == API else AVAILABLE
                self.objects[child.ref.kind, child.ref.name] = {**body, "status": status}
        targets = (
            item for obj in self.objects.values() for item in route_pins.list_targets(obj, "status")
        )
        return {item["revisionName"]: item["percent"] for item in targets if item["percent"]}

    def _serve(self, service):
        """Create the revision of a Knative Service, and return the status of that Service."""
        template = service["spec"]["template"]
        name = template["spec"]["containers"][0]["image"]
        if ("Revision", name) not in self.objects:
            self.put(API, "Revision", name, meta=template["metadata"], spec=template["spec"])
            self.put("v1", "Pod", name, meta={"labels": {keys.REVISION: name}})
            self.set_health(name, "True", READY)
        return {
            "conditions": _CONDITIONS,
            "latestCreatedRevisionName": name,
            "latestReadyRevisionName": name,
            "traffic": [{"revisionName": name, **item} for item in service["spec"]["traffic"]],
        }
