"""Folders with other files in them, and input that does not mean what it says."""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.manifests import service, write

OTHER_FILES = {
    "kustomization.yaml": "patches: [{path: patch.yaml}]",
    "patch.yaml": "kind: InferenceService\nmetadata: {name: iris}",
    "request.json": '{"instances": [[1]]}',
    "cluster.yaml": "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster",
    "chart/Chart.yaml": "apiVersion: v2\nname: chart",
    "chart/templates/a.yaml": "kind: Service\nmetadata: {{ toYaml . }}",
    "template.yaml": "kind: Service\nmetadata:\n  name: {{ .Values.name }}",
}
COMMANDS = [
    "get routes",
    "explain http://iris-lab.example.com/",
    "render",
    "preview",
    "describe isvc/iris",
    "wait isvc/iris",
]


def test_other_files_are_skipped_unless_named(tmp_path):
    write(tmp_path / "m.yaml", service())
    for name, text in OTHER_FILES.items():
        write(tmp_path / name).write_text(text)
        assert run("check", "-f", tmp_path / name).code == 2
    done = run("get", "routes", "-f", tmp_path, "-R")
    assert done.code == 0
    assert done.err.count("skipped 5 files") == 1


@pytest.mark.parametrize(
    "text",
    [
        "kind: Service\nmetadata: {name: a}",
        "apiVersion: v1\nkind: Service",
        '{"kind": "Service", ',
        "kind: ConfigMap\ndata:\n  domain-template: {{.Name}}.x",
    ],
)
def test_a_broken_manifest_is_an_error(text, tmp_path):
    write(tmp_path / "m.yaml", service())
    (tmp_path / "broken.yaml").write_text(text)
    assert run("check", "-f", tmp_path).code == 2


@pytest.mark.parametrize("namespace", ["kubeflow", None])
def test_the_only_config_is_used(namespace, tmp_path):
    metadata = {"name": "inferenceservice-config", "namespace": namespace}
    data = {"ingress": json.dumps({"ingressGateway": "a/b", "ingressDomain": "corp.test"})}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
    path = write(tmp_path / "m.yaml", service(), config)
    assert "iris-lab.corp.test" in run("get", "routes", "-f", path).out


def test_generate_name_is_accepted(tmp_path):
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"generateName": "warm-"}}
    assert run("check", "-f", write(tmp_path / "m.yaml", job)).code == 0


@pytest.mark.parametrize("command", COMMANDS)
def test_ignored_settings_are_reported_once(command, tmp_path):
    obj = service(mode="standard")
    obj["metadata"]["annotations"]["networking.knative.dev/visibility"] = "cluster-local"
    done = run(*command.split(), "-f", write(tmp_path / "m.yaml", obj))
    assert [(done.out + done.err).count(code) for code in ("[IC1201]", "[IC1110]")] == [1, 1]


@pytest.mark.parametrize("command", COMMANDS)
def test_an_invalid_object_is_reported(command, tmp_path):
    done = run(*command.split(), "-f", write(tmp_path / "m.yaml", service(), service("Bad Name")))
    assert done.code == (0 if command.startswith("explain") else 2), "explain traces another URL"
    assert "Bad Name" in done.err
