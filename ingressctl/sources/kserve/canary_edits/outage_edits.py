"""Adapt an edit to a service whose plan `release-rollouts` has suspended.

KServe moves the traffic meanwhile, so the edit is to `canaryTrafficPercent`. The plan stays, and
would start an aborted model once the controller returns, so the status also gets that verdict.
"""

from collections.abc import Collection

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Observed, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import Edit
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, scopes, target
from ingressctl.sources.kserve.rollouts.pinned_routes import revisions


def drop_outdated(obj: Raw, reader: Reader) -> Raw:
    """Return the service without the sizes of its rollout, or the progress of an earlier model."""
    scope = scopes.build(obj, reader)
    progress = _read_current_progress(scope) if scope else None
    unsized = progress and replace(progress, size=None)
    return {**obj, "status": rollouts.with_progress(get_mapping(obj, "status"), unsized)}


def add_verdict(edit: Edit, components: Collection[str], reader: Reader) -> Edit:
    """Add the annotations of the status that reject the model of an aborted component."""
    plan, scope = rollouts.read_plan(edit.obj), scopes.build(edit.obj, reader)
    if not (plan and scope and plan.component in components):
        return edit
    progress = _read_current_progress(scope) or _build_progress(scope, plan)
    aborted = rollout_pins.abort(progress, rollouts.ABORTED)
    if progress.is_accepted or aborted == progress:
        return edit
    verdict = dict(get_mapping(rollouts.with_progress({}, aborted), "annotations"))
    # The progress that this replaces may be the only trace of an earlier abort.
    if record := model_records.parse(get_mapping(edit.obj, "status", "annotations")):
        earlier = rollouts.read_progress(edit.obj)
        verdict[rollouts.MODELS_ANNOTATION] = record.add_result(earlier).encode()
    return replace(edit, verdict=verdict)


def _read_current_progress(scope: ServiceScope) -> Progress | None:
    progress = rollouts.read_progress(scope.service.raw)
    if not (progress and progress.kserve and scope.get_component_spec(progress.canary)):
        return None
    is_current = progress.kserve.source == revisions.identify_source(scope, progress.canary)
    return progress if is_current else None


def _build_progress(scope: ServiceScope, plan: Plan) -> Progress:
    """Return the progress of a model that no controller has seen."""
    name = plan.component
    revision = target.compute_revision(scope.service, scope.mode, name, plan)
    return replace(
        rollouts.hold(rollouts.start_step(plan, 1, name, revision)),
        attempt=plan.attempt,
        own_spec=model_identity.hash_own_spec(scope, name),
        kserve=Observed(source=revisions.identify_source(scope, name)),
    )
