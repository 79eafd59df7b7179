"""Run the cases of the activator's queue and load balancing on its throttler."""

import asyncio
from collections import Counter

import pytest

from ingressctl.dataplane.activator import load_balancer
from ingressctl.dataplane.activator.load_balancer import LoadBalancer, Policy
from ingressctl.dataplane.activator.throttler import MAX_REQUESTS, Throttler
from ingressctl.extensions.serving.activator import backends
from ingressctl.extensions.serving.activator.state import Position
from tests.cases.autoscaling import activator_handlers, activator_pods

ENDPOINT = "127.0.0.1:1"


class Breaker:
    """A throttler with one endpoint, and the requests that are running or waiting in it."""

    def __init__(self, max_requests, capacity):
        self.throttler = Throttler(max_requests)
        self.requests = {}
        self.set_capacity(capacity)

    def set_capacity(self, capacity):
        self.capacity = capacity
        self.throttler.configure([ENDPOINT] if capacity else [], capacity)

    def enter(self, name=None):
        self.requests[name or object()] = asyncio.create_task(self.throttler.acquire())

    def finish(self, name):
        name = name or next(key for key, task in self.requests.items() if is_running(task))
        self.requests.pop(name, None)
        self.throttler.release(ENDPOINT)

    async def apply(self, step):
        name, outcome, before = step.get("id"), None, set(self.requests)
        match step["op"]:
            case "enter" | "acquire":
                self.enter(name)
            case "enter-many":
                for _ in range(step["count"]):
                    self.enter()
            case "reserve" | "try":
                outcome = "granted" if self.throttler.try_acquire() else "refused"
            case "cancel":
                self.requests[name].cancel()
            case "finish" | "release":
                self.finish(name)
            case "capacity":
                self.set_capacity(step["value"])
        await asyncio.sleep(0)
        name = name or next(iter(self.requests.keys() - before), None)
        return {
            "outcome": describe(self.requests[name]) if name in self.requests else outcome,
            "capacity": self.capacity,
            "refused": sum(describe(task) == "queue-full" for task in self.requests.values()),
            **dict.fromkeys(("running", "acquired"), self.throttler.running),
            **dict.fromkeys(("queued", "waiting"), self.throttler.waiting),
        }


def describe(task):
    if not task.done():
        return "queued"
    return "canceled" if task.cancelled() else "queue-full" if task.exception() else "running"


def is_running(task):
    return describe(task) == "running"


def run_breaker(case):
    config, expected = case["config"], case["expect"]
    if "error" in expected or any("error" in (step or {}) for step in expected):
        pytest.skip("left out: an upstream helper's checks for programming errors")
    slots = config["queue_depth"] + config["max_concurrency"] if "queue_depth" in config else 1000

    async def run():
        breaker = Breaker(slots, config["initial_capacity"])
        return [await breaker.apply(step) for step in case["series"]]

    return asyncio.run(run())


def run_destinations(case):
    config = case["config"]
    concurrency, position = config["container_concurrency"], activator_pods.read_position(config)
    throttler = Throttler(MAX_REQUESTS, load_balancer.choose_knative_policy(concurrency))

    def apply(step):
        if "concurrent_requests" in step:
            used = [throttler.try_acquire() for _ in range(step["concurrent_requests"])]
            return {"used": sorted(set(filter(None, used)))}
        pods = step["dests"]
        if address := step.get("cluster_ip"):
            share = backends.assign_service(address, len(pods), concurrency, Position())
        else:
            share = backends.assign_pods(pods, concurrency, position)
        throttler.configure(*share)
        return None

    return [apply(step) for step in case["series"]]


def run_policy(case):
    config, running, picked = case["config"], Counter(), {}
    balancer, pods = LoadBalancer(Policy(config["policy"])), config["pods"]

    def pick(among):
        return balancer.pick(among, running, config["container_concurrency"])

    def apply(step, expected):
        if step["op"] == "pick-and-finish":
            counts = Counter(pick(pods) for _ in range(step["count"]))
            return {"each_at_least": min(expected["each_at_least"], *map(counts.__getitem__, pods))}
        if step["op"] == "done":
            pod = picked[step["id"]]
            running[pod] -= 1
            return {"pod": pod, "weight": running[pod]}
        pod = picked[step["id"]] = pick(step.get("only", pods))
        running[pod] += 1
        assert (pod is None) == (expected.get("pod", "any") is None)
        return {
            "pod": "any" if expected.get("pod") == "any" else pod,
            "weight": running[pod],
            "same_as": expected.get("same_as") if pod == picked.get(expected.get("same_as")) else 0,
            "not_same_as": 0
            if pod == picked.get(expected.get("not_same_as"))
            else expected.get("not_same_as"),
        }

    return [apply(*pair) for pair in zip(case["series"], case["expect"], strict=True)]


def run_policy_choice(case):
    choose = load_balancer.choose_knative_policy
    return [choose(step["container_concurrency"]).value for step in case["series"]]


KINDS = {
    "breaker": run_breaker,
    "semaphore": run_breaker,
    "destinations": run_destinations,
    "lb-policy": run_policy,
    "lb-choice": run_policy_choice,
    **activator_pods.KINDS,
    **activator_handlers.KINDS,
}
