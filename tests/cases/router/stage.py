"""Run cases of the graph-router suite against a real router over sockets.

The router runs in this process unless the case sends signals. A corrected expectation can override
the case's keys and add `refused` (part of the startup error) or `warned` (part of a warning).
"""

import asyncio
import json
from typing import Any

import uvloop

from ingressctl.api.formats import gjson
from ingressctl.core.compat.differences import Compat
from tests.cases.case_loader import CaseRun
from tests.cases.router import assertions, case_client, in_process, processes
from tests.cases.router.stubs import Services

KEYS = frozenset("graph env services request steps exits expect refused warned".split())
CONCURRENCY = 8
SETTLE_SECONDS = 0.05
SIGNAL_DELAY_SECONDS = 0.3
"""Time allowed for the process to handle a signal."""


def evaluate(run: CaseRun) -> list[str]:
    """Run the case and return its failures."""
    compat = Compat.parse(run.compat)
    if "conditions" in run.case:
        return check_conditions(run.case["conditions"], typed=compat.is_enabled("IG-D34"))
    plan = {**run.case["router"], **run.expect}
    unknown = set(plan) - KEYS
    assert not unknown, f"router: unknown keys {sorted(unknown)}"
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
        return runner.run(_run_with_stubs(plan, compat))


async def _run_with_stubs(plan: dict[str, Any], compat: Compat) -> list[str]:
    services = Services()
    await services.start(plan.get("services") or [])
    try:
        return await _run_router(services.named(plan), services, compat)
    finally:
        await services.stop()


async def _run_router(plan: dict[str, Any], services: Services, compat: Compat) -> list[str]:
    graph, environment = plan["graph"], plan.get("env") or {}
    refused = in_process.list_errors(graph, compat)
    if "refused" in plan or refused:
        expected = plan.get("refused")
        if expected and any(expected in message for message in refused):
            return []
        return [f"expected a rejection with {expected!r}; got {refused}"]
    failures = _check_warning(plan, graph, compat)
    steps = plan.get("steps") or [plan]
    if any("signal" in step for step in steps):
        async with processes.run_router(graph, environment, compat) as process:
            return failures + await _run_steps(steps, process, services)
    async with in_process.run_router(graph, environment, compat) as port:
        for step in steps:
            failures += await _run_request(step, port, services)
    return failures


def _check_warning(plan: dict[str, Any], graph: dict[str, Any], compat: Compat) -> list[str]:
    warnings = in_process.list_warnings(graph, compat)
    expected = plan.get("warned", "")
    if any(expected in warning for warning in warnings) or "warned" not in plan:
        return []
    return [f"no warning contains {expected!r}: {warnings}"]


async def _run_steps(
    steps: list[dict[str, Any]], process: processes.RouterProcess, services: Services
) -> list[str]:
    failures = []
    for step in steps:
        if "signal" in step:
            process.signal(step["signal"])
            await asyncio.sleep(SIGNAL_DELAY_SECONDS)
        else:
            failures += await _run_request(step, process.port, services)
    return failures


async def _run_request(plan: dict[str, Any], port: int, services: Services) -> list[str]:
    expect = plan["expect"]
    services.calls.clear()
    if "distribution" in expect:
        return await _check_distribution(plan["request"], expect, port, services)
    response = await case_client.send_request(port, plan["request"])
    await asyncio.sleep(
        expect.get("settleSeconds", SETTLE_SECONDS if expect.get("noResponse") else 0)
    )
    return assertions.evaluate(expect, response, services)


async def _check_distribution(
    request: dict[str, Any], expect: dict[str, Any], port: int, services: Services
) -> list[str]:
    """Send many requests, checking each response and the traffic split."""
    semaphore = asyncio.Semaphore(CONCURRENCY)

    async def send_one() -> list[str]:
        async with semaphore:
            response = await case_client.send_request(port, request)
        each = {key: value for key, value in expect.items() if key != "distribution"}
        return assertions.evaluate(each, response, services)

    distribution = expect["distribution"]
    found = await asyncio.gather(*(send_one() for _ in range(distribution["requests"])))
    failures = [failure for failures in found for failure in failures]
    return failures + assertions.check_distribution(distribution, services)


def check_conditions(conditions: dict[str, Any], *, typed: bool) -> list[str]:
    """Evaluate a table of GJSON conditions and describe the rows that mismatch."""
    failures = []
    for row in conditions["rows"]:
        text = json.dumps(conditions["documents"][row["document"]], ensure_ascii=False)
        document = gjson.Document(text.encode())
        condition = gjson.parse(row["path"], typed=typed, lenient=True)
        found = {condition.matches(document), condition.matches_decoded(document)}
        if found != {row["exists"]}:
            failures.append(f"{row['path']} of {row['document']}: {found}")
    for row in conditions["rawDocuments"]:
        try:
            holds = gjson.parse(row["path"], typed=typed).exists(row["text"].encode())
        except gjson.InvalidJsonError:
            holds = False
        if holds != row["holds"]:
            failures.append(f"{row['path']} of {row['text']}: {holds}")
    return failures
