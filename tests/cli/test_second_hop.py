"""The commands show both gateways of a service that takes the second hop."""

import json
import re

import pytest

from tests import tiers
from tests.access import builders
from tests.cli.cli_runner import run
from tests.cli.manifests import write
from tests.properties.exposure_cluster import FORWARDING, HOP, LOCAL_GATEWAY, configure

URL = "http://iris-team-a.example.com/"
FLAGS = ("--write", "routes,workloads", "--assume", "ready", "--against", "none")

pytestmark = pytest.mark.parametrize("provider", FORWARDING)


@pytest.fixture
def invoke(tmp_path, provider):
    service = builders.service(annotations=builders.KEYS | {"ingressctl.dev/models": "small"})
    config = configure(provider, secondHop=HOP, modelHost="models.example.com")
    write(tmp_path / "input.yaml", *config, service, builders.secret())
    return lambda *args: run(*args, "-f", tmp_path / "input.yaml", "--provider", provider, *FLAGS)


def test_explain_follows_a_request_through_both(invoke, provider):
    text = invoke("explain", URL).out
    assert text.index(f"({provider})") < text.index(f"at {HOP} (envoy)") < text.index("401")
    chat = (
        "http://models.example.com/v1/chat/completions",
        "-X",
        "POST",
        "-d",
        '{"model":"small"}',
    )
    text = invoke("explain", *chat, "-H", "x-api-key: key-of-alice").out
    assert text.index(f"({provider})") < text.index("client   alice") < text.index("iris-predictor")


def test_check_finds_nothing_wrong(invoke):
    found = json.loads(invoke("check", "-o", "json").out)["findings"]
    assert not [item for item in found if item["level"] != "info"]


def test_the_route_map_has_both(invoke, provider):
    page = invoke("get", "routes", "-o", "html").out
    rows = json.loads(re.search(r"(?s)<script[^>]*json[^>]*>(.*?)</script>", page)[1])["rows"]
    access = {item["gateway"]: item["access"] for item in rows if item["host"] in URL}
    assert access.pop(HOP) == "protected: API key"
    assert len(access) == 1


@pytest.mark.parametrize("mode", tiers.sample(["Standard", "Knative"]))
def test_preview_reports_the_policy_and_not_the_detour(tmp_path, provider, mode):
    config = configure(provider, secondHop=HOP)
    if provider == "contour":
        local = "envoy.contour-internal.svc.cluster.local"
        config[0]["data"]["ingress"] = config[0]["data"]["ingress"].replace(LOCAL_GATEWAY, local)

    def preview(before, after):
        (base := tmp_path / "base").mkdir(exist_ok=True)
        for path, annotations in ((base / "a.yaml", before), (tmp_path / "new.yaml", after)):
            service = builders.service(annotations=annotations, mode=mode)
            write(path, *config, service, builders.secret())
        flags = (*FLAGS[:4], "--provider", provider, "--knative-serving", "--against", base)
        report = run("preview", "-f", tmp_path / "new.yaml", *flags, "-o", "traffic").out
        return set(re.findall(r"(?m)^(\w.*):$", report)) - {"Timeout changes"}

    assert preview({}, builders.KEYS) == {"Access policy changes"}
    assert preview(builders.KEYS, {}) == {"Loses authentication"}


def test_preview_prints_the_public_requests_and_tags(tmp_path, provider):
    tags = {"serving.kserve.io/enable-tag-routing": "true"}
    model = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/iris"}}
    canary = {"trafficPercent": 10, "predictor": {"name": "blue", **model}}
    service = builders.service(annotations=builders.KEYS | tags, canary=[canary])
    service["spec"]["predictor"] = model
    runtime = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ClusterServingRuntime",
        "metadata": {"name": "sklearn"},
        "spec": {
            "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
            "containers": [{"name": "kserve-container", "image": "sklearn:1"}],
        },
    }
    path = tmp_path / "input.yaml"
    write(path, *configure(provider, secondHop=HOP), runtime, service, builders.secret())
    text = run("preview", "-f", path, "--provider", provider, *FLAGS, "-o", "human").out
    url = f"{URL}v1/models/iris:predict"
    assert f"POST {url}" in text
    assert f"curl -i {url} -H 'Knative-Serving-Tag: blue'" in text
