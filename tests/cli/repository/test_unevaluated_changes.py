"""A change to files that cannot be built fails the check only if it may affect a model's routes."""

from pathlib import Path

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import ALL, commit, ksvc, needs_kustomize, obj, write

pytestmark = needs_kustomize

MODEL = ksvc(namespace="lab")
PRIVATE = {
    **MODEL,
    "metadata": {
        **MODEL["metadata"],
        "labels": {"networking.knative.dev/visibility": "cluster-local"},
    },
}
NEW_IMAGE = ksvc(namespace="lab", template={"spec": {"containers": [{"image": "oak:2"}]}})
DATABASE = obj("apps/v1", "StatefulSet", "db", "lab", spec={"serviceName": "db"})


def build_application(**source):
    source = {"repoURL": "https://git.example.org/deploy.git", "path": "overlay", **source}
    spec = {"source": source, "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", "models", "argocd", spec=spec)


def build_generated(name, **config):
    return {
        "app.yaml": build_application(),
        "overlay/kustomization.yaml": {"generators": ["policy.yaml"]},
        "overlay/policy.yaml": obj("example.org/v1", "Generator", "models", **config),
        "base/kustomization.yaml": {"resources": [name]},
    }


LAYOUTS = {
    "named folder": lambda name: build_generated(name, manifests=[{"path": "../base"}]),
    "named file": lambda name: build_generated(name, files=[f"../base/{name}"]),
    "own folder": lambda name: {
        **build_generated(name),
        "overlay/prod/kustomization.yaml": {"resources": ["../../base"]},
    },
    "Argo CD plugin": lambda name: {
        "app.yaml": build_application(plugin={"name": "vault"}),
        "overlay/kustomization.yaml": {"resources": ["../base"]},
        "base/kustomization.yaml": {"resources": [name]},
    },
}


def check(layout, content, name="oak.yaml"):
    write({**LAYOUTS[layout]("oak.yaml"), "base/oak.yaml": PRIVATE})
    commit()
    Path("base/oak.yaml").unlink()
    write({**LAYOUTS[layout](name), f"base/{name}": content})
    return run("check", *ALL, "--against", "git:HEAD", "--prune", "--setup", "kserve")


@pytest.mark.parametrize("content", [MODEL, DATABASE], ids=["made public", "deleted"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_change_of_routing_is_not_checked(layout, content):
    result = check(layout, content)
    assert (result.code, "warning [IC1701]" in result.out) == (1, True)
    assert "does not deploy it" not in result.err


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_moved_file_passes(layout):
    assert check(layout, PRIVATE, "renamed.yaml").code == 0


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_new_image_and_another_application_pass(layout):
    assert check(layout, ({**PRIVATE, "spec": NEW_IMAGE["spec"]}, DATABASE)).code == 0


@pytest.mark.parametrize(("suffix", "code"), [("", 0), ("spec: {}\n", 1)])
def test_a_renamed_template_passes_unless_it_is_edited(suffix, code):
    template = "apiVersion: serving.kserve.io/v1beta1\nkind: InferenceService\n{{ metadata }}\n"
    write({"oak.yaml": MODEL, "elm.yaml.j2": template})
    commit()
    Path("elm.yaml.j2").unlink()
    write({"models/tree.yaml.j2": template + suffix})
    assert run("check", *ALL, "--against", "git:HEAD", "--prune", "--setup=kserve").code == code
