"""Decide whether a `wait` has succeeded, should continue, or can never succeed.

A failure is terminal if it needs the user to act: an admission rejection, a missing CRD, an invalid
ConfigMap, a name or host conflict, a model or revision that fails at startup, an exceeded progress
deadline, a call of a wrong host, or a share that no caller can reach without an edit. A missing
image, node, runtime or gateway is not terminal, nor is a conflicting object that is being deleted.
"""

import re
from collections.abc import Iterator
from itertools import chain
from typing import Literal

from ingressctl.api.kinds import KNATIVE_SERVICE
from ingressctl.api.kserve import inferencegraphs, rollouts
from ingressctl.api.kserve.inferenceservices import KIND as INFERENCE_SERVICE
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import (
    Ref,
    controller_ref,
    format_annotation_path,
    is_terminating,
    kind_of,
    ref_of,
)
from ingressctl.core.access import checks as access_checks
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.describe import (
    idle_canaries,
    load_failures,
    owner_chain,
    ready_state,
    rollout_state,
    traffic_splits,
)
from ingressctl.plan.describe.inspector import DOMAIN_NOT_CLAIMED, Description, RootCause
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources.kserve.inferenceservice.rejection import KNATIVE_MISSING

TERMINAL_REASONS = frozenset(
    (
        "ProgressDeadlineExceeded",
        "HostInUse",
        "InvalidImageName",
        "ErrImageNeverPull",
        "ContainerMissing",
        "NotAllowedByListeners",
        "NoMatchingListenerHostname",
        "InvalidKind",
        "UnsupportedValue",
        "InvalidGraph",
        "InvalidConfiguration",
        "InvalidAutoscaler",
        "InvalidHost",
        "ProtocolNotSupported",
        "RouteLimitExceeded",
        "InvalidSpec",
        "DomainAlreadyClaimed",
        "RevisionNotOwned",
        KNATIVE_MISSING,
    )
)
"""Condition and container reasons that do not resolve without user action."""

TERMINAL_CODES = admission_review.REJECTION_CODES | {
    codes.INVALID_CONFIG,
    codes.HOST_CONFLICT,
    codes.PROVIDER_TEMPLATE_FAILED,
    codes.ROUTE_EXCEEDS_LIMIT,
    codes.HOST_SERVED_FOR_ANOTHER_OWNER,
}
"""Finding codes that do not resolve without user action."""

_UNSERVED_CODES = frozenset(
    (
        codes.GATEWAY_NOT_FOUND,
        codes.GATEWAY_CLASS_NOT_FOUND,
        codes.INGRESS_CLASS_NOT_FOUND,
        codes.NO_MATCHING_LISTENER,
        codes.HOST_CONFLICT,
        codes.HOST_SERVED_FOR_ANOTHER_OWNER,
        codes.ROUTE_SHADOWED,
        codes.KNATIVE_CANNOT_ROUTE,
        codes.LOCAL_GATEWAYS_DIFFER,
        codes.LOCAL_GATEWAY_NOT_CONFIGURED,
    )
)
"""Findings with which a route does not lead to its owner, whatever the status says."""

_CONFIRMING_REASONS = {
    codes.KNATIVE_REJECTS_COMPONENT: "WriteRefused",
    codes.CONTAINER_WITHOUT_IMAGE: "WriteRefused",
    codes.ACCESS_NOT_ENFORCEABLE: access_checks.REASONS[codes.ACCESS_NOT_ENFORCEABLE],
}
"""Findings that are terminal only if the status agrees, since the settings may be unreadable."""

FAILED_MODELS = frozenset(("InvalidSpec", "BlockedByFailedLoad"))
"""The `modelStatus.transitionStatus` values of a model that cannot load."""

_CRASH_REASONS = ("CrashLoopBackOff", "ModelLoadFailed", "BlockedByFailedLoad")
_OUTSIDE_WAITS = (
    Reason.CAPACITY,
    Reason.PODS,
    Reason.DRAINING,
    Reason.UNAVAILABLE,
    Reason.KSERVE,
    Reason.CONFIGURATION,
)
"""Waits that are no fault of the model, and that the plan explains better than any status."""

_FOR = re.compile(r"condition=(?P<type>[A-Za-z0-9./_-]+)(?:=(?P<status>True|False|Unknown))?")


class WaitConditionError(ValueError):
    """The --for value is invalid. The message is user-facing."""


class WaitCondition(Record):
    """A condition type and the status to wait for."""

    type: str = "Ready"
    status: str = "True"
    traffic: Literal["current", "final"] | None = None
    """The split that must also be served: that of a plan's current step, or that of its last."""

    @property
    def is_ready(self) -> bool:
        """Whether this is Ready=True."""
        return self.type.lower() == "ready" and self.status == "True"


CURRENT_SPLIT = WaitCondition(traffic="current")
"""The default for a kind that splits traffic."""


def parse(text: str) -> WaitCondition:
    """Parse ``condition=TYPE[=STATUS]`` or ``rollout``. Raises WaitConditionError."""
    if text.strip() == "rollout":
        return WaitCondition(traffic="final")
    found = _FOR.fullmatch(text.strip())
    if found is None:
        raise WaitConditionError(f"{text!r} is not a valid condition")
    return WaitCondition(found["type"], found["status"] or "True")


class WaitStatus(Record):
    """Whether the condition is met and, if not, the cause and whether it is terminal."""

    met: bool
    cause: RootCause | None = None
    is_terminal: bool = False

    @staticmethod
    def done() -> WaitStatus:
        """Return the status of a condition that is met."""
        return WaitStatus(met=True)

    @staticmethod
    def pending(cause: RootCause | None) -> WaitStatus:
        """Return the status of a condition that may still be met."""
        return WaitStatus(met=False, cause=cause)

    @staticmethod
    def failed(cause: RootCause) -> WaitStatus:
        """Return the status of a condition that cannot be met until the user acts."""
        return WaitStatus(met=False, cause=cause, is_terminal=True)


def evaluate(description: Description, expected: WaitCondition, settings: Settings) -> WaitStatus:
    """Evaluate the wait condition against an object's description."""
    progress = description.rollout
    if expected.is_ready and progress and progress.is_reverted and not progress.is_stable_down:
        return WaitStatus.done()  # the conditions describe a revision that will never have a pod
    if expected.traffic:
        return (
            _find_ignored_setting(description, "spec.canary")
            or _find_failed_call(description)
            or _find_unused_plan(description, expected)
            or _evaluate_rollout(description, expected, settings)
        )
    state = _read_condition(description, expected)
    if state.status == expected.status:
        for route in _list_open_routes(description) if expected.is_ready else ():
            text = f"{route} is still open to anonymous requests"
            return WaitStatus.pending(RootCause(description.ref, "", text))
        if expected.is_ready and (router := _find_unready_router(description, settings)):
            cause = owner_chain.find_root_cause(router) or router
            if _is_terminal(router, description):
                return WaitStatus.failed(_to_cause(cause))
            return WaitStatus.pending(_to_cause(cause))
        return WaitStatus.done()
    if not expected.is_ready:
        if ignored := _find_ignored_setting(description, format_annotation_path(STOP_ANNOTATION)):
            return ignored
        reason = f"{expected.type} is {state.status or '<unset>'}"
        return WaitStatus.pending(RootCause(description.ref, reason, state.text))
    terminal = next(_find_terminal_causes(description, settings), None)
    if terminal is not None:
        return WaitStatus.failed(terminal)
    return WaitStatus.pending(
        description.cause or RootCause(description.ref, "", "no Ready condition is reported")
    )


def _find_ignored_setting(description: Description, path: str) -> WaitStatus | None:
    """Return the failure of a wait for the effect of a field that KServe's release ignores."""
    for finding in description.findings:
        is_gap = finding.code in (codes.RELEASE_LACKS_FEATURE, codes.RELEASE_LACKS_FIELD)
        if is_gap and finding.path == path:
            cause = RootCause.from_finding(finding, description.ref)
            return WaitStatus.failed(cause)
    return None


def _find_failed_call(description: Description) -> WaitStatus | None:
    for finding in description.list_failed_calls():
        return WaitStatus.failed(RootCause.from_finding(finding, description.ref))
    return None


def _find_unused_plan(description: Description, expected: WaitCondition) -> WaitStatus | None:
    """Return the failure of a wait for a plan that cannot run, or that the model has bypassed."""
    if expected.traffic == "current":  # only a blocked plan keeps the model from being served
        for finding in description.findings:
            if finding.code == codes.ROLLOUT_BLOCKED:
                return WaitStatus.failed(RootCause.from_finding(finding, description.ref))
        return None
    failures = [codes.ROLLOUT_PLAN_IGNORED, codes.ROLLOUT_BLOCKED]
    if description.rollout is None or description.rollout.shortcut == "Unchecked":
        failures.append(codes.MODEL_BYPASSES_PLAN)
    for finding in description.findings:
        is_about_plan = finding.path == rollouts.PLAN_PATH
        lacks_controller = finding.code == codes.FEATURE_NEEDS_INGRESSCTL and is_about_plan
        if finding.code in failures or lacks_controller:
            cause = RootCause.from_finding(finding, description.ref)
            return WaitStatus.failed(cause)
    return None


def _find_unready_router(description: Description, settings: Settings) -> OwnerNode | None:
    """Return a graph's unready router Deployment, unless the controller waits for it itself.

    KServe reports a graph as Ready before its router has a pod.
    """
    is_awaited = settings.controller.workloads.waits_for_graph_routers
    if is_awaited or description.ref.group_kind != inferencegraphs.KIND:
        return None
    routers = (node for node in description.node.children if node.ref.group_kind == DEPLOYMENT)
    return next((node for node in routers if node.state.is_unready), None)


def _list_open_routes(description: Description) -> list[Ref]:
    """Return the routes that do not enforce the service's API keys or JWTs yet.

    Those are set in an annotation, so the generation does not show that a status predates them.
    """
    step = description.step
    return sorted(step.closing) if step and step.served.hop else []


def _evaluate_rollout(
    description: Description, expected: WaitCondition, settings: Settings
) -> WaitStatus:
    """Evaluate the wait for a service that may have a rollout plan.

    A failing canary ends the wait only once its plan has rejected it, or can no longer do so.
    """
    progress = description.rollout
    if progress is None:
        return _evaluate_traffic(description, expected, settings, None)
    plan = RootCause(description.ref, "", rollout_state.format_progress(progress))
    if progress.is_stable_down:
        plan = replace(plan, help=description.cause.help if description.cause else "")
        return (
            WaitStatus.failed(plan) if progress.phase == "RolledBack" else WaitStatus.pending(plan)
        )
    if progress.phase == "RolledBack":
        return (
            WaitStatus.failed(plan) if progress.stage == "RolledBack" else WaitStatus.pending(plan)
        )
    status = _evaluate_traffic(description, expected, settings, plan)
    if progress.phase != "Progressing" or status.cause is None:
        return status
    reason = status.cause.reason
    is_crash = reason in _CRASH_REASONS or reason.startswith("ExitCode")
    is_about_pods = is_crash or reason == "ProgressDeadlineExceeded"
    if progress.wait in _OUTSIDE_WAITS and (is_about_pods or not status.is_terminal):
        return WaitStatus.pending(plan)
    return WaitStatus.pending(status.cause) if is_crash and _counts_crashes(progress) else status


def _counts_crashes(progress: rollouts.Progress) -> bool:
    """Return whether the controller counts crashes against the canary.

    It counts none under a hold, and none of an accepted model, a transformer or an explainer.
    """
    return not (progress.is_unpinned or progress.is_accepted or progress.wait == Reason.COMPONENT)


def _evaluate_traffic(
    description: Description, expected: WaitCondition, settings: Settings, plan: RootCause | None
) -> WaitStatus:
    """Wait for readiness, the rollout plan, the variants and their weights."""
    ref, progress = description.ref, description.rollout
    ready = evaluate(description, WaitCondition(), settings)
    is_stale = description.node.state.is_unready and rollout_state.has_outdated_copy(
        description.node
    )
    if ready.is_terminal or not (ready.met or is_stale):
        return ready
    for error in description.step.errors if description.step else ():
        if error.where == "admission":  # the last valid spec is still being served
            return WaitStatus.failed(RootCause.from_error(error, ref))
    for workload in description.pending_workloads:
        text = f"the controller has not applied the latest change to {workload} yet"
        return WaitStatus.pending(RootCause(ref, "", text))
    if failed := _evaluate_update(description) or _find_unserved_route(description):
        return failed
    is_excused = progress is not None and progress.wait in _OUTSIDE_WAITS
    for share in (share for split in description.splits for share in split.shares):
        if share.desired and share.state.is_unready and not is_excused:
            cause = RootCause(ref, f"{share.variant} is not ready", share.state.text)
            if share.state.reason in TERMINAL_REASONS:
                return WaitStatus.failed(cause)
            # The controller reads the pods, while a revision's conditions lag behind them.
            is_explained = bool(progress and progress.kserve and progress.wait)
            return WaitStatus.pending(plan if is_explained else cause)
    if progress and not _has_reached(progress, expected):
        return WaitStatus.pending(plan)
    return _find_bypassed_split(description) or _evaluate_weights(description, settings)


def _evaluate_weights(description: Description, settings: Settings) -> WaitStatus:
    """Wait until the routes and the pods have followed the desired shares."""
    ref = description.ref
    shares = [share for split in description.splits for share in split.shares]
    pending = chain(
        rollout_state.list_pending(description.node, shares, description.step),
        rollout_state.list_pending_at_alias(description.node, description.step, settings),
    )
    reason = next(pending, "") or next(idle_canaries.list_pending(description), "")
    return WaitStatus.pending(RootCause(ref, "", reason)) if reason else WaitStatus.done()


def _find_bypassed_split(description: Description) -> WaitStatus | None:
    """Return the status of a wait for shares that differ because the callers avoid the split."""
    for split in description.splits:
        differences = rollout_state.compare_shares(description.obj, split.shares, description.step)
        if (bypass := split.bypass) and (difference := next(differences, "")):
            text = f"{difference}, because requests from {bypass.caller} are not split"
            cause = RootCause(description.ref, "", text, bypass.help)
            return WaitStatus.failed(cause) if bypass.needs_edit else WaitStatus.pending(cause)
    return None


def _find_unserved_route(description: Description) -> WaitStatus | None:
    """Return the status for a route that `check` finds unserved, if there is one.

    KServe reports Ready even if all of a route's requests get 404.
    """
    own = {node.ref for node in description.node.walk()}
    for finding in description.findings:
        is_certain = finding.code in _UNSERVED_CODES and not finding.is_minor
        if is_certain and not own.isdisjoint(finding.refs[:1]):
            cause = RootCause.from_finding(finding, description.ref)
            is_terminal = finding.code in TERMINAL_CODES
            return WaitStatus.failed(cause) if is_terminal else WaitStatus.pending(cause)
    return None


def _has_reached(progress: rollouts.Progress, expected: WaitCondition) -> bool:
    """Return whether a plan has come as far as expected. The current split outlasts no pause."""
    is_pausing = progress.stage == "Serving" and progress.serving_since is not None
    is_served = is_pausing and not progress.wait and progress.share == progress.weight
    return progress.phase == "Succeeded" or (expected.traffic == "current" and is_served)


def _evaluate_update(description: Description) -> WaitStatus | None:
    """Return the failure of an update that Ready does not show, because old pods still serve."""
    if crash := next(_find_component_crashes(description), None):
        return WaitStatus.failed(crash)
    causes = [*description.list_update_failures(), *description.list_canary_crashes()]
    for cause in causes:
        if cause.reason == "CrashLoopBackOff" or cause.reason in TERMINAL_REASONS:
            return WaitStatus.failed(cause)
    return WaitStatus.pending(causes[0]) if causes else None


def is_unsupported(description: Description, expected: WaitCondition) -> bool:
    """Return whether this waits for Ready on a kind that never reports readiness."""
    kind = description.ref.group_kind
    return (
        expected.is_ready
        and not ready_state.has_readiness(kind)
        and not ready_state.get_conditions(description.obj)
    )


def _read_condition(description: Description, expected: WaitCondition) -> ReadyState:
    """Read Ready in the kind's own way, and any other condition by type."""
    actual = ready_state.get_condition(description.obj, expected.type)
    if expected.type.lower() == "ready" and not actual.status:
        return description.node.state
    if expected.is_ready and description.node.state.reason == "StatusOutdated":
        return description.node.state
    return actual


def _find_terminal_causes(description: Description, settings: Settings) -> Iterator[RootCause]:
    """Yield the terminal failures, most severe first."""
    for finding in description.findings:
        if _is_terminal_finding(finding, description):
            yield RootCause.from_finding(finding, description.ref)
    if description.step and description.step.ref == description.ref:
        yield from _find_reconcile_failures(description.step, settings)
    stored = rollouts.read_progress(description.obj)
    if stored and stored.kserve and description.rollout:
        observed = description.rollout.kserve
        if observed is None or not observed.revision:
            return  # every status still describes the revision of an earlier edit
        yield from _find_pod_crashes(description, observed.revision)
    else:
        yield from _find_model_failure(description)
    yield from _find_knative_failure(description)
    yield from _find_component_crashes(description)
    canaries = traffic_splits.list_canary_deployments(description.splits)
    yield from (
        _to_cause(node)
        for node in _walk_unready(description.node, canaries)
        if _is_terminal(node, description)
    )


def _is_terminal_finding(finding: Finding, description: Description) -> bool:
    if finding.code == codes.OBJECT_NOT_OWNED:
        return _is_lasting_conflict(finding.refs[0], description)
    if finding.code in _CONFIRMING_REASONS:
        return description.node.state.reason == _CONFIRMING_REASONS[finding.code]
    return finding.code in TERMINAL_CODES


def _find_reconcile_failures(step: ReconcileResult, settings: Settings) -> Iterator[RootCause]:
    """Yield an invalid spec or configuration, and what the cluster lacks for an object."""
    for error in step.errors:
        if error.where in ("config", "admission"):
            yield RootCause.from_error(error, step.ref)
    for event in step.outcome.events:
        if event.reason == KNATIVE_MISSING:
            yield RootCause(step.ref, event.reason, event.message)
    for kind in dict.fromkeys(map(kind_of, step.output.objects)):
        resource = kind_names.BY_IDENTITY.get(kind)
        if kind in settings.absent and resource is not None:
            name = kind_names.format_plural(resource)
            yield RootCause(
                step.ref, "", f"the cluster does not serve {name}, which its routes require",
                f"install the CRD for {name}, or choose another provider",
            )  # fmt: skip


def _find_model_failure(description: Description) -> Iterator[RootCause]:
    if description.ref.group_kind != INFERENCE_SERVICE:
        return
    status = (description.obj.get("status") or {}).get("modelStatus") or {}
    if (status.get("lastFailureInfo") or {}).get("reason") == "NoSupportingRuntime":
        return  # KServe does not clear this once the runtime exists
    is_blocked = status.get("transitionStatus") == "BlockedByFailedLoad"
    if is_blocked and load_failures.find_load_failure(description.node) is None:
        return  # an earlier model failed
    if status.get("transitionStatus") in FAILED_MODELS:
        info = status.get("lastFailureInfo") or {}
        reason = str(info.get("reason") or status["transitionStatus"])
        yield RootCause(description.ref, reason, str(info.get("message") or ""))


def _find_pod_crashes(description: Description, revision: str) -> Iterator[RootCause]:
    """Yield a cause for each pod of an unready revision that is in CrashLoopBackOff.

    KServe's `modelStatus` names no revision, and can both miss a crash and outlast it.
    """
    ref = Ref(*KNATIVE_REVISION, description.ref.namespace, revision)
    for node in description.node.walk():
        if node.ref == ref and node.state.is_unready:
            crashing = (item for item in node.walk() if item.state.reason == "CrashLoopBackOff")
            yield from map(_to_cause, crashing)


def _find_knative_failure(description: Description) -> Iterator[RootCause]:
    """Yield why a Knative object has failed for its current generation, if it cannot recover."""
    node, cause = description.node, description.cause
    if node.ref.group != kind_names.KNATIVE or node.state.status != "False" or cause is None:
        return
    if node.state.reason == DOMAIN_NOT_CLAIMED:
        yield cause
    yield from _find_crashed_revisions(node, cause.help)
    # Until the Configuration is ready, a missing target may be the revision that it is creating.
    if ready_state.get_condition(description.obj, "ConfigurationsReady").status == "True":
        unroutable = (
            item for item in description.findings if item.code == codes.TRAFFIC_TARGET_NOT_ROUTABLE
        )
        yield from (RootCause.from_finding(item, node.ref) for item in unroutable)


def _find_component_crashes(description: Description) -> Iterator[RootCause]:
    """Yield the crashed revisions of the Knative Services that an object owns."""
    hint = description.cause.help if description.cause else ""
    for child in description.node.children:
        has_failed = child.ref.group_kind == KNATIVE_SERVICE and child.state.status == "False"
        if has_failed and not description.is_outdated(child.ref):
            yield from _find_crashed_revisions(child, hint)


def _find_crashed_revisions(node: OwnerNode, hint: str) -> Iterator[RootCause]:
    # A revision that has been ready before is likely to start again.
    proven = ((node.obj or {}).get("status") or {}).get("latestReadyRevisionName")
    for item in _walk_unready(node, frozenset()):
        if item.state.reason.startswith("ExitCode") and item.ref.name != proven:
            yield replace(_to_cause(item), help=hint)


def _walk_unready(node: OwnerNode, excluded: frozenset[Ref]) -> Iterator[OwnerNode]:
    """Yield nodes bottom-up, skipping the subtrees of ready objects."""
    if node.ref in excluded or node.state.status == "True":
        return
    for item in node.list_dependencies():
        yield from _walk_unready(item, excluded)
    yield node


def _is_terminal(node: OwnerNode, description: Description) -> bool:
    state = node.state
    if state.reason == "ObjectNotOwned":  # the status can outlive the conflicting object
        return any(
            _is_lasting_conflict(ref, description)
            for ref in _find_mentioned_refs(state.message, description.snapshot)
        )
    return state.status == "False" and state.reason in TERMINAL_REASONS


def _find_mentioned_refs(message: str, snapshot: Snapshot) -> Iterator[Ref]:
    """Yield the objects in a status message, the only record of workload conflicts."""
    words = f" {message.replace(',', ' ')} "
    return (ref for ref in map(ref_of, snapshot) if f" {ref} " in words)


def _is_lasting_conflict(ref: Ref, description: Description) -> bool:
    """Return whether a conflicting object will remain.

    It will not if it is being deleted, or if it belongs to a previous owner of the same name and
    will be garbage collected.
    """
    obj = description.snapshot.get(ref)
    owner = description.owners[-1].ref if description.owners else description.ref
    if obj is None or is_terminating(obj):
        return False
    return owner not in (ref, controller_ref(obj))


def _to_cause(node: OwnerNode) -> RootCause:
    return RootCause(node.ref, node.state.reason, node.state.message.strip())
