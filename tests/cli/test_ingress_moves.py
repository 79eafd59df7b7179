"""Every command knows what Ingress annotations protect, and what a move does to the old address."""

import json
import re

import pytest
import yaml

from ingressctl.api.annotations.keys import WAIVE_GATEWAY_PROTECTION, WAIVE_INGRESS_PROTECTION
from tests.cli import cli_runner
from tests.repros.folders import REPROS

NGINX = "nginx.ingress.kubernetes.io/"
LOGIN, WAIVER = {f"{NGINX}auth-url": "https://login"}, {WAIVE_INGRESS_PROTECTION: "true"}
BOTH, MOVED = {"additionalProviders": ["gateway_api"]}, {"enableGatewayApi": True}
OPENS, WITHHELD, UNENFORCED, PARTIAL = "IC8010", "IC8013", "IC8014", "IC8041"
IGNORED, LEAVES = "IC1165", "IC3510"
UNSERVED, NO_HTTPS, SETTINGS, NOT_CHECKED = "IC4901", "IC4905", "IC4906", "IC4907"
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


@pytest.mark.parametrize(
    ("controller", "key", "is_held"),
    [
        ("k8s.io/ingress-nginx", f"{NGINX}future-feature", True),
        ("k8s.io/ingress-nginx", "example.org/require-sso", True),
        ("k8s.io/ingress-nginx", "example.org/tier", False),
        ("k8s.io/ingress-nginx", "vault.hashicorp.com/auth-path", False),
        ("zalando.org/skipper", "zalando.org/skipper-filter", True),
        ("acme.example/edge", "acme.example/shield", True),
        ("acme.example/edge", "acme.example/read-timeout", False),
        ("acme.example/edge", "example.org/owner", False),
    ],
)
def test_an_unknown_annotation_holds_back_a_move(run, controller, key, is_held):
    before, after = (build({key: "x"}, controller, **stage) for stage in ({}, BOTH))
    assert (WITHHELD in run("check", before, after)) == is_held
    waived = build({key: "x"} | WAIVER, controller, **BOTH)
    assert WITHHELD not in run("check", before, waived)


def test_a_new_service_with_an_unknown_annotation_gets_its_route(run):
    *platform, service = build({f"{NGINX}future-feature": "x"}, **MOVED)
    output = run("render", platform, [service])
    assert "kind: HTTPRoute" in output
    assert list_warnings(output) == {UNENFORCED}


@pytest.mark.parametrize(
    ("implementation", "expected"), [("kong", set()), ("envoy-gateway", {WITHHELD})]
)
def test_only_kongs_gateway_enforces_its_plugins(run, implementation, expected):
    annotations = {"konghq.com/plugins": "key-auth"}
    *platform, service = build(annotations, **MOVED, gatewayImplementation=implementation)
    assert list_warnings(run("render", platform, [service])) & {WITHHELD, UNENFORCED} == expected


def test_every_move_says_once_what_is_not_checked(run):
    output = run("preview -o human", build(), build(**BOTH))
    assert output.count(f"[{NOT_CHECKED}]") == 1
    assert "ingressctl probe" in output
    assert NOT_CHECKED not in run("preview -o human", build(**BOTH), build(**BOTH))


def test_the_controllers_config_map_counts_unless_the_new_gateway_has_a_policy(run):
    def check(data, *objects):
        metadata = {"name": "ingress-nginx-controller", "namespace": "ingress-nginx"}
        config_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
        return run("check", [*build(), config_map, *objects], build(**BOTH))

    assert SETTINGS in check({"whitelist-source-range": "10.0.0.0/8"})
    assert SETTINGS in check({"future-setting": "on"})
    assert SETTINGS not in check({"proxy-body-size": "0", "allow-snippet-annotations": "true"})
    assert SETTINGS not in check({"global-auth-url": "https://login"}, POLICY)


@pytest.mark.parametrize("stage", [MOVED | {"additionalProviders": ["ingress"]}, {}])
def test_a_security_policy_holds_back_the_ingress(run, stage):
    def check(annotations):
        return run("check", [*build(**MOVED), POLICY], build(annotations, **stage))

    assert WITHHELD in check({})
    assert OPENS not in check({})
    assert WITHHELD in check(WAIVER), "the waiver of the way there is often left behind"
    assert WITHHELD not in check(LOGIN | WAIVER)
    assert OPENS in check({WAIVE_GATEWAY_PROTECTION: "true"})


def test_a_policy_for_some_paths_is_compared(run):
    operation = {"methods": ["POST"], "paths": ["/metrics", "/v2/repository/*"]}
    policy = {
        "apiVersion": "security.istio.io/v1",
        "kind": "AuthorizationPolicy",
        "metadata": {"name": "deny", "namespace": "istio-system"},
        "spec": {
            "selector": {"matchLabels": {"istio": "ingressgateway"}},
            "action": "DENY",
            "rules": [{"to": [{"operation": operation}]}],
        },
    }
    before, after = build_with_istio("istio"), build_with_istio("istio", "gateway_api")
    output = run("preview -o human", [*before, policy], after)
    assert re.search(
        rf"\[{OPENS}\].* not behind AuthorizationPolicy istio-system/deny", output.replace("(", " ")
    )
    assert OPENS not in run("check", [*build(), policy], build(**BOTH)), "nginx does not read it"


def build_with_https(*, has_listener, is_resolved=True, **ingress):
    objects = build(ingressTLSSecretName="site", **ingress)
    gateway = objects[2]
    if has_listener:
        tls = {"certificateRefs": [{"name": "site"}]}
        https = {"name": "https", "port": 443, "protocol": "HTTPS", "tls": tls}
        gateway["spec"]["listeners"].append(gateway["spec"]["listeners"][0] | https)
        condition = {"type": "ResolvedRefs", "status": str(is_resolved)}
        gateway["status"] = {"listeners": [{"name": "https", "conditions": [condition]}]}
    return objects


@pytest.mark.parametrize(
    ("gateway", "settings", "lost", "is_ready"),
    [
        ({"has_listener": False}, {}, "HTTPS", False),
        ({"has_listener": True, "is_resolved": False}, {}, "HTTPS", False),
        ({"has_listener": True}, {}, "the redirect to HTTPS", True),
        ({"has_listener": True}, {"httpsRedirect": True}, "", True),
    ],
)
def test_a_move_keeps_https_and_its_redirect(run, gateway, settings, lost, is_ready):
    before, after = build_with_https(**gateway), build_with_https(**gateway, **settings, **BOTH)
    output = run("preview -o human", before, after)
    assert re.findall(rf"\[{NO_HTTPS}\].*? without (.*?HTTPS)", output) == [lost] * bool(lost)
    assert (UNSERVED not in output) == is_ready
    assert "IC4001" not in output, "the Ingress redirects too"
    assert "no certificate of gateway nginx" not in output


@pytest.mark.parametrize(
    ("key", "settings"),
    [
        ("haproxy.router.openshift.io/ip_allowlist", {"provider": {"Standard": "openshift"}}),
        ("konghq.com/plugins", MOVED | {"gatewayImplementation": "kong"}),
    ],
)
def test_an_annotation_also_protects_other_kinds_of_route(run, key, settings):
    before = build({key: "office"}, **settings)
    after = build({key: "office"}, **settings, additionalProviders=["istio"])
    assert WITHHELD not in run("check", before, before)
    output = run("check", before, after)
    assert re.findall(r"(provider \w+) gets no public route", output)[0] == "provider istio"
    assert "provider openshift gets" not in output
