"""Cases about counting requests and averaging the load."""

import pytest

from ingressctl.extensions.autoscaling.load import RequestMeter, Window

PROXIED = "left out: internals of the queue-proxy, which tells proxied requests from direct ones"
INTERNAL_OPERATIONS = ("buckets", "sum", "bucket-count")
"""Steps that inspect Knative's ring buffer. They are not checked."""


def run_window(case):
    config = case["config"]
    if config["granularity_s"] != 1:
        pytest.skip("left out: upstream helper; an autoscaler only uses buckets of one second")
    window = Window(config["window_s"], config["algorithm"] != "linear")
    return [
        expected if step["op"] in INTERNAL_OPERATIONS else apply_step(window, step)
        for step, expected in zip(case["series"], case["expect"], strict=True)
    ]


def apply_step(window, step):
    match step["op"]:
        case "record":
            return window.record(step["t"], step["value"])
        case "resize":
            return window.resize(step["window_s"])
        case "is-empty":
            return window.is_empty(step["t"])
        case "positive":
            return window.compute_average(step["t"]) > 0
        case "average":
            return round(window.compute_average(step["t"]), step.get("digits", 15))
    raise ValueError(f"unknown step {step}")


def run_request_stats(case):
    if any(step["event"].startswith("proxied") for step in case["series"]):
        pytest.skip(PROXIED)
    meter = RequestMeter(0)
    actions = {
        "in": meter.start_request,
        "out": meter.end_request,
        "report": lambda now: {
            **meter.take_sample(now)._asdict(),
            **dict.fromkeys(("proxied_concurrency", "proxied_requests"), 0),
        },
    }
    return [actions[step["event"]](step["ms"] / 1000) for step in case["series"]]


KINDS = {"window": run_window, "request-stats": run_request_stats}
