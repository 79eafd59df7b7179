"""The lifecycle of a pod: sandbox, init containers, containers, graceful termination."""

import asyncio
import contextlib
import shutil
from collections.abc import Mapping
from typing import Any

from e2e.pods import api
from e2e.pods.kubelet import container, service_accounts, sources, status, volumes
from e2e.pods.kubelet.pod_state import NodeContext, PodState

DEFAULT_GRACE = 30
RETRY_SECONDS = 0.5
Container = container.Container


class Pod(PodState):
    """A pod on this node. `update` and `mark_deleted` pass on changes to its object."""

    def __init__(self, obj: Mapping[str, Any], context: NodeContext) -> None:
        super().__init__(obj, context)
        self.inits: list[Container] = []
        self.containers: list[Container] = []
        self._path = f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"
        self._terminating = asyncio.Event()
        self._annotated = asyncio.Event()
        self._deleted = False

    def update(self, obj: Mapping[str, Any]) -> None:
        """Handle a new version of the Pod object."""
        if obj["metadata"].get("annotations") != self.obj["metadata"].get("annotations"):
            self._annotated.set()
        self.obj = obj
        self._dirty.set()  # a readiness gate may have changed
        if obj["metadata"].get("deletionTimestamp"):
            self._terminating.set()

    def mark_deleted(self) -> None:
        """Handle a forced deletion of the Pod object."""
        self._deleted = True
        self._terminating.set()

    async def run(self) -> None:
        """Run the pod from binding to final deletion."""
        self.update(self.obj)
        reporting = asyncio.create_task(self._report())
        running = asyncio.create_task(self._run_containers())
        terminating = asyncio.create_task(self._terminating.wait())
        try:
            await asyncio.wait({running, terminating}, return_when=asyncio.FIRST_COMPLETED)
            if running.done():
                running.result()
                await terminating
            await _cancel(running)
            await self._stop()
            await _cancel(reporting)
            await self._free()
            await self._delete()
        finally:
            # This also runs on node shutdown, which skips the grace period.
            await _cancel(running, reporting, terminating)
            for ctr in self.list_containers():
                await ctr.kill()
            await self._free()

    def list_containers(self) -> list[Container]:
        """Return all containers, init containers first."""
        return [*self.inits, *self.containers]

    async def _run_containers(self) -> None:
        if self.is_unschedulable():
            return
        await self._bind()
        self.sandbox = await self.context.node.add(self.name, namespace=self.namespace)
        self.folder.mkdir(parents=True, exist_ok=True)  # may remain from a crashed kubelet
        spec = self.obj["spec"]
        self.inits = [Container(ctr, self) for ctr in spec.get("initContainers", ())]
        self.containers = [Container(ctr, self) for ctr in spec["containers"]]
        self.mark_dirty()
        mounts = await self._prepare_volumes()
        async with asyncio.TaskGroup() as sidecars:
            for ctr in self.inits:
                if ctr.spec.get("restartPolicy") == "Always":
                    sidecars.create_task(ctr.run(mounts, "Always"))
                    await ctr.started.wait()
                elif not await self._init(ctr, mounts):
                    return
            self.initialized = True
            self.mark_dirty()
            policy = spec.get("restartPolicy", "Always")
            refreshing = sidecars.create_task(self._refresh_volumes())
            async with asyncio.TaskGroup() as tasks:
                for ctr in self.containers:
                    tasks.create_task(ctr.run(mounts, policy))
            refreshing.cancel()
        self.mark_dirty()

    async def _refresh_volumes(self) -> None:
        """Rewrite the volumes whenever an annotation changes, as a real kubelet does."""
        while await self._annotated.wait():
            self._annotated.clear()
            with contextlib.suppress(sources.MissingSourceError, *api.REQUEST_ERRORS):
                volumes.write(self, await sources.read(self.context.client, self.obj), None)

    async def _init(self, ctr: Container, mounts: volumes.Mounts) -> bool:
        policy = self.obj["spec"].get("restartPolicy", "Always")
        await ctr.run(mounts, "Never" if policy == "Never" else "OnFailure")
        await self._prepare_volumes()  # a real kubelet refreshes them when a container exits
        return ctr.exit_code == 0

    async def _prepare_volumes(self) -> volumes.Mounts:
        """Write the pod's volumes, waiting for any missing ConfigMaps and Secrets."""
        while True:
            try:
                data = await sources.read(self.context.client, self.obj)
                account = await service_accounts.write(
                    self.context.client, self.obj, self.folder / "account"
                )
                return volumes.write(self, data, account)
            except (sources.MissingSourceError, *api.REQUEST_ERRORS) as error:
                for ctr in self.list_containers():
                    ctr.set_waiting("ContainerCreating", str(error))
                await asyncio.sleep(RETRY_SECONDS)

    async def _bind(self) -> None:
        if self.obj["spec"].get("nodeName"):
            return
        body: api.Object = {
            "apiVersion": "v1",
            "kind": "Binding",
            "metadata": {"name": self.name, "uid": self.uid},
            "target": {"apiVersion": "v1", "kind": "Node", "name": self.context.name},
        }
        with contextlib.suppress(*api.REQUEST_ERRORS):  # bound or deleted meanwhile
            await self.context.client.create(f"{self._path}/binding", body)

    async def _report(self) -> None:
        """Write the status whenever it differs from what was written."""
        written: api.Object = {}
        while True:
            await self._dirty.wait()
            self._dirty.clear()
            current = status.build_status(self)
            if current != written and not self._deleted:
                with contextlib.suppress(*api.REQUEST_ERRORS):
                    body = {"metadata": {"uid": self.uid}, "status": current}
                    await self.context.client.patch(f"{self._path}/status", body)
                    written = current
                    continue
                self._dirty.set()
                await asyncio.sleep(RETRY_SECONDS)

    async def _stop(self) -> None:
        grace = 0 if self._deleted else self._get_grace_period()
        # Stop sidecars after the main containers.
        for group in (self.containers, self.inits[::-1]):
            await asyncio.gather(*(ctr.stop(grace) for ctr in group))

    def _get_grace_period(self) -> float:
        grace = self.obj["metadata"].get("deletionGracePeriodSeconds")
        if grace is None:
            grace = self.obj["spec"].get("terminationGracePeriodSeconds", DEFAULT_GRACE)
        return float(grace)

    async def _free(self) -> None:
        sandbox, self.sandbox = self.sandbox, None
        if sandbox is not None:
            await self.context.node.remove(sandbox)
        shutil.rmtree(self.folder, ignore_errors=True)

    async def _delete(self) -> None:
        if self._deleted:
            return
        status_path = f"{self._path}/status"
        body: api.Object = {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}}
        with contextlib.suppress(*api.REQUEST_ERRORS):
            last = {"metadata": {"uid": self.uid}, "status": status.build_status(self)}
            await self.context.client.patch(status_path, last)
            await self.context.client.delete(self._path, body)


async def _cancel(*tasks: asyncio.Task[Any]) -> None:
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
