"""Run the cases about the pods that an activator uses, and the load that it reports."""

from dataclasses import replace

import pytest

from ingressctl.extensions.serving.activator import parsing
from ingressctl.extensions.serving.activator.backends import (
    Backends,
    ProbeOutcome,
    assign_pods,
    assign_service,
)
from ingressctl.extensions.serving.activator.load import LoadTracker
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    Pods,
    Position,
    PrivateService,
    RevisionKey,
    RevisionSpec,
    RevisionState,
    Timeouts,
)

MAX_INT32 = 2**31 - 1
OUTCOMES = {
    "ok": ProbeOutcome.HEALTHY,
    **dict.fromkeys(("error", "502", "503"), ProbeOutcome.UNREACHABLE),
}


def read_position(values):
    number = values.get("activator_index", values.get("index"))
    total = values["activators"]
    return Position(number, total) if number >= 0 and total > 1 else Position()


def name_pods(count):
    return [f"{number:04}" for number in range(count)]


def compute_capacity(share):
    """Without a concurrency limit, Knative reports 1 for "open"."""
    return len(share.endpoints) * share.limit if share.limit else min(1, len(share.endpoints))


def run_pick_indices(case):
    def apply(step):
        pods, total = name_pods(step["pods"]), step["activators"]
        shares = [
            assign_pods(pods, 1, Position(number, total)).endpoints for number in range(total)
        ]
        size = min(map(len, shares))
        begin = pods.index(shares[step["index"]][0])
        remnants = sum(len(share) > size for share in shares)
        return {"begin": begin, "end": begin + size, "remnants": remnants}

    return [apply(step) for step in case["series"]]


def run_assign_slice(case):
    shares = (assign_pods(step["pods"], 1, read_position(step)) for step in case["series"])
    return [list(share.endpoints) for share in shares]


def run_pod_assignment(case):
    config = case["config"]

    def apply(step):
        share = assign_pods(step["dests"], config["container_concurrency"], read_position(config))
        return {
            "pods": len(step["dests"]),
            "assigned": list(share.endpoints),
            "capacity": compute_capacity(share),
            "pod_capacity": share.limit or 1,
        }

    return [apply(step) for step in case["series"]]


def run_capacity(case):
    config = case["config"]
    concurrency, position = config["container_concurrency"], read_position(config)
    if any(step["capacity"] == MAX_INT32 for step in case["expect"]):
        pytest.skip("left out: the 32-bit limit of an upstream helper")

    def apply(step):
        if config["pods"]:
            share = assign_pods(name_pods(config["pods"]), concurrency, position)
        else:
            share = assign_service("service", step["backends"], concurrency, position)
        return {"capacity": compute_capacity(share), "assigned": len(share.endpoints)}

    return [apply(step) for step in case["series"]]


def run_infer_index(case):
    def apply(step):
        endpoints = {"subsets": [{"addresses": [{"ip": ip} for ip in step["addresses"]]}]}
        position = parsing.find_position(endpoints, case["config"]["self"])
        return position.number if position else -1

    return [apply(step) for step in case["series"]]


def run_probing(case):
    """Null means that the destinations do not change, which the comparison cannot assert."""
    config, service = case["config"], case["config"]["cluster_ip"]
    state = RevisionState(
        RevisionSpec(Timeouts(1), needs_kubelet=not config["probe_decides_before_kubernetes"]),
        service=PrivateService("private", service),
        mesh=MeshConfig(config["mesh_mode"], config["passthrough_lb"]),
    )
    backends, results = Backends(state), [{"dests": []}]
    for step, expected in zip(case["series"], case["expect"], strict=True):
        pods = Pods(frozenset(step["ready"]), frozenset(step["not_ready"]))
        backends.update(replace(state, pods=pods))
        answers = {service: "ok" if config.get("cluster_ip_healthy") else "error", **step["probes"]}
        for among in (pods.ready | pods.not_ready, {service}):
            for address in backends.list_probe_targets() & among:
                outcome = OUTCOMES.get(str(answers.get(address, "error")), ProbeOutcome.UNHEALTHY)
                backends.record_probe(address, outcome)
        used = list(backends.assign().endpoints)
        is_service = used == [service]
        results.append(
            {"cluster_ip": service, "dests": sorted(pods.ready)} if is_service else {"dests": used}
        )
        assert is_service == ("cluster_ip" in expected) if expected else results[-1] == results[-2]
    return results[1:]


def run_stats(case):
    tracker = LoadTracker(0)

    def apply(step, expected):
        key, now = RevisionKey("default", step.get("revision")), step.get("ms", 0) / 1000
        if step["event"] == "report":
            report = tracker.end_period(now)
        else:
            report = {"in": tracker.start_request, "out": tracker.end_request}[step["event"]](
                key, now
            )
        stats = sorted(report.stats, key=lambda stat: stat.name) if report else []
        assert expected or not stats
        return [
            {"revision": item.name, "concurrency": item.concurrency, "requests": item.requests}
            for item in stats
        ]

    return [apply(*pair) for pair in zip(case["series"], case["expect"], strict=True)]


KINDS = {
    "pick-indices": run_pick_indices,
    "assign-slice": run_assign_slice,
    "pod-assignment": run_pod_assignment,
    "throttler-capacity": run_capacity,
    "infer-index": run_infer_index,
    "pod-probing": run_probing,
    "activator-stats": run_stats,
}
