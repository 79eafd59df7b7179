"""The request handler that executes a graph.

`build` parses URLs, conditions, patterns and durations and evaluates the compatibility switches up
front, so that none of this happens per request.
"""

import random
from collections.abc import Callable, Iterable

from ingressctl.api.kserve.inferencegraphs import ROOT, Spec, TagFilter
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import (
    Headers,
    MetricsRegistry,
    Request,
    Response,
    Upstream,
)
from ingressctl.dataplane.router.execution import inspection
from ingressctl.dataplane.router.execution.builder import BuildOptions, GraphBuilder
from ingressctl.dataplane.router.execution.nodes import DecisionListener
from ingressctl.dataplane.router.execution.steps import Payload, RequestContext, Step
from ingressctl.dataplane.router.messages import errors, trace_context
from ingressctl.dataplane.router.messages.errors import NodeError
from ingressctl.dataplane.router.messages.finalizer import ResponseFinalizer
from ingressctl.dataplane.router.messages.propagation import ENTITY_HEADERS


def build(
    spec: Spec,
    *,
    propagate: list[str] | None,
    upstream: Upstream,
    compat: Compat,
    observe: MetricsRegistry | None = None,
    listener: DecisionListener | None = None,
    makes_traces: bool = False,
    chance: Callable[[], float] = random.random,
) -> GraphEngine:
    """Compile a graph into an engine.

    `propagate` holds the PROPAGATE_HEADERS patterns. `makes_traces` starts a trace for requests
    that have none. `listener` receives routing decisions for `explain`. `chance` is the random
    source for Splitters.
    """
    options = BuildOptions(
        spec=spec,
        propagate=tuple(propagate or ()),
        upstream=upstream,
        compat=compat,
        observe=observe,
        listener=listener,
        chance=chance,
    )
    root = GraphBuilder(options).get_node(ROOT)
    return GraphEngine(root, compat, spec.tagFilters, makes_traces=makes_traces)


class GraphEngine:
    """A compiled graph. Implements RequestHandler."""

    __slots__ = (
        "_finalizer",
        "_forwards_entity_headers",
        "_keeps_content_type",
        "_keeps_status",
        "_propagates_traces",
        "_root",
        "_starts_traces",
        "_tag_filters",
    )

    def __init__(
        self, root: Step, compat: Compat, tag_filters: Iterable[TagFilter], *, makes_traces: bool
    ) -> None:
        self._root = root
        self._tag_filters = {item.header.lower().encode(): item for item in tag_filters}
        self._starts_traces = makes_traces
        self._propagates_traces = compat.is_enabled(Switch.ROUTER_PROPAGATE_TRACES)
        self._forwards_entity_headers = compat.is_enabled(Switch.ROUTER_CONTENT_HEADERS)
        self._keeps_status = compat.is_enabled(Switch.ROUTER_ACCURATE_STATUS)
        self._keeps_content_type = compat.is_enabled(Switch.ROUTER_STREAM_RESPONSES)
        self._finalizer = ResponseFinalizer.from_compat(compat)

    async def run(self, request: Request) -> Response:
        """Run the graph. Raises only CancelledError and DropConnectionError."""
        for name, value in request.headers if self._tag_filters else ():
            tag_filter = self._tag_filters.get(name)
            if tag_filter and tag_filter.refuses(value.decode("latin-1")):
                return errors.build_response(400, tag_filter.error)
        run = RequestContext(
            request, self._get_trace_parent(request.headers) if self._propagates_traces else None
        )
        payload = Payload(
            request.body,
            self._get_entity_headers(request.headers),
            inspection.get_size_limit(request),
        )
        try:
            response = await self._root.run(run, payload, stream=self._keeps_content_type)
        except NodeError as error:
            return errors.build_response(self._choose_status(error, run), error.cause)
        return await self._finalizer.finalize(response, request)

    def _choose_status(self, error: NodeError, run: RequestContext) -> int:
        """Return the error's status, or 500 where KServe's behavior applies.

        KServe returns 500 for everything but an unmatched root Switch. It has no graph deadline, so
        exceeding that is always a 504.
        """
        if error.fixed or self._keeps_status or (error.status == 504 and run.is_expired()):
            return error.status
        return 500

    def _get_trace_parent(self, headers: Headers) -> trace_context.TraceParent | None:
        for name, value in headers:
            if name == b"traceparent":
                return trace_context.parse_traceparent(value)
        return trace_context.start_trace() if self._starts_traces else None

    def _get_entity_headers(self, headers: Headers) -> Headers:
        """Return the headers that describe the body, defaulting the type to JSON."""
        if not self._forwards_entity_headers:
            return ()
        found = [field for field in headers if field[0] in ENTITY_HEADERS]
        for name, _ in found:
            if name == b"content-type":
                return found
        return [wire.JSON, *found]
