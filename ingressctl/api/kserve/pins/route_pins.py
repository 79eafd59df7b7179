"""A pinned Route names its revisions, whatever traffic its Knative Service asks for.

The annotation marks the pin, and names the stable revision. The Knative Service has it too, and
Knative copies it from there, so a Route that is created again is pinned from its first moment.
"""

from collections.abc import Collection
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.api.traffic import FULL_PERCENT

ANNOTATION = "ingressctl.dev/pinned-revision"
REDUNDANT_ANNOTATION = "ingressctl.dev/pin-is-redundant"
"""Marks a pin that holds no revision back. Its webhook is deleted together with the others."""

Target = dict[str, Any]


def get_stable(obj: Raw) -> str:
    """Return the stable revision of a pinned Route or of its Knative Service, or ""."""
    return annotations_of(obj).get(ANNOTATION, "")


def list_targets(obj: Raw, part: str = "spec") -> list[Raw]:
    """Return the traffic targets in the spec or the status of a Route or a Knative Service."""
    return list(list_items(obj.get(part), "traffic"))


def sum_share(obj: Raw, revision: str, part: str = "status") -> int:
    """Return the percentage that the targets of a Route or Knative Service give to a revision."""
    targets = list_targets(obj, part)
    return sum(item.get("percent") or 0 for item in targets if item.get("revisionName") == revision)


def list_tags(obj: Raw, part: str = "spec") -> list[str]:
    """Return the tags in the spec or the status of a Route or a Knative Service."""
    return [target["tag"] for target in list_targets(obj, part) if target.get("tag")]


def is_pinned(route: Raw) -> bool:
    """Return whether a Route has the mark, and no target that follows the latest revision."""
    has_names = all(target.get("revisionName") for target in list_targets(route))
    return bool(get_stable(route)) and has_names


def is_released(service: Raw, route: Raw) -> bool:
    """Return whether a pin that held nothing back has ended, so that KServe moves the traffic."""
    return REDUNDANT_ANNOTATION in annotations_of(service) and bool(route) and not is_pinned(route)


def build_targets(revision: str, percent: int, tags: Collection[str] = ()) -> list[Target]:
    """Return the targets of one revision. Each tag needs one, and the first has the share."""
    target = {"revisionName": revision, "latestRevision": False, "percent": 0}
    first, *others = [{**target, "tag": tag} for tag in tags] or [target]
    return [{**first, "percent": percent}, *others]


def keep(route: Raw, stored: Raw | None) -> Raw:
    """Return what to store when anyone but the rollout's controller writes a Route."""
    stable = get_stable(stored or {}) or get_stable(route)
    if not stable:
        return route
    if stored is None or not is_pinned(stored):
        traffic: list[Raw] = [*build_targets(stable, FULL_PERCENT, list_tags(route))]
    elif labels_of(route) == labels_of(stored):
        traffic = list_targets(stored)
    else:  # a revision that is still starting would keep Knative from closing a host
        traffic = [item for item in list_targets(stored) if item.get("percent") or item.get("tag")]
    metadata = {**route["metadata"], "annotations": {**annotations_of(route), ANNOTATION: stable}}
    spec = {**get_mapping(route, "spec"), "traffic": traffic}
    return {**route, "metadata": metadata, "spec": spec}


def apply(service: Raw, route: Raw | None = None) -> Raw:
    """Return a Knative Service with the traffic of its pinned Route.

    If the Route is unknown, the Service's own status shows that traffic.
    """
    if not (stable := get_stable(service)):
        return service
    served = list_targets(route or {}, "status") or list_targets(service, "status")
    desired = list_targets(route or {}) or [omit_keys(target, "url") for target in served]
    traffic = desired or build_targets(stable, FULL_PERCENT)
    return {
        **service,
        "spec": {**get_mapping(service, "spec"), "traffic": traffic},
        "status": {**get_mapping(service, "status"), "traffic": served},
    }


def build_mark(stable: str | None) -> Raw:
    """Return the merge patch that sets the annotation, or with None removes it."""
    return {"metadata": {"annotations": {ANNOTATION: stable}}}
