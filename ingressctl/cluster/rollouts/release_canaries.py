"""Take the canaries out of the routes of Standard-mode services, while no controller runs.

KServe deletes a canary as soon as it leaves the spec, and a route that still has its weight would
then fail that share of the requests. A tag still selects its canary, and fails without it either
way. A controller that returns writes the weights again.
"""

from collections.abc import Collection, Sequence, Set
from functools import partial
from typing import Any

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref, controller_ref, labels_of, ref_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.cluster.client import object_patch
from ingressctl.cluster.client.rest import RestClient, get_if_exists
from ingressctl.cluster.rollouts.release_hook import Release
from ingressctl.cluster.rollouts.release_requests import MANAGER, get_path, list_objects
from ingressctl.core import control_annotations
from ingressctl.core.kinds import DEPLOYMENT, HTTP_PROXY, HTTP_ROUTE, VIRTUAL_SERVICE
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.route_format import has_service_reference
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.reconcile import registry

_NO_POD = "its canaries keep their weights, because the predictor has no ready pod"


async def release_all(
    client: RestClient, namespaces: Collection[str], selector: Selector
) -> list[Release]:
    """Give each predictor all traffic of its routes. Raises ApiStatusError or TransportError."""
    services = {
        ref_of(obj): inferenceservices.parse_lenient(obj)
        for obj in await list_objects(client, inferenceservices.KIND, namespaces)
        if selector.selects(labels_of(obj)) and not control_annotations.is_external(obj)
    }
    releases: dict[Ref, Release] = {}
    for kind in (HTTP_ROUTE, VIRTUAL_SERVICE, HTTP_PROXY):
        for route in await list_objects(client, kind, namespaces):
            service = services.get(controller_ref(route) or ref_of(route))
            predictor = service.object_name("predictor") if service else ""
            if not (service and (canaries := _list_canaries(route, predictor))):
                continue
            path = get_path(Ref(*DEPLOYMENT, service.namespace, predictor))
            if not workload_progress.count_pods(await get_if_exists(client, path) or {}):
                releases[service.ref] = Release(service.ref, _NO_POD, has_failed=True)
                continue
            tags = set(service.list_variant_names())
            edit = partial(_edit_route, predictor=predictor, canaries=canaries, tags=tags)
            await object_patch.patch(client, get_path(ref_of(route)), edit, manager=MANAGER)
            releases[service.ref] = Release(service.ref)
    return list(releases.values())


def _list_canaries(route: Raw, predictor: str) -> set[str]:
    """Return the backends that share a route's traffic with the predictor."""
    backends = stored_routes.iter_object_backends([route], registry.load_providers())
    weighted = {backend.service.name for backend in backends if backend.weight is not None}
    return weighted - {predictor} if predictor in weighted else set()


def _edit_route(route: Raw, predictor: str, canaries: Set[str], tags: Set[str]) -> Raw:
    spec = route["spec"]
    untagged = get_format(route, registry.load_providers()).remove_tags(spec, tags, None) or spec
    tag_rules = [
        rule for key in spec for rule in list_items(spec, key) if rule not in untagged.get(key, ())
    ]
    return {**route, "spec": _omit_canaries(spec, predictor, canaries, tag_rules)}


def _omit_canaries(value: Any, predictor: str, canaries: Set[str], tag_rules: Sequence[Raw]) -> Any:
    """Remove the other rules, and the backends, that lead only to a canary, at any depth."""
    omit = partial(_omit_canaries, predictor=predictor, canaries=canaries, tag_rules=tag_rules)
    if isinstance(value, dict):
        return {key: omit(item) for key, item in value.items()}
    if not isinstance(value, list):
        return value
    kept = [
        omit(item)
        for item in value
        if item in tag_rules
        or has_service_reference(item, predictor)
        or not any(has_service_reference(item, name) for name in canaries)
    ]
    if len(kept) == 1 < len(value) and "weight" in value[0]:
        return [{**kept[0], "weight": FULL_PERCENT}]
    return kept or value  # an empty list may be invalid, or match every request
