"""Read the model host into a route table, in which each model has the rules of its service."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from envoy.config.route.v3 import route_pb2

from ingressctl.api.model_host import MODEL_HEADER
from ingressctl.core import values
from ingressctl.core.model import HeaderMatch, RewriteHost, RewritePath
from ingressctl.core.table import TableRule, VirtualHost
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.models import host_table, scripts
from ingressctl.providers.envoy.security import public_access

Members = Mapping[str, Mapping[str, Any]]
"""What the dispatch script knows about the service of each model."""


def expand_model_host(
    hosts: tuple[VirtualHost, ...], tables: Iterable[route_pb2.RouteConfiguration]
) -> tuple[VirtualHost, ...]:
    """Replace the model host's own rules with those that its requests end up at."""
    members = dict(_iter_members(tables))
    if not members:
        return hosts
    rules: dict[str, list[TableRule]] = {member["host"]: [] for member in members.values()}
    for host in hosts:
        for name in rules.keys() & host.hosts:
            rules[name] = rules[name] or list(host.rules)
    return tuple(_expand(host, members, rules) if _is_model_host(host) else host for host in hosts)


def _iter_members(
    tables: Iterable[route_pb2.RouteConfiguration],
) -> Iterator[tuple[str, Mapping[str, Any]]]:
    routes = (route for table in tables for host in table.virtual_hosts for route in host.routes)
    for route in routes:
        if route.name == host_table.DISPATCH_ROUTE:
            for key, member in sorted(scripts.read_context(route).items()):
                if key.startswith(host_table.MODEL_KEY):
                    yield key.removeprefix(host_table.MODEL_KEY), dict(member.items())


def _is_model_host(host: VirtualHost) -> bool:
    return any(
        rule.name == host_table.DISPATCH_ROUTE and not rule.source.kind for rule in host.rules
    )


def _expand(
    host: VirtualHost, members: Members, rules: Mapping[str, list[TableRule]]
) -> VirtualHost:
    """The host's own rules count as those of its first model, because a rule needs a source."""
    source, _ = names.parse_route(next(iter(members.values()))["routes"])
    own = []
    for rule in host.rules:
        if rule.name == public_access.REDIRECT_RULE:
            own.append(replace(rule, source=source))
        elif rule.name == host_table.LIST_ROUTE:
            note = f"lists those of {', '.join(members)} that the caller may use"
            own.append(TableRule(source, rule.name, rule.matches, (), direct_status=200, note=note))
    dispatched = (
        _restrict(rule, model, member)
        for model, member in members.items()
        for rule in rules[member["host"]]
        if rule.matches[0].match.path is None
        and names.format_route(rule.source, "") == member["routes"]
    )
    return replace(host, rules=(*own, *dispatched))


def _restrict(rule: TableRule, model: str, member: Mapping[str, Any]) -> TableRule:
    """Return a rule of the member's host as it applies to the requests for one model."""
    [original] = rule.matches
    headers = (HeaderMatch(MODEL_HEADER, "exact", model), *original.match.headers)
    match = replace(original, match=values.replace(host_table.INFERENCE, headers=headers))
    prefix = member["path_prefix"]
    rewrites = (RewritePath("regex", f"{prefix}/", "^/"),) if prefix else ()
    filters = (RewriteHost(member["host"]), *rewrites, *rule.filters)
    return replace(rule, matches=(match,), filters=filters)
