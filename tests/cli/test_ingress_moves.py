"""Every command knows what Ingress annotations protect, and what a move does to the old address."""

import json
import re

import pytest
import yaml

from ingressctl.api.annotations.keys import WAIVE_INGRESS_PROTECTION
from tests.cli import cli_runner
from tests.repros.folders import REPROS

NGINX = "nginx.ingress.kubernetes.io/"
LOGIN, WAIVER = {f"{NGINX}auth-url": "https://login"}, {WAIVE_INGRESS_PROTECTION: "true"}
BOTH, MOVED = {"additionalProviders": ["gateway_api"]}, {"enableGatewayApi": True}
OPENS, WITHHELD, UNENFORCED, PARTIAL = "IC8010", "IC8013", "IC8014", "IC8041"
IGNORED, LEAVES = "IC1165", "IC3510"
POLICY = {
    "apiVersion": "gateway.envoyproxy.io/v1alpha1",
    "kind": "SecurityPolicy",
    "metadata": {"name": "login", "namespace": "edge"},
    "spec": {
        "targetRefs": [{"group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "public"}],
        "basicAuth": {"users": {"name": "users"}},
    },
}


def build(annotations=(), controller="k8s.io/ingress-nginx", **ingress):
    text = (REPROS["old-address-stops-silently"] / "base/all.yaml").read_text()
    config, ingress_class, gateway, service = yaml.safe_load_all(text)
    settings = json.loads(config["data"]["ingress"]) | {"kserveIngressGateway": "edge/public"}
    config["data"]["ingress"] = json.dumps(settings | ingress)
    ingress_class["spec"]["controller"] = controller
    service["metadata"]["annotations"].update(annotations)
    return [config, ingress_class, gateway, service]


@pytest.fixture
def run(tmp_path):
    def run(command, before, after, setup="ingressctl"):
        (tmp_path / "all.yaml").write_text(yaml.safe_dump_all(before))
        flags = ("-f", "-", "--against", tmp_path, "--setup", setup)
        result = cli_runner.run(*command.split(), *flags, stdin=yaml.safe_dump_all(after).encode())
        return " ".join((result.out + result.err).split())

    return run


def list_warnings(output):
    return set(re.findall(r"(?:warning|error) \[(IC\d+)\]", output.partition("fixed by")[0]))


@pytest.mark.parametrize(
    ("controller", "annotations", "is_protective"),
    [
        ("k8s.io/ingress-nginx", {f"{NGINX}whitelist-source-range": "10.0.0.0/8"}, True),
        ("k8s.io/ingress-nginx", {f"{NGINX}whitelist-source-range": "0.0.0.0/0"}, False),
        ("k8s.io/ingress-nginx", {f"{NGINX}auth-tls-secret": "shop/ca"}, True),
        ("k8s.io/ingress-nginx", {f"{NGINX}server-snippet": "deny all;"}, True),
        ("k8s.io/ingress-nginx", {f"{NGINX}server-snippet": "gzip on;"}, False),
        ("ingress.k8s.aws/alb", {"alb.ingress.kubernetes.io/auth-type": "oidc"}, True),
        ("ingress.k8s.aws/alb", {"alb.ingress.kubernetes.io/auth-type": "none"}, False),
        ("ingress-controllers.konghq.com/kong", {"konghq.com/plugins": "key-auth"}, True),
        ("example.com/renamed", LOGIN, True),
    ],
)
def test_only_a_protection_keeps_the_ingress(run, controller, annotations, is_protective):
    before = build(annotations, controller)
    moved = list_warnings(run("check", before, build(annotations, controller, **MOVED)))
    assert moved == ({WITHHELD} if is_protective else {LEAVES, IGNORED})
    assert (OPENS in run("check", before, build({}, controller))) == is_protective


def test_a_waiver_is_reported_unless_the_new_gateway_has_a_policy(run):
    after = build(LOGIN | WAIVER, **BOTH)
    assert list_warnings(run("check", build(LOGIN), after)) == {OPENS, PARTIAL}
    assert not list_warnings(run("check", [*build(LOGIN), POLICY], [*after, POLICY]))


def test_a_tenant_cannot_waive_what_it_may_not_override(run):
    tenants = [{"namespaces": ["shop"], "allowedAnnotations": []}]
    settings = {"ingressAnnotations": LOGIN, "tenants": tenants}
    assert WITHHELD in run("check", build(**settings), build(WAIVER, **settings, **MOVED))


def test_kserve_opens_the_service_and_ingressctl_beside_it_does_not(run):
    before, after = build(LOGIN), build(LOGIN, **MOVED)
    assert list_warnings(run("check", before, after, "kserve")) >= {OPENS, UNENFORCED}
    assert list_warnings(run("check", before, after, "beside")) == {WITHHELD}


def test_describe_names_the_ingress(run):
    assert "behind Ingress shop/fraud" in run(
        "describe isvc/fraud -n shop", build(LOGIN), build(LOGIN)
    )


def test_only_dropping_a_provider_takes_hosts_from_a_gateway(run):
    assert not list_warnings(run("check", build(), build(**BOTH)))
    assert LEAVES in run("preview", build(**BOTH), build(**MOVED))


def test_correcting_a_mistyped_gateway_leaves_no_address(run):
    before = build(**BOTH, kserveIngressGateway="edge/typo")
    assert not list_warnings(run("check", before, build(**BOTH)))


@pytest.mark.parametrize("gateway", ["edge/typo", "elsewhere/public"])
def test_only_the_routes_own_policy_follows_it_to_an_unknown_gateway(run, gateway):
    selector = {"kind": "HTTPRoute", "matchLabels": {"serving.kserve.io/inferenceservice": "fraud"}}
    own = POLICY | {
        "metadata": {"name": "login", "namespace": "shop"},
        "spec": {"targetSelectors": [selector], "basicAuth": POLICY["spec"]["basicAuth"]},
    }
    before, after = build(**MOVED), build(**MOVED, kserveIngressGateway=gateway)
    assert OPENS not in list_warnings(run("check", [*before, own], [*after, own]))
    assert OPENS in list_warnings(run("check", [*before, POLICY], [*after, POLICY]))


def test_a_gateway_that_may_exist_outside_the_input_has_an_address(run):
    before = build(**BOTH, kserveIngressGateway="elsewhere/public")
    assert LEAVES in list_warnings(run("check", before, build(**BOTH)))


def test_preview_shows_a_canary_that_wakes_at_the_added_gateway(run):
    before, after = build(), build(**BOTH)
    for spec in (before[-1]["spec"], after[-1]["spec"]):
        spec["canary"] = [{"trafficPercent": 30, "predictor": {"name": "v2", **spec["predictor"]}}]
    assert re.search("weight at edge/public: .* 0% -> 30%", run("preview -o human", before, after))


def test_one_finding_lists_the_ignored_annotations(run):
    annotations = {f"{NGINX}limit-rps": "5", "cert-manager.io/cluster-issuer": "acme"}
    assert IGNORED not in run("check", build(), build(annotations))
    output = run("check", build(annotations), build(annotations, **BOTH))
    assert output.count(f"[{IGNORED}]") == 1
    assert "cluster-issuer (use a certificate on the gateway)" in output
    assert "limit-rps (use ingressctl.dev/rate-limit)" in output


def build_with_istio(provider, *additional):
    """As with the chart, Istio's Gateway has the same name as the other one."""
    server = {"hosts": ["*"], "port": {"name": "http", "number": 80, "protocol": "HTTP"}}
    gateway = {
        "apiVersion": "networking.istio.io/v1",
        "kind": "Gateway",
        "metadata": {"name": "public", "namespace": "edge"},
        "spec": {"selector": {"istio": "ingressgateway"}, "servers": [server]},
    }
    settings = {"provider": {"Standard": provider}, "additionalProviders": additional}
    return [*build(ingressGateway="edge/public", **settings), gateway]


@pytest.mark.parametrize(("old", "new"), [("istio", "gateway_api"), ("gateway_api", "istio")])
def test_gateways_of_the_same_name_are_different_addresses(run, old, new):
    assert not list_warnings(run("check", build_with_istio(old), build_with_istio(old, new)))
    output = run("check", build_with_istio(new, old), build_with_istio(new))
    assert f"stop answering at the address of edge/public ({old})" in output


def test_istios_policy_does_not_cover_a_gateway_of_the_same_name(run):
    rule = {"from": [{"source": {"requestPrincipals": ["*"]}}]}
    policy = {
        "apiVersion": "security.istio.io/v1",
        "kind": "AuthorizationPolicy",
        "metadata": {"name": "login", "namespace": "istio-system"},
        "spec": {"selector": {"matchLabels": {"istio": "ingressgateway"}}, "rules": [rule]},
    }
    before, after = build_with_istio("istio"), build_with_istio("istio", "gateway_api")
    assert list_warnings(run("check", [*before, policy], [*after, policy])) >= {OPENS, PARTIAL}
