"""Match a request against an AuthorizationPolicy's rules. A result of None means unknown."""

import re
from collections.abc import Iterator, Mapping
from itertools import product
from typing import Any
from urllib.parse import parse_qs

import msgspec

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import AUTHORIZATION_POLICY
from ingressctl.core.routing.network_policies import match_all, match_any
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request

HEADER_KEY = re.compile(r"request\.headers\[(?P<name>[^\]]+)\]")
_CONDITION_FIELDS = {
    "source.namespace": "namespaces",
    "source.principal": "principals",
    "request.auth.principal": "requestprincipals",
}
PROBE_PATHS = ("/healthz", "/metrics", "/wait-for-drain")
"""The paths that Knative's activator and autoscaler request from a revision."""

_HTTP_FIELDS = frozenset({"hosts", "methods", "paths", "remoteipblocks", "requestprincipals"})
_TCP_KEYS = frozenset(
    {"destination.ip", "destination.port", "source.ip", "source.namespace", "source.principal"}
)
_CLAUSES = (("from", "source"), ("to", "operation"))
_OPERATIONAL_PATHS = (*PROBE_PATHS, "/ready", "/stats/prometheus")
_ADDED_HEADERS = ("x-forwarded-", "x-envoy-", "x-request-id", "user-agent", ":")


class RequestAttributes(Record):
    """The attributes that policies match on.

    If `known_source` is set, `namespace` is the caller's, or "" for an external client.
    `after_login` means that an external authorizer may have added headers and a token.
    `is_any_prediction` stands for every request to a model, whatever its method, host and path.
    `port` is that of the pods, or 0 if it is unknown. `is_ambient` means that ztunnel enforces the
    policies that select the pods, and so sees only the connection.
    """

    method: str
    host: str
    path: str
    headers: Mapping[str, str] = msgspec.field(default_factory=dict)
    namespace: str = ""
    known_source: bool = False
    after_login: bool = False
    is_any_prediction: bool = False
    port: int = 0
    is_ambient: bool = False
    may_copy_claims: bool = True
    """Whether Istio may have copied a token's claims into headers."""
    parameters: frozenset[str] = frozenset()
    """The names in the query, where a token can be too."""

    @staticmethod
    def from_request(request: Request) -> RequestAttributes:
        """Return the attributes of a request from an unknown caller."""
        names = frozenset(parse_qs(request.path.partition("?")[2]))
        host = request.host.lower()
        return RequestAttributes(
            request.method, host, request.bare_path, request.headers, parameters=names
        )


def match_policy(policy: Raw, call: RequestAttributes) -> bool | None:
    """Return whether any rule of the policy matches."""
    spec = policy.get("spec") or {}
    rules = [rule or {} for rule in spec.get("rules") or ()]
    if call.is_ambient and not list_targets(policy):
        rules = _reduce_to_tcp(rules, spec.get("action") or "ALLOW")
    return match_any(_match_rule(rule, call) for rule in rules)


def list_targets(policy: Raw) -> list[Raw]:
    """Return the objects to which a policy attaches by reference, instead of by a selector."""
    spec = policy.get("spec") or {}
    return spec.get("targetRefs") or ([spec["targetRef"]] if spec.get("targetRef") else [])


def has_http_fields(policy: Raw) -> bool:
    """Return whether a policy has a condition that only an HTTP proxy can evaluate."""
    rules = filter(None, (policy.get("spec") or {}).get("rules") or ())
    return any(_is_http_rule(rule) for rule in rules)


def _reduce_to_tcp(rules: list[Raw], action: str) -> list[Raw]:
    """Fail closed as ztunnel does: an ALLOW rule matches nothing, and a DENY rule matches more."""
    if action == "ALLOW":
        return [rule for rule in rules if not _is_http_rule(rule)]
    return [_remove_http_fields(rule) for rule in rules] if action == "DENY" else []


def _is_http_rule(rule: Raw) -> bool:
    if any(item.get("key") not in _TCP_KEYS for item in rule.get("when") or ()):
        return True
    return any(
        values and _is_http_field(key)
        for clause, part in _CLAUSES
        for item in rule.get(clause) or ()
        for key, values in (item.get(part) or {}).items()
    )


def _remove_http_fields(rule: Raw) -> Raw:
    reduced = {"when": [item for item in rule.get("when") or () if item.get("key") in _TCP_KEYS]}
    for clause, part in _CLAUSES:
        fields = (item.get(part) or {} for item in rule.get(clause) or ())
        reduced[clause] = [
            {part: {key: field_set[key] for key in field_set if not _is_http_field(key)}}
            for field_set in fields
        ]
    return reduced


def _is_http_field(key: str) -> bool:
    return key.removeprefix("not").lower() in _HTTP_FIELDS


def list_operations(reader: Reader) -> Iterator[tuple[str, str]]:
    """Yield a method and path for each operation that a policy names. Either may be ""."""
    for policy in reader.list(AUTHORIZATION_POLICY):
        yield from iter_operations(policy)


def iter_operations(policy: Raw) -> Iterator[tuple[str, str]]:
    """Yield each method of a policy with a path for each of its patterns. Either may be ""."""
    for rule in filter(None, (policy.get("spec") or {}).get("rules") or ()):
        for operation in (item.get("operation") or {} for item in rule.get("to") or ()):
            methods, paths = (operation.get(key) or ("",) for key in ("methods", "paths"))
            for method, path in product(methods, paths):
                yield str(method), re.sub(r"\{?\*+\}?", "x", re.sub(r"^\*", "/x", str(path)))


def _match_rule(rule: Raw, call: RequestAttributes) -> bool | None:
    clauses = [
        match_any(_match_fields(item.get(part) or {}, call) for item in rule[clause])
        for clause, part in _CLAUSES
        if rule.get(clause)
    ]
    for item in rule.get("when") or ():
        key = _CONDITION_FIELDS.get(item.get("key"), str(item.get("key")))
        clauses.append(
            _match_fields({key: item.get("values"), f"not{key}": item.get("notValues")}, call)
        )
    return match_all(clauses)


def _match_fields(fields: Mapping[str, Any], call: RequestAttributes) -> bool | None:
    results = []
    for key, patterns in fields.items():
        if patterns:
            name = key.removeprefix("not").lower()
            listed = patterns if isinstance(patterns, list) else [patterns]
            result = match_any(_match_field(name, str(item), call) for item in listed)
            results.append(None if result is None else result != key.startswith("not"))
    return match_all(results)


def _match_field(name: str, pattern: str, call: RequestAttributes) -> bool | None:
    if call.is_any_prediction and name in ("paths", "hosts", "methods"):
        return False if pattern.removeprefix("*") in _OPERATIONAL_PATHS else None
    if name == "ports" and call.port:
        return pattern == str(call.port)
    if name == "paths":
        return _match_path(pattern, call.path)
    if name == "hosts":
        # Istio compares the whole authority, and a client may or may not send a default port.
        if ":" in pattern and ":" not in call.host:
            return None if _match_string(pattern.lower().partition(":")[0], call.host) else False
        return _match_string(pattern.lower(), call.host)
    if name == "methods":
        return _match_string(pattern, call.method)
    if name in ("namespaces", "principals"):
        return _match_peer(name, pattern, call) if call.known_source else None
    return _match_header_or_token(name, pattern, call)


def _match_peer(name: str, pattern: str, call: RequestAttributes) -> bool | None:
    if name == "namespaces" or pattern == "*" or not call.namespace:
        return _match_string(pattern, call.namespace)
    namespace = re.search(r"/ns/([^/]+)/", pattern)
    return False if namespace and not _match_string(namespace[1], call.namespace) else None


def _match_header_or_token(name: str, pattern: str, call: RequestAttributes) -> bool | None:
    has_token = call.headers.get("authorization", "").lower().startswith("bearer ")
    if header := HEADER_KEY.fullmatch(name):
        value = (
            (call.host or None) if header["name"] == "host" else call.headers.get(header["name"])
        )
        if value is not None:
            return _match_string(pattern, value)
        may_be_added = call.after_login or (has_token and call.may_copy_claims)
        return None if may_be_added or header["name"].startswith(_ADDED_HEADERS) else False
    if name != "requestprincipals" and not name.startswith("request.auth."):
        return None
    if has_token:
        return True if pattern == "*" else None
    return None if call.after_login else False


def _match_path(pattern: str, path: str) -> bool:
    if "{*" not in pattern:
        return _match_string(pattern, path)
    regex = re.escape(pattern).replace(r"\{\*\*\}", ".*", 1).replace(r"/\{\*\}", "/[^/]+")
    return re.fullmatch(regex, path) is not None


def _match_string(pattern: str, value: str) -> bool:
    """Match exactly, by prefix (``abc*``), by suffix (``*abc``) or by presence (``*``)."""
    if pattern == "*":
        return bool(value)
    if pattern.startswith("*"):
        return value.endswith(pattern[1:])
    return value.startswith(pattern[:-1]) if pattern.endswith("*") else value == pattern
