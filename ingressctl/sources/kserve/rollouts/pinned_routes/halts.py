"""Explain and report a rollout that KServe or Knative does not follow."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from decimal import Decimal

from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import RESOURCE_QUOTA
from ingressctl.core.results.outcome import Finding
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts.knative import revision_state
from ingressctl.sources.kserve.rollouts.pinned_routes.revisions import Component

RESPONSE_TIME = timedelta(minutes=2)
"""How long a service may go without an edit or progress before its rollout counts as halted."""


def wait_for_revision(scope: ServiceScope, component: Component) -> Wait:
    """Return why the current spec has no Revision.

    Knative 1.20 and later refuse KServe's update unless the quota has room for one more pod. The
    message changes once it has, and storing that ends KServe's backoff.
    """
    if component.is_written:
        return revision_state.CREATING
    name = scope.service.object_name(component.name)
    subject = f"KServe to write the current spec to Knative Service {name}"
    quota = next(_list_full_quotas(scope, component.service), "")
    if not quota:
        return Wait(Reason.KSERVE, subject)
    if retired := revision_state.find_retired(scope, name, component.stable.name):
        return Wait(Reason.DRAINING, f"the pods of revision {retired} to make room in {quota}")
    return Wait(
        Reason.KSERVE, f"{subject}, which needs room for one more pod in {quota}; raise that quota"
    )


def is_status_blocked(scope: ServiceScope, component: Component) -> bool:
    """Return whether the service is not Ready while KServe cannot reconcile it for lack of room.

    Each write of the progress makes KServe fail once more, and so doubles its delay.
    """
    is_ready = conditions.get_status(scope.service.status, "Ready") == "True"
    return not is_ready and any(_list_full_quotas(scope, component.service))


def _list_full_quotas(scope: ServiceScope, service: Raw) -> Iterator[str]:
    pod = get_mapping(service, "spec", "template", "spec")
    for quota in scope.reader.list(RESOURCE_QUOTA, scope.service.namespace):
        for key, hard in get_mapping(quota, "status", "hard").items():
            used, needed = get_mapping(quota, "status", "used").get(key), _sum_demand(pod, key)
            if needed and _parse(used) + needed > _parse(hard):
                yield f"ResourceQuota {ref_of(quota).name} ({key}: {used} of {hard})"


def _sum_demand(pod: Raw, key: str) -> Decimal:
    if key in ("pods", "count/pods"):
        return Decimal(1)
    total = Decimal(0)
    for container in list_items(pod, "containers"):
        limits = get_mapping(container, "resources", "limits")
        requests = {**limits, **get_mapping(container, "resources", "requests")}
        amounts = limits if key.startswith("limits.") else requests
        total += _parse(amounts.get(key.removeprefix("limits.").removeprefix("requests.")))
    return total


def _parse(amount: object) -> Decimal:
    return quantities.parse_quantity(amount) or Decimal(0)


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
    remedy = (
        f"check that {wait.reason}'s controller runs, and read its log and the service's Events"
    )
    if (
        wait.reason == Reason.KSERVE
        and scope.service.annotations.get(DISABLE_AUTO_UPDATE) == "true"
    ):
        remedy = f"remove the annotation {DISABLE_AUTO_UPDATE}"
    return Finding.of(
        codes.KSERVE_IGNORES_ROLLOUT,
        ref_of(obj),
        path=PLAN_PATH,
        action=wait.subject,
        remedy=remedy,
    )
