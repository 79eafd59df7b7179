"""A service or graph as kubectl prints it is enough: no command contradicts its status.

The recorded objects are kept outside this repository, in the folder that `recordings.py` names.
"""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions import recordings
from tests.predictions.releases import service, stored

READY = [{"type": name, "status": "True"} for name in ("IngressReady", "PredictorReady", "Ready")]
CUSTOM = {"model": {"modelFormat": {"name": "trees"}, "storageUri": "s3://m/1"}}
MISSING_OBJECT_CODES = ("IC3001", "IC3601", "IC3608", "IC6002")


def export_knative(domain, **status):
    revisions = dict.fromkeys(("latestCreatedRevision", "latestReadyRevision"), "m-predictor-00004")
    urls = {
        "url": f"http://m-predictor.a.{domain}",
        "address": {"url": "http://m-predictor.a.svc.cluster.local"},
    }
    components = {"predictor": {**revisions, **urls}}
    obj = service("Knative", predictor=CUSTOM)
    return stored(
        obj, url=f"http://m.a.{domain}", components=components, conditions=READY, **status
    )


def export_standard(domain):
    components = {"predictor": {"url": f"http://m-predictor-a.{domain}"}}
    obj = service("Standard", predictor=CUSTOM)
    return stored(obj, url=f"http://m-a.{domain}", components=components, conditions=READY)


def export_graph(domain):
    nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": "other"}]}}
    kind = {"apiVersion": "serving.kserve.io/v1alpha1", "kind": "InferenceGraph"}
    obj = {**kind, "metadata": {"name": "m", "namespace": "a"}, "spec": {"nodes": nodes}}
    return stored(obj, url=f"http://m.a.{domain}", conditions=READY[-1:])


def export_llm(domain, **spec):
    kind = {"apiVersion": "serving.kserve.io/v1alpha2", "kind": "LLMInferenceService"}
    spec = {"model": {"uri": "hf://m/1"}, "router": {"route": {}, "scheduler": {}}, **spec}
    obj = {**kind, "metadata": {"name": "m", "namespace": "a"}, "spec": spec}
    return stored(obj, url=f"http://llm.{domain}/a/m", conditions=READY[-1:])


EXPORTS = {
    "knative": export_knative,
    "recorded runtime": lambda domain: export_knative(domain, servingRuntimeName="own"),
    "standard": export_standard,
    "graph": export_graph,
    "llm": export_llm,
    "llm with a base": lambda domain: export_llm(domain, baseRefs=[{"name": "base"}]),
}


def ask(objects, *command):
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    return run(*command, "-f", "-", "--against", "none", stdin=text.encode())


def describe_and_check(obj, setup):
    """Return the description, after checking that no command blames a missing object."""
    target = f"{obj['kind']}/{obj['metadata']['name']}"
    results = [ask([obj], *words, "--setup", setup) for words in (("describe", target), ["check"])]
    output = "".join(result.out + result.err for result in results)
    assert [code for code in MISSING_OBJECT_CODES if code in output] == [], output
    assert results[0].code != 2, output
    return results[0].out


@pytest.mark.parametrize("setup", ["kserve", "routes"])
@pytest.mark.parametrize("domain", ["example.com", "acme.org"])
@pytest.mark.parametrize("name", EXPORTS)
def test_a_ready_export_stays_ready_and_reachable(name, domain, setup):
    obj = EXPORTS[name](domain)
    url, description = obj["status"]["url"], describe_and_check(obj, setup)
    assert description.splitlines()[0].endswith(" is ready")
    assert f"  {url}\n" in description
    assert "not reachable" not in description
    traced = ask([obj], "explain", url, "--setup", setup).out
    assert "100 %" in traced or "Not checked" in traced, traced


def test_a_trace_ends_at_the_revision_in_the_status():
    traced = ask([export_knative("example.com")], "explain", "http://m.a.example.com")
    assert "100 %  m-predictor-00004" in traced.out


def test_a_status_that_reports_a_missing_runtime_proves_none():
    obj = export_knative("example.com", modelStatus={"transitionStatus": "InvalidSpec"})
    assert "IC3001" in ask([obj], "check").out


def test_a_runtime_in_the_input_is_not_replaced_by_an_assumed_one():
    runtime = {**recordings.RUNTIME, "spec": {**recordings.RUNTIME["spec"], "disabled": True}}
    obj = export_knative("example.com", clusterServingRuntimeName="plain")
    assert "IC3001" in ask([obj, runtime], "check").out


def compare(old, new, setup, folder):
    """Return the kinds of traffic changes that `preview` reports."""
    metadata = {"name": "config-domain", "namespace": "knative-serving"}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}
    config["data"] = {"example.com": ""}
    for name, obj in (("old.json", old), ("new.json", new)):
        (folder / name).write_text(json.dumps(config) + json.dumps(obj))
    files = ("-f", folder / "new.json", "--against", folder / "old.json")
    result = json.loads(run("preview", *files, "--setup", setup, "-o", "traffic-json").out)
    return [group["kind"] for group in result["groups"]]


@pytest.mark.parametrize("setup", ["kserve", "routes"])
@pytest.mark.parametrize("domain", ["example.com", "acme.org"])
@pytest.mark.parametrize("name", EXPORTS)
def test_an_export_does_not_differ_from_itself(name, domain, setup, tmp_path):
    obj = EXPORTS[name](domain)
    assert compare(obj, obj, setup, tmp_path) == []


@pytest.mark.parametrize("setup", ["kserve", "routes"])
def test_an_edit_that_publishes_a_private_export_is_reported(setup, tmp_path):
    private, public = export_knative("svc.cluster.local"), service("Knative", predictor=CUSTOM)
    metadata = private["metadata"]
    metadata["labels"] = {"networking.knative.dev/visibility": "cluster-local"}
    applied = json.dumps({"metadata": {"labels": metadata["labels"]}})
    metadata["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] = applied
    assert "public" in compare(private, public, setup, tmp_path)


def list_recorded():
    for step in recordings.list_steps():
        for obj in step.read_after():
            if obj["apiVersion"].startswith("serving.kserve.io/") and obj.get("status"):
                yield pytest.param(obj, step.setup, id=f"{step.name}/{obj['metadata']['name']}")


@pytest.mark.slow
@pytest.mark.parametrize(("obj", "setup"), list(list_recorded()))
def test_a_recorded_object_needs_no_other(obj, setup):
    assert "no route serves it" not in describe_and_check(obj, setup)
