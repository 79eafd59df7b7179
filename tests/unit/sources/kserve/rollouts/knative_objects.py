"""A planned service beside KServe, whose Knative objects each test sets by hand."""

import copy

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.settings import Settings
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL
from ingressctl.sources.kserve.rollouts import scopes
from tests.kingress.builders import build
from tests.unit.sources.kserve.inferenceservice import builders

SETTINGS = Settings(write=frozenset({"rollouts"}), beside_kserve=True)
PLAN = "steps: [{weight: 50, pause: 1m}, {weight: 100, pause: 1m}]\n"
API = "serving.knative.dev/v1"
READY = {"conditions": [{"type": "Ready", "status": "True"}]}
CRASHED = {"containerStatuses": [{"state": {"terminated": {"exitCode": 1}}}]}
UNSCHEDULABLE = {
    "conditions": [
        {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no GPU"}
    ]
}
REJECTED = {"phase": "RolledBack", "weight": 0}
ROUTE, KNATIVE_SERVICE = ("Route", "iris-predictor"), ("Service", "iris-predictor")
DELETED = {"deletionTimestamp": "2026-01-01T00:00:00Z"}
COMPARE = "compare: {configMap: requests}\n"
GATE = "gates: [{metric: latency, max: 1s}]\n"
QUERY_GATE = "gates: [{name: errors, query: up, max: 1}]\n"

_AT_REST = {}
"""The initial states, which take several reconciles to build."""


class Service:
    """Revisions are named after their images. It starts at rest, with the given images."""

    mode, settings = "Knative", SETTINGS

    def __init__(self, **images):
        self.objects = {}
        self.obj = builders.service({}, annotations={rollouts.PLAN_ANNOTATION: PLAN}, generation=0)
        key = type(self), self.mode, *images.items()
        if key not in _AT_REST:
            self.create(**images)
            _AT_REST[key] = self.obj, self.objects
        self.obj, self.objects = copy.deepcopy(_AT_REST[key])

    def create(self, **images):
        self.commit(**images)
        for component in images:
            self.put(API, "Route", f"iris-{component}", spec={"traffic": [{"percent": 100}]})
        self.settle()

    @property
    def state(self):
        return self.outcome.rollout

    @property
    def progress(self):
        return rollouts.read_progress(self.obj)

    @property
    def record(self):
        return model_records.parse(self.obj["status"].get("annotations", {}))

    @property
    def reason(self):
        return self.state.wait and self.state.wait.reason

    @property
    def warnings(self):
        """The codes of the findings about the rollout, and the reasons of its Events."""
        codes = [finding.code for finding in self.outcome.findings]
        reasons = [event.reason for event in self.outcome.events]
        return [name for name in codes + reasons if name.startswith(("IC72", "Rollout"))]

    def build_reader(self):
        return builders.reads([builders.config(self.mode), *self.objects.values()], self.settings)

    def build_scope(self):
        return scopes.build(self.obj, self.build_reader())

    def patch(self, **fields):
        self.obj = apply_merge_patch(self.obj, fields)

    def annotate(self, annotations):
        self.patch(metadata={"annotations": annotations})

    def put(self, api, kind, name, **fields):
        obj = build(api, kind, name, "team-a", **fields)
        self.objects[kind, name] = apply_merge_patch(self.objects.get((kind, name), {}), obj)

    def edit(self, plan="", **images):
        """Change the manifest, of which KServe has yet to learn."""
        self.obj["metadata"]["generation"] += 1
        self.obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] += plan
        self.obj["spec"] |= {name: _build_pod(image) for name, image in images.items()}

    def write_template(self, component, image):
        name = f"iris-{component}"
        meta = {"labels": {SERVICE_LABEL: "iris"}, "generation": self.obj["metadata"]["generation"]}
        self.put(API, "Service", name, meta=meta, spec={"template": {"spec": _build_pod(image)}})

    def commit(self, plan="", **images):
        """Change the manifest, and play KServe and Knative until the revisions are ready."""
        self.edit(plan, **images)
        for component, image in images.items():
            self.write_template(component, image)
            latest = {"latestCreatedRevisionName": image, "latestReadyRevisionName": image}
            self.put(API, "Service", f"iris-{component}", status=latest)
            meta = {"labels": {keys.REVISION: image, keys.SERVICE: f"iris-{component}"}}
            self.put("v1", "Pod", image, meta=meta)
            self.put(API, "Revision", image, meta=meta, spec=_build_pod(image))
            self.set_health(image, "True", READY)

    def set_health(self, revision, ready, pod, min_scale="1"):
        """`pod` is the status of the revision's pod, or None if it has none."""
        status = {"conditions": [{"type": "Ready", "status": ready}], "containerStatuses": [{}]}
        meta = {"annotations": {"autoscaling.knative.dev/min-scale": min_scale}}
        self.put(API, "Revision", revision, meta=meta, status=status)
        self.objects["Pod", revision]["status"] = pod
        if pod is None:
            del self.objects["Pod", revision]

    def report_pin(self):
        """Give the Knative Service the status that it has once the webhook has kept a pin."""
        service = self.objects[KNATIVE_SERVICE]
        status = {
            "observedGeneration": service["metadata"]["generation"],
            "conditions": [{"type": "RoutesReady", "status": "True"}],
            "traffic": route_pins.list_targets(self.objects[ROUTE]),
        }
        self.put(API, *KNATIVE_SERVICE, spec={"traffic": [{"latestRevision": True}]}, status=status)

    def store(self, **changes):
        progress = replace(self.progress, **changes)
        self.obj["status"] = rollouts.with_progress(self.obj["status"], progress)

    def reconcile(self):
        """Apply one outcome. The step machine does not run."""
        objects = self.objects.values()
        self.outcome = builders.reconcile(self.obj, *objects, mode=self.mode, chosen=self.settings)
        if self.outcome.status is not None:
            self.obj["status"] = self.outcome.status
        for patch in self.outcome.patches:
            if patch.ref == ref_of(self.obj):
                self.obj = apply_merge_patch(self.obj, patch.body)
            else:
                key = patch.ref.kind, patch.ref.name
                self.objects[key] = apply_merge_patch(self.objects[key], patch.body)
        return self.get_shares()

    def settle(self):
        """Reconcile, and let Knative serve each split."""
        for _ in range(4):
            self.reconcile()
            for route in (obj for (kind, _), obj in self.objects.items() if kind == "Route"):
                route["status"] = {**READY, "traffic": route["spec"]["traffic"]}
        return self.get_shares()

    def get_shares(self):
        """Return the percentage of each revision that a Route names."""
        shares = {}
        for route in (obj for (kind, _), obj in self.objects.items() if kind == "Route"):
            for target in route_pins.list_targets(route):
                name = target.get("revisionName")
                shares[name] = shares.get(name, 0) + target["percent"]
        return shares


def _build_pod(image):
    return {"containers": [{"name": "kserve-container", "image": image}]}
