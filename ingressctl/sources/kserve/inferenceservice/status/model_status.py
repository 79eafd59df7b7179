"""Report a failed download or a crashing server in the component's condition and in modelStatus."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.kinds import POD
from ingressctl.core.results.outcome import Event
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import (
    COMPONENT_LABEL,
    ISVC_LABEL,
    Workload,
)
from ingressctl.sources.kserve.pods import download_failures, names
from ingressctl.sources.kserve.pods.download_failures import DownloadFailure

REASON = "ModelLoadFailed"
CANARIES_READY = "CanaryPredictorReady"
BLOCKED = "BlockedByFailedLoad"
INVALID = "InvalidSpec"


def update(scope: ServiceScope, result: ComponentsResult, work: Workload) -> None:
    """Update the status from the component's pods. Call after its Ready condition is set.

    A component whose previous pods still serve stays ready.
    """
    can_see_pods = _can_see_pods(scope)
    was_invalid = get_mapping(scope.draft.fields, "modelStatus").get("transitionStatus") == INVALID
    if not (can_see_pods or was_invalid):
        return
    is_ready = readiness.is_ready(work.component, scope.draft.conditions)
    counts_crashes = not is_ready or _is_updating(scope, work)
    found = _find_failed_pod(scope, work, counts_crashes=counts_crashes) if can_see_pods else None
    if work.component == "predictor":
        _update_model_status(scope, found, is_ready=is_ready)
    if found is None:
        return
    text = f"{found[1].subject} failed: {found[1].message}"
    if is_ready:
        result.events.append(Event("Warning", REASON, text, topic=REASON))
    else:
        scope.draft.conditions.set(readiness.READY[work.component], "False", REASON, text)


def update_canaries(scope: ServiceScope, canaries: Iterable[Workload]) -> None:
    """Name a failed download as the reason that the canaries are not ready."""
    if not _can_see_pods(scope) or scope.draft.conditions.is_true(CANARIES_READY):
        return
    for work in canaries:
        if found := _find_failed_pod(scope, work, counts_crashes=True):
            text = f"{found[1].subject} of {work.name} failed: {found[1].message}"
            scope.draft.conditions.set(CANARIES_READY, "False", REASON, text)
            return


def _can_see_pods(scope: ServiceScope) -> bool:
    return "workloads" in scope.reader.settings.write and POD not in scope.reader.settings.absent


def _is_updating(scope: ServiceScope, work: Workload) -> bool:
    """Return whether a Standard-mode Deployment still has pods of an earlier template.

    Otherwise a crashing pod beside ready ones does not mean that the model cannot be loaded.
    """
    deployment = scope.get_deployment(work.name) if scope.is_standard else {}
    return workload_progress.count_old_pods(deployment) > 0


def _find_failed_pod(
    scope: ServiceScope, work: Workload, *, counts_crashes: bool
) -> tuple[str, DownloadFailure] | None:
    """Return the name and failure of a pod that cannot load the current storageUri."""
    uri = work.annotations.get(names.SOURCE_URI)
    if uri is None and not work.raw.get("storageUris") and not counts_crashes:
        return None
    labels = {ISVC_LABEL: scope.service.name, COMPONENT_LABEL: work.component}
    if scope.is_standard:
        labels["app"] = work.app
    for pod in scope.reader.list(POD, scope.service.namespace, labels):
        failure = download_failures.find_failure(pod)
        if failure is None or (failure.is_crash and not counts_crashes):
            continue
        if annotations_of(pod).get(names.SOURCE_URI) == uri:
            return ref_of(pod).name, failure
    return None


def _update_model_status(
    scope: ServiceScope, found: tuple[str, DownloadFailure] | None, *, is_ready: bool
) -> None:
    """Record a failure, or the recovery from an earlier one."""
    stored: Raw = scope.draft.fields.get("modelStatus") or {}
    if found is None and stored.get("transitionStatus") not in (BLOCKED, INVALID, "InProgress"):
        return
    status = {key: value for key, value in stored.items() if key != "lastFailureInfo"}
    transition, target = ("UpToDate", "Loaded") if is_ready else ("InProgress", "Loading")
    if found is not None:
        pod, failure = found
        transition, target = BLOCKED, "FailedToLoad"
        status["lastFailureInfo"] = {
            "reason": REASON,
            "message": failure.message,
            "exitCode": failure.exit_code,
            "location": pod,
        }
    states = {"activeModelState": "Loaded" if is_ready else "", "targetModelState": target}
    scope.draft.fields["modelStatus"] = {**status, "transitionStatus": transition, "states": states}
