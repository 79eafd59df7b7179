"""Check that a provider assumes no cluster domain, and keeps the meaning of a wildcard."""

import re
from collections.abc import Iterator

import msgspec

from ingressctl.api.records import replace
from ingressctl.core.model import Host
from ingressctl.core.provider import Provider, get_traits
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request, Table
from ingressctl.providers.contract import cases, claims, recorded, translation
from ingressctl.providers.contract.fields import catalog, specimens
from ingressctl.providers.contract.translation import DEFAULT_DOMAIN

_DOMAIN = "corp.internal"
_PARENT = "wild.example.com"
_WILDCARD = Host(f"*.{_PARENT}", "wildcard")
_DEFAULT_DOMAIN_PATTERN = re.compile(r"\bcluster\W*\.\W*local")
"""It also matches inside a regular expression, but not a name such as ``iris-incluster.local``."""


def check(provider: Provider, stored: Snapshot) -> Iterator[str]:
    """Yield a line for each name that the provider hard-codes or changes."""
    if not catalog.is_strict(provider):
        return
    for routes in recorded.ROUTES.values():
        yield from _check_domain(provider, routes, stored)
    if "wildcard-host" in provider.capabilities:
        yield from _check_wildcard(provider, stored)


def _check_domain(provider: Provider, routes: specimens.Routes, stored: Snapshot) -> Iterator[str]:
    text = msgspec.json.encode(routes).decode().replace(DEFAULT_DOMAIN, _DOMAIN)
    moved = msgspec.json.decode(text, type=specimens.Routes)
    objects = provider.merge([translation.emit(provider, moved, stored, _DOMAIN)]).objects
    if _DEFAULT_DOMAIN_PATTERN.search(str(objects)):
        yield f"an object names {DEFAULT_DOMAIN}, although the cluster domain is {_DOMAIN}"
    usual = provider.merge([translation.emit(provider, routes, stored)]).objects
    expected = _describe_hosts(translation.read(provider, usual, stored))
    actual = _describe_hosts(translation.read(provider, objects, stored, _DOMAIN))
    for host in sorted(actual ^ {item.replace(DEFAULT_DOMAIN, _DOMAIN) for item in expected}):
        yield f"it depends on the cluster domain whether {host}"


def _describe_hosts(table: Table) -> set[str]:
    return {
        f"{name} at {host.entries} leads to {split.target}"
        for host in table.hosts
        for name in host.hosts
        for rule in host.rules
        for split in rule.splits
    }


def _check_wildcard(provider: Provider, stored: Snapshot) -> Iterator[str]:
    plain = cases.PLAIN.route
    route = plain.with_groups((replace(plain.groups[0], hosts=(_WILDCARD,)),))
    routes = claims.restrict(provider, (specimens.add_certificates(route),))
    objects = provider.merge([translation.emit(provider, routes, stored)]).objects
    # A schema that marks wildcards in another way may well have the parent domain alone.
    if repr(_WILDCARD.name) in str(objects) and repr(_PARENT) in str(objects):
        yield f"{_WILDCARD.name} is also written as {_PARENT}, which it does not cover"
    if get_traits(provider).route_api in ("Ingress", "HTTPProxy"):  # their wildcard is one label
        return
    table = translation.read(provider, objects, stored)
    request = Request("POST", f"a.b.{_PARENT}", "/")
    if not any(table.find_hop(replace(request, entry=name)) for name in table.entries or ("",)):
        yield f"{_WILDCARD.name} does not match {request.host}"
