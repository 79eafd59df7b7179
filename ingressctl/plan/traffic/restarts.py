"""Find the workloads whose pods a change replaces."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of, uid_of
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, LLM_INFERENCE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.simulate import engine, knative_webhook, kserve_controller, workload_completion
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.reconcile import pipeline

NEW_REVISION = "new revision"
_DETAILS = {DEPLOYMENT: "pod template changes", KNATIVE_SERVICE: NEW_REVISION}


def iter_restarts(
    before: Simulation, after: Simulation, reader: Reader, settings: Settings, now: datetime
) -> Iterator[TrafficChange]:
    """Yield a change for each existing workload that gets a different pod template.

    `reader` has the settings before the change, and `settings` are those after it.
    """
    stored = (
        (obj, after.snapshot.get(ref_of(obj)))
        for kind in _DETAILS
        for obj in before.snapshot.list(kind)
    )
    found = {
        ref_of(new): controller_ref(new)
        for old, new in (*stored, *_iter_desired(before, after, reader, settings, now))
        if new and _is_replaced(old, new)
        if not knative_webhook.rejects_update(new, after.snapshot, settings)
    }
    for ref, owner in found.items():
        subject = owner or ref
        if not kserve_controller.is_left_stale(subject, before.snapshot, after.start, settings):
            detail = _DETAILS[ref.group_kind]
            if owner is None and _is_pinned(after.snapshot.get(ref) or {}, before.snapshot):
                detail += ", which gets no traffic because spec.traffic names only older ones"
            yield TrafficChange("restart", subject, str(ref), detail, workload=ref)
    yield from _iter_replaced_language_models(before.snapshot, after.snapshot)


def _is_pinned(service: Raw, before: Snapshot) -> bool:
    """Return whether a Knative Service gives no share to the revision of its new template."""
    ref, targets = ref_of(service), list_items(service.get("spec"), "traffic")
    pinned = {get_text(target, "revisionName") for target in targets if target.get("percent")}
    if not pinned or "" in pinned:
        return False
    if name := get_text(service, "spec", "template", "metadata", "name"):
        return name not in pinned
    # A target may name the revision that is about to be generated.
    old = before.get(ref) or {}
    known = [get_text(item, "revisionName") for item in list_items(old.get("spec"), "traffic")]
    known += (
        get_text(old, "status", "latestCreatedRevisionName"),
        names.build_revision_name(ref.name),
    )
    return names.find_last_generation(ref.name, pinned) <= names.find_last_generation(
        ref.name, known
    )


def _iter_replaced_language_models(before: Snapshot, after: Snapshot) -> Iterator[TrafficChange]:
    """Yield the LLMInferenceServices that load another model. Their workloads are not predicted."""
    for old in before.list(LLM_INFERENCE_SERVICE):
        new = after.get(ref_of(old))
        if new and get_text(old, "spec", "model", "uri") != get_text(new, "spec", "model", "uri"):
            ref = ref_of(old)
            yield TrafficChange("restart", ref, str(ref), "new model", workload=ref)


def _iter_desired(
    before: Simulation, after: Simulation, reader: Reader, settings: Settings, now: datetime
) -> Iterator[tuple[Raw, Raw | None]]:
    """Yield the old and new desired workloads, even if KServe is the one that writes them."""

    def build(ref: Ref, snapshot: Snapshot, settings: Settings) -> dict[Ref, Raw]:
        if (obj := snapshot.get(ref)) is None:
            return {}
        scoped = Reader(snapshot, settings, providers=reader.providers)
        outcome = kserve_controller.reconcile(obj, scoped, now)
        return {ref_of(item): item for item in kserve_controller.list_workloads(outcome)}

    # A result that both states share cannot have other workloads.
    previous = {step.ref: step for step in before.steps}
    steps = [
        step
        for step in after.steps
        if kserve_controller.may_have_workloads(step.ref)
        and previous.get(step.ref, step) is not step
    ]
    if not steps:
        return
    # Building workloads is costly, so do it only for the owners that read a relevant change.
    refs = (
        *(step.ref for step in steps),
        *(ref for ref in map(ref_of, after.start) if ref.group_kind not in pipeline.SOURCES),
    )
    changes = engine.ChangeSet(
        ref
        for ref in refs
        if workload_completion.may_affect_pods(
            before.start.get(ref), after.start.get(ref), settings
        )
    )
    changes.sources = False  # host claims do not affect pods
    for step in steps:
        if changes.affects(step):
            old = build(step.ref, before.start, reader.settings)
            new = build(step.ref, after.start, settings)
            yield from ((obj, new.get(ref)) for ref, obj in old.items())


def _is_replaced(old: Raw, new: Raw) -> bool:
    """Return whether a workload's pods get another template."""
    before, after = ((obj.get("spec") or {}).get("template") or {} for obj in (old, new))
    if before == after:
        return False
    # A template from a cluster includes the API server's defaults.
    return not (uid_of(old) and workloads.has_desired_template(old, new))
