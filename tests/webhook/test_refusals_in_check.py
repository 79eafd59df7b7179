"""`check` fails without a token for whatever a webhook refuses, in each set-up and baseline.

The webhooks' own decision is the expected result, so a row needs only an edit that one refuses.
"""

import json
from itertools import product

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION, STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import annotations_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.objects import GRAPH, POD, build
from tests.unit.plan.checks import objects
from tests.unit.plan.checks.findings import NOW

SETUPS = {
    "rollouts": (
        ("--setup=rollouts",),
        Settings(write=frozenset({"rollouts"}), beside_kserve=True),
    ),
    "beside": (("--setup=beside",), Settings().with_setup("beside")),
    "beside with rollouts": (
        ("--setup=beside", "--write=routes,rollouts"),
        Settings().with_setup("beside").with_rollouts(),
    ),
    "alone": (("--setup=ingressctl",), Settings().with_setup("ingressctl")),
    "alone with Serving": (
        ("--setup=ingressctl", "--knative-serving"),
        Settings(write=frozenset({"routes", "workloads", "serving"}), ingress_classes=("istio",)),
    ),
}
STEPS = "steps: [{weight: 10, pause: 5m}, {weight: 100}]"
CONFIG = objects.config()


def annotate(**values):
    return {"metadata": {"annotations": values}}


def set_plan(text):
    return annotate(**{PLAN_ANNOTATION: text})


def set_predictor(**fields):
    return {"spec": {"predictor": fields}}


def build_service(mode, plan=None):
    annotations = {MODE_ANNOTATION: mode, **({PLAN_ANNOTATION: plan} if plan else {})}
    kind = "serving.kserve.io/v1beta1", "InferenceService"
    return build(*kind, "oak", {"predictor": POD}, annotations=annotations)


KNATIVE, STANDARD = build_service("Knative"), build_service("Standard")
PLANNED = build_service("Knative", STEPS)
ROUTER = build("serving.kserve.io/v1alpha1", "InferenceGraph", "oak-graph", GRAPH)
KSERVICE = build("serving.knative.dev/v1", "Service", "oak", {"template": {"spec": POD}})
STOP, KEYS = annotate(**{STOP_ANNOTATION: "true"}), {"ingressctl.dev/api-keys": "keys"}
NEW_MODEL = set_predictor(containers=[{"name": "kserve-container", "image": "example/oak:2"}])
EDITS = {
    "a misspelled plan": (KNATIVE, set_plan(STEPS.replace("pause", "puase"))),
    "a plan that becomes invalid": (PLANNED, set_plan("steps: [{weight: 101}]")),
    "a plan that is no YAML": (KNATIVE, set_plan("steps: [")),
    "an empty plan": (KNATIVE, set_plan("")),
    "a plan for a missing component": (KNATIVE, set_plan(f"{STEPS}\ncanary: explainer")),
    "an invalid plan in Standard mode": (STANDARD, set_plan("steps: []")),
    "an invalid plan of a stopped service": (KNATIVE, set_plan("steps: []"), STOP),
    "a plan beside external weights": (PLANNED, annotate(**{"ingressctl.dev/weights": "external"})),
    "a plan with a new model": (KNATIVE, set_plan(STEPS), NEW_MODEL),
    "a new model without the plan": (PLANNED, set_plan(None), NEW_MODEL),
    "a new model with a stop": (PLANNED, STOP, NEW_MODEL),
    "an oversized service": (PLANNED, set_predictor(tolerations=[{"key": "a"}] * 30_000)),
    "a field of the wrong type": (PLANNED, set_predictor(minReplicas="one")),
    "a rule of KServe": (PLANNED, set_predictor(containerConcurrency=-1)),
    "a stricter rule": (STANDARD, set_predictor(minReplicas=3, maxReplicas=2)),
    "a change of mode": (STANDARD, annotate(**{MODE_ANNOTATION: "Knative"})),
    "an invalid annotation": (STANDARD, annotate(**{"ingressctl.dev/rate-limit": "fast"})),
    "a misplaced protection": (STANDARD, set_predictor(annotations=KEYS)),
    "a protection that closes the route": (STANDARD, annotate(**KEYS)),
    "a protection that Knative bypasses": (KNATIVE, annotate(**KEYS)),
    "the other mode's visibility": (
        KNATIVE,
        {"metadata": {"labels": {"networking.kserve.io/visibility": "cluster-local"}}},
    ),
    "a misspelled visibility": (
        KNATIVE,
        {"metadata": {"labels": {"networking.knative.dev/visibility": "ClusterLocal"}}},
    ),
    "a graph without a root": (ROUTER, {"spec": {"nodes": {"root": None}}}),
    "incomplete Knative traffic": (KSERVICE, {"spec": {"traffic": [{"percent": 50}]}}),
    "an unreadable ingress key": (CONFIG, {"data": {"ingress": "{"}}),
    "an unreadable key of the pod webhook": (CONFIG, {"data": {"storageInitializer": "{"}}),
    "an unreadable key of the router": (CONFIG, {"data": {"router": "{"}}),
}
BASELINES = ("none", "manifests", "export")


def export(obj, settings):
    """Return an object as a cluster has it once it serves."""
    world = Snapshot.of((CONFIG, obj))
    settings = Settings(write=settings.write | {"routes"}, fresh=frozenset({ref_of(obj)}))
    stored = engine.run(world, settings, now=NOW).snapshot.get(ref_of(obj))
    return apply_merge_patch(stored, {"metadata": {"uid": "1"}})


def list_refusals(obj, old, settings):
    """Call the webhooks that the chart registers for a set-up."""
    reader = Reader(Snapshot.of((CONFIG,)), settings, providers=registry.load_providers())
    refusals = ()
    has_plan = any(PLAN_ANNOTATION in annotations_of(item) for item in (obj, old or obj))
    if settings.controller.drives_revisions and has_plan:
        refusals += decisions.review_rollout(obj, old, reader).errors
    if settings.has_only_rollouts:
        is_sent = obj["apiVersion"].startswith("serving.kserve.io/")
        return refusals + (decisions.review_visibility(obj, old, reader).errors if is_sent else ())
    if obj["kind"] == "ConfigMap":
        return decisions.review_config_map(obj, old, reader).errors
    return refusals + decisions.review_object(obj, old, reader).errors


def build_case(edit, setup, baseline):
    """Return the baseline's object, the edited one, and the webhooks' errors."""
    (before, *patches), (_, settings) = EDITS[edit], SETUPS[setup]
    after = before
    for patch in patches:
        after = apply_merge_patch(after, patch)
    stored = None if baseline == "none" else export(before, settings)
    return stored if baseline == "export" else before, after, list_refusals(after, stored, settings)


@pytest.mark.parametrize(("edit", "setup"), tiers.sample(product(EDITS, SETUPS), 8))
def test_check_fails_for_what_a_webhook_refuses(edit, setup, tmp_path):
    missed = {}
    for baseline in BASELINES:
        before, after, refusals = build_case(edit, setup, baseline)
        if not refusals:
            continue
        (tmp_path / "base.yaml").write_text(yaml.safe_dump_all(json.loads(json.dumps([before]))))
        against = "none" if baseline == "none" else tmp_path / "base.yaml"
        flags = ("-f", "-", "--against", against, *SETUPS[setup][0], "-o", "json")
        result = run("check", *flags, stdin=json.dumps(after).encode())
        assert "Usage:" not in result.err  # a wrong flag would count as a refusal
        if result.code == 0 or (result.code == 1 and not has_error_for(after, result.out)):
            missed[baseline] = refusals[0]
        elif result.code == 1 and "token" in json.loads(result.out) and stops_deployers(refusals):
            missed[f"token against {baseline}"] = refusals[0]
    assert not missed


def stops_deployers(refusals):
    return any(item.code != codes.ANNOTATION_WITHDRAWS_ROUTE for item in refusals)


def has_error_for(obj, output):
    report = json.loads(output)
    found = report.get("introduced", report.get("findings"))
    return any(item["level"] == "error" and ref_of(obj).name in str(item) for item in found)


@pytest.mark.parametrize("edit", EDITS)
def test_some_webhook_refuses_each_edit(edit):
    assert any(build_case(edit, setup, "export")[2] for setup in SETUPS)


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
def test_an_invalid_plan_that_is_already_stored_is_reported(setup, tmp_path):
    stored = apply_merge_patch(export(KNATIVE, SETUPS[setup][1]), set_plan("steps: []"))
    (tmp_path / "dump.json").write_text(json.dumps(stored))
    result = run("check", "--against", tmp_path / "dump.json", *SETUPS[setup][0])
    assert (result.code, result.out.count("[IC1302]")) == (1, 1)
