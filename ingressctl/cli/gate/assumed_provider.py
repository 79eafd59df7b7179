"""Keep a check from failing for the limits of a provider that it has only assumed.

Without KServe's ConfigMap, a Standard-mode service is predicted to get an Ingress, which has no
weights. A cluster that serves canaries has Gateway API on. On one that does not, the stable model
keeps answering, so a wrong guess fails no request.
"""

from collections.abc import Iterable

from ingressctl.api.refs import uid_of
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core import finding_facts
from ingressctl.core.kinds import INGRESS
from ingressctl.core.results.outcome import Finding
from ingressctl.reconcile.resources import cache_filter

_DEFAULT = "ingress"


def qualify(
    found: Iterable[Finding], context: CommandContext, *, is_minor: bool
) -> tuple[Finding, ...]:
    """Return the findings. Those that rest on the assumption say so, at level info if minor."""
    if not _is_assumed(context):
        return tuple(found)
    remedy = (
        "this does not apply if your cluster sets enableGatewayApi; to settle it, add its "
        f"{cache_filter.get_config_map_ref(context.settings)} or KServe's chart values to the "
        "files, or compare with --against cluster"
    )
    if context.settings.controller.routes.has_providers:
        remedy += "; --provider selects another provider"
    args = {"provider": f"{_DEFAULT} (assumed)", "remedy": remedy, "capable": None}
    return tuple(
        item.with_args(**args).lower_if(is_minor or item.is_minor)
        if finding_facts.LOSSY_PROVIDER.read(item) == _DEFAULT
        else item
        for item in found
    )


def _is_assumed(context: CommandContext) -> bool:
    """Return whether no cluster, flag, ConfigMap or exported Ingress shows the provider."""
    if context.on_cluster or context.settings.provider:
        return False
    config = cache_filter.get_config_map_ref(context.settings)
    return not any(
        snapshot.get(config) or any(map(uid_of, snapshot.list(INGRESS)))
        for snapshot in (context.overlay.base, context.overlay.snapshot)
    )
