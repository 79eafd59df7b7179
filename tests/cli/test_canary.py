"""`canary` on files, and tags in the output of other commands."""

import json
import os
import shlex
import textwrap

import pytest
import yaml

from tests.cli.canary_manifests import BLUE, PLAN, STANDARD, annotate
from tests.cli.cli_runner import run

PERCENT = "    canaryTrafficPercent: 25\n"
KNATIVE = f"""\
{STANDARD.partition("  canary:")[0].replace("Standard", "Knative")}{PERCENT}\
status:
  components:
    predictor:
      latestReadyRevision: iris-predictor-00002
      latestCreatedRevision: iris-predictor-00002
      latestRolledoutRevision: iris-predictor-00001
"""
EXTERNAL = "ingressctl.dev/weights: external"
MALFORMED_PLAN = PLAN.replace("5}", "5", 1)
KNATIVE_PLAN = "ingressctl.dev/rollout: 'steps: [{weight: 5}]'"
BY_PATH = STANDARD.replace('storageUri: "gs://iris/2"', "storage: {key: s3, path: iris/2}")
BROKEN = STANDARD.replace('*format, storageUri: "gs://iris/3"', '{name: x}, storageUri: "gs://x"')
BROKEN += """\
---
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: sklearn}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true}]
  containers: [{name: kserve-container, image: sklearn}]
"""
ISTIO = ("--provider", "istio", "--assume", "ready")
ONE_EDIT = ("--setup", "ingressctl")
"""A set-up in which a Standard-mode promotion takes one edit."""


def with_weights(blue, green):
    return STANDARD.replace(": 10\n", f": {green}\n").replace(": 20 ", f": {blue} ")


@pytest.fixture
def path(tmp_path):
    file = tmp_path / "my model.yaml"
    file.write_text(STANDARD)
    return file


def canary(path, words, *flags):
    return run("canary", "iris", *words.split(), "-f", path, *flags)


PROMOTED = STANDARD.replace(BLUE, "").replace("iris/1", "iris/2")
EDITS = [
    (BROKEN, "set green=5", BROKEN.replace(": 10\n", ": 5\n")),
    (BROKEN, "abort blue", BROKEN.replace(": 20 ", ": 0 ")),
    (annotate(STANDARD, MALFORMED_PLAN), "abort blue", with_weights(0, 10)),
    (annotate(KNATIVE, KNATIVE_PLAN), "set 7", annotate(KNATIVE, KNATIVE_PLAN).replace("25", "7")),
    (STANDARD.replace(BLUE, f"  # blue:\n  # retrained\n{BLUE}"), "promote blue", PROMOTED),
    (STANDARD, "set blue=35", with_weights(35, 10)),
    (STANDARD, "set tag:green=5% stable=50 @blue=rest", with_weights(45, 5)),
    (STANDARD, "abort", with_weights(0, 0)),
    (STANDARD, "promote blue", PROMOTED),
    (with_weights(95, 10), "set blue=5", with_weights(5, 10)),
    (annotate(STANDARD, PLAN), "abort blue", with_weights(0, 10)),
    (annotate(STANDARD, PLAN), "abort green", annotate(with_weights(20, 0), PLAN)),
    (annotate(STANDARD, PLAN), "promote blue", PROMOTED),
    (annotate(STANDARD, "ingressctl.dev/rollout: broken"), "abort", with_weights(0, 0)),
    (annotate(STANDARD, EXTERNAL), "abort", with_weights(0, 0)),
    (annotate(STANDARD, "ingressctl.dev/mirror: blue=5"), "promote blue", PROMOTED),
    (KNATIVE, "set latest=10 @prev", KNATIVE.replace(": 25", ": 10")),
    (KNATIVE, "abort", KNATIVE.replace(": 25", ": 0")),
    (KNATIVE, "promote", KNATIVE.replace(PERCENT, "")),
    (KNATIVE.replace(PERCENT, ""), "set 25", KNATIVE),
]


@pytest.mark.parametrize(("before", "words", "after"), EDITS, ids=[row[1] for row in EDITS])
def test_an_edit_changes_only_the_necessary_lines(path, before, words, after):
    path.write_text(before)
    done = canary(path, words, *(ONE_EDIT if words == "promote blue" else ()))
    assert done.code == 0, done.err
    assert path.read_text() == after


@pytest.mark.parametrize(
    ("words", "warns"), [("promote", True), ("set 50", True), ("set 0", False)]
)
def test_more_traffic_for_a_revision_that_is_not_ready_warns(path, words, warns):
    path.write_text(
        KNATIVE.replace("CreatedRevision: iris-predictor-00002", "CreatedRevision: new")
    )
    done = canary(path, words)
    assert done.code == 0, done.err
    assert ("new is not ready, and has no traffic yet" in done.err) == warns


ERRORS = [
    (BROKEN, "promote green", "no runtime found"),
    (BROKEN, "set green=11", "canary green: no runtime found"),
    (BY_PATH, "set blue=30 --compat kserve", "inherits both fields"),
    (STANDARD, "set blue=60 green=60", "leave traffic for stable"),
    (STANDARD.replace("name: iris", "name: fraud"), "status", "the input has: fraud"),
    (annotate(STANDARD, PLAN.replace(" |", "")), "status", "add | after"),
    (annotate(STANDARD, MALFORMED_PLAN), "set blue=5", "invalid YAML"),
    (annotate(KNATIVE, "ingressctl.dev/mirror: latest"), "status", "in Standard mode"),
    (annotate(KNATIVE, KNATIVE_PLAN), "set 7 --write routes,workloads", "rollout plan controls"),
    (STANDARD, "set blue=101", "from 0 to 100"),
    (STANDARD, "set blue=2.5", "whole number"),
    (STANDARD, "set blue=95", "add up to 105"),
    (STANDARD, "set blue=1 blue=2", "more than once"),
    (STANDARD, "set blue=rest", "only one variant"),
    (STANDARD, "set red=5", "unknown canary 'red'"),
    (STANDARD, "abort blue red", "unknown canary 'red'"),
    (STANDARD, "promote", "blue, green"),
    (STANDARD, "set", "needs a weight"),
    (STANDARD, "abort --watch", "status --watch"),
    (STANDARD, "status --envoy-url nowhere", "not an HTTP URL"),
    (STANDARD.replace("name: green", "name: stable"), "set blue=5", "rename the canary"),
    (STANDARD.replace("*format", "sklearn"), "promote blue", "modelFormat"),
    (STANDARD.partition("  canary:")[0], "set 5", "there is no canary"),
    (f"{STANDARD}---\n{STANDARD}", "abort", "also defined"),
    (annotate(STANDARD, PLAN), "set blue=5", "rollout plan"),
    (annotate(STANDARD, PLAN), "set green=60", "more than 100"),
    (annotate(STANDARD, EXTERNAL), "set blue=5", "managed externally"),
    (KNATIVE, "set 5 --component explainer", "no explainer"),
    (KNATIVE.replace(PERCENT, "").replace("-00001", "-00002"), "abort", "put it in the spec"),
]


@pytest.mark.parametrize(("text", "words", "message"), ERRORS, ids=[row[1] for row in ERRORS])
def test_an_invalid_change_is_explained_and_not_saved(path, text, words, message):
    path.write_text(text)
    done = canary(path, words)
    assert (done.code, done.out, path.read_text()) == (2, "", text)
    assert message in done.err


def test_the_suggested_correction_works(path):
    suggestion = canary(path, "set blue=30 stable=30").err.partition("try: ingressctl ")[2]
    assert run(*shlex.split(suggestion)).out.endswith("stable 60%, blue 30%, green 10%\n")


def test_abort_does_not_claim_success_while_paused(path):
    path.write_text(annotate(STANDARD, 'ingressctl.dev/paused: "true"'))
    done = canary(path, "abort")
    assert done.code == 2
    assert "traffic does not move yet" in done.err
    assert "once the edit applies, traffic will return to" in done.out
    assert "traffic returns" not in done.out
    assert path.read_text().count("trafficPercent: 0") == 2


@pytest.mark.parametrize(
    "wrap",
    [
        lambda text: f"---\n{STANDARD.replace('demo', 'other')}---\n---\n{text}...\n",
        lambda text: "apiVersion: v1\nkind: List\nitems:\n-\n" + textwrap.indent(text, "   "),
        lambda text: "\ufeff" + text.replace("\n", "\r\n"),
        lambda text: text.replace("  namespace: demo\n", ""),
        lambda text: json.dumps(yaml.safe_load(text), indent=4),
    ],
)
def test_the_file_format_is_preserved(path, wrap):
    path.write_bytes(wrap(STANDARD).encode())
    assert canary(path, "promote blue -n demo", *ONE_EDIT).code == 0
    assert path.read_bytes() == wrap(PROMOTED).encode()


def test_a_symlink_and_the_file_mode_are_preserved(path):
    link = path.with_name("link.yaml")
    link.symlink_to(path)
    path.chmod(0o640)
    assert canary(link, "abort").code == 0
    assert link.is_symlink()
    assert (path.stat().st_mode & 0o777, path.read_text()) == (0o640, with_weights(0, 0))


def test_a_failed_write_leaves_the_file_intact(path, monkeypatch):
    def fail(descriptor):
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", fail)
    assert "No space left" in canary(path, "abort").err
    assert (list(path.parent.iterdir()), path.read_text()) == ([path], STANDARD)


def test_dry_run_prints_the_route_changes(path):
    done = canary(path, "set blue=35 --dry-run", *ISTIO)
    assert (done.code, path.read_text()) == (0, STANDARD)
    assert "0 to create" in done.out
    assert "~ changed VirtualService demo/iris" in done.out
    assert ["+", "weight:", "35"] in [line.split() for line in done.out.splitlines()]


@pytest.mark.parametrize("provider", ["istio", "envoy"])
@pytest.mark.parametrize(
    ("text", "shares"),
    [
        (with_weights(100, 0), {"stable": 0, "blue": 100, "green": 0}),
        (annotate(STANDARD, PLAN), {"stable": 85, "blue": 5, "green": 10}),
        (KNATIVE, {"latest": 25, "prev": 75}),
    ],
    ids=["standard", "plan", "knative"],
)
def test_status_shows_the_untagged_split(path, text, shares, provider):
    path.write_text(text)
    status = json.loads(canary(path, "status -o json --assume ready", "--provider", provider).out)
    for key in ("desired", "configured"):
        assert {item["name"]: item[key] for item in status["variants"]} == shares


@pytest.mark.parametrize("words", ["preview", "describe isvc/iris", "get routes", "canary iris"])
@pytest.mark.parametrize(
    ("text", "tag", "host"),
    [
        (STANDARD, "blue", "blue-iris-predictor-demo.example.com"),
        (KNATIVE, "prev", "prev-iris-predictor.demo.example.com"),
    ],
    ids=["standard", "knative"],
)
def test_tags_are_visible(path, words, text, tag, host):
    path.write_text(text)
    done = run(*words.split(), "-f", path, *ISTIO, "--set", "config-domain.data.example.com=")
    assert host in done.out
    assert f"curl -i http://{host}/v1/models/iris:predict" in done.out + done.err
    assert f"-H 'Knative-Serving-Tag: {tag}'" in done.out + done.err


@pytest.mark.parametrize("template", ["", "/serving/{{.Namespace}}/{{.Name}}"])
def test_each_printed_request_reaches_its_variant(path, template):
    flags = (*ISTIO, "--set", f"inferenceservice-config.ingress.pathTemplate={template}")
    tags = json.loads(canary(path, "tags -o json", *flags).out)["tags"]
    blue = [shlex.split(item["command"]) for item in tags if item["tag"] == "blue"]
    assert len(blue) == 2
    for words in blue:
        assert "100 %  iris-blue-predictor" in run("explain", *words[2:-2], "-f", path, *flags).out


@pytest.mark.parametrize("text", [STANDARD, KNATIVE], ids=["standard", "knative"])
def test_a_private_service_shows_no_public_tag(path, text):
    labels = "  labels: {networking.kserve.io/visibility: cluster-local}\nspec:"
    path.write_text(text.replace("spec:", labels))
    done = canary(path, "tags", *ISTIO, "--set", "config-domain.data.example.com=")
    assert done.code == 0
    assert "example.com" not in done.out


def test_a_grpc_service_gets_a_grpcurl_command(path):
    text = STANDARD.replace("    model:\n", "    model:\n      protocolVersion: grpc-v2\n")
    path.write_text(text.replace("sklearn", "triton"))
    assert "grpcurl -plaintext -authority blue-iris-predictor" in canary(path, "tags", *ISTIO).out


def test_status_explains_why_the_split_is_not_configured(path):
    done = canary(path, "status --provider ingress")
    assert "IC4001" in done.err
    assert "a canary gets no traffic" in done.out


@pytest.mark.parametrize("provider", ["ingress", "istio"])
def test_set_warns_if_the_provider_has_no_weights(path, provider):
    done = canary(path, f"set blue=30 --provider {provider}")
    assert (done.code, "a canary gets no traffic" in done.err) == (0, provider == "ingress")


@pytest.mark.parametrize("words", ["abort green", "set green=0"])
def test_the_summary_shows_the_planned_weight(path, words):
    path.write_text(annotate(STANDARD, PLAN))
    assert "stable 95%, blue 5%, green 0%" in canary(path, words).out


@pytest.mark.parametrize("plan", [MALFORMED_PLAN, "ingressctl.dev/rollout: '{'"])
def test_abort_keeps_a_malformed_plan_that_may_limit_another_canary(path, plan):
    path.write_text(annotate(STANDARD, plan))
    done = canary(path, "abort green")
    assert (done.code, path.read_text()) == (2, annotate(with_weights(20, 0), plan))
    assert "invalid YAML" in done.err


def test_stable_gets_the_share_of_a_canary_that_cannot_be_built(path):
    path.write_text(BROKEN)
    variants = json.loads(canary(path, "status -o json", *ISTIO).out)["variants"]
    assert [item["configured"] for item in variants] == [80, 20, 0]
    assert "canary green cannot be built" in canary(path, "status", *ISTIO).out


def test_a_canary_can_switch_between_storage_uri_and_storage(path):
    path.write_text(BY_PATH)
    for name, field in (("blue", "storage"), ("green", "storageUri")):
        assert canary(path, f"set {name}=30").code == 0
        assert canary(path, f"promote {name}", *ONE_EDIT).code == 0
        model = yaml.safe_load(path.read_text())["spec"]["predictor"]["model"]
        assert model.keys() == {"modelFormat", field}


def test_status_explains_a_missing_previous_revision(path):
    path.write_text(KNATIVE.partition("status:")[0])
    output = canary(path, "status").out
    assert "no previous revision is known" in output
    assert "Tag: latest" in output
    assert "Tag: prev" not in output


@pytest.mark.parametrize("name", ["rollout", "mirror"])
def test_check_suggests_the_spelling_of_an_annotation(path, name):
    path.write_text(annotate(STANDARD, f"ingressctl.dev/{name}s: blue"))
    done = run("check", "-f", path, "--against", "none")
    assert f"did you mean ingressctl.dev/{name}?" in done.out + done.err


def test_status_names_the_istio_default_that_envoy_cannot_use(path):
    path.write_text(annotate(STANDARD, 'ingressctl.dev/split-in-cluster: "true"'))
    default = "knative-local-gateway.istio-system.svc.cluster.local"
    setting = f"inferenceservice-config.ingress.localGatewayService={default}"
    done = canary(path, "status --provider envoy", "--set", setting)
    assert f"from Istio's {default}" in done.err


def test_a_promotion_beside_kserve_takes_one_edit(path):
    assert "several edits" not in canary(path, "promote blue --beside kserve").err
    assert path.read_text() == PROMOTED


@pytest.mark.parametrize("flags", ["--setup kserve", "--setup rollouts", "--provider istio", ""])
def test_a_promotion_takes_three_edits_if_kserve_may_be_alone(path, flags):
    first = canary(path, f"promote blue {flags}").err
    assert "copies the model" in first
    assert "KServe alone deletes" not in first
    assert path.read_text() == STANDARD.replace("iris/1", "iris/2")
    assert "has the same model as blue" in canary(path, "abort blue --dry-run").err
    assert "gives the canary 0%" in canary(path, f"promote blue {flags}").err
    assert "trafficPercent: 0" in path.read_text()
    assert "promoted blue" in canary(path, f"promote blue {flags}").out
    assert path.read_text() == PROMOTED


def test_a_promotion_does_not_copy_the_container_name(path):
    path.write_text(STANDARD.replace('name: ""', "name: blue", 1))
    assert canary(path, "promote blue", *ONE_EDIT).code == 0
    assert path.read_text() == PROMOTED


def test_abort_names_the_stable_model(path):
    assert "traffic returns to iris-predictor (gs://iris/1)" in canary(path, "abort").out


@pytest.mark.parametrize("weight", [5, 100])
def test_promote_keeps_the_plan_in_a_knative_manifest(path, weight):
    text = annotate(KNATIVE, KNATIVE_PLAN.replace("5", str(weight)))
    path.write_text(text)
    done = canary(path, "promote")
    assert (done.code, path.read_text()) == (0, text.replace(PERCENT, ""))
    assert ("append the step" in done.err) == (weight < 100)


def test_promote_leaves_a_manifest_alone_if_its_model_was_rolled_back(path):
    progress = {"canary": "predictor", "phase": "RolledBack", "step": 1, "steps": 1, "weight": 0}
    text = annotate(KNATIVE, KNATIVE_PLAN)
    text += f"  annotations:\n    ingressctl.dev/rollout-progress: '{json.dumps(progress)}'\n"
    path.write_text(text)
    done = canary(path, "promote")
    assert (done.code, path.read_text(), "skip: REASON" in done.err) == (2, text, True)


@pytest.mark.parametrize("flags", [ISTIO, ("--setup", "kserve")])
def test_promote_does_not_copy_a_model_that_the_predictor_already_has(path, flags):
    path.write_text(STANDARD.replace("gs://iris/1", "gs://iris/2"))
    done = canary(path, "promote blue", *flags)
    assert (done.code, "gives the canary 0%" in done.err) == (0, True), done.err
    assert "copies the model" not in done.err
    assert canary(path, "promote blue", *flags).code == 0
    assert path.read_text() == PROMOTED


@pytest.mark.parametrize("setup", ["beside", "ingressctl"])
def test_promote_needs_no_handover_once_the_predictor_has_the_model(path, setup):
    path.write_text(STANDARD.replace("gs://iris/1", "gs://iris/2"))
    assert "warning" not in canary(path, "promote blue", *ISTIO, "--setup", setup).err
    assert path.read_text() == PROMOTED
