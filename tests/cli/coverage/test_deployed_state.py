"""In a repository with deployers, the gate compares what their roots reach."""

import shutil
from pathlib import Path

import pytest

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage.repository import GATE
from tests.cli.repository.files import ALL, commit, flux, ksvc, list_hosts, obj, write

PRIVATE = ksvc(namespace="lab")
PRIVATE["metadata"]["labels"] = {"networking.knative.dev/visibility": "cluster-local"}


def application(name, path):
    spec = {"source": {"path": path}, "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", name, "argocd", spec=spec)


BROKEN_FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\n\tbroken"
MODELS = {"models/oak.yaml": ksvc(namespace="lab"), "models/elm.yaml": ksvc("elm", "lab")}
FLUX = {
    "clusters/west/sync.yaml": flux("flux-system", "./clusters/west"),
    "clusters/west/models.yaml": flux("models", "./models"),
}
ARGO = {
    "root.yaml": application("root", "apps"),
    "apps/models.yaml": application("models", "models"),
}
ARGO["apps/other.yaml"] = obj("v1", "Namespace", "lab")


def move(source, target):
    Path(target).parent.mkdir(exist_ok=True)
    shutil.move(source, target)


@pytest.mark.parametrize(
    ("deployers", "path"),
    tiers.sample(
        [
            (FLUX, "models/oak.yaml"),
            (FLUX, "clusters/west/models.yaml"),
            (ARGO, "models/oak.yaml"),
            (ARGO, "apps/models.yaml"),
            (ARGO, "models"),
        ],
        2,
    ),
)
def test_what_moves_to_an_archive_is_lost(deployers, path):
    write(MODELS | deployers | {"spare/oak.yaml": ksvc(namespace="lab")})
    commit()
    assert run("check", *GATE, "--show-all").code == 0
    move(path, f"archive/{Path(path).name}")
    done = run("check", *GATE)
    assert (done.code, "oak.lab.example.com" in done.out) == (1, True), done.out
    assert ("IC1760" in done.out) == (path == "models")


def test_a_model_that_one_of_two_clusters_drops_is_lost_there():
    east = {"clusters/east/sync.yaml": flux("flux-system", "./clusters/east")}
    write(MODELS | FLUX | east | {"clusters/east/models.yaml": flux("models", "./models")})
    commit()
    move("clusters/east/models.yaml", "archive/models.yaml")
    assert run("check", *GATE).out.endswith(" in east (1 of 2 environments)\n")


def test_deleting_the_last_deployer_loses_its_models():
    write(MODELS | {"app.yaml": application("models", "models")})
    commit()
    Path("app.yaml").unlink()
    assert "IC3501" in run("check", *GATE).out


def test_renaming_a_root_and_adding_the_first_deployer_lose_nothing():
    write(MODELS | {"infra/lab.yaml": obj("v1", "Namespace", "lab")})
    commit()
    write({"app.yaml": application("infra", "infra")})
    assert run("check", *GATE).code == 0
    write({"models.yaml": application("models", "models")})
    commit()
    move("models.yaml", "roots/renamed.yaml")
    assert run("check", *GATE, "--show-all").code == 0


@pytest.mark.parametrize(
    "content", [PRIVATE, "apiVersion: v1\nkind: Service\n\tbroken", BROKEN_FLUX]
)
def test_an_edit_of_what_nothing_deploys_passes(content):
    write(MODELS | FLUX | {"spare/ash.yaml": ksvc("ash", "lab")})
    commit()
    write({"spare/ash.yaml": content})
    assert run("check", *GATE, "--show-all").code == 0
    assert run("check", *ALL).code == 0


def test_a_skipped_model_is_named_and_can_be_declared_as_a_root():
    write(MODELS | FLUX | {"manual/ash.yaml": ksvc("ash", "lab")})
    assert "manual/ash.yaml: skipped" in run("check", *ALL).err
    assert list_hosts(*ALL, "--root", "manual") == {"ash.lab.example.com"}
    assert len(list_hosts(*ALL, "--root", "manual", "--root", "clusters/west")) == 3


def test_an_edit_of_a_skipped_model_gets_a_notice():
    write(MODELS | FLUX | {"a/oak.yaml": ksvc(), "b/oak.yaml": ksvc("elm")})
    commit()
    write({"a/oak.yaml": PRIVATE})
    notices = run("check", *GATE).err
    assert "a/oak.yaml: skipped, because Flux or Argo CD does not deploy it" in notices


def test_a_cluster_without_a_committed_bootstrap_is_deployed():
    east = {"clusters/east/ash.yaml": flux("ash", "./east"), "east/ash.yaml": ksvc("ash", "lab")}
    write(MODELS | FLUX | east)
    assert "ash.lab.example.com" in list_hosts(*ALL, "--environment", "east")


def test_nothing_is_skipped_while_some_deployers_are_unknown():
    generated = application("more", "generated")
    generated["spec"]["source"]["plugin"] = {"name": "custom"}
    files = {"more.yaml": generated, "generated/app.yaml": application("ash", "manual")}
    write(MODELS | ARGO | files | {"manual/ash.yaml": ksvc("ash", "lab")})
    assert "ash.lab.example.com" in list_hosts()


def test_links_and_a_lack_of_manifests_refuse_nothing(tmp_path):
    write({"README.md": "Models", "common/notes.txt": "", tmp_path / "out/a.yaml": "kind: ["})
    for name, target in (("common/common", "."), ("gone.yaml", "x"), ("out", tmp_path / "out")):
        Path(name).symlink_to(target)
    commit()
    assert run("check", *ALL).code == 0
    write({"common/oak.yaml": ksvc(namespace="lab")})
    assert run("check", *GATE).code == 0
    commit()
    done = run("check", *GATE, "--show-all")
    assert (done.code, "0 introduced, 0 fixed" in done.out) == (0, True), done.out


def test_a_duplicate_key_is_an_error_only_where_kustomize_reads_it():
    text = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lab\n  name: lab\n"
    write(MODELS | {"models/lab.yaml": text, "app.yaml": application("models", "models")})
    assert run("check", *ALL).code == 0
    write({"app.yaml": flux("models", "./models")})
    assert "error [IC1761] (Namespace lab models/lab.yaml:5)" in run("check", *ALL).out


def settings(name, text):
    return obj("v1", "ConfigMap", name, "shop", data={"settings": text})


def policy(namespace):
    return obj("cilium.io/v2", "CiliumNetworkPolicy", "deny", namespace, spec={"ingress": []})


@pytest.mark.parametrize(
    ("files", "is_simulated"),
    tiers.sample(
        [
            ({"README.md": "Models"}, False),
            ({"spare/oak.yaml": PRIVATE}, False),
            ({"models/a.yaml": obj("rbac.authorization.k8s.io/v1", "Role", "oak", "lab")}, False),
            ({"models/a.yaml": settings("shop", "size: 2")}, False),
            ({"models/a.yaml": policy("shop")}, False),
            ({"models/a.yaml": policy("lab")}, True),
            ({"models/a.yaml": settings("shop", "proxy_pass http://oak.lab;")}, True),
            ({"models/a.yaml": settings("config-domain", "")}, True),
            ({"models/oak.yaml": PRIVATE}, True),
            ({"clusters/west/gone.yaml": flux("gone", "./models/gone")}, True),
        ],
        3,
    ),
)
def test_only_a_change_that_may_matter_is_simulated(files, is_simulated):
    write(MODELS | FLUX)
    commit()
    write(files)
    done = run("check", *GATE)
    assert ("not simulated" not in done.out) == is_simulated
    assert done.code == run("check", *GATE, "--show-all").code
