"""Find the canaries that routes leave out until a pod is ready. No route diff shows them."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Ref
from ingressctl.core.snapshot import Snapshot


class UnreadyCanary(NamedTuple):
    """A Standard-mode canary without a ready pod."""

    service: Ref
    name: str


def find(owners: Iterable[Ref], snapshot: Snapshot) -> Iterator[UnreadyCanary]:
    """Yield the unready canaries of the InferenceServices among `owners`."""
    for ref in sorted(owners):
        obj = snapshot.get(ref) if ref.group_kind == inferenceservices.KIND else None
        if obj and (service := inferenceservices.parse_lenient(obj)):
            yield from _iter_unready(service)


def _iter_unready(service: InferenceService) -> Iterator[UnreadyCanary]:
    """Yield the canaries that would get requests, by their share or their tag, if ready."""
    if service.stopped:
        return
    statuses = service.status.get("canaryStatuses") or ()
    unready = {status.get("name") for status in statuses if not status.get("ready")}
    has_tags = inferenceservices.is_tag_routing_requested(service.annotations)
    for canary in service.canaries:
        name = canary.predictor.name or ""
        if name in unready and (canary.trafficPercent or has_tags):
            yield UnreadyCanary(service.ref, name)
