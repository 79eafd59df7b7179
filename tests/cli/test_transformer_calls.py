"""`preview`, `explain` and `canary tags` see through a transformer to the predictor's split."""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.manifests import service, write

OLD, NEW = "s3://m/1", "s3://m/2"
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
SPLIT = {"ingressctl.dev/split-in-cluster": "true"}
GATEWAY_API = "inferenceservice-config.ingress.enableGatewayApi=true"
URLS = {"Knative": "http://iris.lab.example.com", "Standard": "http://iris-lab.example.com"}
SPLITTING = [
    ("Knative", "--setup kserve"),
    ("Knative", "--setup kserve --kserve-release 0.16"),
    ("Knative", "--setup beside --provider gateway_api"),
    ("Knative", "--setup ingressctl --provider envoy"),
    ("Standard", "--setup ingressctl --provider istio"),
    ("Standard", "--setup ingressctl --provider envoy"),
]


@pytest.fixture
def change(tmp_path):
    """Return the flags for giving a new model 10% behind a component."""

    def build(mode, flags, annotations=TAGS | SPLIT, component="transformer", args=(), **fields):
        old, new = service(mode=mode), service(mode=mode)
        if mode == "Knative":
            new = service(mode=mode, uri=NEW, canaryTrafficPercent=10)
        else:
            predictor = {"name": "blue", **service(uri=NEW)["spec"]["predictor"]}
            new["spec"]["canary"] = [{"trafficPercent": 10, "predictor": predictor}]
        for obj in (old, new):
            container = {"name": "kserve-container", "image": "t:1", "args": list(args)}
            obj["spec"][component] = {"containers": [container], **fields}
            obj["metadata"]["annotations"] |= annotations
        files = write(tmp_path / "new.yaml", new), write(tmp_path / "old.yaml", old)
        return ("-f", files[0], "--against", files[1], *flags.split())

    return build


def trace_call(url, flags):
    (call,) = json.loads(run("explain", url, "-o", "json", *flags).out)["calls"]
    backends = call["attempt"]["backends"] if call["attempt"] else ()
    return {item["model"]: round(100 * item["share"]) for item in backends}


def find_shift(url, flags):
    groups = json.loads(run("preview", "-o", "traffic-json", *flags).out)["groups"]
    for item in (item for group in groups for item in group["changes"]):
        if item["subject"].startswith(f"{url}/") and item.get("via"):
            assert all("-transformer" in name for name in item["after"]["backends"])
            after = item["after"]["called"]
            return {after["models"][name]: share for name, share in after["backends"].items()}
    return None


@pytest.mark.parametrize(("mode", "setup"), SPLITTING)
def test_preview_and_explain_show_the_split_at_the_services_url(change, mode, setup):
    flags = change(mode, setup)
    assert trace_call(URLS[mode], flags) == find_shift(URLS[mode], flags) == {OLD: 90, NEW: 10}


@pytest.mark.parametrize("provider", ["istio", "envoy"])
def test_a_first_canary_moves_the_calls_by_default(change, provider):
    flags, url = (
        change("Standard", f"--setup ingressctl --provider {provider}", {}),
        URLS["Standard"],
    )
    assert trace_call(url, flags) == find_shift(url, flags) == {OLD: 90, NEW: 10}


@pytest.mark.parametrize(
    "fields",
    [
        {"args": ["--predictor_host=iris-incluster.lab"]},
        {"labels": {"sidecar.istio.io/inject": "true"}},
    ],
)
def test_beside_kserve_the_alias_or_a_sidecar_splits_the_calls(change, fields):
    flags, url = (
        change("Standard", "--setup beside --provider istio", TAGS, **fields),
        URLS["Standard"],
    )
    assert trace_call(url, flags) == find_shift(url, flags) == {OLD: 90, NEW: 10}


@pytest.mark.parametrize(
    ("setup", "fields"),
    [
        (f"--setup kserve --kserve-release master --set {GATEWAY_API}", {}),
        ("--setup beside --provider istio", {"annotations": TAGS}),
        ("--setup beside --provider istio", {"labels": {"sidecar.istio.io/inject": "false"}}),
        ("--setup beside --provider envoy", {}),
    ],
)
def test_a_transformer_that_avoids_the_split_reaches_only_the_stable_model(change, setup, fields):
    flags = change("Standard", setup, **fields)
    assert trace_call(URLS["Standard"], flags) == {OLD: 100}
    assert find_shift(URLS["Standard"], flags) is None
    assert "never reach" in run("preview", *flags).err


@pytest.mark.parametrize(
    ("host", "models"),
    [
        ("prev-iris-predictor.lab", {OLD: 100}),
        ("http://iris-predictor.lab.svc.cluster.local:80", {OLD: 90, NEW: 10}),
        ("models.example.org", {}),
        ("$(PREDICTOR)", {}),
    ],
)
def test_a_written_predictor_host_is_followed(change, host, models):
    flags = change("Knative", "--setup kserve", args=[f"--predictor_host={host}"])
    assert trace_call(URLS["Knative"], flags) == models
    assert ("not checked" in run("explain", URLS["Knative"], *flags).out) == (not models)


def test_an_explainer_is_followed_too(change):
    flags = change("Knative", "--setup kserve", component="explainer")
    assert trace_call(f"{URLS['Knative']}/v1/models/iris:explain", flags) == {OLD: 90, NEW: 10}
    assert "via explainer" in run("preview", "-o", "human", *flags).out


def test_the_route_diff_starts_with_the_url_that_clients_call(change):
    lines = run("preview", "-o", "human", *change("Knative", "--setup kserve")).out.splitlines()
    assert lines[1].startswith("  iris.lab.example.com, ")
    assert lines[2].startswith("    ~ /* via transformer")


@pytest.mark.parametrize(("mode", "setup"), SPLITTING)
def test_each_tag_request_reaches_the_models_that_are_named_for_it(change, mode, setup):
    flags = change(mode, setup)
    tags = json.loads(run("canary", "iris", "tags", "-o", "json", *flags).out)["tags"]
    assert {NEW: 100} in [tag["models"] for tag in tags]
    for tag in tags:
        if tag.get("via"):
            assert tag["models"] == {OLD: 90, NEW: 10}
        else:
            assert tag["bypassesTransformer"]
            assert tag["models"] == {OLD if tag["tag"] in ("prev", "stable") else NEW: 100}
    assert (
        f"# bypasses the transformer and reaches {NEW};"
        in run("canary", "iris", "tags", *flags).out
    )


@pytest.mark.parametrize(
    ("model_format", "args", "level"),
    [
        ("triton", [], "info"),
        ("triton", ["--predictor_protocol=v1"], "warning"),
        ("tensorflow", ["--protocol", "v2"], "warning"),
        ("triton", ["--predictor_protocol=v2"], None),
        ("sklearn", [], None),
    ],
)
def test_a_call_in_a_protocol_that_the_runtime_lacks(tmp_path, model_format, args, level):
    obj = service(mode="Knative", model={"modelFormat": {"name": model_format}, "storageUri": OLD})
    obj["spec"]["transformer"] = {"containers": [{"name": "t", "image": "t:1", "args": args}]}
    file = write(tmp_path / "a.yaml", obj)
    result = run("check", "-f", file, "--against", "none", "--setup", "kserve", "-o", "json")
    levels = {item["code"]: item["level"] for item in json.loads(result.out)["findings"]}
    assert levels.get("IC3640") == level
