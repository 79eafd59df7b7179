"""A baseline that does not build stands for the last version that did."""

import shutil
from pathlib import Path

import pytest

from tests.cli.coverage.argo_repository import (
    OPENED,
    build_application,
    build_model,
    check,
)
from tests.cli.coverage.gate_repository import git, start
from tests.cli.repository.files import commit, needs_kustomize, obj, write

LISTING = "models/kustomization.yaml"


MODELS = {
    LISTING: "resources: [oak.yaml, quota.yaml]",
    "models/oak.yaml": build_model(),
    "models/quota.yaml": obj("v1", "ResourceQuota", "gpus", "lab"),
    "team/kustomization.yaml": "resources: [elm.yaml]",
    "team/elm.yaml": build_model("elm", {}),
}
APPLICATIONS = {
    "apps/kustomization.yaml": "resources: [models.yaml, team.yaml]",
    "apps/models.yaml": build_application("models"),
    "apps/team.yaml": build_application("team"),
}
BREAKS = {
    "a missing file": {LISTING: "resources: [oak.yaml, quota.yaml, limits.yaml]"},
    "a misspelled name": {LISTING: "resources: [oak.yml, quota.yaml]"},
    "the kustomization's syntax": {LISTING: "resources: [oak.yaml"},
    "the model's syntax": {
        "models/oak.yaml": "apiVersion: serving.kserve.io/v1beta1\nkind: InferenceService\nspec: ["
    },
    "the list of Applications": {"apps/kustomization.yaml": "resources: [model.yaml, team.yaml]"},
    "an Application's path": {"apps/models.yaml": build_application("models", "models/prod")},
}
OBVIOUS = list(BREAKS)[:2]
"""The sources show that repairing these changes no model."""


def merge(*edits):
    for files in edits:
        write(files)
        commit()


def assert_only_the_repair_passes(finding=OPENED, **flags):
    done = check(**flags)
    assert done.code == 0, done.out + done.err
    write({"models/oak.yaml": build_model(labels={})})
    done = check(**flags)
    assert (done.code, finding in done.out) == (1, True), done.out + done.err


@pytest.mark.parametrize("cause", BREAKS)
def test_a_repair_passes_unless_it_opens_a_model(cause):
    start(MODELS | APPLICATIONS)
    merge(BREAKS[cause])
    write(MODELS | APPLICATIONS)
    assert "is compared with commit" in check().err
    assert_only_the_repair_passes()


def test_several_commits_may_be_broken():
    start(MODELS)
    merge(*(BREAKS[cause] for cause in list(BREAKS)[:4]))
    write(MODELS)
    assert_only_the_repair_passes()


def test_a_repair_deploys_the_edits_of_the_broken_commits():
    start(MODELS | APPLICATIONS)
    merge(BREAKS["a missing file"], {"models/oak.yaml": build_model(labels={})})
    write({LISTING: MODELS[LISTING]})
    assert OPENED in check().out


def test_a_typo_of_a_broken_commit_is_not_charged_to_the_repair():
    model = build_model()
    model["spec"]["predictor"]["minReplica"] = 1
    start(MODELS | APPLICATIONS)
    merge(BREAKS["a missing file"] | {"models/oak.yaml": model})
    write({LISTING: MODELS[LISTING]})
    done = check()
    assert (done.code, "[IC1120]" in done.out) == (0, False), done.out


def test_other_units_have_been_deployed_meanwhile():
    start(MODELS | APPLICATIONS | {"team/elm.yaml": build_model("elm")})
    merge(BREAKS["a missing file"], {"team/elm.yaml": build_model("elm", {})})
    write({LISTING: MODELS[LISTING]})
    assert_only_the_repair_passes()


def test_a_revert_can_open_what_the_broken_commit_closed_elsewhere():
    start(MODELS | APPLICATIONS)
    merge(BREAKS["a missing file"] | {"team/elm.yaml": build_model("elm")})
    git("revert", "--no-commit", "HEAD")
    assert OPENED in check().out


@pytest.mark.parametrize("deployers", [{}, APPLICATIONS], ids=["by hand", "Argo CD"])
def test_the_broken_commit_may_have_moved_the_folder(deployers):
    start(
        {name.replace("models/", "old/"): content for name, content in MODELS.items()}
        | (deployers and deployers | {"apps/models.yaml": build_application("models", "old")})
    )
    shutil.rmtree("old")
    merge(MODELS | deployers | BREAKS["a missing file"])
    write(MODELS)
    assert_only_the_repair_passes()


def test_a_unit_that_stays_broken_is_no_obstacle():
    start(MODELS | APPLICATIONS)
    merge(BREAKS["a missing file"], {"team/kustomization.yaml": "resources: [elm.yaml, x.yaml]"})
    write({LISTING: MODELS[LISTING]})
    assert_only_the_repair_passes()


@pytest.mark.parametrize("cause", OBVIOUS)
@pytest.mark.parametrize("baseline", ["shallow clone", "directory"])
def test_without_history_the_sources_are_compared(cause, baseline, tmp_path_factory, monkeypatch):
    start(MODELS | APPLICATIONS)
    merge(BREAKS[cause])
    origin, clone = Path.cwd(), tmp_path_factory.mktemp("clone")
    git("clone", "-q", "--depth=1", origin.as_uri(), str(clone))
    monkeypatch.chdir(clone)
    write(MODELS)
    against = str(origin) if baseline == "directory" else "git:HEAD"
    assert_only_the_repair_passes("[IC1701]", against=against)


@pytest.mark.parametrize(
    "listing",
    ["resources: [quota.yaml]", "resources: [oak.yaml, quota.yaml]\nnamespace: other"],
)
def test_without_history_a_repair_that_changes_the_build_is_not_checked(listing):
    start(MODELS | APPLICATIONS | BREAKS["a missing file"])
    write({LISTING: listing})
    done = check()
    assert (done.code, "[IC1701]" in done.out) == (1, True)
    assert "enough history" in done.err


@needs_kustomize
def test_a_kustomization_that_is_passed_with_k():
    start(MODELS)
    merge(BREAKS["a missing file"])
    write(MODELS)
    assert_only_the_repair_passes(inputs=("-k", "models"))


@needs_kustomize
def test_without_history_the_syntax_of_another_object_may_be_repaired():
    listing = {LISTING: f"{MODELS[LISTING]}\ncommonAnnotations: {{team: ml}}"}
    start(MODELS | listing | {"models/quota.yaml": "apiVersion: v1\nkind: ResourceQuota\nspec: ["})
    write(MODELS | listing)
    assert_only_the_repair_passes("[IC1701]")


def test_a_folder_of_plain_files():
    start({"models/oak.yaml": build_model(), "models/elm.yaml": build_model("elm")})
    merge(BREAKS["the model's syntax"])
    write({"models/oak.yaml": build_model()})
    assert_only_the_repair_passes(inputs=("-f", "models"))
