"""Report a held mass change as a log line, an Event and a metric."""

from __future__ import annotations

import logging
from collections.abc import Mapping

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core.outcome import Event

LOG = logging.getLogger("ingressctl.guard")

APPROVAL = "ingressctl.dev/approve-change"
"""The annotation of the configuration that approves the change with this ID."""

_TOPIC = "mass-change"


class GuardReporter:
    """Logs each change once. The recorder repeats the Event so that it does not expire."""

    def __init__(self, recorder: EventRecorder, metrics: Metrics) -> None:
        self._recorder = recorder
        self._gauge = metrics.held_services
        self._change_id = ""
        self._message = ""

    def report_held(
        self, config: Raw, change_id: str, affected: Mapping[Ref, str], total: int
    ) -> None:
        """Report a hold. `affected` maps each service to one host that it would lose."""
        self._gauge.set(len(affected))
        if change_id != self._change_id:
            ref = ref_of(config)
            command = (
                f"kubectl annotate configmap {ref.name} -n {ref.namespace} --overwrite "
                f"{APPROVAL}={change_id}"
            )
            self._change_id = change_id
            self._message = (
                "A configuration change, flag change or upgrade would remove served hosts from "
                f"{len(affected)} of {total} services, for example {min(affected.values())}. "
                f"The hosts are still served. Revert the change, or approve it with: {command}"
            )
            LOG.error(self._message, extra={"keys": {"change": change_id}})
        self._recorder.record(config, Event("Warning", "MassChangeHeld", self._message, _TOPIC))

    def report_released(self, config: Raw) -> None:
        """Report the end of the hold, if there was one."""
        if self._change_id:
            message = f"Change {self._change_id} is no longer held."
            self._change_id = ""
            self._gauge.set(0)
            LOG.info(message)
            self._recorder.record(config, Event("Normal", "MassChangeReleased", message, _TOPIC))
