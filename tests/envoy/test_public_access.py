"""HTTPS redirects and CORS in a real Envoy, compared with the route table."""

from ingressctl.api.records import replace
from ingressctl.core.model import ACME_PATH, Cors, Host
from ingressctl.core.table import Request
from ingressctl.providers.envoy.options import GatewayOptions
from tests.envoy import route_builders as build
from tests.envoy.rig import Rig
from tests.ports import allocate_port

LONG_DOMAIN = f"{'a' * 60}.{'b' * 60}.example.org"
POLICY = Cors(
    ("https://app.example.org", f"https://*.{LONG_DOMAIN}"),
    methods=("POST",),
    headers=("content-type",),
    expose_headers=("x-model",),
    credentials=True,
    max_age=600,
)


async def send(rig, table, host, path="/v1?x=1", method="GET", headers=None):
    """Return Envoy's response, after checking that the table predicts it."""
    headers = headers or {}
    async with rig.client.request(
        method, rig.base + path, headers={"Host": host, **headers}, allow_redirects=False
    ) as response:
        is_forwarded = bool(await response.read())
    hop = table.match(Request(method, host, path, headers, entry=build.PUBLIC.name))
    assert hop.rule.status == (0 if is_forwarded else response.status)
    assert hop.location == response.headers.get("Location", "")
    return response


def share(name, **fields):
    group = build.group("shared.org", build.to(name, matches=build.prefix_match(f"/{name}")))
    group = replace(group, hosts=(Host("shared.org", origin="shared"),))
    return replace(build.route(name, group), **fields)


async def test_plain_http_is_redirected_except_for_acme(rig):
    route = replace(build.route("m", build.group("m.org", build.to("m"))), https_redirect=True)
    table = await rig.serve(route, share("a", https_redirect=True), share("b"))
    response = await send(rig, table, "m.org", method="POST")
    assert (response.status, response.headers["Location"]) == (308, "https://m.org/v1?x=1")
    assert (await send(rig, table, "m.org:80")).status == 308
    assert (await send(rig, table, "m.org", f"{ACME_PATH}/token")).status == 200
    assert (await send(rig, table, "shared.org", "/a/v1")).status == 308
    assert (await send(rig, table, "shared.org", "/b/v1")).status == 200
    assert (await rig.get("/", "m.org", **{"X-Forwarded-Proto": "https"}))[0] == 308
    secure = Request("GET", "m.org", "/", entry=build.PUBLIC.name, scheme="https")
    assert table.match(secure).rule.name == "to-m"


async def test_a_trusted_load_balancer_may_terminate_tls():
    route = replace(build.route("m", build.group("m.org", build.to("m"))), https_redirect=True)
    async with Rig(options=GatewayOptions(trusted_hops=1)) as rig:
        table = await rig.serve(route)
        for scheme, status in (("https", 200), ("http", 308)):
            response = await send(rig, table, "m.org", headers={"x-forwarded-proto": scheme})
            assert response.status == status


async def test_cors_applies_to_the_allowed_origins(rig):
    table = await rig.serve(
        replace(build.route("m", build.group("m.org", build.to("m"))), cors=POLICY)
    )
    for origin in ("https://app.example.org", f"https://x.y.{LONG_DOMAIN}"):
        preflight = {"origin": origin, "access-control-request-method": "POST"}
        headers = (await send(rig, table, "M.org", method="OPTIONS", headers=preflight)).headers
        assert {key[15:].lower(): headers[key] for key in headers if "access-" in key.lower()} == {
            "allow-origin": origin,
            "allow-methods": "POST",
            "allow-headers": "content-type",
            "allow-credentials": "true",
            "expose-headers": "x-model",
            "max-age": "600",
        }
        headers = (await send(rig, table, "m.org", headers={"origin": origin})).headers
        assert (headers["Access-Control-Allow-Origin"], headers["Vary"]) == (origin, "Origin")
    for origin in (
        "https://app.example.org.test",
        f"https://{LONG_DOMAIN}",
        "http://app.example.org",
    ):
        preflight = {"origin": origin, "access-control-request-method": "POST"}
        response = await send(rig, table, "m.org", method="OPTIONS", headers=preflight)
        assert "Access-Control-Allow-Origin" not in response.headers
    assert not rig.refusals


async def test_the_internal_port_has_neither_redirects_nor_cors():
    route = build.route("m", build.group("m.ns.svc", build.to("m"), entry=build.LOCAL))
    port = allocate_port()
    async with Rig(options=GatewayOptions(internal_port=port)) as rig:
        await rig.serve(replace(route, https_redirect=True, cors=Cors(("*",))))
        headers = {"Host": "m.ns.svc", "Origin": "https://app.example.org"}
        async with rig.client.get(f"http://127.0.0.1:{port}", headers=headers) as response:
            assert response.status == 200
            assert "Access-Control-Allow-Origin" not in response.headers
