"""Evaluate a field case's `traffic` assertions against the rendered routes.

Requests are traced as in `explain`. Traffic shares are computed rather than sampled, so `repeat`
and `clients` have no effect. A key that needs a live backend or a stateful client fails the case
instead of being skipped. Unknown keys raise ValueError.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Literal

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HTTP_PROXY
from ingressctl.core.provider import Provider
from ingressctl.core.routing import knative_gateways
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, Request, Table
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import Attempt, Branch, iter_leaves
from ingressctl.providers.contour import config as contour_config
from ingressctl.reconcile import registry

ENTRY_KEYS = frozenset({"via", "request", "expect", "repeat", "clients", "start", "stub"})
REQUEST_KEYS = frozenset({"method", "host", "path", "headers", "grpc"})
UNSUPPORTED_KEYS = {
    "start": "requests during a change need a running controller",
    "stub": "backend stubs need a running proxy",
    "backendCalls": "counting calls needs a running proxy",
    "sticky": "session affinity needs a running proxy",
    "clientShare": "session affinity needs a running proxy",
    "responseHeaders": "response headers need a running proxy",
    "responseHeadersAbsent": "response headers need a running proxy",
}
GRPC_OF_HTTP = {200: 0, 400: 13, 401: 16, 403: 7, 404: 12, 429: 14, 502: 14, 503: 14, 504: 14}
UNKNOWN = 2
TOLERANCE = 0.005


def evaluate(
    block: Iterable[Mapping[str, Any]],
    world: Snapshot,
    settings: Settings,
    *,
    providers: tuple[str, ...] = (),
    carried: tuple[Table, ...] = (),
) -> list[str]:
    """Return the failures of a `traffic` list against the reconciled snapshot.

    Cases give no scheme, so a request uses the listener that serves its host. `providers` restricts
    the trace to the named providers, such as gateway_api.
    """
    selected = _select_providers(providers)
    failures: list[str] = []
    for entry in block:
        unknown = set(entry) - ENTRY_KEYS
        if unknown:
            raise ValueError(f"traffic has unknown keys: {sorted(unknown)}")
        request = parse_request(entry["request"])
        via = _resolve_gateway(entry["via"], Reader(world, settings, providers=selected))
        variants = (
            replace(request, scheme=scheme, port=port)
            for scheme, port in _list_listeners(via, world)
        )
        traces = [
            tracer.explain(variant, world, settings, via=via, providers=selected, carried=carried)
            for variant in variants
        ]
        found = next((trace for trace in traces if not trace.missed), traces[0])
        where = f"{entry['via']}: {request.method} {request.host}{request.path}"
        failures += [f"{where}: {text}" for text in _check_conditions(entry, found.attempts)]
        if not found.attempts:
            failures.append(f"{where}: unknown entry point")
            continue
        failures += [
            f"{where}: {failure}" for failure in _check_attempt(entry["expect"], found.attempts[0])
        ]
    return failures


def _check_conditions(entry: Mapping[str, Any], attempts: tuple[Attempt, ...]) -> Iterator[str]:
    """A slow backend is the only stub that a trace can judge: no hop may time out before it."""
    stub = entry.get("stub") or {}
    if "start" in entry:
        yield UNSUPPORTED_KEYS["start"]
    if set(stub) - {"delaySeconds"}:
        yield UNSUPPORTED_KEYS["stub"]
    limits = (limit for item in attempts for leaf in iter_leaves(item) for limit in leaf.timeouts)
    for limit in limits:
        if limit.seconds and limit.seconds < stub.get("delaySeconds", 0):
            yield f"{limit.where} times out after {limit.text}"


def _list_listeners(via: str, world: Snapshot) -> list[tuple[Literal["http", "https"], int]]:
    """Return the scheme and port of each listener, plus default HTTP and HTTPS."""
    _, _, name = via.partition(" ")
    namespace, _, name = name.rpartition("/")
    found: dict[tuple[Literal["http", "https"], int], None] = {("http", 0): None}
    for group in ("gateway.networking.k8s.io", "networking.istio.io"):
        spec = (world.get(Ref(group, "Gateway", namespace, name)) or {}).get("spec") or {}
        for listener in spec.get("listeners") or ():
            found[_scheme(listener["protocol"]), listener["port"]] = None
        for server in spec.get("servers") or ():
            found[_scheme(server["port"]["protocol"]), server["port"]["number"]] = None
    return [*found, ("https", 0)]


def _scheme(protocol: str) -> Literal["http", "https"]:
    return "https" if protocol.upper() in ("HTTPS", "TLS") else "http"


def _select_providers(names: tuple[str, ...]) -> Mapping[str, Provider]:
    every = registry.load_providers()
    return {name: every[name] for name in names} if names else every


def _resolve_gateway(text: str, reads: Reader) -> str:
    if text == "external":
        return _find_public_gateway(reads)
    if text.partition(" ")[0] not in ("gateway", "ingress"):
        raise ValueError(f"unknown traffic entry point {text!r}")
    return text


def _find_public_gateway(reads: Reader) -> str:
    """Return the public entry point of the class that the KIngresses use, or of the default one."""
    if reads.has_any(HTTP_PROXY):
        return f"ingress {contour_config.load(reads).public.ingress_class}"
    return f"gateway {knative_gateways.find_in_use(reads).public[-1][0]}"


def parse_request(spec: Mapping[str, Any]) -> Request:
    """Build a request. The key `grpc` denotes a unary call to service/method."""
    unknown = set(spec) - REQUEST_KEYS
    if unknown:
        raise ValueError(f"a request has unknown keys: {sorted(unknown)}")
    headers = {str(k).lower(): str(v) for k, v in (spec.get("headers") or {}).items()}
    if "grpc" in spec:
        headers.setdefault("content-type", "application/grpc")
        headers.setdefault("te", "trailers")
        return Request("POST", spec["host"], f"/{spec['grpc']}", headers)
    return Request(spec.get("method") or "GET", spec["host"], spec.get("path") or "/", headers)


def _check_attempt(expect: Mapping[str, Any], attempt: Attempt) -> Iterator[str]:
    for key, value in expect.items():
        if key in UNSUPPORTED_KEYS:
            yield f"{key}: {UNSUPPORTED_KEYS[key]}"
        elif key in STATUSES:
            yield from _check_status(key, value, attempt)
        elif key == "share":
            yield from _check_shares(value, attempt)
        elif key in BACKEND_KEYS:
            yield from _check_backend_request(key, value, attempt)
        else:
            raise ValueError(f"expect has unknown keys: {key!r}")


STATUSES = frozenset({"status", "statusIn", "statusNotIn", "grpcStatus"})
BACKEND_KEYS = frozenset({"backend", "hostHeader", "path", "headers", "headersIn"})


def _check_status(key: str, value: Any, attempt: Attempt) -> Iterator[str]:
    for status in sorted({leaf.status or 200 for leaf in iter_leaves(attempt) if leaf.share}):
        predicate = {
            "status": lambda got: got == value,
            "statusIn": lambda got: got in value,
            "statusNotIn": lambda got: got not in value,
            "grpcStatus": lambda got: GRPC_OF_HTTP.get(got, UNKNOWN) == value,
        }[key]
        if not predicate(status):
            yield f"status is {status}, expected {key} {value}"


def _list_active_branches(attempt: Attempt) -> list[Branch]:
    """Return the first-hop backends that receive traffic."""
    return [branch for branch in attempt.branches if branch.share and not branch.status]


def _check_shares(expected: Mapping[str, Any], attempt: Attempt) -> Iterator[str]:
    found: dict[str, float] = {}
    for branch in _list_active_branches(attempt):
        found[branch.backend] = found.get(branch.backend, 0.0) + branch.share
    for backend, share in expected.items():
        low, high = share if isinstance(share, list) else (share - TOLERANCE, share + TOLERANCE)
        if not low <= found.get(backend, 0.0) <= high:
            yield f"{backend} gets {found.get(backend, 0.0):.3f}, expected {share}"


def _check_backend_request(key: str, value: Any, attempt: Attempt) -> Iterator[str]:
    branches = _list_active_branches(attempt)
    if not branches or not isinstance(attempt.answer, Hop):
        yield f"{key}: reaches no backend, status {attempt.status}"
        return
    for branch in branches:
        if key == "backend" and branch.backend != value:
            yield f"backend is {branch.backend}, expected {value}"
        if key == "hostHeader" and branch.host != value:
            yield f"Host is {branch.host}, expected {value}"
        if key == "path" and attempt.answer.path != value:
            yield f"path is {attempt.answer.path}, expected {value}"
        if key in ("headers", "headersIn"):
            yield from _check_headers(value, branch.headers)


def _check_headers(expected: Mapping[str, Any], found: Mapping[str, str]) -> Iterator[str]:
    for name, value in expected.items():
        allowed = value if isinstance(value, list) else [value]
        got = found.get(name.lower())
        if got not in [str(item) for item in allowed]:
            yield f"header {name} is {got!r}, expected {value!r}"
