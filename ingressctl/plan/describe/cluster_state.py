"""Check what a cluster reports: whether a controller runs, and which services are unready."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw, controller_of, is_terminating, ref_of, uid_of
from ingressctl.core.finding_codes import codes
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.source.installation import Installation
from ingressctl.plan.describe import owner_chain, ready_state
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry


def check(context: CheckContext, installation: Installation) -> Iterator[Finding]:
    """Report a missing controller and the unready objects."""
    stored = [
        obj
        for kind, source in registry.BY_KIND.items()
        if "READY" in source.columns
        for obj in context.base.list(kind)
        if uid_of(obj) and not (controller_of(obj) or is_terminating(obj))
    ]
    is_abandoned = False
    if not installation.controllers and DEPLOYMENT in context.settings.listed:
        # KServe, or a controller outside the cluster, may be doing the work.
        is_abandoned = bool(stored) and not any(obj.get("status") for obj in stored)
        yield Finding.of(codes.NO_CONTROLLER_INSTALLED).lower_if(not is_abandoned)
    for obj in () if is_abandoned else stored:
        if (step := context.steps.get(ref_of(obj))) and step.errors:
            continue  # its reconcile error is reported, and is the cause
        is_stopped = ready_state.get_condition(obj, "Stopped").status == "True"
        if ready_state.get_state(obj).is_unready and not is_stopped:
            yield _report_unready(obj, context)


def _report_unready(obj: Raw, context: CheckContext) -> Finding:
    node = owner_chain.build_tree(obj, context.base)
    cause = owner_chain.find_root_cause(node) or node
    text = cause.state.text or "no reason is reported"
    ref = ref_of(obj)
    return Finding.of(
        codes.SERVICE_NOT_READY,
        ref,
        subject=str(ref),
        cause=text if cause is node else f"{cause.ref}: {text}",
        target=kind_names.format_arguments(ref),
    )
