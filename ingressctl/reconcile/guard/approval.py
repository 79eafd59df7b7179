"""The command that approves a held change, and the finding that reports the hold."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

from ingressctl.api.annotations import keys
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.reconcile.guard.baseline import Baseline
from ingressctl.reconcile.resources import cache_filter, rbac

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
    ref = Ref("", "ConfigMap", settings.config_namespace, rbac.BASELINE)
    config = cache_filter.get_config_map_ref(settings)
    for installation, text in ((snapshot.get(ref) or {}).get("data") or {}).items():
        change_id = _read_held_id(str(text))
        if change_id and change_id != annotations_of(snapshot.get(config) or {}).get(APPROVAL):
            command = format_command(config, change_id)
            yield Finding.of(
                codes.MASS_CHANGE_HELD, ref, installation=installation, command=command
            )


def _read_held_id(text: str) -> str:
    """Ignore a malformed ID, because users paste it into a shell."""
    try:
        change_id = msgspec.json.decode(text, type=Baseline).held
    except msgspec.DecodeError:  # the controller logs and ignores it
        return ""
    return change_id if change_id.isalnum() else ""
