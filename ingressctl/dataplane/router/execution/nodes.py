"""The Sequence, Switch and Splitter nodes.

Compatibility switches are resolved into `NodeBehavior` when the graph is built.
"""

from bisect import bisect_right
from collections.abc import Callable, Sequence
from itertools import accumulate

from ingressctl.api.formats import gjson
from ingressctl.api.records import Record
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.interfaces import DropConnectionError, Response
from ingressctl.dataplane.router.execution import inspection
from ingressctl.dataplane.router.execution.steps import Payload, RequestContext, Step
from ingressctl.dataplane.router.messages import bodies, compression, errors, go_compat
from ingressctl.dataplane.router.messages.errors import NodeError, PartialResponse
from ingressctl.dataplane.router.messages.propagation import ENTITY_HEADERS

MAX_DEPTH = 64
"""Limit on the cycle iterations of a request. Only KServe compatibility allows cycles."""


class NodeBehavior(Record):
    """The compatibility switches that affect nodes. False selects KServe's behavior."""

    tolerates_soft_failures: bool
    keeps_status: bool  # errors keep their status instead of becoming 500
    keeps_fields: bool  # mapPredictionsToInstances keeps the other fields
    merges_raw_bytes: bool
    forwards_entity_headers: bool
    normalizes_weights: bool
    fails_fast: bool  # an Ensemble returns as soon as a Hard step fails
    rejects_non_json: bool
    has_default: bool  # a Switch step without a condition is the default

    @staticmethod
    def from_compat(compat: Compat) -> NodeBehavior:
        """Resolve the compatibility switches."""
        return NodeBehavior(
            tolerates_soft_failures=compat.is_enabled(Switch.ROUTER_TOLERATE_SOFT_ERRORS),
            keeps_status=compat.is_enabled(Switch.ROUTER_ACCURATE_STATUS),
            keeps_fields=compat.is_enabled(Switch.ROUTER_LOSSLESS_MAPPING),
            merges_raw_bytes=compat.is_enabled(Switch.ROUTER_VERBATIM_ENSEMBLE),
            forwards_entity_headers=compat.is_enabled(Switch.ROUTER_CONTENT_HEADERS),
            normalizes_weights=compat.is_enabled(Switch.ROUTER_RELATIVE_WEIGHTS),
            fails_fast=compat.is_enabled(Switch.ROUTER_ENSEMBLE_FAIL_FAST),
            rejects_non_json=compat.is_enabled(Switch.ROUTER_REJECT_INVALID_JSON),
            has_default=compat.is_enabled(Switch.GRAPH_SWITCH_DEFAULT),
        )

    def tolerates(self, error: NodeError, run: RequestContext) -> bool:
        """Return whether a node may continue after a Soft step's error.

        A timeout is not tolerated once the request's own deadline has passed.
        """
        if error.kind == "step":
            return self.tolerates_soft_failures and not (error.status == 504 and run.is_expired())
        return error.kind in ("route", "input") and self.keeps_status

    def to_payload(self, response: Response) -> Payload:
        """Convert a response to the input of the next step."""
        if not self.forwards_entity_headers:
            return Payload(response.body, ())
        return Payload(
            response.body, [field for field in response.headers if field[0] in ENTITY_HEADERS]
        )


class StepEntry(Record):
    """A step together with the settings that its node uses to run it."""

    step: Step
    name: str
    hard: bool = False
    condition: gjson.Condition | None = None
    uses_response: bool = False
    maps_predictions: bool = False
    weight: int | None = None


class DecisionListener:
    """Receives the routing decisions of nodes. Only `explain` uses one."""

    def record_skipped(self, node: str, step: str, reason: str) -> None:
        """Record that a step was skipped."""

    def record_selected(self, node: str, step: str, reason: str) -> None:
        """Record that a step was selected or ended its node."""


class BaseNode:
    """The state shared by all node types."""

    __slots__ = ("behavior", "entries", "listener", "name")

    def __init__(
        self,
        name: str,
        entries: Sequence[StepEntry],
        behavior: NodeBehavior,
        listener: DecisionListener | None,
    ) -> None:
        self.name = name
        self.entries = tuple(entries)
        self.behavior = behavior
        self.listener = listener

    def _report_taken(self, entry: StepEntry, reason: str) -> None:
        if self.listener is not None:
            self.listener.record_selected(self.name, entry.name, reason)


class SequenceNode(BaseNode):
    """Runs steps one after another."""

    __slots__ = ()

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Run the steps in order and return the response of the last one that ran.

        If a Soft step gives no response, only a step that reads the request can follow it.
        Otherwise the node fails with that step's error, which is never sent to a model.
        """
        last: Response | NodeError | None = None
        final = len(self.entries) - 1
        for index, entry in enumerate(self.entries):
            if entry.condition is not None and not self._is_condition_met(entry, last):
                self._report_rest_skipped(index, f"earlier step {entry.name} was skipped")
                return self._finish_early(last)
            step_input = payload
            if entry.uses_response and last is not None:
                step_input = self._read_previous(index, last)
            if entry.maps_predictions:
                step_input = self._map_predictions(step_input)
            try:
                last = await entry.step.run(run, step_input, stream=stream and index == final)
            except NodeError as error:
                if entry.hard or error.kind != "step" or not self.behavior.tolerates(error, run):
                    self._report_rest_skipped(index, f"earlier step {entry.name} failed")
                    raise
                last = error.keep_status()
                continue
            if entry.hard and not 200 <= last.status < 300:
                self._report_taken(entry, "Hard step failed; its response is returned")
                self._report_rest_skipped(index, f"earlier step {entry.name} failed")
                return last
        return _require_response(last)

    def _read_previous(self, index: int, last: Response | NodeError) -> Payload:
        """Return the input of a step with ``data: $response``. Raises NodeError if none exists."""
        usable = last.for_next_step if isinstance(last, PartialResponse) else last
        if isinstance(usable, NodeError):
            previous = self.entries[index - 1]
            self._report_rest_skipped(index - 1, f"earlier step {previous.name} failed")
            raise usable.keep_status()
        return self.behavior.to_payload(usable)

    def _report_rest_skipped(self, index: int, reason: str) -> None:
        if self.listener is not None:
            for entry in self.entries[index + 1 :]:
                self.listener.record_skipped(self.name, entry.name, reason)

    def _is_condition_met(self, entry: StepEntry, last: Response | NodeError | None) -> bool:
        """Evaluate the step's condition against the previous response, or the router's error."""
        assert entry.condition is not None
        if isinstance(last, NodeError):
            last = errors.build_response(last.status, last.cause)
        try:
            body = b"" if last is None else inspection.read_response(last)
            matched = entry.condition.exists(body)
        except (gjson.InvalidJsonError, compression.DecompressionError) as error:
            raise self._make_unreadable_error(entry, error) from None
        if self.listener is not None:
            report = self.listener.record_selected if matched else self.listener.record_skipped
            report(self.name, entry.name, f"condition {entry.condition.text}")
        return matched

    def _make_unreadable_error(self, entry: StepEntry, error: Exception) -> NodeError:
        if not self.behavior.keeps_status:
            return NodeError("graph", 500, "invalid response")
        reason = inspection.describe_error(error)
        cause = f'step "{entry.name}" has a condition, but the previous response is {reason}'
        return NodeError("graph", 502, cause)

    def _finish_early(self, last: Response | NodeError | None) -> Response:
        response = _require_response(last)
        if not self.behavior.keeps_status:
            response.status = 200  # so it is no longer a redirect
            response.headers = [field for field in response.headers if field[0] != b"location"]
        return response

    def _map_predictions(self, payload: Payload) -> Payload:
        try:
            body = inspection.read_payload(payload)
        except compression.DecompressionError:
            return payload
        changed = (
            bodies.map_predictions_to_instances(body)
            if self.behavior.keeps_fields
            else go_compat.map_predictions_to_instances(body)
        )
        if changed is body:
            return payload
        kept = [field for field in payload.entity if field[0] == b"content-type"]
        return Payload(changed, kept, payload.max_bytes)


def _require_response(last: Response | NodeError | None) -> Response:
    """Return the last step's response, or raise its error. KServe panics on an empty Sequence."""
    if last is None:
        raise DropConnectionError
    if isinstance(last, NodeError):
        raise last.keep_status()
    return last


class SwitchNode(BaseNode):
    """Routes to the first step whose condition matches the request."""

    __slots__ = ("default", "is_root")

    def __init__(
        self,
        name: str,
        entries: Sequence[StepEntry],
        behavior: NodeBehavior,
        listener: DecisionListener | None,
        *,
        is_root: bool,
    ) -> None:
        conditional = [entry for entry in entries if entry.condition is not None]
        super().__init__(name, conditional, behavior, listener)
        self.is_root = is_root
        others = [entry for entry in entries if entry.condition is None]
        self.default = others[0] if others and behavior.has_default else None

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Select a step by its condition and run it."""
        entry = self._select_step(payload)
        return await entry.step.run(run, payload, stream=stream)

    def _select_step(self, payload: Payload) -> StepEntry:
        try:
            document = gjson.Document(inspection.read_payload(payload))
            for entry in self.entries:
                assert entry.condition is not None
                if entry.condition.matches(document):
                    self._report_taken(entry, f"condition {entry.condition.text}")
                    return entry
                if self.listener is not None:
                    self.listener.record_skipped(
                        self.name, entry.name, f"condition {entry.condition.text}"
                    )
        except (gjson.InvalidJsonError, compression.DecompressionError) as error:
            if self.behavior.rejects_non_json:
                reason = inspection.describe_error(error)
                cause = f"the request is {reason}, so the Switch conditions cannot be evaluated"
                raise NodeError("input", 400, cause, fixed=True) from None
            raise self._make_no_match_error() from None
        if self.default is None:
            raise self._make_no_match_error()
        self._report_taken(self.default, "no condition matched")
        return self.default

    def _make_no_match_error(self) -> NodeError:
        cause = "None of the routes matched with the switch condition"
        return NodeError("route", 404, cause, fixed=self.is_root)


class SplitterNode(BaseNode):
    """Routes to a random step in proportion to the weights."""

    __slots__ = ("bounds", "random", "total")

    def __init__(
        self,
        name: str,
        entries: Sequence[StepEntry],
        behavior: NodeBehavior,
        listener: DecisionListener | None,
        *,
        random: Callable[[], float],
    ) -> None:
        super().__init__(name, entries, behavior, listener)
        self.random = random
        self.bounds = tuple(accumulate(entry.weight or 0 for entry in entries))
        total = self.bounds[-1] if self.bounds else 0
        self.total = float(total) if behavior.normalizes_weights else 100.0

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Select a step by weight and run it."""
        index = bisect_right(self.bounds, self.random() * self.total)
        if index == len(self.entries):
            raise NodeError("graph", 500, "no route was selected by the splitter")
        entry = self.entries[index]
        if self.listener is not None:
            self.listener.record_selected(
                self.name, entry.name, f"weight {entry.weight} of {self.total:g}"
            )
        return await entry.step.run(run, payload, stream=stream)


class MissingWeightSplitter(SplitterNode):
    """Reproduces KServe's panic on a Splitter step without a weight."""

    __slots__ = ()

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Drop the client's connection."""
        raise DropConnectionError


class NodeReference:
    """A late-bound reference to a node that is part of a cycle."""

    __slots__ = ("bounded", "node")

    def __init__(self) -> None:
        self.node: Step
        self.bounded = False

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Run the node, dropping the connection after too many iterations."""
        if self.bounded:
            run.entered[0] += 1
            if run.entered[0] > MAX_DEPTH:
                raise DropConnectionError
        return await self.node.run(run, payload, stream=stream)
