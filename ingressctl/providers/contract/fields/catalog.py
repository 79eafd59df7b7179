"""The values that each field of the route model takes, or the reason why it is not varied.

A test requires an entry for every field that a `Route` can contain. "Mirror" stands for a
`WeightedBackend` in `Rule.mirrors`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, get_args

from ingressctl.api.records import Record, replace
from ingressctl.core import model
from ingressctl.core.provider import Provider, get_traits
from ingressctl.providers.contract.fields import specimens
from ingressctl.providers.contract.fields.specimens import (
    ACCESS,
    ALIASES,
    CORS,
    EXTERNAL,
    HOSTS,
    MATCHES,
    MESH,
    MIRRORS,
    ONE_GATEWAY,
    REWRITES,
    ROUTE,
    SHARED_GATEWAYS,
    SPLITS,
    Routes,
)

Values = Callable[[Any], Iterable[object]]
"""Return the values to try in place of the given one."""

_MANY = "abcdefghij"


class Field(Record):
    """The values to try in a field, except those that need a capability the provider lacks."""

    specimens: tuple[Routes, ...]
    values: Values
    is_written: bool = False
    """Whether to look for the value in the objects, because no route table need show it."""
    not_below: str = ""
    """A word in the keys of the objects that marks the place of a similar field."""
    is_claimed: Callable[[Provider], bool] = lambda _: True
    """A provider that does not claim the field may ignore it, but only in every position."""


def _try(*values: object) -> Values:
    return lambda _: values


def _rename(name: str) -> Iterator[str]:
    yield f"new-{name[1:]}"


def _drop_each(items: tuple[Any, ...]) -> Iterator[tuple[Any, ...]]:
    for index in range(len(items)) if len(items) > 1 else ():
        yield (*items[:index], *items[index + 1 :])


def _drop_any(items: tuple[Any, ...]) -> Iterable[tuple[Any, ...]]:
    return (*_drop_each(items), ())


def _rearrange(items: tuple[Any, ...]) -> Iterable[tuple[Any, ...]]:
    return (*_drop_each(items), items[:1], items[::-1])


def _vary_pairs(*values: str) -> Values:
    def vary(pairs: model.Pairs) -> Iterator[model.Pairs]:
        pairs = pairs or specimens.build_pairs("new")
        yield from (pairs, (), specimens.build_pairs("many", _MANY))
        for index, (name, _) in enumerate(pairs):
            yield from ((*pairs[:index], (name, value), *pairs[index + 1 :]) for value in values)

    return vary


def _vary_metadata(pairs: model.Pairs) -> Iterable[object]:
    qualified = (("serving.kserve.io/owner", "Team1"), ("example.org/tier", "Gold2"))
    return (*_vary_pairs("")(pairs), qualified)


def _vary_rules(rules: tuple[model.Rule, ...]) -> Iterable[object]:
    """The order of the long list is lost if positions are compared as text."""
    nested = (specimens.build_rule(f"depth{depth}", "/d" * depth) for depth in range(12, 0, -1))
    return (*_drop_each(rules), tuple(nested))


def _vary_hosts(hosts: tuple[model.Host, ...]) -> Iterable[object]:
    many = specimens.build_group("many", hosts[0].reach, _MANY).hosts
    return (*_rearrange(hosts), (*hosts, *many))


def _vary_splits(splits: tuple[model.WeightedBackend, ...]) -> Iterable[object]:
    many = (replace(specimens.build_rule(f"many{item}").splits[0], weight=10) for item in _MANY)
    return (*_rearrange(splits), tuple(many))


def _vary_matches(matches: tuple[model.Match, ...]) -> Iterable[object]:
    many = specimens.build_rule("many", *(f"/many/{item}" for item in _MANY)).matches
    return (*_rearrange(matches), many)


def _vary_certificates(certificates: tuple[model.Tls, ...]) -> Iterable[object]:
    hosts = tuple(host for tls in certificates for host in tls.hosts)
    return (*_drop_any(certificates), (model.Tls(hosts, "for-all-groups"),))


def _vary_gateway(name: str) -> Iterable[str]:
    return (f"new-{name[1:]}", name.replace("gw", "-edge"))


def _has_trait(*names: str) -> Callable[[Provider], bool]:
    return lambda provider: any(getattr(get_traits(provider), name) for name in names)


def _is_never_claimed(_: Provider) -> bool:
    """No source sets the field for a plugin."""
    return False


def _written(routes: Routes, values: Values, **options: Any) -> Field:
    return Field((routes,), values, is_written=True, **options)


_HEADERS = _vary_pairs("", "Text: a=b, C")
_DURATIONS = _try("", model.NO_TIMEOUT, "1s", "60s", "86400s", "1500ms", "2m")
_PORTS = _try(443, 8080, 65535)  # not the gRPC port, as a rule's backends have one protocol
_PERCENTS = _try(0, 1, 50, 100)

FIELDS: Mapping[str, Field] = {
    "Route.ref": Field((HOSTS,), lambda ref: [ref._replace(name=ref.name.ljust(63, "x"))]),
    "Route.groups": Field((SHARED_GATEWAYS, ALIASES), lambda groups: (*_rearrange(groups), ())),
    "Route.labels": _written(
        ROUTE, _vary_metadata, not_below="annotations", is_claimed=_has_trait("route_api")
    ),
    "Route.annotations": _written(
        ROUTE, _vary_metadata, not_below="labels", is_claimed=_has_trait("route_api")
    ),
    "Route.tls": _written(HOSTS, _vary_certificates),
    "Route.regex_paths": Field((MATCHES,), _try(False)),
    "Route.alias": Field((ALIASES,), _try("", "other.edge.svc.corp.example")),
    "Route.https_redirect": Field((HOSTS,), _try(True)),
    "Route.cors": Field((CORS,), _try(None)),
    "Route.access": _written(ACCESS, _try(None)),
    "HostGroup.hosts": Field((HOSTS,), _vary_hosts),
    "HostGroup.entries": Field(
        (HOSTS,), lambda entries: (*_rearrange(entries), (specimens.LOCAL, *entries))
    ),
    "HostGroup.rules": Field((SPLITS,), _vary_rules),
    "HostGroup.suffix": Field((HOSTS,), _try("")),
    "Host.name": Field((SHARED_GATEWAYS,), _rename),
    "Host.kind": Field((SHARED_GATEWAYS,), _try("wildcard")),
    "Host.reach": Field((HOSTS,), _try("local")),
    "Host.origin": Field((SHARED_GATEWAYS[:1],), _try(*get_args(model.Origin))),
    "GatewayRef.name": Field(
        (HOSTS, ONE_GATEWAY),
        _vary_gateway,
        is_written=True,
        is_claimed=_has_trait("gateway_kinds", "route_api"),
    ),
    "GatewayRef.listener": _written(ROUTE, _try("extra-listener"), is_claimed=_is_never_claimed),
    "GatewayRef.port": _written(MESH, _try(8080, 9000)),
    "Tls.hosts": _written(HOSTS, _drop_each),
    "Tls.secret": _written(HOSTS, _try("new.example-tls", "onecert")),
    "Tls.namespace": _written(HOSTS, _try("vault"), is_claimed=_is_never_claimed),
    "Rule.name": Field((SPLITS,), _rename),
    "Rule.splits": Field((SPLITS,), _vary_splits),
    "Rule.matches": Field((MATCHES,), _vary_matches),
    "Rule.filters": Field((SPLITS, REWRITES), lambda filters: (*_rearrange(filters), ())),
    "Rule.timeout": Field((SPLITS, EXTERNAL), _DURATIONS),
    "Rule.start_timeout": Field((SPLITS,), _try("1s", "600s")),
    "Rule.retries": Field((SPLITS, EXTERNAL), _try(model.Retries(0))),
    "Rule.reason": Field((SPLITS,), _try('a "reason": #1')),
    "Rule.mirrors": Field((MIRRORS,), _drop_any),
    "Rule.pinned": Field((MATCHES,), _try(True)),
    "Rule.tag": Field((MATCHES,), _try("blue")),
    "Match.path": Field((MATCHES,), lambda path: [path or model.PathMatch("prefix", "/")]),
    "Match.headers": Field((MATCHES,), _drop_any),
    "Match.method": Field((MATCHES,), _try("", "GET", "POST")),
    "PathMatch.kind": Field((MATCHES,), _try(*get_args(model.PathKind))),
    "PathMatch.value": Field((MATCHES,), lambda path: (f"{path}/v1/a:b", f"{path}/")),
    "HeaderMatch.name": Field((MATCHES,), _rename),
    "HeaderMatch.kind": Field((MATCHES,), _try("prefix", "regex", "present")),
    "HeaderMatch.value": Field((MATCHES,), _try("", "0", "true", "a/b+c; D")),
    "SetHeaders.headers": Field((SPLITS,), _vary_pairs("", "010", "Text: a=b, C" * 25)),
    "SetHeaders.add": Field(
        (SPLITS,), _try(specimens.build_pairs("new")), is_claimed=_is_never_claimed
    ),
    "SetHeaders.remove": Field(
        (SPLITS,), _try(("x-oldb", "x-oldc", "x-olda")), is_claimed=_has_trait("has_model_host")
    ),
    "RewriteHost.host": Field((REWRITES,), _rename),
    "RewritePath.value": Field((REWRITES,), _try("/", "/New/v2", "/New/")),
    "RewritePath.pattern": Field((REWRITES,), lambda pattern: [pattern.replace("(b.)", "(b).")]),
    "WeightedBackend.port": Field((SPLITS, EXTERNAL), _PORTS),
    "WeightedBackend.weight": Field((SPLITS,), _PERCENTS),
    "WeightedBackend.role": Field((SPLITS,), _try(*get_args(model.Role))),
    "WeightedBackend.headers": _written(SPLITS, _HEADERS, not_below="response"),
    "WeightedBackend.response_headers": _written(SPLITS, _HEADERS, not_below="request"),
    "WeightedBackend.cookie": _written(
        SPLITS, _try("v=Blue; Path=/; HttpOnly"), not_below="request"
    ),
    "Mirror.port": Field((MIRRORS,), _PORTS),
    "Mirror.weight": Field((MIRRORS,), _PERCENTS),
    "Service.name": Field((SPLITS, MIRRORS), lambda name: (name.ljust(63, "x"), "no")),
    "Service.namespace": Field((SPLITS, MIRRORS), _try("gateways")),
    "External.host": Field((EXTERNAL,), _try("other.edge.svc.cluster.local")),
    "External.entry": Field((EXTERNAL,), _try(specimens.LOCAL.name)),
    "Cors.origins": Field(
        (CORS,), lambda origins: (*_drop_each(origins), ("*",), ("https://*.example.net:8443",))
    ),
    "Cors.methods": _written(CORS, _drop_any, not_below="header"),
    "Cors.headers": _written(CORS, _drop_any, not_below="expose"),
    "Cors.expose_headers": _written(CORS, _drop_any, not_below="allow"),
    "Cors.credentials": _written(CORS, _try(True)),
    "Cors.max_age": _written(CORS, _try(0, 86399)),
    "Access.api_keys": _written(ACCESS, _try("", "partners")),
    "Access.jwt": _written(ACCESS, _try(None)),
    "Access.limit": _written(ACCESS, _try(None)),
    "Access.client_limit": _written(ACCESS, _try(None)),
    "Access.in_cluster": _written(ACCESS, _try(True)),
    "Jwt.issuer": _written(ACCESS, _try("https://login.example.net")),
    "Jwt.audiences": _written(ACCESS, _drop_each),
    "Jwt.client_claim": _written(ACCESS, _try("email")),
    "Jwt.client_prefix": _written(ACCESS, _try("staff:")),
    "Jwt.jwks_secret": _written(ACCESS, _rename),
    "Jwt.jwks_uri": _written(ACCESS, _try("https://login.example.net/keys")),
    "Jwt.required_claims": _written(ACCESS, _try((("teams", ("search", "ranking")),))),
    "Jwt.alternatives": _written(ACCESS, _try((model.Jwt("second", ("audd",), jwks_secret="k"),))),
    "RateLimit.requests": _written(ACCESS, _try(9001)),
    "RateLimit.seconds": _written(ACCESS, _try(60, 3600)),
}

_READ_ONLY = "only `read` produces it, from objects that others wrote"
_OWN_ENVOY = "only the built-in gateway gets it, and tests/envoy sends real requests through that"

UNVARIED: Mapping[str, str] = {
    "Route.owner": "every case checks the owner references, beside routes of other owners",
    "HostGroup.dead": "it only reproduces rules of KServe's VirtualServices that serve no request",
    "GatewayRef.kind": "it follows from the provider, and the mesh has a case of its own",
    "GatewayRef.reach": "it cannot differ from that of the hosts; the specimens have both values",
    "RewritePath.kind": "it cannot differ from the kind of the match; a specimen has each value",
    "WeightedBackend.target": "the fields of both its types are varied",
    "WeightedBackend.subset": _READ_ONLY,
    "WeightedBackend.protocol": _OWN_ENVOY,
    "Mirror.target": "the fields of a Service are varied",
    **dict.fromkeys(
        (
            f"Mirror.{name}"
            for name in "headers role response_headers cookie subset protocol".split()
        ),
        "a copy of a request has only a destination and a share",
    ),
    "Retries.attempts": "sources only disable retries, which `Rule.retries` covers",
    "Retries.on": _READ_ONLY,
    "Redirect": _READ_ONLY,
    "Access.holder": "it only groups the counters of several routes, which no object need show",
    "Access.cors": "it repeats `Route.cors` for the KIngresses of the built-in gateway",
    "Access.error": "any text denies every request, and no object need show it",
    "RateLimit.is_shared": "its effect depends on the number of the gateway's running pods",
    "DispatchModels": _OWN_ENVOY,
    "ServeModels": _OWN_ENVOY,
}
"""The reasons, by field or by type. That of a type also covers the types that it contains."""
