"""The command that approves a held change, and the finding that reports the hold."""

from collections.abc import Iterator

from ingressctl.api.annotations import keys
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.reconcile.guard import baseline
from ingressctl.reconcile.resources import cache_filter

APPROVAL = keys.APPROVE_CHANGE
"""The annotation of the configuration that approves the change with this ID."""


def format_command(config: Ref, change_id: str) -> str:
    """Return the kubectl command that approves a change."""
    return (
        f"kubectl annotate configmap {config.name} -n {config.namespace} --overwrite "
        f"{APPROVAL}={change_id}"
    )


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the holds in the checked snapshot."""
    return report_holds(context.base, context.settings)


def report_holds(snapshot: Snapshot, settings: Settings) -> Iterator[Finding]:
    """Yield a finding for each installation whose stored baseline awaits an approval."""
    ref, config = baseline.get_ref(settings), cache_filter.get_config_map_ref(settings)
    approved = annotations_of(snapshot.get(config) or {}).get(APPROVAL)
    for installation, stored in baseline.read_stored(snapshot, settings).items():
        change_id = stored.held
        if change_id.isalnum() and change_id != approved:  # users paste it into a shell
            command = format_command(config, change_id)
            yield Finding.of(
                codes.MASS_CHANGE_HELD, ref, installation=installation, command=command
            )
