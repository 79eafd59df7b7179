"""Report the updates during which a model has no pod."""

from collections.abc import Iterable, Iterator

from ingressctl.api.kserve import route_labels
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.restarts import OUTAGE


def check(changes: Iterable[TrafficChange]) -> Iterator[Finding]:
    """Check the Deployments of services and graphs. Any other one may serve no request."""
    for change in changes:
        if change.detail == OUTAGE and change.owner.group_kind in route_labels.BY_KIND:
            yield Finding.of(codes.UPDATE_STOPS_ALL_PODS, change.owner, workload=change.subject)
