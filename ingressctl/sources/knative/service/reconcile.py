"""Reconcile a Knative Service into a Configuration and a Route, and summarize their status."""

from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import partial
from typing import Any

from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, is_terminating, owner_of
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import CONFIGURATION, REVISION
from ingressctl.sources.knative.common.reconciliation import NotOwnedError, Reconciliation
from ingressctl.sources.knative.configuration import revisions, templates
from ingressctl.sources.knative.configuration.reconcile import LATEST_CREATED, LATEST_READY
from ingressctl.sources.knative.configuration.templates import TemplateError
from ingressctl.sources.knative.service import children, envoy_routes

CONFIGURATIONS_READY, ROUTES_READY = "ConfigurationsReady", "RoutesReady"

_DEPENDENTS = (CONFIGURATIONS_READY, ROUTES_READY)


def reconcile_or_route(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Manage the Service's children in place of Knative, or else only route to its revisions."""
    if reader.settings.replaces_serving:
        return reconcile(obj, reader=reader, now=now)
    return envoy_routes.reconcile_routes(obj, reader=reader, now=now)


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the Configuration, the Route and the status of a Service."""
    if is_terminating(obj):
        return Outcome(objects=())
    state = Reconciliation(obj, _DEPENDENTS, reader, now)
    try:
        if _reconcile_configuration(state):
            _reconcile_route(state)
    except NotOwnedError as error:
        state.conditions.set(_get_condition_type(error.ref), "False", "NotOwned", str(error))
    report = partial(_report_rejection, state)
    return replace(state.finish(), report_rejection=report)


def _reconcile_configuration(state: Reconciliation) -> bool:
    """Return whether the Route may be updated. It must wait for a revision that has a name."""
    name = templates.get_revision_name(state.obj)
    try:
        configuration = children.sync_configuration(state)
        is_name_taken = configuration is not None and _is_name_taken(state, configuration, name)
    except TemplateError as error:
        state.conditions.set(CONFIGURATIONS_READY, "False", error.reason, str(error))
        state.errors.append(error.fault)
        return not name
    if configuration is None:
        _mark_out_of_date(state, CONFIGURATIONS_READY, "Configuration")
        return not name
    _copy_status(state, configuration, LATEST_CREATED, LATEST_READY)
    state.copy_ready(CONFIGURATIONS_READY, configuration)
    if is_name_taken:
        message = (
            f'The revision name "{name}" is taken by a conflicting Revision, '
            "so traffic will not be migrated"
        )
        state.conditions.set(ROUTES_READY, "False", "RevisionNameTaken", message)
    return not is_name_taken


def _is_name_taken(state: Reconciliation, configuration: Raw, name: str) -> bool:
    revision = state.get(REVISION, name) if name else None
    return revision is not None and not (
        owner_of(configuration).controls(revision)
        and revisions.is_reusable(state, configuration, revision)
    )


def _reconcile_route(state: Reconciliation) -> None:
    route = children.sync_route(state)
    if route is None:
        _mark_out_of_date(state, ROUTES_READY, "Route")
        return
    _copy_status(state, route, "url", "address", "traffic")
    state.copy_ready(ROUTES_READY, route)
    if state.conditions.is_true(ROUTES_READY) and not _is_traffic_migrated(state, route):
        message = "Traffic is not yet migrated to the latest revision."
        state.conditions.set(ROUTES_READY, "Unknown", "TrafficNotMigrated", message)


def _is_traffic_migrated(state: Reconciliation, route: Raw) -> bool:
    latest = state.status.get(LATEST_READY) or ""
    desired, served = route_pins.list_targets(route), state.status.get("traffic") or ()
    return _sum_percentages(desired, latest) == _sum_percentages(served, latest)


def _sum_percentages(traffic: Iterable[Raw], latest: str) -> dict[tuple[str, str], int]:
    """Return the total of each tag and revision, because a Route's status merges such targets."""
    totals: dict[tuple[str, str], int] = {}
    for target in traffic:
        key = target.get("tag") or "", target.get("revisionName") or latest
        totals[key] = totals.get(key, 0) + (target.get("percent") or 0)
    return totals


def _copy_status(state: Reconciliation, child: Raw, *fields: str) -> None:
    for field in fields:
        if value := (child.get("status") or {}).get(field):
            state.status[field] = value
        else:
            state.status.pop(field, None)


def _mark_out_of_date(state: Reconciliation, condition: str, kind: str) -> None:
    message = f"The {kind} is still working to reflect the latest desired specification."
    state.conditions.set(condition, "Unknown", "OutOfDate", message)


def _get_condition_type(child: Ref) -> str:
    return CONFIGURATIONS_READY if child.kind == CONFIGURATION.kind else ROUTES_READY


def _report_rejection(state: Reconciliation, child: Ref, cause: str) -> Mapping[str, Any]:
    message = f'The API server rejected {child.kind} "{child.name}": {cause}'
    state.conditions.set(_get_condition_type(child), "False", "Rejected", message)
    return state.finish().status or {}
