"""`preview`, `check` and `wait` show what a rollout plan does with an edit."""

import copy
import json
import re

import pytest
import yaml

from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import Request
from ingressctl.sources.kserve.canary_edits import actions
from ingressctl.sources.kserve.rollouts import served_state
from tests.cli.cli_runner import run
from tests.refused_edits import allow_edit
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.model_series import start

FLAGS = ("--setup", "ingressctl", "--provider", "istio")
PLAN = "{compare: {configMap: requests}, steps: [{weight: 10}, {weight: 100}]}"
SKIP = PLAN.replace("{", "{skip: INC-1, ", 1)
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_, RUNTIME, REQUESTS = PREREQUISITES
NAMESPACE = RUNTIME["metadata"]["namespace"]


def build(mode, stable, canary=0, plan=PLAN, image="", percent=0):
    def build_model(version):
        return {"modelFormat": {"name": "plain"}, "storageUri": f"gs://models/{version}"}

    spec = {"predictor": {"model": build_model(stable)}}
    if canary:
        predictor = {"name": "next", "model": build_model(canary)}
        spec["canary"] = [{"trafficPercent": percent, "predictor": predictor}]
    annotations = {"serving.kserve.io/deploymentMode": mode}
    annotations |= {PLAN_ANNOTATION: plan} if plan else {}
    metadata = {"name": "m", "namespace": NAMESPACE, "annotations": annotations}
    kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
    runtime = copy.deepcopy(RUNTIME)
    runtime["spec"]["containers"][0]["image"] += image
    return [{**kind, "metadata": metadata, "spec": spec}, runtime, REQUESTS]


@pytest.fixture
def preview(tmp_path):
    def run_preview(before, after):
        for name, objects in (("before.yaml", before), ("after.yaml", after)):
            (tmp_path / name).write_text(yaml.safe_dump_all(objects))
        files = ("-f", str(tmp_path / "after.yaml"), "--against", str(tmp_path / "before.yaml"))
        result = run("preview", *files, *FLAGS, "-ohuman", "--exit-zero")
        assert result.code == (2 if "[IC7215]" in result.err else 0), result.err
        return " ".join((result.out + result.err).split())

    return run_preview


def list_codes(output):
    return " ".join(sorted(set(re.findall(r"\[(IC7206|IC721\d)\]", output))))


@pytest.mark.parametrize(
    ("before", "after", "codes", "gets_all_traffic"),
    [
        (build("Knative", 1), build("Knative", 1), "", False),
        (build("Knative", 1, plan=""), build("Knative", 1), "", False),
        (build("Knative", 1, plan=""), build("Knative", 2), "IC7206", False),
        (build("Knative", 1), build("Knative", 1, image="2"), "IC7206", False),
        (build("Knative", 1), build("Knative", 1, image="2")[1:], "IC7206", False),
        (build("Knative", 1), build("Knative", 2, plan=SKIP), "IC7210", True),
        (build("Knative", 1), build("Knative", 2, plan=""), "IC7215", False),
        (build("Knative", 2, plan=SKIP), build("Knative", 3, plan=SKIP), "IC7206", False),
        (build("Standard", 1, 2), build("Standard", 1, 2), "", False),
        (build("Standard", 1), build("Standard", 1, 2), "IC7206", False),
        (build("Standard", 1, 2), build("Standard", 2), "", False),
        (build("Standard", 1, 2), build("Standard", 2, 3), "IC7206", False),
        (build("Standard", 1, 2), build("Standard", 1, 3), "IC7206 IC7212", False),
        (build("Standard", 1, 2), build("Standard", 1, 2, plan=""), "", False),
        (build("Standard", 1), build("Standard", 1, image="2"), "IC7210", False),
        (build("Standard", 1, 2, "", percent=100), build("Standard", 1, 3, ""), "IC7212", False),
        (build("Standard", 1, 2, "", percent=100), build("Standard", 1, 2, ""), "", False),
        (build("Standard", 1, plan=""), build("Standard", 2), "IC7215", False),
    ],
)
def test_preview_predicts_a_plan_from_files(preview, before, after, codes, gets_all_traffic):
    output = preview(before, after)
    assert list_codes(output) == codes, output
    assert bool(re.search(r"-00002\s+0% -> 100%", output)) == gets_all_traffic, output
    assert ("rollout-" not in output) or before != after, output


def run_on(team, *args):
    export = yaml.safe_dump_all(team.cluster.api.objects.values()).encode()
    result = run(*args, "-f", "-", "--against", "none", *FLAGS, stdin=export)
    return result.out + result.err


def test_a_rollback_is_reported_with_the_edits_that_it_affects(preview):
    with start("Knative") as team:
        team.ship_wrong()
    team.stored["metadata"]["annotations"][LAST_APPLIED] = json.dumps(team.build())
    stored = list(team.cluster.api.objects.values())
    assert list_codes(run_on(team, "check")) == "IC7211"
    team.fields["minReplicas"] = 2
    assert "reaches only" not in preview(stored, [team.build()])
    team.fields["scaleTarget"] = 2
    assert "change of scaleTarget reaches only" in preview(stored, [team.build()])
    plan, team.plan = team.plan, {}
    assert "IC7215" in list_codes(preview(stored, [team.build()]))
    assert list_codes(preview(stored, [allow_edit(team.build(), team.stored)])) == "IC7210"
    team.plan, team.predictor = plan, "v1"
    output = preview(stored, [team.build()])
    assert (list_codes(output), bool(re.search(r"-00003\s+0% -> 100%", output))) == ("", True), (
        output
    )


def read(team):
    return Reader(team.cluster.snapshot, team.cluster.installation.settings, providers={})


def act(team, action):
    request = Request(action, (), "", "")
    edit = actions.apply(team.stored, request, stored=team.stored, reader=read(team))
    team.cluster.apply(edit.obj)
    return edit


@pytest.mark.parametrize("weight", [30, 100])
def test_a_step_is_shown_and_aborted(weight):
    with start("Knative") as team:
        team.plan = {"steps": [{"weight": weight, "pause": "1h"}]}
        team.start_good()
        team.cluster.run(20)
        status = run_on(team, "canary", "m", "-n", NAMESPACE)
        assert re.search(rf"latest +\S+2 +{weight}% +{weight}%.*\nprev +\S+1 ", status), status
        stable = act(team, "abort").stable_revisions["predictor"]
        assert not served_state.has_all_traffic(team.stored, "predictor", stable, read(team))
        team.cluster.run(60)
        assert served_state.has_all_traffic(team.stored, "predictor", stable, read(team))
        assert team.reached == {"v1"}


def test_the_canary_replaces_a_stable_revision_that_is_gone():
    with start("Knative") as team:
        team.start_good()
        team.cluster.api.remove(Ref(*KNATIVE_REVISION, NAMESPACE, "m-predictor-00001"))
        team.cluster.run(60)
        assert "IC7210" in run_on(team, "check")
        assert {
            (item.status, item.text) for item in team.cluster.network.send(team.host) if item.share
        } == {(200, "v2")}


def test_preview_warns_if_a_canary_is_replaced_without_a_promotion(preview):
    with start("Standard") as team:
        team.ship_good()
    stored = list(team.cluster.api.objects.values())
    team.canary = "v3"
    assert "warning [IC7212]" in preview(stored, [team.build()])
    team.predictor = "v2"
    assert list_codes(preview(stored, [team.build()])) == "IC7206"


def test_wait_claims_no_rollout_for_a_model_that_bypassed_the_plan(api, tmp_path):
    with start("Standard") as team:
        team.predictor, team.allowed = "v2", {"v1", "v2"}
        team.commit()
        team.cluster.settle()
    api.manifests += team.cluster.api.objects.values()
    flags = ("-n", NAMESPACE, "--timeout", "5s", "--kubeconfig", api.kubeconfig(tmp_path / "k"))
    result = run("wait", "isvc/m", "--for", "rollout", *flags, *FLAGS)
    assert (result.code, "changed in place" in " ".join(result.err.split())) == (3, True), (
        result.err
    )
