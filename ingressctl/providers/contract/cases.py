"""The cases: a route for each capability, the routes of whole services, and each field.

Each has requests that use a feature, and requests that nearly do.
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Literal, get_args
from urllib.parse import urlsplit

from ingressctl.api.records import Record, replace
from ingressctl.core import model
from ingressctl.core.model import HeaderMatch, Host, HostGroup, Match, PathMatch, Route, Rule
from ingressctl.core.provider import Capability
from ingressctl.core.table import Request
from ingressctl.providers.contract import recorded, reference
from ingressctl.providers.contract.fields import catalog
from ingressctl.providers.contract.fields.specimens import LOCAL, OWNER, PUBLIC, REF
from ingressctl.providers.contract.probes import LOCAL_GATEWAY, Gateway, Probe

HOST, PRIVATE_HOST = "iris.example.com", "iris.models.svc.cluster.local"
STABLE, CANARY = "stable.models:80", "canary.models:80"

_STABLE = model.WeightedBackend(model.Service("models", "stable"), 80)
_CANARY = model.WeightedBackend(model.Service("models", "canary"), 80, role="canary")
_DEFAULT = Rule("predict", (_STABLE,))
_PRIVATE = Host(PRIVATE_HOST, reach="local", origin="internal")
_EXPLAIN = PathMatch("regex", r"^/iris(/v1/[\w-]+:explain)$")
_ANY_TAG = HeaderMatch("x-tag", "regex", ".+")
_MODEL_HEADER = {"backends": {STABLE: 100}, "host": HOST, "path": "/", "header x-model": "iris"}
_PREFLIGHT = {"origin": "https://app.example.com", "access-control-request-method": "POST"}

_Check = Literal["all features together", "calls", "host names", "readiness"]


class Case(Record):
    """A route, and its behavior on a provider that has the capabilities in `needs`."""

    name: str
    needs: tuple[Capability, ...]
    route: Route
    probes: tuple[Probe, ...]
    written: tuple[str, ...] = ()
    """Text that the objects must contain, for features that a route table does not describe."""
    needs_finding: bool = True
    """Whether a provider that lacks the feature must report it. See `_UNREPORTED`."""
    other_routes: tuple[Route, ...] = ()
    is_combined: bool = False
    """Whether the routes are a real service's. `needs` is empty, because any feature may occur."""
    field: str = ""
    """The field of the route model that the case varies. Its requests depend on the provider."""
    check: _Check | None = None
    """The check of the whole provider that the case runs instead of sending `probes`."""

    @property
    def routes(self) -> tuple[Route, ...]:
        """The case's route, and the other routes of its owner."""
        return (self.route, *self.other_routes)

    def __str__(self) -> str:
        """Return the name, as the ID of a test."""
        return self.name


@lru_cache(maxsize=64)
def combine(name: str, routes: tuple[Route, ...]) -> Case:
    """Return a case that expects each request to be handled as the route model describes."""
    rules = (rule for route in routes for group in route.groups for rule in group.rules)
    cookies = (split.cookie.lower() for rule in rules for split in rule.splits)
    written = tuple(dict.fromkeys(filter(None, cookies)))
    probes = tuple(reference.generate_probes(routes))
    return Case(name, (), routes[0], probes, written, other_routes=routes[1:], is_combined=True)


def _build_neighbor(namespace: str, name: str) -> Route:
    ref = REF._replace(namespace=namespace, name=name)
    backend = replace(_STABLE, target=model.Service(namespace, "stable"))
    route = _route(Rule("predict", (backend,)), hosts=(Host(f"{name}.example.edu"),))
    return replace(route, ref=ref, owner=OWNER._replace(ref=ref, uid=f"{namespace}-{name}-uid"))


def _route(*rules: Rule, hosts: tuple[Host, ...] = (Host(HOST),)) -> Route:
    return Route(REF, OWNER, (HostGroup(hosts, (PUBLIC,), rules),))


def _match_prefix(prefix: str) -> Match:
    return Match(PathMatch("prefix", prefix))


def _select_canary(match: Match, *filters: model.Filter) -> Route:
    return _route(Rule("canary", (_CANARY,), (match,), filters), _DEFAULT)


def _split(percent: int, canary: model.WeightedBackend = _CANARY) -> Route:
    splits = (replace(_STABLE, weight=100 - percent), replace(canary, weight=percent))
    return _route(Rule("predict", splits))


def _add_private_host(*gateways: model.GatewayRef) -> Route:
    private = HostGroup((_PRIVATE,), gateways, (Rule("private", (_CANARY,)),), "local")
    return Route(REF, OWNER, (private, *_route(_DEFAULT).groups))


def _expect(
    url: str,
    backend: str = "",
    *,
    at: Gateway = "public",
    method: str = "POST",
    headers: Mapping[str, str] | None = None,
    **expected: object,
) -> Probe:
    """Expect `backend` to get the request, with its Host and path unless others are given."""
    parts = urlsplit(url)
    host, path = parts.netloc or HOST, f"{parts.path}?{parts.query}".removesuffix("?")
    request = Request(method, host, path, headers or {}, port=80)
    if parts.scheme == "https":
        request = replace(request, scheme="https", port=443)
    if backend:
        expected = {"backends": {backend: 100}, "host": host, "path": path, **expected}
    return Probe(at, request, expected)


def _change_headers(
    name: str, needs: tuple[Capability, ...], *filters: model.Filter, **expected: str | None
) -> Case:
    """Expect the headers that result if the client sends each of them with the value "sent"."""
    probe = _expect("/", STABLE, headers=dict.fromkeys(expected, "sent"))
    headers = {f"header {key}": value for key, value in expected.items()}
    probe = replace(probe, expected={**probe.expected, **headers})
    return Case(name, ("set-headers", *needs), _route(replace(_DEFAULT, filters=filters)), (probe,))


def _match_header(header: HeaderMatch, accepted: str, *refused: str) -> Case:
    misses = (_expect("/", STABLE, headers={"x-tag": value}) for value in refused)
    probes = (_expect("/", CANARY, headers={"x-tag": accepted}), _expect("/", STABLE), *misses)
    route = _select_canary(Match(headers=(header,)))
    return Case(f"{header.kind} header", ("header-match",), route, probes)


PLAIN = Case(
    "one host",
    (),
    _route(_DEFAULT),
    (
        _expect("/v1/iris:predict?raw=1", STABLE),
        *(_expect(f"//{host}/", status=404) for host in (f"x{HOST}", f"www.{HOST}", "example.com")),
    ),
)

NEIGHBORS = (_build_neighbor("models", "before"), _build_neighbor("team", "iris"))
"""The routes of other services, whose output is merged with that of each case."""
NEIGHBOR_PROBES = (
    _expect("//before.example.edu/", STABLE),
    _expect("//iris.example.edu/", "stable.team:80"),
)

_HOSTS = (
    PLAIN,
    Case(
        "two hosts",
        (),
        _route(_DEFAULT, hosts=(Host(HOST), Host("iris.example.org"))),
        (_expect("/", STABLE), _expect("//iris.example.org/", STABLE)),
    ),
    Case(
        "wildcard host",
        ("wildcard-host",),
        _route(_DEFAULT, hosts=(Host("*.example.com", "wildcard"),)),
        (_expect("/", STABLE), _expect("//example.com/", status=404)),
    ),
    Case(
        "private host",
        ("local-entry",),
        _add_private_host(LOCAL),
        (_expect(f"//{PRIVATE_HOST}/", CANARY, at="local"), _expect("/", STABLE)),
    ),
    Case(
        "private host that names a public gateway",
        ("local-entry",),
        _add_private_host(PUBLIC, LOCAL),
        (_expect(f"//{PRIVATE_HOST}/", CANARY, at="local"),),
    ),
)

_MATCHES = (
    Case(
        "path prefix",
        (),
        _select_canary(_match_prefix("/iris")),
        (_expect("/iris", CANARY), _expect("/iris/v1", CANARY), _expect("/iris2", STABLE)),
    ),
    Case(
        "exact path",
        ("exact-path",),
        _select_canary(Match(PathMatch("exact", "/iris"))),
        (_expect("/iris?raw=1", CANARY), _expect("/iris/v1", STABLE)),
    ),
    Case(
        "regex path",
        ("regex-path",),
        _select_canary(Match(_EXPLAIN)),
        (_expect("/iris/v1/a:explain", CANARY), _expect("/iris/v1/a:explain/b", STABLE)),
    ),
    Case(
        "method",
        ("method-match",),
        _select_canary(Match(method="GET")),
        (_expect("/", CANARY, method="GET"), _expect("/", STABLE)),
    ),
    Case(
        "rule with two matches",
        (),
        _route(Rule("canary", (_CANARY,), (_match_prefix("/a"), _match_prefix("/b"))), _DEFAULT),
        (_expect("/a", CANARY), _expect("/b", CANARY), _expect("/c", STABLE)),
    ),
    _match_header(HeaderMatch("X-Tag", "exact", "v1.2"), "v1.2", "v1.23", "v1-2"),
    _match_header(HeaderMatch("X-Tag", "prefix", "v1.2"), "v1.23", "av1.2", "v1-2"),
    _match_header(HeaderMatch("X-Tag", "regex", "^v[0-9]$"), "v2", "v22"),
    _match_header(HeaderMatch("X-Tag", "present"), "anything"),
)

_FILTERS = (
    Case(
        "request header",
        ("set-headers",),
        _route(replace(_DEFAULT, filters=(model.SetHeaders((("X-Model", "iris"),)),))),
        (replace(_expect("/", headers={"x-model": "forged"}), expected=_MODEL_HEADER),),
    ),
    _change_headers(
        "several header filters",
        (),
        model.SetHeaders((("Model", "old"), ("Team", "ml")), remove=("Stage",)),
        model.SetHeaders((("model", "iris"),), add=(("Team", "web"), ("Stage", "test"))),
        model="iris",
        team="ml,web",
        stage="test",
    ),
    Case(
        "host rewrite",
        ("host-rewrite",),
        _route(replace(_DEFAULT, filters=(model.RewriteHost("iris.internal"),))),
        (_expect("/", STABLE, host="iris.internal"),),
    ),
    Case(
        "prefix rewrite",
        ("path-rewrite",),
        _select_canary(_match_prefix("/iris"), model.RewritePath("prefix", "/")),
        (_expect("/iris/v1?raw=1", CANARY, path="/v1?raw=1"), _expect("/iris", CANARY, path="/")),
    ),
    Case(
        "full rewrite",
        ("exact-path", "path-rewrite"),
        _select_canary(Match(PathMatch("exact", "/iris")), model.RewritePath("full", "/v1")),
        (_expect("/iris", CANARY, path="/v1"), _expect("/iris/a", STABLE)),
    ),
    Case(
        "regex rewrite",
        ("regex-path", "path-rewrite", "regex-rewrite"),
        _select_canary(Match(_EXPLAIN), model.RewritePath("regex", r"\1", _EXPLAIN.value)),
        (_expect("/iris/v1/a:explain", CANARY, path="/v1/a:explain"), _expect("/iris", STABLE)),
    ),
    Case(
        "timeout",
        ("timeout",),
        _route(replace(_DEFAULT, timeout="90s")),
        (_expect("/", STABLE, timeout=90),),
    ),
    Case(
        "CORS",
        ("cors",),
        replace(PLAIN.route, cors=model.Cors((_PREFLIGHT["origin"],))),
        (
            _expect("/", method="OPTIONS", headers=_PREFLIGHT, status=200),
            _expect("/", STABLE, method="OPTIONS", headers=_PREFLIGHT | {"origin": "https://b"}),
        ),
    ),
    Case(
        "redirect to HTTPS",
        ("https-redirect",),
        replace(PLAIN.route, https_redirect=True, tls=(model.Tls((HOST,), "iris-tls"),)),
        (
            _expect("/v1?raw=1", location=f"https://{HOST}/v1?raw=1"),
            _expect(f"https://{HOST}/v1", STABLE),
            _expect(f"{model.ACME_PATH}/token", STABLE),
        ),
    ),
)

_EXTERNAL = replace(_STABLE, target=model.External("local.gateways.svc.cluster.local"))
_BACKENDS = (
    Case("weights", ("weights",), _split(20), (_expect("/", backends={STABLE: 80, CANARY: 20}),)),
    Case("canary at 0%", ("weights",), _split(0), (_expect("/", STABLE),)),
    Case("canary at 100%", ("weights",), _split(100), (_expect("/", CANARY),)),
    Case(
        "backend in another namespace",
        ("external-target",),
        _route(Rule("predict", (_EXTERNAL,))),
        (_expect("/", LOCAL_GATEWAY),),
    ),
    Case(
        "gRPC port",
        ("grpc",),
        _route(Rule("grpc", (replace(_STABLE, port=9000),))),
        (_expect("/", "stable.models:9000", headers={"content-type": "application/grpc"}),),
    ),
)

_UNREPORTED = (
    # A source asks for the capability first, and reports the loss itself.
    Case(
        "refusal",
        ("header-match", "refusals"),
        _route(
            Rule("refused", (), (Match(headers=(_ANY_TAG,)),), refusal="No such tag."), _DEFAULT
        ),
        (_expect("/", headers={"x-tag": "red"}, backends=None), _expect("/", STABLE)),
        written=("no such tag.",),
    ),
    Case(
        "mirror",
        ("mirror",),
        _route(replace(_DEFAULT, mirrors=(replace(_CANARY, weight=30),))),
        (_expect("/", STABLE, mirrors={CANARY: 30}),),
    ),
    Case(
        "response headers",
        ("weights", "response-headers"),
        _split(20, replace(_CANARY, response_headers=(("X-Variant", "blue"),), cookie="v=blue")),
        (_expect("/", backends={STABLE: 80, CANARY: 20}),),
        written=("x-variant", "set-cookie", "v=blue"),
    ),
    # No manifest can ask for these, and the route works without them.
    Case(
        "request header of one backend",
        ("weights", "split-headers"),
        _split(20, replace(_CANARY, headers=(("X-Revision", "blue"),))),
        (_expect("/", backends={STABLE: 80, CANARY: 20}),),
        written=("x-revision", "blue"),
    ),
    _change_headers(
        "removed request header",
        ("remove-headers",),
        model.SetHeaders((("Model", "iris"), ("Team", "ml"))),
        model.SetHeaders((), remove=("team",)),
        model="iris",
        team=None,
    ),
    _change_headers(
        "appended request header",
        ("append-headers",),
        model.SetHeaders((), add=(("Via", "a"),)),
        model.SetHeaders((), add=(("via", "b"),)),
        via="sent,a,b",
    ),
    Case(
        "no retries",
        ("retries-off",),
        _route(replace(_DEFAULT, retries=model.Retries(0))),
        (_expect("/", STABLE, retries=0),),
    ),
    Case(
        "private host in a mesh",
        ("local-entry", "mesh"),
        _add_private_host(LOCAL, model.MESH),
        (_expect(f"//{PRIVATE_HOST}/", CANARY, at="mesh"),),
    ),
)

CASES = (
    *_HOSTS,
    *_MATCHES,
    *_FILTERS,
    *_BACKENDS,
    *(replace(case, needs_finding=False) for case in _UNREPORTED),
    *(combine(name, routes) for name, routes in recorded.ROUTES.items()),
    *(
        Case(name, (), field.specimens[0][0], (), field=name)
        for name, field in catalog.FIELDS.items()
    ),
    *(Case(name, (), PLAIN.route, (), check=name) for name in get_args(_Check)),
)
