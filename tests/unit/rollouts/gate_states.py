"""The state of a rollout with one built-in gate."""

from benchmarks.gate_odds import (
    ERRORS,
    START,
)
from ingressctl.api.formats import request_metrics
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.records import replace

SERIES = (request_metrics.select_envoy_cluster("a"),)


def build_state(text=ERRORS, **stored):
    plan = rollout_plans.parse(text)
    progress = replace(rollouts.start_step(plan, 1, "next", "a"), serving_since=START, **stored)
    return rollouts.RolloutState(plan, progress, {}, True, None, SERIES, SERIES)
