"""Store a rollout's progress and the record of models in the status, with a copy on a Service.

In Knative mode, that is a Knative Service. A restore drops the status, so without the copy a canary
that was rolled back would get traffic again.
"""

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
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_Stored = tuple[Progress | None, ModelRecord | None]

_COPIED = (
    "canary phase step steps weight held revision model attempt shortcut kserve unstarted_spec "
    "own_spec changed_runtime"
).split()
"""`next_stable` is left out, because after a restore another revision can have that name."""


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
    metadata = _annotate(first.body["metadata"], progress and build_copy(progress), record)
    annotated = replace(first, body={**first.body, "metadata": metadata})
    children = tuple(annotated if child is first else child for child in outcome.children)
    return replace(outcome, children=children)


def _parse(annotations: Raw) -> _Stored:
    return rollouts.parse_progress(annotations), model_records.parse(annotations)


def _annotate(parent: Raw, progress: Progress | None, record: ModelRecord | None) -> Raw:
    parent = rollouts.with_progress(parent, progress)
    text = record.encode() if record else ""
    return route_status.annotate(parent, rollouts.MODELS_ANNOTATION, text)


def build_copy(progress: Progress) -> Progress:
    """Return the part of a progress that is copied to the Service: the step and the verdict.

    Times, counts and observations are left out, because each change of them would cost a write.
    """
    is_running = progress.phase == "Progressing"
    is_comparing = is_running and progress.needs_comparison
    return Progress(
        **{name: getattr(progress, name) for name in _COPIED},
        message="" if is_running else progress.message,
        comparison=Comparison("Pending") if is_comparing else progress.comparison,
    )


def _get_kind(scope: ServiceScope) -> Kind:
    return SERVICE if scope.is_standard else KNATIVE_SERVICE


def _is_kept(scope: ServiceScope) -> bool:
    """Return whether the copy of the rollout state on the Service is kept up to date.

    A copy that is not updated would be worse than none.
    """
    reader = scope.reader
    is_managed = "workloads" in reader.settings.write
    return is_managed and reader.is_enabled(Switch.SYNC_SERVICE_METADATA)
