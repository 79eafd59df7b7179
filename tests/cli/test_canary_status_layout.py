"""`canary status` fits a terminal, and names the models that answer."""

import shlex

import yaml

from tests.cli.cli_runner import run
from tests.cli.traffic_reports import service


def show_status(tmp_path, *objects):
    (path := tmp_path / "model.yaml").write_text(yaml.safe_dump_all(objects))
    source = ("--against", path) if len(objects) > 1 else ("-f", path, "--against", "none")
    result = run("canary", "iris", "status", "-n", "ns", *source, "--provider", "istio")
    assert result.code == 0, result.err
    return result.out


def build_service(uri):
    obj = service(canary=20)
    obj["metadata"]["annotations"] = {
        "serving.kserve.io/deploymentMode": "Standard",
        "serving.kserve.io/enable-tag-routing": "true",
    }
    obj["spec"]["predictor"] = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": uri}}
    return obj


def test_the_status_fits_120_columns_and_has_no_empty_column(tmp_path):
    uri = "gs://models/" + "long-name/" * 8
    out = show_status(tmp_path, build_service(uri))
    assert max(map(len, out.splitlines())) <= 120
    assert uri in out
    assert ("OBSERVED" in out, "STATE" in out) == (False, False)
    commands = [line for line in out.replace("\\\n", "").splitlines() if "curl" in line]
    assert {tuple(shlex.split(line)[-2:]) for line in commands} == {("-d", "@input.json")}


def test_the_status_names_the_model_of_pods_that_have_not_been_replaced(tmp_path):
    def build_child(api_version, kind, name, owner, **fields):
        reference = {key: owner[key] for key in ("apiVersion", "kind")}
        reference |= {"name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}
        metadata = {"name": name, "namespace": "ns", "uid": name}
        metadata["ownerReferences"] = [{**reference, "controller": True}]
        return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}

    def build_pod(name, uri, ready):
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": ready}]}
        pod = build_child("v1", "Pod", name, replicas, status=status, spec={"containers": []})
        source = "internal.serving.kserve.io/storage-initializer-sourceuri"
        pod["metadata"]["annotations"] = {source: uri}
        return pod

    obj = build_service("gs://m/new")
    obj["metadata"]["uid"], obj["status"] = "iris", {"deploymentMode": "Standard"}
    deployment = build_child("apps/v1", "Deployment", "iris-predictor", obj, status={"replicas": 2})
    replicas = build_child("apps/v1", "ReplicaSet", "iris-predictor-1", deployment)
    stored = (obj, deployment, replicas, build_pod("new", "gs://m/new", "False"))
    assert "gs://m/old -> gs://m/new" in show_status(
        tmp_path, *stored, build_pod("old", "gs://m/old", "True")
    )
    assert "->" not in show_status(tmp_path, *stored, build_pod("next", "gs://m/new", "True"))
