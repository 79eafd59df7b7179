"""Split a predictor with a workerSpec into a head and its workers.

Both carry the service's generation in a label and find each other through headless Services named
after it, so that workers never join the head of another generation during an update.
"""

import math
from collections.abc import Mapping
from typing import NamedTuple

from ingressctl.api.formats import quantities
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.inferenceservice import workload as workloads
from ingressctl.sources.kserve.inferenceservice.errors import (
    ComponentError,
    build_invalid_predictor_error,
)
from ingressctl.sources.kserve.inferenceservice.podspec import pods, predictor_pod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.pods import names

GENERATION_LABEL = "isvc.generation"
ROLE_LABEL = "multinode/role"
EXECUTOR_ANNOTATION = "multinode/executor-backend"
WORKER_ROLLOUT = {"maxSurge": "100%", "maxUnavailable": "0%"}
"""The old workers keep running until all new ones are ready."""


class Topology(NamedTuple):
    """The number of nodes, including the head, and the GPUs of each."""

    nodes: int
    head_gpus: int
    worker_gpus: int


def split(scope: ServiceScope, head: Workload, runtime: Raw) -> tuple[Workload, Workload]:
    """Return the head and the workers. `runtime` is the runtime's spec. Raises ComponentError."""
    service = scope.service
    worker = _build_worker(scope, head, runtime["workerSpec"])
    pipeline, tensor = (
        int(head.raw["workerSpec"].get(size) or runtime["workerSpec"].get(size) or 1)
        for size in ("pipelineParallelSize", "tensorParallelSize")
    )
    if (runtime.get("annotations") or {}).get(EXECUTOR_ANNOTATION) == "mp":
        topology = Topology(pipeline, tensor, tensor)
    else:
        topology = compute_ray_topology(pipeline * tensor, _count_gpus(head), _count_gpus(worker))
    generation = str(service.raw["metadata"].get("generation") or 1)
    sizes = {"PIPELINE_PARALLEL_SIZE": pipeline, "TENSOR_PARALLEL_SIZE": tensor}
    is_mounted = head.annotations.get(names.SOURCE_URI, "").startswith(("pvc://", "oci://"))
    head_env = {
        **sizes,
        "RAY_NODE_COUNT": topology.nodes,
        "REQUEST_GPU_COUNT": topology.head_gpus,
        "MODEL_NAME": service.name,
        **({"MODEL_DIR": names.MODEL_PATH} if is_mounted else {}),
    }
    worker_env = {
        "RAY_NODE_COUNT": topology.nodes,
        "REQUEST_GPU_COUNT": topology.worker_gpus,
        **sizes,
        "ISVC_NAME": service.name,
        "HEAD_SVC": f"{service.name}-head-{generation}",
        "WORKER_SVC": f"{service.name}-workers-{generation}",
    }
    worker = replace(worker, replicas=topology.nodes - 1)
    return (
        _configure(head, head_env, topology.head_gpus, generation),
        _configure(worker, worker_env, topology.worker_gpus, generation),
    )


def _build_worker(scope: ServiceScope, head: Workload, runtime_workers: Raw) -> Workload:
    if pods.find_container(runtime_workers.get("containers") or (), names.WORKER) is None:
        raise build_invalid_predictor_error(
            f"failed to find {names.WORKER} in the workerSpec of the selected serving runtime"
        )
    merger = predictor_pod.ContainerMerger(scope.reader, head.pod_format.replaces_arguments)
    return workloads.build_workload(
        scope,
        head.component,
        head.raw,
        predictor_pod.build_worker_pod(runtime_workers, head.raw["workerSpec"], merger),
        name=f"{head.name}-worker",
        added_labels={},
        replicas=None,
    )


def compute_ray_topology(total: int, head_gpus: int, worker_gpus: int) -> Topology:
    """Spread `total` GPUs over nodes. A count of 0 is unspecified. Raises ComponentError."""
    if not worker_gpus:
        head_gpus = head_gpus or 1
        return Topology(max(total - head_gpus, 0) + 1, head_gpus, 1)
    nodes = math.ceil(total / worker_gpus)
    if nodes == 1 or head_gpus >= total:
        return Topology(1, total, 0)
    remainder = total - worker_gpus * (nodes - 1)
    if 0 < head_gpus < remainder:
        raise ComponentError(
            f"the model needs {total} GPUs, but the head has {head_gpus} and the workers have "
            f"{total - remainder}; request at least {remainder} GPUs for the head"
        )
    return Topology(nodes, head_gpus or remainder, worker_gpus)


def _find_gpu_type(work: Workload) -> str:
    """Return the GPU resource that the main container names, or NVIDIA's."""
    resources = work.pod.containers[0].get("resources") or {}
    named = {**(resources.get("limits") or {}), **(resources.get("requests") or {})}
    # Admission allows no extended resources other than GPUs in a multi-node predictor.
    return next((name for name in sorted(named) if "/" in name), "nvidia.com/gpu")


def _count_gpus(work: Workload) -> int:
    requests = (work.pod.containers[0].get("resources") or {}).get("requests") or {}
    return max(math.ceil(quantities.parse_quantity(requests.get(_find_gpu_type(work))) or 0), 0)


def _configure(
    work: Workload, env: Mapping[str, object], gpu_count: int, generation: str
) -> Workload:
    """Set the main container's variables and GPUs, and the generation label."""
    main, *others = work.pod.containers
    for name, value in env.items():
        main = pods.set_env_var(main, name, str(value))
    resources = dict(main.get("resources") or {})
    for part in ("limits", "requests"):
        resources[part] = {**(resources.get(part) or {}), _find_gpu_type(work): str(gpu_count)}
    pod = replace(work.pod, containers=({**main, "resources": resources}, *others))
    return replace(work, pod=pod, labels={**work.labels, GENERATION_LABEL: generation})


def build_worker_rollout(rollout: Raw) -> Raw:
    """Return the head's rollout fields, adjusted for the workers."""
    if rollout["strategy"].get("type") == "Recreate":
        return rollout
    return {**rollout, "strategy": {"type": "RollingUpdate", "rollingUpdate": WORKER_ROLLOUT}}


def build_services(head: Workload, worker: Workload) -> tuple[Raw, Raw]:
    """Return the headless Services of the head and of the workers."""
    return _build_service(head, head, "head", "head"), _build_service(
        head, worker, "workers", "worker"
    )


def _build_service(head: Workload, selected: Workload, infix: str, role: str) -> Raw:
    generation = head.labels[GENERATION_LABEL]
    named = replace(head, name=f"{head.service.name}-{infix}-{generation}")
    labels = {**head.labels, "app": head.app, ROLE_LABEL: role}
    spec = {
        "clusterIP": "None",
        "publishNotReadyAddresses": True,
        "selector": {"app": selected.app, GENERATION_LABEL: generation},
    }
    return {**named.build_skeleton("v1", "Service", labels, head.annotations), "spec": spec}
