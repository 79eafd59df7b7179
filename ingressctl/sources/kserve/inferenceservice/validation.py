"""Validate a stored InferenceService, which may never have passed an admission webhook.

KServe's rules apply under every compatibility setting. The stricter rules of ingressctl do not,
because an object that KServe admitted may be serving traffic.
"""

from collections.abc import Iterator

from ingressctl.api import admission
from ingressctl.api.admission import FieldError, canaries, size
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS, MODE_ANNOTATION, InferenceService
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import route_limits
from ingressctl.api.switches import Switch
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import annotation_errors
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
    visibility,
)
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.routes import variant_validation
from ingressctl.sources.kserve.rollouts import target as rollout_target

_MODEL_NAME_PATHS = frozenset(f"spec.predictor.{key}.name" for key in ("model", *FRAMEWORKS))
"""Older KServe releases admitted these fields. They have no effect, so deployed services may keep
them."""


def find_errors(service: InferenceService, mode: str, reader: Reader) -> tuple[FieldError, ...]:
    """Return the errors that prevent applying the spec. Raises configmaps.ConfigError."""
    if exceeded := size.find_errors(service.raw):
        return exceeded
    if service.stopped:
        return ()
    errors = _check_kserve_rules(service, mode, reader.settings.controller.lacking)
    if errors and service.status.get("components"):
        errors = tuple(error for error in errors if error.path not in _MODEL_NAME_PATHS)
    check_split = _check_backend_count if mode == "Standard" else _check_revision_split
    return (
        errors
        or tuple(check_split(service, reader))
        or annotation_errors.find(service.raw, reader)
        or tuple(rollout_target.find_errors(service, mode))
        or variant_validation.find_errors(service, mode, reader)
    )


def find_later_errors(
    service: InferenceService, mode: str, reader: Reader
) -> tuple[FieldError, ...]:
    """Return the errors that leave a stored service running, but make KServe reject updates."""
    lacking = reader.settings.controller.lacking
    if _check_kserve_rules(service, mode, lacking):
        return ()  # `find_errors` has these
    return _check_kserve_rules(service, mode, lacking, is_stored=False)


def _check_kserve_rules(
    service: InferenceService, mode: str, lacking: Features, *, is_stored: bool = True
) -> tuple[FieldError, ...]:
    """Return the errors that KServe's webhook would find.

    Defaulting copies the whole spec, so it only runs where it can change the result.
    """
    annotated = service.annotations.get(MODE_ANNOTATION) or mode
    annotated = modes.normalize(annotated)
    if Feature.NEW_MODE_NAMES in lacking:  # the annotation may be a name that the release ignores
        annotated = modes.spell(mode, lacking)
    annotations = {**service.annotations, MODE_ANNOTATION: annotated}
    metadata = {"name": service.name, "annotations": annotations}
    obj = {**service.raw, "metadata": metadata, "status": None}
    if service.spec.predictor.workerSpec is None and not _validate(obj, lacking, is_stored):
        return ()
    defaulted = admission.default(obj, config={}, differs=_is_never_enabled, lacking=lacking)
    return _validate(defaulted, lacking, is_stored)


def _validate(obj: Raw, lacking: Features, is_stored: bool) -> tuple[FieldError, ...]:
    """Return KServe's errors, but allow canaries of a predictor with custom containers."""
    errors = admission.validate(
        obj,
        operation="create",
        config={},
        differs=_is_never_enabled,
        lacking=lacking,
        is_stored=is_stored,
    )
    return tuple(
        error
        for error in errors
        if error.message != canaries.MODEL_REQUIRED
        or not obj["spec"]["predictor"].get("containers")
    )


def _is_never_enabled(_switch: str) -> bool:
    return False


def _check_backend_count(service: InferenceService, reader: Reader) -> Iterator[FieldError]:
    """Report more canaries than an HTTPRoute rule has room for.

    Routes list only ready canaries, so the provider would notice only after all are deployed.
    """
    count, limit = len(service.canaries), route_limits.MAX_BACKEND_REFS
    if count < limit:
        return
    ingress = configuration.load_ingress(reader)
    unrouted = visibility.is_unexposed(service, ingress, reader)
    is_routed = not unrouted or in_cluster.select(service, reader).gateway
    traits = find_traits(deployment_modes.select_provider("Standard", ingress, reader), reader)
    if is_routed and traits.route_api == "HTTPRoute":
        yield FieldError(
            f"{count} canaries and the predictor need {count + 1} backendRefs; "
            f"an HTTPRoute rule allows at most {limit}",
            "spec.canary",
            f"use at most {limit - 1} canaries",
        )


def _check_revision_split(service: InferenceService, reader: Reader) -> Iterator[FieldError]:
    """Report a `canaryTrafficPercent` outside 0 to 100.

    KServe admits any percentage, but Knative rejects it once two revisions share traffic.
    """
    for name, component in service.components:
        percent = component.canaryTrafficPercent or 0
        if 0 <= percent <= 100 or not reader.is_enabled(Switch.VALIDATE_CANARY_PERCENT):
            continue
        if service.status.get("components", {}).get(name, {}).get("latestRolledoutRevision"):
            path = f"spec.{name}.canaryTrafficPercent"
            message = f"{path} must be between 0 and 100, it is {percent}"
            yield FieldError(
                message, path, "write a whole number from 0 to 100", Switch.VALIDATE_CANARY_PERCENT
            )
