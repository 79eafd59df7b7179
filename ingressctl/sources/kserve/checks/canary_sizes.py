"""Report a rollout whose versions lack pods, or that ingressctl cannot size.

In Standard mode, KServe gives a canary a fixed size, and subtracts that from the predictor's
`minReplicas`. A plan needs both at the size of the service, so that field must be their sum.
"""

from collections.abc import Iterator
from datetime import datetime

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.rollouts.pools import divide_up
from ingressctl.sources.kserve.rollouts import pod_pools, scopes
from ingressctl.sources.kserve.rollouts.pinned_routes import halts


def check_wait(obj: Raw, now: datetime | None) -> Iterator[Finding]:
    """Report a long wait for pods, KServe or Knative. Only the controller's progress shows one."""
    progress = rollouts.read_progress(obj)
    if progress and progress.kserve and progress.kserve.overdue_action:
        yield halts.report(obj, progress.wait, progress.kserve.overdue_action)
    if progress and progress.short_since and now and now > progress.short_since + LONG_WAIT:
        yield Finding.of(
            codes.ROLLOUT_LACKS_PODS,
            ref_of(obj),
            path=PLAN_PATH,
            canary=progress.canary,
            share=progress.share,
            since=format_timestamp(progress.short_since),
            problem=progress.summary,
        )


def check_surge(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report a `maxSurge` for Deployments that another controller sizes."""
    plan = rollouts.read_plan(obj)
    scope = scopes.build(obj, reader) if plan and plan.max_surge else None
    if scope and scope.is_standard and not pod_pools.can_scale(scope):
        sizer = "an external autoscaler" if reader.settings.manages_workloads else "KServe"
        yield Finding.of(codes.MAX_SURGE_IGNORED, scope.service.ref, path=PLAN_PATH, sizer=sizer)


def check(obj: Raw, progress: Progress, reader: Reader) -> Iterator[Finding]:
    """Report a canary that cannot reach its last step, or that shrinks the stable version."""
    plan = rollouts.read_plan(obj)
    scope = None if reader.settings.manages_workloads else scopes.build(obj, reader)
    if not (plan and scope and scope.is_standard) or progress.is_complete:
        return
    service, bounds = scope.service, scope.service.spec.predictor
    minimum = 1 if bounds.minReplicas is None else bounds.minReplicas
    canaries = {
        canary.predictor.name: divide_up(minimum * canary.trafficPercent, FULL_PERCENT)
        if canary.predictor.minReplicas is None
        else canary.predictor.minReplicas
        for canary in service.canaries
    }
    if progress.canary not in canaries:
        return
    canary, stable = max(canaries[progress.canary], 1), max(minimum - sum(canaries.values()), 1)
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
    total = size + pods + sum(canaries.values()) - canaries[progress.canary]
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
