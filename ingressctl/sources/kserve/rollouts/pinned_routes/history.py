"""Keep the record of models up to date from the Revisions, which show what KServe really runs."""

from ingressctl.api.kserve import model_records, rollout_holds
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Observed, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import LATEST
from ingressctl.sources.kserve.rollouts import served_specs, storage
from ingressctl.sources.kserve.rollouts.knative import revision_state
from ingressctl.sources.kserve.rollouts.pinned_routes.revisions import Component


def load(scope: ServiceScope, plan: Plan, canary: Component) -> tuple[History, Observed]:
    """Return the history, and what the next progress is about."""
    progress, stored = storage.read(scope)
    if progress is None or progress.kserve is None or progress.canary != canary.name:
        # Another kind of rollout names its models differently. A restore keeps only the copy.
        is_pinned = route_pins.get_stable(canary.service)
        progress, stored = (
            None,
            model_records.parse(annotations_of(canary.service)) if is_pinned else None,
        )
    before = progress.kserve if progress and progress.kserve else Observed()
    observed = _update(scope, before, canary)
    record = (stored or ModelRecord()).add_result(progress)
    record = record.add_digest(canary.stable.model).add_digest(canary.latest.model)

    if not record.accepted and canary.stable.is_resolved:
        earlier = served_specs.list_accepted(scope, canary.name)
        record = record.accept_all((*earlier, canary.stable.model))
    if canary.latest.name and canary.source in record.accepted:  # it had no Revision until now
        others = tuple(model for model in record.accepted if model != canary.source)
        record = replace(record, accepted=others).accept(canary.latest.model)
    if progress and (promoted := revision_state.read(scope, progress.next_stable).model):
        record = record.accept(promoted)
    if plan.skip and plan.skip not in record.skips:
        record = record.use_skip(plan.skip)
        # Without a record, this value may have been used long ago.
        observed = replace(observed, is_skipping=stored is not None)
    if observed.is_skipping and canary.latest.name:
        record = record.accept(canary.latest.model)
        observed = replace(observed, is_skipping=False)
    return History(progress and _drop_outdated(progress, before, observed), record), observed


def _update(scope: ServiceScope, before: Observed, canary: Component) -> Observed:
    """Return what the progress records about KServe's latest Revision and the service's edit.

    Storing the `source` of an edited runtime also makes KServe before 0.16 apply that edit.
    """
    obj, served = scope.service.raw, route_pins.list_tags(canary.routing, "status")
    had_prev = before.is_unpinned and PREVIOUS_TAG in served and LATEST not in served
    return Observed(
        revision=canary.latest.name,
        source=canary.source,
        is_skipping=before.is_skipping and before.source == canary.source,
        edit=rollout_pins.identify_edit(obj),
        has_hold=rollout_holds.has_own_percent(obj, canary.name),
        keeps_prev=before.keeps_prev or had_prev,
    )


def _drop_outdated(progress: Progress, before: Observed, observed: Observed) -> Progress:
    """Clear the parts of a progress that an edit of the service has made obsolete.

    Without a Revision on either side, only an edit that keeps the model keeps the progress.
    """
    is_edited = before.source != observed.source
    if is_edited and any(pin.is_waiting for pin in before.pins.values()):
        progress = replace(progress, next_stable="")  # it must not serve without its transformer
    # Erasing it again would undo the stop of the pod whose room the Revision needs.
    is_skipped = observed.is_skipping and (progress.model or progress.phase != "Progressing")
    if (is_edited or is_skipped) and not (observed.revision and progress.model):
        return replace(progress, revision="", model="")
    return replace(progress, kserve=observed)
