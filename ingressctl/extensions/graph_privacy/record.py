"""Record a graph's private or protected steps in its status."""

from __future__ import annotations

import msgspec

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.refs import Raw
from ingressctl.core.status.route_status import PRIVATE_STEPS_ANNOTATION
from ingressctl.extensions.graph_privacy.callees import Call


class StepRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """Every graph gets one when it is first reconciled, even if it is empty."""

    calls: tuple[Call, ...] = ()
    """The calls that reach something restricted, in the spec or in routers that still run."""
    tolerated: tuple[str, ...] = ()
    """The keys of the restrictions that the graph's host bypassed before it had a record."""


def read(graph: Raw) -> StepRecord | None:
    """Return the stored record, or None if there is none. A damaged one tolerates nothing."""
    text = get_text(graph, "status", "annotations", PRIVATE_STEPS_ANNOTATION)
    try:
        return msgspec.json.decode(text, type=StepRecord) if text else None
    except msgspec.DecodeError:
        return StepRecord()


def serialize(record: StepRecord) -> str:
    """Return the value of the status annotation."""
    return msgspec.json.encode(record).decode()
