"""A cluster whose Route a rollout has pinned."""

import asyncio
import json

from ingressctl.api.kserve import rollout_holds, rollouts, route_labels
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Observed, Pin, Progress
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from tests.apiserver import builders
from tests.cli.cli_runner import run

KSERVICE, ROUTE = "services.serving.knative.dev", "routes.serving.knative.dev"
CONFIGURATION, KEPT = "MutatingWebhookConfiguration", "release-route-pins"
WEIGHTS = {"Succeeded": 100, "Progressing": 50, "RolledBack": 0}


class Cluster:
    """One service whose revisions 2 are pinned, while KServe takes revisions 1 for stable."""

    def __init__(self, server, kubeconfig):
        self.server, self._kubeconfig = server, kubeconfig
        self.add_configuration(KEPT, "route-pins")

    def add_configuration(self, name, webhook, annotations=()):
        metadata = {"name": name, "annotations": dict(annotations)}
        header = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": CONFIGURATION}
        webhooks = [{"name": f"{webhook}.ingressctl.dev"}]
        self.server.put({**header, "metadata": metadata, "webhooks": webhooks})

    def store(self, phase, **latest):
        """`latest` has the number of each component's latest revision."""
        self.components = tuple(latest)
        obj = builders.service("m")
        obj["metadata"]["annotations"] = {
            "serving.kserve.io/deploymentMode": "Knative",
            rollouts.PLAN_ANNOTATION: "steps: [{weight: 50}, {weight: 100}]",
        }
        obj["spec"] = dict.fromkeys(latest, obj["spec"]["predictor"])
        self.server.put(obj)
        for name, number in latest.items():
            share = 50 if (phase, name) == ("Progressing", "predictor") else 0
            self._store_component(name, f"m-{name}-{number}", share)
        observed = Observed(
            revision=f"m-predictor-{latest['predictor']}",
            edit=rollout_pins.identify_edit(self.service),
            pins={name: Pin(f"m-{name}-2") for name in latest},
        )
        self.set_progress(Progress("predictor", phase, 1, 2, WEIGHTS[phase], kserve=observed))

    def _store_component(self, component, latest, share):
        name = f"m-{component}"
        metadata = {
            "name": name,
            "namespace": "team-a",
            "labels": {route_labels.SERVICE_LABEL: "m", "component": component},
            "annotations": {route_pins.ANNOTATION: f"{name}-2"},
        }
        header = {"apiVersion": "serving.knative.dev/v1", "metadata": metadata}
        traffic = route_pins.build_targets(f"{name}-2", 100 - share)
        split = {"traffic": traffic + route_pins.build_targets(latest, share)}
        spec = {"traffic": knative_traffic.build_targets(None, "", {})}
        status = {"latestCreatedRevisionName": latest, "latestReadyRevisionName": latest}
        self.server.put(
            {**header, "kind": "Service", "spec": spec, "status": status},
            {**header, "kind": "Route", "spec": split, "status": split},
        )
        stale = {"latestCreatedRevision": latest, rollout_pins.STABLE_FIELD: f"{name}-1"}
        self.set_status("InferenceService", "m", {"components": {component: stale}})

    @property
    def service(self):
        return self.server.get("InferenceService", "m")

    def set_status(self, kind, name, status):
        self.server.patch(kind, name, {"status": status}, subresource="status")

    def set_progress(self, progress):
        self.set_status("InferenceService", "m", dict(rollouts.with_progress({}, progress)))

    def run_kserve(self):
        for name, percent in self.get_percents().items():
            stable = self.service["status"]["components"][name][rollout_pins.STABLE_FIELD]
            traffic = knative_traffic.build_targets(percent, stable, {})
            self.server.patch(KSERVICE, f"m-{name}", {"spec": {"traffic": traffic}})

    def run_knative(self):
        for name in self.components:
            self.set_status(ROUTE, f"m-{name}", self.server.get(ROUTE, f"m-{name}")["spec"])

    def get_percents(self):
        return {name: rollout_holds.get_percent(self.service, name) for name in self.components}

    def is_pinned(self):
        """Return whether the pins and their webhook exist, of which none may go alone."""
        (state,) = {
            bool(route_pins.get_stable(self.server.get(kind, f"m-{name}")))
            for kind in (KSERVICE, ROUTE)
            for name in self.components
        } | {bool(self.server.get(CONFIGURATION, KEPT, ""))}
        return state

    async def run(self, *arguments):
        return await asyncio.to_thread(run, *arguments, "--kubeconfig", self._kubeconfig)

    async def release(self, *controllers):
        task = asyncio.create_task(self.run("release-rollouts"))
        while not task.done():
            await asyncio.sleep(0.01)
            for reconcile in controllers:
                reconcile()
        return task.result()

    async def check(self):
        result = await self.run("check", "-o", "json")
        assert result.out, result.err
        found = json.loads(result.out)["findings"]
        return [item["help"] for item in found if item["code"] == "IC7219"]
