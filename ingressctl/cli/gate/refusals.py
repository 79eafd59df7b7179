"""Tell whether the cluster would refuse a change, in which case no token may accept it.

Neither the API server nor a webhook sees the token, and a refusal would stop every later sync of
the repository.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api.records import replace
from ingressctl.cli.gate import assumed_mode
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import inputs
from ingressctl.reconcile.admission import decisions
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources import registry

_WEBHOOK_CODES = {codes.KNATIVE_HOST_UNPROTECTED: codes.PROTECTION_BYPASSED_BY_KNATIVE}
"""The errors that the webhook reports with another code than `check`."""


def is_refused(
    context: CommandContext, introduced: Sequence[Finding], rejections: Sequence[Finding]
) -> bool:
    """Return whether one of the findings is also the reason for which a write is denied."""
    errors = {item.code for item in introduced if findings.get_level(item) == "error"}
    if codes.EDIT_REFUSED in errors:
        return True
    errors |= {_WEBHOOK_CODES[code] for code in errors if code in _WEBHOOK_CODES}
    return bool(errors) and any(
        item.code in errors and not assumed_mode.is_admitted_in_other_mode(item, context)
        for item in _iter_denials(context, rejections)
    )


def _iter_denials(context: CommandContext, rejections: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the refusals of the changed objects, by their schemas and by every webhook."""
    overlaid, settings = context.overlay, context.settings
    changed = {item.ref: item for item in overlaid.inputs if item.obj != item.before}
    yield from (finding for finding in rejections if finding.refs[0] in changed)
    found = inputs.check_objects((item.obj for item in changed.values()), settings)
    yield from (finding for finding in found if finding.code == codes.INVALID_ROUTE)
    if release := replace(settings, lacks_aliases=False).of_alias_writer:
        reader = Reader(overlaid.snapshot, release, providers={})
        for item in (item for ref, item in changed.items() if ref.group_kind in registry.ADMISSION):
            yield from decisions.review_visibility(item.obj, item.before, reader).errors
    if not settings.controller.routes.reads_extensions:  # ingressctl's other webhooks are absent
        return
    reader = context.read(overlaid.snapshot)
    for ref, item in changed.items():
        if ref.group_kind in registry.ADMISSION:
            yield from decisions.review_object(item.obj, item.before, reader).errors
        elif ref == cache_filter.get_config_map_ref(settings):
            yield from decisions.review_config_map(item.obj, item.before, reader).errors
