"""Evaluate the policies of the models that a graph's router calls.

The router makes a new request for each step, with only those of the client's headers that it is
configured to forward. A client with a valid token can therefore be denied at every step.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api.formats.regexes import header_patterns, re2
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.kinds import INFERENCE_GRAPH, NETWORK_POLICY
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.policy_index import Pods
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import graph_resolver
from ingressctl.plan.explain.checks import authorization, outages
from ingressctl.plan.explain.model import Leaf, iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import component_calls, connection_ends, pod_templates
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.providers.istio import mesh

Headers = Mapping[str, str]

_TOKEN = {"authorization": "Bearer TOKEN"}
_FORWARD_HEADER = (
    "the router drops the header {}; to forward it to every step of every graph, list it in "
    "router.headers.propagate of inferenceservice-config"
)
_ADMIT_ROUTER = (
    "allow the graph's router in the policy; it forwards only the headers in "
    "router.headers.propagate of inferenceservice-config"
)
_POLICY_CODES = (
    codes.POLICY_DENIES_REQUEST,
    codes.POLICY_DENIES_ALL_REQUESTS,
    codes.POLICY_BLOCKS_KNATIVE_PROBES,
    codes.AUTHORIZATION_RESULT_UNKNOWN,
    codes.GATEWAY_REQUIRES_LOGIN,
    codes.NOT_EVALUATED,
)


def check_call(
    graph: Ref, url: str, forwarded: Headers, received: Headers, tracer: Tracer
) -> Iterator[Finding]:
    """Report the policies that one call meets. `received` has the headers of the graph's client."""
    for finding in _trace(graph, url, forwarded, tracer):
        if not is_denial(finding):
            yield finding
            continue
        policy, dropped = finding.refs[0], ""
        for name in sorted(received.keys() - forwarded.keys(), key=_TOKEN.__contains__):
            retraced = _trace(graph, url, {**forwarded, name: received[name]}, tracer)
            if not any(is_denial(item) and policy in item.refs for item in retraced):
                dropped = name.title()
                break
        yield replace(finding, refs=(policy, graph)).with_args(
            policy=f"at a step of {graph}, {policy}",
            remedy=_FORWARD_HEADER.format(dropped) if dropped else _ADMIT_ROUTER,
        )


def check_graph(obj: Raw, tracer: Tracer) -> Iterator[Finding]:
    """Report the steps that are denied although the graph's client sends a token."""
    reader = tracer.tables.knative.original
    graph = _resolve(obj, tracer) if authorization.has_policies(reader) else None
    if graph is None:
        return
    common = (*filter(None, (graph.propagate or "").split(",")), *(graph.spec.requestHeaders or ()))
    for step in (step for node in graph.spec.nodes.values() for step in node.steps or ()):
        patterns = (*common, *(step.requestHeaders or ()))
        if step.nodeName or graph.propagate == "" or any(map(_may_forward_token, patterns)):
            continue
        for finding in filter(
            is_denial, check_call(graph.ref, step.serviceUrl, {}, _TOKEN, tracer)
        ):
            # Only a real client knows the values of the headers that are forwarded.
            if not patterns or "request.headers[" not in str(reader.get(finding.refs[0])):
                yield finding


def check_connections(obj: Raw, tracer: Tracer) -> Iterator[Finding]:
    """Report the NetworkPolicies that keep a graph's router from the pods of a step."""
    reader = tracer.tables.reader
    graph = _resolve(obj, tracer) if reader.has_any(NETWORK_POLICY) else None
    if graph is None or graph.stopped:
        return
    own = {route_labels.BY_KIND[INFERENCE_GRAPH]: graph.ref.name}
    templates = pod_templates.find(own, reader, graph.ref.namespace)
    labels = templates[0].labels if templates else {**labels_of(obj), **own}
    pods = Pods(graph.ref.namespace, labels, has_all_labels=True)
    router = connection_ends.Client(str(graph.ref), pods)
    has_sidecar = mesh.has_sidecar(obj, reader)
    for url in graph_resolver.list_urls(graph.spec):
        call, request = _build_call(graph.ref, url, tracer, may_use_mesh=has_sidecar)
        traced = tracer.trace_call(call, request) if request.entry else None
        if traced is None or traced.attempt is None:
            continue
        for leaf in (leaf for leaf in iter_leaves(traced.attempt) if leaf.share):
            if request.entry == MESH and not leaf.attempts[1:]:
                yield from _check_direct_connection(router, leaf, reader)
            else:
                yield from _report_blocked_gateway(graph.ref, traced.findings)


def _check_direct_connection(
    router: connection_ends.Client, leaf: Leaf, reader: Reader
) -> Iterator[Finding]:
    if leaf.branch and leaf.service:
        servers = connection_ends.list_servers(leaf.service.ref, leaf.branch.split.port, reader)
        outage = outages.check_servers(router, servers, leaf.service.ref, reader)
        if outage and outage.is_certain:
            yield outage.finding


def _report_blocked_gateway(graph: Ref, found: Iterable[Finding]) -> Iterator[Finding]:
    """Name the graph as failing, so that an old policy against a gateway covers no new graph."""
    blocks = (finding for finding in found if finding.code == codes.NETWORK_POLICY_BLOCKS)
    return (replace(finding, failed_urls=frozenset({str(graph)})) for finding in blocks)


def _resolve(obj: Raw, tracer: Tracer) -> graph_resolver.ResolvedGraph | None:
    reader = tracer.tables.knative.original
    try:
        return graph_resolver.resolve(obj, reader.snapshot, reader.settings, reader.providers)
    except FieldTypeError:  # admission reports it
        return None


def is_denial(finding: Finding) -> bool:
    """Return whether a finding says that a policy denies the request."""
    return finding.code == codes.POLICY_DENIES_REQUEST


def _may_forward_token(pattern: str) -> bool:
    with suppress(re2.PatternError):
        return bool(header_patterns.compile_pattern(pattern).search("Authorization"))
    return True  # it may be a part of a JSON list


def _build_call(
    graph: Ref, url: str, tracer: Tracer, *, may_use_mesh: bool
) -> tuple[component_calls.Call, Request]:
    """Return a router's call of a URL, and its request. An invalid URL yields no host."""
    host, path = "", ""
    with suppress(ValueError):  # admission reports it
        parts = urlsplit(url)
        host, path = parts.netloc.rpartition("@")[2], parts.path
    call = component_calls.Call(graph, "router", host, may_use_mesh)
    return call, component_calls.build_request(call, path or "/", tracer.topology)


def _trace(graph: Ref, url: str, headers: Headers, tracer: Tracer) -> list[Finding]:
    """Return the findings about the policies of a URL in the cluster."""
    reader = tracer.tables.reader
    call, request = _build_call(graph, url, tracer, may_use_mesh=True)
    if not (request.entry and call.host and authorization.has_policies(reader)):
        return []
    explanation = tracer.trace(replace(request, headers=headers), request.entry)
    if not any(leaf.branch for leaf in explanation.leaves):
        what = f"any policy of {call.host}, a step that the input lacks,"
        return [Finding.of(codes.NOT_EVALUATED, graph, what=what).lower_if(True)]
    return [finding for finding in explanation.findings if finding.code in _POLICY_CODES]
