"""`preview`, `explain` and `describe` while an administrator sets up HTTPS and tenant policies."""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.manifests import service, write
from tests.tls import Authority
from tests.unit.plan.checks.objects import config, gateway, runtime

SETTING = "inferenceservice-config.ingress"
TENANTS = [{"namespaces": ["*"], "hostSuffixes": ["{namespace}.example.com"]}]
HTTPS = {"port": 443, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}}


@pytest.fixture
def base(tmp_path):
    write(tmp_path / "base" / "all.yaml", config(), runtime(), service())
    return ("--against", tmp_path / "base", "--provider", "envoy", "--assume", "ready")


@pytest.fixture
def cluster(api, tmp_path):
    return ("--kubeconfig", api.kubeconfig(tmp_path / "config"), "--assume", "ready")


def test_a_setting_is_previewed_without_files(base):
    done = run(
        "preview", *base, "-o", "traffic", "--set", f"{SETTING}.tenants={json.dumps(TENANTS)}"
    )
    assert "Stops answering" in done.out
    assert "http://iris-lab.example.com/*" in done.out
    assert "--prune" not in done.err


def test_a_setting_is_previewed_on_a_cluster_without_files(api, cluster):
    api.manifests += [config(), runtime(), service()]
    done = run("preview", *cluster, "--set", f"{SETTING}.tenants={json.dumps(TENANTS)}")
    assert "may not use host iris-lab.example.com" in done.err


def test_pruning_still_needs_files(base):
    done = run("preview", *base, "--prune", "--set", f"{SETTING}.urlScheme=https")
    assert (done.code, "no input specified" in done.err) == (2, True)


def test_a_redirect_is_not_a_timeout_change(base):
    done = run("preview", *base, "-o", "traffic", "--set", f"{SETTING}.httpsRedirect=true")
    assert "redirect 308" in done.out
    assert "Timeout changes" not in done.out


def test_explain_names_the_policy_that_denies_a_host(api, cluster):
    api.manifests += [config(tenants=TENANTS), runtime(), service()]
    hint = "ingress.tenants keeps this host from InferenceService lab/iris"
    assert hint in run("explain", "http://iris-lab.example.com/", *cluster).out
    assert hint not in run("explain", "http://iris-lab.example.org/", *cluster).out


@pytest.mark.parametrize("provider", ["envoy", "gateway_api"])
def test_explain_checks_the_certificate_of_the_requested_host(tmp_path, provider):
    secret = Authority().issue_secret("kserve", "tls", "iris-lab.example.com")
    objects = (config(gatewayCertificates=["kserve/tls"]), gateway(**HTTPS), runtime(), service())
    path = write(tmp_path / "input.yaml", *objects, secret)

    def explain(url):
        return run("explain", url, "-f", path, "--against", "none", "--provider", provider).out

    assert "covers iris-predictor-lab.example.com\n" in explain(
        "https://iris-predictor-lab.example.com"
    )
    assert "IC5801" not in explain("https://iris-lab.example.com")
    assert "IC5801" not in explain("http://iris-predictor-lab.example.com")


@pytest.mark.parametrize(
    ("annotations", "expected", "absent"),
    [
        ({"ingressctl.dev/hosts": "example.com,*.example.com"}, "IC5881", "IC5801"),
        ({}, "IC5801", "IC5881"),
    ],
)
def test_only_the_controllers_own_certificate_gets_an_added_domain(
    api, cluster, annotations, expected, absent
):
    secret = Authority().issue_secret("kserve", "tls", "example.com", "*.example.com")
    secret["metadata"]["annotations"] = annotations
    api.manifests += [config(), gateway(**HTTPS), runtime(), service(), secret]
    flags = (*cluster, "--provider", "gateway_api", "--set")
    assert expected not in run("preview", *flags, f"{SETTING}.urlScheme=https").err
    done = run("preview", *flags, f'{SETTING}.additionalIngressDomains=["example.org"]')
    assert expected in done.err
    assert absent not in done.err


def test_describe_names_ingressctl_as_the_creator_of_a_missing_object(api, cluster):
    stored = service()
    stored["metadata"] |= {"uid": "1", "resourceVersion": "1"}
    api.manifests += [config(), runtime(), stored]
    done = run("describe", "isvc/iris", "-n", "lab", *cluster)
    assert "help: the ingressctl controller creates it" in done.out
