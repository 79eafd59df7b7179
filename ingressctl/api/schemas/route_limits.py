"""Check generated route objects against the limits of their CRD schemas."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.refs import Raw

MAX_BACKEND_REFS = 16

_SPEC_LIMITS = {"hostnames": 16, "parentRefs": 32, "rules": 16}
_RULE_LIMITS = {"backendRefs": MAX_BACKEND_REFS, "filters": 16, "matches": 64}
_MAX_HOSTNAME_LENGTH = 253
_MAX_PATH_LENGTH = 1024


def find_http_route_violations(route: Raw) -> Iterator[str]:
    """Yield a message for each field that the HTTPRoute CRD would reject."""
    spec = route["spec"]
    yield from _check_list_sizes(spec, _SPEC_LIMITS, "spec")
    for index, host in enumerate(spec.get("hostnames", ())):
        if len(host) > _MAX_HOSTNAME_LENGTH:
            yield _too_long(f"spec.hostnames[{index}]", host, _MAX_HOSTNAME_LENGTH)
    for index, rule in enumerate(spec["rules"]):
        yield from _check_rule(rule, f"spec.rules[{index}]")


def _check_rule(rule: Raw, path: str) -> Iterator[str]:
    yield from _check_list_sizes(rule, _RULE_LIMITS, path)
    for index, match in enumerate(rule["matches"]):
        if len(value := match["path"]["value"]) > _MAX_PATH_LENGTH:
            yield _too_long(f"{path}.matches[{index}].path.value", value, _MAX_PATH_LENGTH)


def _check_list_sizes(parent: Raw, limits: Mapping[str, int], path: str) -> Iterator[str]:
    for field, limit in limits.items():
        if (size := len(parent.get(field, ()))) > limit:
            yield f"{path}.{field} needs {size} items; the CRD allows at most {limit}"


def _too_long(path: str, value: str, limit: int) -> str:
    return f"{path} has {len(value)} characters; the CRD allows at most {limit}"
