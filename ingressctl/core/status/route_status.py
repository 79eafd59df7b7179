"""Store route status in ``status.annotations`` when KServe owns the rest of the status.

KServe preserves that map and never copies it to pods. Conditions are not an option: they are an
atomic list, and KServe replaces those of an InferenceGraph on every reconcile.

Reconcilers work on an ordinary status. `decode` overlays the annotations on KServe's status, and
`encode` turns a desired status back into annotations.

A graph gets the route's keys only if ingressctl routes it or reports an error. These further keys
under `ingressctl.dev/` are records of the controller:

- `router-update`, on a graph, changes to make KServe update the router.
- `sole-version` has the tags that pass any caller, and `tagged-steps` the steps to which a graph's
  routers forward the tag header, or `none`.
- `alias-returned-at` is the time at which the alias last returned from its fallback.
- `private-steps`, on every graph, is JSON with the steps that reach private models, and those that
  its host may still reach after an upgrade.
- `unpublished` marks a graph from KServe that has no route yet. Once KServe is removed, the
  router's Service has a copy, which survives a restore.
"""

from collections.abc import Mapping
from typing import Any, NamedTuple

import msgspec

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve import modes, rollouts
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import statuses
from ingressctl.core.status import conditions, private_tags, rollback_status, route_record

READY_ANNOTATION = "ingressctl.dev/route-ready"
URL_ANNOTATION = "ingressctl.dev/url"
STATUS_ANNOTATION = "ingressctl.dev/route-status"
ROUTER_ANNOTATION = "ingressctl.dev/router-update"
"""Changes whenever KServe has to update the router of a graph."""
UNPUBLISHED_ANNOTATION = "ingressctl.dev/unpublished"
"""Marks a graph that KServe left without a route, until ingressctl gives it one."""
SOLE_VERSION_ANNOTATION = "ingressctl.dev/sole-version"
"""Has the tags of the version that gets all of a service's untagged traffic."""
TAGGED_STEPS_ANNOTATION = "ingressctl.dev/tagged-steps"
"""Has the services to which all running routers of a graph deliver the tag header."""
PRIVATE_STEPS_ANNOTATION = "ingressctl.dev/private-steps"
"""Has the `graph_privacy.record` of a graph."""
SERVED_ANNOTATION = "ingressctl.dev/served-specs"
"""Has the specs that a service has recently served."""
RETURNED_ANNOTATION = "ingressctl.dev/alias-returned-at"
"""Has the time at which a service's alias last returned to the cluster-local gateway."""
_ANNOTATIONS = (READY_ANNOTATION, URL_ANNOTATION, STATUS_ANNOTATION, *rollback_status.ANNOTATIONS)
_RECORDS = (
    UNPUBLISHED_ANNOTATION,
    PRIVATE_STEPS_ANNOTATION,
    SERVED_ANNOTATION,
    RETURNED_ANNOTATION,
    private_tags.ANNOTATION,
)
_URL_FIELDS = ("url", "address")

Status = Mapping[str, Any]


class _ConditionTypes(NamedTuple):
    """Condition types of one kind. `fallback` is used until KServe reports `workload`."""

    route: str
    workload: str
    fallback: str
    others: tuple[str, ...] = ()

    @property
    def owned(self) -> tuple[str, ...]:
        return (
            *self.others,
            self.route,
            conditions.TRAFFIC_SETTLED,
            conditions.CANARY_BYPASSED,
            conditions.MODELS_PUBLISHED,
            conditions.ADDITIONAL_ROUTES_READY,
        )


_TYPES = {
    "InferenceService": _ConditionTypes("IngressReady", "PredictorReady", "PredictorReady"),
    "InferenceGraph": _ConditionTypes(
        "RouteReady", "Ready", "RouterReady", ("GraphValid", "ServicesResolved")
    ),
}


def is_kserve_kind(obj: Raw) -> bool:
    """Return whether KServe also writes the status of this kind of object."""
    return obj.get("kind") in _TYPES


def is_published(obj: Raw) -> bool:
    """Return whether the object carries route status annotations."""
    return STATUS_ANNOTATION in get_mapping(obj, "status", "annotations") and is_kserve_kind(obj)


def decode(obj: Raw, *, is_shared: bool = False) -> Raw:
    """Return the object with the published route status in the ordinary status fields.

    If `is_shared`, KServe's route condition is dropped even if nothing is published yet,
    because KServe sets it to True without looking at any route.
    """
    if not (is_shared or is_published(obj)) or not is_kserve_kind(obj):
        return obj
    types, published = _TYPES[obj["kind"]], _parse(obj)
    status = _with_annotations(statuses.sanitize(obj).get("status") or {}, {})
    if published:
        merged = _merge_conditions(status, published, types)
        return {**obj, "status": {**_merge_urls(status, published), "conditions": merged}}
    if is_shared and status:
        status = conditions.omit_conditions(status, types.owned)
    return {**obj, "status": status}


def encode(obj: Raw, desired: Status) -> Status:
    """Return the stored status, annotated with the route part, record and rollout of `desired`."""
    stored, types = obj.get("status") or {}, _TYPES[obj["kind"]]
    stored = rollouts.with_progress(stored, rollouts.read_progress({"status": desired}))
    models = get_mapping(desired, "annotations").get(rollouts.MODELS_ANNOTATION, "")
    stored = annotate(stored, rollouts.MODELS_ANNOTATION, models)
    stored = route_record.with_text(stored, route_record.get_text({"status": desired}))
    stored = _copy_records(stored, desired)
    ready = conditions.get_status(desired, types.route)
    annotations = rollback_status.build_annotations(desired)
    if not ready:
        return _with_annotations(stored, annotations)
    text = msgspec.json.encode(_route_part(desired, stored, types), order="sorted").decode()
    annotations |= {READY_ANNOTATION: ready, STATUS_ANNOTATION: text}
    if desired.get("url") and (
        ready == "True" or URL_ANNOTATION in get_mapping(stored, "annotations")
    ):
        annotations[URL_ANNOTATION] = desired["url"]
    return _with_annotations(stored, annotations)


def annotate(status: Status, key: str, value: str) -> dict[str, Any]:
    """Return the status with an annotation set, or removed if the value is empty."""
    annotations = {**get_mapping(status, "annotations"), key: value}
    if not value:
        del annotations[key]
    rest = omit_keys(status, "annotations")
    return {**rest, "annotations": annotations} if annotations else rest


def _copy_records(stored: Status, desired: Status) -> Status:
    annotations = get_mapping(desired, "annotations")
    if request := annotations.get(ROUTER_ANNOTATION):  # removing it would only cost another write
        stored = annotate(stored, ROUTER_ANNOTATION, request)
    for key in _RECORDS:
        stored = annotate(stored, key, annotations.get(key, ""))
    for key in (SOLE_VERSION_ANNOTATION, TAGGED_STEPS_ANNOTATION):
        stored = annotate(stored, key, annotations.get(key, ""))
    return stored


def is_progress(obj: Raw, desired: Status) -> bool:
    """Return whether writing `desired` would only update why the routes are still not ready."""
    old = get_mapping(obj, "status", "annotations")
    new = get_mapping(encode(obj, desired), "annotations")
    if "True" in (old.get(READY_ANNOTATION), new.get(READY_ANNOTATION)):
        return False
    changed = {key for key in (*old, *new) if old.get(key) != new.get(key)}
    if changed - {READY_ANNOTATION, STATUS_ANNOTATION, UNPUBLISHED_ANNOTATION}:
        return False
    if not is_published(obj):
        return not obj.get("status")  # otherwise KServe's status would pass for that of the routes
    published = _parse(obj)
    if published.get("address") not in (None, desired.get("address")):
        return False  # DomainMappings follow it
    # The time of this condition starts the wait for a deletion.
    settled = conditions.get_condition(desired, conditions.TRAFFIC_SETTLED)
    return settled == conditions.get_condition(published, conditions.TRAFFIC_SETTLED)


def mark_pending(obj: Raw, desired: Status) -> Raw:
    """Report routes as Unknown if the controller should publish their status and has not."""
    types = _TYPES.get(obj["kind"])
    if types is None or is_published(obj) or not conditions.get_status(desired, types.route):
        return obj
    pending = conditions.set_dependent(
        obj.get("status") or {},
        types.route,
        "Unknown",
        reason="RouteStatusMissing",
        message="the ingressctl controller has not reported on the routes yet",
    )
    return {**obj, "status": encode(obj, pending)}


def _route_part(desired: Status, stored: Status, types: _ConditionTypes) -> Status:
    recorded = types.owned
    if not conditions.get_status(stored, types.workload):
        recorded += (types.fallback,)
    part = {key: desired[key] for key in _URL_FIELDS if key in desired}
    part["conditions"] = [item for item in desired["conditions"] if item["type"] in recorded]
    if modes.read_recorded(desired) == "Standard":  # otherwise Knative routes the components
        components = (desired.get("components") or {}).items()
        part["components"] = {
            name: {"url": item["url"]} for name, item in components if "url" in item
        }
    return part


def _parse(obj: Raw) -> Status:
    """Return the published route status; empty if it is missing or malformed."""
    try:
        status = msgspec.json.decode(get_mapping(obj, "status", "annotations")[STATUS_ANNOTATION])
    except KeyError, TypeError, ValueError, RecursionError:
        return {}
    return statuses.sanitize({**obj, "status": status}).get("status") or {}


def _merge_urls(status: Status, published: Status) -> Status:
    merged = omit_keys(status, *_URL_FIELDS)
    merged.update((key, published[key]) for key in _URL_FIELDS if key in published)
    components = dict(status.get("components") or {})
    if "components" in published:  # KServe's URLs may have no route, such as those of leftovers
        for name, component in components.items():
            components[name] = omit_keys(component, "url")
    for name, component in (published.get("components") or {}).items():
        if "url" in component:
            components[name] = {**components.get(name, {}), "url": component["url"]}
    return {**merged, "components": components} if components else merged


def _merge_conditions(status: Status, published: Status, types: _ConditionTypes) -> list[Status]:
    """Combine both controllers' conditions. Ready requires the workload and the routes."""
    from_kserve = conditions.omit_conditions(status, types.owned)["conditions"]
    merged = {item["type"]: item for item in (*published.get("conditions", ()), *from_kserve)}
    unknown = {"status": "Unknown"}
    required = [
        *(merged[kind] for kind in types.others if kind in merged),
        merged.get(types.route, unknown),
        merged.get(types.workload) or merged.get(types.fallback, unknown),
    ]
    worst = min(required, key=lambda item: (item["status"] != "False", item["status"] == "True"))
    merged["Ready"] = {**worst, "type": "Ready"}
    return [merged[kind] for kind in sorted(merged)]


def _with_annotations(status: Status, published: Mapping[str, str]) -> Status:
    current = get_mapping(status, "annotations")
    desired = {**omit_keys(current, *_ANNOTATIONS), **published}
    if desired == current:
        return status
    rest = omit_keys(status, "annotations")
    return {**rest, "annotations": desired} if desired else rest
