"""The set-ups in which a plan cannot move traffic."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts import obstacles, scopes
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.standard_objects import (
    build_scope,
    build_service,
)


def build(mode, write, release, annotations=None):
    """`release` is that of KServe, or "" if it does not run."""
    obj = builders.service({"predictor": {}}, annotations=annotations or {})
    scope = build_scope(
        obj, write=frozenset(write.split(",")), beside_kserve=bool(release), kserve_release=release
    )
    return replace(scope, mode=mode)


@pytest.mark.parametrize(
    ("mode", "write", "release"),
    [
        ("Standard", "routes,workloads", ""),
        ("Standard", "routes", "0.20"),
        ("Standard", "routes,rollouts", "0.20"),
        ("Knative", "routes,workloads", ""),
        ("Knative", "rollouts", "0.15"),
    ],
)
def test_a_plan_runs_where_ingressctl_controls_the_split(mode, write, release):
    assert obstacles.check_controller(build(mode, write, release)) is None


@pytest.mark.parametrize(
    ("mode", "write", "release", "reason"),
    [
        ("Standard", "rollouts", "0.20", "KServe writes them"),
        ("Standard", "routes", "0.19", "has no spec.canary"),
        ("Knative", "routes", "0.20", "no controller steers it"),
        ("Knative", "routes", "", "another controller"),
        ("ModelMesh", "routes,workloads", "", "another controller"),
        ("ModelMesh", "rollouts", "0.20", "another controller"),
    ],
)
def test_any_other_set_up_is_reported_with_its_reason(mode, write, release, reason):
    finding = obstacles.check_controller(build(mode, write, release))
    assert finding.code == "IC7201"
    assert reason in dict(finding.args)["reason"]


@pytest.mark.parametrize(
    ("write", "release", "value", "disallowed", "code"),
    [
        ("rollouts", "0.16", "true", (), "IC7201"),
        ("rollouts", "0.16", "false", (), None),
        ("rollouts", "0.15", "true", (), None),
        ("routes", "0.16", "true", (), None),
        ("rollouts", "0.16", "true", (DISABLE_AUTO_UPDATE,), None),
    ],
)
def test_a_disabled_auto_update_matters_if_kserve_obeys_it(write, release, value, disallowed, code):
    scope = build("Knative", write, release, {DISABLE_AUTO_UPDATE: value})
    scope = replace(scope, config=replace(scope.config, disallowed_annotations=disallowed))
    finding = obstacles.check_auto_update(scope)
    assert (finding and finding.code) == code


@pytest.mark.parametrize(
    ("mode", "has_split", "code"),
    [("Standard", "false", "IC7213"), ("Standard", "true", None), ("Knative", "false", None)],
)
def test_a_transformer_needs_an_in_cluster_split_in_standard_mode(mode, has_split, code):
    patch = {
        "metadata": {"annotations": {in_cluster.ANNOTATION: has_split}},
        "spec": {"transformer": {"containers": [{"image": "t1"}]}},
    }
    reader = builders.reads([], builders.settings(provider="envoy"))
    scope = scopes.build(apply_merge_patch(build_service(), patch), reader)
    finding = obstacles.check_transformer(replace(scope, mode=mode))
    assert (finding and finding.code) == code
