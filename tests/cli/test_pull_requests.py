"""Previews against a commit, with --prune, and of manifests that are already applied."""

import copy
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from ingressctl.plan.manifests import last_applied
from tests.cli.cli_runner import run
from tests.cli.manifests import service, write

NOTHING = "0 to create, 0 to change, 0 to remove"
ARGS = ("-f", "models", "-R", "--against", "git:HEAD")
IRIS = Path("models/iris.yaml")


def git(*args):
    identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
    return subprocess.check_output(["git", *identity, *args])


def commit():
    git("add", ".")
    git("commit", "-qm", "Update")


@pytest.fixture(autouse=True)
def repository(alone, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    git("init", "-q")
    write(IRIS, service(mode="Knative"))
    write(Path("models/more/oak.yaml"), service("oak"))
    commit()


@pytest.mark.parametrize("against", ["git:HEAD", "models"])
@pytest.mark.parametrize("parts", ["routes", "routes,workloads"])
def test_unchanged_manifests_show_nothing(against, parts):
    done = run("preview", "-f", "models", "-R", "--against", against, "--write", parts, "--prune")
    assert NOTHING in done.out
    assert done.code == 0


def test_prune_removes_a_service_and_its_routes():
    shutil.rmtree("models/more")
    status = git("status", "--porcelain")
    assert "kept 1 service that the input lacks (see --prune)" in run("preview", *ARGS).err
    for path in ("models", "models/more", "models/more/oak.yaml", "."):
        done = run("preview", "-f", path, *ARGS[2:], "--prune")
        assert "removed InferenceService lab/oak" in done.out
        assert "removed Ingress lab/oak" in done.out
        assert done.code == 1
    assert git("status", "--porcelain") == status


def test_prune_on_a_cluster_spares_other_namespaces(api, tmp_path):
    api.manifests += [service("elm"), service("fir", "other")]
    done = run("preview", "-f", IRIS, "--prune", "--kubeconfig", api.kubeconfig(tmp_path / "kube"))
    assert re.findall(r"removed InferenceService (\S+)", done.out) == ["lab/elm"]


def test_a_new_file_is_created():
    done = run("preview", "-f", write(Path("new.yaml"), service("elm")), *ARGS[2:])
    assert "created InferenceService lab/elm" in done.out


@pytest.mark.skipif(not shutil.which("kubectl"), reason="needs kubectl")
def test_a_kustomization_is_built_at_the_commit():
    write(Path("models/kustomization.yaml"), {"resources": ["iris.yaml", "more/oak.yaml"]})
    commit()
    write(Path("models/kustomization.yaml"), {"resources": ["iris.yaml"]})
    assert "removed Ingress lab/oak" in run("preview", "-k", "models", *ARGS[3:], "--prune").out


@pytest.mark.parametrize("ref", ["", "absent", "--output=x", "$(touch x)", "HEAD\nHEAD"])
def test_a_ref_stays_text(ref):
    done = run("preview", "-f", IRIS, "--against", f"git:{ref}")
    assert done.code == 2
    assert "is not a commit" in done.err
    assert not git("status", "--porcelain")


def test_each_canary_step_shows_its_split():
    for percent in (10, 30):
        write(IRIS, service(mode="Knative", uri="s3://m/2", canaryTrafficPercent=percent))
        assert f"percent: {100 - percent}" in run("preview", *ARGS, "--write=routes,workloads").out
        listed = json.loads(run("get", "ksvc", *ARGS, "-o", "json").out)
        traffic = listed["items"][0]["status"]["traffic"]
        assert {item["revisionName"]: item["percent"] for item in traffic} == {
            "iris-predictor-00001": 100 - percent,
            "iris-predictor-00002": percent,
        }
        commit()


def test_an_applied_file_shows_nothing(api, tmp_path):
    metadata = {"name": "web", "namespace": "lab", "labels": {"team": "a"}}
    web = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata,
        "spec": {"ports": [{"port": 80}]},
    }
    live = copy.deepcopy(web)
    live["spec"]["ports"][0]["targetPort"] = 80
    live["metadata"] |= {
        "uid": "1",
        "annotations": {last_applied.ANNOTATION: json.dumps(web), "added": "later"},
    }
    api.manifests.append(live)
    write(IRIS, web, {"apiVersion": "v1", "kind": "Secret", "metadata": metadata})
    args = ("preview", "-f", IRIS, "--kubeconfig", api.kubeconfig(tmp_path / "kube"))
    assert run(*args).code == 0
    del metadata["labels"]
    write(IRIS, web)
    assert "1 to change" in run(*args).out


def test_api_version_change_is_ignored():
    rule = {"kind": "DestinationRule", "metadata": {"name": "web"}, "spec": {"host": "web"}}
    write(IRIS, {"apiVersion": "networking.istio.io/v1", **rule})
    commit()
    write(IRIS, {"apiVersion": "networking.istio.io/v1beta1", **rule})
    assert NOTHING in run("preview", *ARGS).out
