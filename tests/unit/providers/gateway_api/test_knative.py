"""KIngresses served by the Gateway API provider."""

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, REFERENCE_GRANT
from tests.unit.providers.gateway_api.knative import (
    HTTP,
    gateway,
    list_granted,
    send,
    set_accepted,
    start,
)
from tests.unit.providers.kingress_cluster import (
    HOST,
    config_map,
    local_rule,
    path,
    rule,
    tls,
)

TAG_HOST = "blue-app.example.com"
CHALLENGE = "/.well-known/acme-challenge/token"


def https(name, hostname):
    return {**HTTP, "name": name, "port": 443, "protocol": "HTTPS", "hostname": hostname}


def list_listeners(cluster):
    return cluster.snapshot.list(GATEWAY)[0]["spec"]["listeners"]


def test_traffic_moves_only_after_the_new_backend_answers():
    cluster = start()
    cluster.settle(rule(path("old")))
    set_accepted(cluster)
    cluster.edit(rule(path("solver", CHALLENGE), path("new")))
    history, passed = [], None
    for _ in range(3):
        cluster.step(lambda _, version, passed=passed: version == passed)
        cluster.step()  # as after a restart
        assert cluster.result.changes.is_empty
        assert cluster.ready["status"] == "Unknown"
        (probe,) = cluster.probes
        history.append((probe.version[:-64], probe.paths, send(cluster)))
        passed = probe.version
    paths = ("/.well-known/knative/revision/shop/new",)
    assert history == [("ep-", paths, "old"), ("tr-", paths, "new"), ("", (), "new")]
    cluster.step(lambda _, version: version == passed)
    assert cluster.ready["status"] == "True"


def test_reverting_an_update_in_progress_restores_the_route():
    cluster = start()
    cluster.settle(rule(path("old")))
    before = cluster.snapshot.list(HTTP_ROUTE)
    for backend in ("new", "old"):
        cluster.edit(rule(path(backend)))
        cluster.step()
    assert cluster.snapshot.list(HTTP_ROUTE) == before


def test_a_host_that_becomes_private_leaves_the_public_gateway_at_once():
    cluster = start()
    cluster.settle(rule(path("old")))
    cluster.edit(rule(path("new"), visibility="ClusterLocal"))
    cluster.step()
    assert send(cluster) == 404


def test_a_host_that_becomes_public_does_not_expose_its_private_backend():
    cluster = start()
    cluster.settle(rule(path("private"), visibility="ClusterLocal"))
    cluster.edit(rule(path("public")))
    cluster.step()
    assert send(cluster) == "public"


def test_a_rejected_route_is_named_in_the_status():
    cluster = start()
    cluster.settle(rule(path("app")))
    set_accepted(cluster, "False")
    cluster.step(passed=True)
    assert cluster.ready["message"] == f"HTTPRoute shop/{HOST} is not accepted: no listener"


@pytest.mark.parametrize(
    ("compat", "served"), [("better", [HOST, TAG_HOST]), ("kserve", [TAG_HOST])]
)
def test_listeners_are_added_and_removed_beside_those_of_others(compat, served):
    other = https("kni-other", "other.example.com")
    cluster = start(gateway(other), compat=compat)
    rules = (rule(path("app")), rule(path("app"), hosts=[TAG_HOST]))
    cluster.settle(*rules, tls=[tls(HOST), tls(TAG_HOST, secret="blue")])
    assert [host for host in (HOST, TAG_HOST) if send(cluster, host, 443) == "app"] == served
    cluster.settle(*rules)
    assert (len(list_listeners(cluster)), len(list_granted(cluster))) == (
        (2, 0) if compat == "better" else (3, 2)
    )
    cluster.delete()
    assert list_listeners(cluster) == [HTTP, other]


def test_the_old_grant_stays_until_the_listener_has_the_new_secret():
    cluster = start()
    cluster.settle(rule(path("app")), tls=[tls(HOST, secret="a")])
    cluster.edit(rule(path("app")), tls=[tls(HOST, secret="b")])
    cluster.step()
    assert list_granted(cluster) == ["a", "b"]
    cluster.step()
    assert list_granted(cluster) == ["b"]


def test_a_grant_in_another_namespace_has_no_owner_and_is_finalized():
    cluster = start()
    cluster.settle(rule(path("app")), tls=[tls(HOST, namespace="certs")])
    (grant,) = cluster.snapshot.list(REFERENCE_GRANT, "certs")
    assert "ownerReferences" not in grant["metadata"]
    cluster.delete()
    assert list_granted(cluster) == []


def test_a_host_with_another_listener_is_left_to_it():
    cluster = start(gateway(https("admin", HOST)))
    cluster.settle(rule(path("app")), tls=[tls(HOST)])
    assert list_listeners(cluster) == [HTTP, https("admin", HOST)]
    assert cluster.codes == ["IC4601"]


def test_a_full_gateway_still_serves_plain_http():
    cluster = start(gateway(*(https(f"l{n}", f"h{n}.example.com") for n in range(63))))
    cluster.settle(rule(path("app")), tls=[tls(HOST)])
    assert (cluster.ready["reason"], send(cluster)) == ("TooManyListeners", "app")


@pytest.mark.parametrize(
    ("compat", "plain", "scheme"), [("better", 301, "https"), ("kserve", "app", "http")]
)
def test_redirect(compat, plain, scheme):
    cluster = start(compat=compat)
    rules = (rule(path("solver", CHALLENGE), path("app")), local_rule(path("app")))
    cluster.settle(*rules, tls=[tls(HOST)], httpOption="Redirected")
    assert (send(cluster), send(cluster, port=443)) == (plain, "app")
    assert send(cluster, HOST + CHALLENGE) == "solver"
    cluster.edit(*rules, tls=[tls(HOST)], httpOption="Redirected")
    cluster.step()
    assert [probe.scheme for probe in cluster.probes] == [scheme, "http"]


@pytest.mark.parametrize(("compat", "secure"), [("better", [(HOST,)]), ("kserve", [])])
def test_a_host_with_a_certificate_is_also_probed_over_https(compat, secure):
    cluster = start(compat=compat)
    rules = (rule(path("app")), rule(path("app"), hosts=[TAG_HOST]), local_rule(path("app")))
    cluster.settle(*rules, tls=[tls(HOST)])
    cluster.edit(*rules, tls=[tls(HOST)])
    cluster.step()
    assert [probe.hosts for probe in cluster.probes if probe.scheme == "https"] == secure
    assert len({probe.key for probe in cluster.probes}) == len(cluster.probes) == 3 + len(secure)


def test_nothing_is_redirected_before_there_is_a_certificate():
    cluster = start()
    cluster.settle(rule(path("app")), httpOption="Redirected")
    assert (send(cluster), cluster.codes) == ("app", ["IC4001"])


def test_route_names_are_valid_and_unique():
    cluster = start()
    app = path("app")
    cluster.settle(
        rule(app),
        rule(app, visibility="ClusterLocal"),
        rule(app, hosts=["*.a.io"]),
        rule(app, hosts=[]),
    )
    names = {ref_of(route).name for route in cluster.snapshot.list(HTTP_ROUTE)}
    assert names == {HOST, f"{HOST}-2", "wildcard.a.io", "app"}


@pytest.mark.parametrize(("tags", "reason"), [(14, None), (15, "RouteLimitExceeded")])
def test_probe_rules_make_room_for_many_paths(tags, reason):
    cluster = start()
    tagged = [path(f"t{n}", headers={"tag": {"exact": str(n)}}) for n in range(tags)]
    cluster.settle(rule(*tagged, path("app")))
    assert cluster.ready.get("reason") == reason
    assert send(cluster, headers={"tag": "13"}) == (404 if reason else "t13")


@pytest.mark.parametrize(
    ("name", "status", "expected"),
    [
        ("knative-gateway", {"addresses": [{"value": "10.0.0.1"}]}, ("True", None)),
        ("knative-gateway", {}, ("Unknown", "GatewayHasNoAddress")),
        ("missing", {}, ("False", "GatewayDoesNotExist")),
    ],
)
def test_a_gateway_without_a_service_is_probed_at_its_address(name, status, expected):
    text = f"[{{class: istio, gateway: istio-system/{name}, proxy-protocol-enabled: true}}]"
    cluster = start(gateway(status=status), config_map("config-gateway", external_gateways=text))
    cluster.settle(rule(path("app")))
    set_accepted(cluster)
    cluster.edit(rule(path("app")))
    cluster.step(passed=True)
    assert (cluster.ready["status"], cluster.ready.get("reason")) == expected
    assert cluster.probes[0].addresses == (("10.0.0.1",) if status else ())
    assert cluster.probes[0].proxy_protocol


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[{gateway: a/b}]", "external-gateways[0]: Object missing required field class"),
        ("[{class: c, gateway: b}]", "external-gateways[0].gateway: 'b' must name a Gateway"),
        ("[{class: c, gateway: a/b}, {class: c, gateway: a/c}]", "only one is supported"),
        ("[{", "config-gateway: external-gateways: while parsing"),
    ],
)
def test_an_invalid_configuration_keeps_the_routes(text, message):
    cluster = start()
    cluster.settle(rule(path("app")))
    cluster.store(config_map("config-gateway", external_gateways=text))
    cluster.step()
    assert message in cluster.ready["message"]
    assert send(cluster) == "app"


@pytest.mark.parametrize(
    ("headers", "reason"),
    [({"X-Empty": ""}, "InvalidRoute"), ({f"X-{n}": "1" for n in range(17)}, "RouteLimitExceeded")],
)
def test_headers_that_the_crd_refuses_keep_the_stored_route(headers, reason):
    cluster = start()
    cluster.settle(rule(path("old")))
    cluster.settle(rule(path("old", appendHeaders=headers), path("new", "/new")))
    assert (cluster.ready["reason"], send(cluster, f"{HOST}/new")) == (reason, "old")
