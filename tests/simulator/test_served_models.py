"""A return vouches only for the models that have served, and that no plan has rejected since."""

import json
from pathlib import Path

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.rollouts import read_progress
from ingressctl.core.source.canary_edits import Request
from ingressctl.core.status.route_status import SERVED_ANNOTATION
from ingressctl.sources.kserve.canary_edits import actions
from tests import tiers
from tests.simulator import crowded_namespace
from tests.simulator.admitted_edits import Team, build_canary, build_model, build_service, start
from tests.simulator.gitops.history import Platform
from tests.simulator.harmful_edits import AT_8080, SLOW, V1, V2
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.pods import NEVER
from tests.simulator.returns import HOST, abort, list_reached, promote_v2, serve

STATUS_OF_0_14 = json.loads(Path(__file__).with_name("status_of_0_14.json").read_text())
"""What that release stored after `OLD_SPECS`, without its record of models."""


def build_runtime(protocol, **container):
    runtime = crowded_namespace.build_runtime(f"speaks-{protocol}", "dual", priority=1)
    runtime["spec"]["protocolVersions"] = [protocol]
    env = [{"name": "VERSION", "value": f"runtime-{protocol}"}]
    runtime["spec"]["containers"][0] |= {"env": env, **container}
    return runtime


def build_dual(protocol, **fields):
    model = {"modelFormat": {"name": "dual"}, "storageUri": "pvc://models/m"}
    return {"model": {**model, "protocolVersion": protocol}, **fields}


RUNTIMES = (build_runtime("v1"), build_runtime("v2"))
OLD_SPECS = (
    build_service(build_dual("v1")),
    build_service(V1, canary=build_canary("v3", 100)),
    build_service(V2),
    build_service(V2, SLOW),
)


def read_history(team):
    return json.loads(team.stored["status"]["annotations"][SERVED_ANNOTATION])


def read_share(team, version):
    answers = team.cluster.network.send(HOST)
    return round(100 * sum(answer.share for answer in answers if answer.text == version))


@pytest.mark.parametrize("is_beside", tiers.sample([False, True]))
def test_another_runtime_does_not_ride_on_a_return(is_beside):
    served, with_canary = (
        build_service(build_dual("v1"), SLOW, **spec)
        for spec in ({}, {"canary": build_canary("next", 0)})
    )
    with start(*RUNTIMES, served, with_canary, is_beside=is_beside) as team:
        assert "IC7210" in team.review(build_service(build_dual("v2"), SLOW))
        assert not team.review(served)


def test_nor_does_an_annotation_that_the_runtime_reads():
    def build(weights, **spec):
        service = build_service(build_dual("v1"), SLOW, **spec)
        return apply_merge_patch(service, {"metadata": {"annotations": {"weights": weights}}})

    runtime = build_runtime("v1", args=["--weights={{.Annotations.weights}}"])
    with start(runtime, build("old"), build("old", canary=build_canary("next", 0))) as team:
        assert "IC7210" in team.review(build("new"))
        assert not team.review(build("old"))


def test_nor_does_the_runtime_of_a_canary():
    def build(protocol, plan=None):
        canary = {"trafficPercent": 100, "predictor": build_dual(protocol, name="next")}
        return build_service(V1, plan, canary=[canary])

    with start(*RUNTIMES, build("v1"), build_service(V1), build_service(V1, SLOW)) as team:
        assert not team.review(build("v1"))
        team.cluster.apply(build("v2", SLOW))
        team.cluster.run(60)
        assert "IC7210" in team.review(build("v2"))


@pytest.mark.parametrize("is_beside", tiers.sample([False, True]))
def test_a_runtime_that_never_started_has_not_served(is_beside):
    with start(*RUNTIMES, build_service(build_dual("v1")), is_beside=is_beside) as team:
        team.cluster.pods.start_seconds["runtime-v2"] = NEVER
        team.cluster.apply(build_service(build_dual("v2")))
        team.cluster.run(60)
        team.deploy(build_service(build_dual("v1")), build_service(build_dual("v1"), SLOW))
        assert "IC7210" in team.review(build_service(build_dual("v2")))


def test_a_port_returns_although_the_runtime_was_edited():
    with start(build_service(AT_8080)) as team:
        team.force(build_service(build_model("v2", ("web", 9000))))
        team.cluster.settle()
        runtime = next(obj for obj in PREREQUISITES if obj["kind"] == "ServingRuntime")
        containers = [{"name": "kserve-container", "image": "model:2"}]
        team.deploy(apply_merge_patch(runtime, {"spec": {"containers": containers}}))
        assert not team.review(build_service(AT_8080))


@pytest.mark.parametrize("is_beside", tiers.sample([False, True]))
@pytest.mark.parametrize("has_started", [False, True])
def test_a_canary_returns_only_if_it_has_started(has_started, is_beside):
    manual, planned = (
        build_service(V1, plan, canary=build_canary("v2", 100)) for plan in (None, SLOW)
    )
    with start(build_service(V1), is_beside=is_beside) as team:
        team.cluster.pods.start_seconds["v2"] = 1 if has_started else NEVER
        for manifest in (manual, build_service(V1), planned):
            team.cluster.apply(manifest)
            team.cluster.run(120)
            team.cluster.pods.start_seconds["v2"] = 1
        assert read_share(team, "v2") == 10
        assert ("IC7210" in team.review(manual)) != has_started


@pytest.mark.parametrize("is_beside", tiers.sample([False, True]))
@pytest.mark.parametrize("has_started", [False, True])
def test_a_promotion_accepts_only_a_canary_that_has_started(has_started, is_beside):
    with start(build_service(V1, SLOW), is_beside=is_beside) as team:
        team.cluster.pods.start_seconds["v2"] = 1 if has_started else NEVER
        team.cluster.apply(build_service(V1, SLOW, canary=build_canary("v2", 100)))
        team.cluster.run(60)
        assert ("IC7210" in team.review(build_service(V2, SLOW))) != has_started


@pytest.mark.parametrize(
    "before", [[], build_canary("v3", 100, name="other")], ids=["none", "other"]
)
def test_the_edit_that_removes_a_plan_gives_no_new_canary_all_traffic(before):
    with start(build_service(V1, SLOW)) as team:
        team.cluster.apply(build_service(V1, SLOW, canary=before))
        team.cluster.run(60)
        halves = [*build_canary("v2", 50), *build_canary("v4", 50, name="last")]
        for canaries in (build_canary("v2", 100), halves):
            assert "IC7210" in team.review(build_service(V1, canary=canaries))
        for canaries in (build_canary("v2", 10), build_canary("v1", 100)):
            assert not team.review(build_service(V1, canary=canaries))


def check_rejection_outlasts_the_plan(team):
    for plan in (SLOW, None):
        team.cluster.apply(build_service(V1, plan, "Knative"))
        serve(team.cluster, 150)
    team.cluster.apply(build_service(V1, SLOW, "Knative"))
    serve(team.cluster, 30)
    team.cluster.apply(build_service(V2, SLOW, "Knative"))
    serve(team.cluster, 100)
    assert read_share(team, "v2") <= 10


def test_an_aborted_promotion_leaves_the_history():
    with start() as team:
        promote_v2(team)
        assert len(read_history(team)) == 2
        request = Request("abort", (), "", "")
        edit = actions.apply(team.stored, request, stored=team.stored, reader=team.reader)
        team.cluster.apply(edit.obj)
        serve(team.cluster, 100)
        assert list_reached(team.cluster) == {"v1"}
        assert len({str(entry["served"]) for entry in read_history(team)}) == 1
        check_rejection_outlasts_the_plan(team)


def test_the_same_holds_for_a_pinned_route():
    with Platform(0, is_twin=False) as cluster:
        cluster.apply(*PREREQUISITES)
        team = Team(cluster)
        promote_v2(team)
        first, _ = read_history(team)
        abort(team)
        serve(cluster, 30)
        assert read_progress(team.stored).stage == "RolledBack"
        assert read_history(team) == [first]
        check_rejection_outlasts_the_plan(team)


def test_a_history_of_0_14_lets_only_its_own_specs_return():
    with start(*RUNTIMES, OLD_SPECS[2]) as team:
        team.cluster.crash()
        team.cluster.apply(OLD_SPECS[3])
        team.cluster.api.set_status(team.stored, STATUS_OF_0_14, "ingressctl-inferenceservice")
        team.cluster.start()
        team.cluster.settle()
        assert ["served" in entry for entry in read_history(team)] == [False, False, False, True]
        assert [team.review(spec) for spec in OLD_SPECS] == [""] * 4
        for other in (
            build_service(build_dual("v2")),
            build_service(build_dual("v1"), SLOW),
            build_service(V1, SLOW),
        ):
            assert "IC7210" in team.review(other)
