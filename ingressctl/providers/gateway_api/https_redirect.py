"""Redirect plain HTTP to HTTPS.

An HTTPRoute cannot match on the scheme. Each public group is therefore bound to the Gateway's HTTPS
ports, and a second HTTPRoute on its HTTP ports returns the redirect.

The route is bound to the listeners by name if there are several HTTPS ports. The redirect's route
is named `NAME-https-redirect`, and leaves ACME challenges alone. The controller never reads
GatewayClasses, and reads Gateways only for some features. Otherwise it assumes the ports 80 and 443
(IC4603). `render` leaves the setting out if the Gateway has no HTTPS listener.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.gateway_features import Feature, Implementation
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import ANY, GatewayRef, HostGroup, Match, Redirect, Route, Rule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import derived_rules
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import host_matches
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import implementations, route_attachment

HTTP_PORT = 80
HTTPS_PORT = 443
SUFFIX = "https-redirect"


class Ports(NamedTuple):
    """The ports on which a Gateway serves a set of hosts, by protocol."""

    http: tuple[int, ...]
    https: tuple[int, ...]
    listeners: tuple[tuple[int, str], ...] = ()
    """The port and name of each listener that serves the hosts."""

    def bind(
        self, entry: GatewayRef, ports: tuple[int, ...], served_by: Implementation
    ) -> list[GatewayRef]:
        """Return the parents for some ports.

        They name listeners if the gateway supports no port in a parentRef, or if there are several
        ports: in the standard channel, references to one Gateway must differ in `sectionName`.
        """
        if len(ports) > 1 or served_by.lacks(Feature.PARENT_PORT):
            return [replace(entry, listener=name) for port, name in self.listeners if port in ports]
        return [replace(entry, port=port) for port in ports]

    @property
    def redirect(self) -> Redirect:
        """The redirect to the HTTPS port, which is implied if it is the default one."""
        return Redirect("https", port=0 if HTTPS_PORT in self.https else self.https[0])


DEFAULT_PORTS = Ports((HTTP_PORT,), (HTTPS_PORT,), ((HTTP_PORT, "http"), (HTTPS_PORT, "https")))
"""The listeners assumed for a Gateway that is not in the snapshot, which are the chart's."""


def apply(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Return the route with redirects, and findings about the Gateway's listeners."""
    if not route.https_redirect:
        return route, ()
    groups: list[HostGroup] = []
    findings: list[Finding] = []
    for group in route.groups:
        hosts = [host.name for host in group.hosts]
        entries = group.entries if group.has_only_public_gateways else ()
        ports = {entry: find_ports(entry, hosts, route.ref.namespace, reader) for entry in entries}
        groups += _split_by_scheme(group, ports, reader)
        for entry, found in ports.items():
            findings += _report_ports(route.owner.ref, entry, hosts, found, reader)
    return route.with_groups(tuple(groups)), tuple(findings)


def find_ports(entry: GatewayRef, hosts: Iterable[str], namespace: str, reader: Reader) -> Ports:
    """Return the ports that serve the hosts. HTTPS counts only if it covers all of them."""
    listeners = route_attachment.list_own_listeners(entry.name, reader)
    if listeners is None:
        return DEFAULT_PORTS
    route = Ref(*HTTP_ROUTE, namespace, "")
    usable = [
        item
        for item in listeners
        if not route_attachment.check_listener(item.spec, route, item.owner.namespace, reader)
    ]
    by_host = [[item for item in usable if host_matches(item.hostname, host)] for host in hosts]
    https = [{item.port for item in found if item.protocol == "HTTPS"} for found in by_host]
    http = {item.port for found in by_host for item in found if item.protocol == "HTTP"}
    names = {(item.port, str(item.spec.get("name"))) for found in by_host for item in found}
    secure = set().union(*https) if all(https) else ()
    return Ports(tuple(sorted(http)), tuple(sorted(secure)), tuple(sorted(names)))


def _split_by_scheme(
    group: HostGroup, ports: dict[GatewayRef, Ports], reader: Reader
) -> Iterator[HostGroup]:
    """Split a host group into a redirect on the HTTP ports and its rules on the HTTPS ports.

    The redirect comes first, so that it exists before the group leaves the HTTP ports.
    """
    redirected = {entry: found for entry, found in ports.items() if found.http and found.https}
    plain: list[GatewayRef] = []
    secure: list[GatewayRef] = []
    for entry, found in redirected.items():
        served_by = implementations.load_configured(entry.name, reader)
        plain += found.bind(entry, found.http, served_by)
        secure += found.bind(entry, found.https, served_by)
    if redirected:
        rules = _build_rules(group, next(iter(redirected.values())).redirect)
        suffix = f"{group.suffix}-{SUFFIX}".removeprefix("-")
        yield HostGroup(group.hosts, tuple(plain), rules, suffix)
    yield replace(
        group, entries=(*secure, *(entry for entry in group.entries if entry not in redirected))
    )


def _build_rules(group: HostGroup, redirect: Redirect) -> tuple[Rule, ...]:
    """Redirect only the group's own paths, because several owners may share its hosts."""
    paths = dict.fromkeys(match.path for rule in group.rules for match in rule.matches)
    matches = ANY if None in paths else tuple(map(Match, paths))
    return (*derived_rules.iter_acme_rules(group.rules), Rule(SUFFIX, (), matches, (redirect,)))


def _report_ports(
    owner: Ref, entry: GatewayRef, hosts: list[str], ports: Ports, reader: Reader
) -> Iterator[Finding]:
    """Report a Gateway that has no HTTPS listener, or ports that the controller cannot know.

    Only a controller that serves KIngresses can read Gateways. Others assume the standard ports.
    """
    served_by = implementations.load_configured(entry.name, reader)
    needed = (HTTP_PORT, HTTPS_PORT) if ports.http else (HTTPS_PORT,)
    assumed = [
        parent for port in needed for parent in DEFAULT_PORTS.bind(entry, (port,), served_by)
    ]
    offered = (*ports.http, *ports.https)
    actual = [parent for port in offered for parent in ports.bind(entry, (port,), served_by)]
    is_standard = HTTPS_PORT in ports.https and set(assumed) <= set(actual)
    if not ports.https:
        yield report_missing_listener(owner, entry, hosts)
    elif not (is_standard or reader.settings.ingress_classes):
        yield Finding.of(codes.REDIRECT_NEEDS_STANDARD_PORTS, owner, gateway=entry.name)


def report_missing_listener(owner: Ref, entry: GatewayRef, hosts: Iterable[str]) -> Finding:
    """Return the finding for hosts that stay on plain HTTP."""
    return Finding.of(
        codes.UNSUPPORTED_FEATURE,
        owner,
        provider="gateway_api",
        what=f"the redirect to HTTPS: Gateway {entry.name} has no HTTPS listener for "
        + ", ".join(hosts),
        remedy=f"add an HTTPS listener that admits routes from namespace {owner.namespace}",
    )
