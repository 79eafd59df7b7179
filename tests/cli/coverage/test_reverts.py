"""Against Git, the gate passes a revert, and no token passes what the webhook refuses."""

import re

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from tests.cli.cli_runner import run
from tests.cli.coverage.gate_repository import PROJECT, git, start
from tests.cli.repository.files import commit, write
from tests.simulator.admitted_edits import (
    allow,
    build_canary,
    build_model,
    build_service,
    find_consent,
)
from tests.simulator.installations import ISTIO
from tests.simulator.manifests import PREREQUISITES

RUNTIME = tuple(obj for obj in PREREQUISITES if obj["kind"].endswith("ServingRuntime"))
SETUP = {PROJECT: "controller: {setup: beside, provider: istio, write: 'routes,rollouts'}"}
SETUP["runtime.yaml"] = RUNTIME
PLAN = {"steps": [{"weight": 10, "pause": "5m"}, {"weight": 100}]}
GOOD, BAD = build_model("v1"), build_model("bad")
MOVED = build_service(build_model("bad", ("http", 9000)))
SERIES = {
    "a port": (build_service(GOOD), MOVED),
    "a name": (build_service(GOOD), build_service(build_model("bad", name="blue"))),
    "a model and a plan": (build_service(GOOD), build_service(BAD), build_service(BAD, PLAN)),
    "the same in Knative mode": tuple(
        build_service(*spec, "Knative") for spec in ((GOOD, None), (BAD, None), (BAD, PLAN))
    ),
    "a promotion under a plan": (build_service(GOOD, PLAN), build_service(BAD, PLAN)),
}


def save(obj, path="m.yaml"):
    write({path: yaml.safe_dump(obj)})


def merge_all(*versions, path="m.yaml"):
    """Commit each version to main, and begin a branch."""
    git("checkout", "-q", "main")
    for obj in versions:
        save(obj, path)
        commit()
    git("checkout", "-qB", "change")


@pytest.mark.parametrize("series", SERIES)
def test_a_revert_passes(series):
    start(SETUP)
    merge_all(*SERIES[series])
    save(SERIES[series][0])
    done = run("check")
    assert done.code == 0, done.out


@pytest.mark.parametrize(
    "setup", [SETUP[PROJECT], "controller: {setup: ingressctl, provider: istio}"]
)
def test_a_revert_is_not_said_to_start_the_plan(setup):
    good, bad = (build_service(model, PLAN, "Knative") for model in (GOOD, BAD))
    start(SETUP | {PROJECT: setup})
    merge_all(good)
    save(bad)
    assert "[IC7206]" in run("check").out
    merge_all(bad)
    save(good)
    assert "[IC7206]" not in run("check").out


def test_a_version_that_another_environment_had_is_no_revert():
    start({PROJECT: SETUP[PROJECT]})
    for name in ("staging", "prod"):
        write({f"{name}/kustomization.yaml": "resources: [m.yaml, runtime.yaml]"})
        write({f"{name}/runtime.yaml": RUNTIME})
        save(build_service(GOOD), f"{name}/m.yaml")
    merge_all(MOVED, build_service(GOOD), path="staging/m.yaml")
    save(MOVED, "staging/m.yaml")
    assert run("check").code == 0
    save(MOVED, "prod/m.yaml")
    done = run("check")
    assert (done.code, done.out.count("[IC7215]")) == (1, 1), done.out


def test_an_earlier_spec_with_another_model_is_no_revert():
    def build(weights, model):
        ref = {"fieldRef": {"fieldPath": "metadata.annotations['weights']"}}
        env = [{"name": "WEIGHTS", "valueFrom": ref}]
        service = build_service(apply_merge_patch(model, {"model": {"env": env}}), PLAN)
        return apply_merge_patch(service, {"metadata": {"annotations": {"weights": weights}}})

    start(SETUP)
    merge_all(build("old", GOOD), build("old", BAD))
    for weights, code in (("old", 0), ("new", 1)):
        save(build(weights, GOOD))
        assert run("check").code == code


def test_only_the_annotation_passes_a_refused_edit():
    start(SETUP | {"m.yaml": yaml.safe_dump(build_service(GOOD))})
    save(MOVED)
    done = run("check")
    assert (done.code, "Ingressctl-Accept" in done.out) == (1, False)
    save(allow(MOVED, find_consent(done.out)))
    assert run("check").code == 0


def test_no_token_is_offered_for_a_leak_that_the_webhook_refuses():
    start(SETUP | {"m.yaml": yaml.safe_dump(build_service(GOOD))})
    labels = {"networking.kserve.io/visibility": "ClusterLocal"}
    save(apply_merge_patch(build_service(GOOD), {"metadata": {"labels": labels}}))
    done = run("check")
    assert (done.code, "[IC1110]" in done.out) == (1, True)
    assert not re.search("Ingressctl-Accept|--accept", done.out)


def test_a_promotion_in_a_file_assumes_no_provider():
    start(SETUP | {PROJECT: "controller: {setup: beside}"})
    save(build_service(GOOD, canary=build_canary("v2", 30)))
    done = run("canary", "m", "promote", "-f", "m.yaml")
    assert (done.code, "has not served" in done.err) == (0, False), done.err


UNGUARDED = {
    "apiVersion": "helm.toolkit.fluxcd.io/v2",
    "kind": "HelmRelease",
    "metadata": {"name": "ingressctl", "namespace": "ingressctl"},
    "spec": {
        "chart": {"spec": {"chart": "ingressctl"}},
        "values": {"write": ["routes"], "massChangeGuard": {"enabled": False}},
    },
}


@pytest.mark.parametrize(
    ("setup", "mode", "files", "code"),
    [
        ("beside", "Standard", {}, 0),
        ("beside", "Standard", {"release.yaml": UNGUARDED}, 1),
        ("beside", "Knative", {}, 1),
        ("kserve", "Standard", {}, 1),
    ],
)
def test_the_revert_of_a_domain_passes_where_the_guard_would_hold_it(setup, mode, files, code):
    def build(domain):
        return ISTIO.build_domain_config(domain, enableGatewayApi=True)[mode == "Knative"]

    start(SETUP | files | {PROJECT: f"controller: {{setup: {setup}}}"})
    merge_all(build_service(GOOD, None, mode))
    merge_all(build("example.com"), build("exmaple.com"), path="config.yaml")
    save(build("example.org"), "config.yaml")
    assert run("check").code == 1
    save(build("example.com"), "config.yaml")
    done = run("check")
    assert done.code == code, done.out


@pytest.mark.parametrize("mode", ["Knative", "Standard"])
def test_a_withdrawal_passes_although_another_component_has_changed(mode):
    def build(model, transformer, plan=None):
        containers = [{"name": "kserve-container", "image": transformer}]
        patch = {"spec": {"transformer": {"containers": containers}}}
        return apply_merge_patch(build_service(model, plan, mode), patch)

    start(SETUP)
    merge_all(build(GOOD, "t:1"), build(BAD, "t:1", PLAN), build(BAD, "t:2", PLAN))
    save(build(build_model("new"), "t:2"))
    assert "[IC7215]" in run("check").out
    save(build(GOOD, "t:2"))
    done = run("check")
    assert done.code == 0, done.out
    # Only the model is vouched for, since this spec never served.
    save(build(build_model("v1", ("http", 9000)), "t:2"))
    assert run("check").code == 1
