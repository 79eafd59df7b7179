"""`make upstream` and `make drift`, on a small repository with the layout of KServe's."""

import dataclasses
import json
import subprocess

import pytest
import yaml

from tools.upstream import __main__ as commands
from tools.upstream import go_names, projects

CONSTANTS = """package constants
const Group = "serving.kserve.io"
var Stop = Group + "/" + "stop" // a remark
// var Old = Group + "/commented-out"
const Version = "serving.kserve.io/v1beta1"
"""
CHART = """data:
  deploy: |-
    {
      "defaultDeploymentMode": "{{ .Values.kserve.mode }}"
    }
  ingress: |-
    {
      "domains": [{{ range $i, $name := .Values.kserve.gateway.domains }}{{ end }}]
    }
"""


def build_crd(**fields):
    spec = {"type": "object", "description": "Some prose.", "properties": fields}
    version = {"schema": {"openAPIV3Schema": {"properties": {"spec": spec, "status": {}}}}}
    names = {"kind": "InferenceService"}
    return {"kind": "CustomResourceDefinition", "spec": {"names": names, "versions": [version]}}


CRD = "config/crd/full/serving.kserve.io_inferenceservices.yaml"
PART = {"type": "object", "properties": {"port": {"type": "integer"}}}
STOCK = {
    "ingress": '{"domains": []}',
    "credentials": '{"storageSecretNameAnnotation": "kserve.io/s"}',
}
FILES = {
    "go.mod": "module github.com/kserve/kserve\n",
    "pkg/constants/constants.go": CONSTANTS,
    "pkg/apis/serving/config.go": 'type IngressConfig struct {\n\tD []string `json:"domains"`\n}\n',
    CRD: build_crd(main=PART, others={"type": "array", "items": PART}),
    "config/configmap/inferenceservice.yaml": {"data": {"_example": "Some prose.", **STOCK}},
    "config/runtimes/kustomization.yaml": {"resources": ["a.yaml"]},
    "config/runtimes/a.yaml": {
        "kind": "ClusterServingRuntime",
        "metadata": {"name": "a"},
        "spec": {"containers": [{"name": "main", "command": ["some", "code"]}]},
    },
    "charts/kserve-resources/templates/configmap.yaml": CHART,
    "charts/kserve-resources/values.yaml": {
        "kserve": {"mode": "Knative", "gateway": {"domains": []}}
    },
}


@pytest.fixture
def release(tmp_path, monkeypatch):
    """Provide a function that commits files and tags them. The first release is generated."""
    clone = tmp_path / "clone"

    def git(*args):
        identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        subprocess.run(["git", "-C", clone, *identity, *args], check=True, capture_output=True)

    def release(tag, files, subject="Release"):
        for name, content in files.items():
            (clone / name).parent.mkdir(parents=True, exist_ok=True)
            (clone / name).write_text(content if isinstance(content, str) else yaml.dump(content))
        for args in (
            ["init"],
            ["add", "."],
            ["commit", "--allow-empty", "-m", subject],
            ["tag", tag],
        ):
            git(*args)

    project = dataclasses.replace(projects.KSERVE, tags={"0.1": "v0.1.0"}, folder=tmp_path / "data")
    monkeypatch.setitem(projects._BY_MODULE, "github.com/kserve/kserve", project)
    monkeypatch.chdir(tmp_path)
    release("v0.1.0", FILES)
    assert commands.main(["generate", "clone"]) == 0
    return release


@pytest.mark.usefixtures("release")
def test_the_data_has_names_and_defaults_but_no_prose_or_code(tmp_path):
    data = {file.stem: json.loads(file.read_text()) for file in tmp_path.glob("data/0.1/*")}
    part = "InferenceService.spec.main"
    assert data["fields"] == {
        "InferenceService": {"spec": "InferenceService.spec"},
        "InferenceService.spec": {"main": part, "others": f"[]{part}"},
        part: {"port": "integer"},
    }
    assert data["settings"]["metadata"] == ["kserve.io/s", "serving.kserve.io/stop"]
    assert data["settings"]["config"]["ingress"] == ["domains"]
    assert data["settings"]["chart"] == {
        "deploy.defaultDeploymentMode": {"value": "mode", "default": "Knative"},
        "ingress.domains": {"value": "gateway.domains", "default": []},
    }
    assert data["runtimes"]["a"]["spec"] == {"containers": [{"name": "main"}]}
    assert "prose" not in json.dumps(data)


def test_drift_lists_the_changes_and_the_commits_of_the_newest_tag(release, capsys):
    release("v0.1.1", {"README.md": "a", "pkg/constants/constants_test.go": "a"}, "Add a test")
    assert commands.main(["drift", "clone"]) == 0
    release("v0.10.0-rc1", {CRD: build_crd(main={"type": "string"}, pause={"type": "boolean"})})
    constants = CONSTANTS + 'var Drain = Group + "/drain"\n'
    release("v0.10.0", {"pkg/constants/constants.go": constants}, "Drain pods")
    capsys.readouterr()
    assert commands.main(["drift", "clone"]) == 1
    *lines, commit = filter(None, capsys.readouterr().out.splitlines())
    assert lines == [
        "KServe v0.10.0 differs from v0.1.0",
        "fields (3)",
        "  ~ InferenceService.spec.main: InferenceService.spec.main -> string",
        "  - InferenceService.spec.others",
        "  + InferenceService.spec.pause",
        "settings (1)",
        "  + metadata.serving.kserve.io/drain",
        "commits to modeled Go files (1)",
    ]
    assert commit.endswith(" Drain pods")


@pytest.mark.usefixtures("release")
@pytest.mark.parametrize(
    ("args", "message"),
    [
        ("generate clone v9.0.0", "add its row first"),
        ("drift clone v9.0.0", "git ls-tree failed"),
        ("drift missing", "git ls-tree failed"),
    ],
)
def test_a_mistake_is_an_error_and_not_drift(args, message, capsys):
    assert commands.main(args.split()) == 2
    assert message in capsys.readouterr().err


def test_a_constant_is_resolved_in_its_own_package():
    lines = [
        ("pkg/a/names.go", 'Group = "a.knative.dev"'),
        ("pkg/b/names.go", 'Group = "b.knative.dev"'),
        ("pkg/b/keys.go", 'Own, Other = Group + "/own", a.Group + "/other"'),
    ]
    assert go_names.list_keys(lines, "knative.dev") == ["a.knative.dev/other", "b.knative.dev/own"]


@pytest.mark.parametrize("project", [projects.KSERVE, projects.KNATIVE], ids=lambda item: item.name)
def test_each_known_release_has_its_data(project):
    assert {path.name for path in project.folder.iterdir()} == project.tags.keys()
