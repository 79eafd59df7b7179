"""Admission refuses the edits that are known to do harm, and admits their safe forms."""

import json

import pytest

from ingressctl.api.backups import RESTORE_LABEL
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.rollouts import read_progress
from ingressctl.core.source.canary_edits import Request
from ingressctl.sources.kserve.canary_edits import actions
from tests.cli.cli_runner import run
from tests.kingress.builders import NAMESPACE, build
from tests.simulator.admitted_edits import (
    allow,
    build_canary,
    build_model,
    build_service,
    find_consent,
    start,
)
from tests.simulator.harmful_edits import (
    AT_8080,
    BAD,
    BLUE,
    BY_NAME,
    CHECKED,
    GREEN,
    HARMS,
    SLOW,
    TRANSFORMER,
    V1,
    V2,
)
from tests.simulator.manifests import PREREQUISITES

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
GRAPH = build(
    "serving.kserve.io/v1alpha1",
    "InferenceGraph",
    "g",
    NAMESPACE,
    spec={"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "m"}]}}},
)


# Each row: whether KServe runs the workloads, the stored spec, the edited one, and the harm.


@pytest.mark.parametrize("harm", HARMS)
def test_the_webhook_and_the_commands_refuse_a_harm_with_the_same_way_out(harm, tmp_path):
    is_beside, old, new, code = HARMS[harm]
    with start(old, is_beside=is_beside) as team:
        refusal = team.review(new)
        allowed = allow(new, find_consent(refusal))
        assert code in refusal
        assert not team.review(allowed)
        applied = {"metadata": {"annotations": {LAST_APPLIED: json.dumps(old)}}}
        dump = list(team.cluster.snapshot.overlay([apply_merge_patch(team.stored, applied)]))

    flags = ("-f", "-", "--against", tmp_path / "base.json", "--provider=istio")
    flags += ("--setup", "beside" if is_beside else "ingressctl")
    for base in (dump, [*PREREQUISITES, old]):
        items = {"apiVersion": "v1", "kind": "List", "items": base}
        (tmp_path / "base.json").write_text(json.dumps(items))
        for command, status in (("check", 1), ("preview", 2)):
            result = run(command, *flags, stdin=json.dumps(new).encode())
            output = result.out + result.err
            assert find_consent(refusal) in output, output
            assert code in output
            assert result.code == status
    result = run("preview", *flags, stdin=json.dumps(allowed).encode())
    assert "IC7215" not in result.out + result.err


# Each row: whether KServe runs the workloads, and a series of specs.
SAFE_SERIES = {
    "resources under a plan": (
        False,
        build_service(V1, SLOW),
        build_service(build_model("v1", minReplicas=3), SLOW),
    ),
    "an urgent fix and its revert": (
        False,
        build_service(V1, SLOW),
        build_service(V2, {**SLOW, "skip": "outage"}),
        build_service(V1, SLOW),
    ),
    "a canary, its abort and its removal": (
        True,
        build_service(V1, SLOW),
        build_service(V1, SLOW, canary=build_canary("v2", 0)),
        build_service(V1, canary=build_canary("v2", 0)),
        build_service(V1),
    ),
    "the removal of a canary that has all traffic": (
        True,
        build_service(V1, canary=build_canary("v2", 100), transformer=TRANSFORMER),
        build_service(V1, transformer=TRANSFORMER),
    ),
    "a promotion in one edit": (
        True,
        build_service(V1, canary=build_canary("v2", 100)),
        build_service(V2),
    ),
    "a promotion in two edits": (
        True,
        build_service(V1, canary=build_canary("v2", 100)),
        build_service(V2, canary=build_canary("v2", 100)),
        build_service(V2),
    ),
    "a new name and port through a canary, and back": (
        True,
        build_service(BLUE),
        build_service(BLUE, canary=build_canary("v2", 100, ("web", 9000), name="green")),
        build_service(build_model("v2", ("web", 9000), name="green")),
        build_service(BLUE, canary=build_canary("v2", 100, ("web", 9000), name="green")),
    ),
    "what the controller can order itself": (
        False,
        build_service(build_model("v1", ("http", 8080), name="blue")),
        build_service(build_model("v1", ("http", 9000), name="blue")),
        build_service(GREEN, canary=build_canary("v3", 50)),
        build_service(build_model("v3", name="green")),
    ),
}


@pytest.mark.parametrize("series", SAFE_SERIES)
def test_safe_edits_are_admitted(series):
    is_beside, *manifests = SAFE_SERIES[series]
    with start(*manifests[:-1], is_beside=is_beside) as team:
        assert not team.review(manifests[-1])


def test_a_consent_allows_only_its_own_edit_once():
    with start(build_service(BLUE), is_beside=True) as team:
        consent = find_consent(team.review(build_service(GREEN)))
        assert team.review(allow(build_service(build_model("v3", name="green")), consent))

        forced = team.force(build_service(GREEN))
        team.cluster.settle()
        assert not team.review(forced)  # the next sync
        team.cluster.apply(allow(build_service(BLUE), consent))
        team.cluster.settle()
        team.cluster.api.set_status(team.stored, {}, "velero")  # or else the edit would be a return
        assert "IC7401" in team.review(forced)


@pytest.mark.parametrize("mode", ["Knative", "Standard"])
def test_a_plan_cannot_leave_after_a_rollback_unless_its_model_does(mode):
    def propose(plan, percent):
        if mode == "Standard":
            return build_service(V1, plan, canary=build_canary(BAD, percent))
        return build_service(build_model(BAD, canaryTrafficPercent=percent), plan, mode)

    with start(build_service(V1, CHECKED, mode), propose(CHECKED, 0)) as team:
        team.cluster.run(120)
        assert read_progress(team.stored).phase == "RolledBack"

        for percent in (5, 100):
            assert "although it was rolled back" in team.review(propose(None, percent))
        assert not team.review(propose(None, 0))
        assert not team.review(build_service(V1, None, mode))
        if mode == "Standard":
            assert "IC7210" in team.review(build_service(build_model(BAD), CHECKED))


def test_the_command_promote_may_end_a_rollout_early():
    with start(*(build_service(model, SLOW, "Knative") for model in (V1, V2))) as team:
        assert "has not finished" in team.review(build_service(V2, None, "Knative"))
        request = Request("promote", (), "", "")
        edit = actions.apply(team.stored, request, stored=team.stored, reader=team.reader)
        assert not team.review(edit.obj)


@pytest.mark.parametrize(
    "harm",
    ["a rename", "a port beside KServe", "a port's number and name", "the same beside KServe"],
)
def test_a_forced_edit_that_does_not_start_can_be_reverted(harm):
    is_beside, old, new, _ = HARMS[harm]
    with start(old, is_beside=is_beside) as team:
        team.cluster.pods.start_seconds.update(v1=600, v2=600)
        team.force(new)
        team.cluster.run(30)
        assert not team.review(old)


def test_a_graph_draws_only_a_warning_because_the_same_commit_may_change_it():
    with start(build_service(BLUE, canary=BY_NAME), is_beside=True) as team:
        assert not team.review(build_service(GREEN))
        team.deploy(GRAPH)
        decision = team.decide(build_service(GREEN))
        assert (decision.errors, [risk.code for risk in decision.risks]) == ((), ["IC7404"])


def test_a_canary_must_be_ready_before_it_is_promoted_by_name():
    with start(build_service(BLUE), is_beside=True) as team:
        team.cluster.pods.start_seconds["v2"] = 600
        team.cluster.apply(build_service(BLUE, canary=BY_NAME))
        team.cluster.run(10)
        assert "IC7401" in team.review(build_service(GREEN))


def test_the_port_of_a_headless_service_cannot_change():
    with start() as team:
        config, *_ = team.cluster.installation.build_domain_config()
        config["data"]["service"] = json.dumps({"serviceClusterIPNone": True})
        team.cluster.apply(config)
        team.cluster.settle()
        team.deploy(build_service(AT_8080))
        refusal = team.review(build_service(build_model("v1", ("http", 9000))))
        assert "it is headless" in refusal
        assert "keep the port's name" not in refusal


def test_a_restore_is_not_refused():
    with start(build_service(BLUE, SLOW), is_beside=True) as team:
        edit = build_service(GREEN, SLOW)
        assert team.review(edit)
        labels = {"metadata": {"labels": {RESTORE_LABEL: "monday"}}}
        assert not team.review(apply_merge_patch(edit, labels))
