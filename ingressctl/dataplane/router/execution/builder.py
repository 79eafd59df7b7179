"""Build executable nodes and steps from a graph spec."""

from collections.abc import Callable

from ingressctl.api.formats import gjson
from ingressctl.api.formats.go.durations import parse_seconds
from ingressctl.api.kserve.inferencegraphs import ROOT, Fallback, Node, Spec
from ingressctl.api.kserve.inferencegraphs import Step as StepSpec
from ingressctl.api.records import Record
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.client import targets
from ingressctl.dataplane.http.interfaces import CallMetrics, MetricsRegistry, Upstream
from ingressctl.dataplane.router.execution.concurrency import ConcurrencyLimiter
from ingressctl.dataplane.router.execution.ensemble import EnsembleNode
from ingressctl.dataplane.router.execution.nodes import (
    DecisionListener,
    MissingWeightSplitter,
    NodeBehavior,
    NodeReference,
    SequenceNode,
    SplitterNode,
    StepEntry,
    SwitchNode,
)
from ingressctl.dataplane.router.execution.policies import (
    FallbackStep,
    LimitedCall,
    RetryingCall,
    TimeoutStep,
)
from ingressctl.dataplane.router.execution.redirects import RedirectFollowingCall
from ingressctl.dataplane.router.execution.steps import BaseCall, InvalidStep, ServiceCall, Step
from ingressctl.dataplane.router.messages import propagation
from ingressctl.dataplane.router.messages.propagation import Header, HeaderFilter

USER_AGENT = (b"user-agent", b"ingressctl-router")
_FilterFactory = Callable[[tuple[str, ...], Compat], HeaderFilter]


class BuildOptions(Record):
    """The spec and dependencies from which an engine is built."""

    spec: Spec
    propagate: tuple[str, ...]
    upstream: Upstream
    compat: Compat
    observe: MetricsRegistry | None
    listener: DecisionListener | None
    chance: Callable[[], float]


class GraphBuilder:
    """Builds each node once and resolves references between nodes, including cycles."""

    def __init__(self, options: BuildOptions) -> None:
        self.options = options
        self.behavior = NodeBehavior.from_compat(options.compat)
        self._header_filters: dict[tuple[_FilterFactory, tuple[str, ...]], HeaderFilter] = {}
        self._built: dict[str, Step] = {}
        self._in_progress: dict[str, list[NodeReference]] = {}
        self._default_headers = self._build_default_headers()
        timeouts = options.spec.routerTimeouts
        limit = timeouts.serviceClient if timeouts is not None else None
        self._default_timeout = float(limit) if limit is not None and limit > 0 else None

    def get_node(self, name: str) -> Step:
        """Return the named node, building it on first use."""
        built = self._built.get(name)
        if built is not None:
            return built
        node_spec = self.options.spec.nodes.get(name)
        if node_spec is None:
            return InvalidStep(self._describe_missing_node(name))
        references = self._in_progress[name] = []
        built = self._built[name] = self._build_node(name, node_spec)
        for reference in references:  # the node is part of a cycle
            reference.node, reference.bounded = built, True
        del self._in_progress[name]
        return built

    def _describe_missing_node(self, name: str) -> str:
        if not self.behavior.keeps_status:
            return "invalid route type: "
        return f'the graph has no node "{name}"'

    def _build_node(self, name: str, node: Node) -> Step:
        entries = [
            self._build_entry(name, node, index, step)
            for index, step in enumerate(node.steps or ())
        ]
        behavior, listener = self.behavior, self.options.listener
        if node.routerType == "Sequence":
            return SequenceNode(name, entries, behavior, listener)
        if node.routerType == "Ensemble":
            return EnsembleNode(name, entries, behavior, listener)
        if node.routerType == "Switch":
            return SwitchNode(name, entries, behavior, listener, is_root=name == ROOT)
        if node.routerType != "Splitter":  # possible when the spec was parsed leniently
            return InvalidStep(f"invalid route type: {node.routerType}")
        missing = any(entry.weight is None for entry in entries)
        splitter = (
            MissingWeightSplitter if missing and not behavior.normalizes_weights else SplitterNode
        )
        return splitter(name, entries, behavior, listener, random=self.options.chance)

    def _build_entry(self, node: str, node_spec: Node, index: int, step: StepSpec) -> StepEntry:
        kind = node_spec.routerType
        uses_condition = kind in ("Sequence", "Switch")
        return StepEntry(
            self._build_step(node, index, step),
            step.name or str(index),
            hard=step.dependency == "Hard",
            condition=self._compile_condition(step.condition, kind) if uses_condition else None,
            uses_response=kind == "Sequence" and step.data == "$response",
            maps_predictions=kind == "Sequence" and step.mapPredictionsToInstances,
            weight=step.weight,
        )

    def _compile_condition(self, text: str, kind: str) -> gjson.Condition | None:
        """Compile the condition, if any. In KServe, an empty Switch condition never matches."""
        if not text and (kind == "Sequence" or self.behavior.has_default):
            return None
        return gjson.parse(
            text,
            typed=self.options.compat.is_enabled(Switch.ROUTER_TYPED_COMPARISONS),
            lenient=True,
        )

    def _build_step(self, node: str, index: int, step: StepSpec) -> Step:
        observe = self.options.observe
        series = observe.step(node, step.name or str(index)) if observe is not None else None
        if step.nodeName:
            built = _apply_timeout(self._resolve_node(step.nodeName), step.timeout)
        else:
            built = self._build_call(node, index, step, series)
        if step.fallback is None:
            return built
        statuses = frozenset(step.retries.statuses or ()) if step.retries else frozenset()
        fallback = self._build_fallback(node, index, step, step.fallback)
        return FallbackStep(built, fallback, statuses=statuses, series=series)

    def _build_fallback(self, node: str, index: int, step: StepSpec, fallback: Fallback) -> Step:
        """Build the fallback, which inherits the step's header patterns and timeout."""
        if fallback.nodeName:
            return _apply_timeout(self._resolve_node(fallback.nodeName), step.timeout)
        fallback_step = StepSpec(
            name=step.name,
            serviceUrl=fallback.serviceUrl,
            timeout=step.timeout,
            appProtocol=step.appProtocol,
            requestHeaders=step.requestHeaders,
            responseHeaders=step.responseHeaders,
        )
        return self._build_call(node, index, fallback_step, None)

    def _resolve_node(self, name: str) -> Step:
        references = self._in_progress.get(name)
        if references is None:
            return self.get_node(name)
        reference = NodeReference()
        references.append(reference)
        return reference

    def _build_call(
        self, node: str, index: int, step: StepSpec, series: CallMetrics | None
    ) -> Step:
        label = f'step "{step.name or index}" of node "{node}"'
        try:
            target = targets.parse_target(
                step.serviceUrl, path=step.path, protocol=step.appProtocol
            )
        except targets.InvalidTargetError as error:
            return InvalidStep(f"{label}: {error}")
        call = ServiceCall(
            target,
            self.options.upstream,
            label=label,
            request_filter=self._get_request_filter(step),
            response_filter=self._get_response_filter(step),
            default_headers=self._default_headers,
            seconds=parse_seconds(step.timeout) or self._default_timeout,
            series=series,
            accepts_gzip=not self.behavior.forwards_entity_headers,
        )
        if self.options.compat.is_enabled(Switch.ROUTER_RETURN_REDIRECTS):
            return self._apply_policies(call, step, series)
        return self._apply_policies(RedirectFollowingCall(call, step.serviceUrl), step, series)

    def _apply_policies(self, call: BaseCall, step: StepSpec, series: CallMetrics | None) -> Step:
        limited: BaseCall = call
        if step.concurrency:
            limited = LimitedCall(call, ConcurrencyLimiter(step.concurrency))
        retries = step.retries
        if retries is None or retries.attempts < 1:
            return limited
        return RetryingCall(
            limited,
            attempts=retries.attempts,
            backoff=parse_seconds(retries.backoff) or 0.0,
            statuses=frozenset(retries.statuses or ()),
            series=series,
        )

    def _get_request_filter(self, step: StepSpec) -> HeaderFilter:
        graph = self.options.spec.requestHeaders or ()
        patterns = (*self.options.propagate, *graph, *(step.requestHeaders or ()))
        return self._get_cached_filter(patterns, propagation.build_request_filter)

    def _get_response_filter(self, step: StepSpec) -> HeaderFilter:
        graph = self.options.spec.responseHeaders or ()
        patterns = (*graph, *(step.responseHeaders or ()))
        return self._get_cached_filter(patterns, propagation.build_response_filter)

    def _get_cached_filter(self, patterns: tuple[str, ...], make: _FilterFactory) -> HeaderFilter:
        """Share one filter, and so its match cache, between steps with the same patterns."""
        key = (make, patterns)
        if key not in self._header_filters:
            self._header_filters[key] = make(patterns, self.options.compat)
        return self._header_filters[key]

    def _build_default_headers(self) -> list[Header]:
        """Return the headers to send unless a forwarded client header replaces them."""
        if self.behavior.forwards_entity_headers:
            return [USER_AGENT]
        return [
            USER_AGENT,
            (b"accept-encoding", b"gzip"),
            (b"content-type", b"application/json"),
        ]


def _apply_timeout(step: Step, timeout: str) -> Step:
    limit = parse_seconds(timeout)
    return step if limit is None else TimeoutStep(step, limit)
