"""``python -m benchmarks.kserve_rollouts [N]``: run only rollouts, for N services with a plan.

Prints one JSON object. The services are at rest, and their objects are stored as KServe and Knative
would leave them, because neither runs. An update gives a service a new model in a dry run. It goes
through the webhooks, or has no plan and so bypasses them.
"""

from __future__ import annotations

import asyncio
import json
import statistics
import sys
import time
from collections.abc import Iterator
from typing import Any

from benchmarks import controller as bench
from benchmarks.output import print_figures
from e2e import controllers, webhooks
from e2e.bed import helm
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.scale import cluster, processes
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient

REVISIONS = 3
ROUNDS, WARM_UP_ROUNDS = 500, 50
REST_SECONDS = 30
UNPLANNED = 20
PLAN = "{compare: {configMap: requests}, steps: [{weight: 10, pause: 5m}, {weight: 100}]}"
FLAGS = (
    "--config-namespace=kserve",
    "--beside=kserve",
    "--write=rollouts",
    "--no-leader-elect",
    f"--webhook-configuration={webhooks.NAME}",
    "--webhook-drain-seconds=0",
)
RUNTIME = """
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: sklearn}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true}]
  containers: [{name: kserve-container, image: sklearnserver, args: ["--model_name={{.Name}}"]}]
"""

Object = dict[str, Any]


def main() -> None:
    """Run the benchmark and print its figures."""
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 1000
    print_figures(lambda: run(size))


def run(size: int) -> dict[str, float]:
    """Take all measurements on a new cluster. Raises UnavailableError."""
    with bench.start_cluster(webhooks.API) as bed:
        bed.apply(RUNTIME)
        return asyncio.run(measure_all(bed, size))


async def measure_all(bed: Bed, size: int) -> dict[str, float]:
    """Store the services, let the controller take them on, and measure it at rest and in use."""
    async with cluster.connect(bed.kubeconfig) as client:
        bench.log_progress(f"creating {size} services")
        objects = (obj for number in range(size) for obj in _build_objects(number))
        unplanned = (_build_service(size + number, plan="") for number in range(UNPLANNED))
        await cluster.run_concurrently(_store(client, obj) for obj in (*objects, *unplanned))
        values = helm.load_values("rollouts")
        port = webhooks.register(bed, values)
        flags = (*FLAGS, f"--webhook-port={port}")
        controller = await asyncio.to_thread(
            controllers.start_controller, bed, *flags, values=values
        )
        await _wait_for_progress(client, size)
        await bench.wait_until_idle(controller)

        bench.log_progress("resting")
        writes = _count_writes(controller)
        await asyncio.sleep(REST_SECONDS)
        figures = {"writes_at_rest": _count_writes(controller) - writes}
        before = processes.read_cpu_seconds(controller.pid)
        figures |= await _measure_updates(client, size)
        used = processes.read_cpu_seconds(controller.pid) - before
        figures["update_cpu_ms"] = used * 1000 / (ROUNDS + WARM_UP_ROUNDS)
        calls = controller.value("controller_runtime_webhook_latency_seconds_count")
        if calls < 2 * (ROUNDS + WARM_UP_ROUNDS):
            raise RuntimeError(f"unexpected number of webhook calls: {calls:.0f}")
        controller.check()
        return figures | {"peak_mib": processes.read_peak_rss(controller.pid)}


async def _store(client: RestClient, obj: Object) -> None:
    await cluster.create(client, obj)
    if "status" in obj:
        path = f"{cluster.get_object_path(ref_of(obj))}/status"
        await client.send("PATCH", path, None, {"status": obj["status"]}, MERGE_PATCH)


async def _wait_for_progress(client: RestClient, size: int) -> None:
    """Wait until every service reports a complete rollout of its latest revision."""
    async with asyncio.timeout(cluster.STALL_SECONDS):
        for number in range(size):
            path = cluster.get_object_path(ref_of(_build_service(number)))
            while not _is_at_rest(rollouts.read_progress(await client.get(path))):
                await asyncio.sleep(1)


def _is_at_rest(progress: rollouts.Progress | None) -> bool:
    return bool(progress and progress.is_complete and progress.model)


def _count_writes(controller: Controller) -> float:
    lines = controller.metrics().splitlines()
    requests = (line for line in lines if line.startswith("rest_client_requests_total"))
    return sum(float(line.split()[-1]) for line in requests if 'method="GET"' not in line)


async def _measure_updates(client: RestClient, size: int) -> dict[str, float]:
    """Return the milliseconds that the webhooks add, with both kinds of update in turn."""
    bench.log_progress("updating")
    patch = {"spec": {"predictor": {"model": {"storageUri": "s3://models/iris/next"}}}}
    planned: list[float] = []
    bypassed: list[float] = []
    for index in range(WARM_UP_ROUNDS + ROUNDS):
        for times, number in ((planned, index % size), (bypassed, size + index % UNPLANNED)):
            path, began = (
                cluster.get_object_path(ref_of(_build_service(number))),
                time.perf_counter(),
            )
            await client.send("PATCH", path, {"dryRun": "All"}, patch, MERGE_PATCH)
            times.append((time.perf_counter() - began) * 1000)
    medians = [statistics.median(times[WARM_UP_ROUNDS:]) for times in (planned, bypassed)]
    return {"update_added_p50_ms": medians[0] - medians[1]}


def _build_objects(number: int) -> Iterator[Object]:
    """Yield a service, its Knative Service, and each Revision with its two Services."""
    service = _build_service(number)
    status = service["status"]["components"]["predictor"]
    name = f"{cluster.get_name(number)}-predictor"
    yield service
    yield _build(number, "serving.knative.dev/v1", "Service", name) | {
        "spec": {"template": _build_template(number, REVISIONS), "traffic": status["traffic"]},
        "status": {
            "observedGeneration": 1,
            "conditions": _build_conditions("ConfigurationsReady", "Ready", "RoutesReady"),
            "latestCreatedRevisionName": status["latestCreatedRevision"],
            "latestReadyRevisionName": status["latestReadyRevision"],
            "traffic": status["traffic"],
        },
    }
    for version in range(1, REVISIONS + 1):
        template, revision_name = _build_template(number, version), f"{name}-{version:05d}"
        revision = _build(number, "serving.knative.dev/v1", "Revision", revision_name)
        conditions = _build_conditions("Active", "ContainerHealthy", "Ready", "ResourcesAvailable")
        revision["metadata"] |= template["metadata"]
        yield revision | {"spec": template["spec"], "status": {"conditions": conditions}}
        ports = [{"name": f"http-{port}", "port": port} for port in (80, 443, 8012, 9090, 9091)]
        for suffix in ("", "-private"):
            backend = _build(number, "v1", "Service", revision_name + suffix)
            backend["metadata"] |= template["metadata"]
            yield backend | {"spec": {"clusterIP": "None", "ports": ports}}


def _build_service(number: int, plan: str = PLAN) -> Object:
    obj = _build(number, "serving.kserve.io/v1beta1", "InferenceService", cluster.get_name(number))
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"s3://models/iris/{REVISIONS}"}
    obj["spec"] = {"predictor": {"canaryTrafficPercent": 0, "model": model}}
    obj["metadata"]["annotations"] = {rollouts.PLAN_ANNOTATION: plan} if plan else {}
    obj["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] = json.dumps(
        obj
    )
    latest = f"{cluster.get_name(number)}-predictor-{REVISIONS:05d}"
    fields = ("latestCreatedRevision", "latestReadyRevision", "latestRolledoutRevision")
    traffic = [
        {"latestRevision": True, "percent": 0, "revisionName": latest},
        {"latestRevision": False, "percent": 100, "revisionName": latest, "tag": "prev"},
    ]
    obj["status"] = {
        "deploymentMode": "Knative",
        "conditions": _build_conditions("IngressReady", "PredictorReady", "Ready", "RoutesReady"),
        "components": {"predictor": dict.fromkeys(fields, latest) | {"traffic": traffic}},
    }
    return obj


def _build_template(number: int, version: int) -> Object:
    annotations = {
        "autoscaling.knative.dev/class": "kpa.autoscaling.knative.dev",
        "autoscaling.knative.dev/min-scale": "1",
        "internal.serving.kserve.io/storage-initializer-sourceuri": f"s3://models/iris/{version}",
        rollouts.PLAN_ANNOTATION: PLAN,
    }
    labels = {
        "component": "predictor",
        "serving.kserve.io/inferenceservice": cluster.get_name(number),
    }
    size = {"cpu": "1", "memory": "2Gi"}
    container = {
        "name": "kserve-container",
        "image": "sklearnserver",
        "args": [f"--model_name={cluster.get_name(number)}"],
        "readinessProbe": {"successThreshold": 1, "tcpSocket": {"port": 0}},
        "resources": {"limits": size, "requests": size},
    }
    spec = {"containerConcurrency": 0, "containers": [container], "timeoutSeconds": 300}
    return {"metadata": {"annotations": annotations, "labels": labels}, "spec": spec}


def _build(number: int, api_version: str, kind: str, name: str) -> Object:
    metadata = {"name": name, "namespace": cluster.get_namespace(number)}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata}


def _build_conditions(*types: str) -> list[Object]:
    since = "2026-01-01T00:00:00Z"
    return [{"type": kind, "status": "True", "lastTransitionTime": since} for kind in types]


if __name__ == "__main__":
    main()
