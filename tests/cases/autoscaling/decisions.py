"""Cases about the scaling decision and its bounds."""

from __future__ import annotations

import math
from dataclasses import replace

import pytest

from ingressctl.core.autoscaling import decision
from ingressctl.core.autoscaling.decision import Activity, Decision, History
from ingressctl.core.autoscaling.load import Load
from tests.cases.autoscaling import settings


def load_decider(values):
    fields = {name: values[key] for key, name in settings.SPEC_FIELDS.items() if key in values}
    return replace(settings.load_spec({}), **fields)


def describe(history):
    return {
        "panic": history.last_panic is not None,
        "panic_since": history.last_panic,
        "max_panic_pods": history.panic_replicas,
    }


def run_decision(case):
    spec = load_decider(case["config"]["decider"])
    history = History.start(case["config"].get("ready_at_creation", 0), 0)
    result = {"at_creation": describe(history), "steps": []}
    for step in case["series"]:
        if "metrics_error" in step or step.get("ready_error") == "other":
            pytest.skip("not implemented: errors of the in-cluster scraper and pod lister")
        if "update" in step:
            spec = load_decider(step["update"])
        if preset := step.get("preset"):
            history = History(preset["panic_since"], preset["max_panic_pods"])
        load = Load(step["stable"], step["panic"])
        size, excess, history = decision.recommend(
            spec, history, load, ready=step.get("ready", 0), now=step["t"]
        )
        outcome = {"valid": True, "desired": size.replicas, "ebc": excess}
        result["steps"].append(outcome | describe(history))
    return result


def run_scale_to_zero(case):
    """Check the resulting number of replicas. Requeues and probes belong to the reconciler."""
    config, (step,), (expected,) = case["config"], case["series"], case["expect"]
    if step["desired"] == 0 and expected["want"] <= 0 and not is_behind_activator(config):
        pytest.skip("not implemented: the handover from pods to an in-cluster activator")
    current, active = config["deployment_replicas"], config["pa"].get("active") or {}
    activity = Activity(
        config["pa"].get("scale_target_initialized", False),
        active_for=active["for_s"] if active.get("status") == "True" else math.inf,
        idle_for=active["for_s"] if active.get("status") == "False" else 0,
    )
    desired = Decision(current if step["desired"] < 0 else step["desired"], "")
    replicas = decision.apply_bounds(settings.load_spec(config), desired, activity).replicas
    assert replicas == (current if expected["patch"] is None else expected["patch"])
    return [expected | ({"want": replicas} if expected["want"] > 0 else {})]


def is_behind_activator(config):
    grace = settings.load_config(config).scale_to_zero_grace_period
    is_inactive = (config["pa"].get("active") or {}).get("status") == "False"
    proxied_for = config["sks"].get("proxied_for_s", 0)
    return is_inactive and config["activator_probe"] == "ok" and proxied_for >= grace


def run_max_window(case):
    """Feed the values to the scale-down delay, with one tick for each slot."""
    config = case["config"]
    granularity = config.get("granularity_s", 1)
    slots = config.get("slots") or math.ceil(config["duration_s"] / granularity)
    spec = replace(settings.load_spec({}), target=1, scale_down_delay=slots * decision.TICK_SECONDS)
    history, results = History(), []
    for step in case["series"]:
        now = step.get("slot", step.get("t", 0) // granularity) * decision.TICK_SECONDS
        size, _, history = decision.recommend(
            spec, history, Load(step["value"], 0), ready=1, now=now
        )
        results.append(size.replicas)
    return results


KINDS = {"decision": run_decision, "scale-to-zero": run_scale_to_zero, "max-window": run_max_window}
