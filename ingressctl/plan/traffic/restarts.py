"""Find the workloads whose pods a change replaces."""

import math
from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of, uid_of
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, LLM_CONFIG, LLM_INFERENCE_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.simulate import engine, knative_webhook, kserve_controller, workload_completion
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.reconcile import pipeline
from ingressctl.sources import registry

NEW_REVISION = "new revision"
OUTAGE = "outage: every pod stops before a new one is ready"
_NEW_TEMPLATE = "pod template changes"


def iter_restarts(
    before: Simulation, after: Simulation, reader: Reader, settings: Settings, now: datetime
) -> Iterator[TrafficChange]:
    """Yield a change for each existing workload that gets a different pod template.

    `reader` has the settings before the change, and `settings` are those after it.
    """
    stored = (
        (obj, after.snapshot.get(ref_of(obj)))
        for kind in kserve_controller.WORKLOADS
        for obj in before.snapshot.list(kind)
    )
    found = {
        ref_of(new): new
        for old, new in (*stored, *_iter_desired(before, after, reader, settings, now))
        if new and _is_replaced(old, new)
        if not knative_webhook.rejects_update(new, after.snapshot, settings)
    }
    for ref, workload in found.items():
        owner = controller_ref(workload)
        if not kserve_controller.is_left_stale(
            owner or ref, before.snapshot, after.start, settings
        ):
            detail = _describe(workload, owner, before.snapshot)
            yield TrafficChange("restart", owner or ref, str(ref), detail, workload=ref)
    yield from _iter_replaced_language_models(
        Reader(before.snapshot, reader.settings, providers={}),
        Reader(after.snapshot, settings, providers={}),
    )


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


def _describe(workload: Raw, owner: Ref | None, before: Snapshot) -> str:
    """Describe how the new version of a workload replaces its pods."""
    ref = ref_of(workload)
    if ref.group_kind == DEPLOYMENT:
        return OUTAGE if _stops_all_pods(workload, before.get(ref) or {}) else _NEW_TEMPLATE
    if owner is None and _is_pinned(workload, before):
        return f"{NEW_REVISION}, which gets no traffic because spec.traffic names only older ones"
    return NEW_REVISION


def _stops_all_pods(deployment: Raw, stored: Raw) -> bool:
    """Return whether a Deployment's strategy stops every old pod before a new one is ready."""
    sizes = (get_mapping(obj, "spec").get("replicas") for obj in (stored, deployment))
    pods = next((size for size in sizes if isinstance(size, int)), 1)
    strategy = get_mapping(deployment, "spec", "strategy")
    if not pods or strategy.get("type") == "Recreate":
        return pods > 0
    limits = get_mapping(strategy, "rollingUpdate")
    surge, unavailable = (
        _count_pods(limits.get(key, "25%"), pods) for key in ("maxSurge", "maxUnavailable")
    )
    # Kubernetes rounds the first up and the second down. If both are then 0, one pod may stop.
    return max(math.floor(unavailable), 0 if surge else 1) >= pods


def _count_pods(limit: object, pods: int) -> float:
    number = str(limit).removesuffix("%")
    if not number.isdecimal():
        return 0
    return int(number) * pods / 100 if str(limit).endswith("%") else int(number)


def _iter_replaced_language_models(before: Reader, after: Reader) -> Iterator[TrafficChange]:
    """Yield the LLMInferenceServices whose pods are replaced. Their workloads are not predicted."""
    describe_pods = registry.BY_KIND[LLM_INFERENCE_SERVICE].prediction.describe_pods
    assert describe_pods is not None
    has_same_configs = before.list(LLM_CONFIG) == after.list(LLM_CONFIG)
    for old in before.list(LLM_INFERENCE_SERVICE):
        ref = ref_of(old)
        new = after.get(ref)
        if new is None or (new == old and has_same_configs):
            continue
        running, desired = describe_pods(old, before), describe_pods(new, after)
        roles = [role for role in running if desired.get(role, running[role]) != running[role]]
        if roles:
            is_new = get_text(old, "spec", "model", "uri") != get_text(new, "spec", "model", "uri")
            detail = "new model" if is_new else f"{_NEW_TEMPLATE}: {', '.join(roles)}"
            yield TrafficChange("restart", ref, str(ref), detail, workload=ref)


def _add_replicas(workload: Raw, outcome: Outcome) -> Raw:
    """Give an autoscaled Deployment the smallest size at which it has pods."""
    name = ref_of(workload).name
    for child in (child for child in outcome.children if child.ref.name == name):
        spec = get_mapping(child.body, "spec")
        if minimum := spec.get("minReplicas") or spec.get("minReplicaCount"):
            return {**workload, "spec": {**workload["spec"], "replicas": minimum}}
    return workload


def _iter_desired(
    before: Simulation, after: Simulation, reader: Reader, settings: Settings, now: datetime
) -> Iterator[tuple[Raw, Raw | None]]:
    """Yield the old and new desired workloads, even if KServe is the one that writes them."""

    def build(ref: Ref, snapshot: Snapshot, settings: Settings) -> dict[Ref, Raw]:
        if (obj := snapshot.get(ref)) is None:
            return {}
        scoped = Reader(snapshot, settings, providers=reader.providers)
        outcome = kserve_controller.reconcile(obj, scoped, now)
        built = kserve_controller.list_workloads(outcome)
        return {ref_of(item): _add_replicas(item, outcome) for item in built}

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
