"""The objects around one PodAutoscaler, and a fixed result in place of the running autoscaler."""

from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

from ingressctl.api.refs import owner_of
from ingressctl.core.results.probes import ProbeResult
from ingressctl.core.results.scaling import Decision, ScalingState, ScrapeFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.pod_autoscaler import reconcile

NOW = datetime(2026, 1, 1, 12, tzinfo=UTC)
ACTIVATOR = "10.0.9.1"


def condition(kind, status, age=0, **more):
    since = (NOW - timedelta(seconds=age)).isoformat()
    return {"type": kind, "status": str(status), "lastTransitionTime": since, **more}


def find_child(outcome, resource):
    return next(
        (child.body for child in outcome.children if child.ref[:2] == resource.identity), None
    )


def get_patched_replicas(outcome):
    return next((patch.body["spec"]["replicas"] for patch in outcome.patches), None)


@dataclass
class Cluster:
    """By default, an idle revision with one pod whose public endpoints are an activator's."""

    namespace: str = "team"
    name: str = "model"
    config: dict = field(default_factory=dict)
    state: ScalingState = field(default_factory=ScalingState)
    failure: ScrapeFailure | None = None
    probe: ProbeResult | None = field(default_factory=lambda: ProbeResult(True))
    settings: Settings = field(default_factory=Settings)
    is_simulated: bool = False

    def __post_init__(self):
        self.objects, self._asked = {}, ()
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": f"{self.name}-deployment"}
        spec = {"scaleTargetRef": target, "protocolType": "http1"}
        self.autoscaler = self.add(resources.POD_AUTOSCALER, self.name, spec=spec, status={})
        self.deployment = self.add(resources.DEPLOYMENT, target["name"], spec={"replicas": 1})
        self.sks = self.add_child(
            resources.SERVERLESS_SERVICE,
            spec={"mode": "Proxy"},
            status={
                "serviceName": self.name,
                "privateServiceName": f"{self.name}-private",
                "conditions": [condition("Ready", True)],
            },
        )
        self.set_public_endpoints(ACTIVATOR)
        self.set_ready_pods(1)

    def add(self, resource, name, metadata=None, **fields):
        obj = self.objects[resource.kind, name] = {
            "apiVersion": resource.api_version(resource.versions[0]),
            "kind": resource.kind,
            "metadata": {"name": name, "namespace": self.namespace, **(metadata or {})},
            **fields,
        }
        return obj

    def add_child(self, resource, **fields):
        metadata = {"ownerReferences": [owner_of(self.autoscaler).reference()]}
        return self.add(resource, self.name, metadata, **fields)

    def annotate(self, **annotations):
        self.autoscaler["metadata"]["annotations"] = {
            f"autoscaling.knative.dev/{key.strip('_').replace('_', '-')}": str(value)
            for key, value in annotations.items()
        }

    def set_activity(self, status, age=0, *, is_initialized=True, **more):
        self.autoscaler["status"]["conditions"] = [
            condition("Active", status, age, **more),
            condition("ScaleTargetInitialized", is_initialized or "Unknown"),
        ]

    def set_public_endpoints(self, *addresses):
        subsets = [{"addresses": [{"ip": address} for address in addresses]}]
        self.add(resources.ENDPOINTS, self.name, subsets=subsets)

    def set_ready_pods(self, count):
        self.objects = {key: obj for key, obj in self.objects.items() if key[0] != "Pod"}
        labels = {"labels": {"serving.knative.dev/revision": self.name}}
        status = {"phase": "Running", "conditions": [condition("Ready", True)]}
        for index in range(count):
            address = f"10.0.0.{index + 1}"
            self.add(resources.POD, f"pod-{index}", labels, status={**status, "podIP": address})

    def decide(self, replicas, *, needs_activator=False):
        self.state = ScalingState(Decision(replicas, "load"), needs_activator)

    def read(self):
        namespace = self.settings.knative_namespace
        maps = [
            {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {"name": name, "namespace": namespace},
                "data": data,
            }
            for name, data in self.config.items()
        ]
        world = Snapshot.of([*self.objects.values(), *maps])
        if not self.is_simulated:
            world.autoscaler = world.probes = self
        return Reader(world, self.settings, providers={})

    def reconcile(self):
        """Reconcile, and once more with the results of any probes."""
        self._asked = reconcile.reconcile(self.autoscaler, reader=self.read(), now=NOW).probes
        return reconcile.reconcile(self.autoscaler, reader=self.read(), now=NOW)

    def get_state(self, autoscaler):
        return self.state

    def get_scrape_failure(self, metric):
        return self.failure

    def get_results(self, owner):
        return dict.fromkeys(self._asked, self.probe)
