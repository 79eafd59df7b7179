"""List the rules that the route map shows, and follow each to its final backends."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.core.table import TableMatch, TableRule, header_matches
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic import probes, rule_names
from ingressctl.plan.traffic.model import Destination
from ingressctl.plan.traffic.routing_state import RoutingState, format_backend, format_response
from ingressctl.plan.traffic.served_models import ServedModels


class Backend(NamedTuple):
    """A backend with its percentage of a rule's requests. `model` is "" if it is unknown."""

    name: str
    percent: float
    model: str


class ServedRule(NamedTuple):
    """A rule at one gateway and host, with those of its matches that apply there."""

    gateway: str
    host: str
    rule: TableRule
    matches: tuple[TableMatch, ...]

    def name_matches(self) -> list[str]:
        """Name the matches by what a client sends."""
        names = list(dict.fromkeys(map(rule_names.name_match, self.matches)))
        return names or [rule_names.ANY_REQUEST]


def iter_rules(state: RoutingState) -> Iterator[ServedRule]:
    """Yield the rules that clients can match, without the short forms of in-cluster hosts."""
    for host, virtual_hosts in state.hosts.items():
        if state.is_short_form(host):
            continue
        for virtual_host in virtual_hosts:
            for gateway in virtual_host.entries or ("",):
                yield from _iter_applicable(virtual_host.rules, gateway, host)


def _iter_applicable(rules: Iterable[TableRule], gateway: str, host: str) -> Iterator[ServedRule]:
    for rule in rules:
        if any(map(route_rows.is_knative_probe, rule.matches)):
            continue
        matches = tuple(match for match in rule.matches if _is_applicable(match, gateway, host))
        is_unconditional = not rule.matches
        if matches or is_unconditional:
            yield ServedRule(gateway, host, rule, matches)


def _is_applicable(match: TableMatch, gateway: str, host: str) -> bool:
    if match.never or (match.entries and gateway not in match.entries):
        return False
    authorities = (item for item in match.match.headers if item.name in route_rows.HOST_HEADERS)
    with suppress(re2.PatternError):
        return "*" in host or all(header_matches(item, host) for item in authorities)
    return True


def list_backends(served: ServedRule, state: RoutingState, models: ServedModels) -> list[Backend]:
    """Return where a rule's requests end, also if it forwards them to another gateway."""
    rule = served.rule
    if rule.status:
        return [Backend(format_response(rule), 100, "")]
    if state.list_next_hosts(rule, served.host) and (destination := _follow(served, state)):
        found = {name: models.find(backend) for name, backend in destination.targets}
        return [
            Backend(name, round(percent, 2), found.get(name, ""))
            for name, percent in destination.backends
        ]
    errors = {item.split: f" ({item.reason})" for item in rule.refused}
    return [
        Backend(
            format_backend(split) + errors.get(split, ""), round(share * 100, 2), models.find(split)
        )
        for split, share in rule.shares()
    ]


def _follow(served: ServedRule, state: RoutingState) -> Destination | None:
    """Resolve a request that this rule answers. An earlier rule may take them all."""
    for probe in probes.list_probes(served.matches or (route_rows.MATCH_ALL,)):
        request = replace(probe, host=served.host, entry=served.gateway)
        hops = (table.find_hop(request) for table in state.tables)
        if any(hop and hop.rule == served.rule for hop in hops):
            return state.resolve(request)
    return None
