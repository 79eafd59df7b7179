"""The values that each field of the route model takes, or the reason why it is not varied.

A test requires an entry for every field that a `Route` can contain. "Mirror" stands for a
`WeightedBackend` in `Rule.mirrors`.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import permutations
from typing import Any, get_args

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Owner
from ingressctl.core import model
from ingressctl.core.provider import Capability, Provider, get_traits
from ingressctl.core.provider_support.extensions import list_resources
from ingressctl.providers.contract.fields import specimens
from ingressctl.providers.contract.fields.specimens import (
    ACCESS,
    ALIASES,
    CORS,
    EXTERNAL,
    HOSTS,
    LONG_NAMES,
    MATCHES,
    MESH,
    MIRRORS,
    MODEL_HOST,
    ONE_GATEWAY,
    REWRITES,
    ROUTE,
    SAME_PATH,
    SHARED_GATEWAYS,
    SHARED_HOST,
    SIMILAR_RULES,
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
    has_twins: bool = False
    """Whether two items of a list may differ in this field alone."""
    strict_values: Values = lambda _: ()
    """Further values that the model allows, but sources rarely set. See `is_strict`."""


def is_strict(provider: Provider) -> bool:
    """Return whether the stricter rules apply, which a provider selects with `resources`."""
    return bool(list_resources(provider))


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
        yield tuple((f"{name}_v1.0", "Same") for name, _ in pairs)
        for index, (name, _) in enumerate(pairs):
            yield from ((*pairs[:index], (name, value), *pairs[index + 1 :]) for value in values)

    return vary


def _vary_metadata(pairs: model.Pairs) -> Iterable[object]:
    domains = ("serving.kserve.io", "app.kubernetes.io", "ingressctl.dev", "example.org")
    qualified = tuple((f"{name}/Tier", f"Of-{name}".ljust(63, "x")) for name in domains)
    return (*_vary_pairs("")(pairs), qualified)


def _vary_annotations(pairs: model.Pairs) -> Iterable[object]:
    return (*_vary_metadata(pairs), (("x-long", '{"Text": "a, b"}\n' * 20),))


def _vary_groups(groups: tuple[model.HostGroup, ...]) -> Iterator[object]:
    yield from (*_rearrange(groups), groups[1:2], ())
    first = groups[0]
    yield tuple(replace(group, rules=first.rules) for group in groups)
    yield tuple(replace(group, suffix=group.suffix.rjust(50, "x")) for group in groups)
    many = (specimens.build_group(first.suffix + item, items="a") for item in _MANY)
    yield tuple(replace(group, entries=first.entries[:1]) for group in many)
    other = specimens.build_group("new", items="a")
    yield (first, replace(other, hosts=first.hosts, entries=(specimens.LOCAL,)))
    yield (first, replace(first, entries=other.entries, suffix=other.suffix))


def _vary_rules(rules: tuple[model.Rule, ...]) -> Iterable[object]:
    """Return variants of a list of rules.

    The long one detects a provider that compares positions as text, and so loses the order.
    """
    nested = (specimens.build_rule(f"depth{depth}", "/d" * depth) for depth in range(12, 0, -1))
    alike = (replace(rules[0], name=rule.name, matches=rule.matches) for rule in rules)
    same_backends = (replace(rule, splits=rules[0].splits) for rule in rules)
    alternating = (*rules[:-1], replace(rules[0], name="last", matches=rules[-1].matches))
    return (*_drop_each(rules), *map(tuple, (nested, alike, same_backends)), alternating)


def _vary_hosts(hosts: tuple[model.Host, ...]) -> Iterable[object]:
    many = specimens.build_group("many", hosts[0].reach, _MANY).hosts
    return (*_rearrange(hosts), (*hosts, *many))


def _vary_splits(splits: tuple[model.WeightedBackend, ...]) -> Iterable[object]:
    many = (replace(specimens.build_rule(f"many{item}").splits[0], weight=10) for item in _MANY)
    repeated = (*splits[:-1], replace(splits[-1], target=splits[0].target))
    return (*_rearrange(splits), tuple(many), repeated)


def _vary_matches(matches: tuple[model.Match, ...]) -> Iterable[object]:
    many = specimens.build_rule("many", *(f"/many/{item}" for item in _MANY)).matches
    return (*_rearrange(matches), many)


def _vary_conditions(headers: tuple[model.HeaderMatch, ...]) -> Iterable[object]:
    return (*_drop_any(headers), tuple(replace(header, value="Same") for header in headers))


def _repeat_header(headers: tuple[model.HeaderMatch, ...]) -> Iterator[object]:
    for header in headers[:1]:
        yield from permutations((header, model.HeaderMatch(header.name, "prefix", header.value)))


def _vary_certificates(certificates: tuple[model.Tls, ...]) -> Iterable[object]:
    hosts = tuple(host for tls in certificates for host in tls.hosts)
    separate = tuple(model.Tls((host,), f"own{index}cert") for index, host in enumerate(hosts))
    return (*_drop_any(certificates), (model.Tls(hosts, "for-all-groups"),), separate)


def _vary_host(name: str) -> Iterable[str]:
    label, _, domain = name.partition(".")
    return (f"{'0' + label[1:]:x<63}.{domain}", name.replace(".com", ".com.example"), f"www.{name}")


def _vary_owner(owner: Owner) -> Iterable[Owner]:
    graph = owner.ref._replace(kind="InferenceGraph")
    return (Owner(graph, "graph-uid", "serving.kserve.io/v1alpha1"),)


def _vary_path(path: str) -> Iterable[str]:
    return (f"{path}/v1/a:b+c%20{'d' * 130}", f"{path}/", path.lower())


def _vary_gateway(name: str) -> Iterable[str]:
    return (f"new-{name[1:]}", name.replace("gw", "-edge.v1".ljust(50, "x")))


def _has_trait(*names: str) -> Callable[[Provider], bool]:
    return lambda provider: any(getattr(get_traits(provider), name) for name in names)


def _has_capability(name: Capability) -> Callable[[Provider], bool]:
    return lambda provider: name in provider.capabilities


def _copies_metadata(provider: Provider) -> bool:
    return bool(get_traits(provider).route_api) or is_strict(provider)


def _is_never_claimed(_: Provider) -> bool:
    """Return False for any provider, for a field that no source sets for a plugin."""
    return False


def _key(routes: tuple[Routes, ...], values: Values, **options: Any) -> Field:
    return Field(routes, values, has_twins=True, **options)


def _written(routes: Routes, values: Values, **options: Any) -> Field:
    return Field((routes,), values, is_written=True, **options)


_HEADERS = _vary_pairs("", "Text: a=b, C")
_DURATIONS = _try("", model.NO_TIMEOUT, "1s", "60s", "86400s", "250ms", "1500ms", "2m", "1h")
_PORTS = _try(443, 8080, 9000, 65535)
_PERCENTS = _try(0, 1, 50, 99, 100)

FIELDS: Mapping[str, Field] = {
    "Route.ref": Field(
        (HOSTS, LONG_NAMES), lambda ref: [ref._replace(name=ref.name[:62].ljust(63, "x"))]
    ),
    "Route.owner": Field((SHARED_HOST,), _vary_owner),
    "Route.groups": Field((SHARED_GATEWAYS, ALIASES), _vary_groups),
    "Route.labels": _written(
        ALIASES, _vary_metadata, not_below="annotations", is_claimed=_copies_metadata
    ),
    "Route.annotations": _written(
        ALIASES, _vary_annotations, not_below="labels", is_claimed=_copies_metadata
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
    "HostGroup.rules": Field(
        (SPLITS, SAME_PATH, SIMILAR_RULES), _vary_rules, strict_values=lambda rules: [rules[::-1]]
    ),
    "HostGroup.suffix": Field((HOSTS,), _try("")),
    "Host.name": _key((SHARED_GATEWAYS, MODEL_HOST), _vary_host),
    "Host.kind": _key((SHARED_GATEWAYS,), _try("wildcard")),
    "Host.reach": Field((HOSTS,), _try("local")),
    "Host.origin": Field((SHARED_GATEWAYS[:1],), _try(*get_args(model.Origin))),
    "GatewayRef.name": _key(
        (HOSTS, ONE_GATEWAY),
        _vary_gateway,
        is_written=True,
        is_claimed=_has_trait("gateway_kinds", "route_api"),
    ),
    "GatewayRef.listener": _written(ROUTE, _try("extra-listener"), is_claimed=_is_never_claimed),
    "GatewayRef.port": _written(MESH, _try(8080, 9000)),
    "Tls.hosts": _written(HOSTS, _drop_each),
    "Tls.secret": _written(HOSTS, _try("new.example-tls".ljust(100, "x"), "onecert")),
    "Tls.namespace": _written(HOSTS, _try("vault"), is_claimed=_is_never_claimed),
    "Rule.name": Field((SPLITS,), lambda name: [name.rjust(63, "x")]),
    "Rule.splits": Field((SPLITS,), _vary_splits),
    "Rule.matches": Field((MATCHES,), _vary_matches),
    "Rule.filters": Field((SPLITS, REWRITES), lambda filters: (*_rearrange(filters), ())),
    "Rule.timeout": Field((SPLITS, EXTERNAL), _DURATIONS, strict_values=_try("1m30s", "2.5s")),
    "Rule.start_timeout": Field((SPLITS,), _try("1s", "600s")),
    "Rule.retries": Field((SPLITS, EXTERNAL), _try(model.Retries(0))),
    "Rule.reason": Field((SPLITS,), _try('a "reason": #1')),
    "Rule.mirrors": Field((MIRRORS,), _drop_any),
    "Rule.pinned": Field((MATCHES,), _try(True)),
    "Rule.tag": Field((MATCHES,), _try("blue")),
    "Match.path": Field(
        (MATCHES,),
        lambda path: [path or model.PathMatch("prefix", "/"), model.PathMatch("exact", "/")],
    ),
    "Match.headers": _key((MATCHES,), _vary_conditions, strict_values=_repeat_header),
    "Match.method": _key((MATCHES,), _try("", "GET", "POST", "HEAD", "OPTIONS")),
    "PathMatch.kind": _key((MATCHES,), _try(*get_args(model.PathKind))),
    "PathMatch.value": _key((MATCHES, SAME_PATH), _vary_path),
    "HeaderMatch.name": _key((MATCHES,), _rename),
    "HeaderMatch.kind": _key((MATCHES,), _try("prefix", "regex", "present")),
    "HeaderMatch.value": _key((MATCHES,), _try("", "0", "true", "a/b+c; D,e" * 30)),
    "SetHeaders.headers": Field(
        (SPLITS,), _vary_pairs("", "010", '5% of "$a"', "Text: a=b, C" * 25)
    ),
    "SetHeaders.add": Field(
        (SPLITS,), _try(specimens.build_pairs("new")), is_claimed=_has_capability("append-headers")
    ),
    "SetHeaders.remove": Field(
        (SPLITS,),
        _try(("x-oldb", "x-oldc", "x-olda")),
        is_claimed=_has_capability("remove-headers"),
    ),
    "RewriteHost.host": Field((REWRITES,), _try("iris.example.com", "new.internal:8080")),
    "RewritePath.value": Field((REWRITES,), _try("/", "/New/v2", "/New/")),
    "RewritePath.pattern": Field((REWRITES,), lambda pattern: [pattern.replace("(b.)", "(b).")]),
    "WeightedBackend.target": _key((EXTERNAL,), _try(model.Service("models", "local"))),
    "WeightedBackend.port": _key((SPLITS, EXTERNAL), _PORTS),
    "WeightedBackend.weight": Field((SPLITS,), _PERCENTS),
    "WeightedBackend.role": Field((SPLITS,), _try(*get_args(model.Role))),
    "WeightedBackend.headers": _written(SPLITS, _HEADERS, not_below="response"),
    "WeightedBackend.response_headers": _written(SPLITS, _HEADERS, not_below="request"),
    "WeightedBackend.cookie": _written(
        SPLITS, _try("v=Blue; Path=/; HttpOnly"), not_below="request"
    ),
    "Mirror.port": _key((MIRRORS,), _PORTS),
    "Mirror.weight": Field((MIRRORS,), _PERCENTS),
    "Service.name": _key((SPLITS, MIRRORS), lambda name: (name.ljust(63, "x"), "no")),
    "Service.namespace": _key((SPLITS, MIRRORS), _try("gateways")),
    "External.host": _key(
        (EXTERNAL,), _try("other.gateways.svc.cluster.local", "local.edge.svc.cluster.local")
    ),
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
    "HostGroup.dead": "it only reproduces rules of KServe's VirtualServices that serve no request",
    "GatewayRef.kind": "it follows from the provider, and the mesh has a case of its own",
    "GatewayRef.reach": "it cannot differ from that of the hosts; the specimens have both values",
    "RewritePath.kind": "it cannot differ from the kind of the match; a specimen has each value",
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
    "Rule.refusal": "it excludes the rule's other fields, and has a case of its own",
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
