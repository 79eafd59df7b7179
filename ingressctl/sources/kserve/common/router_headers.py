"""Find the services with tags that a graph reaches, and whether routers forward their header."""

from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial

from ingressctl.api import calls
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.calls import Call
from ingressctl.api.formats.regexes import header_patterns, re2
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferencegraphs import TagFilter
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.calls import backends
from ingressctl.core.calls.backends import Identity
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    INFERENCE_GRAPH,
    INFERENCE_SERVICE,
    KNATIVE_SERVICE,
)
from ingressctl.core.model import Rule
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.stored_routes import OtherKinds
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration


class TaggedStep(Value, frozen=True):
    """A step that calls a service with tag routing."""

    service: InferenceService
    called: Identity
    call: Call
    outer: tuple[Call, ...]
    """The steps of other graphs that lead to its graph."""

    @property
    def header(self) -> str:
        """The service's tag header."""
        return read_tag_header(self.service.annotations)

    @property
    def path(self) -> tuple[Call, ...]:
        """The calls that must forward the header."""
        return (*self.outer, self.call)


class TagGuard(Value, frozen=True):
    """The status record, filters and rules that make a graph's tag reach its version or fail."""

    record: str = ""
    """The value of the status annotation with the steps that get the header."""
    filters: tuple[TagFilter, ...] = ()
    """The tags that ingressctl's router lets pass."""
    build_rules: Callable[[Rule, str], Iterable[Rule]] = lambda *_: ()
    """Given the graph's rule and provider, returns the rules that stand in for the filters."""


def list_tagged_steps(
    graph: Raw, reader: Reader, *, with_routers: bool = False
) -> list[TaggedStep]:
    """Return those steps of a graph and of the graphs that it calls, in any namespace.

    `with_routers` adds the steps as the stored routers have them, which may differ from the specs.
    """
    if not reader.is_enabled(Switch.TAG_ROUTING):
        return []
    found: list[tuple[InferenceService, Identity, Call]] = []
    entries: dict[Ref, list[Call]] = {ref_of(graph): []}
    pending = [graph]
    list_calls = partial(_list_all_calls, reader=reader) if with_routers else calls.list_calls
    for call in (call for caller in pending for call in list_calls(caller)):
        called = backends.identify_call(call, reader)
        obj = reader.get_manifest(called.owner) if called else None
        if called and obj and called.owner.group_kind == INFERENCE_GRAPH:
            pending += () if called.owner in entries else (obj,)
            entries.setdefault(called.owner, []).append(call)
        elif called and obj and (service := _read_tagged(obj, reader)):
            found.append((service, called, call))
    return [
        TaggedStep(service, called, call, _list_outer_calls(call.ref, entries))
        for service, called, call in found
    ]


def list_added_headers(graph: Raw, reader: Reader) -> list[str]:
    """Return the tag headers that ingressctl adds to a router's. Raises ConfigError."""
    if not reader.settings.controller.workloads.obeys_flags:
        return []
    configured = configuration.load_router(reader).headers.propagate or ()
    headers = (
        step.header.title()
        for step in list_tagged_steps(graph, reader)
        for call in step.path
        if call.ref == ref_of(graph)
        and not _is_matched(step.header, (*configured, *call.headers), reader)
    )
    return sorted(set(headers))


def check_forwarding(step: TaggedStep, reader: Reader) -> str:
    """Return the fix if a router on the way drops a step's tag header, or else "".

    KServe copies its ConfigMap into a router only when the graph changes, so the router decides.
    """
    is_own = reader.settings.controller.workloads.obeys_flags
    if is_own and not reader.snapshot.is_live:
        return ""
    configured = configuration.load_router(reader).headers.propagate or ()
    is_configured = is_own or _is_matched(step.header, configured, reader)
    for call in step.path:
        refs = (Ref(*kind, *call.ref[2:]) for kind in (DEPLOYMENT, KNATIVE_SERVICE))
        router = next(filter(None, map(reader.get_manifest, refs)), None)
        running = calls.list_forwarded_headers(router) if router else ()
        if _is_matched(step.header, (*running, *(call.headers if is_own else ())), reader):
            continue
        if not is_configured:
            return (
                f"add {step.header} to router.headers.propagate in inferenceservice-config, and "
                f"then edit {call.ref} so that KServe updates its routers"
            )
        if router:
            return f"edit {call.ref}, so that its routers get the current router.headers.propagate"
    return ""


def _list_all_calls(graph: Raw, reader: Reader) -> list[Call]:
    owned = reader.owned(owner_of(graph), but=OtherKinds({DEPLOYMENT, KNATIVE_SERVICE, CONFIG_MAP}))
    running = (call for obj in owned for call in calls.list_calls(obj))
    return [*calls.list_calls(graph), *(replace(call, ref=ref_of(graph)) for call in running)]


def _list_outer_calls(graph: Ref, entries: dict[Ref, list[Call]]) -> tuple[Call, ...]:
    """Return every call on any way to a graph. `entries` has the calls of each graph."""
    graphs = [graph]
    for ref in graphs:
        graphs += dict.fromkeys(call.ref for call in entries[ref] if call.ref not in graphs)
    return tuple(call for ref in graphs for call in entries[ref])


def _read_tagged(manifest: Raw, reader: Reader) -> InferenceService | None:
    """Return the service with its status, which only one with tag routing is read for."""
    ref = ref_of(manifest)
    is_tagged = inferenceservices.is_tag_routing_requested(annotations_of(manifest))
    obj = reader.get(ref) if is_tagged and ref.group_kind == INFERENCE_SERVICE else None
    return inferenceservices.parse_lenient(obj) if obj else None


def _is_matched(header: str, patterns: Iterable[str], reader: Reader) -> bool:
    """Return whether a router forwards a header. KServe's searches the canonical name."""
    is_own = reader.settings.controller.workloads.obeys_flags
    is_whole = is_own and reader.is_enabled(Switch.ROUTER_EXACT_HEADER_MATCH)
    for pattern in filter(None, patterns):
        with suppress(re2.PatternError):  # the router skips it too
            compiled = header_patterns.compile_pattern(pattern, whole=is_whole)
            if (compiled.fullmatch if is_whole else compiled.search)(header.title()):
                return True
    return False
