"""Choose between editing `spec.canary` and `canaryTrafficPercent`."""

from ingressctl.api.admission import canary_fields
from ingressctl.api.annotations.keys import ABORTED_GENERATION
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.controllers import remedies
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.kserve.canary_edits import knative_mode, outage_edits, standard_mode
from ingressctl.sources.kserve.common import (
    deployment_modes,
    release_gaps,
    released_plans,
)
from ingressctl.sources.kserve.edit_rules import rules


def apply(obj: Raw, request: Request, *, stored: Raw, reader: Reader) -> Edit:
    """Return an edited copy of an InferenceService. Raises CanaryError."""
    if released_plans.is_released(stored, reader.settings):
        stored = outage_edits.drop_outdated(stored, reader)
    edit = _edit(obj, request, InferenceService(stored), reader)
    progress = rollouts.read_progress(stored)
    if request.action == "promote" and rollouts.has_plan_or_state(stored):
        edit = replace(edit, obj=rules.allow_promotion(edit.obj, stored, reader))
    overload = progress.describe_overload() if progress and request.action == "abort" else ""
    if overload and request.deployed is None and edit.obj.get("status") == stored["status"]:
        edit = replace(edit, obj=_mark_abort(edit.obj, stored))
    return replace(edit, warnings=(overload, *edit.warnings)) if overload else edit


def _mark_abort(obj: Raw, stored: Raw) -> Raw:
    """Annotate a service with the generation in which its canary is aborted.

    Without that, traffic would return only as fast as the stable version's pods start.
    """
    generation = get_generation(stored) + (obj["spec"] != stored["spec"])
    annotations = {**annotations_of(obj), ABORTED_GENERATION: str(generation)}
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def _edit(obj: Raw, request: Request, service: InferenceService, reader: Reader) -> Edit:
    controller = reader.settings.controller
    if service.canaries and controller.has(Feature.CANARY_FIELDS):
        edit = standard_mode.apply(obj, service, request, reader)
        if edit.obj["spec"] != obj["spec"]:
            edit = replace(edit, obj=canary_fields.complete(edit.obj))
        return edit if controller.has(Feature.CANARY_WEIGHTS) else _limit(edit, request, reader)
    try:
        mode = deployment_modes.resolve(service, reader)
    except configmaps.ConfigError as error:
        raise CanaryError(str(error), "correct the ConfigMap inferenceservice-config") from None
    remedy = remedies.offer(
        controller, *remedies.WAYS_TO_CANARY, "use canaryTrafficPercent in Knative mode"
    )
    if mode != "Knative" and not controller.has(Feature.CANARY_FIELDS):
        names = release_gaps.name_releases(Feature.CANARY_FIELDS, reader)
        raise CanaryError(
            f"spec.canary needs {names['since']}, and has no effect on {names['release']}",
            remedy,
        )
    if mode != "Knative":
        raise CanaryError(
            f"there is no canary: spec.canary is empty and the mode is {mode or 'unset'}",
            remedies.offer(controller, remedies.USE_CANARY, otherwise=remedy),
        )
    return knative_mode.apply(obj, service, request, reader)


def _limit(edit: Edit, request: Request, reader: Reader) -> Edit:
    """Adapt an edit to a controller that gives canaries no traffic. Raises CanaryError."""
    has_share = any(canary.trafficPercent for canary in InferenceService(edit.obj).canaries)
    if request.action == "set" and has_share:
        names = release_gaps.name_releases(Feature.CANARY_WEIGHTS, reader)
        raise CanaryError(
            f"{names['release']} sends no traffic to a canary in Standard mode, so the weight "
            f"would have no effect; that needs {names['since']}",
            release_gaps.CANARY_REMEDY,
        )
    return replace(edit, staged_canary="")  # there is no traffic to hand over
