"""Tell whether a webhook would refuse a change, in which case no token may accept it.

A webhook never sees the token, and its refusal would stop every later sync of the repository.
"""

from collections.abc import Iterator, Sequence

from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.reconcile.admission import decisions
from ingressctl.sources import registry


def is_refused(context: CommandContext, introduced: Sequence[Finding]) -> bool:
    """Return whether one of the findings is also the reason for which a webhook denies a write."""
    errors = {item.code for item in introduced if findings.get_level(item) == "error"}
    if codes.EDIT_REFUSED in errors:
        return True
    return bool(errors) and any(item.code in errors for item in _iter_denials(context))


def _iter_denials(context: CommandContext) -> Iterator[Finding]:
    settings, reader = context.settings, context.read(context.overlay.snapshot)
    for item in context.overlay.inputs:
        if item.obj == item.before or item.ref.group_kind not in registry.ADMISSION:
            continue
        if settings.has_only_rollouts:
            yield from decisions.review_rollout(item.obj, item.before, reader).errors
        elif settings.controller.routes.reads_extensions:
            yield from decisions.review_object(item.obj, item.before, reader).errors
