"""Which requests a KIngress's VirtualServices route, and how that is probed."""

import pytest

from ingressctl.extensions.kingress.adapter import LoadBalancer
from tests.unit.providers.istio.knative import builders
from tests.unit.providers.istio.knative.builders import (
    HOST,
    LOCAL,
    LOCAL_HOST,
    PUBLIC,
    kingress,
    path,
    rule,
    server,
    translate,
)
from tests.unit.providers.objects import get_destination, route_request

CHALLENGE = "/.well-known/acme-challenge/token"


def send(translation, entry, url, **request):
    return get_destination(route_request(builders.read_table(translation), entry, url, **request))


def list_probes(*args, **options):
    return [
        (probe.service.name, probe.scheme, probe.port, *probe.hosts)
        for probe in translate(*args, **options).probes
    ]


@pytest.mark.parametrize("entry", [LOCAL, "mesh"])
@pytest.mark.parametrize("host", [LOCAL_HOST, "iris.shop.svc", "iris.shop:80"])
def test_local_hosts_are_served_in_every_form_but_not_publicly(entry, host):
    translation = translate(kingress())
    assert send(translation, PUBLIC, host) == 404
    assert send(translation, entry, host) == "iris-00001"


def test_the_first_matching_path_wins():
    tagged = path("tagged", headers={"Tag": {"exact": "next"}})
    translation = translate(kingress(rule(HOST, tagged, path("api", path="/api"), path())))
    assert send(translation, PUBLIC, f"{HOST}/api", headers={"tag": "next"}) == "tagged"
    assert send(translation, PUBLIC, f"{HOST}/apis") == "api"
    assert send(translation, PUBLIC, HOST) == "iris-00001"


def test_without_a_local_gateway_local_hosts_stay_private():
    translation = translate(kingress(), builders.config_istio(local=[]))
    assert send(translation, PUBLIC, LOCAL_HOST) == 404
    assert send(translation, "mesh", LOCAL_HOST) == "iris-00001"
    assert (translation.private, translation.findings) == (LoadBalancer(), ())


def test_net_istio_exposes_them_which_is_reported():
    translation = translate(kingress(), builders.config_istio(local=[]), compat="kserve")
    assert send(translation, PUBLIC, LOCAL_HOST) == "iris-00001"
    assert [finding.code for finding in translation.findings] == ["IC4501"]


@pytest.mark.parametrize("hosts", [[], ["*.example.com"]])
def test_wildcard_rules_are_reported(hosts):
    (finding,) = translate(kingress({**rule(HOST), "hosts": hosts})).findings
    assert finding.code == "IC4001"


def test_without_gateways_only_the_mesh_is_configured():
    obj = kingress(httpOption="Redirected", tls=builders.tls_for())
    translation = translate(obj, builders.config_istio(external=[], local=[]))
    assert list(map(builders.format_name, translation.objects)) == ["shop/iris-mesh"]
    assert translation.probes == ()


@pytest.mark.parametrize(("compat", "expected"), [("better", "solver"), ("kserve", 301)])
def test_a_redirect_spares_acme_challenges(compat, expected):
    public = rule(HOST, path("solver", path=CHALLENGE), path())
    obj = kingress(rule(LOCAL_HOST), public, httpOption="Redirected")
    translation = translate(obj, compat=compat)
    assert send(translation, PUBLIC, HOST + CHALLENGE) == expected
    assert send(translation, PUBLIC, HOST) == 301
    assert send(translation, LOCAL, LOCAL_HOST) == "iris-00001"


@pytest.mark.parametrize("names", [[HOST], ["*.shop.example.com"]])
def test_generated_gateways_appear_as_part_of_the_configured_ones(names):
    obj = kingress(tls=builders.tls_for() + builders.tls_for(LOCAL_HOST, "local"))
    secrets = builders.secret(*names), builders.secret(LOCAL_HOST, name="local", uid="u2")
    enabled = builders.config_map("config-network", {"cluster-local-domain-tls": "Enabled"})
    translation = translate(obj, *secrets, enabled)
    assert set(builders.read_table(translation).entries) == {PUBLIC, LOCAL, "mesh"}
    assert send(translation, PUBLIC, HOST, scheme="https", port=443) == "iris-00001"
    assert send(translation, LOCAL, LOCAL_HOST, scheme="https", port=8444) == "iris-00001"
    assert send(translation, PUBLIC, LOCAL_HOST, scheme="https", port=8444) == 404


def test_each_gateway_is_probed_on_the_service_port_of_its_server():
    assert list_probes(kingress()) == [
        ("istio-ingressgateway", "http", 80, HOST),
        ("knative-local-gateway", "http", 80, LOCAL_HOST),
    ]


@pytest.mark.parametrize(
    ("hosts", "compat", "is_reported"),
    [
        (["*.example.org"], "better", True),
        (["other/*"], "better", True),
        (["*.example.com"], "better", False),
        (["*.example.org"], "kserve", False),
    ],
)
@pytest.mark.parametrize("ingress", [kingress(rule(HOST)), kingress()], ids=["mapping", "route"])
def test_a_domain_outside_the_gateways_hosts_is_not_ready(ingress, hosts, compat, is_reported):
    stored = builders.gateway(PUBLIC, server(80, hosts=hosts))
    pending = translate(ingress, stored, compat=compat).pending
    assert (pending and pending.reason) == ("HostNotOnGateway" if is_reported else None)


def test_servers_that_a_probe_cannot_reach_are_skipped():
    stored = builders.gateway(
        PUBLIC,
        server(80, hosts=["*.example.org"]),
        server(443, "HTTPS", mode="MUTUAL"),
        server(9000),
    )
    assert list_probes(kingress(rule(HOST)), stored) == []


@pytest.mark.parametrize(
    ("compat", "schemes"), [("better", ["http", "https"]), ("kserve", ["http"])]
)
def test_the_https_server_of_a_kingress_is_probed(compat, schemes):
    obj = kingress(rule(HOST), httpOption="Redirected", tls=builders.tls_for())
    probes = translate(obj, builders.secret(), compat=compat).probes
    assert [probe.scheme for probe in probes] == schemes
    assert [probe.scheme for probe in probes if probe.accepts_redirect] == ["http"]


def test_a_percent_sign_in_a_header_value_is_no_variable():
    translation = translate(kingress(rule(HOST, path(appendHeaders={"X-Share": "%A% 5%"}))))
    routes = (route for obj in translation.objects for route in obj["spec"]["http"])
    assert {route["headers"]["request"]["set"]["X-Share"] for route in routes} == {"%%A%% 5%%"}
