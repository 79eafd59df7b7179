"""`check` reports the hosts that no certificate covers, and no command prints a private key."""

import base64
import json

import pytest
import yaml

from tests import tiers
from tests.builders import annotate
from tests.cli.cli_runner import run
from tests.tls import Authority
from tests.unit.plan.checks.objects import config, gateway, obj, runtime
from tests.unit.plan.simulate.simulation import canaries, service

CA = Authority()
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
TAGGED = annotate(service(canary=canaries(10)), TAGS)
HOSTS = ("iris-team-a.example.com", "iris-predictor-team-a.example.com")
TAG_HOSTS = "c0-iris-predictor-team-a.example.com, stable-iris-predictor-team-a.example.com"
HTTPS = {"port": 443, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}}


def istio_gateway(*hosts):
    port = {"name": "https", "number": 443, "protocol": "HTTPS"}
    server = {
        "port": port,
        "hosts": list(hosts),
        "tls": {"mode": "SIMPLE", "credentialName": "tls"},
    }
    spec = {"selector": {"istio": "ingress"}, "servers": [server]}
    pods = {"selector": {"istio": "ingress", "app": "gateway"}, "ports": [{"port": 443}]}
    return [
        obj(
            "networking.istio.io/v1",
            "Gateway",
            "knative-ingress-gateway",
            "knative-serving",
            spec=spec,
        ),
        obj("v1", "Service", "ingress", "kserve", spec=pods),
    ]


GATEWAYS = {
    "gateway_api": [config(), gateway(**HTTPS)],
    "istio": [config(), *istio_gateway("*")],
    "envoy": [config(gatewayCertificates=["kserve/tls"])],
}


@pytest.fixture
def check(tmp_path):
    def run_check(objects, provider):
        path = tmp_path / "input.yaml"
        path.write_text(yaml.safe_dump_all([*objects, runtime()]))
        return list_messages("-f", path, "--against", "none", "--provider", provider)

    return run_check


def list_messages(*arguments):
    findings = json.loads(run("check", *arguments, "--assume", "ready", "-o", "json").out)[
        "findings"
    ]
    return [item["message"] for item in findings if item["code"].startswith("IC58")]


@pytest.mark.parametrize("provider", tiers.sample(GATEWAYS))
def test_tag_hosts_need_a_certificate_too(check, provider):
    exact = CA.issue_secret("kserve", "tls", *HOSTS)
    (message,) = check([*GATEWAYS[provider], exact, TAGGED], provider)
    assert message.endswith(f"covers {TAG_HOSTS}")
    wildcard = CA.issue_secret("kserve", "tls", "*.example.com")
    assert check([*GATEWAYS[provider], wildcard, TAGGED], provider) == []


def test_a_wildcard_covers_one_label_of_knative_hosts(check):
    predictor = {**service()["spec"]["predictor"], "canaryTrafficPercent": 10}
    model = annotate(service("Knative", predictor=predictor), TAGS)
    (message,) = check(
        [*GATEWAYS["istio"], CA.issue_secret("kserve", "tls", "*.example.com"), model], "istio"
    )
    assert "iris.team-a.example.com" in message
    assert "latest-iris-predictor.team-a.example.com" in message
    secret = CA.issue_secret("kserve", "tls", "*.team-a.example.com")
    assert check([*GATEWAYS["istio"], secret, model], "istio") == []


def test_without_the_secret_only_listener_hosts_are_compared(check):
    assert check([*GATEWAYS["gateway_api"], TAGGED], "gateway_api") == []
    (message,) = check([config(), *istio_gateway(*HOSTS), TAGGED], "istio")
    assert message.endswith(TAG_HOSTS)


def test_a_cert_manager_certificate_stands_for_its_secret(check):
    spec = {"secretName": "tls", "dnsNames": list(HOSTS)}
    certificate = obj("cert-manager.io/v1", "Certificate", "models", "kserve", spec=spec)
    (message,) = check([*GATEWAYS["gateway_api"], certificate, TAGGED], "gateway_api")
    assert message.endswith(TAG_HOSTS)


def test_a_plain_gateway_is_reported_only_if_it_redirects(check):
    assert check([config(urlScheme="https"), gateway(), service()], "gateway_api") == []
    messages = check([config(httpsRedirect=True), service()], "envoy")
    assert ["no certificate" in messages[0], "only redirects" in messages[1]] == [True, True]


@pytest.mark.parametrize("provider", GATEWAYS)
def test_an_expired_certificate_is_reported_before_any_service_exists(check, provider):
    expired = CA.issue_secret("kserve", "tls", "*.example.com", days=-2)
    (message,) = check([*GATEWAYS[provider], expired], provider)
    assert "its certificate expired on 20" in message


@pytest.mark.parametrize("is_managed", [False, True])
def test_a_certificate_is_reported_two_weeks_before_it_expires(check, is_managed):
    spec = {"secretName": "tls", "dnsNames": ["*.example.com"]}
    issuer = [obj("cert-manager.io/v1", "Certificate", "models", "kserve", spec=spec)] * is_managed
    for days, count in ((13, 1), (15, 0)):
        secret = CA.issue_secret("kserve", "tls", "*.example.com", days=days)
        messages = check([*GATEWAYS["envoy"], *issuer, secret], "envoy")
        assert ["its certificate expires on 20" in text for text in messages] == [True] * count


def test_a_secret_annotation_with_a_namespace_is_reported(check):
    model = annotate(service(), {"serving.kserve.io/ingress-tls-secret": "kserve/tls"})
    (message,) = check([config(), model], "envoy")
    assert message.endswith("'kserve/tls' is not the name of a Secret in namespace team-a")


def test_a_missing_gateway_secret_is_reported_before_any_service_exists(api, tmp_path):
    api.manifests += GATEWAYS["envoy"]
    flags = ("--kubeconfig", api.kubeconfig(tmp_path / "config"), "--provider", "envoy")
    assert list_messages(*flags) == ["the Secret cannot serve HTTPS: it does not exist"]


def test_only_referenced_secrets_are_read_from_a_cluster(api, tmp_path):
    flags = ("--kubeconfig", api.kubeconfig(tmp_path / "config"), "--provider", "gateway_api")
    api.manifests += [*GATEWAYS["gateway_api"], TAGGED, runtime()]
    api.manifests.append(CA.issue_secret("kserve", "other", "a.io"))
    assert list_messages(*flags) == ["the Secret cannot serve HTTPS: it does not exist"]
    api.manifests.append(CA.issue_secret("kserve", "tls", "a.io"))
    assert HOSTS[0] in list_messages(*flags)[0]
    reads = {path.partition("&")[0] for _, path, _ in api.requests if "/secrets" in path}
    assert reads == {"/api/v1/namespaces/kserve/secrets?fieldSelector=metadata.name%3Dtls"}
    api.errors["secrets"] = 403
    assert list_messages(*flags) == []


@pytest.mark.parametrize("provider", tiers.sample(["envoy", "istio"]))
@pytest.mark.parametrize(
    "command",
    [
        "check -o json",
        "render",
        "preview -o yaml",
        "preview -o json --show-all",
        "preview -o html",
        "get secrets -A -o yaml",
        "describe secret/tls -n kserve",
        "explain https://iris-team-a.example.com/ -o json",
    ],
)
def test_no_command_prints_the_key(tmp_path, command, provider):
    secret = CA.issue_secret("kserve", "tls", "*.example.com")
    path = tmp_path / "input.yaml"
    path.write_text(yaml.safe_dump_all([*GATEWAYS[provider], secret, TAGGED, runtime()]))
    offline = () if command == "render" else ("--against", "none")
    done = run(*command.split(), "-f", path, *offline, "--provider", provider)
    assert done.code != 2 or "secret" in command, done.err
    encoded = secret["data"]["tls.key"]
    for fragment in (encoded[80:120], base64.b64decode(encoded).decode().splitlines()[2]):
        assert fragment not in done.out + done.err
