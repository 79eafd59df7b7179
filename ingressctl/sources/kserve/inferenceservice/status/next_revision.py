"""Predict the revision of a changed Knative Service when readiness is assumed.

Knative creates a numbered revision for each new template and points `latestRevision` targets at it
once it is ready. Predicting this lets users trace a canary before rolling it out. Without the
stored Knative Service, template changes cannot be detected. A split that pins the newest revision
is then treated as a change, because it would otherwise have no effect.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.drift import workloads
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions

READY_TYPES = ("Ready", "RoutesReady", "ConfigurationsReady")


def predict_status(scope: ServiceScope, component: str, desired: Raw) -> dict[str, Any] | None:
    """Return the status that the desired Knative Service would reach, or None.

    There is no prediction if the Service is unchanged, has another owner or has no ready revision.
    `workload_status` handles the first revision.
    """
    component_status = scope.get_component_status(component)
    if not scope.assumes_ready or not component_status.get("latestReadyRevision"):
        return None
    stored = scope.reader.get(ref_of(desired))
    if stored is not None and not scope.service.owner.controls(stored):
        return None
    knative_status = (stored or {}).get("status") or {}
    name = desired["metadata"]["name"]
    if stored is None:
        revision = _predict_from_component_status(name, desired, component_status)
    elif not workloads.has_desired_template(stored, desired):
        known = _iter_revision_names(knative_status, component_status)
        revision = names.build_revision_name(name, names.find_last_generation(name, known) + 1)
    elif desired["spec"]["traffic"] == (stored.get("spec") or {}).get("traffic"):
        return None
    else:
        revision = str(
            knative_status.get("latestReadyRevisionName") or component_status["latestReadyRevision"]
        )
    return {**knative_status, **build_ready_status(revision, desired)}


def _predict_from_component_status(
    name: str, desired: Raw, component_status: Mapping[str, Any]
) -> str:
    """Return the newest known revision, or the next one if the traffic block pins it."""
    last = names.find_last_generation(name, _iter_revision_names({}, component_status))
    newest = names.build_revision_name(name, last)
    pinned = {target.get("revisionName") for target in desired["spec"]["traffic"]}
    return names.build_revision_name(name, last + 1) if newest in pinned else newest


def _iter_revision_names(
    knative_status: Mapping[str, Any], component_status: Mapping[str, Any]
) -> Iterator[str]:
    for key in revisions.REVISION_FIELDS:
        yield str(component_status.get(key) or "")
    for key in ("latestCreatedRevisionName", "latestReadyRevisionName"):
        yield str(knative_status.get(key) or "")
    for target in (
        *(knative_status.get("traffic") or ()),
        *(component_status.get("traffic") or ()),
    ):
        yield str(target.get("revisionName") or "")


def build_ready_status(revision: str, desired: Raw) -> dict[str, Any]:
    """Return the status of a Knative Service once `revision` is ready."""
    return {
        "conditions": [{"type": kind, "status": "True"} for kind in READY_TYPES],
        "latestCreatedRevisionName": revision,
        "latestReadyRevisionName": revision,
        "traffic": [_resolve_target(target, revision) for target in desired["spec"]["traffic"]],
    }


def _resolve_target(target: Raw, revision: str) -> dict[str, Any]:
    return {**target, "revisionName": revision} if target.get("latestRevision") else dict(target)
