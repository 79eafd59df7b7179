"""Simulate applying manifests: the API server defaults or rejects each object.

This runs the same admission as the webhook. If an object is rejected, its version in the base
snapshot is kept. Where the cluster has judged an object itself, its verdict counts.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.formats.mappings import select_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch, build_merge_patch
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, get_manifest, ref_of, uid_of
from ingressctl.core import finding_facts, findings
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.simulate import kserve_controller, serving_storage
from ingressctl.reconcile import registry as providers
from ingressctl.reconcile.admission import admission_review, decisions
from ingressctl.reconcile.admission.admission_review import ReviewResult
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry


class Admission(NamedTuple):
    """The overlay as it would be stored, and the findings for rejected and admitted objects."""

    overlay: Overlay
    rejections: tuple[Finding, ...]
    warnings: tuple[Finding, ...]


def apply(overlaid: Overlay, settings: Settings) -> tuple[Overlay, tuple[Finding, ...]]:
    """Return the overlay as it would be stored, and the findings for rejected objects."""
    return admit(overlaid, settings)[:2]


def admit(overlaid: Overlay, settings: Settings) -> Admission:
    """Default and validate the inputs."""
    rejections: list[Finding] = []
    warnings: list[Finding] = []
    known = {**list_known_reviews(overlaid, settings), **dict(_iter_judged(overlaid, settings))}
    stored: list[InputObject] = []
    has_new_defaults = _may_change_defaults(overlaid)
    for item in overlaid.inputs:
        result = known.get(item.ref)
        if result is None and has_new_defaults:
            result = _review_as_patch(item, overlaid, settings)
        result = result or _review(item, overlaid.snapshot, settings)
        result = _add_rollout_verdict(item, result, overlaid, settings)
        if refusals := _find_refusals(item, result, overlaid, settings):
            rejections.extend(replace(finding, origin=item.origin) for finding in refusals)
            stored.append(_undo(item, overlaid))
        elif result.rejections:
            rejections.extend(replace(finding, origin=item.origin) for finding in result.rejections)
        else:
            warnings.extend(result.warnings)
            stored.append(_with_defaults(item, result))
    if settings.replaces_serving:  # a Configuration names its Revision after its generation
        stored = [_count_generation(item, overlaid.base, settings) for item in stored]
    return Admission(overlaid.with_inputs(stored), tuple(rejections), tuple(warnings))


def _add_rollout_verdict(
    item: InputObject, result: ReviewResult, overlaid: Overlay, settings: Settings
) -> ReviewResult:
    """Simulate the webhooks of rollout plans.

    Their refusal replaces the cluster's copy of it, which has less detail.
    """
    predictor = kserve_controller.find_rollout_prediction(settings)
    is_invalid = result.rejections and item.ref not in overlaid.verdicts
    if predictor is None or is_invalid or item.obj == item.before:
        return result
    if admission_review.check_limits(result.stored):
        return result
    before = Reader(overlaid.base, settings, providers={})
    stored, found = predictor.admit(result.stored, item.before, before)
    if errors := tuple(finding for finding in found if findings.get_level(finding) == "error"):
        return replace(result, rejections=errors)
    return replace(result, stored=stored, warnings=(*result.warnings, *found))


def _find_refusals(
    item: InputObject, result: ReviewResult, overlaid: Overlay, settings: Settings
) -> tuple[Finding, ...]:
    """Simulate the webhook's refusal of a harmful edit, unless the cluster has admitted it."""
    verdict = overlaid.verdicts.get(item.ref)
    is_decided = not verdict.rejections if verdict else bool(result.rejections)
    if is_decided or item.before is None or item.obj == item.before:
        return ()
    if overlaid.base_platform or admission_review.check_limits(item.before):
        return ()  # the base has no such webhook, or reading it would be unbounded work
    reader = Reader(overlaid.snapshot, settings, providers=providers.load_providers())
    # The prediction of a plan has already changed the status to the one after the edit.
    obj = {**result.stored, "status": item.obj.get("status") or {}}
    harms = decisions.find_harms(obj, item.before, reader)
    return tuple(harm.to_refusal() for harm in harms if harm.is_refused(is_deployer=False))


def _undo(item: InputObject, overlaid: Overlay) -> InputObject:
    """Keep the earlier version as an input, so that its routes and callers are still simulated."""
    before = item.before or item.obj
    return replace(item, obj=overlaid.get_deployed(before) or before)


def list_known_reviews(overlaid: Overlay, settings: Settings) -> Mapping[Ref, ReviewResult]:
    """Return the base's reviews of the unchanged inputs, if they cannot have another result.

    Admission reads configuration and runtimes. Only a kind that refers to sources reads those.
    """
    base = overlaid.base_simulation
    if base is None or not base.has_settings(settings):
        return {}
    changed = {item.ref for item in overlaid.inputs if item.obj != item.before}
    written = changed | {ref for ref in overlaid.deleted if ref not in overlaid.generated}
    if any(ref.group_kind not in registry.BY_KIND for ref in written):
        return {}
    return {
        ref: review
        for ref, review in base.reviews.items()
        if not (ref in changed or review.rejections)
        and not registry.BY_KIND[ref.group_kind].inputs.refers_to_sources
    }


def _iter_judged(overlaid: Overlay, settings: Settings) -> Iterator[tuple[Ref, ReviewResult]]:
    """Combine each verdict of the cluster with the remedies and warnings of the built-in rules."""
    for item in (item for item in overlaid.inputs if item.ref in overlaid.verdicts):
        verdict = overlaid.verdicts[item.ref]
        own = _review(item, overlaid.snapshot, settings)
        if verdict.rejections:
            yield item.ref, own if _has_same_reason(own, verdict) else verdict
        else:
            stored = verdict if _has_external_webhook(item.obj, settings) else own
            yield item.ref, replace(stored, warnings=(*own.warnings, *verdict.warnings))


def _has_same_reason(own: ReviewResult, verdict: ReviewResult) -> bool:
    """Return whether a built-in rejection, which has a field and a remedy, says the same."""
    message = finding_facts.ADMISSION_REJECTION.read(verdict.rejections[0]) or ""
    reasons = map(finding_facts.ADMISSION_REJECTION.read, own.rejections)
    return any(reason and reason in message for reason in reasons)


def excuse_if_accepted(step: ReconcileResult, overlaid: Overlay) -> ReconcileResult:
    """Report an object as not checked if the cluster accepts it and the built-in rules do not."""
    reported, verdict = step.outcome.findings, overlaid.verdicts.get(step.ref)
    rejections = [item for item in reported if item.code == codes.REJECTED_AT_ADMISSION]
    if not rejections or verdict is None or verdict.rejections:
        return step
    text = f"the cluster accepts it, but the assumed KServe would not: {rejections[0].path}"
    unknown = Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, step.ref, text=text)
    return replace(step, outcome=replace(step.outcome, errors=(), findings=(unknown,)))


def _has_external_webhook(obj: Raw, settings: Settings) -> bool:
    """Return whether KServe or Knative admits an object.

    ingressctl's own webhook is optional, so a cluster can accept what its controller will refuse.
    """
    if ref_of(obj).group == inferenceservices.KIND[0]:
        return settings.controller.workloads.requires_webhook
    return not settings.replaces_serving


def review_updates(overlaid: Overlay, settings: Settings) -> Iterator[Finding]:
    """Yield what the webhook would report about the inputs that change an existing object."""
    for item in overlaid.inputs:
        if item.before is not None and (item.before != item.obj or item.has_incomplete_canary):
            result = _review(item, overlaid.snapshot, settings)
            yield from (*result.rejections, *result.warnings)


def readmit(items: Iterable[InputObject], snapshot: Snapshot, settings: Settings) -> Snapshot:
    """Return a snapshot in which `items` are admitted again under different settings."""
    reviews = ((item, _review(item, snapshot, settings)) for item in items)
    admitted = (_with_defaults(item, result) for item, result in reviews if not result.rejections)
    return snapshot.overlay(_copy_generation(item, snapshot, settings) for item in admitted)


def _review(item: InputObject, snapshot: Snapshot, settings: Settings) -> ReviewResult:
    obj = item.build_request() if item.has_incomplete_canary else item.obj
    return admission_review.review(obj, old=item.before, snapshot=snapshot, settings=settings)


def _may_change_defaults(overlaid: Overlay) -> bool:
    edited = (item.ref for item in overlaid.inputs if item.obj != item.before)
    has_new_config = any(ref.group_kind == CONFIG_MAP for ref in (*edited, *overlaid.deleted))
    return has_new_config or bool(overlaid.base_platform)


def _review_as_patch(
    item: InputObject, overlaid: Overlay, settings: Settings
) -> ReviewResult | None:
    """Apply an input to its deployed version in a base of manifests, or return None without one.

    The defaults that the old platform added stay, as they do after ``kubectl apply``.
    """
    if item.before is None or (deployed := overlaid.get_deployed(item.before)) is None:
        return None
    # kubectl sends the removed fields, and again those that a webhook has rewritten.
    patched = apply_merge_patch(deployed, build_merge_patch(item.obj, item.before))
    patched = apply_merge_patch(patched, item.obj)
    result = _review(replace(item, obj=patched, before=deployed), overlaid.snapshot, settings)
    is_sent = get_manifest(patched) != get_manifest(deployed)
    return result if is_sent else replace(result, stored=patched)


def _with_defaults(item: InputObject, result: ReviewResult) -> InputObject:
    """Return the admitted input with its own status, which a review from the base lacks."""
    stored = {**select_keys(item.obj, "status"), **result.stored}
    return item if _is_applied(item) else replace(item, obj=stored)


def _count_generation(item: InputObject, base: Snapshot, settings: Settings) -> InputObject:
    if not registry.is_serving(item.ref.group_kind, settings):
        return item
    stored = serving_storage.count_generation(_copy_generation(item, base, settings), base)
    return replace(item, obj=stored)


def _copy_generation(item: InputObject, snapshot: Snapshot, settings: Settings) -> Raw:
    if not registry.is_serving(item.ref.group_kind, settings):
        return item.obj
    generation = (snapshot.get(item.ref) or item.obj)["metadata"].get("generation") or 1
    return {**item.obj, "metadata": {**item.obj["metadata"], "generation": generation}}


def _is_applied(item: InputObject) -> bool:
    """Return whether the cluster already has this manifest, so that nothing is defaulted."""
    old, new = item.before, item.obj
    return old is not None and bool(uid_of(old)) and get_manifest(old) == get_manifest(new)
