"""Split a route into the part for the outer gateway and the part for the second hop.

The outer route matches the service's hosts and paths, keeps the Host header, and has no timeout and
no retries. It still does the redirect to HTTPS. The inner route applies CORS, timeouts, tags and
weights, so the default timeout limits only the wait for a response to start, and not the length of
a stream. It is an ordinary xDS route, so it is recorded, retained and restricted like any other.
"""

from collections.abc import Iterator
from typing import Literal

from ingressctl.api.knative import ingresses
from ingressctl.api.model_host import INNER_HOST_SUFFIX
from ingressctl.api.records import replace
from ingressctl.core.model import (
    ANY,
    NO_TIMEOUT,
    External,
    HeaderMatch,
    HostGroup,
    Match,
    Retries,
    RewriteHost,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.core.provider import Traits
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import classes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.extensions.second_hop.envoy_hop import EnvoyHop

_RULE = "second-hop"
_REASON = "the built-in gateway, for authentication, limits or models"
_GRPC_MATCHES = tuple(
    Match(headers=(HeaderMatch("content-type", "exact", name),)) for name in envoy_hop.GRPC_TYPES
)
_IS_GRPC = HeaderMatch("content-type", "prefix", "application/grpc")
_H2_SUFFIX = "-over-h2"
_ENVOY_CLASS = ingresses.expand_class("kourier")
"""A KIngress claims the hosts in its record of xDS routes under this class, whatever its own."""


def build_outer(route: Route, hop: EnvoyHop, traits: Traits) -> Route:
    """Return the route with its public groups forwarded. Only Envoy applies CORS."""
    groups = tuple(
        replace(group, rules=_build_forwarding_rules(group, hop, traits))
        if group.has_public_entry and group.rules
        else group
        for group in route.groups
    )
    return replace(route, groups=groups, cors=None)


def _build_forwarding_rules(group: HostGroup, hop: EnvoyHop, traits: Traits) -> tuple[Rule, ...]:
    """Build the outer gateway's rules, which forward the group's paths to the second hop.

    They match nothing but paths, so that no canary changes the outer route.
    """
    paths = tuple(
        dict.fromkeys(Match(match.path) for rule in group.rules for match in rule.matches)
    )
    # An HTTPRoute must lift its gateway's default, unless its source is configured to set none.
    has_timeout = any(rule.timeout or rule.start_timeout for rule in group.rules)
    target = Service(hop.public.namespace, hop.public.name)
    rule = Rule(
        _RULE,
        (WeightedBackend(target, envoy_hop.HTTP_PORT, 100, role="gateway"),),
        paths,
        timeout=NO_TIMEOUT if has_timeout and traits.route_api == "HTTPRoute" else "",
        retries=Retries(0),
        reason=_REASON,
    )
    if Match() not in paths:
        return (rule,)
    splits = (replace(rule.splits[0], port=envoy_hop.GRPC_PORT),)
    grpc = replace(rule, name=f"{_RULE}-grpc", splits=splits, matches=_GRPC_MATCHES)
    rest = replace(rule, matches=ANY)
    # Gateway API ranks a header match first anyway. Envoy Gateway names clusters by position, and
    # would respond with 500 while a new one for most of the traffic warms.
    return (rest, grpc) if traits.route_api == "HTTPRoute" else (grpc, rest)


def build_inner(routes: tuple[Route, ...], hop: EnvoyHop) -> tuple[Route, ...]:
    """Return the public groups of the routes, for Envoy. Raises ValueError for outer routes."""
    rules = (rule for route in routes for group in route.groups for rule in group.rules)
    if any(rule.reason == _REASON for rule in rules):
        raise ValueError("a route that leads to the second hop cannot be served by it")
    inner = (
        route.with_groups(
            tuple(
                replace(group, rules=tuple(map(_set_protocol, group.rules)))
                for group in route.groups
                if group.is_exposed
            )
        )
        for route in routes
    )
    return tuple(attach(route, hop) for route in inner if route.groups)


def _set_protocol(rule: Rule, protocol: Literal["http", "h2c"] = "http") -> Rule:
    """Give a gateway backend a protocol, without which Envoy does not dial it by its DNS name."""
    splits = (
        replace(split, protocol=protocol) if isinstance(split.target, External) else split
        for split in rule.splits
    )
    return replace(rule, splits=tuple(splits))


def attach(route: Route, hop: EnvoyHop) -> Route:
    """Bind a route to the hop's listeners, without what the outer gateway does for it."""
    groups = tuple(
        replace(group, entries=(hop.public_entry if group.has_public_entry else hop.local_entry,))
        for group in route.groups
    )
    return replace(route, groups=groups, tls=(), alias="", https_redirect=False)


def connect_rewrites(route: Route, hop: EnvoyHop, reader: Reader) -> Route:
    """Keep a rewritten request inside Envoy if it serves the new host, or else send it on.

    The route may be the result of an earlier call.
    """
    groups = (
        replace(group, rules=tuple(_iter_connected_rules(group, hop, reader)))
        for group in route.groups
    )
    return route.with_groups(tuple(groups))


def has_kingress(host: str, reader: Reader) -> bool:
    """Return whether Envoy serves a host for a KIngress."""
    return bool(reader.claims(classes.get_claim_key(_ENVOY_CLASS, host)))


def _iter_connected_rules(group: HostGroup, hop: EnvoyHop, reader: Reader) -> Iterator[Rule]:
    for rule in group.rules:
        rewrite = rule.filter(RewriteHost)
        if rewrite is None or group.hosts[0].name.endswith(INNER_HOST_SUFFIX):
            yield rule
        elif rule.name.endswith(_H2_SUFFIX):
            continue
        elif has_kingress(rewrite.host, reader):
            yield _set_entry(rule, hop.local_entry.name)
        else:
            outside = _set_entry(rule, "")
            matches = tuple(
                replace(match, headers=(*match.headers, _IS_GRPC)) for match in rule.matches
            )
            grpc = replace(outside, name=rule.name + _H2_SUFFIX, matches=matches)
            yield from (_set_protocol(grpc, "h2c"), outside)


def _set_entry(rule: Rule, entry: str) -> Rule:
    splits = (
        replace(split, target=replace(split.target, entry=entry))
        if isinstance(split.target, External)
        else split
        for split in rule.splits
    )
    return replace(rule, splits=tuple(splits))
