"""The interface of the work that the controller does between reconciles.

Reconcilers do no I/O. Probes, rollout gates, Secret loading, the mass-change guard, the autoscaler
and image resolution are subclasses of `BackgroundTask`. The loop calls their hooks around each
write, when an object is deleted and when leadership changes. A reconciler requests the work in its
outcome, reads the latest result from the snapshot, and is requeued when the result changes. A task
that a source needs is created in `controller.source_tasks`.
"""

import asyncio
from typing import Protocol

from ingressctl.api.refs import Raw, Ref
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import WritePlan


class BackgroundTask:
    """The hooks that the reconcile loop calls. Each does nothing unless it is overridden.

    `is_active` is true on the leader, except in a dry run.
    """

    async def run(self) -> None:
        """Do continuous work until cancelled."""

    def is_suspended(self, ref: Ref) -> bool:
        """Return whether an object must not be reconciled at present."""
        return False

    def before_write(self, obj: Raw, result: ReconcileResult, *, is_active: bool) -> None:
        """Start or stop work that does not depend on the reconcile's writes."""

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Start or stop work that needs the plan to have been executed."""

    def forget(self, ref: Ref, /) -> None:
        """Drop the work and state of an object that is no longer reconciled."""

    def take_over(self) -> None:
        """Prepare for this replica becoming the leader."""

    def step_down(self) -> None:
        """Drop the work that only the leader may do."""

    async def stop(self) -> None:
        """Cancel the remaining work and wait for it to end."""


class _Job(Protocol):
    @property
    def task(self) -> asyncio.Task[object] | None: ...


class PerOwnerTask[J: _Job](BackgroundTask):
    """A background task that runs at most one asyncio task for each owner."""

    def __init__(self) -> None:
        self._owners: dict[Ref, J] = {}

    def forget(self, ref: Ref) -> None:
        """Cancel an owner's task and drop its result."""
        job = self._owners.pop(ref, None)
        if job is not None and job.task is not None:
            job.task.cancel()

    async def stop(self) -> None:
        """Cancel all tasks and wait for their connections to close."""
        tasks = [job.task for job in self._owners.values() if job.task]
        for ref in tuple(self._owners):
            self.forget(ref)
        await asyncio.gather(*tasks, return_exceptions=True)
