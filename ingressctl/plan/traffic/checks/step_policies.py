"""Evaluate the policies of the models that a graph's router calls.

The router makes a new request for each step, with only those of the client's headers that it is
configured to forward. A client with a valid token can therefore be denied at every step.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api.formats.regexes import header_patterns, re2
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import graph_resolver
from ingressctl.plan.explain.checks import authorization
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import component_calls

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
    if not authorization.has_policies(reader):
        return
    try:
        graph = graph_resolver.resolve(obj, reader.snapshot, reader.settings, reader.providers)
    except FieldTypeError:  # admission reports it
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


def is_denial(finding: Finding) -> bool:
    """Return whether a finding says that a policy denies the request."""
    return finding.code == codes.POLICY_DENIES_REQUEST


def _may_forward_token(pattern: str) -> bool:
    with suppress(re2.PatternError):
        return bool(header_patterns.compile_pattern(pattern).search("Authorization"))
    return True  # it may be a part of a JSON list


def _trace(graph: Ref, url: str, headers: Headers, tracer: Tracer) -> list[Finding]:
    """Return the findings about the policies of a URL in the cluster."""
    reader = tracer.tables.reader
    try:
        parts = urlsplit(url)
    except ValueError:  # admission reports it
        return []
    call = component_calls.Call(graph, "router", parts.netloc.rpartition("@")[2], True)
    request = component_calls.build_request(call, parts.path or "/", tracer.topology)
    if not (request.entry and call.host and authorization.has_policies(reader)):
        return []
    explanation = tracer.trace(replace(request, headers=headers), request.entry)
    if not any(leaf.branch for leaf in explanation.leaves):
        what = f"any policy of {call.host}, a step that the input lacks,"
        return [Finding.of(codes.NOT_EVALUATED, graph, what=what).lower_if(True)]
    return [finding for finding in explanation.findings if finding.code in _POLICY_CODES]
