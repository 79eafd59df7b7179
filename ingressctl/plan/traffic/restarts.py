"""Find the workloads whose pods a change replaces."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw, controller_ref, ref_of, uid_of
from ingressctl.core.drift import spec_comparison
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic import snapshots
from ingressctl.plan.traffic.model import TrafficChange

_DETAILS = {("apps", "Deployment"): "pod template changes", KNATIVE_SERVICE: "new revision"}


def iter_restarts(before: Simulation, after: Simulation) -> Iterator[TrafficChange]:
    """Yield a change for each existing workload that gets a different pod template.

    Desired templates are compared too, because KServe may be the one that updates the workload.
    """
    old = snapshots.collect_workloads(before)
    new = snapshots.collect_workloads(after) if old else {}
    for kind, detail in _DETAILS.items():
        for stored in before.world.list(kind):
            ref = ref_of(stored)
            updated = after.world.get(ref)
            if updated is None:
                continue
            if _is_replaced(stored, updated) or (
                ref in old and ref in new and _is_replaced(old[ref], new[ref])
            ):
                yield TrafficChange("restart", controller_ref(updated) or ref, str(ref), detail)


def _is_replaced(old: Raw, new: Raw) -> bool:
    before, after = ((obj.get("spec") or {}).get("template") or {} for obj in (old, new))
    # A template from a cluster includes the API server's defaults.
    return before != after and not (uid_of(old) and spec_comparison.is_subset(after, before))
