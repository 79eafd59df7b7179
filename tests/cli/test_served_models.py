"""Which model gets the traffic: the models, values and revisions that a preview shows."""

import copy
import json
import re
from itertools import pairwise

import pytest
import yaml

from tests import builders
from tests.cli.cli_runner import run
from tests.cli.traffic_reports import GRANT, PRIVATE, preview, service, virtual_service

SECRET = "hunter2"
SIGNED = f"https://me:{SECRET}@models.example.com/iris.zip?sig={SECRET}"


@pytest.fixture
def show(tmp_path):
    def compare(before, after, *flags, output="human", **options):
        result = preview(tmp_path, before, after, "-o", output, *flags, **options)
        assert result.code == 1, result.err
        return result.out

    return compare


def list_shares(text):
    """Return the rows of the splits, without their alignment."""
    return [" ".join(row.split()) for row in re.findall(r"\S+ +\d+% -> +\d+%.*", text)]


def read_page(page):
    return json.loads(re.search('application/json">(.*)</script>', page)[1])


def knative_service(image, **spec):
    template = {"spec": {"containers": [{"image": image}]}}
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": {"name": "hello", "namespace": "ns"},
        "spec": {"template": template, **spec},
    }


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "contour", "envoy"])
def test_a_new_revision_takes_all_traffic(show, provider):
    out = show(
        [service(), GRANT], [service(uri="gs://m/2")], "--provider", provider, mode="Knative"
    )
    assert list_shares(out) == [
        "iris-predictor-00001 100% -> 0% gs://m/1",
        "iris-predictor-00002 0% -> 100% gs://m/2",
    ]
    assert "spec.predictor.model.storageUri gs://m/1 -> gs://m/2" in out


@pytest.mark.parametrize("flag", ["--knative-serving", "--no-knative-serving"])
def test_a_knative_services_revisions_are_named_by_image(show, flag):
    out = show([knative_service("r.io/a:1")], [knative_service("r.io/a:2")], flag)
    assert list_shares(out) == [
        "hello-00001 100% -> 0% r.io/a:1",
        "hello-00002 0% -> 100% r.io/a:2",
    ]


@pytest.mark.parametrize("output", ["human", "traffic", "html"])
def test_a_new_revision_is_not_called_a_restart(show, output):
    before, after = knative_service("r.io/a:1"), knative_service("r.io/a:2")
    out = show([before], [after], output=output).lower()
    assert "new pods:" in out
    assert "pods restart" not in out


def test_a_pinned_revision_has_no_known_model_and_promotion_adds_no_revision(show):
    traffic = [
        {"revisionName": "hello-00001", "percent": 90},
        {"latestRevision": True, "percent": 10},
    ]
    before, after = knative_service("r.io/a:2", traffic=traffic), knative_service("r.io/a:2")
    assert list_shares(show([before], [after], "--no-knative-serving")) == [
        "hello-00001 90% -> 0% (model unknown)",
        "hello-00002 10% -> 100% r.io/a:2",
    ]


def test_only_the_edited_component_gets_a_revision(show):
    def build(image):
        obj = service()
        obj["spec"]["transformer"] = {"containers": [{"name": "kserve-container", "image": image}]}
        return obj

    assert list_shares(show([build("r.io/t:1")], [build("r.io/t:2")], mode="Knative")) == [
        "iris-transformer-00001 100% -> 0% r.io/t:1",
        "iris-transformer-00002 0% -> 100% r.io/t:2",
    ]


def test_a_promotion_shows_the_stable_backends_old_and_new_model(show):
    before = service(canary=10)
    before["spec"]["canary"] = copy.deepcopy(before["spec"]["canary"])
    before["spec"]["canary"][0]["predictor"]["model"]["storageUri"] = "gs://m/2"
    after = service(uri="gs://m/2")
    assert list_shares(show([before], [after])) == [
        "iris-predictor 90% -> 100% gs://m/1 -> gs://m/2",
        "iris-blue-predictor 10% -> 0% gs://m/2",
    ]
    assert "iris-blue-predictor.ns:80 serves gs://m/2" in show([before], [after], output="github")
    groups = json.loads(show([before], [after], output="traffic-json"))["groups"]
    change = next(group for group in groups if group["kind"] == "weight")["changes"][0]
    assert change["before"]["models"]["iris-predictor.ns:80"] == "gs://m/1"
    assert change["after"]["models"] == {"iris-predictor.ns:80": "gs://m/2"}


@pytest.mark.parametrize(
    ("namespace", "host"), [("ns", "shop"), ("istio-system", "shop.ns.svc.cluster.local")]
)
def test_a_written_routes_subsets_are_named_by_image(show, namespace, host):
    workloads = list(
        yaml.safe_load_all("""
{apiVersion: v1, kind: Service, metadata: {name: shop, namespace: ns},
 spec: {selector: {app: shop}, ports: [{name: http, port: 80}]}}
---
{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: shop, namespace: ns},
 spec: {host: shop, subsets: [{name: a, labels: {v: a}}, {name: b, labels: {v: b}}]}}
""")
    )
    workloads[1]["metadata"]["namespace"], workloads[1]["spec"]["host"] = namespace, host
    for name in "ab":
        labels = {"app": "shop", "v": name}
        pod = {"containers": [{"name": "c", "image": f"r.io/shop:{name}"}]}
        spec = {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        }
        metadata = {"name": name, "namespace": "ns"}
        workloads.append(
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}
        )

    def route(subset):
        obj = virtual_service("shop", "x.org")
        obj["spec"]["http"][0]["route"][0]["destination"]["subset"] = subset
        return obj

    assert list_shares(show([*workloads, route("a")], [route("b")])) == [
        "shop(a) 100% -> 0% r.io/shop:a",
        "shop(b) 0% -> 100% r.io/shop:b",
    ]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_splitters_steps_are_named_with_their_models(show, mode):
    def graph(weight):
        steps = [
            {"serviceName": "a", "weight": weight},
            {"serviceName": "b", "weight": 100 - weight},
        ]
        return {
            "apiVersion": "serving.kserve.io/v1alpha1",
            "kind": "InferenceGraph",
            "metadata": {"name": "ab", "namespace": "ns"},
            "spec": {"nodes": {"root": {"routerType": "Splitter", "steps": steps}}},
        }

    config = builders.config(mode)
    limits = {"cpuRequest": "1", "cpuLimit": "1", "memoryRequest": "1Gi", "memoryLimit": "1Gi"}
    config["data"]["router"] = json.dumps({"image": "router", **limits})
    before = [config, service("a"), service("b", uri="gs://m/2"), graph(80)]
    out = show(before, [graph(50)], mode=mode)
    assert list_shares(out) == ["a 80% -> 50% gs://m/1", "b 20% -> 50% gs://m/2"]
    assert "No traffic changes" not in out
    assert "a 80% -> 50%, b 20% -> 50%" in show(before, [graph(50)], output="traffic", mode=mode)


def language_model(name, *adapters):
    lora = {"adapters": [{"name": adapter, "uri": f"hf://{adapter}"} for adapter in adapters]}
    model = {"name": name, "uri": f"hf://{name}", **({"lora": lora} if adapters else {})}
    router = {"gateway": {"refs": [{"name": "llm"}]}, "route": {}, "scheduler": {}}
    return {
        "apiVersion": "serving.kserve.io/v1alpha2",
        "kind": "LLMInferenceService",
        "metadata": {"name": "chat", "namespace": "ns"},
        "spec": {"model": model, "router": router},
    }


LLM_GATEWAY = yaml.safe_load("""
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: llm, namespace: ns},
 spec: {gatewayClassName: istio, listeners: [{name: http, port: 80, protocol: HTTP}]}}
""")


@pytest.mark.parametrize("strategy", ["exact", "regex"])
def test_language_models_start_and_stop_answering_by_name(show, strategy):
    before = [LLM_GATEWAY, language_model("org/qwen", "sql", "law")]
    after = [language_model("org/llama", "sql")]
    out = show(before, after, loraModelRoutingStrategy=strategy)
    lost = re.findall(r"- model (\S+) at gateway ns/llm +stops answering\n", out)
    assert sorted(lost) == ["law", "org/qwen"]
    assert re.findall(r"\+ model (\S+) +starts answering", out) == ["org/llama"]
    assert "/v1/" not in out
    assert "/v1/completions" in show(before, after, "--show-all", loraModelRoutingStrategy=strategy)


def test_a_model_that_loses_only_its_header_is_not_called_lost(show):
    disabled = builders.config("Standard", modelBasedRoutingMode="disabled")
    out = show([LLM_GATEWAY, language_model("qwen")], [disabled])
    assert "X-Gateway-Model-Name: publishers/ns/models/qwen" in out
    assert "model qwen at" not in out


@pytest.mark.parametrize("output", ["human", "diff", "github", "traffic", "traffic-json", "html"])
def test_no_format_prints_a_credential(tmp_path, output):
    def build(version):
        obj = service(uri=f"{SIGNED}{version}")
        obj["spec"]["predictor"]["model"] |= {
            "env": [{"name": "HUB", "value": f"{SECRET}{version}"}],
            "args": ["--api-key", f"{SECRET}{version}"],
        }
        return obj

    flags = ("-o", output, "--show-all", "--write", "routes,workloads")
    result = preview(tmp_path, [build(1)], [build(2)], *flags, mode="Knative")
    assert "https://***@models.example.com/iris.zip?***" in result.out
    assert SECRET not in result.out + result.err


def test_a_finding_about_a_uri_has_no_credential(tmp_path):
    result = preview(tmp_path, [], [service(uri=SIGNED.replace("https", "vault"))])
    assert "no built-in support for vault://***@models.example.com/iris.zip?***" in result.err
    assert SECRET not in result.out + result.err


def test_new_weights_under_the_same_model_name_are_a_change(show):
    after = language_model("qwen")
    after["spec"]["model"]["uri"] = "hf://qwen:2"
    out = show([LLM_GATEWAY, language_model("qwen")], [after])
    assert "pods restart: LLMInferenceService chat (new model)" in out
    assert "hf://qwen -> hf://qwen:2" in out


@pytest.mark.parametrize("command", ["get routes", "explain http://iris-ns.example.com/", "render"])
def test_every_view_of_the_routes_says_that_a_canary_gets_no_traffic(command):
    text = yaml.safe_dump_all([builders.config("Standard"), service(canary=10)]).encode()
    flags = ("-f", "-", "--against", "none", "--provider", "ingress")
    result = run(*command.split(), *flags, stdin=text)
    assert (result.out + result.err).count("the canary iris-blue-predictor gets no traffic") == 1


def test_long_values_get_lines_of_their_own_and_stay_text(show):
    old, new = f"gs://{'a' * 60}/1", f"gs://{'a' * 60}/\x1b[2J"
    lines = show([service(uri=old)], [service(uri=new)]).splitlines()
    start = lines.index("      ~ spec.predictor.model.storageUri")
    assert [line.strip() for line in lines[start + 1 : start + 3]] == [
        old,
        f"-> gs://{'a' * 60}/\\x1b[2J",
    ]


def test_a_model_is_shown_however_many_other_fields_change(show):
    labels = {f"label-{index}": "x" for index in range(10)}
    out = show([service(labels={"a": "b"})], [service(uri="gs://m/2", labels=labels | {"a": "b"})])
    assert "gs://m/1 -> gs://m/2" in out
    assert "and 4 more (--show-all lists them)" in out


def test_the_route_map_opens_with_a_summary_and_the_lost_urls(show):
    before, after = (
        [service("a"), service("z")],
        [service("a", canary=10), service("z", labels=PRIVATE)],
    )
    data = read_page(show(before, after, output="html"))
    assert [next(iter(row["changes"].values())) for row in data["services"]] == ["lost", "weight"]
    assert data["services"][0]["name"] == "InferenceService ns/z"
    lost = [row["lost"] for row in data["rows"]]
    assert lost[0]
    assert lost == sorted(lost, reverse=True)
    row = next(row for row in data["rows"] if row["host"] == "a-ns.example.com")
    assert row["rules"][0]["backends"][0] == ["a-predictor.ns:80", 90, "gs://m/1"]


def test_get_routes_names_a_chosen_gateway_and_a_public_tag():
    obj = service()
    obj["metadata"]["annotations"] = {
        "serving.kserve.io/ingress-gateways": "edge/staff",
        "serving.kserve.io/enable-tag-routing": "true",
    }
    config = builders.config("Knative", ingressGateways=["edge/staff"], enableGatewayApi=False)
    flags = ("-f", "-", "--against", "none", "--write", "routes,workloads", "--provider", "istio")
    result = run("get", "routes", *flags, stdin=yaml.safe_dump_all([config, obj]).encode())
    assert re.search(r"(?m)^latest-iris-predictor\.ns\.example\.com .* edge/staff$", result.out)
    assert "curl -i http://latest-iris-predictor.ns.example.com/" in result.err
    assert "cluster.local" not in result.err


def run_offline(folder, obj, *command):
    path = folder / "model.yaml"
    path.write_text(yaml.safe_dump(obj))
    return run(*command, "-f", path, "--against", "none").out


def in_mode(mode, obj):
    obj["metadata"]["annotations"] = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
    }
    return obj


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_the_wide_route_table_names_the_masked_model(tmp_path, mode):
    model, command = in_mode(mode, service(uri=SIGNED)), ("get", "routes", "--provider", "istio")
    titles, *rows = run_offline(tmp_path, model, *command, "-o", "wide").splitlines()
    models = {row.split()[-1] for row in rows if row.split()[2].startswith("iris-predictor")}
    assert titles.endswith("MODEL")
    assert models == {"https://***@models.example.com/iris.zip?***"}
    assert "models.example.com" not in run_offline(tmp_path, model, *command)


def test_the_split_of_a_new_service_names_its_revision_and_model(tmp_path):
    out = run_offline(tmp_path, in_mode("Knative", service()), "describe", "isvc/iris")
    assert "latest iris-predictor-00001 100% 100% - gs://m/1" in " ".join(out.split())


def test_a_first_canary_suggests_a_baseline(tmp_path):
    out = run_offline(tmp_path, in_mode("Knative", service(canaryTrafficPercent=20)), "check")
    assert "--against git:HEAD or --against cluster" in out


def test_what_an_ingress_loses_is_named_without_rules_and_with_a_fix(tmp_path):
    lines = run_offline(tmp_path, in_mode("Standard", service(timeout=30)), "check").splitlines()
    losses = {line: after for line, after in pairwise(lines) if "[IC4001]" in line}
    assert any("the timeout 30s" in line for line in losses)
    assert not any("rule" in line.partition("cannot express")[2] for line in losses)
    fixes = [fix for fix in losses.values() if "help:" in fix]  # a repeated one is left out
    assert fixes[0] == next(iter(losses.values()))
    assert all("--provider" in fix for fix in fixes)


def test_the_route_map_names_a_header_match_as_a_header(tmp_path):
    command = ("get", "routes", "--provider", "istio", "-o", "html")
    rows = read_page(run_offline(tmp_path, in_mode("Standard", service()), *command))["rows"]
    matches = {match for row in rows for rule in row["rules"] for match in rule["matches"]}
    assert matches == {"/*", "Knative-Serving-Tag: stable", "Knative-Serving-Tag: ~.+"}
