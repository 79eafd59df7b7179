"""A notice about skipped files names every one that has a model."""

import json

import pytest

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import MODEL, build

MODELS = [f"model-{letter}" for letter in "abcde"]
ROUTES = [f"dashboard-{letter}" for letter in "abcd"]
APPLICATION = build(
    "argoproj.io/v1alpha1",
    "Application",
    "platform",
    {"source": {"repoURL": "https://git.example.com/platform.git", "path": "platform"}},
)


def build_object(name):
    if name in MODELS:
        return inference_service({"predictor": MODEL}, name=name, namespace="lab")
    return build("gateway.networking.k8s.io/v1", "HTTPRoute", name, {})


def leave_undeployed(name):
    listed = "resources: [object.yaml]"
    return {
        f"{name}/kustomization.yaml": listed,
        f"{name}/object.yaml": json.dumps(build_object(name)),
    }


def leave_unlisted(name):
    return {f"platform/{name}.yaml": json.dumps(build_object(name))}


def encrypt(name):
    obj = {**build_object(name), "sops": {"version": "3"}}
    return {f"{name}.yaml": f"{json.dumps(obj)}\n---\n{json.dumps(build_object('plain-' + name))}"}


def check(folder, skip, *flags):
    files = {
        "platform/kustomization.yaml": "resources: [route.yaml]",
        "platform/route.yaml": json.dumps(build_object("platform")),
    }
    if skip is leave_undeployed:
        files["argocd/platform.yaml"] = json.dumps(APPLICATION)
    for name in (*ROUTES, *MODELS):
        files |= skip(name)
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    notices = run("check", "-Rf", folder, "--against=none", *flags).err.splitlines()
    (line,) = (line for line in notices if "skipped" in line)
    return line


@pytest.mark.parametrize("skip", [leave_undeployed, leave_unlisted, encrypt])
def test_the_models_are_named_and_the_rest_is_counted(tmp_path, skip):
    line = check(tmp_path, skip)
    assert [name for name in (*ROUTES, *MODELS) if name in line] == MODELS
    assert f"and {len(ROUTES)} more" in line


def test_show_all_names_every_undeployed_folder(tmp_path):
    line = check(tmp_path, leave_undeployed, "--show-all")
    assert all(name in line for name in (*ROUTES, *MODELS))
