"""Record a graph's private or protected steps in its status."""

import hashlib
from typing import NamedTuple

import msgspec

from ingressctl.api import calls, limits
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import INFERENCE_GRAPH, SERVICE
from ingressctl.core.status.route_status import PRIVATE_STEPS_ANNOTATION


class Target(NamedTuple):
    """The InferenceService, InferenceGraph or Service that a graph's step calls."""

    kind: str
    namespace: str
    name: str
    is_explanation: bool = False

    @property
    def ref(self) -> Ref:
        """The called object."""
        group = SERVICE[0] if self.kind == SERVICE[1] else INFERENCE_GRAPH[0]
        return Ref(group, self.kind, self.namespace, self.name)


class StepRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """Every graph gets one when it is first reconciled, even if it is empty."""

    calls: tuple[Target, ...] = ()
    """The calls that reach something restricted, in the spec or in routers that still run."""
    tolerated: tuple[str, ...] = ()
    """The keys of the restrictions that the graph's host bypassed before it had a record."""
    digest: str = ""
    """Identifies all calls in the spec. The records of release 0.13 have none."""
    is_restricted: bool = False
    """Whether the graph was closed for its steps, or its own settings said who may call it."""
    hold: str = ""
    """While routers wait for a host to close: "open", and then the time at which it was closed."""


def list_targets(obj: Raw) -> list[Target]:
    """Return what a graph or its router calls inside the cluster, as the record has it."""
    found = (
        Target(*call.target[1:], call.is_explanation)
        for call in calls.list_calls(obj)
        if call.target
    )
    return list(dict.fromkeys(found))


def compute_digest(graph: Raw) -> str:
    """Return the `digest` for the graph's spec."""
    targets = () if limits.find_violation(graph) else sorted(list_targets(graph))
    return hashlib.sha256(msgspec.json.encode(targets)).hexdigest()[:16]


def read(graph: Raw) -> StepRecord | None:
    """Return the stored record, or None if there is none. A damaged one tolerates nothing."""
    text = get_text(graph, "status", "annotations", PRIVATE_STEPS_ANNOTATION)
    try:
        return msgspec.json.decode(text, type=StepRecord) if text else None
    except msgspec.DecodeError:
        return StepRecord(digest="damaged", is_restricted=True)


def serialize(record: StepRecord) -> str:
    """Return the value of the status annotation."""
    return msgspec.json.encode(record).decode()
