"""Read the model host into a route table, in which each model has the rules of its service."""

from collections.abc import Iterable, Mapping
from http import HTTPStatus

from envoy.config.route.v3 import route_pb2

from ingressctl.api.model_host import INNER_HOST_SUFFIX
from ingressctl.api.records import replace
from ingressctl.core.access.policy import KEY_HEADERS
from ingressctl.core.model import HeaderMatch, Match, RewriteHost, RewritePath, SetHeaders
from ingressctl.core.table import MODEL_HEADER, TableRule, VirtualHost
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.models import host_table, model_list
from ingressctl.providers.envoy.models.host_table import Member
from ingressctl.providers.envoy.security import public_access


def expand_model_host(
    hosts: tuple[VirtualHost, ...], tables: Iterable[route_pb2.RouteConfiguration]
) -> tuple[VirtualHost, ...]:
    """Replace the model host's own rules with those that its requests end up at."""
    members = {
        host.name: host_table.read_members(route)
        for table in tables
        for host in table.virtual_hosts
        for route in host.routes
        if route.name == host_table.DISPATCH_ROUTE
        and names.MODELS_FILTER in route.typed_per_filter_config
    }
    if not members:
        return hosts
    # The tables are sorted by listener, so a host's public rules replace its cluster-local ones.
    rules = {name: host.rules for host in hosts for name in host.hosts}
    return tuple(
        _expand(host, members[host.hosts[0]], rules) if host.hosts[0] in members else host
        for host in hosts
        if not host.hosts[0].endswith(INNER_HOST_SUFFIX)
    )


def _expand(
    host: VirtualHost, members: list[Member], rules: Mapping[str, tuple[TableRule, ...]]
) -> VirtualHost:
    """Build the model host's virtual host from its own rules and those of each model's service.

    The host's own rules count as those of its first model, because a rule needs a source.
    """
    source, _ = names.parse_route(members[0].routes)
    own = []
    for rule in host.rules:
        if rule.name == public_access.REDIRECT_RULE:
            own.append(replace(rule, source=source))
        elif rule.name == model_list.ROUTE:
            own.append(
                TableRule(source, rule.name, rule.matches, (), direct_status=HTTPStatus.OK.value)
            )
    inference = next(rule for rule in host.rules if rule.name == host_table.DISPATCH_ROUTE)
    dispatched = (
        _restrict(rule, member, inference.matches[0].match)
        for member in members
        for rule in rules.get(member.host, ())
        if rule.matches[0].match.path is None
        and names.format_route(rule.source, "") == member.routes
    )
    return replace(host, rules=(*own, *dispatched))


def _restrict(rule: TableRule, member: Member, inference: Match) -> TableRule:
    """Return a rule of the member's host as it applies to the requests for one model."""
    [original] = rule.matches
    headers = (HeaderMatch(MODEL_HEADER, "exact", member.model), *original.match.headers)
    match = replace(original, match=replace(inference, headers=headers))
    prefix = (RewritePath("regex", f"{member.path_prefix}/", "^/"),) if member.path_prefix else ()
    host = () if member.host.endswith(INNER_HOST_SUFFIX) else (RewriteHost(member.host),)
    filters = (*host, *prefix, SetHeaders((), KEY_HEADERS), *rule.filters)
    return replace(rule, matches=(match,), filters=filters)
