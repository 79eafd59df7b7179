"""Recognize and report a Knative-mode plan that `release-rollouts` has suspended."""

from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.finding_codes import codes


def is_released(obj: Raw, settings: Settings) -> bool:
    """Return whether KServe moves a stored service's traffic.

    It does not if `release-rollouts` failed to unpin that service's Route.
    """
    if not (settings.has_released_plans and uid_of(obj) and rollouts.read_plan(obj)):
        return False
    progress = rollouts.read_progress(obj)
    return progress is None or progress.is_unpinned


def report(ref: Ref) -> Finding:
    """Report that the plan does not run again until the controller does."""
    return Finding.of(
        codes.ROLLOUT_PLAN_IGNORED,
        ref,
        path=rollouts.PLAN_PATH,
        reason="release-rollouts has handed the traffic back to KServe",
        remedy="start or install the controller, and run helm upgrade to restore its webhooks",
    )
