"""Explain and report a rollout that KServe or Knative does not follow."""

from datetime import datetime, timedelta

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.rollout_waits import Lack, Reason, Shortage, Wait
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts import pod_pools, quotas
from ingressctl.sources.kserve.rollouts.knative import revision_state
from ingressctl.sources.kserve.rollouts.pinned_routes.revisions import Component

NOTICE = f"; the rollout has halted ({codes.KSERVE_IGNORES_ROLLOUT})"
RESPONSE_TIME = timedelta(minutes=2)
"""The time without an edit or progress after which a service's rollout counts as halted."""


def wait_for_revision(scope: ServiceScope, component: Component) -> Wait:
    """Return why the current spec has no Revision.

    Knative 1.20 and later refuse KServe's update unless the quota has room for one more pod. The
    message changes once it has, and storing that ends KServe's backoff.
    """
    if component.is_written:
        return revision_state.CREATING
    name = scope.service.object_name(component.name)
    subject = f"KServe to write the current spec to Knative Service {name}"
    quota = _find_full_quota(scope, component.service)
    if not quota:
        return Wait(Reason.KSERVE, subject)
    if retired := revision_state.find_retired(scope, name, component.stable.name):
        return Wait(Reason.DRAINING, f"the pods of revision {retired} to make room in {quota}")
    shortage = Shortage(Lack.QUOTA, f"{subject}, which needs room for one more pod in {quota}")
    return Wait(Reason.KSERVE, pod_pools.explain_first_pod(scope, shortage))


def is_status_blocked(scope: ServiceScope, component: Component) -> bool:
    """Return whether the service is not Ready while a full quota keeps KServe from updating it.

    Each write of the progress makes KServe fail once more, and so doubles its delay.
    """
    is_ready = conditions.get_status(scope.service.status, "Ready") == "True"
    return not is_ready and bool(_find_full_quota(scope, component.service))


def _find_full_quota(scope: ServiceScope, service: Raw) -> str:
    room = quotas.find_room(scope, get_mapping(service, "spec", "template", "spec"))
    return room.limit if room and not room.pods else ""


def check(
    scope: ServiceScope, wait: Wait | None, stored: Progress | None, now: datetime
) -> Finding | None:
    """Report a wait for KServe or Knative that is overdue, or reconcile again when it would be."""
    if wait is None or wait.reason not in (Reason.KSERVE, Reason.KNATIVE):
        return None
    if stored is None or stored.kserve is None or stored.wait != wait.reason:
        return None
    obj = scope.service.raw
    # Under a full quota, KServe writes a new error at each retry, which is no progress.
    changed_at = managed_fields.get_last_time_without_kserve_status(obj) or now
    remaining = changed_at + RESPONSE_TIME - now
    if remaining > timedelta(0) and not stored.kserve.is_halted:
        scope.reader.requeue_after(remaining.total_seconds())
        return None
    return report(obj, wait.reason, wait.subject)


def report(obj: Raw, controller: str, action: str) -> Finding:
    """Return the finding for a controller that has not taken an action."""
    remedy = f"check that {controller}'s controller runs, and read its log and the service's Events"
    if controller == Reason.KSERVE and annotations_of(obj).get(DISABLE_AUTO_UPDATE) == "true":
        remedy = f"remove the annotation {DISABLE_AUTO_UPDATE}"
    return Finding.of(
        codes.KSERVE_IGNORES_ROLLOUT, ref_of(obj), path=PLAN_PATH, action=action, remedy=remedy
    )
