"""Observe how far KServe and Knative have followed a component's spec."""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import rollout_holds
from ingressctl.api.kserve.rollout_holds import STAMP_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.drift import spec_comparison
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.rollout import model_identity
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.status.revisions import get_latest_percent


class Revisions(Value, frozen=True):
    """The stable and the latest revision of a component."""

    stable: str
    latest: str
    """The Revision of the current spec and runtime, or "" until it exists."""
    is_ready: bool
    """Whether `latest` is the revision that Knative would give the field's share to."""
    is_routed: bool
    """Whether Knative routes to these two revisions as the field says."""
    unapplied: str
    """What KServe has yet to do, to complete "waiting for KServe to", or ""."""


def observe(scope: ServiceScope, component: str) -> Revisions:
    """Read the component's Knative Service and its latest Revision."""
    obj, stable = scope.service.raw, restored_revisions.get_stable(scope, component)
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    service = scope.reader.get(ref) or {}
    stamp = rollout_holds.get_stamp(obj, component)
    if not service or _get_stamp(get_mapping(service, "spec", "template")) != stamp:
        unapplied = f"write the current spec to Knative Service {ref.name}"
        return Revisions(stable, "", is_ready=False, is_routed=False, unapplied=unapplied)

    status, percent = get_mapping(service, "status"), rollout_holds.get_percent(obj, component)
    latest = _find_latest(scope, service)
    is_ready = bool(latest) and latest == status.get("latestReadyRevisionName")
    is_ready &= conditions.get_status(status, "ConfigurationsReady") != "False"
    unapplied = _find_unapplied_split(service, percent, stable)
    is_routed = _is_observed(service) and conditions.get_status(status, "Ready") == "True"
    is_routed &= is_ready and not unapplied and _has_split(status, percent, latest, stable)
    return Revisions(stable, latest, is_ready, is_routed, unapplied)


def get_revision(scope: ServiceScope, name: str) -> Raw:
    """Return a Revision, or an empty mapping."""
    return (name and scope.reader.get(scope.build_ref(KNATIVE_REVISION, name))) or {}


def identify(scope: ServiceScope, name: str) -> str:
    """Return the identity of a Revision's model, or "" if there is no such Revision."""
    revision = get_revision(scope, name)
    return model_identity.identify_revision(revision) if revision else ""


def _get_stamp(obj: Raw) -> str:
    return annotations_of(obj).get(STAMP_ANNOTATION, "")


def _is_observed(service: Raw) -> bool:
    observed = get_mapping(service, "status").get("observedGeneration") or 0
    return bool(observed >= (service["metadata"].get("generation") or 0))


def _find_latest(scope: ServiceScope, service: Raw) -> str:
    """Return the name of the Revision that has the Knative Service's template, or ""."""
    name = get_text(service, "status", "latestCreatedRevisionName")
    revision, template = get_revision(scope, name), get_mapping(service, "spec", "template")
    if not revision or _get_stamp(revision) != _get_stamp(template):
        return ""
    status = get_mapping(service, "status")
    if _is_observed(service) and conditions.get_status(status, "ConfigurationsReady") == "True":
        return name
    # A runtime's edit changes the template but not the stamp, and Knative may not have seen it yet.
    has_annotations = annotations_of(template).items() <= annotations_of(revision).items()
    has_spec = spec_comparison.is_subset(template.get("spec"), revision.get("spec"))
    return name if has_annotations and has_spec else ""


def _find_unapplied_split(service: Raw, percent: int | None, stable: str) -> str:
    if percent is None or not stable:
        return ""
    if get_latest_percent(service) != percent:
        return f"apply {rollout_holds.PERCENT_FIELD}: {percent}"
    targets = list_items(service.get("spec"), "traffic")
    if percent < FULL_PERCENT and all(item.get("revisionName") != stable for item in targets):
        return f"route to the stable revision {stable}"
    return ""


def _has_split(status: Raw, percent: int | None, latest: str, stable: str) -> bool:
    """Return whether the status has the targets of the split, which may both be one revision."""
    shares = {True: 0, False: 0}
    for target in list_items(status, "traffic"):
        is_latest = bool(target.get("latestRevision"))
        if target.get("revisionName") == (latest if is_latest else stable):
            shares[is_latest] += target.get("percent") or 0
    return percent is not None and shares == {True: percent, False: FULL_PERCENT - percent}
