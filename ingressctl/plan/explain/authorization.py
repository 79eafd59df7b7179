"""Evaluate the Istio AuthorizationPolicies on a request's path.

A login at the gateway or a namespace policy can look like a routing failure to the client.
Conditions that cannot be evaluated, such as the client's address, are resolved in the request's
favor to avoid false reports. The findings never suggest disabling a policy.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.outcome import Finding
from ingressctl.core.table import Request
from ingressctl.core.world import Kind, Reads

AUTHORIZATION_POLICY: Kind = ("security.istio.io", "AuthorizationPolicy")
ROOT_NAMESPACE = "istio-system"
GATEWAY_LABELS = {"app": "istio-ingressgateway", "istio": "ingressgateway"}
"""The default labels of Istio's gateway pods, used if the Gateway is not in the snapshot."""

PROBE_PATHS = ("/healthz", "/metrics", "/wait-for-drain")
"""The paths that Knative's activator and autoscaler request from a revision."""

_HEADER_KEY = re.compile(r"request\.headers\[(?P<name>[^\]]+)\]")


@dataclass(frozen=True, slots=True)
class RequestAttributes:
    """The attributes that policies match on. `namespace` is "" for an external client."""

    method: str
    host: str
    path: str
    headers: Mapping[str, str] = field(default_factory=dict)
    namespace: str = ""
    known_source: bool = False

    @staticmethod
    def from_request(request: Request) -> RequestAttributes:
        """Return the attributes of a request from outside the cluster."""
        return RequestAttributes(
            request.method, request.bare_host, request.bare_path, request.headers
        )


def check_gateway(gateway_name: str, request: Request, *, reads: Reads) -> Iterator[Finding]:
    """Report the policies on a gateway's pods that intercept or deny the request."""
    labels = _get_gateway_labels(gateway_name, reads)
    call = RequestAttributes.from_request(request)
    for policy in reads.list(AUTHORIZATION_POLICY):
        if not _is_attached_to_gateway(policy, labels, gateway_name):
            continue
        spec = policy.get("spec") or {}
        login = (spec.get("provider") or {}).get("name")
        if spec.get("action") == "CUSTOM" and _match_policy(policy, call):
            ref = ref_of(policy)
            yield Finding.of("IC3301", ref, policy=str(ref), login=login or "?", entry=gateway_name)
        else:
            yield from _check_denial(policy, call)


def check_backend(
    namespace: str, request: Request, *, knative: bool, reads: Reads
) -> Iterator[Finding]:
    """Report the policies in a namespace that deny the request or Knative's probes."""
    call = RequestAttributes.from_request(request)
    for policy in reads.list(AUTHORIZATION_POLICY, namespace):
        if namespace == ROOT_NAMESPACE:
            return
        refused = tuple(_check_probes(policy, reads)) if knative else ()
        yield from refused or _check_denial(policy, call)


def _check_probes(policy: Raw, reads: Reads) -> Iterator[Finding]:
    """Report an ALLOW policy with no rule for the activator and autoscaler."""
    spec, ref = policy.get("spec") or {}, ref_of(policy)
    knative = reads.settings.knative_namespace
    probes = [
        RequestAttributes("GET", "", path, {}, knative, known_source=True) for path in PROBE_PATHS
    ]
    if (spec.get("action") or "ALLOW") == "ALLOW" and not any(
        _match_policy(policy, probe) for probe in probes
    ):
        yield Finding.of(
            "IC3302",
            ref,
            policy=str(ref),
            needs=_describe_requirements(spec),
            knative=knative,
            paths=", ".join(PROBE_PATHS),
        )


def _check_denial(policy: Raw, call: RequestAttributes) -> Iterator[Finding]:
    spec, ref = policy.get("spec") or {}, ref_of(policy)
    action = spec.get("action") or "ALLOW"
    if action == "ALLOW" and not _match_policy(policy, call):
        reason = f"only allows requests with {_describe_requirements(spec)}"
        yield Finding.of("IC3309", ref, policy=str(ref), why=reason)
    if action == "DENY" and spec.get("rules") and _match_policy(policy, call, unknown=False):
        yield Finding.of("IC3309", ref, policy=str(ref), why="denies it")


def _get_gateway_labels(gateway_name: str, reads: Reads) -> Mapping[str, str]:
    namespace, _, name = gateway_name.partition("/")
    gateway = reads.get(Ref("networking.istio.io", "Gateway", namespace, name))
    selector = ((gateway or {}).get("spec") or {}).get("selector")
    if gateway is None or not selector:
        return GATEWAY_LABELS
    return {**_find_pod_labels(selector, reads), **selector}


def _find_pod_labels(selector: Mapping[str, str], reads: Reads) -> Mapping[str, str]:
    """Return the pod labels of the first Deployment that the selector matches."""
    for deployment in reads.list(("apps", "Deployment")):
        labels = labels_of(((deployment.get("spec") or {}).get("template")) or {})
        if selector.items() <= labels.items():
            return labels
    return {}


def _is_attached_to_gateway(policy: Raw, labels: Mapping[str, str], gateway_name: str) -> bool:
    spec = policy.get("spec") or {}
    targets = spec.get("targetRefs") or ([spec["targetRef"]] if spec.get("targetRef") else [])
    if targets:
        namespace, _, name = gateway_name.partition("/")
        return ref_of(policy).namespace == namespace and any(
            (target.get("kind"), target.get("name")) == ("Gateway", name) for target in targets
        )
    selector = (spec.get("selector") or {}).get("matchLabels") or {}
    if not selector:
        return ref_of(policy).namespace == ROOT_NAMESPACE
    return bool(selector.items() <= labels.items())


def _match_policy(policy: Raw, call: RequestAttributes, *, unknown: bool = True) -> bool:
    """Return whether any rule matches. Unevaluable conditions count as `unknown`."""
    rules = (policy.get("spec") or {}).get("rules") or ()
    return any(_match_rule(rule or {}, call, unknown) for rule in rules)


def _match_rule(rule: Mapping[str, Any], call: RequestAttributes, unknown: bool) -> bool:
    sources: Iterable[Mapping[str, Any]] = rule.get("from") or ({},)
    operations: Iterable[Mapping[str, Any]] = rule.get("to") or ({},)
    return (
        any(_match_source(item.get("source") or {}, call, unknown) for item in sources)
        and any(_match_operation(item.get("operation") or {}, call) for item in operations)
        and all(_match_condition(item, call, unknown) for item in rule.get("when") or ())
    )


def _match_source(source: Mapping[str, Any], call: RequestAttributes, unknown: bool) -> bool:
    namespaces, excluded = source.get("namespaces"), source.get("notNamespaces")
    principals = source.get("principals")
    if source.get("requestPrincipals"):
        return _has_token(call)
    if not call.known_source:
        restricted = namespaces or principals
        return False if restricted else not excluded or unknown
    if namespaces and not _match_any(namespaces, call.namespace):
        return False
    if excluded and _match_any(excluded, call.namespace):
        return False
    principal_namespaces = [str(item).split("/ns/")[-1].split("/")[0] for item in principals or ()]
    return not principal_namespaces or any(
        _match_string(space, call.namespace) for space in principal_namespaces
    )


def _has_token(call: RequestAttributes) -> bool:
    return call.headers.get("authorization", "").lower().startswith("bearer ")


_OPERATION = (("methods", "method"), ("paths", "path"), ("hosts", "host"))


def _match_operation(operation: Mapping[str, Any], call: RequestAttributes) -> bool:
    for key, part in _OPERATION:
        value = getattr(call, part)
        allowed, excluded = operation.get(key), operation.get(f"not{key.capitalize()}")
        if allowed and not _match_any(allowed, value):
            return False
        if excluded and _match_any(excluded, value):
            return False
    return True


def _match_condition(item: Mapping[str, Any], call: RequestAttributes, unknown: bool) -> bool:
    key = str(item.get("key") or "")
    header = _HEADER_KEY.fullmatch(key)
    if header is not None:
        return _match_values(item, call.headers.get(header["name"].lower()))
    if key.startswith("request.auth."):
        return _has_token(call)
    if key == "source.namespace":
        return _match_values(item, call.namespace) if call.known_source else False
    return unknown


def _match_values(item: Mapping[str, Any], value: str | None) -> bool:
    allowed, excluded = item.get("values"), item.get("notValues")
    if allowed and (value is None or not _match_any(allowed, value)):
        return False
    return not excluded or value is None or not _match_any(excluded, value)


def _match_any(patterns: Iterable[Any], value: str) -> bool:
    return any(_match_string(str(pattern), value) for pattern in patterns)


def _match_string(pattern: str, value: str) -> bool:
    """Match exactly, by prefix (``abc*``), by suffix (``*abc``) or by presence (``*``)."""
    if pattern == "*":
        return bool(value)
    if pattern.startswith("*"):
        return value.endswith(pattern[1:])
    return value.startswith(pattern[:-1]) if pattern.endswith("*") else value == pattern


def _describe_requirements(spec: Mapping[str, Any]) -> str:
    found: dict[str, None] = {}
    for rule in filter(None, spec.get("rules") or ()):
        for item in rule.get("when") or ():
            header = _HEADER_KEY.fullmatch(str(item.get("key") or ""))
            name = f"header {header['name']}" if header else str(item.get("key"))
            found[f"{name} {_join_alternatives(item.get('values'))}".rstrip()] = None
        for clause, part in (("from", "source"), ("to", "operation")):
            for item in rule.get(clause) or ():
                for key, values in (item.get(part) or {}).items():
                    found[f"{key} {_join_alternatives(values)}".rstrip()] = None
    return ", ".join(found) or "nothing (it has no rules)"


def _join_alternatives(values: Iterable[Any] | None) -> str:
    return " or ".join(map(str, values or ()))
