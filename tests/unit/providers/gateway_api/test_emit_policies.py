"""CORS and the redirect to HTTPS in HTTPRoutes, read back as a gateway would."""

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import MESH, Cors, Host, HostGroup
from ingressctl.providers.gateway_api import provider
from tests.unit.plan.simulate.simulation import Simulation, service
from tests.unit.providers.gateway_api.public_gateway import ENTRY, HOST, gateway
from tests.unit.providers.objects import get_destination, read, route_request
from tests.unit.providers.routes import PREDICT, ROUTE, reads

SPLIT = {"iris-predictor": 0.8, "iris-v2-predictor": 0.2}
REDIRECTED = replace(ROUTE, https_redirect=True)
POLICY = Cors(("https://*.app.io",), ("POST",), credentials=True)


STANDARD = gateway(("HTTP", 80), ("HTTPS", 443))


def send(emission, stored, url, port=80, **request):
    scheme = "https" if port in (443, 8443) else "http"
    table = read(provider, stored, *emission.objects)
    return route_request(table, ENTRY, url, port=port, scheme=scheme, **request)


@pytest.mark.parametrize("known", [(STANDARD,), ()], ids=["gateway known", "gateway unknown"])
def test_http_is_redirected_except_for_acme_challenges(known):
    emission = provider.emit((REDIRECTED,), reads=reads(*known))
    assert not emission.findings
    for path in ("/v1/models/iris:predict?a=b", "/v1/models/iris:explain"):
        assert send(emission, STANDARD, HOST + path).location == f"https://{HOST}{path}"
    assert get_destination(send(emission, STANDARD, HOST, 443)) == SPLIT
    challenge = f"{HOST}/.well-known/acme-challenge/token"
    assert get_destination(send(emission, STANDARD, challenge)) == SPLIT


def test_a_shared_host_is_redirected_only_below_the_own_path():
    emission = provider.emit((REDIRECTED,), reads=reads(STANDARD))
    assert get_destination(send(emission, STANDARD, "example.com/serving/team-a/iris/x")) == 301
    assert get_destination(send(emission, STANDARD, "example.com/serving/team-b/other")) == 404


def test_the_ports_come_from_the_gateway():
    stored = gateway(("HTTP", 8080), ("HTTPS", 8443))
    emission = provider.emit((REDIRECTED,), reads=reads(stored))
    assert send(emission, stored, HOST, 8080).location == f"https://{HOST}:8443/"
    assert get_destination(send(emission, stored, HOST, 8443)) == SPLIT
    assert [finding.code for finding in emission.findings] == ["IC4603"]


@pytest.mark.parametrize(
    "secure",
    [(), [("HTTPS", 443, {"hostname": "*.example.com"})], [("HTTPS", 443, {"allowedRoutes": {}})]],
    ids=["no listener", "one host uncovered", "namespace not admitted"],
)
def test_http_keeps_working_without_an_https_listener(secure):
    stored = gateway(("HTTP", 80), *secure)
    emission = provider.emit((REDIRECTED,), reads=reads(stored))
    assert get_destination(send(emission, stored, HOST)) == SPLIT
    assert f"no HTTPS listener for {HOST}" in dict(emission.findings[0].args)["what"]


@pytest.mark.parametrize(
    ("origin", "expected"), [("https://a.app.io", 200), ("https://a.app.io.evil.com", SPLIT)]
)
def test_preflight_requests_of_allowed_origins_end_at_the_gateway(origin, expected):
    emission = provider.emit((replace(ROUTE, cors=POLICY),), reads=reads())
    headers = {"origin": origin, "access-control-request-method": "POST"}
    result = send(emission, STANDARD, HOST, method="OPTIONS", headers=headers)
    assert get_destination(result) == expected


def test_mesh_routes_get_neither():
    host = Host("iris-predictor.team-a.svc.cluster.local", reach="local")
    mesh = replace(ROUTE, groups=(HostGroup((host,), (replace(MESH, port=80),), (PREDICT,)),))
    configured = replace(mesh, cors=POLICY, https_redirect=True)
    assert provider.emit((configured,), reads=reads()) == provider.emit((mesh,), reads=reads())


@pytest.mark.parametrize(("feature", "is_supported"), [("HTTPRouteCORS", True), ("Mesh", False)])
def test_cors_requires_support_by_the_gateway_class(feature, is_supported):
    vendor = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "GatewayClass",
        "metadata": {"name": "vendor"},
        "status": {"supportedFeatures": [{"name": feature}]},
    }
    emission = provider.emit((replace(ROUTE, cors=POLICY),), reads=reads(STANDARD, vendor))
    assert ("'CORS'" in repr(emission.objects)) == is_supported
    assert [item.code for item in emission.findings] == ([] if is_supported else ["IC4001"])


def test_readiness_includes_the_redirect():
    accepted = [{"type": kind, "status": "True"} for kind in ("Accepted", "ResolvedRefs")]
    stored = [
        {**obj, "status": {"parents": [{"parentRef": parent, "conditions": accepted}]}}
        for obj in provider.emit((REDIRECTED,), reads=reads()).objects
        for parent in obj["spec"]["parentRefs"]
    ]
    assert provider.readiness(REDIRECTED, reads=reads(*stored)).ready
    assert stored[0]["metadata"]["name"] == "iris-https-redirect"
    assert not provider.readiness(REDIRECTED, reads=reads(*stored[1:])).ready


@pytest.mark.parametrize("compat", ["better", "kserve"])
@pytest.mark.parametrize("setting", [{"httpsRedirect": True}, {"cors": {"allowOrigins": ["*"]}}])
def test_turning_a_setting_off_restores_the_routes(compat, setting):
    cluster = Simulation(service(), "gateway_api", compat)
    before = cluster.specs
    cluster.configure(**setting)
    assert cluster.specs != before
    cluster.configure()
    assert {ref: cluster.specs[ref] for ref in before} == before
    assert cluster.specs == before or compat == "kserve"  # KServe deletes no stale route
