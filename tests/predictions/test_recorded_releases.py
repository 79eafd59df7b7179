"""Predictions from the previous dump agree with what the real releases of KServe did."""

import json
from datetime import UTC, datetime
from pathlib import Path

import pytest

from ingressctl.api.formats.mappings import omit_keys, select_keys
from ingressctl.api.knative import serving_config
from ingressctl.api.knative.admission import defaulting
from ingressctl.api.knative.serving_config import Features
from ingressctl.api.kserve import releases
from ingressctl.api.records import replace
from ingressctl.api.refs import controller_ref, kind_of, ref_of
from ingressctl.core.drift import server_defaults
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE, KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions import recorded_releases
from tests.predictions.releases import select, write

STEPS = recorded_releases.list_steps()
ADMITTED = [step for step in STEPS if not step.is_rejected]


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def ask(*command, step):
    """Run a command on a step's edit. The set-up and the release come from the dump."""
    write(Path("edit.json"), step.applied)
    write(Path("before.json"), step.before)
    return run(*command, "-f", "edit.json", "--against", "before.json")


def list_restarts(report):
    groups = (group for group in json.loads(report)["groups"] if group["kind"] == "restart")
    return {item["subject"].rpartition("/")[2] for group in groups for item in group["changes"]}


def select_generated(objects, *kinds):
    """Return the specs of KServe's own objects of these kinds, by name."""
    return {
        ref_of(obj).name: obj["spec"]
        for obj in objects
        if kind_of(obj) in kinds
        if (owner := controller_ref(obj)) and owner.group == "serving.kserve.io"
    }


def list_templates(objects):
    specs = select_generated(objects, DEPLOYMENT, KNATIVE_SERVICE)
    return {name: spec["template"] for name, spec in specs.items()}


def simulate(step):
    """Generate the workloads of a step's services from nothing, with Knative's defaults."""
    settings = select(step.release)
    settings = replace(settings, write=settings.write | {"workloads"})
    written = Snapshot.of(obj for obj in step.after if not controller_ref(obj))
    snapshot = engine.run(written, settings, now=datetime.now(UTC)).snapshot
    knative = {"old": None, "defaults": serving_config.parse_defaults({}), "features": Features({})}
    return [
        defaulting.default(obj, **knative) if kind_of(obj) == KNATIVE_SERVICE else obj
        for obj in snapshot
    ]


def drop_defaults(value, name=""):
    """Remove the empty values, and those that the API server would add."""
    if isinstance(value, list):
        return [drop_defaults(item, name) for item in value]
    if not isinstance(value, dict):
        return value
    defaults = server_defaults.OF_BUILT_IN_KINDS[DEPLOYMENT]
    return {
        key: kept
        for key, inner in value.items()
        if not server_defaults.is_default(name, key, inner, defaults)
        if (kept := drop_defaults(inner, key)) not in ({}, [], None)
    }


def describe_routes(objects):
    """Return the hosts and rules of each route, with each backend's share."""
    described = {}
    for name, spec in select_generated(objects, HTTP_ROUTE).items():
        rules = [
            select_keys(rule, "matches", "filters", "timeouts") | {"shares": get_shares(rule)}
            for rule in spec["rules"]
        ]
        described["HTTPRoute", name] = sorted(spec["hostnames"]), rules
    for name, spec in select_generated(objects, VIRTUAL_SERVICE).items():
        described["VirtualService", name] = sorted(spec["hosts"]), spec["http"]
    return described


def get_shares(rule):
    weights = {(ref["name"], ref["port"]): ref.get("weight", 1) for ref in rule["backendRefs"]}
    return {key: 100 * weight / sum(weights.values()) for key, weight in weights.items() if weight}


def test_the_newest_stable_release_and_each_later_one_have_the_same_steps():
    names = [row.name for row in releases.RELEASES[releases.RELEASES.index(releases.STABLE) :]]
    steps = [[step.name for step in STEPS if step.release == name] for name in names]
    assert steps[0]
    assert steps == [steps[0]] * len(names)


@pytest.mark.parametrize("step", STEPS, ids=str)
def test_check_rejects_what_kserve_rejected(step):
    found = json.loads(ask("check", "-o", "json", step=step).out)["introduced"]
    rejections = [item["message"] for item in found if item["code"] == "IC1302"]
    assert bool(rejections) == step.is_rejected, rejections


@pytest.mark.parametrize("step", STEPS, ids=str)
def test_preview_names_the_pods_that_kserve_restarted(step):
    result = ask("preview", "-o", "traffic-json", step=step)
    assert (result.code == 2) == step.is_rejected, result.err
    old, new = list_templates(step.before), list_templates(step.after)
    restarted = {name for name in old.keys() & new.keys() if old[name] != new[name]}
    assert list_restarts(result.out) == restarted


@pytest.mark.parametrize("step", ADMITTED, ids=str)
def test_the_pod_templates_are_those_of_kserve(step):
    assert drop_defaults(list_templates(simulate(step))) == drop_defaults(
        list_templates(step.after)
    )


@pytest.mark.parametrize("step", ADMITTED, ids=str)
def test_the_routes_are_those_of_kserve(step):
    predicted = json.loads(ask("get", "routes", "-A", "-o", "json", step=step).out)["items"]
    assert describe_routes(predicted) == describe_routes(step.after)


def preview_takeover(step, *flags):
    """Return the workloads that restart when ingressctl replaces KServe after a step."""
    written = [obj for obj in step.after if ref_of(obj).kind.startswith("Inference")]
    takeover = replace(step, applied=written, before=step.after)
    result = ask("preview", "--setup", "ingressctl", "-o", "traffic-json", *flags, step=takeover)
    assert result.code < 2, result.err
    return list_restarts(result.out)


@pytest.mark.parametrize("step", ADMITTED, ids=str)
def test_a_takeover_restarts_no_pod(step):
    """The exception is a transformer, which must call another address to reach a canary."""
    specs = (obj.get("spec", {}) for obj in step.after)
    if any(spec.keys() >= {"transformer", "canary"} for spec in specs):
        assert preview_takeover(step) == {"iris-transformer"}
        assert preview_takeover(step, "--compat", "kserve") == set()
    else:
        assert preview_takeover(step) == set()


def find_platform(objects):
    """Return the manifests of KServe's controller and of its ConfigMap."""
    names = ("kserve-controller-manager", "inferenceservice-config")
    found = (obj for obj in objects if ref_of(obj).name in names)
    return [
        omit_keys(obj, "status") | {"metadata": omit_keys(obj["metadata"], "uid")} for obj in found
    ]


@pytest.mark.parametrize("history", ["canary", "knative"])
def test_check_evaluates_and_passes_the_upgrade_of_a_cluster_with_a_canary(history):
    steps = [step for step in ADMITTED if step.name.startswith(f"{history}/")]
    old = next(step for step in steps if "rafficPercent" in json.dumps(step.applied))
    (new,) = (step for step in steps if step.name == old.name and step is not old)
    write(Path("edit.json"), find_platform(new.after))
    write(Path("before.json"), old.after)
    result = run("check", "-f", "edit.json", "--against", "before.json")
    assert "before the change: KServe 0.21" in " ".join(result.err.split())
    assert result.code == 0, result.out
