"""The Ensemble node, which runs its steps concurrently and merges their responses."""

import asyncio
from collections.abc import Iterable, Sequence

from ingressctl.api.formats import gjson
from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import Response
from ingressctl.dataplane.router.execution import inspection
from ingressctl.dataplane.router.execution.nodes import (
    BaseNode,
    DecisionListener,
    NodeBehavior,
    StepEntry,
)
from ingressctl.dataplane.router.execution.steps import Payload, RequestContext
from ingressctl.dataplane.router.messages import bodies, compression, errors, go_compat
from ingressctl.dataplane.router.messages.errors import NodeError, PartialResponse
from ingressctl.dataplane.router.messages.propagation import ENTITY_HEADERS

Task = asyncio.Task[Response]

_UNMERGED_HEADERS = ENTITY_HEADERS | {b"location"}
"""Headers that describe one step's body or status and do not apply to the merged response."""


class HardStepError(Exception):
    """A Hard step failed, and its response becomes the node's response."""

    def __init__(self, response: Response) -> None:
        super().__init__(response.status)
        self.response = response


class EnsembleNode(BaseNode):
    """Runs all steps concurrently. A failed Hard step cancels the others."""

    __slots__ = ("keys",)

    def __init__(
        self,
        name: str,
        entries: Sequence[StepEntry],
        behavior: NodeBehavior,
        listener: DecisionListener | None,
    ) -> None:
        super().__init__(name, entries, behavior, listener)
        self.keys = tuple(bodies.encode_key(entry.name) for entry in entries)

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Return a JSON object with each step's response under the step's name."""
        loop = asyncio.get_running_loop()
        tasks = [loop.create_task(self._run_step(entry, run, payload)) for entry in self.entries]
        try:
            if self.behavior.fails_fast:
                responses = await asyncio.gather(*tasks)
            else:
                responses = await self._gather_in_order(tasks)
        except HardStepError as hard_failure:
            return hard_failure.response
        finally:
            _cancel_tasks(tasks)
        merged = self._merge(zip(self.keys, responses, strict=True))
        if any(isinstance(response, PartialResponse) for response in responses):
            return PartialResponse(merged, self._merge_without_errors(responses))
        return merged

    async def _run_step(self, entry: StepEntry, run: RequestContext, payload: Payload) -> Response:
        """Run one step and convert its body to the JSON value to merge."""
        try:
            return self._to_member(entry, await entry.step.run(run, payload, stream=False))
        except NodeError as failure:
            if entry.hard or not self.behavior.tolerates(failure, run):
                raise
            member = Response(failure.status, (), errors.encode_ensemble_member(failure))
            return PartialResponse(member, failure.keep_status())

    def _to_member(self, entry: StepEntry, response: Response) -> Response:
        failing = entry.hard and not 200 <= response.status < 300
        if failing and self.behavior.fails_fast:
            raise HardStepError(self._handle_hard_failure(entry, response))
        if not failing or not self.behavior.merges_raw_bytes:
            response.body = self._to_json_value(entry, response)
        return response

    def _to_json_value(self, entry: StepEntry, response: Response) -> bytes:
        body = _decompress_body(entry, response)
        if self.behavior.tolerates_soft_failures:
            body = bodies.to_json_value(body)
        elif not _is_object(body):
            raise _make_decode_error(entry)
        if self.behavior.merges_raw_bytes:
            return gjson.to_valid_utf8(body)  # invalid UTF-8 would corrupt the merged object
        try:
            return go_compat.reencode(body)
        except ValueError:
            raise _make_decode_error(entry) from None

    def _handle_hard_failure(self, entry: StepEntry, response: Response) -> Response:
        self._report_taken(entry, "Hard step failed; its response is returned")
        if not self.behavior.merges_raw_bytes:
            response.body = self._to_json_value(entry, response)
        return response

    async def _gather_in_order(self, tasks: list[Task]) -> list[Response]:
        """Check responses in step order, but fail as soon as any step raises."""
        pending = set(tasks)
        for entry, task in zip(self.entries, tasks, strict=True):
            while not task.done():
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                for other in done:
                    other.result()
            if entry.hard and not 200 <= task.result().status < 300:
                raise HardStepError(task.result())
        return [task.result() for task in tasks]

    def _merge_without_errors(self, responses: Sequence[Response]) -> Response | NodeError:
        """Merge the members that responded. If none did, return the first one's error."""
        results = [
            response.for_next_step if isinstance(response, PartialResponse) else response
            for response in responses
        ]
        responded = [
            (key, result)
            for key, result in zip(self.keys, results, strict=True)
            if isinstance(result, Response)
        ]
        return self._merge(responded) if responded else results[0]

    def _merge(self, responses: Iterable[tuple[bytes, Response]]) -> Response:
        members: list[tuple[bytes, bytes]] = []
        forwarded: list[tuple[bytes, bytes]] = []
        for key, response in responses:
            members.append((key, response.body))
            forwarded += (field for field in response.headers if field[0] not in _UNMERGED_HEADERS)
        if not self.behavior.merges_raw_bytes:
            # As in a Go map, the last duplicate wins and the keys are sorted.
            members = sorted(dict(members).items())
        return Response(200, [wire.JSON, *forwarded], bodies.build_object(members))


def _cancel_tasks(tasks: list[Task]) -> None:
    """Cancel running tasks and mark the exceptions of finished ones as retrieved.

    Clearing the list breaks the cycle from task to exception to frame, which would keep all bodies
    in memory until the next garbage collection.
    """
    for task in tasks:
        if not task.done():
            task.cancel()
        elif not task.cancelled():
            task.exception()
    tasks.clear()


def _decompress_body(entry: StepEntry, response: Response) -> bytes:
    try:
        return inspection.read_response(response)
    except compression.DecompressionError as error:
        raise NodeError(
            "step", 502, f"step {entry.name}: cannot read its response: {error}"
        ) from None


def _make_decode_error(entry: StepEntry) -> NodeError:
    return NodeError(
        "graph", 500, f"step {entry.name}: cannot decode its response as a JSON object"
    )


def _is_object(body: bytes) -> bool:
    start = body.lstrip()[:4]
    return (start[:1] == b"{" or start == b"null") and gjson.is_json(body)
