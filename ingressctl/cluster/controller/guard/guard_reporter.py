"""Report a held mass change as a log line, an Event and a metric."""

import logging
from collections.abc import Collection, Mapping, Sequence

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core.results.outcome import Event
from ingressctl.reconcile.guard.approval import APPROVAL, format_command

LOG = logging.getLogger("ingressctl.guard")

_MAX_LISTED_SETTINGS = 8
_TOPIC = "mass-change"


class GuardReporter:
    """Logs each change once. The recorder repeats the Event so that it does not expire."""

    def __init__(self, recorder: EventRecorder, metrics: Metrics) -> None:
        self._recorder = recorder
        self._gauge = metrics.held_services
        self._change_id = ""
        self._message = ""
        self._checked_approval = ("", "")

    def report_held(
        self,
        config: Raw,
        change_id: str,
        affected: Mapping[Ref, str],
        total: int,
        changed: Sequence[str],
        *,
        missing: Collection[str],
        closed: Collection[Ref] = (),
    ) -> None:
        """Report a hold. `affected` maps each service to one host that it would lose.

        `missing` has the gateways that the change names and the controller cannot find. `closed`
        has the affected services that would gain their host instead.

        Log lines end with the command and have no keys, which the text format would append to it.
        """
        self._gauge.set(len(affected))
        command = format_command(ref_of(config), change_id)
        if change_id != self._change_id:
            self._change_id = change_id
            lost = [host for ref, host in affected.items() if ref not in closed]
            self._message = (
                f"{_format_closed(closed)}{_format_lost(lost, total)}"
                f"{_format_changes(changed)}{_format_missing(missing)}"
                f"{'The hosts are still served. ' if lost else ''}"
                f"Revert the change, or approve it with: {command}"
            )
            LOG.error(self._message)
        approval = annotations_of(config).get(APPROVAL, "")
        if approval and (change_id, approval) != self._checked_approval:
            LOG.warning(
                "Ignoring approval %r: the ID is mistyped or belongs to another change. "
                "Approve the held change with: %s",
                approval,
                command,
            )
        self._checked_approval = (change_id, approval)
        self._recorder.record(config, Event("Warning", "MassChangeHeld", self._message, _TOPIC))

    def report_released(self, config: Raw) -> None:
        """Report the end of the hold, if there was one."""
        if self._change_id:
            message = f"Change {self._change_id} is no longer held."
            self._change_id = ""
            self._gauge.set(0)
            LOG.info(message)
            self._recorder.record(config, Event("Normal", "MassChangeReleased", message, _TOPIC))


def _format_lost(hosts: Collection[str], total: int) -> str:
    if not hosts:
        return ""
    return (
        "A configuration change, flag change or upgrade would remove served hosts from "
        f"{len(hosts)} of {total} services, for example {min(hosts)}. "
    )


def _format_closed(refs: Collection[Ref]) -> str:
    if not refs:
        return ""
    return (
        f"The upgrade would publish {len(refs)} service(s) that the earlier release kept private, "
        f"for example {min(refs)}. They stay private. "
    )


def _format_missing(names: Collection[str]) -> str:
    listed = format_list(sorted(names), _MAX_LISTED_SETTINGS)
    return f"The controller cannot find or may not read {listed}. " if names else ""


def _format_changes(names: Sequence[str]) -> str:
    """Limit the list, so that the command still fits into an Event."""
    return f"Changed settings: {format_list(names, _MAX_LISTED_SETTINGS)}. " if names else ""
