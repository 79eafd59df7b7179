"""The routes whose fields are varied.

Lists have a first, a middle and a last item, which are not in alphabetical order. No two items have
the same value, so that one in the wrong place is noticed.
"""

from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Ref
from ingressctl.core import model
from ingressctl.core.model import (
    GatewayRef,
    HeaderMatch,
    Host,
    HostGroup,
    Match,
    PathMatch,
    Route,
    Rule,
)

Routes = tuple[Route, ...]

REF = Ref("serving.kserve.io", "InferenceService", "models", "iris")
OWNER = Owner(REF, "iris-uid", "serving.kserve.io/v1beta1")
PUBLIC = GatewayRef("gateway", "gateways/public")
LOCAL = GatewayRef("gateway", "gateways/local", reach="local")

_ITEMS = "bca"


def build_pairs(name: str, items: str = _ITEMS) -> model.Pairs:
    """Return a header, label or annotation for each of the items."""
    return tuple((f"x-{name}{item}", f"Value{item}{name}") for item in items)


def build_rule(name: str, *paths: str) -> Rule:
    """Return a rule that sends these prefixes, or else every request, to a Service of its own."""
    matches = tuple(Match(PathMatch("prefix", path)) for path in paths)
    return Rule(name, (_build_backend(name),), matches or model.ANY)


def _build_backend(name: str, weight: int | None = None) -> model.WeightedBackend:
    return model.WeightedBackend(model.Service(REF.namespace, f"to{name}"), 80, weight)


def _build_backends(name: str) -> tuple[model.WeightedBackend, ...]:
    stable, *others = map(
        _build_backend, (name + item for item in _ITEMS), (31, 52, 17), strict=True
    )
    return (stable, *(replace(other, role="canary") for other in others))


def build_group(name: str, reach: model.Visibility = "public", items: str = _ITEMS) -> HostGroup:
    """Return a group with a host and a gateway for each of the items."""
    domain = "example.com" if reach == "public" else "models.svc.cluster.local"
    origin: model.Origin = "template" if reach == "public" else "internal"
    hosts = (Host(f"{name}{item}host.{domain}", "exact", reach, origin) for item in items)
    entries = (
        GatewayRef("gateway", f"{name}{item}ns/{name}{item}gw", reach=reach) for item in items
    )
    return HostGroup(tuple(hosts), tuple(entries), (build_rule(name),), name)


def add_certificates(route: Route) -> Route:
    """Return the route with a certificate for the public hosts of each group."""
    tls = (
        model.Tls(names, f"{group.rules[0].name}cert")
        for group in route.groups
        if (names := tuple(host.name for host in group.hosts if host.reach == "public"))
    )
    return replace(route, tls=tuple(tls))


def share_gateways(routes: Routes) -> Routes:
    """Return the routes with one public and one local gateway for all groups."""

    def bind(group: HostGroup) -> HostGroup:
        return replace(group, entries=(PUBLIC if group.has_public_entry else LOCAL,))

    return tuple(route.with_groups(tuple(map(bind, route.groups))) for route in routes)


def _build_route(name: str, *groups: HostGroup) -> Route:
    return add_certificates(Route(REF._replace(name=name), OWNER, groups))


def _serve(*rules: Rule) -> Routes:
    return (Route(REF, OWNER, (HostGroup((Host("iris.example.com"),), (PUBLIC,), rules),)),)


def _build_split_rule(name: str, timeout: str, *paths: str) -> Rule:
    filters = (model.SetHeaders(build_pairs(name)),)
    return replace(
        build_rule(name, *paths), splits=_build_backends(name), filters=filters, timeout=timeout
    )


def _build_rewrite(name: str, path: PathMatch, *filters: model.Filter) -> Rule:
    rule = _build_split_rule(name, "45s")
    return replace(rule, matches=(Match(path),), filters=(*filters, *rule.filters))


def _share_host(namespace: str, name: str) -> Route:
    """Return a service's route on the host of a pathTemplate."""
    ref = REF._replace(namespace=namespace, name=name)
    rule = replace(
        build_rule("path", f"/{namespace}/{name}"),
        splits=(model.WeightedBackend(model.Service(namespace, name), 80),),
        filters=(model.RewritePath("prefix", "/"),),
    )
    group = HostGroup((Host("example.com", origin="shared"),), (PUBLIC,), (rule,), "path")
    return Route(ref, OWNER._replace(ref=ref, uid=f"{namespace}-{name}"), (group,))


def _serve_each(*matches: Match) -> Routes:
    return _serve(
        *(replace(build_rule(f"if{index}"), matches=(item,)) for index, item in enumerate(matches))
    )


def _forward_model_host() -> Route:
    """Return the route to the second hop, which is in the hop's namespace and has no service."""
    ref = model.Service("gateways", "hop-models").ref
    hop = model.WeightedBackend(model.Service("gateways", "hop"), 80, 100, role="gateway")
    rule = Rule("second-hop", (hop,), timeout=model.NO_TIMEOUT, retries=model.Retries(0))
    group = HostGroup((Host("models.example.com"),), (PUBLIC,), (rule,))
    return Route(ref, Owner(ref, "hop-uid", "v1"), (group,), regex_paths=False)


_MAIN = _build_route(
    "iris", build_group("one"), build_group("two", "local"), build_group("end", items="a")
)
_OTHER = _build_route("iris-predictor", build_group("six", items="a"))
_CONDITIONS = tuple(HeaderMatch(f"X-If-{item}", "exact", f"V1.{item}") for item in _ITEMS)
_CORS = model.Cors(
    tuple(f"https://{item}.example.org" for item in _ITEMS),
    ("PATCH", "PUT", "DELETE"),
    tuple(f"x-sent{item}" for item in _ITEMS),
    tuple(f"x-shown{item}" for item in _ITEMS),
    max_age=1237,
)
_JWT = model.Jwt("https://issuer.example.org", ("audb", "audc", "auda"), jwks_secret="signers")
_ACCESS = model.Access(REF, "clients", _JWT, model.RateLimit(7001, 1), model.RateLimit(3001, 1))
_EXTERNAL = model.WeightedBackend(model.External("local.gateways.svc.cluster.local"), 80)
_INTERCEPTED = HostGroup(
    (Host("tomesh.models.svc.cluster.local", reach="local", origin="internal"),),
    (replace(model.MESH, port=80),),
    (build_rule("mesh"),),
)

HOSTS = (_MAIN, _OTHER)
ALIASES = tuple(replace(route, alias="local.gateways.svc.cluster.local") for route in HOSTS)
ROUTE = ALIASES[:1]
ONE_GATEWAY = (_OTHER,)
SHARED_GATEWAYS = share_gateways(HOSTS)
CORS = (replace(_MAIN, cors=_CORS), _OTHER)
ACCESS = (replace(_MAIN, access=_ACCESS),)
MESH = (Route(REF, OWNER, (_INTERCEPTED,), regex_paths=False),)
MATCHES = _serve(
    replace(
        build_rule("tagged"),
        matches=(
            Match(PathMatch("prefix", "/Tag.b"), _CONDITIONS),
            Match(PathMatch("prefix", "/Tag.a"), _CONDITIONS[:1], "PUT"),
        ),
    ),
    build_rule("paths", *(f"/Path.{item}" for item in _ITEMS)),
    build_rule("rest"),
)
_PATH = PathMatch("prefix", "/same")
SAME_PATH = _serve_each(Match(replace(_PATH, kind="exact")), Match(_PATH))
SIMILAR_RULES = _serve_each(
    *(Match(_PATH, method=method) for method in ("PUT", "GET")),
    Match(_PATH, _CONDITIONS[:2]),
    *(Match(_PATH, (replace(_CONDITIONS[0], value=value),)) for value in ("V1.b", "v1.b")),
    Match(_PATH, (replace(_CONDITIONS[0], name="X-Other"),)),
    Match(_PATH),
)
SHARED_HOST = tuple(
    map(_share_host, ("models", "team", "models"), ("iris", "iris", "iris2"), strict=True)
)
MODEL_HOST = (_forward_model_host(),)
LONG_NAMES = tuple(
    _build_route(item.rjust(63, "x"), replace(build_group(f"long{item}", items="a"), suffix=""))
    for item in "ba"
)
SPLITS = _serve(
    _build_split_rule("one", "30s", "/one/more", "/more"),
    build_rule("two", "/one"),
    _build_split_rule("end", "90s"),
)
REWRITES = _serve(
    _build_rewrite("full", PathMatch("exact", "/full"), model.RewritePath("full", "/Whole")),
    _build_rewrite(
        "regex",
        PathMatch("regex", "^/re/(b.)/(a.)$"),
        model.RewritePath("regex", r"/\2/\1", "^/re/(b.)/(a.)$"),
    ),
    _build_rewrite("prefix", PathMatch("prefix", "/pre.fix"), model.RewritePath("prefix", "/")),
    _build_rewrite(
        "both",
        PathMatch("prefix", "/both"),
        model.RewriteHost("both.internal"),
        model.RewritePath("prefix", "/"),
    ),
    _build_rewrite("host", PathMatch("prefix", "/host"), model.RewriteHost("host.internal")),
)
EXTERNAL = _serve(
    replace(build_rule("one", "/one"), splits=(_EXTERNAL,)), Rule("end", (_EXTERNAL,))
)
MIRRORS = _serve(
    replace(_build_split_rule("one", "", "/one"), mirrors=_build_backends("copy")),
    replace(build_rule("end"), mirrors=(_build_backend("shadow", 40),)),
)
