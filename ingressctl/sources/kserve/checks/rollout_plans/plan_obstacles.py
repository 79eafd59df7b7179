"""Report what keeps a rollout plan from running, or undermines it from outside."""

from collections.abc import Iterable, Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.checks.rollout_plans import config_edits
from ingressctl.sources.kserve.edit_rules import plan_copies, versions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import acceptance, gate_metrics, obstacles, scopes


def review(obj: Raw, old: Raw | None, reader: Reader) -> Iterator[Finding]:
    """Yield the webhook's warnings about a plan that cannot run, or whose model is unchecked."""
    obj = {**obj, "status": (old or {}).get("status") or {}}
    scope, plan = _build_scope(obj, reader), rollouts.read_plan(obj)
    if scope and plan:
        blocked = obstacles.check_transformer(scope) if scope.service.canaries else None
        ignored = obstacles.check_controller(scope)
        yield from filter(None, (ignored or blocked,))
        if not ignored:
            yield from _check_gates(scope, plan)
            yield from _check_obstacles(scope)
            yield from () if old else plan_copies.check(scope)
        yield from acceptance.check(scope, acceptance.load_history(scope, plan), None)


def check_surroundings(obj: Raw, reader: Reader, previous: Snapshot | None) -> Iterator[Finding]:
    """Report what undermines a plan from outside. `previous` is the state before a change."""
    scope = _build_scope(obj, reader) if rollouts.read_plan(obj) else None
    if scope is None or obstacles.check_controller(scope):
        return
    old = previous.get(scope.service.ref) if previous else None
    yield from _check_obstacles(scope)
    if old is None or PLAN_ANNOTATION in annotations_of(old):  # adding it gets a warning instead
        yield from plan_copies.check(scope)
    if previous and old and (running := scopes.build(old, reader)):
        yield from config_edits.check(running, previous, reader.snapshot)


def _check_obstacles(scope: ServiceScope) -> Iterator[Finding]:
    checks = (obstacles.check_auto_update, obstacles.check_workers, obstacles.check_gangs)
    return filter(None, (check(scope) for check in checks))


def _check_gates(scope: ServiceScope, plan: Plan) -> Iterable[Finding]:
    """Report gates that cannot get metrics.

    Gates that only might lack metrics are not reported, because the controller has not yet
    written the routes of this edit, and those routes may provide the metrics.
    """
    found, obstacle = gate_metrics.check(scope, plan, plan.component)
    return found if obstacle else ()


def _build_scope(obj: Raw, reader: Reader) -> ServiceScope | None:
    scope = scopes.build(obj, reader)
    return scope if scope and versions.is_valid(scope) else None
