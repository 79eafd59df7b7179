"""Complete an InferenceService's pod when it is created, as KServe's pod webhook does."""

from collections.abc import Mapping

import orjson

from ingressctl.api.kserve.config import pod_config
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.pod_mutation import Fetched, PodMutation
from ingressctl.sources.kserve.pods import (
    agent,
    ca_bundle,
    istio_cni,
    metrics,
    names,
    security,
    storage,
)
from ingressctl.sources.kserve.pods.context import NotFetchedError, PodContext, PodError
from ingressctl.sources.kserve.pods.editing import PodSpec

MAX_SPEC_BYTES = 1536 * 1024
"""The webhook sees a pod before etcd refuses it for its size."""

ACCELERATOR_ANNOTATION = "serving.kserve.io/gke-accelerator"
ACCELERATOR_SELECTOR = "cloud.google.com/gke-accelerator"


def mutate(pod: Raw, *, snapshot: Snapshot, settings: Settings, fetched: Fetched) -> PodMutation:
    """Return the completed pod. Pods of other workloads are returned unchanged."""
    if names.SERVICE_LABEL not in labels_of(pod) or not (pod.get("spec") or {}).get("containers"):
        return PodMutation(pod)
    reader = Reader(snapshot, settings, providers={})
    context = PodContext(ref_of(pod).namespace, annotations_of(pod), reader, fetched)
    try:
        completed = _complete(pod, context)
        copies = ca_bundle.list_copies(completed["spec"], context)
    except NotFetchedError as error:
        return PodMutation(pod, needs=error.refs)
    except (PodError, ConfigError) as error:
        return PodMutation(pod, refusal=str(error))
    return PodMutation(pod if completed == pod else completed, applies=copies)


def _complete(original: Raw, context: PodContext) -> Raw:
    if not context.reader.is_enabled(Switch.DEFAULT_AGENT_CONFIG):
        _require_complete_config(context)
    serialized = orjson.dumps(original["spec"])
    if len(serialized) > MAX_SPEC_BYTES:
        raise PodError(f"spec has {len(serialized):,} bytes; the limit is {MAX_SPEC_BYTES:,}")
    spec = orjson.loads(serialized)
    metadata = {**original["metadata"], "annotations": dict(context.annotations)}
    pod = {**original, "metadata": metadata, "spec": spec}
    _select_accelerator(spec, context.annotations)
    storage.add_storage_uri(spec, context)
    agent.add_agent(pod, context)
    storage.add_oci_uri(spec, context)
    istio_cni.set_initializer_user(spec, context.annotations)
    if context.reader.is_enabled(Switch.RESTRICTED_POD_SECURITY):
        security.restrict_injected_containers(spec)
    metrics.add_annotations(pod, context)
    return pod


def _require_complete_config(context: PodContext) -> None:
    """Refuse every pod, as KServe does, if a key of the agent lacks a quantity."""
    for model in (pod_config.AgentConfig, pod_config.LoggerConfig, pod_config.BatcherConfig):
        key = pod_config.KEYS[model]
        if context.read_config(key) is not None and not context.load_config(model).is_complete:
            raise PodError(
                f'failed to parse resource configuration for "{key}": quantities must match the '
                "regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"
            )


def _select_accelerator(spec: PodSpec, annotations: Mapping[str, str]) -> None:
    """Schedule a pod that needs a GPU on GKE nodes with the annotated accelerator."""
    accelerator = annotations.get(ACCELERATOR_ANNOTATION)
    limits = ((item.get("resources") or {}).get("limits") or {} for item in spec["containers"])
    if accelerator is not None and any("nvidia.com/gpu" in item for item in limits):
        spec["nodeSelector"] = {
            **(spec.get("nodeSelector") or {}),
            ACCELERATOR_SELECTOR: accelerator,
        }
