"""Parts of a route with two of everything, in which no two values are equal or the default."""

from ingressctl.api.records import replace
from ingressctl.core import model
from ingressctl.core.model import GatewayRef, HeaderMatch, Host, HostGroup, Match, PathMatch, Rule
from tests.unit.providers import routes

A, B = GatewayRef("gateway", "edge/a"), GatewayRef("gateway", "other/b")
LOCAL = GatewayRef("gateway", "edge/local", reach="local")


def build_backend(name, port, weight=None, **fields):
    return model.WeightedBackend(model.Service(f"ns-{name}", name), port, weight, **fields)


def build_group(hosts, gateways, *rules, **fields):
    parsed = tuple(Host(name, "wildcard" if "*" in name else "exact") for name in hosts.split())
    return HostGroup(parsed, tuple(gateways), rules, **fields)


def build_route(*groups, **fields):
    return replace(routes.ROUTE, groups=groups, **fields)


PLAIN = Rule("plain", (build_backend("p", 81),))
MATCHES = (
    Match(
        PathMatch("exact", "/one"),
        (HeaderMatch("a", "exact", "1"), HeaderMatch("b", "prefix", "2.")),
        "GET",
    ),
    Match(
        PathMatch("prefix", "/two"),
        (HeaderMatch("c", "regex", "^3$"), HeaderMatch("d", "present")),
        "PUT",
    ),
)
RULE = Rule(
    "crowded",
    (
        build_backend("x", 82, 0, response_headers=(("R", "1"), ("S", "2"))),
        build_backend("y", 83, 30, cookie="v=y"),
        build_backend("z", 84, 70, response_headers=(("R", "3"),), cookie="v=z"),
    ),
    MATCHES,
    (
        model.SetHeaders((("H", "1"), ("I", "2"))),
        model.RewriteHost("inner.test"),
        model.RewritePath("full", "/new"),
    ),
    timeout="0s",
    retries=model.Retries(3),
    mirrors=(build_backend("m", 85, 10), build_backend("n", 86, 100)),
)
CORS = model.Cors(("https://a.test", "https://b.test"), ("GET", "PUT"), ("X", "Y"), ("Z", "W"))
