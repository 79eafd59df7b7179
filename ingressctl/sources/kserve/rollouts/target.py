"""Select the canary that a rollout plan controls, and override its weight."""

from ingressctl.api.admission import FieldError
from ingressctl.api.formats.digests import hash_value
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollout_plans import Plan, PlanError
from ingressctl.api.kserve.rollout_waits import Reason, Shortage, Wait
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, PLAN_PATH, Progress, read_progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import control_annotations
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_MODEL_FIELDS = (
    "storageUri uri storage modelFormat runtime runtimeVersion image command args env "
    "envFrom volumes"
).split()
"""The fields behind `Progress.revision`. A change would restart the stored rollouts."""


def find_errors(service: InferenceService, mode: str) -> tuple[FieldError, ...]:
    """Return the error in the service's plan, if it has one."""
    if PLAN_ANNOTATION not in service.annotations:
        return ()
    try:
        select_canary(service, mode, rollout_plans.parse(service.annotations[PLAN_ANNOTATION]))
    except PlanError as error:
        return (FieldError(f"invalid rollout plan: {error}", PLAN_PATH, error.remedy),)
    return ()


def select_canary(service: InferenceService, mode: str, plan: Plan) -> str:
    """Return the canary or Knative component, or "" if there is none. Raises PlanError."""
    if control_annotations.is_external(service.raw):
        problem = f"{control_annotations.WEIGHTS} gives the weights to another controller"
        raise PlanError("", problem, "remove one of the two annotations")
    if mode != "Standard":
        return _require_known(plan.component, [name for name, _ in service.components])
    weights = {item.predictor.name or "": item.trafficPercent for item in service.canaries}
    if not weights or (plan.canary and plan.canary == service.spec.predictor.name):
        return ""  # the plan may stay in place after a promotion
    if not plan.canary and len(weights) > 1:
        remedy = f"set it to one of: {', '.join(weights)}"
        raise PlanError("canary", "it is required when there are several canaries", remedy)
    name = _require_known(plan.canary or next(iter(weights)), list(weights))
    others, final = sum(weights.values()) - weights[name], plan.steps[-1].weight
    if final + others > 100:
        raise PlanError(
            f"steps[{len(plan.steps) - 1}].weight",
            f"{final} and the other canaries' {others} add up to more than 100",
            f"use at most {100 - others}, or lower their trafficPercent",
        )
    return name


def _require_known(name: str, known: list[str]) -> str:
    if name not in known:
        raise PlanError("canary", f"unknown canary {name!r}", f"use one of: {', '.join(known)}")
    return name


def list_followers(service: InferenceService, canary: str) -> list[str]:
    """Return the Knative components that call the canary, and so are released together with it."""
    return [name for name, _ in service.components[1:]] if canary == "predictor" else []


def wait_for_follower(name: str, shortage: Shortage | None = None) -> Wait:
    """Return the wait for a transformer or explainer that is released with the canary."""
    subject = f"the new {name}, which is released together with the model"
    return Wait(Reason.COMPONENT, f"{subject}: {shortage}" if shortage else subject)


def get_spec(service: InferenceService, mode: str, canary: str) -> Raw:
    """Return the spec of a canary's predictor or of a Knative component, or {} if there is none."""
    if mode != "Standard":
        return get_mapping(service.raw, "spec", canary)
    entries = list_items(service.raw.get("spec"), "canary")
    return next((entry["predictor"] for entry in entries if _get_name(entry) == canary), {})


def find_full_canary(obj: Raw) -> str:
    """Return the name of the canary to which a spec gives all traffic, or ""."""
    entries = list_items(obj.get("spec"), "canary")
    full = (entry for entry in entries if entry.get("trafficPercent") == FULL_PERCENT)
    return get_text(next(full, None), "predictor", "name")


def compute_revision(service: InferenceService, mode: str, canary: str, plan: Plan) -> str:
    """Hash the canary's own spec. Scaling it or applying admission defaults keeps the hash."""
    component = predictor_pod.normalize(get_spec(service, mode, canary))
    parts = (
        component,
        component.get("model") or component.get("art") or {},
        *(component.get("storageUris") or ()),
        *(component.get("containers") or ()),
        *(component.get("initContainers") or ()),
    )
    model = [{key: part[key] for key in _MODEL_FIELDS if part.get(key)} for part in parts]
    return hash_value([canary, plan.attempt, model])


def with_weight(service: InferenceService, mode: str, canary: str, weight: int) -> InferenceService:
    """Return a view of the service in which the canary has this percentage."""
    spec = dict(service.raw.get("spec") or {})
    if mode == "Standard":
        spec["canary"] = [
            {**item, "trafficPercent": weight} if _get_name(item) == canary else item
            for item in spec.get("canary") or ()
        ]
    elif canary in dict(service.components):
        spec[canary] = {**spec.get(canary, {}), "canaryTrafficPercent": weight}
    return service.with_raw({**service.raw, "spec": spec})


def apply_weight(scope: ServiceScope, progress: Progress) -> ServiceScope:
    """Return the scope in which the canary has the weight of a progress."""
    service = with_weight(scope.service, scope.mode, progress.canary, progress.weight)
    return replace(scope, service=service)


def with_stored_weight(service: InferenceService, mode: str) -> InferenceService:
    """Apply the last recorded weight, for a service whose plan is not being evaluated."""
    progress = read_progress(service.raw)
    return with_weight(service, mode, progress.canary, progress.weight) if progress else service


def build_names(service: InferenceService, canary: str, stable: str) -> dict[str, str]:
    """Return the values of the placeholders in gate queries."""
    names = {"namespace": service.namespace, "name": service.name}
    return {**names, "canary": canary, "stable": stable}


def _get_name(canary: Raw) -> object:
    return (canary.get("predictor") or {}).get("name")
