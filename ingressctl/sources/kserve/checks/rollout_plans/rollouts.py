"""Report rolled-back models, and the plans that cannot run."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.rollouts import target

if TYPE_CHECKING:
    from ingressctl.sources.kserve.checks import canary_sizes
    from ingressctl.sources.kserve.checks.rollout_plans import (
        grpc_gates,
        plan_obstacles,
        rollout_results,
    )
    from ingressctl.sources.kserve.edit_rules import rollout_outages
else:
    canary_sizes = DeferredModule("ingressctl.sources.kserve.checks.canary_sizes")
    grpc_gates = DeferredModule("ingressctl.sources.kserve.checks.rollout_plans.grpc_gates")
    plan_obstacles = DeferredModule("ingressctl.sources.kserve.checks.rollout_plans.plan_obstacles")
    rollout_outages = DeferredModule("ingressctl.sources.kserve.edit_rules.rollout_outages")
    rollout_results = DeferredModule(
        "ingressctl.sources.kserve.checks.rollout_plans.rollout_results"
    )


def check(context: KServeContext) -> Iterator[Finding]:
    """Check each service that has a plan, or the state of one."""
    previous = context.base.previous
    for service in context.services:
        obj = context.simulation.start.get(service.ref)
        if obj is None or not rollouts.has_plan_or_state(obj):
            continue
        yield from _check_stored_plan(service, context)
        yield from plan_obstacles.check_surroundings(obj, context.reader, previous)
        yield from grpc_gates.check(service, context)
        yield from canary_sizes.check_surge(obj, context.reader)
        yield from canary_sizes.check_wait(obj, context.simulation.now)
        step = context.steps.get(service.ref)
        state = step.outcome.rollout if step else None
        yield from rollout_outages.check_plan(
            obj, state.progress if state else None, context.reader
        )
        if state:
            current = context.snapshot.get(service.ref) or obj
            yield from rollout_results.check(current, state.progress, context.reader)
            yield from canary_sizes.check(current, state.progress, context.reader)


def _check_stored_plan(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report an invalid plan that was stored before the webhook ran. KServe itself ignores it."""
    if context.settings.controller.drives_revisions:
        for error in target.find_errors(service, context.get_mode(service)):
            yield Finding.of_error(codes.REJECTED_AT_ADMISSION, service.ref, error)


def check_write(obj: Raw, old: Raw | None, reader: Reader) -> Iterable[Finding]:
    """Return the webhook's warnings for a create or an update."""
    return plan_obstacles.review(obj, old, reader) if rollouts.has_plan_or_state(obj) else ()
