"""Register the node and run one task for each of its pods.

There is no scheduler, so unbound pods are bound to this node. Pods on other nodes, which some tests
create directly, are ignored.
"""

import asyncio
import contextlib
import logging
from collections.abc import Mapping
from typing import Any

from e2e.pods import api
from e2e.pods.kubelet import pod as pods
from e2e.pods.kubelet.pod_state import NODE_CPUS, NodeContext

LOG = logging.getLogger(__name__)
PODS = "/api/v1/pods"
RETRY_SECONDS = 1.0


async def serve(context: NodeContext) -> None:
    """Run pods until cancelled, then stop them all."""
    running: dict[str, pods.Pod] = {}
    tasks: dict[str, asyncio.Task[None]] = {}
    try:
        async for objects in context.client.follow(PODS):
            assigned = {
                item["metadata"]["uid"]: item
                for item in objects.values()
                if item["spec"].get("nodeName", context.name) == context.name
            }
            for uid in running.keys() - assigned.keys():
                running.pop(uid).mark_deleted()
            for uid, obj in assigned.items():
                if uid in running:
                    running[uid].update(obj)
                elif uid not in tasks and not _has_finished(obj):
                    running[uid] = pods.Pod(obj, context)
                    tasks[uid] = asyncio.create_task(_run(running, uid))
            for uid in [uid for uid, task in tasks.items() if task.done() and uid not in assigned]:
                del tasks[uid]
    finally:
        for task in tasks.values():
            task.cancel()
        await asyncio.gather(*tasks.values(), return_exceptions=True)


async def _run(running: dict[str, pods.Pod], uid: str) -> None:
    """Run a pod to its deletion, restarting it after an unexpected error."""
    while uid in running:
        pod = running[uid]
        try:
            await pod.run()
        except Exception:
            LOG.exception("pod %s", pod.name)
            await asyncio.sleep(RETRY_SECONDS)
            if uid in running:
                running[uid] = pods.Pod(running[uid].obj, pod.context)
        else:
            return


def _has_finished(obj: Mapping[str, Any]) -> bool:
    return obj.get("status", {}).get("phase") in {"Succeeded", "Failed"} and not obj[
        "metadata"
    ].get("deletionTimestamp")


async def register(client: api.Client, name: str, address: str) -> None:
    """Create the Node object and mark it Ready. Taints are ignored."""
    body: api.Object = {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
    }
    with contextlib.suppress(api.ApiError):  # it already exists
        await client.create("/api/v1/nodes", body)
    capacity = {"cpu": str(NODE_CPUS), "memory": "256Gi", "pods": "1000"}
    status = {
        "addresses": [{"type": "InternalIP", "address": address}],
        "capacity": capacity,
        "allocatable": capacity,
        "conditions": [{"type": "Ready", "status": "True", "reason": "ProcessKubelet"}],
    }
    await client.patch(f"/api/v1/nodes/{name}/status", {"status": status})


async def wait_for_server(client: api.Client, deadline: float) -> None:
    """Wait until the API server responds. Raises TimeoutError."""
    async with asyncio.timeout(deadline):
        while True:
            with contextlib.suppress(*api.REQUEST_ERRORS):
                await client.get("/api/v1/namespaces/default")
                return
            await asyncio.sleep(api.RETRY_INTERVAL)
