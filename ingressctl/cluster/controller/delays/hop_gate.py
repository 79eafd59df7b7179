"""Hold back the route updates that forward a host to the second hop until Envoy has its routes.

The hop responds with 404 to a host that it does not know, and a gateway can load a route object
sooner than Envoy loads an xDS update. If the same update adds authentication, the wait is short and
ends even if Envoy never responds. An update that removes a public host does not wait.
"""

import time
from collections.abc import Callable

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.workqueue import Priority, WorkQueue
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop.hop_usage import list_hop_backends
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.served.exposure import list_public_hosts
from ingressctl.reconcile.writes.write_plan import Apply, WritePlan

MAX_SECONDS = 2.0


class HopGate(BackgroundTask):
    """Tracks how long each owner has waited for the second hop.

    `is_loading` returns whether Envoy has yet to acknowledge an owner's routes, and requeues the
    owner once it has.
    """

    def __init__(self, is_loading: Callable[[Ref], bool], queue: WorkQueue) -> None:
        self._is_loading, self._queue = is_loading, queue
        self._deadlines: dict[Ref, float] = {}

    def hold(self, plan: WritePlan, result: ReconcileResult, reader: Reader) -> WritePlan:
        """Return the plan without the updates that must wait."""
        forwarding = _list_forwarding_updates(plan, result, reader)
        if not forwarding:
            self.forget(result.ref)
            return plan
        if result.served.is_protected:
            now = time.monotonic()
            remaining = self._deadlines.setdefault(result.ref, now + MAX_SECONDS) - now
            if remaining <= 0:
                return plan
            # Neither bulk work nor the backoff of a failed write may keep the host open for longer.
            self._queue.add_after(result.ref, remaining, Priority.EDIT)
        return plan.without_routes(forwarding) if self._is_loading(result.ref) else plan

    def forget(self, ref: Ref) -> None:
        """Drop an owner's deadline, so that its next move to the second hop waits again."""
        self._deadlines.pop(ref, None)


def _list_forwarding_updates(plan: WritePlan, result: ReconcileResult, reader: Reader) -> set[Ref]:
    if not result.output.routes:
        return set()
    routes = set(map(ref_of, result.output.objects)) - result.served.misplaced
    applies = (apply for stage in plan.stages for apply in stage if apply.ref in routes)
    return {apply.ref for apply in applies if _is_moving_to_hop(apply, reader)}


def _is_moving_to_hop(apply: Apply, reader: Reader) -> bool:
    """Return whether a route begins to forward to the hop, and keeps all its public hosts."""
    if apply.stored is None:  # a new route has no clients yet
        return False
    if list_hop_backends((apply.body,), reader) <= list_hop_backends((apply.stored,), reader):
        return False
    return list_public_hosts(apply.stored, reader) <= list_public_hosts(apply.body, reader)
