"""Format the result of `canary status` as text or JSON."""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.go import go_values
from ingressctl.api.formats.request_metrics import Usage
from ingressctl.api.kserve.inferenceservices import KIND as INFERENCE_SERVICE
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.cli.canary import comparison_status, validation
from ingressctl.cli.canary.metrics import Observation
from ingressctl.cli.output import describe_format, layout, split_table
from ingressctl.core import control_annotations, findings
from ingressctl.plan.describe import rollout_state, tag_routes, traffic_splits
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.traffic_splits import Share, TrafficSplit

WIDTH = 120
_FIX_LABEL = "Fix: "
_CURL_OPTION = re.compile(r"(?= -[Hd] )")


def format_status(
    description: Description, observation: Observation | None, *, is_assumed: bool = False
) -> Iterator[str]:
    """Yield the readiness, a table of variants, notes and the tags.

    `is_assumed` means that the pods were not observed, but count as ready.
    """
    headline = describe_format.format_headline(description)
    if is_assumed and description.cause is None:
        headline += ", assuming that its pods start"
    yield from (*layout.wrap(headline, WIDTH), "")
    shares = list(_label_shares(description))
    measured = _format_measurements(description, observation)
    yield from split_table.format_compact(shares, measured, WIDTH)
    if notes := list(_format_notes(description, observation)):
        yield ""
        for note in notes:
            is_command = note.startswith((comparison_status.COMMAND_LABEL, _FIX_LABEL))
            yield from [note] if is_command else layout.wrap(note, WIDTH)
    if description.tags:
        yield from ("", "Tags:")
        for line in tag_routes.format_lines(description.tags):
            yield from _continue_command(f"  {line}")


def _continue_command(line: str) -> Iterator[str]:
    """Break a long request before its options, so that a shell still reads it as one command."""
    if len(line) <= WIDTH or line.lstrip().startswith("#"):
        yield from layout.wrap(line, WIDTH, "    # ")
        return
    current, *options = _CURL_OPTION.split(line)
    for option in options:
        if len(f"{current}{option} \\") > WIDTH:
            yield f"{current} \\"
            current = " " * 5
        current += option
    yield current


def _label_shares(description: Description) -> Iterator[Share]:
    """Yield all shares. Each component has its own `latest`, so all but the predictor are named."""
    for split in description.splits:
        component = split.owner.name.removeprefix(f"{description.ref.name}-")
        is_named = component in ("transformer", "explainer")
        for share in split.shares:
            yield replace(share, variant=f"{share.variant} ({component})") if is_named else share


def _format_measurements(
    description: Description, observation: Observation | None
) -> dict[str, Sequence[str]]:
    """Return the columns that come from metrics, by their titles."""
    shares = [(share, split) for split in description.splits for share in split.shares]
    observed = (_compute_observed(share, split, observation) for share, split in shares)
    columns: dict[str, Sequence[str]] = {
        "OBSERVED": list(map(split_table.format_percent, observed))
    }
    usages = [_get_usage(share.backend, observation) for share, _ in shares]
    if any(usage.error_rate is not None for usage in usages):
        columns["ERRORS"], columns["4XX"], columns["P99"] = zip(
            *map(_format_health, usages), strict=True
        )
    return columns


def _get_usage(backend: str, observation: Observation | None) -> Usage:
    return observation.usage.get(backend, Usage(0)) if observation else Usage(0)


def _format_health(usage: Usage) -> Iterator[str]:
    for rate in (usage.error_rate, usage.client_error_rate):
        yield "-" if rate is None else f"{round(100 * rate, 2):g}%"
    yield format_latency(usage.latency)


def format_latency(seconds: float | None) -> str:
    """Format a percentile of the response times, which may be that of unanswered requests."""
    if seconds is None:
        return "-"
    if seconds >= request_metrics.UNANSWERED_SECONDS:
        return "timeout"
    return f"{1000 * seconds:.0f}ms" if seconds < 10 else go_values.format_duration(round(seconds))


def _format_notes(description: Description, observation: Observation | None) -> Iterator[str]:
    for text in _explain_split(description):
        yield f"{_FIX_LABEL}{text}" if text.startswith("kubectl ") else f"Traffic: {text}"
    if description.rollout:
        yield f"Rollout: {rollout_state.format_progress(description.rollout)}"
        yield from comparison_status.format_notes(description)
    if control_annotations.is_external(description.obj):
        yield "Weights: managed externally; the desired ones are not applied"
    if control_annotations.is_paused(description.obj):
        yield f"Paused: changes are not applied while {control_annotations.PAUSED} is set"
    if observation and (observation.error or observation.note):
        yield f"Observed: {observation.error or observation.note}"
    elif observation:
        total = max((_count(split, observation) for split in description.splits), default=0)
        yield f"Observed: {total:.0f} requests in {observation.seconds:g}s"


def _explain_split(description: Description) -> Iterator[str]:
    """Yield the reasons why the weights in the spec do not apply."""
    yield from map(findings.format_with_help, description.list_failed_calls())
    unsupported = list(validation.explain_unsupported_weights(description.findings))
    yield from unsupported or description.bypasses
    for name in validation.find_broken_canaries(description.obj, description.findings):
        yield f"canary {name} cannot be built; stable gets its share while it has no ready pod"
    if not (description.rollout and description.rollout.is_complete):  # beside KServe, at rest
        yield from traffic_splits.explain_single_revision(description.splits)
    unsplit = {
        split.owner.name
        for split in description.splits
        if [(share.variant, share.desired) for share in split.shares] == [("latest", 100)]
    }
    if not unsplit or description.rollout or description.ref.group_kind != INFERENCE_SERVICE:
        return
    service = InferenceService(description.obj)
    for name, spec in service.components:
        if service.object_name(name) in unsplit and spec.canaryTrafficPercent not in (None, 100):
            yield (
                f"the {name} has canaryTrafficPercent {spec.canaryTrafficPercent}, but no previous "
                "revision is known, so latest gets 100%; with -f, add --against cluster to read "
                "the revisions"
            )


def _count(split: TrafficSplit, observation: Observation) -> float:
    backends = {share.backend for share in split.shares}
    return sum(_get_usage(name, observation).requests for name in backends)


def _compute_observed(
    share: Share, split: TrafficSplit, observation: Observation | None
) -> float | None:
    if observation is None or not (total := _count(split, observation)):
        return None
    return round(100 * _get_usage(share.backend, observation).requests / total, 1)


def status_to_json(description: Description, observation: Observation | None) -> dict[str, Any]:
    """Convert the status to JSON values. Unknown shares are null."""
    return {
        "object": description.ref._asdict(),
        "variants": [
            {
                "name": share.variant,
                "backend": share.backend,
                "model": share.model or None,
                "desired": share.desired,
                "configured": None if share.served is None else round(share.served, 4),
                "observed": _compute_observed(share, split, observation),
                "errorRate": _get_usage(share.backend, observation).error_rate,
                "clientErrorRate": _get_usage(share.backend, observation).client_error_rate,
                "p99Seconds": _get_usage(share.backend, observation).latency,
                "ready": share.state.status or None,
                "reason": share.state.reason,
            }
            for split in description.splits
            for share in split.shares
        ],
        "rollout": describe_format.rollout_to_json(description.rollout),
        "compareCommand": comparison_status.format_command(description) or None,
        "externalWeights": control_annotations.is_external(description.obj),
        "paused": control_annotations.is_paused(description.obj),
        "metricsError": (observation and observation.error) or None,
        "tags": list(map(describe_format.tag_to_json, description.tags)),
    }
