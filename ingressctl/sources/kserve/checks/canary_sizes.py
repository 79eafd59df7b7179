"""Report a plan whose two versions KServe sizes too small. This concerns Standard mode.

KServe gives a canary a fixed size, and subtracts that from the predictor's `minReplicas`. A plan
needs both at the size of the service, which takes a `minReplicas` of their sum.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.rollouts.sizing import divide_up
from ingressctl.sources.kserve.rollouts import scopes


def check(obj: Raw, progress: Progress, reader: Reader) -> Iterator[Finding]:
    """Report a canary that cannot reach its last step, or that shrinks the stable version."""
    plan = rollouts.read_plan(obj)
    scope = None if reader.settings.manages_workloads else scopes.build(obj, reader)
    if not (plan and scope and scope.is_standard) or progress.is_complete:
        return
    service, bounds = scope.service, scope.service.spec.predictor
    minimum = 1 if bounds.minReplicas is None else bounds.minReplicas
    sizes = {
        canary.predictor.name: divide_up(minimum * canary.trafficPercent, FULL_PERCENT)
        if canary.predictor.minReplicas is None
        else canary.predictor.minReplicas
        for canary in service.canaries
    }
    if progress.canary not in sizes:
        return
    canary, stable = max(sizes[progress.canary], 1), max(minimum - sum(sizes.values()), 1)
    needed, final = max(stable, progress.size.needed if progress.size else 0), plan.steps[-1].weight
    if stable < canary and needed < canary:
        problem = (
            f"the stable version shrinks to {stable} of its {minimum} pods, even in a rollback"
        )
    elif canary < divide_up(needed * final, FULL_PERCENT):
        share = canary * FULL_PERCENT // needed
        problem = f"it has {canary} of the {needed} replicas, and its weight waits at {share}%"
    else:
        return
    size = needed if needed > stable else minimum
    pods = divide_up(size * final, FULL_PERCENT)
    total = size + pods + sum(sizes.values()) - sizes[progress.canary]
    yield Finding.of(
        codes.CANARY_NOT_SIZED,
        service.ref,
        path="spec.canary",
        canary=progress.canary,
        problem=problem,
        pods=pods,
        fields="minReplicas and maxReplicas"
        if 0 < (bounds.maxReplicas or 0) < total
        else "minReplicas",
        total=total,
    )
