"""Store a rollout's progress and the record of models in the status, with a copy on a Service.

In Knative mode, that is a Knative Service. A restore drops the status, so without the copy a canary
that was rolled back would get traffic again.
"""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollouts import Comparison, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, annotations_of, kind_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.status import route_status
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_Stored = tuple[Progress | None, ModelRecord | None]


def read(scope: ServiceScope) -> _Stored:
    """Return the progress and the record from the status, or else from their copy."""
    stored = _parse(get_mapping(scope.service.status, "annotations"))
    if any(stored) or not _is_kept(scope):
        return stored
    owned = scope.reader.owned(scope.service.owner)
    copies = (_parse(annotations_of(obj)) for obj in owned if kind_of(obj) == _get_kind(scope))
    return next(filter(any, copies), stored)


def write(
    scope: ServiceScope, outcome: Outcome, progress: Progress | None, record: ModelRecord | None
) -> Outcome:
    """Add the progress and the record to the status and the first Service. None removes one."""
    if outcome.status is not None:
        outcome = replace(outcome, status=_annotate(outcome.status, progress, record))
    first = next(
        (child for child in outcome.children if child.ref.group_kind == _get_kind(scope)), None
    )
    if record is None or first is None or not _is_kept(scope):
        return outcome
    metadata = _annotate(first.body["metadata"], progress and _omit_counters(progress), record)
    annotated = replace(first, body={**first.body, "metadata": metadata})
    children = tuple(annotated if child is first else child for child in outcome.children)
    return replace(outcome, children=children)


def _parse(annotations: Raw) -> _Stored:
    progress = rollouts.parse_progress(annotations)
    if (
        progress
        and progress.waiting_since
        and progress.message.endswith(f"({codes.ROLLOUT_BLOCKED})")
    ):
        # 0.7.0 stored the start of the wait for a transformer, which must not time out.
        progress = replace(progress, waiting_since=None)
    return progress, model_records.parse(annotations)


def _annotate(parent: Raw, progress: Progress | None, record: ModelRecord | None) -> Raw:
    parent = rollouts.with_progress(parent, progress)
    text = record.encode() if record else ""
    return route_status.annotate(parent, rollouts.MODELS_ANNOTATION, text)


def _omit_counters(progress: Progress) -> Progress:
    """Leave times and counts out of the copy, as each would cost a write."""
    is_open = progress.phase == "Progressing" and progress.needs_comparison
    return replace(
        rollouts.reset_clocks(progress),
        message="" if progress.phase == "Progressing" else progress.message,
        checked_at=None,
        failures=0,
        inconclusive=0,
        tallies={},
        served=None,
        wait="",
        is_stable_down=False,
        started="",
        crashes=0,
        pod_crashes=None,
        next_stable="",  # after a restore, another revision can have that name
        comparison=Comparison("Pending") if is_open else progress.comparison,
    )


def _get_kind(scope: ServiceScope) -> Kind:
    return SERVICE if scope.is_standard else KNATIVE_SERVICE


def _is_kept(scope: ServiceScope) -> bool:
    """A copy that is not updated would be worse than none."""
    reader = scope.reader
    is_managed = "workloads" in reader.settings.write
    return is_managed and reader.is_enabled(Switch.SYNC_SERVICE_METADATA)
