"""Scale, protect and park the Revisions of a component that a rollout plan routes by name.

- A size overrides the revision's `min-scale`, and if it is capped, its `max-scale` too.
- Knative's garbage collector may delete any revision that no Route names, and recreates the latest
  one with its pods. So the revisions of an unfinished rollout are *protected*.
- With the HPA class, or without scale to zero, a revision keeps a pod after its traffic has gone.
  If another revision lacks room, it is *parked* at zero replicas until the rollout has ended.
- Knative's autoscaler keeps its last decision while a revision has no pod, and would apply it once
  the parking ends. So a revision is first *drained*: a short window lets that decision fall to 0.

Each call describes the whole desired state, so whatever it does not ask for is restored.

Parking sets an autoscaler class that nothing serves, which KEDA undoes. A size also overrides
`activation-scale`, and a revision with an initial scale of 0 keeps one pod until it has started.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from enum import Enum, auto

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import autoscaler_config, keys, revision_overrides
from ingressctl.api.knative.autoscaler_config import KPA, AutoscalerConfig
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.knative.names import build_deployment_name
from ingressctl.api.knative.revision_overrides import CLASS, MAX_SCALE, MIN_SCALE, ORIGINALS, PARKED
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.rollout_sizes import STOPPED, Scale
from ingressctl.api.refs import Raw, Ref, annotations_of, is_terminating, labels_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_REVISION, POD
from ingressctl.core.results.outcome import Patch
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import names, pod_health

_SHORTEST_WINDOW = "6s"


class Upkeep(Value, frozen=True):
    """A rollout's requirements for a component's revisions. The default has none."""

    scales: Mapping[str, Scale | None] = {}
    """The size of each revision that needs one. None, and other revisions, get their own size."""
    unchanged: Collection[str] = ()
    """The revisions that keep their current size instead, unless `scales` has one."""
    keeps_all_sizes: bool = False
    """Whether every revision counts as `unchanged`."""
    protected: Collection[str] = ()
    """The revisions that the garbage collector must not delete."""
    used: Collection[str] = ()
    """The revisions that have traffic or are meant to get some. They are never parked."""
    unstarted: str = ""
    """A canary that Knative has given up on before it had a ready pod."""
    loading: str = ""
    """Such a canary whose pod still loads. It is taken from its autoscaler, which would stop it."""
    needs_room: bool = False
    """Whether to park the unused revisions that still have pods."""
    keeps_parked: bool = False
    """Whether the unused revisions that are already parked stay so."""


def build_patches(scope: ServiceScope, component: str, upkeep: Upkeep) -> Iterator[Patch]:
    """Yield the patches of the component's Revisions, PodAutoscalers and Deployments."""
    if not scope.reader.snapshot.is_live:
        return
    service = scope.service
    labels = {keys.SERVICE: service.object_name(component)}
    revisions = scope.reader.list(KNATIVE_REVISION, service.namespace, labels)
    listed = scope.reader.list(POD, service.namespace, labels) if revisions else ()
    pods = list(filter(pod_health.is_active, listed))
    for revision in revisions:
        if labels_of(revision).get(names.SERVICE_LABEL) == service.name and not is_terminating(
            revision
        ):
            yield from _patch_revision(scope, revision, pods, upkeep)


def restore(scope: ServiceScope, components: Iterable[str]) -> Iterator[Patch]:
    """Yield the patches that remove everything which a rollout has set on these components."""
    for component in components:
        yield from build_patches(scope, component, Upkeep())


def get_minimum(scope: ServiceScope, name: str) -> int:
    """Return the minimum size that a rollout has given to a revision, or 0."""
    revision = scope.reader.get(scope.build_ref(KNATIVE_REVISION, name)) if name else None
    for obj in (revision, _get_autoscaler(scope, name)) if revision else ():
        if MIN_SCALE in revision_overrides.read_originals(obj):
            return Annotations(annotations_of(obj)).get_int("min-scale", 0)
    return 0


def count_desired(revision: Raw) -> int:
    """Return the size that a revision's autoscaler has chosen."""
    return int(get_mapping(revision, "status").get("desiredReplicas") or 0)


def load_config(scope: ServiceScope) -> AutoscalerConfig:
    """Return the autoscaler's settings. Knative's webhook refuses invalid ones."""
    namespace = scope.reader.settings.knative_namespace
    stored = scope.reader.get(Ref(*CONFIG_MAP, namespace, autoscaler_config.NAME))
    with suppress(ConfigError):
        return autoscaler_config.parse(get_mapping(stored, "data"))
    return AutoscalerConfig()


def is_parked(scope: ServiceScope, name: str) -> bool:
    """Return whether a revision's PodAutoscaler has the class that no autoscaler serves."""
    return bool(name) and revision_overrides.is_parked(_get_autoscaler(scope, name))


class _Action(Enum):
    """The change to make to a revision's overrides."""

    PARK = auto()
    HOLD = auto()
    """It is parked, but keeps its pods."""
    DRAIN = auto()
    SIZE = auto()
    """It gets its entry of `Upkeep.scales`, or else its own size."""
    KEEP = auto()


def _select_action(
    scope: ServiceScope, revision: Raw, scaled: Raw, pods: list[Raw], upkeep: Upkeep
) -> _Action:
    name, is_unused = ref_of(revision).name, _is_unused(revision, upkeep)
    if upkeep.scales.get(name) == STOPPED:
        return _Action.PARK
    if name == upkeep.loading:
        return _Action.HOLD
    if revision_overrides.is_parked(scaled):
        return _Action.PARK if is_unused and upkeep.keeps_parked else _Action.SIZE
    if is_unused and upkeep.needs_room and (pods or _count_replicas(scope, revision)):
        return _Action.DRAIN if _is_measured(scope, revision, pods) else _Action.PARK
    if name in upkeep.scales:
        return _Action.SIZE
    # A retired revision would grow again: to its own minimum until Knative has noticed that no
    # Route names it, and to its last load until its autoscaler has seen it idle.
    is_retired = is_unused and bool(upkeep.used) and ORIGINALS in annotations_of(scaled)
    is_leaving = is_retired and (_is_reachable(revision) or _is_measured(scope, revision, pods))
    is_kept = upkeep.keeps_all_sizes or name in upkeep.unchanged or is_leaving
    return _Action.KEEP if is_kept else _Action.SIZE


def _patch_revision(
    scope: ServiceScope, revision: Raw, all_pods: list[Raw], upkeep: Upkeep
) -> Iterator[Patch]:
    """Yield the patches of one Revision, its PodAutoscaler and its Deployment."""
    name = ref_of(revision).name
    scaled = _select_scaled_object(scope, revision, all_pods)
    pods = [pod for pod in all_pods if labels_of(pod).get(keys.REVISION) == name]
    action, scale = _select_action(scope, revision, scaled, pods, upkeep), upkeep.scales.get(name)
    is_released = revision_overrides.is_parked(scaled) and action is not _Action.PARK
    is_wanted = name in upkeep.used or revision_overrides.needs_first_pod(scaled)
    if is_released and is_wanted and not pods:
        yield _scale(scope, name, 1)  # first, because only the class shows that this is needed

    overrides = _build_overrides(scope, scaled, action, scale)
    patches = list(_annotate(scope, revision, scaled, overrides, name in upkeep.protected))
    yield from patches

    if action is _Action.PARK:
        # Until the PodAutoscaler has its new class, Knative would scale the Deployment up again.
        if is_parked(scope, name) and (pods or _count_replicas(scope, revision)):
            yield _scale(scope, name, 0)
    elif scale and name == upkeep.unstarted and not patches:
        minimum = max(scale.pods, 1)  # which Knative no longer applies
        if _count_replicas(scope, revision) > minimum:
            yield _scale(scope, name, minimum)


def _build_overrides(
    scope: ServiceScope, scaled: Raw, action: _Action, scale: Scale | None
) -> dict[str, str | None] | None:
    """Return the annotations that replace the user's, or None to keep the current ones."""
    if action in (_Action.PARK, _Action.HOLD):
        return {CLASS: PARKED}
    if action is _Action.DRAIN:
        own = Annotations(annotations_of(revision_overrides.restore(scaled)))
        hurry = {own.get_key("window"): _SHORTEST_WINDOW, own.get_key("scale-down-delay"): "0s"}
        return {**_build_scale(scope, scaled, Scale(0, maximum=1)), **hurry}
    return None if action is _Action.KEEP else _build_scale(scope, scaled, scale)


def _annotate(
    scope: ServiceScope,
    revision: Raw,
    scaled: Raw,
    overrides: Mapping[str, str | None] | None,
    is_protected: bool,
) -> Iterator[Patch]:
    protection = revision_overrides.diff_protection(revision, is_needed=is_protected)
    changes = {ref_of(revision): protection}
    if scaled and overrides is not None:
        scaling = revision_overrides.diff_overrides(scaled, overrides)
        changes.setdefault(ref_of(scaled), {}).update(scaling)
    if autoscaler := _get_autoscaler(scope, ref_of(revision).name):
        has_overrides = ORIGINALS in annotations_of(scaled) if overrides is None else overrides
        is_sized = ref_of(scaled) == ref_of(autoscaler) and bool(has_overrides)
        marks = revision_overrides.diff_sized_mark(autoscaler, is_needed=is_sized)
        changes.setdefault(ref_of(autoscaler), {}).update(marks)
    for ref, changed in changes.items():
        if changed:
            yield Patch(ref, {"metadata": {"annotations": changed}})


def _is_unused(revision: Raw, upkeep: Upkeep) -> bool:
    """Return whether neither the rollout nor a Route of the user's own needs a revision."""
    routes = set(filter(None, annotations_of(revision).get(keys.ROUTES, "").split(",")))
    if routes - {labels_of(revision).get(keys.SERVICE)}:
        return False
    return ref_of(revision).name not in upkeep.used


def _is_reachable(revision: Raw) -> bool:
    return labels_of(revision).get(keys.ROUTING_STATE) == "active"


def _is_measured(scope: ServiceScope, revision: Raw, pods: list[Raw]) -> bool:
    """Return whether Knative's autoscaler still requests pods for a revision, but may cease to."""
    config = load_config(scope)
    own = Annotations(annotations_of(revision_overrides.restore(revision)))
    if not config.enable_scale_to_zero or (own.get("class") or config.pod_autoscaler_class) != KPA:
        return False
    return bool(pod_health.observe(pods).ready) and count_desired(revision) > 0


def _count_replicas(scope: ServiceScope, revision: Raw) -> int:
    """Return the replicas that a revision requests, even if its pods were refused.

    A refused pod would take the next free capacity. Beside KServe, Deployments are not read, and
    only the Revision shows such a refusal.
    """
    if deployment := scope.reader.get(_build_deployment_ref(scope, ref_of(revision).name)):
        return int(get_mapping(deployment, "spec").get("replicas") or 0)
    ready = conditions.get_condition(get_mapping(revision, "status"), "Ready")
    return count_desired(revision) if ready.get("reason") == "FailedCreate" else 0


def _build_deployment_ref(scope: ServiceScope, revision: str) -> Ref:
    return scope.build_ref(DEPLOYMENT, build_deployment_name(revision))


def _scale(scope: ServiceScope, revision: str, replicas: int) -> Patch:
    return Patch(_build_deployment_ref(scope, revision), {"spec": {"replicas": replicas}}, "scale")


def _build_scale(scope: ServiceScope, scaled: Raw, scale: Scale | None) -> dict[str, str | None]:
    """Return the overrides for a size, with those that Knative needs beside it."""
    if scale is None:
        return {}
    own, pods = Annotations(annotations_of(revision_overrides.restore(scaled))), scale.pods
    overrides: dict[str, str | None] = {MIN_SCALE: str(pods)}
    if scale.is_capped:
        overrides[MAX_SCALE] = str(pods)
    elif scale.maximum is not None:
        overrides[MAX_SCALE] = str(scale.maximum)
    if own.get("activation-scale"):  # it is a second minimum, which Knative compares with both
        overrides[own.get_key("activation-scale")] = None
    if own.get_int("initial-scale", load_config(scope).initial_scale) > pods > 0:
        overrides[own.get_key("initial-scale")] = str(pods)  # the others may not fit
    return overrides


def _select_scaled_object(scope: ServiceScope, revision: Raw, pods: list[Raw]) -> Raw:
    """Return the object whose annotations scale a revision, or {} if it does not exist yet.

    From 1.21, Knative copies the Revision's to the PodAutoscaler. Earlier releases copy them to the
    pods instead, which an edit would restart. So the Revision is used only if its pods show that.
    """
    if ORIGINALS in annotations_of(revision) or scope.reader.settings.replaces_serving:
        return revision
    autoscaler = _get_autoscaler(scope, ref_of(revision).name)
    if revision_overrides.is_reverted(autoscaler):  # Knative was upgraded, and the pods are older
        return revision
    is_copied_to_pods = any(MIN_SCALE in annotations_of(pod) for pod in pods)
    is_evident = bool(pods) and MIN_SCALE in annotations_of(revision) and not is_copied_to_pods
    return revision if is_evident and ORIGINALS not in annotations_of(autoscaler) else autoscaler


def _get_autoscaler(scope: ServiceScope, name: str) -> Raw:
    return scope.reader.get(scope.build_ref(POD_AUTOSCALER.identity, name)) or {}
