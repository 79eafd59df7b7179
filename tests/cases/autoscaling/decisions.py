"""Cases about the scaling decision and its bounds."""

import math
from dataclasses import replace

from ingressctl.core.results.scaling import Decision
from ingressctl.extensions.autoscaling import decision
from ingressctl.extensions.autoscaling.decider import Decider
from ingressctl.extensions.autoscaling.decision import History
from ingressctl.extensions.autoscaling.load import Load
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
    config = case["config"]
    decider = Decider(load_decider(config["decider"]), replicas=0, now=0)
    decider.history = History.start(config.get("ready_at_creation", 0), 0)
    result = {"at_creation": describe(decider.history), "steps": []}
    for step in case["series"]:
        if "update" in step:
            decider.spec = load_decider(step["update"])
        if preset := step.get("preset"):
            decider.history = History(preset["panic_since"], preset["max_panic_pods"])
        # Counting pods in the cache cannot fail, so both errors mean that there is no measurement.
        has_error = "metrics_error" in step or step.get("ready_error") == "other"
        load, before = None if has_error else Load(step["stable"], step["panic"]), decider.decision
        decider.decide(load, ready=step.get("ready", 0), now=step["t"])
        outcome = {"valid": decider.decision is not before, **describe_decider(decider)}
        result["steps"].append(outcome | describe(decider.history))
    return result


def describe_decider(decider):
    return {
        "desired": -1 if decider.decision is None else decider.decision.replicas,
        "ebc": decider.excess_burst_capacity,
        "target_value": decider.spec.target,
    }


def run_same_sign(case):
    """Return whether the two capacities put the activator in the same place."""

    def needs_activator(excess):
        decider = Decider(settings.load_spec({}), replicas=1, now=0)
        decider.accept(Decision(1, ""), excess, 0)
        return decider.state.needs_activator

    pairs = (step.values() if isinstance(step, dict) else step for step in case["series"])
    return [len(set(map(needs_activator, pair))) == 1 for pair in pairs]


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


KINDS = {"decision": run_decision, "same-sign": run_same_sign, "max-window": run_max_window}
