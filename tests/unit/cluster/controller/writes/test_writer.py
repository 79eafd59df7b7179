"""Concurrency limits for bulk and interactive writes."""

import asyncio
from typing import Any

import orjson

from ingressctl.api.refs import Raw, ref_of
from ingressctl.cluster.controller.writes.writer import (
    MAX_CONCURRENT_BULK_WRITES,
    MAX_CONCURRENT_WRITES,
    PlanWriter,
)
from ingressctl.reconcile.writes.planner import Apply, WritePlan
from ingressctl.reconcile.writes.write_conflicts import ConflictTracker

OWNER: Raw = {
    "apiVersion": "serving.kserve.io/v1beta1",
    "kind": "InferenceService",
    "metadata": {"name": "iris", "namespace": "team", "uid": "1"},
}


class Held:
    """A server that holds its responses until the test releases them."""

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.free = asyncio.Event()

    async def send_raw(
        self, method: str, path: str, query: Any, body: Raw, content_type: str
    ) -> bytes:
        self.asked.append(path.rpartition("/")[2])
        await self.free.wait()
        return orjson.dumps(body)


def plan(name: str, number: int) -> WritePlan:
    bodies = [
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": f"{name}-{item}", "namespace": "team"},
        }
        for item in range(number)
    ]
    return WritePlan(stages=(tuple(Apply(ref=ref_of(body), body=body) for body in bodies),))


async def test_bulk_writes_leave_capacity_for_edits() -> None:
    server, learned = Held(), []
    writer = PlanWriter(
        server,  # type: ignore[arg-type]
        update_cache=lambda ref, _: learned.append(ref.name),
        version=lambda _, rendered: rendered,
        may_write=lambda: True,
        conflicts=ConflictTracker(),
    )
    async with asyncio.TaskGroup() as group:
        for name in ("bulk", "more"):
            group.create_task(writer.execute(plan(name, MAX_CONCURRENT_WRITES), OWNER, bulk=True))
        await asyncio.sleep(0.01)
        assert len(server.asked) == MAX_CONCURRENT_BULK_WRITES < MAX_CONCURRENT_WRITES
        group.create_task(writer.execute(plan("edit", MAX_CONCURRENT_WRITES), OWNER))
        await asyncio.sleep(0.01)
        assert len(server.asked) == MAX_CONCURRENT_WRITES
        assert server.asked[-1].startswith("edit")
        server.free.set()
    assert sorted(learned) == sorted(
        f"{name}-{number}"
        for name in ("bulk", "edit", "more")
        for number in range(MAX_CONCURRENT_WRITES)
    )
