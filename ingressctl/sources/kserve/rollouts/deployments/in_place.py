"""Apply `maxSurge: 0` to an accepted model in a Standard-mode predictor, which gets no canary.

Kubernetes never returns to the earlier pods by itself. So the Deployment keeps their template in an
annotation until it has rolled out, and gets that back if the new model leaves it without any pod.

So `skip` replaces the predictor's own pods one by one, unless it has a `deploymentStrategy`. An
earlier model that has got its pods back keeps them until the next edit of the predictor.
"""

from contextlib import suppress
from datetime import datetime
from typing import Any

import msgspec

from ingressctl.api.formats import compression
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.rollout_plans import DEFAULT_OUTAGE_TIMEOUT, Plan
from ingressctl.api.kserve.rollouts import EARLIER_PODS_ANNOTATION, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.kinds import DEPLOYMENT, POD
from ingressctl.core.results.outcome import Child, Event, Outcome
from ingressctl.core.status import workload_progress
from ingressctl.rollouts import room
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.rollouts import model_identity, pod_pools
from ingressctl.sources.kserve.rollouts.deployments import sizes

_NO_SURGE = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}


class _Replacement(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    template: dict[str, Any]
    """The pod template that has last served."""
    spec: str
    """A hash of the spec that replaces it. Any edit of that starts over."""
    since: datetime
    stalled_since: datetime | None = None
    failure: str = ""
    """Why the replacement was given up."""


def set_strategy(scope: ServiceScope, history: History) -> ServiceScope:
    """Return the scope whose predictor stops a pod before it starts one with another model."""
    if not (scope.is_standard and pod_pools.has_no_spare(scope)) or history.is_stable_unchecked:
        return scope
    stored = scope.get_deployment(scope.service.object_name("predictor"))
    template, spec = get_mapping(stored, "spec", "template"), scope.get_component_spec("predictor")
    is_new = bool(template) and not promotions.has_model(template, spec)
    is_replacing = get_mapping(stored, "spec", "strategy") == _NO_SURGE
    is_done = workload_progress.is_rolled_out(stored) and workload_progress.count_pods(stored)
    if not (is_new or (is_replacing and not is_done)):
        return scope
    predictor = {**spec, "deploymentStrategy": spec.get("deploymentStrategy") or _NO_SURGE}
    raw = {**scope.service.raw, "spec": {**scope.service.raw["spec"], "predictor": predictor}}
    return replace(scope, service=scope.service.with_raw(raw))


def watch(scope: ServiceScope, plan: Plan, outcome: Outcome) -> tuple[Outcome, Progress | None]:
    """Return the outcome that can undo a replacement, and a rollback's progress once it does."""
    ref = scope.build_ref(DEPLOYMENT, scope.service.object_name("predictor"))
    child = next((item for item in outcome.children if item.ref == ref), None)
    if not (child and scope.now and scope.reader.snapshot.is_live) or child.interim:
        return outcome, None
    before = _read(scope.get_deployment(ref.name))
    state = _update(scope, plan, before, scope.now) if _is_replacing(child) else None
    if state is None:
        return outcome, None
    children = (_apply(item, state) if item is child else item for item in outcome.children)
    outcome = replace(outcome, children=tuple(children))
    if not state.failure:
        return outcome, None
    message = f"{state.failure}, so the earlier model serves until the next edit of the predictor"
    if not (before and before.failure):
        outcome = replace(
            outcome, events=(*outcome.events, Event("Warning", "RolloutRolledBack", message))
        )
    return outcome, Progress("predictor", "RolledBack", 1, 1, 0, message, unstarted_spec=state.spec)


def _is_replacing(child: Child) -> bool:
    return get_mapping(child.body, "spec", "strategy") == _NO_SURGE


def _update(
    scope: ServiceScope, plan: Plan, state: _Replacement | None, now: datetime
) -> _Replacement | None:
    """Return the next state, or None if no earlier pod has served."""
    name, spec = scope.service.object_name("predictor"), model_identity.hash_predictor(scope)
    stored, pool = scope.get_deployment(name), sizes.read_deployment(scope, name)
    template = get_mapping(stored, "spec", "template")
    is_written = promotions.has_model(template, scope.get_component_spec("predictor"))
    if state is None:
        return _Replacement(dict(template), spec, now) if pool.ready and not is_written else None
    if state.spec != spec:
        return _Replacement(state.template, spec, now)
    if state.failure or pool.ready or not is_written:
        return replace(state, stalled_since=None)
    deadline = state.since + (plan.ready_timeout or DEFAULT_OUTAGE_TIMEOUT)
    if now >= deadline:
        return replace(state, failure="the new pod has not become ready in time")
    pods = scope.reader.list(POD, scope.service.namespace, {"app": f"isvc.{name}"})
    if pod_health.observe(pods).is_crashed:
        pool = replace(pool, failure="it has crashed")
    stall = room.find_stall(pool, state.stalled_since or now)
    if stall and now >= stall.due:
        return replace(state, failure=f"the new pod cannot start: {stall.cause}")
    scope.reader.requeue_after(
        (min(stall.due if stall else deadline, deadline) - now).total_seconds()
    )
    return replace(state, stalled_since=stall and stall.since)


def _read(deployment: Raw) -> _Replacement | None:
    with suppress(KeyError, ValueError, RecursionError):
        text = compression.decompress(annotations_of(deployment)[EARLIER_PODS_ANNOTATION])
        return msgspec.json.decode(text, type=_Replacement)
    return None


def _apply(child: Child, state: _Replacement) -> Child:
    text = compression.compress(msgspec.json.encode(state, order="sorted"))
    annotations = {**annotations_of(child.body), EARLIER_PODS_ANNOTATION: text}
    body = {**child.body, "metadata": {**child.body["metadata"], "annotations": annotations}}
    earlier = {**body, "spec": {**body["spec"], "template": state.template}}
    return replace(child, body=body, interim=earlier if state.failure else None)
