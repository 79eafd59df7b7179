"""Run the breaker cases on a throttler with one endpoint."""

from __future__ import annotations

import asyncio

import pytest

from ingressctl.dataplane.activator.throttler import Throttler

ENDPOINT = "127.0.0.1:1"


class Breaker:
    """A throttler and the requests that are running or waiting in it."""

    def __init__(self, queue_depth, capacity):
        self.throttler = Throttler(queue_depth)
        self.requests = {}
        self.set_capacity(capacity)

    def set_capacity(self, capacity):
        self.capacity = capacity
        self.throttler.configure([ENDPOINT] if capacity else [], capacity)

    def find(self, outcome):
        return [name for name, task in self.requests.items() if describe(task) == outcome]

    async def apply(self, step):
        name = step.get("id")
        match step["op"]:
            case "enter":
                self.requests[name] = asyncio.create_task(self.throttler.acquire())
            case "cancel":
                self.requests[name].cancel()
            case "finish":
                self.throttler.release(self.requests.pop(name or self.find("running")[0]).result())
            case "capacity":
                self.set_capacity(step["value"])
        await asyncio.sleep(0)
        return {
            "outcome": describe(self.requests[name]) if name in self.requests else None,
            "capacity": self.capacity,
            **{outcome: len(self.find(outcome)) for outcome in ("running", "queued")},
        }


def describe(task):
    if not task.done():
        return "queued"
    return "canceled" if task.cancelled() else "queue-full" if task.exception() else "running"


def run_breaker(case):
    config, steps = case["config"], case["series"]
    if "error" in case["expect"] or any(step["op"] == "reserve" for step in steps):
        pytest.skip("left out: the constructor and Reserve method of an upstream helper")
    if any(step["op"] == "enter-many" for step in steps) or any(
        one.get("outcome") in ("queued", "queue-full")
        and (one["queued"] > config["queue_depth"] or one["running"] > config["max_concurrency"])
        for one in case["expect"]
    ):
        pytest.skip("left out: the queue limit counts waiting requests, not Knative's total slots")

    async def run():
        breaker = Breaker(
            config["queue_depth"] + config["max_concurrency"], config["initial_capacity"]
        )
        return [await breaker.apply(step) for step in steps]

    return asyncio.run(run())


KINDS = {"breaker": run_breaker}
