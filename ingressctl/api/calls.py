"""List the calls that an object makes to models and graphs, with the headers that it forwards.

A manifest shows the calls that it asks for, and a workload or a pod those that it makes. Any field
may be malformed. `core.calls.backends` says whose address a call's target is, and
`core.calls.callers` finds the calls to an address.
"""

from collections.abc import Iterable, Iterator
from typing import Literal

from ingressctl.api import containers, service_hosts
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items, parse_json
from ingressctl.api.formats.network import urls
from ingressctl.api.kinds import (
    CONFIG_MAP,
    DOMAIN_MAPPING,
    INFERENCE_GRAPH,
    INFERENCE_SERVICE,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    SERVICE,
)
from ingressctl.api.knative import keys
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of

DECLARING_KINDS = (INFERENCE_SERVICE, INFERENCE_GRAPH, DOMAIN_MAPPING, KNATIVE_INGRESS)
"""The kinds whose specs ask for calls. Beside Knative, only its KIngress shows a DomainMapping."""
GRAPH_FLAG = "--graph-json"
GRAPH_FILE = "graph.json"

CallerKind = Literal["transformer", "explainer", "graph", "mapping", "route"]
_COMPONENTS: tuple[CallerKind, ...] = ("transformer", "explainer")
_MAPPED_KINDS = {
    ("v1", SERVICE[1]): SERVICE,
    (KNATIVE_SERVICE[0], KNATIVE_SERVICE[1]): SERVICE,  # it has a Service of the same name
    INFERENCE_SERVICE: INFERENCE_SERVICE,
    INFERENCE_GRAPH: INFERENCE_GRAPH,
}


class Call(Record):
    """A request that an object passes on. For a component, `ref` is its InferenceService."""

    kind: CallerKind
    ref: Ref
    target: Ref | None
    """A Service, or the object whose address a controller fills in. None is outside the cluster."""
    host: str = ""
    """The host that the caller names, in lower case, or "" if a controller fills it in."""
    port: int = 0
    """The port that it names, or 0."""
    is_explanation: bool = False
    headers: tuple[str, ...] = ()
    """The patterns of the headers that the object itself says it forwards."""
    field: tuple[str | int, ...] = ()
    """The keys that lead to a graph's step or fallback."""

    def __str__(self) -> str:
        return self.describe(self.ref)

    def describe(self, subject: Ref) -> str:
        """Return the caller's name for a message about `subject`."""
        if not self.is_component:
            return str(self.ref)
        return f"the {self.kind}" if self.ref == subject else f"the {self.kind} of {self.ref}"

    @property
    def is_component(self) -> bool:
        """Whether a transformer or an explainer makes it."""
        return self.kind in _COMPONENTS


def list_calls(obj: Raw) -> tuple[Call, ...]:
    """Return the calls of a manifest, or of a workload, a pod or the ConfigMap of a router."""
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    if ref.group_kind == INFERENCE_SERVICE:
        present = (kind for kind in _COMPONENTS if spec.get(kind) is not None)
        return tuple(_read_component(kind, ref, get_mapping(spec, kind)) for kind in present)
    if ref.group_kind == INFERENCE_GRAPH:
        return tuple(_iter_steps(ref, spec))
    if ref.group_kind == DOMAIN_MAPPING:
        return tuple(_iter_mapped(ref, get_mapping(spec, "ref")))
    if ref.group_kind == KNATIVE_INGRESS:
        is_mapping = keys.DOMAIN_MAPPING_NAMESPACE in labels_of(obj)
        return tuple(dict.fromkeys(_iter_splits(ref, spec))) if is_mapping else ()
    if ref.group_kind == CONFIG_MAP:
        return tuple(_iter_steps(ref, _parse_graph(get_text(obj, "data", GRAPH_FILE))))
    return tuple(_iter_running(obj))


def list_forwarded_headers(workload: Raw) -> tuple[str, ...]:
    """Return the patterns that the container of a workload or a pod has in PROPAGATE_HEADERS."""
    return _read_headers(_get_container(workload))


def _get_container(obj: Raw) -> Raw:
    """Return the first container of a workload, a Revision or a pod."""
    pod = get_mapping(obj, "spec", "template", "spec") or get_mapping(obj, "spec")
    return next(iter(list_items(pod, "containers")), {})


def _iter_running(obj: Raw) -> Iterator[Call]:
    ref, container = ref_of(obj), _get_container(obj)
    args = get_list(container, "args")
    if GRAPH_FLAG in args[:-1]:
        graph = _parse_graph(str(args[args.index(GRAPH_FLAG) + 1]))
        yield from _iter_steps(ref, graph, _read_headers(container))
    elif address := containers.get_flag(container, "predictor_host"):
        is_explainer = labels_of(obj).get("component") == "explainer"
        call = _build_call("explainer" if is_explainer else "transformer", ref, address)
        yield replace(call, headers=_read_headers(container))


def _read_component(kind: CallerKind, ref: Ref, spec: Raw) -> Call:
    container: Raw = next(iter(list_items(spec, "containers")), {})
    address = containers.read_predictor_host(container)
    call = _build_call(kind, ref, address) if address else Call(kind, ref, ref)
    return replace(call, headers=_read_headers(container))


def _read_headers(container: Raw) -> tuple[str, ...]:
    text = containers.get_variable(container, containers.HEADERS_VARIABLE) or ""
    patterns = parse_json(text) if text.lstrip().startswith('["') else None
    return _list_texts(patterns if isinstance(patterns, list) else text.split(","))


def _iter_steps(ref: Ref, graph: Raw, common: tuple[str, ...] = ()) -> Iterator[Call]:
    common += _list_texts(get_list(graph, "requestHeaders"))
    nodes = get_mapping(graph, "nodes")
    for name in sorted(nodes, key=str):
        for index, step in enumerate(get_list(nodes[name], "steps")):
            headers = (*common, *_list_texts(get_list(step, "requestHeaders")))
            field = ("spec", "nodes", str(name), "steps", index)
            fallback = get_mapping(step, "fallback")
            for target, path in ((step, field), (fallback, (*field, "fallback"))):
                if call := _read_step(ref, target):
                    yield replace(call, headers=headers, field=path)


def _read_step(ref: Ref, step: object) -> Call | None:
    """Return the call of a step or a fallback. Its URL wins over a name, as in the routers."""
    url = get_text(step, "serviceUrl")
    is_explanation = (url or get_text(step, "path")).partition("?")[0].endswith("explain")
    if url:
        return replace(_build_call("graph", ref, url), is_explanation=is_explanation)
    for field, kind in (("serviceName", INFERENCE_SERVICE), ("graphName", INFERENCE_GRAPH)):
        if name := get_text(step, field):
            target = Ref(*kind, ref.namespace, name)
            return Call("graph", ref, target, is_explanation=is_explanation)
    return None


def _iter_mapped(ref: Ref, target: Raw) -> Iterator[Call]:
    group, name = get_text(target, "apiVersion").partition("/")[0], get_text(target, "name")
    if name and (kind := _MAPPED_KINDS.get((group, get_text(target, "kind")))):
        yield Call("mapping", ref, Ref(*kind, ref.namespace, name), name if kind == SERVICE else "")


def _iter_splits(ref: Ref, ingress: Raw) -> Iterator[Call]:
    for rule in list_items(ingress, "rules"):
        for path in list_items(get_mapping(rule, "http"), "paths"):
            for split in list_items(path, "splits"):
                if name := get_text(split, "serviceName"):
                    yield Call("mapping", ref, Ref(*SERVICE, ref.namespace, name), name)


def _build_call(kind: CallerKind, ref: Ref, address: str) -> Call:
    """Return the call of a URL, or of a host that may have a port."""
    try:
        url = urls.parse(address if "://" in address else f"http://{address}")
    except urls.InvalidUrlError:
        return Call(kind, ref, None, address.lower())
    host = url.host.lower()
    port = url.port if url.authority.endswith(f":{url.port}".encode()) else 0
    return Call(kind, ref, service_hosts.resolve(host, ref.namespace), host, port)


def _parse_graph(text: str) -> Raw:
    return get_mapping(parse_json(text))


def _list_texts(values: Iterable[object]) -> tuple[str, ...]:
    return tuple(value.strip() for value in values if isinstance(value, str) and value.strip())


class CallIndex:
    """The calls that objects ask for, by their target."""

    def __init__(self, objects: Iterable[Raw]) -> None:
        self._by_caller: dict[Ref, tuple[Call, ...]] = {}
        self._by_target: dict[Ref, set[Ref]] = {}
        for obj in objects:
            self.put(ref_of(obj), obj)

    def find(self, target: Ref) -> tuple[Call, ...]:
        """Return the calls of a target, sorted by their callers."""
        callers = sorted(self._by_target.get(target, ()))
        found = (call for ref in callers for call in self._by_caller[ref])
        return tuple(call for call in found if call.target == target)

    def put(self, ref: Ref, obj: Raw | None) -> set[Ref]:
        """Index an object, or remove it if it is None. Return the targets of the changed calls."""
        old, new = self._by_caller.pop(ref, ()), list_calls(obj) if obj else ()
        if new:
            self._by_caller[ref] = new
        for target in {call.target for call in old if call.target}:
            self._by_target[target].discard(ref)
            if not self._by_target[target]:
                del self._by_target[target]
        for target in {call.target for call in new if call.target}:
            self._by_target.setdefault(target, set()).add(ref)
        return {call.target for call in {*old} ^ {*new} if call.target}
