"""Edits of single repros, which show where each finding applies and that its remedy removes it."""

import shutil
from pathlib import Path

import pytest
import yaml

from tests.cli.cli_runner import run

KOURIER = "kourier.ingress.networking.knative.dev"


@pytest.fixture
def vary(tmp_path, monkeypatch):
    """Return a function that runs a repro after one replacement in its input or its arguments."""

    def run_edited(name, old, new):
        (folder,) = Path(__file__).parent.glob(f"*/{name}")
        shutil.copytree(folder, tmp_path, dirs_exist_ok=True)
        monkeypatch.chdir(tmp_path)
        args = [str(word) for word in yaml.safe_load(Path("case.yaml").read_text())["args"]]
        text = Path("input.yaml").read_text()
        assert old in text or old in args
        Path("input.yaml").write_text(text.replace(old, new, 1))
        done = run(*(new if word == old else word for word in args))
        assert done.code != 2, done.err
        return done.out + done.err

    return run_edited


@pytest.mark.parametrize(
    ("old", "new", "is_reported"),
    [
        ('"urlScheme"', '"httpsRedirect": true, "urlScheme"', False),
        ("from: All", "from: Same", False),
        ("  rules:", "  hostnames: ['*.other.test']\n  rules:", False),
        ("  rules:", "  hostnames: ['*.example.com']\n  rules:", True),
        ("  - filters:", "  - matches: [{path: {value: /login}}]\n    filters:", False),
    ],
)
def test_a_redirect_is_bypassed_only_if_it_was_meant_for_the_model(vary, old, new, is_reported):
    assert ("[IC5807]" in vary("model-bypasses-https-redirect", old, new)) == is_reported


@pytest.mark.parametrize(
    ("old", "new", "is_reported"),
    [
        ("  config:", f"  config:\n    network: {{ingress-class: {KOURIER}}}", False),
        ("  config:", f"  config:\n    network: {{ingress.class: {KOURIER}}}", False),
        ("  config:", "    istio: {enabled: true}\n  config:", False),
        ("enabled: true", "enabled: false", False),
        ("kourier:", "contour:", True),
    ],
)
def test_the_operator_must_install_the_selected_layer(vary, old, new, is_reported):
    assert ("IC2510" in vary("operator-class-not-installed", old, new)) == is_reported


@pytest.mark.parametrize(
    ("old", "new", "is_reported"),
    [
        ('"ingressDomain"', '"disableIstioVirtualHost": true, "ingressDomain"', False),
        ("kourier.ingress", "gateway-api.ingress", False),
        ("kourier.ingress", "contour.ingress", True),
        ("ingress-class", "ingress.class", True),
    ],
)
def test_a_virtual_service_needs_routes_at_istios_local_gateway(vary, old, new, is_reported):
    assert ("IC2511" in vary("kourier-under-istio-route", old, new)) == is_reported


@pytest.mark.parametrize(
    ("name", "is_reported"),
    [
        ("canaryTrafficPercent", True),
        ("enable-cors", True),
        ("enable-served-by-header", False),
        ("model-author", False),
    ],
)
def test_only_invented_annotations_about_traffic_are_reported(vary, name, is_reported):
    assert ("IC1160" in vary("invented-kserve-annotation", "enable-auth", name)) == is_reported


@pytest.mark.parametrize(("release", "is_rejected"), [("0.17.1", False), ("0.18.0", True)])
def test_pythonpath_is_rejected_from_its_release_on(vary, release, is_rejected):
    assert ("IC1302" in vary("release-accepts-pythonpath", "0.15.2", release)) == is_rejected


def test_a_v2_sample_has_the_servers_model_name(vary):
    output = vary("sample-path-ignores-model-name", "args:", "protocolVersion: v2\n      args:")
    assert "/v2/models/churn/infer" in output


def test_describe_assumes_a_gateway_against_files_too(vary):
    assert "IC2502" not in vary("describe-drops-assumptions-b", "none", "input.yaml")


def test_openshift_ai_publishes_by_label_and_not_by_an_ingress(vary):
    output = vary("openshift-ai-route-follows-label-b", "networking.kserve.io/visibility", "tier")
    assert "set that label to publish it" in output


def test_openshift_ai_has_no_proxy_port_without_the_annotation(vary):
    assert "has no port 8443" in vary("openshift-ai-auth-proxy-b", "'true'", "'false'")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("protocol: HTTPS", "protocol: HTTPS\n    tls: {certificateRefs: [{name: wildcard}]}"),
        ("protocol: HTTPS", "protocol: HTTPS\n    hostname: other.test"),
        ("gateway.envoyproxy.io/gatewayclass-controller", "gateway.k8s.aws/alb"),
    ],
)
def test_a_listener_needs_a_secret_only_for_a_model_and_outside_a_cloud(vary, old, new):
    assert "IC5806" not in vary("https-listener-without-tls", old, new)
