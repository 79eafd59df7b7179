"""Released helpers that list the hosts and matches of VirtualServices.

Only `_deprecated/moved.toml` refers to them. The checks use `route_tables` instead.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import table
from ingressctl.core.kinds import VIRTUAL_SERVICE
from ingressctl.core.source.checks import CheckContext, get_age_key, get_spec
from ingressctl.providers.istio.gateways import qualify_name

MESH = "mesh"


class HostRule(Record):
    """One HTTP match for a host and gateway. Empty `uris` matches every path."""

    uris: tuple[tuple[str, str], ...]
    has_conditions: bool
    """Whether the match also depends on headers, method, query or port."""
    target: str

    @property
    def is_catch_all(self) -> bool:
        """Whether the rule matches every request for the host."""
        return not self.has_conditions and (not self.uris or ("prefix", "/") in self.uris)


class HostBinding(Record):
    """A VirtualService bound to one host at one gateway."""

    ref: Ref
    age: tuple[bool, str, str, str]
    gateway: str
    host: str
    gateway_as_written: str
    obj: Raw

    @property
    def rules(self) -> tuple[HostRule, ...]:
        """The rules for this host and gateway. Each access evaluates regexes, so it is slow."""
        return tuple(_list_rules(self.obj, self.host, self.gateway_as_written))


def list_bindings(context: CheckContext) -> Iterator[HostBinding]:
    """Yield a binding for every host and gateway of every VirtualService."""
    for ref, obj in context.list_objects(VIRTUAL_SERVICE):
        spec = get_spec(obj)
        for gateway in spec.get("gateways") or [MESH]:
            qualified = qualify_gateway(str(gateway), ref.namespace)
            for host in spec.get("hosts") or ():
                yield HostBinding(ref, get_age_key(obj), qualified, str(host), str(gateway), obj)


def qualify_gateway(gateway: str, namespace: str) -> str:
    """Return the gateway as ``namespace/name``, leaving ``mesh`` unchanged."""
    return qualify_name(gateway, namespace)


def _list_rules(obj: Raw, host: str, gateway: str) -> Iterator[HostRule]:
    for http in get_spec(obj).get("http") or ():
        matches = http.get("match") or [{}]
        applicable = [match for match in matches if _is_applicable(match, host, gateway)]
        for match in applicable:
            limited = bool({"headers", "method", "queryParams", "port"} & set(match))
            yield HostRule(tuple(_list_uri_matches(match)), limited, _build_target_key(http))


def _is_applicable(match: Mapping[str, Any], host: str, gateway: str) -> bool:
    gateways = match.get("gateways")
    if gateways and gateway not in gateways:
        return False
    authority: Mapping[str, str] = match.get("authority") or {}
    if not authority or "*" in host:
        return True
    if "exact" in authority:
        return authority["exact"] == host
    if "prefix" in authority:
        return host.startswith(authority["prefix"])
    try:
        return re.fullmatch(authority.get("regex", ""), host) is not None
    except re.error:
        return False


def _list_uri_matches(match: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    for kind, value in (match.get("uri") or {}).items():
        yield str(kind), str(value)


def _build_target_key(http: Mapping[str, Any]) -> str:
    host = ((http.get("headers") or {}).get("request") or {}).get("set") or {}
    routes = [
        str((route.get("destination") or {}).get("host")) for route in http.get("route") or ()
    ]
    return " ".join([str(host.get("Host") or ""), *routes])


def is_wildcard_for(wildcard: str, host: str) -> bool:
    """Return whether `wildcard` is a wildcard host that matches the more specific `host`."""
    return "*" in wildcard and wildcard != host and table.host_matches(wildcard, host)
