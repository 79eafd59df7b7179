"""Keep a takeover from publishing a graph that had no public host.

KServe creates no route for a Standard-mode graph, so its owner had no reason to label it private.
Such a graph gets a route only once its owner asks for one.

The status records that a graph came from KServe. A restore drops the status, so the router's
Service has a copy of the mark.
"""

from contextlib import suppress
from datetime import datetime

from ingressctl.api import backups
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, owner_of, ref_of
from ingressctl.api.schemas import statuses
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.source.visibility import WITHHELD_REASON
from ingressctl.core.status import conditions, route_record, route_status, stored_routes
from ingressctl.extensions.graph_privacy import record
from ingressctl.sources.kserve.common import configuration, deployment_modes


def is_left_unrouted(graph: Raw, reader: Reader) -> bool:
    """Return whether KServe ran the graph before ingressctl saw it, and it has no route yet."""
    if not reader.is_enabled(Switch.GRAPH_CREATE_ROUTE):
        return False
    if privacy_signs.is_in_knative_mode(graph, reader):
        return False
    status = get_mapping(statuses.sanitize(graph), "status")
    is_marked = route_status.UNPUBLISHED_ANNOTATION in get_mapping(status, "annotations")
    is_from_kserve = record.read(graph) is None and _is_written_by_kserve(status)
    if not status or (is_from_kserve and _is_newer_than_takeover(graph, reader)):
        is_from_kserve = _may_have_lost_mark(graph, reader)
    if not (is_marked or is_from_kserve):
        return False
    route = conditions.get_condition(status, "RouteReady")
    if route.get("status") == "True" and not route.get("reason"):
        return False  # it is routed, even if its route has just been deleted by mistake
    return not (route_record.read(graph) or stored_routes.list_objects(owner_of(graph), reader))


def record_origin(graph: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Mark a graph from KServe until it has a route, because this status replaces KServe's."""
    if outcome.status is None or outcome.routes or not is_left_unrouted(graph, reader):
        return outcome
    marked = route_status.annotate(outcome.status, route_status.UNPUBLISHED_ANNOTATION, "true")
    if conditions.get_reason(marked, "RouteReady") != WITHHELD_REASON:
        return replace(outcome, status=marked)
    return replace(outcome, status=marked, children=tuple(map(_mark_service, outcome.children)))


def _is_newer_than_takeover(graph: Raw, reader: Reader) -> bool:
    """Return whether a graph was created after ingressctl started to manage routes.

    The status cannot show that: beside KServe, either controller may be the first to write it.
    """
    since, created = reader.snapshot.managed_since, get_text(graph, "metadata", "creationTimestamp")
    if not (since and created and reader.settings.controller.shares_status):
        return False
    return datetime.fromisoformat(created) > since


def _mark_service(child: Child) -> Child:
    if child.ref.group_kind != SERVICE:
        return child
    patch = {"metadata": {"annotations": {route_status.UNPUBLISHED_ANNOTATION: "true"}}}
    return replace(child, body=apply_merge_patch(child.body, patch))


def _may_have_lost_mark(graph: Raw, reader: Reader) -> bool:
    """Return whether a graph without a record may have been restored from an unrouted one."""
    service = reader.get(Ref(*SERVICE, ref_of(graph).namespace, ref_of(graph).name))
    if route_status.UNPUBLISHED_ANNOTATION in annotations_of(service or {}):
        return True
    # Older backups have no mark, but a published graph's route objects are restored with it.
    if not backups.get_restore_name(graph):
        return False
    with suppress(ConfigError):
        name = deployment_modes.select_provider(
            "Standard", configuration.load_ingress(reader), reader
        )
        return name in reader.providers and bool(reader.providers[name].kinds)
    return False


def _is_written_by_kserve(status: Raw) -> bool:
    types = {condition.get("type") for condition in status.get("conditions") or ()}
    has_run = "url" in status or "Stopped" in types
    return has_run and "address" not in status and types.isdisjoint(("GraphValid", "RouterReady"))
