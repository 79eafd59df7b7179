"""User-written HTTPProxies, evaluated as Contour would."""

import pytest
import yaml

from ingressctl.providers.contour import provider
from ingressctl.providers.contour.route_format import HttpProxyFormat
from tests.cli.cli_runner import run
from tests.unit.providers import routes
from tests.unit.providers.objects import get_destination, read, reasons, route_request

HOST = "shop.example.com"


def proxy(*entries, name="shop", host=HOST, tls=None, **spec):
    spec["routes"] = list(entries)
    if host:
        spec["virtualhost"] = {"fqdn": host, **({"tls": tls} if tls else {})}
    metadata = {"name": name, "namespace": "team-a"}
    return {
        "apiVersion": "projectcontour.io/v1",
        "kind": "HTTPProxy",
        "metadata": metadata,
        "spec": spec,
    }


def to(name, *conditions, **fields):
    return {"conditions": list(conditions), "services": [{"name": name, "port": 80}], **fields}


def header(**fields):
    return {"header": {"name": "x", **fields}}


def send(objects, path="/", **request):
    return route_request(read(provider, *objects), "contour", HOST + path, **request)


@pytest.mark.parametrize(
    ("path", "headers", "backend"),
    [
        ("/other", {}, "default"),
        ("/other", {"x": "1"}, "header"),
        ("/apix", {"x": "1"}, "prefix"),
        ("/api/v2", {}, "regex"),
        ("/api/v1", {}, "exact"),
    ],
)
def test_precedence_ignores_the_written_order(path, headers, backend):
    root = proxy(
        to("overridden"),
        to("default"),
        to("header", header(exact="1")),
        to("prefix", {"prefix": "/api"}),
        to("regex", {"regex": "/api/v[0-9]"}),
        to("exact", {"exact": "/api/v1"}),
    )
    assert get_destination(send([root], path, headers=headers)) == backend


@pytest.mark.parametrize(
    ("condition", "accepted", "rejected"),
    [
        (header(contains="a.b"), "-a.b-", "axb"),
        (header(exact="A", ignoreCase=True), "a", "ab"),
        (header(notexact="a"), "b", None),
        (header(notcontains="a", treatMissingAsEmpty=True), None, "cat"),
        (header(notpresent=True), None, ""),
    ],
)
def test_header_conditions(condition, accepted, rejected):
    for value, expected in ((accepted, "app"), (rejected, 404)):
        headers = {} if value is None else {"x": value}
        assert get_destination(send([proxy(to("app", condition))], headers=headers)) == expected


def test_includes_add_their_conditions():
    includes = [
        {"name": "child", "conditions": [{"prefix": "/blog/"}]},
        {"name": "missing", "conditions": [{"prefix": "/gone"}]},
    ]
    rewrite = {"replacePrefix": [{"replacement": "/"}]}
    posts = to("blog", {"prefix": "/posts"}, pathRewritePolicy=rewrite)
    child = proxy(posts, name="child", host="", includes=[{"name": "child"}])
    objects = [proxy(to("shop"), includes=includes), child]
    assert [send(objects, path).path for path in ("/blog/posts", "/blog/posts/1")] == ["/", "/1"]
    assert get_destination(send(objects, "/posts")) == "shop"
    assert get_destination(send(objects, "/gone")) == 502
    assert "creates a cycle" in reasons(send(objects))


def test_only_an_include_of_the_second_hop_is_a_backend():
    includes = [{"name": "blog.v2"}, {"name": "envoy.https.contour", "namespace": "gateways"}]
    backends = HttpProxyFormat().list_backends(proxy(includes=includes))
    assert [backend.service[2:] for backend in backends] == [("gateways", "envoy")]


def test_exponential_includes_are_cut_off():
    def fan_out(level):
        return [{"name": f"p{level}", "conditions": [{"prefix": f"/{n}"}]} for n in "ab"]

    chain = [proxy(name=f"p{n}", host="", includes=fan_out(n + 1)) for n in range(60)]
    table = read(provider, proxy(includes=fan_out(0)), *chain, proxy(name="p60", host=""))
    assert [finding.code for finding in table.findings] == ["IC3304"]


def test_weights_mirrors_and_missing_services():
    services = [{"name": name, "port": 80} for name in ("a", "b", "missing")]
    root = proxy({"services": [*services, {"name": "b", "port": 80, "mirror": True, "weight": 5}]})
    hop = send([root, routes.service("a"), routes.service("b")])
    assert get_destination(hop) == {"a": 0.5, "b": 0.5}
    assert [share for _, share in hop.rule.mirrors] == [0.05]
    assert get_destination(send([root, routes.service("other")])) == 503


def test_tls_redirects_unless_a_route_permits_plain_http():
    root = proxy(
        to("app"), to("open", {"prefix": "/open"}, permitInsecure=True), tls={"secretName": "s"}
    )
    assert send([root], "/a?b", port=80).location == f"https://{HOST}/a?b"
    assert get_destination(send([root], "/open", port=80)) == "open"
    assert get_destination(send([root], port=443, scheme="https")) == "app"
    assert get_destination(send([proxy(to("app"))], port=443, scheme="https")) == 404


def offline(objects, *args):
    result = run(*args, "-f", "-", "--against", "none", stdin=yaml.safe_dump_all(objects).encode())
    return result.out + result.err


def test_explain_and_get_routes():
    root = proxy(to("app"))
    assert "100 %  app.team-a" in offline(
        [root], "explain", f"http://{HOST}", "--via", "ingress contour"
    )
    assert HOST in offline([root], "get", "routes", "-A")


@pytest.mark.parametrize(
    ("objects", "text"),
    [
        ([proxy(to("a")), proxy(to("b"), name="copy")], "is the fqdn of several HTTPProxies"),
        ([proxy(to("a", {"regex": "^/a"}))], "does not start with /"),
        ([proxy({})], "must set exactly one of"),
        ([proxy(to("a")), routes.service("b")], "IC3307"),
        ([proxy({"services": "a"})], "spec.routes[0].services"),
    ],
)
def test_check_reports_what_contour_rejects(objects, text):
    assert text in " ".join(offline(objects, "check").split())
