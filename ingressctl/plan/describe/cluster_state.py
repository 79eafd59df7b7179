"""Check whether a controller runs, and which services are unready or will not become ready."""

from collections.abc import Iterable, Iterator

from ingressctl.api.refs import (
    Raw,
    Ref,
    controller_of,
    is_terminating,
    owner_of,
    ref_of,
    uid_of,
)
from ingressctl.core import findings
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.source.installation import Installation
from ingressctl.finding_codes import codes
from ingressctl.plan.describe import owner_chain, ready_state
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry


def check(context: CheckContext, installation: Installation) -> Iterator[Finding]:
    """Report a missing controller and the unready objects."""
    stored = _list_stored(context)
    is_abandoned = False
    is_missing = not installation.controllers and DEPLOYMENT in context.settings.listed
    if is_missing and not _needs_no_controller(stored, context.settings):
        # A controller outside the cluster may be doing the work.
        is_abandoned = bool(stored) and not any(obj.get("status") for obj in stored)
        yield Finding.of(codes.NO_CONTROLLER_INSTALLED).lower_if(not is_abandoned)
    if not is_abandoned:
        yield from _check_stored(stored, context)


def _needs_no_controller(stored: list[Raw], settings: Settings) -> bool:
    """Return whether KServe or Knative Serving runs the cluster alone."""
    if settings.kserve_alone:
        return "rollouts" not in settings.write
    has_only_knative = all(ref_of(obj).group == KNATIVE_SERVICE[0] for obj in stored)
    is_reconciled = any(obj.get("status") for obj in stored)
    return has_only_knative and is_reconciled and not settings.replaces_serving


def check_dump(context: CheckContext) -> Iterator[Finding]:
    """Report the objects of a dump that are unready by their own status."""
    return _check_stored((obj for obj in _list_stored(context) if obj.get("status")), context)


def _list_stored(context: CheckContext) -> list[Raw]:
    return [
        obj
        for kind, source in registry.BY_KIND.items()
        if "READY" in source.commands.columns
        for obj in context.base.list(kind)
        if uid_of(obj) and not (controller_of(obj) or is_terminating(obj))
    ]


def _check_stored(stored: Iterable[Raw], context: CheckContext) -> Iterator[Finding]:
    for obj in stored:
        if (step := context.steps.get(ref_of(obj))) and step.errors:
            continue  # its reconcile error is reported, and is the cause
        if _is_stopped(obj) or _is_fixed_by_input(obj, context):
            continue
        if ready_state.get_state(obj).is_unready:
            yield report_unready(obj, context.base)
        else:
            yield from _check_components(obj, context.base)


def _is_fixed_by_input(obj: Raw, context: CheckContext) -> bool:
    """Return whether the status describes an earlier spec, and the new one is predicted to work."""
    ref, previous = ref_of(obj), context.base.previous
    is_edited = previous is not None and (previous.get(ref) or obj).get("spec") != obj.get("spec")
    predicted = ready_state.get_condition(context.snapshot.get(ref) or {}, "Ready")
    return is_edited and predicted.status == "True"


def _check_components(obj: Raw, snapshot: Snapshot) -> Iterator[Finding]:
    """Report the canaries, updates and explainers that have failed while their service is Ready."""
    for child in snapshot.owned(owner_of(obj)):
        if ready_state.has_failed(child):
            yield report_unready(child, snapshot, owner=ref_of(obj))


def check_predicted(context: CheckContext, known: Iterable[Finding]) -> Iterator[Finding]:
    """Report the manifests that the simulation leaves unready, unless a `known` finding says why.

    This is a warning if the object fails although all of its pods are assumed to start.
    """
    causes = (finding for finding in known if findings.get_level(finding) != "info")
    explained = {context.get_owner(ref) for finding in causes for ref in finding.refs}
    for ref, step in context.steps.items():
        obj, written = context.snapshot.get(ref), context.base.get(ref)
        if not (obj and written) or uid_of(written) or controller_of(obj):
            continue
        if step.errors or ref in explained or _is_stopped(obj):
            continue
        ready = ready_state.get_condition(obj, "Ready")
        is_assumed = context.reader.assumes_ready(ref)
        if ready.is_unready and (is_assumed or written.get("status")):
            has_failed = is_assumed and ready.status == "False"
            yield report_unready(obj, context.snapshot).lower_if(not has_failed)


def _is_stopped(obj: Raw) -> bool:
    return ready_state.get_condition(obj, "Stopped").status == "True"


def report_unready(obj: Raw, snapshot: Snapshot, owner: Ref | None = None) -> Finding:
    """Return the finding for an unready object, or for the `owner` of one, with the root cause."""
    node = owner_chain.build_tree(obj, snapshot)
    cause = owner_chain.find_root_cause(node) or node
    text = cause.state.text or "no reason is reported"
    ref = ref_of(obj)
    return Finding.of(
        codes.SERVICE_NOT_READY,
        owner or ref,
        subject=str(ref),
        cause=text if cause is node else f"{cause.ref}: {text}",
        target=kind_names.format_arguments(owner or ref),
    )
