"""KIngresses served by the Contour provider."""

import json

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import HTTP_PROXY, KNATIVE_INGRESS
from ingressctl.providers.contour.knative import adapter, labels
from tests.cli.cli_runner import run
from tests.unit.providers.kingress_cluster import (
    HOST,
    KIngressCluster,
    config_map,
    local_rule,
    path,
    rule,
    tls,
)
from tests.unit.providers.objects import get_destination, route_request

CHALLENGE = "/.well-known/acme-challenge/token"


def start(*objects, **options):
    return KIngressCluster("contour", *objects, **options)


def service(name, *ports):
    spec = {"ports": [{"name": port, "port": 80} for port in ports]}
    metadata = {"namespace": "shop", "name": name}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def hosts_pass(key, _):
    return key == adapter.HOSTS_KEY


def set_status(cluster, **status):
    cluster.store(*({**proxy, "status": status} for proxy in cluster.snapshot.list(HTTP_PROXY)))


def send(cluster, url=HOST, entry="contour-external", **request):
    return get_destination(route_request(cluster.table, entry, url, **request))


def find_child(cluster):
    children = (obj for obj in cluster.snapshot.list(KNATIVE_INGRESS) if ref_of(obj) != cluster.ref)
    return next(children, None)


def list_probed(cluster):
    rules = find_child(cluster)["spec"]["rules"]
    return [(item["hosts"][0].partition(".")[0], item["visibility"]) for item in rules]


def begin_update(cluster, before, after):
    cluster.settle(*before)
    set_status(cluster, currentStatus="valid")
    cluster.edit(*after)
    cluster.step(hosts_pass)


@pytest.mark.parametrize("suffixes", [None, ["example.com"]], ids=["no tenants", "tenants"])
def test_traffic_moves_only_after_the_child_is_ready(suffixes):
    tenants = [{"namespaces": ["shop"], "hostSuffixes": suffixes}] if suffixes else []
    settings = config_map("inferenceservice-config", ingress=json.dumps({"tenants": tenants}))
    settings["metadata"]["namespace"] = "kserve"
    cluster = start(settings)
    begin_update(cluster, [rule(path("old"))], [rule(path("new"))])
    assert (send(cluster), cluster.ready["reason"]) == ("old", "EndpointsNotReady")
    assert list_probed(cluster) == [("new", "ExternalIP"), ("old", "ExternalIP")]
    cluster.step(hosts_pass, ref_of(find_child(cluster)))
    cluster.step()
    assert (send(cluster), cluster.ready["status"]) == ("new", "Unknown")
    assert find_child(cluster)
    cluster.step(hosts_pass)
    assert (find_child(cluster), cluster.ready["status"]) == (None, "True")


def test_a_service_that_becomes_private_keeps_only_its_local_hosts_while_it_waits():
    cluster = start()
    begin_update(cluster, [rule(path("old")), local_rule(path("old"))], [local_rule(path("new"))])
    assert send(cluster) == 404
    for host in ("app.shop", "app.shop.svc", "app.shop.svc.cluster.local"):
        assert send(cluster, host, "contour-internal") == "old"
    assert list_probed(cluster) == [("new", "ClusterLocal"), ("old", "ClusterLocal")]


@pytest.mark.parametrize(("compat", "probed"), [("better", ["api", "app"]), ("kserve", ["app"])])
def test_which_backends_the_child_probes(compat, probed):
    cluster = start(*(service(name) for name in ("solver", "api", "app", "deleted")), compat=compat)
    cluster.settle(rule(path("deleted")))
    set_status(cluster, currentStatus="valid")
    cluster.snapshot = cluster.snapshot.overlay((), without=[ref_of(service("deleted"))])
    cluster.edit(rule(path("solver", CHALLENGE), path("api", "/api"), path("app")))
    cluster.step()
    assert [name for name, _ in list_probed(cluster)] == probed


@pytest.mark.parametrize(("compat", "challenge"), [("better", "solver"), ("kserve", 301)])
def test_redirect_and_retries(compat, challenge):
    cluster = start(compat=compat)
    cluster.settle(
        rule(path("solver", CHALLENGE), path("app")), tls=[tls(HOST)], httpOption="Redirected"
    )
    assert (send(cluster, port=80), send(cluster, HOST + CHALLENGE, port=80)) == (301, challenge)
    assert ("'reset'" in repr(cluster.snapshot.list(HTTP_PROXY))) == (compat == "kserve")
    cluster.edit(rule(path("app")), tls=[tls(HOST)], httpOption="Redirected")
    cluster.step()
    cluster.step(ref=ref_of(find_child(cluster)))
    assert [(probe.scheme, probe.port) for probe in cluster.probes] == [("https", 443)]


@pytest.mark.parametrize(("compat", "ports"), [("better", [80, 443]), ("kserve", [80])])
def test_a_host_with_a_certificate_is_also_probed_over_https(compat, ports):
    cluster = start(compat=compat)
    cluster.settle(rule(path("app")), tls=[tls(HOST)])
    cluster.edit(rule(path("app")), tls=[tls(HOST)])
    cluster.step()
    cluster.step(passed=True, ref=ref_of(find_child(cluster)))
    cluster.step()
    assert [probe.port for probe in cluster.probes] == ports
    assert [probe.port for probe in cluster.probes if probe.key == adapter.HOSTS_KEY] == [80]


@pytest.mark.parametrize(("compat", "protocol"), [("better", "h2"), ("kserve", "tls")])
def test_internal_tls_with_a_late_http2_port(compat, protocol):
    network = config_map("config-network", system_internal_tls="Enabled")
    cluster = start(network, service("app", "https", "http2"), compat=compat)
    cluster.settle(rule(path("app")))
    assert (
        cluster.snapshot.list(HTTP_PROXY)[0]["spec"]["routes"][0]["services"][0]["protocol"]
        == protocol
    )


@pytest.mark.parametrize(("port", "protocol"), [("http", None), ("http2", "h2c")])
def test_a_domain_mapping_uses_the_protocol_of_its_service(port, protocol):
    mapping = path("app", rewriteHost="app.shop.svc.cluster.local")
    mapping["splits"][0]["appendHeaders"] = {"K-Original-Host": HOST}
    cluster = start(service("app", port))
    cluster.settle(rule(mapping))
    (proxy,) = cluster.snapshot.list(HTTP_PROXY)
    assert {route["services"][0].get("protocol") for route in proxy["spec"]["routes"]} == {protocol}


def test_rules_with_the_same_host_are_merged_and_the_first_wins():
    cluster = start()
    cluster.settle(rule(path("first")), rule(path("api", "/api"), path("second")))
    assert (send(cluster), send(cluster, f"{HOST}/api")) == ("first", "api")


def test_an_empty_header_value_does_not_match_everything():
    cluster = start()
    cluster.settle(rule(path("empty", headers={"x": {"exact": ""}}), path("app")))
    assert (send(cluster), send(cluster, headers={"x": ""})) == ("app", "empty")


def test_a_proxy_with_an_older_name_is_updated_instead_of_duplicated():
    cluster = start()
    cluster.settle(rule(path("old")))
    (proxy,) = cluster.snapshot.list(HTTP_PROXY)
    renamed = {**proxy, "metadata": {**proxy["metadata"], "name": "legacy"}}
    cluster.snapshot = cluster.snapshot.overlay([renamed], without=[ref_of(proxy)])
    cluster.settle(rule(path("new")))
    assert [ref_of(obj).name for obj in cluster.snapshot.list(HTTP_PROXY)] == ["legacy"]
    assert send(cluster) == "new"


def test_a_missing_service_keeps_the_proxies():
    cluster = start(service("old"))
    cluster.settle(rule(path("old")))
    cluster.settle(rule(path("new")))
    assert (send(cluster), cluster.ready["reason"]) == ("old", "ServiceNotFound")


def test_the_reason_for_a_rejected_proxy_is_in_the_status():
    cluster = start(annotations={labels.EXTENSION_SERVICE: "auth"})
    cluster.settle(rule(path("app")))
    assert cluster.codes == ["IC4602"]
    errors = [{"reason": "AuthNotPermitted", "message": "requires TLS"}]
    set_status(cluster, conditions=[{"type": "Valid", "status": "False", "errors": errors}])
    cluster.step()
    assert cluster.ready["reason"] == "AuthNotPermitted"


@pytest.mark.parametrize(
    ("data", "message"),
    [
        ({"visibility": "ExternalIP: {class: a, service: a/b}"}, "required field ClusterLocal"),
        ({"default_tls_secret": "cert"}, "default-tls-secret: 'cert' must name a Secret"),
        ({"timeout_policy_idle": "soon"}, "timeout-policy-idle: 'soon' is not a duration"),
        ({"cors_policy": "{allowOrigin: [a], allowMethods: [G T]}"}, "cors-policy.allowMethods[0]"),
        ({"cors_policy": "{allowOrigin: [a], allowMethods: [GET], maxAge: 5}"}, "maxAge: '5'"),
    ],
)
def test_an_invalid_configuration_keeps_the_proxies(data, message):
    cluster = start()
    cluster.settle(rule(path("app")))
    cluster.store(config_map("config-contour", **data))
    cluster.step()
    assert message in cluster.ready["message"]
    assert send(cluster) == "app"


def start_with_authorization(compat):
    cluster = start(compat=compat, annotations={labels.EXTENSION_SERVICE: "auth"})
    cluster.edit(rule(path("v1")), tls=[tls(HOST)])
    cluster.step(hosts_pass)
    return cluster


def test_authorization_skips_the_endpoint_probe_that_contour_would_reject():
    cluster = start_with_authorization("better")
    (proxy,) = cluster.snapshot.list(HTTP_PROXY)
    assert proxy["spec"]["virtualhost"]["authorization"] == {"extensionRef": {"name": "auth"}}
    assert find_child(cluster) is None
    assert cluster.ready["status"] == "True"


def test_a_simulation_of_net_contour_stays_stuck_on_the_rejected_endpoint_probe():
    cluster = start_with_authorization("kserve")
    cluster.step(passed=True)
    assert cluster.result.changes.is_empty
    assert cluster.ready["reason"] == "EndpointsNotReady"


def test_preview_of_a_cluster_that_is_stuck_on_the_endpoint_probe_shows_no_change(tmp_path):
    cluster = start_with_authorization("kserve")
    child = find_child(cluster)
    cluster.store({**child, "metadata": {**child["metadata"], "uid": "child", "generation": 1}})
    cluster.step(ref=ref_of(child))
    for name, objects in (
        ("all", cluster.snapshot),
        ("input", cluster.snapshot.list(KNATIVE_INGRESS)),
    ):
        dump = {"apiVersion": "v1", "kind": "List", "items": list(objects)}
        (tmp_path / name).mkdir()
        (tmp_path / name / "dump.json").write_text(json.dumps(dump))
    source = "-f", tmp_path / "input", "--against", tmp_path / "all"
    output = run("preview", *source, "--compat=kserve").out
    assert "0 to create, 0 to change, 0 to remove" in output
