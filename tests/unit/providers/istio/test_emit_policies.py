"""CORS and HTTPS redirects in VirtualServices, and how they are read back."""

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import MESH, Cors, GatewayRef, Host, HostGroup
from ingressctl.plan.describe import route_rows
from ingressctl.providers.istio import provider
from tests.unit.providers import routes
from tests.unit.providers.objects import get_destination, read, route_request

PUBLIC, LOCAL = routes.GATEWAY[0].name, "knative-serving/knative-local-gateway"
HOST, INTERNAL_HOST = "iris-team-a.example.com", "iris.team-a.svc.cluster.local"
SPLIT = {"iris-predictor": 0.8, "iris-v2-predictor": 0.2}
CORS = Cors(("https://app.example.com", "https://*.my-lab.org:8443"))
INTERNAL = HostGroup(
    (Host(INTERNAL_HOST, reach="local"),),
    (GatewayRef("gateway", LOCAL, reach="local"), MESH),
    routes.ROUTE.groups[0].rules,
)
ROUTE = routes.ROUTE.with_groups((INTERNAL, *routes.ROUTE.groups))


def emit(route=ROUTE, **policies):
    (obj,) = provider.emit((replace(route, **policies),), reads=routes.reads()).objects
    return obj


def send(obj, entry, url, **request):
    return route_request(read(provider, obj), entry, url, **request)


def preflight(obj, entry, url, origin):
    headers = {"origin": origin, "access-control-request-method": "POST"}
    return get_destination(send(obj, entry, url, method="OPTIONS", headers=headers))


@pytest.mark.parametrize("url", [f"{HOST}/v1/models?a=b", "example.com/serving/team-a/iris/v1"])
def test_plain_http_is_redirected_and_https_is_served(url):
    obj = emit(https_redirect=True)
    plain = send(obj, PUBLIC, url)
    assert (plain.rule.status, plain.location) == (308, f"https://{url}")
    assert send(obj, PUBLIC, url, scheme="https").rule.status == 0


def test_acme_challenges_are_not_redirected():
    obj = emit(https_redirect=True)
    assert get_destination(send(obj, PUBLIC, f"{HOST}/.well-known/acme-challenge/token")) == SPLIT
    assert get_destination(send(obj, PUBLIC, f"{HOST}/.well-known/acme-challenges")) == 308


def test_tls_terminated_by_a_load_balancer_is_not_redirected():
    result = send(emit(https_redirect=True), PUBLIC, HOST, headers={"x-forwarded-proto": "https"})
    assert get_destination(result) == SPLIT


def test_other_paths_of_a_shared_host_are_not_redirected():
    result = send(emit(https_redirect=True), PUBLIC, "example.com/serving/team-a/iris-2")
    assert get_destination(result) == 404


@pytest.mark.parametrize("entry", [LOCAL, "mesh"])
def test_in_cluster_traffic_gets_neither_policy(entry):
    obj = emit(https_redirect=True, cors=CORS)
    assert preflight(obj, entry, INTERNAL_HOST, "https://app.example.com") == SPLIT


def test_a_cluster_local_route_is_unchanged():
    route = ROUTE.with_groups((INTERNAL,))
    assert emit(route, https_redirect=True, cors=CORS) == emit(route)


@pytest.mark.parametrize(
    ("origin", "expected"),
    [
        ("https://app.example.com", 200),
        ("https://a.b.my-lab.org:8443", 200),
        ("http://app.example.com", SPLIT),
        ("https://my-lab.org:8443", SPLIT),
        ("https://a.my-lab.org", SPLIT),
        ("https://a.my-labxorg:8443", SPLIT),
    ],
)
def test_the_gateway_answers_preflights_of_allowed_origins(origin, expected):
    assert preflight(emit(cors=CORS), PUBLIC, HOST, origin) == expected


def test_a_star_allows_every_origin_but_only_preflights_are_answered():
    obj = emit(cors=Cors(("*",)))
    assert preflight(obj, PUBLIC, HOST, "https://any.example") == 200
    plain = send(obj, PUBLIC, HOST, method="OPTIONS", headers={"origin": "https://any.example"})
    assert get_destination(plain) == SPLIT


def test_every_field_of_the_policy_is_written():
    policy = Cors(("https://a.example",), ("POST",), ("Content-Type",), ("X-Id",), True, 600)
    assert emit(cors=policy)["spec"]["http"][-1]["corsPolicy"] == {
        "allowOrigins": [{"exact": "https://a.example"}],
        "allowMethods": ["POST"],
        "allowHeaders": ["Content-Type"],
        "exposeHeaders": ["X-Id"],
        "allowCredentials": True,
        "maxAge": "600s",
    }


def test_the_route_list_shows_redirects_only_for_their_hosts():
    rows = route_rows.list_rows([read(provider, emit(https_redirect=True))], routes.reads())
    redirected = {row.host for row in rows if row.backend == "redirect:308"}
    assert redirected == {HOST, "iris.other.org", "example.com"}
