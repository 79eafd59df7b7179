"""Redirect plain HTTP to HTTPS.

An HTTPRoute cannot match on the scheme. Each public group is therefore bound to the Gateway's HTTPS
ports, and a second HTTPRoute on its HTTP ports returns the redirect.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.refs import Ref
from ingressctl.core import derived_rules
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import ANY, Entry, Group, Match, Redirect, Route, Rule
from ingressctl.core.outcome import Finding
from ingressctl.core.table import host_matches
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.providers.gateway_api import route_attachment

HTTP_PORT = 80
HTTPS_PORT = 443
SUFFIX = "https-redirect"


class Ports(NamedTuple):
    """The ports on which a Gateway serves a set of hosts, by protocol."""

    http: tuple[int, ...]
    https: tuple[int, ...]

    @property
    def redirect(self) -> Redirect:
        """The redirect to the HTTPS port, which is implied if it is the default one."""
        return Redirect("https", port=0 if HTTPS_PORT in self.https else self.https[0])


DEFAULT_PORTS = Ports((HTTP_PORT,), (HTTPS_PORT,))
"""The ports assumed for a Gateway that is not in the snapshot."""


def apply(route: Route, reads: Reads) -> tuple[Route, tuple[Finding, ...]]:
    """Return the route with redirects, and findings about the Gateway's listeners."""
    if not route.https_redirect:
        return route, ()
    groups: list[Group] = []
    findings: list[Finding] = []
    for group in route.groups:
        hosts = [host.name for host in group.hosts]
        entries = group.entries if is_public(group) else ()
        ports = {entry: find_ports(entry, hosts, route.ref.namespace, reads) for entry in entries}
        groups += _split_by_scheme(group, ports)
        for entry, found in ports.items():
            findings += _report_ports(route.owner.ref, entry, hosts, found, reads)
    return route.with_groups(tuple(groups)), tuple(findings)


def is_public(group: Group) -> bool:
    """Return whether the group is bound to public Gateways only."""
    return all(entry.kind == "gateway" and entry.reach == "public" for entry in group.entries)


def find_ports(entry: Entry, hosts: Iterable[str], namespace: str, reads: Reads) -> Ports:
    """Return the ports that serve the hosts. HTTPS counts only if it covers all of them."""
    listeners = route_attachment.list_own_listeners(entry.name, reads)
    if listeners is None:
        return DEFAULT_PORTS
    route = Ref(*HTTP_ROUTE, namespace, "")
    usable = [
        item
        for item in listeners
        if not route_attachment.check_listener(item.spec, route, item.owner.namespace, reads)
    ]
    by_host = [[item for item in usable if host_matches(item.hostname, host)] for host in hosts]
    https = [{item.port for item in found if item.protocol == "HTTPS"} for found in by_host]
    http = {item.port for found in by_host for item in found if item.protocol == "HTTP"}
    return Ports(tuple(sorted(http)), tuple(sorted(set().union(*https))) if all(https) else ())


def _split_by_scheme(group: Group, ports: dict[Entry, Ports]) -> Iterator[Group]:
    """The redirect comes first, so that it exists before the group leaves the HTTP ports."""
    redirected = {entry: found for entry, found in ports.items() if found.http and found.https}
    if redirected:
        plain = (replace(one, port=port) for one in redirected for port in redirected[one].http)
        rules = _build_rules(group, next(iter(redirected.values())).redirect)
        suffix = f"{group.suffix}-{SUFFIX}".removeprefix("-")
        yield Group(group.hosts, tuple(plain), rules, suffix)
    secure = (replace(one, port=port) for one in redirected for port in redirected[one].https)
    yield replace(
        group, entries=(*secure, *(one for one in group.entries if one not in redirected))
    )


def _build_rules(group: Group, redirect: Redirect) -> tuple[Rule, ...]:
    """Redirect only the group's own paths, because several owners may share its hosts."""
    paths = dict.fromkeys(match.path for rule in group.rules for match in rule.matches)
    matches = ANY if None in paths else tuple(map(Match, paths))
    return (*derived_rules.iter_acme_rules(group.rules), Rule(SUFFIX, (), matches, (redirect,)))


def _report_ports(
    owner: Ref, entry: Entry, hosts: list[str], ports: Ports, reads: Reads
) -> Iterator[Finding]:
    """Only a controller that serves KIngresses can read Gateways and so knows other ports."""
    is_standard = HTTPS_PORT in ports.https and HTTP_PORT in (ports.http or (HTTP_PORT,))
    if not ports.https:
        yield report_missing_listener(owner, entry, hosts)
    elif not (is_standard or reads.settings.ingress_classes):
        yield Finding.of("IC4603", owner, gateway=entry.name)


def report_missing_listener(owner: Ref, entry: Entry, hosts: Iterable[str]) -> Finding:
    """Return the finding for hosts that stay on plain HTTP."""
    return Finding.of(
        "IC4001",
        owner,
        provider="gateway_api",
        what=f"the redirect to HTTPS: Gateway {entry.name} has no HTTPS listener for "
        + ", ".join(hosts),
        remedy=f"add an HTTPS listener that admits routes from namespace {owner.namespace}",
    )
