"""Predict how admission and the controller respond to an edited service."""

from collections.abc import Iterable, Iterator, Mapping

import msgspec

from ingressctl.api.admission import canary_fields
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, uid_of
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import Problem
from ingressctl.core import finding_facts, findings
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report
from ingressctl.plan.describe import rollout_state
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.admission import admission_review

_BUILD_FAILED = codes.NO_USABLE_RUNTIME
_GROUP = "serving.kserve.io"
_RUNTIMES = ((_GROUP, "ServingRuntime"), (_GROUP, "ClusterServingRuntime"))


class Prediction(Record):
    """The result of admitting and reconciling a service."""

    rejections: tuple[Problem, ...]
    """Why the spec is invalid."""
    failures: tuple[Problem, ...] = ()
    """Why a valid spec cannot be reconciled."""
    broken_canaries: Mapping[str, Problem] = msgspec.field(default_factory=dict)
    warnings: tuple[str, ...] = ()
    progress: Progress | None = None


def predict(obj: Raw, target: Target) -> Prediction:
    """Admit and reconcile `obj` in place of the target."""
    context, obj = target.context, canary_fields.complete(obj)  # as every edit writes it
    snapshot, settings = context.overlay.snapshot.overlay((obj,)), context.settings
    old = target.obj if uid_of(target.obj) else None
    review = admission_review.review(obj, old=old, snapshot=snapshot, settings=settings)
    if review.rejections:
        return Prediction(tuple(map(_to_problem, review.rejections)))
    if not target.is_inference_service:
        return Prediction(())
    reconcile = pipeline.SOURCES[target.ref.group_kind]
    result = pipeline.reconcile_one(
        review.stored, reconcile, snapshot, settings, now=context.now, providers=context.providers
    )
    progress = rollout_state.get_progress(obj, result, context.read(snapshot))
    errors = tuple(
        Problem(error.message, f"correct {error.path or 'the spec'}") for error in result.errors
    )
    if any(error.where == "admission" for error in result.errors):
        return Prediction(errors, progress=progress)
    warnings = tuple(explain_unsupported_weights(result.findings))
    if _is_input_incomplete(target, result):
        return Prediction((), warnings=warnings, progress=progress)
    failures = tuple(map(_to_problem, finding_report.list_failures(result))) or errors
    return Prediction((), failures, find_broken_canaries(obj, result.findings), warnings, progress)


def _is_input_incomplete(target: Target, result: pipeline.ReconcileResult) -> bool:
    """Return whether a build may fail only because the controller sees more objects."""
    context = target.context
    if context.on_cluster:
        return not context.forbidden.isdisjoint((*_RUNTIMES, (_GROUP, "ClusterStorageContainer")))
    model = (result.outcome.status or {}).get("modelStatus") or {}
    reason = (model.get("lastFailureInfo") or {}).get("reason")
    has_runtimes = any(obj for kind in _RUNTIMES for obj in context.overlay.snapshot.list(kind))
    return reason in ("NoSupportingRuntime", "RuntimeNotRecognized") and not has_runtimes


def find_broken_canaries(obj: Raw, reported: Iterable[Finding]) -> dict[str, Problem]:
    """Return the reason for each canary that cannot be built, by name."""
    by_path = {item.path: item for item in reported if item.code == _BUILD_FAILED}
    return {
        canary.predictor.name or "": _to_problem(finding)
        for index, canary in enumerate(InferenceService(obj).canaries if by_path else ())
        if (finding := by_path.get(f"spec.canary[{index}].predictor"))
    }


def explain_unsupported_weights(reported: Iterable[Finding]) -> Iterator[str]:
    """Yield a message if the provider drops canaries from the split."""
    remedies = {
        finding_facts.LOSSY_PROVIDER.read(loss): findings.format_help(loss)
        for loss in filter(losses.has_lost_split, reported)
    }
    for provider, remedy in remedies.items():
        yield (
            f"provider {provider} cannot express this split, so a canary gets no traffic "
            f"regardless of its weight; {remedy}"
        )


def _to_problem(finding: Finding) -> Problem:
    return Problem(findings.format_message(finding), findings.format_help(finding))
