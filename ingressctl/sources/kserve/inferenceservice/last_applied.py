"""Reconstruct the routing fields of the last applied spec from the status and the workloads.

Routes served over xDS are not stored in the cluster. A controller that starts while a spec is
invalid needs this reconstruction to configure new gateway pods.
"""

from __future__ import annotations

from typing import Any

from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    InferenceService,
)
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.world import Reads
from ingressctl.sources.kserve.common import claim_priority


def reconstruct(service: InferenceService, reads: Reads) -> InferenceService | None:
    """Return the service as it was last routed, or None if that cannot be determined."""
    deployed = service.status.get("components") or {}
    canaries = _recorded_canaries(service)
    predictor_name = _find_predictor_name(service, canaries, reads)
    if "predictor" not in deployed or predictor_name is None:
        return None
    timeouts = {name: component.timeout for name, component in service.components}
    spec: dict[str, Any] = {name: {"timeout": timeouts.get(name)} for name in deployed}
    spec["predictor"]["name"] = predictor_name
    spec["canary"] = canaries
    labels = dict(service.labels)
    if not claim_priority.has_public_url(service.raw, reads):  # a rejected edit publishes nothing
        labels |= dict.fromkeys((KSERVE_VISIBILITY, KNATIVE_VISIBILITY), CLUSTER_LOCAL)
    metadata = {**service.raw["metadata"], "labels": labels}
    return InferenceService({**service.raw, "metadata": metadata, "spec": spec})


def _recorded_canaries(service: InferenceService) -> list[Raw]:
    canaries: list[Raw] = []
    remaining = 100
    for item in service.status.get("canaryStatuses") or ():
        percent = min(max(item.get("trafficPercent") or 0, 0), remaining)
        remaining -= percent
        canaries.append({"trafficPercent": percent, "predictor": {"name": item.get("name")}})
    return canaries


def _find_predictor_name(
    service: InferenceService, canaries: list[Raw], reads: Reads
) -> str | None:
    """Derive spec.predictor.name from the Services or Knative Services that exist."""
    names = {
        ref.name.removeprefix(service.name).removesuffix("-predictor").removeprefix("-")
        for ref in map(ref_of, reads.owned(service.owner))
        if ref.kind == "Service" and ref.name != service.name and ref.name.endswith("-predictor")
    }
    names -= {canary["predictor"]["name"] for canary in canaries}
    return names.pop() if len(names) == 1 else None
