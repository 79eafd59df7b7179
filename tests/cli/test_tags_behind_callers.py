"""What the commands say about a tag behind a transformer or a graph, and on a private service."""

import json
import re
from pathlib import Path

import pytest
import yaml

from tests import builders
from tests.cli.cli_runner import run

EXAMPLE = Path(__file__).parents[2] / "examples/controller/tag-transformer.yaml"
HEADER = "Knative-Serving-Tag"
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
NEW_MODEL = "gs://models/iris/2"


def build(mode="Standard", *, name="iris", has_transformer=True, has_canary=True):
    service = yaml.safe_load(EXAMPLE.read_text())
    service["metadata"]["name"] = name
    service["metadata"]["annotations"]["serving.kserve.io/deploymentMode"] = mode
    spec = service["spec"]
    if not has_transformer:
        del spec["transformer"]
    if mode == "Knative" or not has_canary:
        del spec["canary"]
    if mode == "Knative" and has_canary:
        spec["predictor"]["model"]["storageUri"] = NEW_MODEL
        spec["predictor"]["canaryTrafficPercent"] = 0
    return service


def build_graph(*names, **spec):
    steps = [{"serviceName": name} for name in names]
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {
            "name": "chain",
            "namespace": "demo",
            "annotations": {"serving.kserve.io/deploymentMode": "Standard"},
        },
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": steps}}, **spec},
    }


@pytest.fixture
def command(tmp_path):
    def run_command(words, objects, before=(), provider="istio", setup="ingressctl"):
        for name, items in (("new", objects), ("old", before)):
            (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all([builders.runtime(), *items]))
        files = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "old.yaml")
        return run(*words, *files, "--setup", setup, "--provider", provider)

    return run_command


def explain(url, tag):
    return "explain", url, "-H", f"{HEADER}: {tag}"


@pytest.mark.parametrize(("mode", "tag"), [("Standard", "blue"), ("Knative", "latest")])
def test_tags_lists_the_way_through_a_transformer_that_forwards_the_header(command, mode, tag):
    done = command(
        ("canary", "iris", "tags", "-ojson"), [build(mode)], [build(mode, has_canary=False)]
    )
    ways = {
        item["tag"]: item for item in json.loads(done.out)["tags"] if item.get("passesTransformer")
    }
    assert len(ways) == 2
    assert ways[tag]["models"] == {NEW_MODEL: 100}
    assert not ways[tag]["clusterLocal"]
    assert "IC3223" not in done.err


@pytest.mark.parametrize(
    ("mode", "host", "tag"), [("Standard", "iris-demo", "blue"), ("Knative", "iris.demo", "latest")]
)
def test_explain_follows_the_tag_through_the_transformer(command, mode, host, tag):
    words = explain(f"http://{host}.example.com/", tag)
    out = command(words, [build(mode)], [build(mode, has_canary=False)]).out
    shares = [
        line.split() for line in out.partition("then calls")[2].splitlines() if "gs://" in line
    ]
    assert [(words[0], words[-1]) for words in shares] == [("100", NEW_MODEL)]
    assert "help:" not in out


def test_a_transformer_that_declares_the_header_but_misses_the_alias_is_a_warning(command):
    services = [build("Knative", has_canary=has_canary) for has_canary in (True, False)]
    for service in services:
        del service["spec"]["transformer"]["containers"][0]["args"]
    done = command(explain("http://iris.demo.example.com/", "latest"), services[:1], services[1:])
    assert "latest-iris-predictor.demo.example.com for latest" in done.out
    assert "; or set --predictor_host to iris-incluster.demo" in done.out
    checked = command(("check",), services[:1], services[1:])
    assert "warning [IC3223]" in checked.out + checked.err


@pytest.mark.parametrize("provider", ["istio", "ingress"])
def test_a_private_canary_is_reached_at_its_service(command, provider):
    service = build(has_transformer=False)
    service["metadata"]["labels"] = PRIVATE
    host = "http://iris-blue-predictor.demo.svc.cluster.local"
    assert f"curl -i {host}/" in command(("canary", "iris", "tags"), [service], (), provider).out
    done = command(
        explain("http://iris-predictor.demo.svc.cluster.local/", "blue"), [service], (), provider
    )
    assert host in done.out.partition("help: ")[2]


def test_tags_lists_the_alias_of_a_private_canary_on_gateway_api(command):
    service = build(has_transformer=False)
    service["metadata"]["labels"] = PRIVATE
    config = builders.config(
        "Standard", localGateway="gateways/local", localGatewayService="local.gateways.svc"
    )
    out = command(("canary", "iris", "tags"), [service], [config], "gateway_api").out
    assert re.search(rf"http://iris-incluster\.demo\S+ -H '{HEADER}: blue'", out), out


def test_explain_follows_the_alias_to_a_gateway_that_shares_knatives_service(command):
    service = "knative-local-gateway.istio-system.svc.cluster.local"
    config = builders.config("Standard", localGateway="gateways/local", localGatewayService=service)
    metadata = {"name": "config-istio", "namespace": "knative-serving"}
    istio = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {}}
    words = explain("http://iris-demo.example.com/", "blue")
    out = command(words, [build()], [config, istio], "gateway_api").out
    assert "100 %  iris-blue-predictor" in out.partition("at gateways/local")[2], out


def test_a_graph_on_gateway_api_names_ways_that_exist_to_a_knative_canary(command):
    graph = build_graph("iris", requestHeaders=[HEADER])
    new, old = (
        [build("Knative", has_transformer=False, has_canary=has_canary), graph]
        for has_canary in (True, False)
    )
    done = command(explain("http://chain-demo.example.com/", "latest"), new, old, "gateway_api")
    assert re.search(r"latest-iris-predictor\.demo\S+ for latest", done.out)
    assert re.search(r"IC3223.*\n +help: .*istio", done.err), done.err


def test_a_private_transformer_takes_the_header_at_its_service(command):
    service = build()
    service["metadata"]["labels"] = PRIVATE
    lines = command(("canary", "iris", "tags"), [service]).out.splitlines()
    way = lines[lines.index(f"  # passes the transformer and reaches {NEW_MODEL}") + 1]
    assert "http://iris-transformer.demo.svc.cluster.local/" in way
    assert f"'{HEADER}: blue'" in way


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "envoy", "contour"])
def test_a_graph_whose_router_is_kserves_refuses_the_tag_that_it_drops(command, provider):
    objects = [build(has_transformer=False), build_graph("iris")]
    done = command(
        explain("http://chain-demo.example.com/", "blue"), objects, (), provider, "beside"
    )
    assert "The graph is not known to forward" in done.out
    assert "blue-iris-predictor-demo.example.com for blue" in done.out
    checked = command(("check",), objects, (), provider, "beside")
    assert f"add {HEADER} to router.headers.propagate" in checked.out + checked.err


def test_a_tag_passes_a_graph_that_forwards_it_and_the_steps_without_a_canary(command):
    first = build(name="clean", has_transformer=False, has_canary=False)
    first["metadata"]["annotations"]["ingressctl.dev/split-in-cluster"] = "true"
    services = [first, build(has_transformer=False)]
    objects = [*services, build_graph("clean", "iris", requestHeaders=[HEADER])]
    assert (
        "100 %  iris-blue-predictor"
        in command(explain("http://chain-demo.example.com/", "blue"), objects).out
    )
    to_first = explain("http://clean-incluster.demo.svc.cluster.local/", "blue")
    assert "100 %  clean-predictor" in command(to_first, objects).out
    assert "names no version" in command(to_first, services).out
    assert (
        "names no version"
        in command(explain("http://clean-demo.example.com/", "blue"), objects).out
    )


@pytest.mark.parametrize(("old", "new"), [(None, 0), (0, 50), (50, 100), (100, 50), (100, None)])
@pytest.mark.parametrize("setup", ["ingressctl", "beside"])
def test_no_step_of_a_release_fails_check_because_a_caller_drops_the_tag(command, setup, old, new):
    def at_share(percent):
        service = build(has_canary=percent is not None)
        del service["spec"]["transformer"]["containers"][0]["env"]
        for canary in service["spec"].get("canary", ()):
            canary["trafficPercent"] = percent
        return [service, build_graph("iris")]

    done = command(("check",), at_share(new), at_share(old), setup=setup)
    assert "warning [IC3501]" not in done.out, done.out


def test_status_names_the_transformers_row_and_opens_with_no_note_on_tags(command):
    services = [build("Knative", has_canary=has_canary) for has_canary in (True, False)]
    for service in services:
        service["spec"]["transformer"]["containers"][0].pop("args")
        service["spec"]["transformer"]["containers"][0].pop("env")
    done = command(("canary", "iris", "status"), services[:1], services[1:])
    assert re.search(r"(?m)^latest +iris-predictor-00002", done.out)
    assert re.search(r"(?m)^latest \(transformer\) +iris-transformer-00001", done.out)
    assert "IC3223" not in done.err
