"""Compare the desired and served weights of a service's variants, as its own fields show them.

This is cheap enough for every reconcile. `traffic_splits` reads the stored routes back instead.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService, parse_lenient
from ingressctl.api.refs import Raw, kind_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.control_annotations import is_external
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Route, Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import traffic_splits


class Weight(NamedTuple):
    """The percentage of the traffic that a variant should get, and that it gets."""

    variant: str
    desired: float
    served: float


def list_weights(
    obj: Raw, status: Mapping[str, Any], routes: Iterable[Route], snapshot: Snapshot
) -> tuple[Weight, ...]:
    """Return the weights of a service that splits its traffic, or else nothing."""
    if kind_of(obj) == KNATIVE_SERVICE:
        return tuple(_list_target_weights({**obj, "status": status}, snapshot))
    service = None if is_external(obj) else parse_lenient(obj)
    if service is None:
        return ()
    progress = rollouts.parse_progress(get_mapping(status, "annotations"))
    planned = {progress.canary: progress.weight} if progress else {}
    if service.canaries:
        return tuple(_list_standard_weights(service, planned, routes))
    return tuple(_list_revision_weights(service, planned, status))


def _list_standard_weights(
    service: InferenceService, planned: Mapping[str, int], routes: Iterable[Route]
) -> Iterator[Weight]:
    rules = (rule for route in routes for group in route.groups for rule in group.rules)
    served = {
        split.target.name: split.weight or 0
        for rule in rules
        if not rule.pinned and len(rule.splits) > 1
        for split in rule.splits
        if isinstance(split.target, Service)
    }
    canaries = []
    for canary in service.canaries:
        name = canary.predictor.name or ""
        desired = planned.get(name, canary.trafficPercent)
        canaries.append(Weight(name, desired, served.get(service.canary_name(canary), 0)))
    yield _build_remainder("stable", canaries)
    yield from canaries


def _list_revision_weights(
    service: InferenceService, planned: Mapping[str, int], status: Mapping[str, Any]
) -> Iterator[Weight]:
    """Yield the weights in Knative mode, where the canary is the newest revision, ready or not."""
    progress = rollouts.parse_progress(get_mapping(status, "annotations"))
    pins = progress.kserve.pins if progress and progress.kserve else {}
    for name, spec in service.components:
        component = get_mapping(get_mapping(status, "components"), name)
        newest = component.get("latestCreatedRevision")
        desired = planned.get(name, spec.canaryTrafficPercent)
        stable = pins[name].stable if name in pins else component.get("latestRolledoutRevision")
        targets = list_items(component, "traffic")
        served = sum(
            target.get("percent") or 0 for target in targets if target.get("revisionName") == newest
        )
        if progress and progress.kserve and name == progress.canary:  # KServe's copy may be stale
            newest, served = progress.kserve.revision, progress.share
        if desired is None or stable in (None, "", newest):
            continue
        prefix = "" if name == "predictor" else f"{name}/"
        latest = Weight(f"{prefix}latest", desired, served)
        yield _build_remainder(f"{prefix}prev", [latest])
        yield latest


def _list_target_weights(obj: Raw, snapshot: Snapshot) -> Iterator[Weight]:
    if len(list_items(obj.get("spec"), "traffic")) <= 1:
        return
    for share in traffic_splits.list_revision_shares(obj, snapshot):
        yield Weight(share.variant, share.desired or 0, share.served or 0)


def _build_remainder(variant: str, canaries: list[Weight]) -> Weight:
    desired = FULL_PERCENT - sum(canary.desired for canary in canaries)
    return Weight(variant, desired, FULL_PERCENT - sum(canary.served for canary in canaries))
