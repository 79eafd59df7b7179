"""``python -m benchmarks.kserve_rollouts [N]``: run only rollouts, for N services with a plan.

Prints one JSON object. The services are at rest, and their objects are stored as KServe and Knative
would leave them, because neither runs. An update gives a service a new model in a dry run. It goes
through the webhooks, or has no plan and so bypasses them. At the end, some services start a
rollout, whose canary is then aborted or fails.
"""

import asyncio
import json
import re
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from benchmarks import controller as bench
from benchmarks.output import print_figures
from e2e import controllers, webhooks
from e2e.bed import helm
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.scale import cluster, processes
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.refs import Raw, ref_of
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient

REVISIONS = 3
ROUNDS, WARM_UP_ROUNDS = 500, 50
REST_SECONDS = 30
UNPLANNED = 20
ROLLBACKS = 10
"""The number of aborts, and of failed Revisions."""
PLAN = "{steps: [{weight: 10, pause: 5m}, {weight: 100}]}"
WEBHOOK_CALLS = "controller_runtime_webhook_latency_seconds_count"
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
        writes, calls = _count_writes(controller), controller.value(WEBHOOK_CALLS)
        await asyncio.sleep(REST_SECONDS)
        figures = {"writes_at_rest": _count_writes(controller) - writes}
        figures["webhook_calls_at_rest"] = controller.value(WEBHOOK_CALLS) - calls
        before = processes.read_cpu_seconds(controller.pid)
        figures |= await _measure_updates(client, size)
        used = processes.read_cpu_seconds(controller.pid) - before
        figures["update_cpu_ms"] = used * 1000 / (ROUNDS + WARM_UP_ROUNDS)
        calls = controller.value(WEBHOOK_CALLS)
        if calls < 2 * (ROUNDS + WARM_UP_ROUNDS):
            raise RuntimeError(f"unexpected number of webhook calls: {calls:.0f}")
        figures |= await _measure_rollbacks(client)
        controller.check()
        return figures | {"peak_mib": processes.read_peak_rss(controller.pid)}


async def _store(client: RestClient, obj: Object) -> None:
    await cluster.create(client, obj)
    if "status" in obj:
        await _set_status(client, obj, obj["status"])


async def _set_status(client: RestClient, obj: Raw, status: Raw) -> None:
    path = f"{cluster.get_object_path(ref_of(obj))}/status"
    await client.send("PATCH", path, None, {"status": status}, MERGE_PATCH)


async def _wait_for(
    client: RestClient, obj: Raw, condition: Callable[[Raw], object], interval: float = 0.01
) -> Raw:
    """Return the stored object once it meets a condition."""
    async with asyncio.timeout(cluster.STALL_SECONDS):
        while not condition(stored := await client.get(cluster.get_object_path(ref_of(obj)))):
            await asyncio.sleep(interval)
    return stored


async def _follow_route(client: RestClient, route: Raw) -> None:
    """Report a Route's traffic as served, as Knative would."""
    generation = route["metadata"]["generation"]
    await _set_status(client, route, {**route["spec"], "observedGeneration": generation})


async def _wait_for_progress(client: RestClient, size: int) -> None:
    """Wait until every service is pinned, and reports a complete rollout of its latest revision."""
    for number in range(size):
        route = await _wait_for(client, _build_route(number), route_pins.is_pinned, interval=1)
        await _follow_route(client, route)
    for number in range(size):
        await _wait_for(client, _build_service(number), _is_at_rest, interval=1)


def _is_at_rest(service: Raw) -> bool:
    progress = rollouts.read_progress(service)
    return bool(progress and progress.is_complete and progress.model)


def _count_writes(controller: Controller) -> float:
    lines = controller.metrics().splitlines()
    requests = (line for line in lines if line.startswith("rest_client_requests_total"))
    writes = (line for line in requests if not re.search('method="(GET|watch)"', line))
    return sum(float(line.split()[-1]) for line in writes)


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


async def _measure_rollbacks(client: RestClient) -> dict[str, float]:
    """Return the longest times from sending each cause until the Route has no canary share."""
    bench.log_progress("rolling back")
    figures = {"abort_max_ms": 0.0, "failure_max_ms": 0.0}
    for number, key in enumerate(list(figures) * ROLLBACKS):
        service = await _start_canary(client, number)
        progress, began = rollouts.read_progress(service), time.perf_counter()
        assert progress
        if key == "abort_max_ms":
            aborted = rollout_pins.abort(progress, "aborted")
            await _set_status(client, service, rollouts.with_progress({}, aborted))
        else:
            failed = {"conditions": [{"type": "Ready", "status": "False"}]}
            await _set_status(client, next(_build_revision(number, REVISIONS + 1)), failed)
        await _wait_for(client, _build_route(number), lambda route: not _is_split(route))
        figures[key] = max(figures[key], (time.perf_counter() - began) * 1000)
    return figures


async def _start_canary(client: RestClient, number: int) -> Raw:
    """Give a service a new model, and return the service once its first pause has begun."""
    version = REVISIONS + 1
    for obj in (*_build_revision(number, version), _build_pod(number, version)):
        await _store(client, obj)
    service, child = _build_service(number, version=version), _build_child(number, version)
    for obj in (service, child):
        path = cluster.get_object_path(ref_of(obj))
        await client.send("PATCH", path, None, {"spec": obj["spec"]}, MERGE_PATCH)
    await _set_status(client, child, child["status"] | {"observedGeneration": 2})
    await _follow_route(client, await _wait_for(client, _build_route(number), _is_split))
    return await _wait_for(client, service, _is_pausing)


def _is_split(route: Raw) -> bool:
    return sum(bool(target["percent"]) for target in route_pins.list_targets(route)) > 1


def _is_pausing(service: Raw) -> bool:
    progress = rollouts.read_progress(service)
    return bool(progress and progress.stage == "Serving" and progress.serving_since)


def _build_objects(number: int) -> Iterator[Object]:
    yield _build_service(number)
    yield _build_child(number, REVISIONS)
    yield _build_route(number)
    yield _build_ingress(number)
    yield _build_pod(number, REVISIONS)
    for version in range(1, REVISIONS + 1):
        yield from _build_revision(number, version)


def _build_child(number: int, version: int) -> Object:
    """Return the predictor's Knative Service."""
    route, latest = _build_route(number), _get_revision_name(number, version)
    return route | {
        "kind": "Service",
        "spec": {**route["spec"], "template": _build_template(number, version)},
        "status": {
            **route["status"],
            "conditions": _build_conditions("ConfigurationsReady", "Ready", "RoutesReady"),
            "latestCreatedRevisionName": latest,
            "latestReadyRevisionName": latest,
        },
    }


def _build_route(number: int) -> Object:
    name = f"{cluster.get_name(number)}-predictor"
    route = _build(number, "serving.knative.dev/v1", "Route", name)
    route["metadata"]["labels"] = _build_template(number, REVISIONS)["metadata"]["labels"]
    target = {"latestRevision": True, "percent": 100}
    status = {
        "observedGeneration": 1,
        "conditions": _build_conditions("AllTrafficAssigned", "IngressReady", "Ready"),
        "traffic": [{**target, "revisionName": _get_revision_name(number, REVISIONS)}],
    }
    return route | {"spec": {"traffic": [target]}, "status": status}


def _build_ingress(number: int) -> Object:
    name, namespace = f"{cluster.get_name(number)}-predictor", cluster.get_namespace(number)
    revision = _get_revision_name(number, REVISIONS)
    headers = {"Knative-Serving-Namespace": namespace, "Knative-Serving-Revision": revision}
    paths: list[Raw] = [
        {"splits": [ingresses.build_split(namespace, revision, 80) | {"appendHeaders": headers}]}
    ]
    local = [f"{name}.{namespace}{suffix}" for suffix in ("", ".svc", ".svc.cluster.local")]
    rules = [
        ingresses.build_rule(local, ingresses.CLUSTER_LOCAL, paths),
        ingresses.build_rule([f"{name}-{namespace}.example.com"], ingresses.EXTERNAL, paths),
    ]
    ingress = _build(number, ingresses.API_VERSION, "Ingress", name)
    ingress["metadata"]["labels"] = _build_template(number, REVISIONS)["metadata"]["labels"]
    conditions = _build_conditions("LoadBalancerReady", "NetworkConfigured", "Ready")
    return ingress | {"spec": {"rules": rules}, "status": {"conditions": conditions}}


def _build_revision(number: int, version: int) -> Iterator[Object]:
    """Yield a Revision, its PodAutoscaler and its two Services."""
    template, name = _build_template(number, version), _get_revision_name(number, version)
    revision = _build(number, "serving.knative.dev/v1", "Revision", name)
    conditions = _build_conditions("Active", "ContainerHealthy", "Ready", "ResourcesAvailable")
    template["metadata"]["labels"][keys.SERVICE] = f"{cluster.get_name(number)}-predictor"
    revision["metadata"] |= template["metadata"]
    yield revision | {"spec": template["spec"], "status": {"conditions": conditions}}
    autoscaler = _build(number, "autoscaling.internal.knative.dev/v1alpha1", "PodAutoscaler", name)
    autoscaler["metadata"] |= template["metadata"]
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": f"{name}-deployment"}
    names = {"serviceName": name, "metricsServiceName": f"{name}-private"}
    conditions = _build_conditions("Active", "Ready", "SKSReady", "ScaleTargetInitialized")
    yield autoscaler | {
        "spec": {"scaleTargetRef": target, "protocolType": "http1", "reachability": "Reachable"},
        "status": {**names, "conditions": conditions, "actualScale": 1, "desiredScale": 1},
    }
    ports = [{"name": f"http-{port}", "port": port} for port in (80, 443, 8012, 9090, 9091)]
    for suffix in ("", "-private"):
        backend = _build(number, "v1", "Service", name + suffix)
        backend["metadata"] |= template["metadata"]
        yield backend | {"spec": {"clusterIP": "None", "ports": ports}}


def _build_pod(number: int, version: int) -> Object:
    revision, names = _get_revision_name(number, version), ("kserve-container", "queue-proxy")
    pod = _build(number, "v1", "Pod", f"{revision}-deployment-0")
    pod["metadata"] |= _build_template(number, version)["metadata"]
    pod["metadata"]["labels"] |= {keys.REVISION: revision, "app": revision}
    env = [{"name": f"SERVING_SETTING_{index}", "value": revision} for index in range(20)]
    running = {"ready": True, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}
    return pod | {
        "spec": {"containers": [{"name": name, "image": name, "env": env} for name in names]},
        "status": {
            "phase": "Running",
            "conditions": _build_conditions("ContainersReady", "PodScheduled", "Ready"),
            "containerStatuses": [{"name": name, **running} for name in names],
        },
    }


def _get_revision_name(number: int, version: int) -> str:
    return f"{cluster.get_name(number)}-predictor-{version:05d}"


def _build_service(number: int, plan: str = PLAN, version: int = REVISIONS) -> Object:
    obj = _build(number, "serving.kserve.io/v1beta1", "InferenceService", cluster.get_name(number))
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": f"s3://models/iris/{version}"}
    obj["spec"] = {"predictor": {"model": model}}
    obj["metadata"]["annotations"] = {rollouts.PLAN_ANNOTATION: plan} if plan else {}
    obj["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] = json.dumps(
        obj
    )
    latest = _get_revision_name(number, version)
    fields = ("latestCreatedRevision", "latestReadyRevision", "latestRolledoutRevision")
    traffic = [{"latestRevision": True, "percent": 100, "revisionName": latest}]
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
