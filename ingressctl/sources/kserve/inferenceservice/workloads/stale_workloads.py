"""Find the stale workloads of an InferenceService.

KServe deletes only predictors that are neither the stable one nor a canary. Compatibility switches
extend this to other workloads. Only objects that the service controls are considered.
"""

from collections.abc import Collection

from ingressctl.api.kserve.derived_names import CLUSTER_IP_SUFFIX
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, Ref, is_alias, kind_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import (
    COLLECTOR,
    DEPLOYMENT,
    HPA,
    KNATIVE_SERVICE,
    SCALED_OBJECT,
    SERVICE,
)
from ingressctl.core.source import scaling
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import COMPONENT_LABEL, ISVC_LABEL
from ingressctl.sources.kserve.inferenceservice.workloads.builders import multi_node

KINDS = (DEPLOYMENT, SERVICE, KNATIVE_SERVICE, COLLECTOR, *scaling.KINDS)


def list_stale(
    scope: ServiceScope, desired: Collection[Ref], kept: Collection[str]
) -> tuple[Ref, ...]:
    """Return the owned workloads that are neither desired nor named in `kept`."""
    found = [
        ref_of(obj)
        for obj in scope.reader.owned(scope.service.owner, but=desired)
        if _is_workload(obj)
        and ref_of(obj).name not in (*kept, f"{scope.service.name}{CLUSTER_IP_SUFFIX}")
        and _can_prune(obj, scope)
        and _can_prune_autoscaler(obj, desired, scope)
    ]
    return tuple(sorted(found))


def list_all(scope: ServiceScope) -> tuple[Ref, ...]:
    """Return all owned workloads, for deletion when the service is stopped."""
    return tuple(
        sorted(ref_of(obj) for obj in scope.reader.owned(scope.service.owner) if _is_workload(obj))
    )


def _is_workload(obj: Raw) -> bool:
    kind = kind_of(obj)
    return kind in KINDS and not (kind == SERVICE and is_alias(obj))


def _can_prune(obj: Raw, scope: ServiceScope) -> bool:
    reader = scope.reader
    if reader.is_enabled(Switch.KEEP_MULTINODE_WORKERS) and _is_used_by_old_nodes(obj, scope):
        return False
    if reader.is_enabled(Switch.PRUNE_STALE_WORKLOADS):
        return True
    labels = labels_of(obj)
    return (
        scope.is_standard
        and kind_of(obj) != KNATIVE_SERVICE
        and labels.get(ISVC_LABEL) == scope.service.name
        and labels.get(COMPONENT_LABEL) == "predictor"
    )


def _can_prune_autoscaler(obj: Raw, desired: Collection[Ref], scope: ServiceScope) -> bool:
    """Return whether the switches allow deleting a stale autoscaler. Other kinds always pass.

    KServe leaves a removed canary's autoscaler behind. After a class change it also leaves the old
    autoscaler, unless that is an HPA that no ScaledObject replaces.
    """
    ref = ref_of(obj)
    if ref.group_kind not in scaling.KINDS:
        return True
    if all(other.name != ref.name for other in desired):
        is_predictor = labels_of(obj).get(COMPONENT_LABEL, "predictor") == "predictor"
        return not is_predictor or scope.reader.is_enabled(Switch.PRUNE_CANARY_AUTOSCALERS)
    replaced = ref._replace(group=SCALED_OBJECT[0], kind=SCALED_OBJECT[1]) in desired
    return scope.reader.is_enabled(Switch.PRUNE_REPLACED_AUTOSCALERS) or (
        ref.group_kind == HPA and not replaced
    )


def _is_used_by_old_nodes(obj: Raw, scope: ServiceScope) -> bool:
    """Return whether this is the headless Service of a generation that may still have pods."""
    service = scope.service
    if service.spec.predictor.workerSpec is None or multi_node.ROLE_LABEL not in labels_of(obj):
        return False
    head = service.object_name("predictor")
    refs = (Ref(*DEPLOYMENT, service.namespace, name) for name in (head, f"{head}-worker"))
    generation = labels_of(obj).get(multi_node.GENERATION_LABEL)
    return any(
        labels_of(stored).get(multi_node.GENERATION_LABEL) == generation or _is_rolling(stored)
        for stored in filter(None, map(scope.reader.get, refs))
    )


def _is_rolling(deployment: Raw) -> bool:
    status = deployment.get("status") or {}
    return not is_observed(deployment) or status.get("replicas") != status.get("updatedReplicas")
