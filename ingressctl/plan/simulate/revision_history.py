"""Supply the history that a Knative canary or a rollout plan needs when the base is a manifest."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_list, get_mapping, omit_empty, omit_keys
from ingressctl.api.knative import names
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, annotations_of, kind_of, ref_of
from ingressctl.plan.manifests import overlay
from ingressctl.reconcile.resources import kinds

_EARLIER_MODEL = {"name": "earlier-model", "emptyDir": {"medium": "Memory"}}
"""A volume that gives a component another model's identity, and changes nothing that is checked."""


def needs_history(before: Raw | None, after: Raw) -> bool:
    """Return whether either version of a manifest has a canary or a rollout plan."""
    if before is None or overlay.is_live(before) or overlay.is_live(after):
        return False
    return _depends_on_history(before) or _depends_on_history(after)


def _depends_on_history(obj: Raw) -> bool:
    if kind_of(obj) != kinds.INFERENCE_SERVICE:
        return False
    return rollouts.PLAN_ANNOTATION in annotations_of(obj) or any(list_canaries(obj))


def assume_stable_revision(obj: Raw) -> Raw:
    """Give each component that already has a canary a first, fully rolled out revision."""
    fields = ("latestCreatedRevision", "latestReadyRevision", "latestRolledoutRevision")
    components = {
        name: dict.fromkeys(fields, names.build_revision_name(f"{ref_of(obj).name}-{name}"))
        for name in list_canaries(obj)
    }
    return {**obj, "status": {"components": components}} if components else obj


def build_predecessor(obj: Raw) -> Raw:
    """Return a service as it was before its canaries: with other models, which are unknown."""
    spec = dict(obj["spec"])
    for name in list_canaries(obj):
        volumes = [*get_list(spec[name], "volumes"), _EARLIER_MODEL]
        spec[name] = {**omit_keys(spec[name], "canaryTrafficPercent"), "volumes": volumes}
    return {**omit_keys(obj, "status"), "spec": spec}


def is_predecessor(template: Raw) -> bool:
    """Return whether a Revision or a pod template stands in for a model that no file shows."""
    return _EARLIER_MODEL in get_list(get_mapping(template, "spec"), "volumes")


def inherit(obj: Raw, simulated: Raw | None) -> Raw:
    """Return the manifest with the revisions and the rollout of its simulated predecessor."""
    stored = get_mapping(simulated, "status", "annotations")
    history = omit_empty(
        components=get_mapping(simulated, "status").get("components"),
        annotations={key: stored[key] for key in rollouts.STATE_ANNOTATIONS if key in stored},
    )
    return {**obj, "status": {**get_mapping(obj, "status"), **history}} if history else obj


def list_canaries(obj: Raw) -> Iterator[str]:
    """Yield the components whose canaryTrafficPercent is below 100."""
    if kind_of(obj) == kinds.INFERENCE_SERVICE:
        for name, component in (obj.get("spec") or {}).items():
            if isinstance(component, dict) and component.get("canaryTrafficPercent") in range(100):
                yield name
