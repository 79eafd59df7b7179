"""Read from Knative's objects what a rollout serves, for the commands that report it.

The stored progress is only as recent as the controller.
"""

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import scopes
from ingressctl.sources.kserve.rollouts.knative import (
    frozen_routes,
    revision_state,
    revision_traffic,
)
from ingressctl.sources.kserve.rollouts.pinned_routes import revisions


def read_service(obj: Raw, component: str, reader: Reader) -> Raw:
    """Return a component's Knative Service with the traffic that applies, or {}."""
    scope = scopes.build(obj, reader)
    service, route = revisions.read_objects(scope, component) if scope else ({}, {})
    return route_pins.apply(service, route)


def update(obj: Raw, progress: Progress, reader: Reader) -> Progress:
    """Return the progress with the share that Knative reports, and the stable model's health."""
    scope = scopes.build(obj, reader) if uid_of(obj) and not progress.is_accepted else None
    if scope is None or scope.mode != "Knative":
        return progress
    service = read_service(obj, progress.canary, reader)
    stable = revision_state.read(scope, rollout_pins.get_stable(obj, progress.canary))
    latest = get_text(service, "status", "latestCreatedRevisionName")
    if stable.name in ("", latest):
        return progress
    if stable.raw:  # a command may not have read the Revisions
        progress = rollouts.add_outage(progress, scope.service.ref, is_down=stable.is_down)
    targets = route_pins.list_targets(service, "status")
    is_created = progress.kserve is None or progress.kserve.revision == latest
    if not (targets and is_created) or _has_unknown_shares(scope, progress.canary):
        return progress
    share = route_pins.sum_share(service, latest)
    if progress.served and not has_all_traffic(obj, progress.canary, stable.name, reader):
        share = max(share, progress.served)  # an earlier revision may have the same model
    return replace(progress, served=None if share == progress.weight else share)


def _has_unknown_shares(scope: ServiceScope, component: str) -> bool:
    """Return whether a pinned Route is frozen and its KIngress cannot be read.

    The controller may have edited the shares in that KIngress, which a user may lack the permission
    to read.
    """
    _, route = revisions.read_objects(scope, component)
    is_edited = route_pins.is_pinned(route) and frozen_routes.is_frozen(route)
    return is_edited and not frozen_routes.read_ingress(scope, route)


def summarize_traffic(obj: Raw) -> list[Raw]:
    """Return the targets of a predictor that a plan routes by name, as KServe would write them."""
    progress, status = (
        rollouts.read_progress(obj),
        get_mapping(obj, "status", "components", "predictor"),
    )
    stable, seen = rollout_pins.get_stable(obj, "predictor"), progress.kserve if progress else None
    follows_latest = any(item.get("latestRevision") for item in list_items(status, "traffic"))
    if not (progress and progress.canary == "predictor" and stable):
        return []
    if follows_latest and (progress.is_unpinned or not (seen and seen.revision)):
        return []  # KServe's own targets are current
    name = seen.revision if seen else status.get("latestReadyRevision")
    latest = {"latestRevision": True, "revisionName": name, "percent": progress.share}
    previous = {
        "tag": PREVIOUS_TAG,
        "revisionName": stable,
        "percent": FULL_PERCENT - progress.share,
    }
    return [latest] if progress.is_complete else [latest, previous]


def has_all_traffic(obj: Raw, component: str, revision: str, reader: Reader) -> bool:
    """Return whether no other revision of a component has a share, or is about to get one."""
    scope = scopes.build(obj, reader)
    service, route = revisions.read_objects(scope, component) if scope else ({}, {})
    if scope and not route_pins.is_pinned(route):
        route = frozen_routes.with_served_shares(scope, route_pins.apply(service))
    service = route
    targets = (*route_pins.list_targets(service), *route_pins.list_targets(service, "status"))
    serving = {target.get("revisionName") for target in targets if target.get("percent")}
    return serving == {revision} and revision_traffic.is_settled(service)
